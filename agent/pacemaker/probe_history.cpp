#include "agent/pacemaker/probe_history.hpp"

namespace xvm::agent::pacemaker {

namespace {

// Pacemaker 2.1.7 has the feature set 3.19.0.
constexpr const char* duplicate_probes =
    "/cib[starts-with(@crm_feature_set, '3.') and 19 > substring(@crm_feature_set, 3, 2)]/status"
    "//lrm_resource[@provider='ha-xvm']/lrm_rsc_op[@rc-code=0][not(@op-restart-digest)]"
    "[@call-id=../lrm_rsc_op[@op-restart-digest]/@call-id]";

}  // namespace

bool remove_duplicate_probes(const Cibadmin& cibadmin) {
  constexpr int no_such_object = 105;
  // A query is answered by this node alone.
  CommandRun run = cibadmin.run({"--query", "--no-children", "--xpath", duplicate_probes});
  if (run.succeeded()) run = cibadmin.run({"--delete-all", "--force", "--xpath", duplicate_probes});
  return run.succeeded() || (run.end == CommandEnd::exited && run.number == no_such_object);
}

}  // namespace xvm::agent::pacemaker
