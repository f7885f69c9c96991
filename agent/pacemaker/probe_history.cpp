#include "agent/pacemaker/probe_history.hpp"

#include <fmt/format.h>

namespace xvm::agent::pacemaker {

namespace {

constexpr const char* duplicate_probes =
    "//lrm_resource[@provider='ha-xvm']/lrm_rsc_op[@rc-code=0][not(@op-restart-digest)]"
    "[@call-id=../lrm_rsc_op[@op-restart-digest]/@call-id]";

}  // namespace

bool has_duplicate_probes(pugi::xml_node cib) {
  return !cib.select_node(duplicate_probes).node().empty();
}

bool remove_duplicate_probes(const Cibadmin& cibadmin) {
  constexpr int no_such_object = 105;
  // A query is answered by this node alone.
  CommandRun run = cibadmin.run({"--query", "--no-children", "--xpath", duplicate_probes});
  if (run.succeeded()) run = cibadmin.run({"--delete-all", "--force", "--xpath", duplicate_probes});
  return run.succeeded() || (run.end == CommandEnd::exited && run.number == no_such_object);
}

std::string command_against_duplicate_probes() {
  return fmt::format(R"(crm_resource --wait && cibadmin --delete-all --force --xpath "{}")",
                     duplicate_probes);
}

}  // namespace xvm::agent::pacemaker
