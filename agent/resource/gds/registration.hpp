// Registers, updates and unregisters one resource (2008 design, section 9): checks first, looks at
// what the cluster holds, and does only what is missing, so that it may be repeated at any time,
// also after it was killed. Main thread; every command is bounded.
//
//   int code = run_registration(order, {.out = print, .err = complain});
#pragma once

#include "agent/resource/gds/registration_plan.hpp"
#include "agent/system/config/config.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/process/command_run.hpp"
#include "model/vocabulary/enum_text.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace xvm::agent {

// Carries steps out one after the other, stops at the first that fails, and then tells what was
// done, what failed and which commands undo what was done. Undoes nothing by itself. Main thread;
// each command blocks until its bound at most.
//
//   bool good = run_steps(plan.steps, {.timeout_ms = 600'000}, talk);

// Lines without their ends.
struct Talk {
  std::function<void(const std::string&)> out;
  std::function<void(const std::string&)> err;
};

struct StepBounds {
  std::uint32_t timeout_ms = 3'600'000;  // of each command
};

bool run_steps(const std::vector<PlannedStep>& steps, const StepBounds& bounds, const Talk& talk);

// What undoes the first `done` steps, in the order in which it must be given.
std::vector<CommandWords> undo_of(const std::vector<PlannedStep>& steps, std::size_t done);

// What must be right before anything is asked of the cluster: the configuration file and its keys
// for registration, the times that contradict each other, the commands, and what `control_xvm
// validate` says on this node. Main thread; validate_here blocks for its bound at most.
//
//   std::vector<std::string> faults = faults_before(order, parsed);   // all at once
//   if (faults.empty()) faults = validate_here(order, config, talk);

// One line each; empty: nothing is wrong.
std::vector<std::string> faults_before(const RegisterOrder& order, const ParseResult& parsed);

// Warnings go to `talk`; what makes it fail is returned.
std::vector<std::string> validate_here(const RegisterOrder& order, const Config& config,
                                       const Talk& talk);

// Exit codes: done or nothing to do, failed (nothing or not all was done), and done but for
// properties that wait until the resource is disabled.
inline constexpr int registration_done = 0;
inline constexpr int registration_failed = 1;
inline constexpr int registration_waits = 3;

int run_registration(const RegisterOrder& order, const Talk& talk);

}  // namespace xvm::agent
