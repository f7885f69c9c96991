#include "agent/command/cli/commands/template.hpp"

#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/lifecycle/template_command.hpp"

namespace xvm::agent {
namespace {

int print_template(TemplateRequest& request, bool has_domain) {
  if (!has_domain) request.wishes.domain = request.wishes.resource;
  return run_template(request);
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
