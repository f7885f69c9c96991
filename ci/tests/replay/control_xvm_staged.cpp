// control_xvm_staged: control_xvm for performances on real nodes: tells the journal when it begins
// and how it ends, and waits where the scenario speaks of the moment. Takes control_xvm's arguments
// after its own:
//   control_xvm_staged FOLDER DOMAIN -R web-rs -G web-rg ... start
#include "agent/cluster/gds/resource_group_manager.hpp"
#include "agent/guest/control/method_call.hpp"
#include "agent/guest/control/program.hpp"
#include "ci/tests/replay/staged_jobs.hpp"

#include <cstdio>

namespace {

using namespace xvm;

int run(int argc, char** argv) {
  constexpr int own_arguments = 2;
  if (argc <= own_arguments + 1) {
    std::fputs("control_xvm_staged: FOLDER DOMAIN come first\n", stderr);
    return 2;
  }
  const auto work = from_text<sim::Work>(argv[argc - 1]);
  const lab::Stage stage{argv[1], lab::host_name(), argv[2], work.value_or(sim::Work::start)};
  argv[own_arguments] = argv[0];
  const auto read = agent::read_options(argc - own_arguments, argv + own_arguments);
  if (!read) return read.error();

  agent::Options options = *read;
  options.find_cluster = agent::find_resource_group_manager;
  lab::StagedMethod method(stage);
  const agent::CallResult result = method.carry_out(options);
  for (const std::string& error : result.errors) std::fprintf(stderr, "%s\n", error.c_str());
  method.end(result.finish.result, result.finish.reason);
  return result.errors.empty() ? agent::exit_code_of(result.finish) : 1;
}

}  // namespace

int main(int argc, char** argv) {
  xvm::agent::end_program("control_xvm_staged", [&] { return run(argc, argv); });
}
