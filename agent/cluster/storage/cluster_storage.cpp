#include "agent/cluster/storage/cluster_storage.hpp"

#include "agent/cluster/storage/symbolic_links.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/dependencies.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

namespace xvm::agent {
namespace {

struct StorageResource {
  pugi::xml_node primitive{};
  ProvidedPaths paths{};
};

// The device mapper joins the names of group and volume with a hyphen, and doubles their own.
std::string mapper_name(const std::string& name) {
  std::string escaped;
  for (const char c : name) escaped.append(c == '-' ? 2 : 1, c);
  return escaped;
}

// By the parameters of the agents in resource-agents.
ProvidedPaths paths_provided_by(pugi::xml_node configuration, pugi::xml_node primitive) {
  const pacemaker::CibValues values(configuration, primitive);
  const std::string_view type =
      pacemaker::agent_of(configuration, primitive).attribute("type").value();
  ProvidedPaths storage;
  const auto add = [&](const std::string& parent, const char* parameter) {
    if (const std::string value = values.parameter(parameter); !value.empty())
      storage.roots.push_back(std::filesystem::path(parent + value).lexically_normal());
  };
  if (type == "Filesystem") add("", "directory");
  if (type == "Raid1") {
    std::istringstream devices(values.parameter("raiddev"));
    for (std::string device; devices >> device;) storage.roots.emplace_back(device);
  }
  if (type == "mdraid") add("", "md_dev");
  if (type == "crypt") add("/dev/mapper/", "crypt_dev");
  if (type == "ZFS") {
    add("/", "pool");
    add("/dev/zvol/", "pool");
  }
  if (type == "LVM" || type == "LVM-activate") {
    const std::string group = values.parameter(type == "LVM" ? "volgrpname" : "vgname");
    const std::string volume = values.parameter("lvname");
    const std::string mapped = "/dev/mapper/" + mapper_name(group) + "-";
    if (group.empty()) return storage;
    storage.roots.emplace_back("/dev/" + group + "/" + volume);
    if (volume.empty()) {
      storage.mapper_prefix = mapped;
    } else {
      storage.roots.emplace_back(mapped + mapper_name(volume));
    }
  }
  return storage;
}

// Not those that are disabled: whatever a guest has at their paths comes from elsewhere.
std::vector<StorageResource> storage_resources(pugi::xml_node configuration) {
  std::vector<StorageResource> all;
  for (const pugi::xpath_node& found : configuration.select_nodes("resources//primitive")) {
    StorageResource storage{found.node(), paths_provided_by(configuration, found.node())};
    if (!storage.paths.roots.empty() &&
        pacemaker::CibValues(configuration, found.node()).meta("target-role") != "Stopped")
      all.push_back(std::move(storage));
  }
  return all;
}

// Through other resources too, as in a group. Not through a guest, which may migrate by itself.
bool is_tied(const Dependencies& dependencies, std::size_t dependent, std::size_t needed,
             node::Tie tie) {
  std::set<std::size_t> seen;
  for (std::vector<std::size_t> open{dependent}; !open.empty();) {
    const std::size_t from = open.back();
    open.pop_back();
    for (const node::Dependency& d : dependencies.all) {
      if (d.dependent != from || d.tie != tie) continue;
      if (d.needed == needed) return true;
      const std::string_view provider =
          dependencies.primitives[d.needed].attribute("provider").value();
      if (provider != "ha-xvm" && seen.insert(d.needed).second) open.push_back(d.needed);
    }
  }
  return false;
}

// A constraint must name the clone. Of a group it names the member, since the guest may be another.
std::string name_in_rules(pugi::xml_node primitive) {
  const pugi::xml_node clone = primitive.select_node("ancestor::clone").node();
  return (clone ? clone : primitive).attribute("id").value();
}

std::vector<placement::Rule> missing_rules(const Dependencies& dependencies,
                                           const std::string& guest, pugi::xml_node storage) {
  const std::size_t user = dependencies.position_of(guest);
  const std::size_t provider = dependencies.position_of(storage.attribute("id").value());
  std::vector<placement::Rule> rules;
  if (user == dependencies.primitives.size()) return rules;
  const auto add = [&](placement::RuleKind kind) {
    rules.push_back(
        {.kind = kind, .is_mandatory = true, .resource = guest, .partner = name_in_rules(storage)});
  };
  if (!is_tied(dependencies, user, provider, node::Tie::order)) add(placement::RuleKind::after);
  if (!is_tied(dependencies, user, provider, node::Tie::colocation) &&
      !is_tied(dependencies, provider, user, node::Tie::colocation))
    add(placement::RuleKind::together);
  return rules;
}

}  // namespace

std::vector<std::string> paths_in_use(const std::vector<HostNeed>& needs,
                                      std::vector<std::string> disks) {
  for (const HostNeed& need : needs) {
    if (need.name.starts_with('/')) disks.push_back(need.name);
  }
  std::set<std::string> paths;
  for (std::string& path : disks) {
    paths.insert(with_links_resolved(path));
    paths.insert(std::move(path));
  }
  return {paths.begin(), paths.end()};
}

std::vector<UntiedStorage> find_untied_storage(pugi::xml_node configuration,
                                               const PathsByGuest& guests) {
  std::vector<UntiedStorage> untied;
  const std::vector<StorageResource> resources = storage_resources(configuration);
  if (resources.empty()) return untied;
  const Dependencies dependencies = read_dependencies(configuration);
  for (const auto& [guest, paths] : guests) {
    std::set<std::string> named;
    for (const StorageResource& storage : resources) {
      if (!storage.paths.include_any(paths)) continue;
      auto rules = missing_rules(dependencies, guest, storage.primitive);
      const std::string name = name_in_rules(storage.primitive);
      if (rules.empty() || !named.insert(name).second) continue;
      untied.push_back({guest, name, storage.primitive.attribute("id").value(), std::move(rules),
                        std::ranges::count(dependencies.with_later(guest), storage.primitive) > 0});
    }
  }
  return untied;
}

bool is_active_on_one_node(pugi::xml_node configuration, const std::vector<std::string>& paths) {
  return std::ranges::any_of(storage_resources(configuration), [&](const StorageResource& one) {
    return one.paths.include_any(paths) &&
           !one.primitive.select_node("ancestor::clone | ancestor::master");
  });
}

bool ProvidedPaths::include_any(const std::vector<std::string>& paths) const {
  return std::ranges::any_of(paths, [this](const std::string& path) {
    if (!mapper_prefix.empty() && path.starts_with(mapper_prefix) &&
        !path.substr(mapper_prefix.size()).starts_with('-'))
      return true;
    const auto normal = std::filesystem::path(path).lexically_normal();
    return std::ranges::any_of(roots, [&](const std::filesystem::path& root) {
      const std::filesystem::path below = normal.lexically_relative(root);
      return !below.empty() && *below.begin() != "..";
    });
  });
}

std::vector<StoppedStorage> storage_stopped_on(const std::string& node, const Schedule& goal) {
  pugi::xml_document document;
  std::vector<StoppedStorage> stopped;
  if (!pacemaker::load_cib(document, goal.cib)) return stopped;
  const pugi::xml_node configuration = pacemaker::configuration_of(document);
  const Dependencies dependencies = read_dependencies(configuration);
  for (const StorageResource& storage : storage_resources(configuration)) {
    const std::string_view id = storage.primitive.attribute("id").value();
    const auto stops_it = [&](const ScheduledAction& a) {
      return a.from == node && !a.is_blocked && a.subject.substr(0, a.subject.find(':')) == id;
    };
    if (std::ranges::none_of(goal.actions, stops_it)) continue;
    stopped.push_back({name_in_rules(storage.primitive), storage.paths});
    for (const pugi::xml_node later : dependencies.with_later(id)) {
      const std::string user = later.attribute("id").value();
      if (!is_tied(dependencies, dependencies.position_of(user), dependencies.position_of(id),
                   node::Tie::order))
        continue;
      stopped.back().ordered_after.insert(user);
      const auto acts = [&](const ScheduledAction& a) {
        return a.subject == user && !a.is_blocked;
      };
      if (std::ranges::any_of(goal.actions, acts)) stopped.back().waits_for.insert(user);
    }
  }
  return stopped;
}

}  // namespace xvm::agent
