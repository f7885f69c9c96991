#include "agent/command/check/storage_rules.hpp"

#include "agent/cluster/storage/cluster_storage.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

namespace xvm::agent {

std::vector<CheckFinding> find_missing_storage_rules(const std::string& cib,
                                                     const std::vector<InquiredGuest>& guests) {
  pugi::xml_document document;
  std::vector<CheckFinding> findings;
  if (!pacemaker::load_cib(document, cib)) return findings;
  PathsByGuest paths;
  for (const InquiredGuest& one : guests) paths[one.guest.resource] = one.paths;
  for (const UntiedStorage& one :
       find_untied_storage(pacemaker::configuration_of(document), paths)) {
    if (one.is_ordered_after_guest) {
      findings.push_back({Severity::error, one.guest, "",
                          fmt::format("it needs the resource {0}, but {0} is ordered after it, so "
                                      "neither starts again once it has stopped: reverse that "
                                      "order (see xvm rule), or their places in the group",
                                      one.name)});
      continue;
    }
    std::vector<std::string> commands;
    for (const placement::Rule& rule : one.missing_rules) {
      commands.push_back(fmt::format("xvm rule add {} {} {} --must", xvm::to_text(rule.kind),
                                     text::shell_word(one.guest), text::shell_word(one.name)));
    }
    findings.push_back(
        {Severity::warning, one.guest, "",
         fmt::format("Pacemaker does not know that it needs the resource {}, and may stop that "
                     "under it, which kills the guest or gets its node fenced",
                     one.name),
         fmt::format("{}", fmt::join(commands, " && "))});
  }
  return findings;
}

}  // namespace xvm::agent
