#include "agent/command/lifecycle/template_command.hpp"

#include "agent/cluster/ocf/parameters.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/system/config/value_checks.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>

namespace xvm::agent {
namespace {

// What the agent or the cluster would refuse later; empty: nothing.
std::string fault_of_template(const pacemaker::PlanWishes& w, pugi::xml_node resources) {
  const pacemaker::Taken taken = pacemaker::take_parameters(
      {{"domain", w.domain}, {"admin", w.admin}, {"peer_uri", w.peer_uri}});
  if (!taken.errors.empty()) return to_line(taken.errors.front());
  for (const Affinity& a : w.affinities) {
    if (!resources.first_child() || pacemaker::with_id(resources, a.group)) continue;
    return fmt::format("--affinities: the cluster has no resource {}", a.group);
  }
  return {};
}

}  // namespace

int run_template(TemplateRequest request) {
  pacemaker::PlanWishes& w = request.wishes;
  pugi::xml_document cib;
  (void)cib.load_string(CrmClient{}.within(5'000).cib().query().output.c_str());
  const pugi::xml_node present = cib.child("cib").child("configuration");
  w.replaces = !pacemaker::with_id(present.child("resources"), w.resource).empty();
  if (w.replaces && request.syntax != "xml") {
    return complain(fmt::format(
        "the cluster has a resource {} already; --syntax xml prints a replacement", w.resource));
  }
  if (present.child("nodes").child("node")) w.nodes.clear();
  for (const pugi::xml_node one : present.child("nodes").children("node"))
    w.nodes.emplace_back(one.attribute("uname").value());
  std::string wrong;
  if (!request.nodes.empty()) wrong = check_nodelist(request.nodes, w.nodes);
  if (!wrong.empty()) return complain("--nodes: " + wrong);
  if (!request.affinities.empty()) wrong = check_affinities(request.affinities, w.affinities);
  if (!wrong.empty()) return complain("--affinities: " + wrong);
  wrong = check_resource_name(w.resource, w.resource);
  if (!wrong.empty()) return complain("--resource: " + wrong);
  wrong = fault_of_template(w, present.child("resources"));
  if (!wrong.empty()) return complain(wrong);
  print_exactly(to_text(make_plan(w, present), *from_text<pacemaker::PlanSyntax>(request.syntax)));
  return all_is_well;
}

}  // namespace xvm::agent
