#include "agent/pacemaker/dependencies.hpp"

#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_values.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace xvm::agent {
namespace {

class DependencyReader {
 public:
  explicit DependencyReader(pugi::xml_node configuration) : configuration_(configuration) {
    read_names();
    for (const pugi::xpath_node& group : configuration.select_nodes("resources//group")) {
      Members before;
      for (const pugi::xml_node member : group.node().children("primitive")) {
        const Members next = named(member, "id");
        add(next, before, Kind::colocation);
        add(next, before, Kind::order);
        before = next;
      }
    }
    const pugi::xml_node constraints = configuration.child("constraints");
    for (const pugi::xml_node order : constraints.children("rsc_order")) read_order(order);
    for (const pugi::xml_node pair : constraints.children("rsc_colocation")) read_colocation(pair);
  }

  // By its attribute or in its sets.
  std::vector<std::size_t> subjects_of(pugi::xml_node constraint) {
    Members all = named(constraint, "rsc");
    for (const pugi::xml_node set : constraint.children("resource_set"))
      std::ranges::copy(members_of(resolved(set)), std::back_inserter(all));
    return all;
  }

  Dependencies found;

 private:
  using Members = std::vector<std::size_t>;
  using Kind = node::Tie;

  static std::string_view text(pugi::xml_node element, const char* name) {
    return element.attribute(name).value();
  }
  pugi::xml_node resolved(pugi::xml_node set) const {
    if (!set.attribute("id-ref")) return set;
    return pacemaker::with_id(configuration_.child("constraints"), text(set, "id-ref"));
  }
  static bool is_infinite(pugi::xml_attribute score) {
    const std::string_view value = score.value();
    return value == "INFINITY" || value == "+INFINITY" || score.as_llong() >= 1'000'000;
  }
  static bool is_stop(std::string_view action) { return action == "stop" || action == "demote"; }

  void read_names() {
    for (const pugi::xpath_node& one : configuration_.select_nodes("resources//primitive")) {
      if (is_internal(text(one.node(), "id"))) continue;
      const std::size_t position = found.primitives.size();
      found.primitives.push_back(one.node());
      for (pugi::xml_node outer = one.node(); outer.attribute("id"); outer = outer.parent()) {
        members_[text(outer, "id")].push_back(position);
      }
      if (one.node().attribute("template"))
        members_[text(one.node(), "template")].push_back(position);
    }
    for (const pugi::xml_node tag : configuration_.child("tags").children("tag")) {
      members_[text(tag, "id")] = members_of(tag);
    }
  }
  Members named(pugi::xml_node element, const char* attribute) {
    return members_[text(element, attribute)];
  }
  Members members_of(pugi::xml_node list) {
    Members all;
    for (const pugi::xml_node reference : list.children()) {
      std::ranges::copy(named(reference, "id"), std::back_inserter(all));
    }
    return all;
  }

  // Even an optional order keeps storage from being stopped before the guest.
  void add(const Members& dependents, const Members& needed, Kind kind) {
    for (const std::size_t first : needed) {
      const bool is_guest = text(found.primitives[first], "provider") == "ha-xvm";
      const Kind tie = kind == Kind::optional_order && !is_guest ? Kind::order : kind;
      for (const std::size_t then : dependents) {
        if (then != first) found.all.push_back({then, first, tie});
      }
    }
  }
  void add_in_turn(const Members& first, const Members& then, Kind kind, bool is_reversed) {
    is_reversed ? add(first, then, kind) : add(then, first, kind);
  }

  // Within a set, each member follows the one before it. Each set of an order follows the one
  // before it too, but that of a colocation follows the next.
  void read_sets(pugi::xml_node constraint, Kind kind) {
    Members set_before;
    for (pugi::xml_node set : constraint.children("resource_set")) {
      set = resolved(set);
      const bool stops = is_stop(text(set, "action"));
      const bool is_sequential = pacemaker::is_true(set.attribute("sequential").as_string("true"));
      const auto counts = [&](pugi::xml_node scored) {
        return kind != Kind::colocation || is_infinite(scored.attribute("score"));
      };
      if (is_sequential && counts(set.attribute("score") ? set : constraint)) {
        const Members members = members_of(set);
        for (std::size_t i = 1; i < members.size(); ++i) {
          add_in_turn({members[i - 1]}, {members[i]}, kind,
                      stops || text(set, "ordering") == "listed");
        }
      }
      if (counts(constraint)) {
        add_in_turn(set_before, members_of(set), kind, stops || kind == Kind::colocation);
      }
      set_before = members_of(set);
    }
  }

