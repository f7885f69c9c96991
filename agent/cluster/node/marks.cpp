#include "agent/cluster/node/marks.hpp"

#include "agent/cluster/ocf/configured_guests.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/guest_hold.hpp"
#include "agent/pacemaker/refusal_mark.hpp"
#include "agent/pacemaker/restart_mark.hpp"

#include <algorithm>

namespace xvm::agent {

bool Marks::has_drain_under_way() const {
  return std::ranges::any_of(drains, [](const auto& drain) { return drain.second.is_under_way(); });
}

jobs::Job Marks::job_of(const std::string& resource) const {
  const auto found = job_marks.find(resource);
  return found == job_marks.end() ? jobs::Job{} : found->second.job;
}

std::optional<Marks> read_marks(const CrmClient& crm) {
  const CrmClient quick = crm.within(std::min(crm.bound_ms, 10'000U));
  const CommandRun read = quick.cib().query("configuration");
  pugi::xml_document cib;
  if (!read.succeeded() || !cib.load_string(read.output.c_str()) || !cib.child("configuration"))
    return std::nullopt;
  return marks_in(cib.child("configuration"));
}

Marks marks_in(pugi::xml_node configuration) {
  Marks marks{
      .job_marks = pacemaker::jobs_in(configuration),
      .drains = pacemaker::drains_in(configuration),
      .ignores_quorum = pacemaker::cluster_option(configuration, "no-quorum-policy") == "ignore"};
  for (const pugi::xpath_node& found : configuration.select_nodes(".//primitive")) {
    const node::Hold hold = pacemaker::hold_of(found.node());
    const std::string resource = found.node().attribute("id").value();
    if (is_ours(hold)) marks.holds[resource] = hold;
    if (hold == node::Hold::dependency) marks.dependencies.insert(resource);
    if (pacemaker::is_restarting(found.node())) marks.restarts.insert(resource);
    if (pacemaker::has_refused(found.node())) marks.refusals.insert(resource);
  }
  marks.state_folders = state_folders_of(configured_guests(configuration));
  return marks;
}

}  // namespace xvm::agent
