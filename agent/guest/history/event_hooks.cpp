#include "agent/guest/history/event_hooks.hpp"

#include "agent/guest/history/history.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/files/wall_time.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdlib>

namespace xvm::agent {
namespace {

constexpr std::uint32_t hook_timeout_ms = 30'000;
constexpr const char* notified_file = "notified";

HookEvent for_hooks(const HistoryEvent& e) {
  return {json::dump(e),
          {{"EVENT", std::string(to_text(e.type))},
           {"TIME", e.time},
           {"RESOURCE", e.resource},
           {"GUEST", e.guest},
           {"FROM", e.from},
           {"TO", e.to},
           {"CAUSE", e.cause},
           {"DOWNTIME_MS", e.downtime_ms ? std::to_string(*e.downtime_ms) : ""},
           {"TEXT", e.text}}};
}

// A serial number is the time of its record, but goes on counting after the clock was set back.
std::uint64_t last_due_serial(const std::vector<HistoryRecord>& records, const std::string& node,
                              std::uint64_t until_ms) {
  constexpr std::uint64_t ahead_of_clock_ms = 10'000;
  std::uint64_t last = 0;
  for (const HistoryRecord& r : records) {
    const bool is_due = r.serial <= until_ms || r.serial > unix_time_ms() + ahead_of_clock_ms;
    if (r.node == node && is_due) last = std::max(last, r.serial);
  }
  return last;
}

}  // namespace

// Not the leftovers of editors and package managers.
std::vector<std::string> hook_programs(const std::string& directory) {
  std::vector<std::string> programs;
  const OpenedFolder opened = open_followed_folder(directory);
  if (!opened.status) return programs;
  for (const std::string& name : opened.folder.list().names) {
    const bool is_leftover = name.starts_with('.') || name.ends_with('~') ||
                             name.find(".dpkg-") != std::string::npos ||
                             name.find(".rpm") != std::string::npos;
    const std::string path = fmt::format("{}/{}", directory, name);
    if (!is_leftover && ::access(path.c_str(), X_OK) == 0) programs.push_back(path);
  }
  return programs;
}

std::vector<std::string> run_hooks(const std::vector<std::string>& programs,
                                   const HookEvent& event) {
  std::vector<std::string> failures;
  for (const std::string& program : programs) {
    const Descriptor input = text_as_input(event.json + "\n");
    CommandOrder order{.program = program, .timeout_ms = hook_timeout_ms, .input = input.get()};
    // A hook with `set -u` finds each of them.
    for (const char* name : {"EVENT", "TIME", "RESOURCE", "GUEST", "FROM", "TO", "CAUSE",
                             "DOWNTIME_MS", "TEXT", "PROBLEM", "SEVERITY"}) {
      const auto value = event.variables.find(name);
      order.environment.push_back(fmt::format(
          "XVM_{}={}", name, value == event.variables.end() ? "" : text::one_line(value->second)));
    }
    const CommandRun ended = run_command(order);
    if (!ended.succeeded()) failures.push_back("event hook failed: " + ended.note);
  }
  return failures;
}

std::vector<std::string> EventHooks::run(std::uint64_t until_ms) const {
  std::vector<std::string> failures;
  const OpenedFolder own = open_folder(log.directory());
  if (!own.status) return failures;
  const std::uint64_t done =
      std::strtoull(own.folder.read(notified_file).text.c_str(), nullptr, 10);
  const std::vector<std::string> programs = hook_programs(directory);
  std::vector<HistoryRecord> records;
  if (done != 0 && !programs.empty()) {
    records = log.read();
    until_ms = last_due_serial(records, node, until_ms);
  }
  // First: a program that brings the service down must not do so again and again.
  if (until_ms <= done || !own.folder.replace(notified_file, fmt::format("{}\n", until_ms)))
    return failures;
  for (const HistoryEvent& e : history_of(records, {}).events) {
    if (e.recorder != node || e.serial <= done || e.serial > until_ms) continue;
    std::ranges::move(run_hooks(programs, for_hooks(e)), std::back_inserter(failures));
  }
  return failures;
}

}  // namespace xvm::agent
