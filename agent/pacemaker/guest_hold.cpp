#include "agent/pacemaker/guest_hold.hpp"

#include "agent/control/cluster.hpp"
#include "agent/pacemaker/held_guest.hpp"

#include <fmt/format.h>
#include <strings.h>

#include <algorithm>
#include <array>

namespace xvm::agent::pacemaker {
namespace {

using node::Hold;

constexpr std::string_view held_value = "Off";
constexpr std::string_view hold_suffix = ".xvm-";
constexpr std::string_view former_value = ".was-";

// An is-managed as it is without our hold.
struct ManagedPair {
  Hold hold = Hold::none;
  std::string id{};
  std::string value{};  // empty: there is none
};

bool says_managed(const std::string& value) {
  constexpr std::array words{"true", "on", "yes", "y", "1", "default"};
  return std::ranges::any_of(words,
                             [&](const char* w) { return ::strcasecmp(w, value.c_str()) == 0; });
}

ManagedPair read_managed(pugi::xml_node pair) {
  const std::string id = pair.attribute("id").value();
  const std::string value = pair.attribute("value").value();
  const std::size_t mark = id.rfind(hold_suffix);
  if (value != held_value || mark == std::string::npos) {
    return {!pair || says_managed(value) ? Hold::none : Hold::foreign, id, value};
  }
  const std::size_t was = id.find(former_value, mark);
  const bool stays = std::string_view(id).substr(mark + hold_suffix.size()).starts_with("stay");
  return {stays ? Hold::stay : Hold::retry, id.substr(0, mark),
          was == std::string::npos ? "" : id.substr(was + former_value.size())};
}

// Ours before any other.
pugi::xml_node find_managed(pugi::xml_node primitive) {
  pugi::xml_node first;
  for (const pugi::xml_node set : primitive.children("meta_attributes")) {
    for (const pugi::xml_node pair : set.children("nvpair")) {
      if (std::string_view(pair.attribute("name").value()) != "is-managed") continue;
      if (is_ours(read_managed(pair).hold)) return pair;
      if (!first && !set.child("rule")) first = pair;
    }
  }
  return first;
}

std::string managed_xml(const ManagedPair& p) {
  constexpr const char* form = R"(<nvpair id="{}" name="is-managed" value="{}"/>)";
  if (!is_ours(p.hold)) return fmt::format(form, p.id, p.value);
  const std::string id =
      fmt::format("{}{}{}{}{}", p.id, hold_suffix, p.hold == Hold::stay ? "stay" : "retry",
                  p.value.empty() ? "" : former_value, p.value);
  return fmt::format(form, id, held_value);
}

std::string path_of_pair(pugi::xml_node pair) {
  return fmt::format("//nvpair[@id='{}'][@value='{}']", pair.attribute("id").value(),
                     pair.attribute("value").value());
}

// The set that crm_resource and pcs write to.
std::string usual_meta_set(pugi::xml_node primitive) {
  for (const pugi::xml_node set : primitive.children("meta_attributes")) {
    if (set.attribute("id") && !set.child("rule")) return set.attribute("id").value();
  }
  return fmt::format("{}-xvm-meta_attributes", primitive.attribute("id").value());
}

// Pacemaker fences a node that has left meanwhile, once its guest is managed. Other changes of the
// status do not count: a rescue must not wait for a calm cluster.
std::string while_members_unchanged(pugi::xml_node read, const std::string& path) {
  const pugi::xml_node cib = read.root().child("cib");
  const char* members = "status/node_state[@crmd='online' or @crmd>0]";
  return fmt::format("/cib[@epoch='{}' and count({})={}]/configuration{}",
                     cib.attribute("epoch").value(), members, cib.select_nodes(members).size(),
                     path);
}

}  // namespace

pugi::xml_node find_primitive(pugi::xml_node cib, const std::string& resource) {
  return cib.find_node([&](pugi::xml_node n) {
    return std::string_view(n.name()) == "primitive" && resource == n.attribute("id").value();
  });
}

Hold hold_of(pugi::xml_node primitive) { return read_managed(find_managed(primitive)).hold; }

std::string take_hold(const Cibadmin& cibadmin, const std::string& resource, Hold kind) {
  const CommandRun read = cibadmin.query("resources");
  if (!read.succeeded()) return read.note;
  pugi::xml_document resources;
  (void)resources.load_string(read.output.c_str());
  const pugi::xml_node primitive = find_primitive(resources, resource);
  if (!primitive) return "Pacemaker has no resource " + resource;
  const pugi::xml_node pair = find_managed(primitive);
  ManagedPair next = read_managed(pair);
  if (next.hold != Hold::none) return {};
  next.hold = kind;
  if (pair) {
    return cibadmin
        .run({"--replace", "--xpath", path_of_pair(pair), "--xml-text", managed_xml(next)})
        .note;
  }
  next.id = resource + "-is-managed";
  const std::string addition =
      fmt::format(R"(<primitive id="{}"><meta_attributes id="{}">{}</meta_attributes></primitive>)",
                  resource, usual_meta_set(primitive), managed_xml(next));
  return cibadmin.run({"--modify", "--scope", "resources", "--xml-text", addition}).note;
}

std::string change_hold(const Cibadmin& cibadmin, pugi::xml_node primitive, Hold to) {
  const pugi::xml_node pair = find_managed(primitive);
  ManagedPair next = read_managed(pair);
  if (next.hold == Hold::foreign) next.value.clear();
  next.hold = to;
  const std::string path = while_members_unchanged(primitive, path_of_pair(pair));
  if (to == Hold::none && next.value.empty()) {
    return cibadmin.run({"--delete", "--xpath", path}).note;
  }
  return cibadmin.run({"--replace", "--xpath", path, "--xml-text", managed_xml(next)}).note;
}

std::string hold_stranded_guest(const Cibadmin& cibadmin, const std::string& resource,
                                node::MigrationEnd end, const std::string& systemctl) {
  if (!takes_hold(end)) return {};
  end.node_stops = host_goes_down(systemctl) || pacemaker_stops(systemctl);
  if (!takes_hold(end)) return "the whole cluster is shutting down";
  const std::string trouble = take_hold(cibadmin, resource);
  if (!trouble.empty()) return "Pacemaker will shut the guest down: " + trouble;
  return "no other node could boot the guest, so it stays here unmanaged; Pacemaker will retry "
         "later";
}

}  // namespace xvm::agent::pacemaker