  void read_order(pugi::xml_node order) {
    if (text(order, "kind") == "Serialize") return;
    const bool is_optional = text(order, "kind") == "Optional" || text(order, "score") == "0";
    const Kind kind = is_optional ? Kind::optional_order : Kind::order;
    add_in_turn(named(order, "first"), named(order, "then"), kind,
                is_stop(text(order, "first-action")));
    read_sets(order, kind);
  }

  void read_colocation(pugi::xml_node colocation) {
    if (is_infinite(colocation.attribute("score"))) {
      add(named(colocation, "rsc"), named(colocation, "with-rsc"), Kind::colocation);
    }
    read_sets(colocation, Kind::colocation);
  }

  pugi::xml_node configuration_;
  std::map<std::string_view, Members> members_;  // by whatever a constraint may name
};

std::vector<pugi::xml_node> along_orders(const Dependencies& dependencies,
                                         std::string_view resource, bool is_backwards) {
  std::vector<std::size_t> open;
  for (const pugi::xml_node own : dependencies.primitives_of(resource))
    open.push_back(dependencies.position_of(own.attribute("id").value()));
  std::set<std::size_t> seen;
  std::vector<pugi::xml_node> reached;
  while (!open.empty()) {
    const std::size_t at = open.back();
    open.pop_back();
    if (!seen.insert(at).second) continue;
    reached.push_back(dependencies.primitives[at]);
    for (const node::Dependency& d : dependencies.all) {
      if (d.tie == node::Tie::order && (is_backwards ? d.dependent : d.needed) == at)
        open.push_back(is_backwards ? d.needed : d.dependent);
    }
  }
  return reached;
}

}  // namespace

std::size_t Dependencies::position_of(std::string_view resource) const {
  const auto is_it = [&](pugi::xml_node p) { return resource == p.attribute("id").value(); };
  return static_cast<std::size_t>(std::ranges::find_if(primitives, is_it) - primitives.begin());
}

bool Dependencies::involve(std::string_view resource) const {
  return node::has_dependencies(all, position_of(resource));
}

std::vector<pugi::xml_node> Dependencies::primitives_of(std::string_view resource) const {
  std::vector<pugi::xml_node> members;
  for (const pugi::xml_node primitive : primitives) {
    for (pugi::xml_node outer = primitive; outer.attribute("id"); outer = outer.parent()) {
      if (resource == outer.attribute("id").value()) members.push_back(primitive);
    }
  }
  return members;
}

std::vector<pugi::xml_node> Dependencies::with_earlier(std::string_view resource) const {
  return along_orders(*this, resource, true);
}

std::vector<pugi::xml_node> Dependencies::with_later(std::string_view resource) const {
  return along_orders(*this, resource, false);
}

bool Dependencies::awaits_clone(std::string_view resource, std::string_view node,
                                const CrmStatus& status) const {
  return std::ranges::any_of(all, [&, position = position_of(resource)](const node::Dependency& d) {
    const pugi::xml_node needed = primitives[d.needed];
    if (d.dependent != position || !needed.select_node("ancestor::clone")) return false;
    return std::ranges::none_of(status.resources, [&](const CrmResource& r) {
      return r.id.substr(0, r.id.find(':')) == needed.attribute("id").value() && r.is_on(node) &&
             !r.is_pending();
    });
  });
}

Dependencies read_dependencies(pugi::xml_node configuration) {
  return DependencyReader(configuration).found;
}

std::set<std::string> resources_without_ticket(pugi::xml_node cib) {
  const pugi::xml_node constraints = cib.child("configuration").child("constraints");
  if (!constraints.child("rsc_ticket")) return {};
  DependencyReader reader(cib.child("configuration"));
  std::set<std::string> ids;
  for (const pugi::xml_node constraint : constraints.children("rsc_ticket")) {
    const pugi::xml_node ticket = cib.child("status").child("tickets").find_child_by_attribute(
        "id", constraint.attribute("ticket").value());
    const bool is_granted =
        pacemaker::is_true(ticket.attribute("granted").value()) && pacemaker::may_act(cib);
    const bool freezes = std::string_view(constraint.attribute("loss-policy").value()) == "freeze";
    if (is_granted ? !pacemaker::is_true(ticket.attribute("standby").value()) : freezes) continue;
    for (const std::size_t position : reader.subjects_of(constraint))
      ids.emplace(reader.found.primitives[position].attribute("id").value());
  }
  return ids;
}

}  // namespace xvm::agent
