#include "agent/resource/gds/registration_plan.hpp"

#include "agent/cluster/gds/gds_facts.hpp"
#include "agent/resource/gds/cluster_registry.hpp"
#include "agent/resource/gds/wanted_registration.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>

namespace xvm::agent {

namespace {

bool same_but_for_case(const std::string& a, const std::string& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](unsigned char x, unsigned char y) {
    return std::tolower(x) == std::tolower(y);
  });
}

// Words of the cluster (TRUE, MIGRATE_LIVE) are written in any case; texts are not.
bool same_value(const WantedProperty& wanted, const std::string& present) {
  if (wanted.value == present) return true;
  const bool is_word = wanted.name.find("_command") == std::string::npos &&
                       wanted.name != "Domain" && wanted.name != "Admin" &&
                       wanted.name != "Plugin_probe";
  return is_word && same_but_for_case(wanted.value, present);
}

std::vector<std::string> sorted(std::vector<std::string> list) {
  std::sort(list.begin(), list.end());
  return list;
}

std::string assignment(const std::string& name, const std::vector<std::string>& values) {
  return fmt::format("{}={}", name, fmt::join(values, ","));
}

// What planning a registration and its removal have in common.
class Plan {
 public:
  Plan(const WantedRegistration& wanted, const Registry& registry, const PlanFacts& facts)
      : w_(wanted), r_(registry), facts_(facts) {}

 protected:
  CommandWords command(const char* program, std::vector<std::string> words) const {
    words.insert(words.begin(), facts_.commands + "/" + program);
    return words;
  }
  void step(CommandWords words, std::vector<CommandWords> undo) {
    plan_.steps.push_back({std::move(words), std::move(undo)});
  }

  const WantedRegistration& w_;
  const Registry& r_;
  const PlanFacts& facts_;
  RegistrationPlan plan_;
};

class Registering : Plan {
 public:
  using Plan::Plan;

  RegistrationPlan plan() {
    refuse();
    if (!plan_.refusals.empty()) return std::move(plan_);
    plan_admin_folder();
    plan_type();
    plan_group();
    plan_resource();
    if (facts_.online) plan_online();
    return std::move(plan_);
  }

 private:
  const PresentGroup* group() const {
    const auto found = r_.groups.find(w_.group);
    return found == r_.groups.end() ? nullptr : &found->second;
  }

  // Everything that a command would refuse later, when something is done already.
  void refuse() {
    for (const std::string& node : w_.nodelist) {
      if (!name_in_cluster(node, r_.nodes).empty()) continue;
      plan_.refusals.push_back(fmt::format("NODELIST: the cluster has no node '{}'; it has {}",
                                           node, fmt::join(r_.nodes, ", ")));
    }
    for (const std::string& affinity : w_.affinities) {
      const std::string other = target_of(affinity);
      if (other == w_.group) {
        plan_.refusals.push_back("AFFINITIES: " + affinity + " refers to the resource's own group");
      } else if (r_.groups.count(other) == 0) {
        plan_.refusals.push_back("AFFINITIES: there is no resource group " + other +
                                 "; register it first");
      }
    }
    refuse_resource();
  }

  void refuse_resource() {
    if (!r_.resource) {
      if (facts_.must_exist) {
        plan_.refusals.push_back(w_.resource + " is not registered; use: xvm_register register");
      }
      return;
    }
    if (r_.resource->group != w_.group) {
      plan_.refusals.push_back(
          fmt::format("RG: {} is already in group {}, not {}; correct RG, or unregister it first",
                      w_.resource, r_.resource->group, w_.group));
    }
    if (r_.resource->type != w_.type) {
      plan_.refusals.push_back(fmt::format(
          "{} is of type {}, not {}; use --type {}, or unregister it first with that --type",
          w_.resource, r_.resource->type, w_.type, r_.resource->type));
    }
  }

  void plan_admin_folder() {
    if (facts_.admin_folder_is_there) {
      plan_.unchanged.push_back("directory " + w_.admin_folder);
      return;
    }
    step({"/bin/mkdir", "-m", "0700", w_.admin_folder}, {{"/bin/rmdir", w_.admin_folder}});
  }

  void plan_type() {
    if (r_.has_type(w_.type)) {
      plan_.unchanged.push_back("resource type " + w_.type);
      return;
    }
    std::vector<std::string> words{"register"};
    if (!w_.registration_file.empty()) words.insert(words.end(), {"-f", w_.registration_file});
    words.push_back(w_.type);
    step(command("clresourcetype", words), {command("clresourcetype", {"unregister", w_.type})});
  }

  // As the cluster spells them.
  std::vector<std::string> nodelist() const {
    std::vector<std::string> names;
    for (const std::string& node : w_.nodelist) names.push_back(name_in_cluster(node, r_.nodes));
    return names;
  }

