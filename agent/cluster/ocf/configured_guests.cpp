#include "agent/cluster/ocf/configured_guests.hpp"

#include "agent/cluster/ocf/parameters.hpp"
#include "agent/pacemaker/cib_values.hpp"

#include <strings.h>
#include <algorithm>

namespace xvm::agent {
namespace {

bool is_guest_agent(pugi::xml_node element) {
  return std::string_view(element.attribute("provider").value()) == "ha-xvm" &&
         std::string_view(element.attribute("type").value()) == "guest";
}

bool sets_identity_by_rule(const pacemaker::AttributeSet& set) {
  if (!set.has_rule()) return false;
  return std::ranges::any_of(pacemaker::parameters(), [&](const pacemaker::Parameter& p) {
    const auto may_be_it = [&](pugi::xml_node pair) {
      const pugi::xml_attribute name = pair.attribute("name");
      return std::string_view(pair.name()) == "nvpair" && (!name || name.value() == p.name);
    };
    return p.weight == pacemaker::Weight::identity && !set.meant.find_child(may_be_it).empty();
  });
}

}  // namespace

ConfiguredGuests configured_guests(pugi::xml_node configuration) {
  ConfiguredGuests guests;
  const pugi::xml_node resources = configuration.child("resources");
  for (const pugi::xpath_node& found : resources.select_nodes(".//primitive")) {
    const pugi::xml_node primitive = found.node();
    const pugi::xml_node outline = resources.find_child_by_attribute(
        "template", "id", primitive.attribute("template").value());
    if (!is_guest_agent(outline ? outline : primitive)) continue;
    ConfiguredGuest& guest = guests[primitive.attribute("id").value()];
    const pacemaker::CibValues values(configuration, primitive);
    guest.values = values.parameters();
    guest.is_enabled = ::strcasecmp(values.meta("target-role").c_str(), "Stopped") != 0;
    for (pugi::xml_node owner = primitive; owner != resources; owner = owner.parent()) {
      guest.depends_on_rule |=
          std::ranges::any_of(values.parameter_sets(owner), sets_identity_by_rule);
    }
  }
  return guests;
}

}  // namespace xvm::agent
