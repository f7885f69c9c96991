#include "agent/crm/probe_history.hpp"

#include <fmt/format.h>

namespace xvm::agent::pacemaker {

namespace {

constexpr int no_such_object = 105;

// Pacemaker 2.1.7 has the feature set 3.19.0.
constexpr const char* duplicate_probes =
    "/cib[starts-with(@crm_feature_set, '3.') and 19 > substring(@crm_feature_set, 3, 2)]/status"
    "//lrm_resource[@provider='ha-xvm']/lrm_rsc_op[@rc-code=0][not(@op-restart-digest)]"
    "[@call-id=../lrm_rsc_op[@op-restart-digest]/@call-id]";

}  // namespace

bool remove_duplicate_probes(const Cibadmin& cibadmin) {
  // A query is answered by this node alone.
  CommandRun run = cibadmin.run({"--query", "--no-children", "--xpath", duplicate_probes});
  if (run.succeeded()) run = cibadmin.run({"--delete-all", "--force", "--xpath", duplicate_probes});
  return run.succeeded() || (run.end == CommandEnd::exited && run.number == no_such_object);
}

std::optional<bool> restarts_for_parameter(const Cibadmin& cibadmin, const std::string& resource,
                                           const std::string& parameter) {
  if (!remove_duplicate_probes(cibadmin)) return std::nullopt;
  // What came before a node's last start or stop no longer counts. No double quotes and no "<":
  // Pacemaker 2.1.5 does not escape them behind an umlaut.
  const CommandRun found =
      cibadmin.run({"--query", "--xpath",
                    fmt::format("//lrm_resource[@id='{}']/lrm_rsc_op[@operation='start' or "
                                "@operation='migrate_from' or @operation='monitor'][@rc-code='0']"
                                "[contains(@op-force-restart,' {} ')]"
                                "[not(../lrm_rsc_op[@operation='start' or @operation='stop']"
                                "[@rc-code='0']/@call-id > @call-id)]",
                                resource, parameter)});
  if (found.end == CommandEnd::exited && found.number == no_such_object) return false;
  return found.succeeded() ? std::optional(true) : std::nullopt;
}

}  // namespace xvm::agent::pacemaker
