// guest_staged: ocf:ha-xvm:guest for performances on real nodes, as control_xvm_staged is
// control_xvm. Pacemaker calls it as it would call the agent. The journal is in the folder `stage`
// beside that of the guests' definitions.
#include "agent/cluster/ocf/agent_call.hpp"
#include "agent/guest/control/cluster.hpp"
#include "agent/guest/control/method_call.hpp"
#include "agent/guest/control/program.hpp"
#include "agent/resource/ocf/guest_program.hpp"
#include "ci/tests/replay/staged_jobs.hpp"

#include <filesystem>
#include <optional>

namespace {

using namespace xvm;

std::optional<sim::Work> work_of(const agent::pacemaker::AgentCall& call) {
  if (call.action == "monitor") {
    return call.is_first_look() ? sim::Work::probe : sim::Work::monitor;
  }
  const auto work = from_text<sim::Work>(call.action);
  return work == sim::Work::validate ? std::nullopt : work;
}

int run(int argc, char** argv) {
  const std::vector<std::string> environment = agent::pacemaker::own_variables();
  const auto call = agent::pacemaker::read_call(argc == 2 ? argv[1] : "", environment);
  const auto work = work_of(call);
  const auto definition = call.values.find("domain");
  if (!work || definition == call.values.end()) {
    return agent::pacemaker::run_guest(argc, argv, environment);
  }
  const auto cluster = std::filesystem::path(definition->second).parent_path().parent_path();
  lab::StagedMethod method({cluster / "stage", lab::host_name(), call.resource, *work});
  std::optional<Finish> finish;
  const int code =
      agent::pacemaker::run_guest(argc, argv, environment, [&](const agent::Options& options) {
        const agent::CallResult result = method.carry_out(options);
        if (result.errors.empty()) finish = result.finish;
        return result;
      });
  // A method that was never begun found no domain, or nothing that it could work with.
  if (!finish && code == 0) finish = Finish{Result::success, Reason::not_here, NodeId::none};
  if (!finish) finish = Finish{Result::failed, Reason::none, NodeId::none};
  method.end(finish->result, finish->reason);
  return code;
}

}  // namespace

int main(int argc, char** argv) {
  xvm::agent::end_program("guest", [&] { return run(argc, argv); });
}
