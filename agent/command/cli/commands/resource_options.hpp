// Options and steps that several subcommands share.
#pragma once

#include "agent/command/cli/subcommand.hpp"
#include "agent/guest/control/options.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

struct HandEnd;

// `example`: one command line or several, for the end of its help.
CLI::App* add_command(CLI::App& app, const std::string& name, const std::string& description,
                      const std::string& example);

void add_resource_option(CLI::App& command, Options& options);
void add_state_directory_option(CLI::App& command, std::string& directory);
// --config, --state-dir, --node and --cluster-commands.
void add_location_options(CLI::App& command, Options& options);
void allow_only_one(const std::vector<CLI::Option*>& choices);
void add_json_option(CLI::App& command, bool& as_json);
// Its present value is the default.
void add_timeout_option(CLI::App& command, std::int64_t& seconds, const std::string& description);

// How long to wait for all nodes together.
struct AnswerTimeout {
  double seconds = 2;
  std::int64_t ms() const { return static_cast<std::int64_t>(seconds * 1000); }
};
void add_timeout_option(CLI::App& command, AnswerTimeout& timeout);

// Completes the options, with the nodes that joined lately. False: it printed why not.
bool find_resource_or_complain(Options& options);

// Those that are named, or all. None: it printed why not. One that is only listed and cannot be
// used is left out and printed, and `has_unusable` is set: it must not hide the others.
struct WantedResources {
  std::vector<Options> usable{};
  bool has_unusable = false;
};
std::optional<WantedResources> wanted_resources(const Options& locations,
                                                std::vector<std::string> names);
int complain_of_no_resource();

// Prints it, and returns its exit code.
int report(const HandEnd& end);

}  // namespace xvm::agent
