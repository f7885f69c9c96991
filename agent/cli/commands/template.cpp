#include "agent/cli/commands/template.hpp"

#include "agent/cli/commands/resource_options.hpp"
#include "agent/config/value_checks.hpp"
#include "agent/pacemaker/cluster_plan.hpp"
#include "agent/pacemaker/parameters.hpp"
#include "agent/terminal/terminal.hpp"

#include <fmt/format.h>

namespace xvm::agent {
namespace {

struct TemplateRequest {
  pacemaker::PlanWishes wishes{};
  std::string syntax = "pcs";
  std::string nodes{};
  std::string affinities{};
};

// What the agent or the cluster would refuse later; empty: nothing.
std::string fault_of_template(const pacemaker::PlanWishes& w,
                              const pacemaker::PresentCluster& present) {
  const pacemaker::Taken taken = pacemaker::take_parameters(
      {{"domain", w.domain}, {"admin", w.admin}, {"peer_uri", w.peer_uri}});
  if (!taken.errors.empty()) return to_line(taken.errors.front());
  for (const Affinity& a : w.affinities) {
    if (present.resources.empty() || present.has(present.resources, a.group)) continue;
    return fmt::format("--affinities: the cluster has no resource {}", a.group);
  }
  return {};
}

int print_template(TemplateRequest& request, bool has_domain) {
  pacemaker::PlanWishes& w = request.wishes;
  if (!has_domain) w.domain = w.resource;
  const pacemaker::PresentCluster present = pacemaker::ask_present(5'000);
  w.replaces = present.has(present.resources, w.resource);
  if (w.replaces && request.syntax != "xml") {
    return complain(fmt::format(
        "the cluster has a resource {} already; --syntax xml prints a replacement", w.resource));
  }
  if (!present.nodes.empty()) w.nodes = present.nodes;
  std::string wrong;
  if (!request.nodes.empty()) wrong = check_nodelist(request.nodes, w.nodes);
  if (!wrong.empty()) return complain("--nodes: " + wrong);
  if (!request.affinities.empty()) wrong = check_affinities(request.affinities, w.affinities);
  if (!wrong.empty()) return complain("--affinities: " + wrong);
  wrong = check_resource_name(w.resource, w.resource);
  if (!wrong.empty()) return complain("--resource: " + wrong);
  wrong = fault_of_template(w, present);
  if (!wrong.empty()) return complain(wrong);
  print_exactly(to_text(make_plan(w, present), *from_text<pacemaker::PlanSyntax>(request.syntax)));
  return all_is_well;
}

}  // namespace

Subcommand add_template_command(CLI::App& app) {
  auto request = std::make_shared<TemplateRequest>();
  pacemaker::PlanWishes& w = request->wishes;
  CLI::App* command =
      add_command(app, "template",
                  "Print the recommended Pacemaker configuration for one guest. Changes nothing.",
                  "xvm template web --syntax crmsh");
  command
      ->add_option("-R,--resource,RESOURCE", w.resource,
                   fmt::format("The new resource (default: {})", w.resource))
      ->type_name("NAME");
  command->add_option("--syntax", request->syntax, "pcs (default), crmsh, or xml for cibadmin")
      ->type_name("SYNTAX")
      ->check(CLI::IsMember(template_syntaxes()));
  command->add_option("--domain", w.domain, "The guest (default: the resource's name)")
      ->type_name("DOMAIN");
  command->add_option("--admin", w.admin, "A directory that all nodes share (default: none)")
      ->type_name("DIR");
  command
      ->add_option(
          "--peer-uri", w.peer_uri,
          fmt::format("libvirt URI of another node, %n being its name\n(default: {})", w.peer_uri))
      ->type_name("URI");
  command->add_option("--nodes", request->nodes, "The cluster's nodes (default: all)")
      ->type_name("NODE,...");
  command
      ->add_option("--affinities", request->affinities,
                   "Other resources: +NAME colocates, -NAME\nseparates; ++ and -- are mandatory")
      ->type_name("LIST");
  command->add_flag("--stay-after-failed-move", w.stays_after_failed_move,
                    "After a failed migration, keep the guest\nrunning on the source, blocked");
  command
      ->add_option("--fence-agent", w.fence_agent,
                   fmt::format("The fence agent (default: {})", w.fence_agent))
      ->type_name("AGENT");
  return {command,
          [request, command] { return print_template(*request, command->count("--domain") > 0); }};
}

}  // namespace xvm::agent
