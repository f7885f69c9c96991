#include "agent/command/cli/commands/trace.hpp"

#include "agent/cluster/survey/known_resources.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/status/recorded_trace.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>
#include <fstream>

namespace xvm::agent {
namespace {

struct TraceRequest {
  Options resource{};
  std::size_t calls = 1;
  bool as_json = false;
};

int print_trace(TraceRequest& request) {
  Options& o = request.resource;
  if (const std::string wrong = complete(o); !wrong.empty()) return complain(wrong);
  const std::string path = o.state_folder + "/" + o.resource + "/trace.ndjson";
  std::ifstream file(path);
  if (!file) {
    return complain(
        fmt::format("no trace: cannot read {}; to record the next actions, put DEBUG={} into "
                    "{}/debug",
                    path, o.resource, o.etc));
  }
  if (request.as_json) {
    print_exactly({std::istreambuf_iterator<char>(file), {}});
    return all_is_well;
  }
  const std::string text = last_calls(file, settings_of(o).nodelist, request.calls);
  if (text.empty()) return complain(path + " contains no action");
  print(text);
  return all_is_well;
}

}  // namespace

Subcommand add_trace_command(CLI::App& app) {
  auto request = std::make_shared<TraceRequest>();
  CLI::App* command = add_command(
      app, "trace", "Print what the agent recorded on this node while debugging was on.",
      "xvm trace web --calls 3");
  add_resource_option(*command, request->resource);
  command->add_option("--calls", request->calls, "How many of the last actions (default: 1)")
      ->type_name("NUMBER")
      ->check(CLI::Range(1, 10'000));
  add_json_option(*command, request->as_json);
  add_location_options(*command, request->resource);
  return {command, [request] { return print_trace(*request); }};
}

}  // namespace xvm::agent
