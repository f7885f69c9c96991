#include "agent/resource/gds/control_program.hpp"

#include "agent/cluster/gds/resource_group_manager.hpp"
#include "agent/guest/control/waiting_probe.hpp"

#include <cstdio>

namespace xvm::agent {

namespace {

CallResult carry_out(const Options& options, const JobsBetween& between) {
  const Probe call = [&between](const Options& o) { return call_method(o, between); };
  if (options.method == Method::probe) {
    return probe_and_wait(options, this_call(options.probe_timeout_s * 1'000), call);
  }
  // START, which asks the probe whether it is over, must not wait for it.
  if (options.method != Method::validate) {
    take_turn(LocalFolder(options.state_folder, options.resource));
  }
  return call(options);
}

}  // namespace

int run_control_xvm(int argc, char** argv, const JobsBetween& between) {
  const Checked<Options, int> read = read_options(argc, argv);
  if (!read) return read.error();
  Options options = *read;
  options.find_cluster = find_resource_group_manager;
  const CallResult result = carry_out(options, between);
  for (const std::string& error : result.errors) {
    std::fprintf(stderr, "control_xvm: %s\n", error.c_str());
  }
  if (result.errors.empty()) return exit_code_of(result.finish);
  return read->method == Method::stop && result.nothing_is_here ? 0 : 1;
}

}  // namespace xvm::agent