  void plan_group() {
    const PresentGroup* present = group();
    if (present == nullptr) {
      std::vector<std::string> words{"create", "-n", fmt::format("{}", fmt::join(nodelist(), ","))};
      if (!w_.affinities.empty()) {
        words.insert(words.end(), {"-p", assignment("RG_affinities", w_.affinities)});
      }
      words.push_back(w_.group);
      step(command("clrg", words), {command("clrg", {"delete", w_.group})});
      return plan_managing();
    }
    const std::size_t before = plan_.steps.size();
    if (present->nodelist != nodelist()) change_group("Nodelist", present->nodelist, nodelist());
    if (!w_.affinities.empty() && sorted(present->affinities) != sorted(w_.affinities)) {
      change_group("RG_affinities", present->affinities, w_.affinities);
    }
    if (!present->managed()) plan_managing();
    if (plan_.steps.size() == before) plan_.unchanged.push_back("resource group " + w_.group);
    if (w_.affinities.empty() && !present->affinities.empty()) {
      plan_.unchanged.push_back(
          fmt::format("RG_affinities={} of {}: AFFINITIES is not set; to remove them: {}",
                      fmt::join(present->affinities, ","), w_.group,
                      shell_text(command("clrg", {"set", "-p", "RG_affinities=", w_.group}))));
    }
  }

  void plan_managing() {
    step(command("clrg", {"manage", w_.group}), {command("clrg", {"unmanage", w_.group})});
  }

  void change_group(const char* property, const std::vector<std::string>& from,
                    const std::vector<std::string>& to) {
    plan_.changes.push_back(fmt::format("{} of {}: '{}' -> '{}'", property, w_.group,
                                        fmt::join(from, ","), fmt::join(to, ",")));
    step(command("clrg", {"set", "-p", assignment(property, to), w_.group}),
         {command("clrg", {"set", "-p", assignment(property, from), w_.group})});
  }

  void plan_resource() {
    if (!r_.resource) {
      step(create_resource_words(w_, facts_, w_.properties),
           {command("clrs", {"delete", w_.resource})});
      return;
    }
    std::vector<std::string> to{"set"};
    std::vector<std::string> from{"set"};
    for (const WantedProperty& p : w_.properties) {
      const std::string& present = r_.resource->properties.at(p.name);
      if (same_value(p, present)) continue;
      if (!may_change_now(p)) {
        wait_for(p, present);
        continue;
      }
      plan_.changes.push_back(fmt::format("{}: '{}' -> '{}'", p.name, present, p.value));
      to.insert(to.end(), {"-p", p.name + "=" + p.value});
      from.insert(from.end(), {"-p", p.name + "=" + present});
    }
    if (to.size() == 1) {
      if (plan_.waiting.empty()) plan_.unchanged.push_back("resource " + w_.resource);
      return;
    }
    to.push_back(w_.resource);
    from.push_back(w_.resource);
    step(command("clrs", to), {command("clrs", from)});
  }

  bool may_change_now(const WantedProperty& p) const {
    return p.tunable == Tunable::anytime ||
           (p.tunable == Tunable::when_disabled && !r_.resource->enabled);
  }

  void wait_for(const WantedProperty& p, const std::string& present) {
    const char* what =
        p.tunable == Tunable::at_creation
            ? "it can be set only at creation: unregister and register again"
            : "it can be changed only while the resource is disabled, which shuts the guest down: "
              "clrs disable {0}; xvm_register update; clrs enable {0}";
    plan_.waiting.push_back(fmt::format("{}: '{}' -> '{}' is pending: {}", p.name, present, p.value,
                                        fmt::format(fmt::runtime(what), w_.resource)));
  }

  void plan_online() {
    const PresentGroup* present = group();
    if (present == nullptr || !present->online()) {
      step(command("clrg", {"online", w_.group}), {command("clrg", {"offline", w_.group})});
    }
    if (!r_.resource || !r_.resource->enabled) {
      step(command("clrs", {"enable", w_.resource}), {command("clrs", {"disable", w_.resource})});
    }
  }
};

}  // namespace

CommandWords create_resource_words(const WantedRegistration& w, const PlanFacts& facts,
                                   const std::vector<WantedProperty>& properties) {
  CommandWords words{facts.commands + "/clrs", "create", "-d", "-t", w.type, "-g", w.group};
  for (const WantedProperty& p : properties) {
    // Not every cluster takes an empty value, and all defaults of ours that may be empty are.
    if (!p.value.empty()) words.insert(words.end(), {"-p", p.name + "=" + p.value});
  }
  words.push_back(w.resource);
  return words;
}

RegistrationPlan plan_registration(const WantedRegistration& wanted, const Registry& registry,
                                   const PlanFacts& facts) {
  return Registering(wanted, registry, facts).plan();
}

namespace {

class Removing : Plan {
 public:
  using Plan::Plan;

