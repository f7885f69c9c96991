#include "agent/cluster/ocf/cluster_plan.hpp"

#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <sstream>
#include <string_view>

namespace xvm::agent::pacemaker {

namespace {

PlannedResource fence_of(const std::string& node, const std::string& agent) {
  return {.id = "fence-" + node,
          .standard = "stonith",
          .provider = "",
          .type = agent,
          .parameters = {{"pcmk_host_list", node},
                         {"ip", "ADDRESS-OF-THE-BMC-OF-" + node},
                         {"username", "NAME"},
                         {"password", "PASSWORD"}},
          .meta = {},
          .operations = {{"monitor", 60, 60}}};
}

PlannedResource guest_of(const PlanWishes& wishes) {
  PlannedResource guest{.id = wishes.resource,
                        .standard = "ocf",
                        .provider = "ha-xvm",
                        .type = "guest",
                        .parameters = {{"domain", wishes.domain}},
                        .meta = {},
                        .operations = {}};
  if (!wishes.admin.empty()) guest.parameters.push_back({"admin", wishes.admin});
  if (!wishes.peer_uri.empty()) guest.parameters.push_back({"peer_uri", wishes.peer_uri});
  for (const settings::Advice& a : settings::guest_defaults) {
    guest.meta.push_back({std::string(a.name), std::string(a.value)});
  }
  for (const settings::OperationAdvice& a : settings::guest_operations) {
    const bool stays = wishes.stays_after_failed_move && a.name == "migrate_to";
    guest.operations.push_back(
        {std::string(a.name), a.interval_s, a.timeout_s, stays ? "block" : ""});
  }
  return guest;
}

// A weak affinity outweighs the stickiness, and is given up rather than the guest.
std::string score_of(AffinityKind kind) {
  switch (kind) {
    case AffinityKind::weak_positive: return "1000";
    case AffinityKind::weak_negative: return "-1000";
    case AffinityKind::strong_negative: return "-INFINITY";
    case AffinityKind::strong_positive:
    case AffinityKind::strong_positive_delegated: return "INFINITY";
  }
  return "0";
}

}  // namespace

ClusterPlan make_plan(const PlanWishes& wishes, pugi::xml_node configuration) {
  ClusterPlan plan;
  if (wishes.replaces) {
    plan.guest = guest_of(wishes);
    plan.only_guest = true;
    return plan;
  }
  const auto has_option = [&](std::string_view name) {
    const auto is_it = [&](pugi::xml_node pair) { return name == pair.attribute("name").value(); };
    return !configuration.child("crm_config").find_node(is_it).empty();
  };
  for (const settings::Advice& a : settings::cluster_options) {
    const bool is_set =
        has_option(a.name) || (a.name == "stonith-enabled" && has_option("fencing-enabled"));
    if (!is_set) plan.options.push_back({std::string(a.name), std::string(a.value)});
  }
  for (const std::string& node :
       can_fence(configuration) ? std::vector<std::string>{} : wishes.nodes) {
    plan.fences.push_back(fence_of(node, wishes.fence_agent));
    plan.bans.push_back({"fence-" + node + "-elsewhere", "fence-" + node, node});
  }
  plan.guest = guest_of(wishes);
  for (const Affinity& a : wishes.affinities) {
    const bool apart =
        a.kind == AffinityKind::weak_negative || a.kind == AffinityKind::strong_negative;
    plan.colocations.push_back({wishes.resource + (apart ? "-apart-from-" : "-with-") + a.group,
                                wishes.resource, a.group, score_of(a.kind)});
  }
  plan.two_nodes = wishes.nodes.size() == 2;
  return plan;
}

namespace {

// What no cluster configuration can say: the quorum of Corosync.
std::string quorum_note(const ClusterPlan& plan) {
  if (!plan.two_nodes) {
    return "corosync.conf: quorum { provider: corosync_votequorum }, and no two_node";
  }
  return "corosync.conf, for two nodes: quorum { provider: corosync_votequorum, two_node: 1, "
         "wait_for_all: 1 }";
}

std::string seconds(std::uint32_t s) { return s == 0 ? "0" : fmt::format("{}s", s); }

void set(pugi::xml_node node, const char* name, const std::string& value) {
  node.append_attribute(name).set_value(value.c_str());
}

void add_values(pugi::xml_node parent, const char* element, const std::string& id,
                const std::vector<NameValue>& values) {
  if (values.empty()) return;
  pugi::xml_node group = parent.append_child(element);
  set(group, "id", id);
  for (const NameValue& v : values) {
    pugi::xml_node pair = group.append_child("nvpair");
    set(pair, "id", id + "-" + v.name);
    set(pair, "name", v.name);
    set(pair, "value", v.value);
  }
}

}  // namespace

void add_resource(pugi::xml_node parent, const PlannedResource& r) {
  pugi::xml_node primitive = parent.append_child("primitive");
  set(primitive, "id", r.id);
  set(primitive, "class", r.standard);
  if (!r.provider.empty()) set(primitive, "provider", r.provider);
  set(primitive, "type", r.type);
  add_values(primitive, "instance_attributes", r.id + "-instance_attributes", r.parameters);
  add_values(primitive, "meta_attributes", r.id + "-meta_attributes", r.meta);
  pugi::xml_node operations = primitive.append_child("operations");
  for (const PlannedOperation& o : r.operations) {
    pugi::xml_node op = operations.append_child("op");
    set(op, "id", fmt::format("{}-{}-interval-{}", r.id, o.name, seconds(o.interval_s)));
    set(op, "name", o.name);
    set(op, "interval", seconds(o.interval_s));
    set(op, "timeout", seconds(o.timeout_s));
    if (!o.on_fail.empty()) set(op, "on-fail", o.on_fail);
  }
}

namespace {

void add_constraints(pugi::xml_node constraints, const ClusterPlan& plan) {
  for (const PlannedBan& b : plan.bans) {
    pugi::xml_node location = constraints.append_child("rsc_location");
    set(location, "id", b.id);
    set(location, "rsc", b.resource);
    set(location, "node", b.node);
    set(location, "score", "-INFINITY");
  }
  for (const PlannedColocation& c : plan.colocations) {
    pugi::xml_node colocation = constraints.append_child("rsc_colocation");
    set(colocation, "id", c.id);
    set(colocation, "rsc", c.resource);
    set(colocation, "with-rsc", c.with);
    set(colocation, "score", c.score);
  }
}

std::string to_xml(const ClusterPlan& plan) {
  pugi::xml_document document;
  if (plan.only_guest) {
    const std::string how = fmt::format(
        " The cluster has {} already. This takes its place, constraints stay: cibadmin --replace "
        "--xml-file FILE ",
        plan.guest.id);
    document.append_child(pugi::node_comment).set_value(how.c_str());
    add_resource(document, plan.guest);
    std::ostringstream out;
    document.save(out, "  ", pugi::format_default | pugi::format_no_declaration);
    return out.str();
  }
  const std::string note =
      fmt::format(" Load it with: cibadmin -M -c -o configuration -x FILE. {} ", quorum_note(plan));
  document.append_child(pugi::node_comment).set_value(note.c_str());
  pugi::xml_node configuration = document.append_child("configuration");
  if (!plan.options.empty()) {
    add_values(configuration.append_child("crm_config"), "cluster_property_set",
               "cib-bootstrap-options", plan.options);
  }
  pugi::xml_node resources = configuration.append_child("resources");
  for (const PlannedResource& fence : plan.fences) add_resource(resources, fence);
  add_resource(resources, plan.guest);
  if (!plan.bans.empty() || !plan.colocations.empty()) {
    add_constraints(configuration.append_child("constraints"), plan);
  }
  std::ostringstream out;
  document.save(out, "  ", pugi::format_default | pugi::format_no_declaration);
  return out.str();
}

std::string pairs(const std::vector<NameValue>& values) {
  std::string text;
  for (const NameValue& v : values) text += " " + shell_quoted(v.name + "=" + v.value);
  return text;
}

// As pcs and crmsh both take it.
std::string words_of(const PlannedOperation& o) {
  return fmt::format("{} interval={} timeout={}{}", o.name, seconds(o.interval_s),
                     seconds(o.timeout_s), o.on_fail.empty() ? "" : " on-fail=" + o.on_fail);
}

std::string pcs_resource(const PlannedResource& r) {
  const bool fences = r.standard == "stonith";
  std::string text =
      fences ? fmt::format("pcs stonith create {} {}", r.id, r.type)
             : fmt::format("pcs resource create {} ocf:{}:{}", r.id, r.provider, r.type);
  text += pairs(r.parameters);
  if (!r.operations.empty()) text += " \\\n  op";
  for (const PlannedOperation& o : r.operations) text += " " + words_of(o);
  if (!r.meta.empty()) text += " \\\n  meta" + pairs(r.meta);
  return text + "\n";
}

std::string to_pcs(const ClusterPlan& plan) {
  std::string text = "# " + quorum_note(plan) + "\n";
  if (plan.two_nodes) text += "# (pcs cluster setup sets two_node itself.)\n";
  if (!plan.options.empty()) text += "pcs property set" + pairs(plan.options) + "\n";
  for (const PlannedResource& fence : plan.fences) text += pcs_resource(fence);
  for (const PlannedBan& b : plan.bans) {
    text += fmt::format("pcs constraint location add {} {} {} -- -INFINITY\n", b.id, b.resource,
                        b.node);
  }
  text += pcs_resource(plan.guest);
  for (const PlannedColocation& c : plan.colocations) {
    text += fmt::format("pcs constraint colocation add {} with {} score={} id={}\n", c.resource,
                        c.with, c.score, c.id);
  }
  return text;
}

std::string crmsh_resource(const PlannedResource& r) {
  const std::string agent = r.provider.empty()
                                ? fmt::format("{}:{}", r.standard, r.type)
                                : fmt::format("{}:{}:{}", r.standard, r.provider, r.type);
  std::string text = fmt::format("primitive {} {}", r.id, agent);
  if (!r.parameters.empty()) text += " \\\n  params" + pairs(r.parameters);
  if (!r.meta.empty()) text += " \\\n  meta" + pairs(r.meta);
  for (const PlannedOperation& o : r.operations) text += " \\\n  op " + words_of(o);
  return text + "\n";
}

std::string to_crmsh(const ClusterPlan& plan) {
  std::string text =
      "# Load it with: crm configure load update FILE\n# " + quorum_note(plan) + "\n";
  if (!plan.options.empty()) text += "property" + pairs(plan.options) + "\n";
  for (const PlannedResource& fence : plan.fences) text += crmsh_resource(fence);
  for (const PlannedBan& b : plan.bans) {
    text += fmt::format("location {} {} -inf: {}\n", b.id, b.resource, b.node);
  }
  text += crmsh_resource(plan.guest);
  for (const PlannedColocation& c : plan.colocations) {
    text += fmt::format("colocation {} {}: {} {}\n", c.id, c.score, c.resource, c.with);
  }
  return text;
}

}  // namespace

std::string to_text(const ClusterPlan& plan, PlanSyntax syntax) {
  switch (syntax) {
    case PlanSyntax::xml: return to_xml(plan);
    case PlanSyntax::pcs: return to_pcs(plan);
    case PlanSyntax::crmsh: return to_crmsh(plan);
  }
  return {};
}

}  // namespace xvm::agent::pacemaker
