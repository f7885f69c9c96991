#include "agent/pacemaker/needed_resources.hpp"

#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/dependencies.hpp"

#include <algorithm>

namespace xvm::agent {
namespace {

using pacemaker::CibValues;

void add_provisions(pugi::xml_node configuration, pugi::xml_node resource,
                    std::vector<std::string>& provided) {
  for (const pugi::xpath_node& found :
       resource.select_nodes("descendant-or-self::primitive[not(ancestor::clone)]")) {
    const CibValues values(configuration, found.node());
    const std::string_view type = found.node().attribute("type").value();
    if (type == "Filesystem") provided.push_back(values.parameter("directory"));
    if (type.starts_with("IPaddr")) provided.push_back(values.parameter("ip"));
    if (type == "ZFS")
      provided.insert(provided.end(), {"/dev/zvol", "/" + values.parameter("pool")});
    if (type.starts_with("LVM") || type == "iscsi" || type == "Raid1" || type == "mdraid" ||
        type == "crypt") {
      provided.emplace_back("/dev");
    }
  }
}

void add_dependencies(pugi::xml_node, pugi::xml_node resource, std::vector<std::string>& needed) {
  for (const pugi::xpath_node& id : resource.select_nodes(
           "descendant-or-self::primitive[not(ancestor::clone)][@class!='stonith']"
           "[not(@provider='ha-xvm' or @type='VirtualDomain')]/@id")) {
    if (std::ranges::count(needed, id.attribute().value()) == 0)
      needed.emplace_back(id.attribute().value());
  }
}

// Calls `add` for each resource that another one runs with, by a group or a colocation, or that
// follows it by a colocation and must start before it. `any_order`: also for one that must start
// before it on any node.
template <class Add>
NamesByResource by_provider(pugi::xml_node configuration, const Add& add, bool any_order) {
  const pugi::xml_node resources = configuration.child("resources");
  NamesByResource provided;
  const auto share = [&](pugi::xml_node user, pugi::xml_node provider) {
    for (const pugi::xpath_node& id : user.select_nodes("descendant-or-self::primitive/@id")) {
      add(configuration, provider, provided[id.attribute().value()]);
    }
  };
  const auto named = [&](pugi::xml_attribute id) {
    return pacemaker::with_id(resources, id.value());
  };
  for (const pugi::xml_node group : resources.children("group")) share(group, group);
  for (const pugi::xml_node pair : configuration.child("constraints").children("rsc_colocation")) {
    if (*pair.attribute("score").value() == '-') continue;
    share(named(pair.attribute("rsc")), named(pair.attribute("with-rsc")));
    for (const pugi::xml_node order : pair.parent().children("rsc_order")) {
      const pugi::xml_node first = named(order.attribute("first"));
      const pugi::xml_node then = named(order.attribute("then"));
      if (first == named(pair.attribute("rsc")) && then == named(pair.attribute("with-rsc")))
        share(then, first);
    }
    const pugi::xpath_node_set members = pair.select_nodes("resource_set/resource_ref/@id");
    for (const pugi::xpath_node& user : members) {
      for (const pugi::xpath_node& provider : members)
        share(named(user.attribute()), named(provider.attribute()));
    }
  }
  for (const pugi::xml_node order : configuration.child("constraints").children("rsc_order")) {
    const pugi::xml_attribute first = order.attribute("first");
    // With a location of its own, it may never go where the guest goes.
    const bool goes_anywhere =
        !order.parent().find_child_by_attribute("rsc_location", "rsc", first.value());
    if (any_order && goes_anywhere && order.select_node("self::*[not(@kind!='Mandatory')]"))
      share(named(order.attribute("then")), named(first));
  }
  return provided;
}

}  // namespace

NamesByResource provided_by_cluster(pugi::xml_node configuration) {
  return by_provider(configuration, add_provisions, false);
}

NamesByResource provided_by_cluster(const std::string& cib) {
  pugi::xml_document document;
  (void)pacemaker::load_cib(document, cib);
  return provided_by_cluster(pacemaker::configuration_of(document));
}

NamesByResource dependencies_in(const std::string& cib) {
  pugi::xml_document document;
  (void)pacemaker::load_cib(document, cib);
  return by_provider(pacemaker::configuration_of(document), add_dependencies, true);
}

bool follows_unknown_resource(pugi::xml_node configuration, const std::string& resource) {
  const auto is_unknown = [&](pugi::xml_node earlier) {
    std::vector<std::string> needed;
    std::vector<std::string> provided;
    add_dependencies(configuration, earlier, needed);
    add_provisions(configuration, earlier, provided);
    return !needed.empty() && provided.empty();
  };
  return std::ranges::any_of(read_dependencies(configuration).with_earlier(resource), is_unknown);
}

std::vector<std::string> floating_addresses(const std::string& cib) {
  pugi::xml_document document;
  (void)document.load_string(cib.c_str());
  std::vector<std::string> addresses;
  for (const pugi::xpath_node& found : document.select_nodes(
           "//primitive[starts-with(@type, 'IP')]//nvpair[@name='ip' or @name='ipv6addr']/@value"))
    addresses.emplace_back(found.attribute().value());
  return addresses;
}

}  // namespace xvm::agent