  RegistrationPlan plan() {
    refuse();
    if (!plan_.refusals.empty()) return std::move(plan_);
    plan_resource();
    plan_group();
    plan_type();
    plan_.kept.push_back(fmt::format("{}: the guest's records and definition", w_.admin_folder));
    return std::move(plan_);
  }

 private:
  void refuse() {
    if (!r_.resource) return;
    if (r_.resource->group != w_.group || r_.resource->type != w_.type) {
      plan_.refusals.push_back(
          fmt::format("{} is of type {} in group {}, not {} in {}; correct RG or --type",
                      w_.resource, r_.resource->type, r_.resource->group, w_.type, w_.group));
      return;
    }
    if (r_.resource->enabled) {
      if (facts_.disable) return;
      plan_.refusals.push_back(
          fmt::format("{} is enabled; shut the guest down with {}, or use --disable", w_.resource,
                      shell_text(command("clrs", {"disable", w_.resource}))));
      return;
    }
    for (const auto& [node, state] : r_.resource->states) {
      if (state == "OFFLINE") continue;
      plan_.refusals.push_back(
          fmt::format("{} is {} on {}; take it offline first", w_.resource, state, node));
    }
  }

  // As it is now, for whoever wants it back.
  std::vector<WantedProperty> present_properties() const {
    std::vector<WantedProperty> properties = w_.properties;
    for (WantedProperty& p : properties) p.value = r_.resource->properties.at(p.name);
    return properties;
  }

  void plan_resource() {
    if (!r_.resource) {
      plan_.unchanged.push_back("resource " + w_.resource + ": does not exist");
      return;
    }
    if (r_.resource->enabled) {
      step(command("clrs", {"disable", w_.resource}), {command("clrs", {"enable", w_.resource})});
    }
    step(command("clrs", {"delete", w_.resource}),
         {create_resource_words(w_, facts_, present_properties())});
  }

  // Why the group is needed still; empty: it is not.
  std::string use_of_group(const PresentGroup& present) const {
    for (const std::string& other : present.resources) {
      if (other != w_.resource) return "it contains resource " + other;
    }
    for (const auto& [name, group] : r_.groups) {
      for (const std::string& affinity : group.affinities) {
        if (target_of(affinity) == w_.group) return name + " has the affinity " + affinity;
      }
      const auto& needs = group.dependencies;
      if (std::find(needs.begin(), needs.end(), w_.group) != needs.end()) {
        return name + " depends on it";
      }
    }
    return "";
  }

  void plan_group() {
    const auto found = r_.groups.find(w_.group);
    if (found == r_.groups.end()) {
      plan_.unchanged.push_back("resource group " + w_.group + ": does not exist");
      return;
    }
    const PresentGroup& present = found->second;
    if (const std::string use = use_of_group(present); !use.empty()) {
      plan_.kept.push_back(fmt::format("resource group {}: {}", w_.group, use));
      return;
    }
    if (present.online()) {
      step(command("clrg", {"offline", w_.group}), {command("clrg", {"online", w_.group})});
    }
    if (present.managed()) {
      step(command("clrg", {"unmanage", w_.group}), {command("clrg", {"manage", w_.group})});
    }
    CommandWords again =
        command("clrg", {"create", "-n", fmt::format("{}", fmt::join(present.nodelist, ","))});
    if (!present.affinities.empty()) {
      again.insert(again.end(),
                   {"-p", fmt::format("RG_affinities={}", fmt::join(present.affinities, ","))});
    }
    again.push_back(w_.group);
    step(command("clrg", {"delete", w_.group}), {again});
  }

  void plan_type() {
    if (!r_.has_type(w_.type)) {
      plan_.unchanged.push_back("resource type " + w_.type + ": not registered");
      return;
    }
    for (const auto& [resource, type] : r_.types_in_use) {
      if (type != w_.type || resource == w_.resource) continue;
      plan_.kept.push_back(fmt::format("resource type {}: used by {}", w_.type, resource));
      return;
    }
    std::vector<std::string> again{"register"};
    if (!w_.registration_file.empty()) again.insert(again.end(), {"-f", w_.registration_file});
    again.push_back(w_.type);
    const CommandWords words = command("clresourcetype", {"unregister", w_.type});
    // GDS itself came with the cluster; others may count on it before they have a resource.
    if (w_.registration_file.empty()) {
      plan_.kept.push_back(
          fmt::format("resource type {}: provided by the cluster and now unused; to remove it: {}",
                      w_.type, shell_text(words)));
      return;
    }
    step(words, {command("clresourcetype", again)});
  }
};

}  // namespace

RegistrationPlan plan_removal(const WantedRegistration& wanted, const Registry& registry,
                              const PlanFacts& facts) {
  return Removing(wanted, registry, facts).plan();
}

}  // namespace xvm::agent
