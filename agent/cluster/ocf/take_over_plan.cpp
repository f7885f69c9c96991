#include "agent/cluster/ocf/take_over_plan.hpp"
#include "agent/cluster/ocf/cluster_plan.hpp"
#include "agent/cluster/ocf/virtual_domain.hpp"
#include "agent/guest/control/libvirt_file.hpp"
#include "agent/guest/store/local_folder.hpp"
#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_values.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

namespace xvm::agent::pacemaker {

using namespace std::string_view_literals;

namespace {

constexpr const char* record_id = "xvm-take-over";

// Pacemaker 2.1.5 spoils a value that holds both markup and letters beyond ASCII: in the record
// whatever is no letter, digit or blank stands as %3C.
std::string in_plain_letters(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const bool is_plain = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') ||
                          (c >= 'A' && c <= 'Z') || c == ' ' || c == '=' || c == '-';
    out += is_plain ? std::string(1, c) : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return out;
}
std::string from_plain_letters(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    unsigned code = 0;
    const char* digits = text.data() + i + 1;
    if (text[i] != '%' || i + 2 >= text.size() ||
        std::from_chars(digits, digits + 2, code, 16).ptr != digits + 2) {
      out += text[i];
      continue;
    }
    out += static_cast<char>(code);
    i += 2;
  }
  return out;
}

// Under any provider: people copy the agent to keep their changes from upgrades.
bool is_virtual_domain(pugi::xml_node resource) {
  return attribute_of(resource, "class") == "ocf" &&
         attribute_of(resource, "type") == "VirtualDomain";
}

// Pacemaker 3.0.2 reads fencing-enabled first.
bool is_fenced(pugi::xml_node configuration, const CibValues& guest) {
  std::string enabled = cluster_option(configuration, "fencing-enabled");
  if (enabled.empty()) enabled = cluster_option(configuration, "stonith-enabled");
  const std::string needs = guest.meta("requires");
  return (enabled.empty() || is_true(enabled)) && needs != "nothing" && needs != "quorum";
}

void append(std::vector<Remark>& all, const std::vector<Remark>& more) {
  all.insert(all.end(), more.begin(), more.end());
}

std::string state_directory_of(const PlannedGuest& guest) {
  return fmt::format("{}/{}", default_state_folder, guest.resource);
}

std::string file_of(const PlannedGuest& guest) {
  const auto file = guest.before.find("config");
  return file == guest.before.end() ? std::string() : file->second;
}

void remark_on_file(PlannedGuest& guest) {
  const std::string removal = warning_of_removal(file_of(guest), state_directory_of(guest));
  if (!removal.empty()) {
    guest.remarks.push_back({"config", removal + ", which the saved resources name instead"});
  }
  guest.remarks.push_back(
      {"config", fmt::format("a restart no longer applies edits of the file: use xvm definition {} "
                             "--use {}, or virsh edit on the running guest",
                             guest.resource, removal.empty() ? file_of(guest) : "FILE")});
}

class Planner {
 public:
  Planner(pugi::xml_document& cib, const TakeOverWishes& wishes, const Places& places)
      : cib_(cib), configuration_(configuration_of(cib)), wishes_(wishes), places_(places) {}

  TakeOverPlan run(std::string_view xml) {
    TakeOverPlan plan;
    plan.trouble = choose();
    if (!plan.trouble.empty()) return plan;
    for (const pugi::xml_node primitive : chosen_) plan.guests.push_back(plan_for(primitive));
    find_barred_nodes(plan.guests, xml);
    refuse_twins(plan.guests);
    refuse_those_that_share(plan.guests);
    if (std::any_of(plan.guests.begin(), plan.guests.end(), is_taken)) begin(plan);
    return plan;
  }

 private:
  static bool is_taken(const PlannedGuest& guest) { return guest.obstacles.empty(); }

  pugi::xml_node template_of(pugi::xml_node primitive) const {
    return with_id(configuration_.child("resources"), attribute_of(primitive, "template"));
  }
  bool is_theirs(pugi::xml_node primitive) const {
    return is_virtual_domain(primitive) || is_virtual_domain(template_of(primitive));
  }

  // Says why not, where that cannot be done.
  std::string choose() {
    std::vector<pugi::xml_node> all;
    for (const pugi::xpath_node& found : configuration_.select_nodes("resources//primitive")) {
      if (is_theirs(found.node())) all.push_back(found.node());
    }
    if (wishes_.resources.empty()) chosen_ = all;
    for (const std::string& name : wishes_.resources) {
      const pugi::xml_node named = with_id(configuration_.child("resources"), name);
      if (!named) return fmt::format("the cluster has no resource {}", name);
      if (attribute_of(named, "provider") == "ha-xvm") continue;  // it was taken over before
      const auto is_wanted = [&](pugi::xml_node primitive) {
        return primitive == named || primitive.parent() == named;
      };
      if (std::none_of(all.begin(), all.end(), is_wanted)) {
        return fmt::format("{} is not run by VirtualDomain", name);
      }
      for (const pugi::xml_node primitive : all) {
        const bool is_new = std::find(chosen_.begin(), chosen_.end(), primitive) == chosen_.end();
        if (is_wanted(primitive) && is_new) chosen_.push_back(primitive);
      }
    }
    return {};
  }

  PlannedGuest plan_for(pugi::xml_node primitive) const {
    PlannedGuest guest{.resource = std::string(attribute_of(primitive, "id"))};
    if (const auto at = places_.find(guest.resource); at != places_.end()) guest.nodes = at->second;
    const CibValues values(configuration_, primitive);
    const std::vector<AttributeSet> sets = values.parameter_sets(primitive);
    guest.before = values_of(configuration_, sets);
    guest.provider =
        attribute_of(template_of(primitive) ? template_of(primitive) : primitive, "provider");
    guest.migrates = is_true(values.meta("allow-migrate"));
    guest.is_fenced = is_fenced(configuration_, values);
    const std::string strategy = cluster_option(configuration_, "placement-strategy");
    Surroundings around{.uri = wishes_.uri,
                        .admin = wishes_.admin,
                        .is_off = guest.nodes.empty(),
                        .is_copy = guest.provider != "heartbeat",
                        .load_counts = !strategy.empty() && strategy != "default",
                        .given_up = wishes_.given_up};
    around.monitor_timeout_s = seconds_of(values.operation("monitor").timeout).value_or(0);
    for (const pugi::xml_node node : configuration_.child("nodes").children("node")) {
      around.nodes.emplace_back(attribute_of(node, "uname"));
    }
    Translation translation = translate(guest.before, around);
    guest.after = std::move(translation.parameters);
    const auto uri = guest.after.find("uri");
    guest.uri = uri == guest.after.end() ? wishes_.uri : uri->second;
    guest.remarks = std::move(translation.remarks);
    guest.obstacles = std::move(translation.obstacles);
    remark_on_file(guest);
    refuse_by_place(primitive, values, guest);
    refuse_by_rule(sets, guest);
    if (const auto seen = wishes_.examined.find(guest.resource); seen != wishes_.examined.end()) {
      if (seen->second.is_unconnected) guest.after["peer_uri"] = "none";
      guest.barred = seen->second.barred;
      append(guest.remarks, seen->second.remarks);
      append(guest.obstacles, seen->second.obstacles);
    }
    return guest;
  }

  // The agent would start only one of them.
  static void refuse_twins(std::vector<PlannedGuest>& guests) {
    for (PlannedGuest& guest : guests) {
      const auto twin = std::ranges::find_if(guests, [&](const PlannedGuest& other) {
        return &other != &guest && !file_of(guest).empty() && file_of(other) == file_of(guest);
      });
      if (twin == guests.end()) continue;
      guest.obstacles.push_back(
          {"config",
           fmt::format("is also used by {}: a guest can have only one resource", twin->resource)});
    }
  }

  static void find_barred_nodes(std::vector<PlannedGuest>& guests, std::string_view xml) {
    std::set<std::string> names;
    for (const PlannedGuest& guest : guests) names.insert(guest.resource);
    Looks looks = first_looks(xml, names);
    for (PlannedGuest& guest : guests) {
      for (const auto& [node, look] : looks[guest.resource]) {
        const bool is_barred = look.found == Found::unable || look.found == Found::no_agent;
        if (is_barred) guest.barred.insert(node);
      }
    }
  }

  static void refuse_by_place(pugi::xml_node primitive, const CibValues& values,
                              PlannedGuest& guest) {
    if (guest.nodes.size() > 1) {
      guest.obstacles.push_back(
          {"", fmt::format("runs on {} at once: destroy the wrong instance first",
                           fmt::join(guest.nodes, " and "))});
    }
    if (!values.meta("remote-node").empty()) {
      guest.obstacles.push_back({"remote-node",
                                 "the guest is a node of this cluster, and would be considered "
                                 "lost while Pacemaker probes it"});
    }
    for (pugi::xml_node outer = primitive.parent(); outer; outer = outer.parent()) {
      const std::string_view kind = outer.name();
      if (kind == "clone" || kind == "master" || kind == "bundle") {
        guest.obstacles.push_back(
            {"", fmt::format("is part of the {} {}: a guest cannot have several instances", kind,
                             attribute_of(outer, "id"))});
      }
      if (kind == "group" && outer.child("instance_attributes")) {
        guest.obstacles.push_back(
            {"", fmt::format("has parameters from its group {}: set them on the resource",
                             attribute_of(outer, "id"))});
      }
    }
  }

  // What depends on the hour or the node cannot be put together from several parameters.
  static void refuse_by_rule(const std::vector<AttributeSet>& sets, PlannedGuest& guest) {
    for (const AttributeSet& s : sets) {
      if (!s.has_rule()) continue;
      for (const pugi::xml_node pair : s.meant.children("nvpair")) {
        const std::string name(attribute_of(pair, "name"));
        if (s.there == s.meant && !same_value_in(name).empty()) continue;
        guest.obstacles.push_back({name, "depends on a rule, and has no direct equivalent here"});
      }
    }
  }

  // A template, or a set that others refer to, can only change for all of them.
  void refuse_those_that_share(std::vector<PlannedGuest>& guests) const {
    const auto takes = [&](pugi::xml_node owner) {
      for (std::size_t i = 0; i < guests.size(); ++i) {
        const bool is_part = owner == chosen_[i] || owner == template_of(chosen_[i]);
        if (is_taken(guests[i]) && is_part) return true;
      }
      return false;
    };
    const auto who_else = [&](pugi::xml_node taken) -> std::string {
      const std::string_view outline = attribute_of(taken, "template");
      std::string other;
      configuration_.find_node([&](pugi::xml_node n) {
        const bool uses = (!outline.empty() && attribute_of(n, "template") == outline) ||
                          refers_into(n, taken) || refers_into(n, template_of(taken));
        const pugi::xml_node owner = uses ? resource_around(n) : pugi::xml_node();
        if (owner && !takes(owner)) other = attribute_of(owner, "id");
        return !other.empty();
      });
      return other;
    };
    for (bool changes = true; changes;) {
      changes = false;
      for (std::size_t i = 0; i < guests.size(); ++i) {
        const std::string other = is_taken(guests[i]) ? who_else(chosen_[i]) : std::string();
        if (other.empty()) continue;
        guests[i].obstacles.push_back(
            {"", fmt::format("shares a part of its configuration with {}, which stays as it is",
                             other)});
        changes = true;
      }
    }
  }

  static pugi::xml_node resource_around(pugi::xml_node node) {
    while (node && node.name() != "primitive"sv && node.name() != "template"sv)
      node = node.parent();
    return node;
  }
  static bool refers_into(pugi::xml_node node, pugi::xml_node owner) {
    const std::string_view id = attribute_of(node, "id-ref");
    if (id.empty() || !owner) return false;
    const auto sets = owner.children("instance_attributes");
    return std::any_of(sets.begin(), sets.end(), [&](pugi::xml_node s) {
      return attribute_of(s, "id") == id || static_cast<bool>(with_id(s, id));
    });
  }

  // The agent's name, and of the parameters those that a rule gives.
  void rename(pugi::xml_node owner) {
    set_attribute(owner, "provider", "ha-xvm");
    set_attribute(owner, "type", "guest");
    forget_parameters(owner);
  }
  void forget_parameters(pugi::xml_node owner) {
    std::vector<AttributeSet> sets = sets_of(configuration_, owner);
    std::erase_if(sets, [](const AttributeSet& s) {
      if (!s.has_rule()) return false;
      for (const pugi::xml_node pair : s.there.children("nvpair")) {
        set_attribute(pair, "name", same_value_in(attribute_of(pair, "name")));
      }
      return true;
    });
    for (const AttributeSet& s : sets) owner.remove_child(s.there);
  }

  void begin(TakeOverPlan& plan) {
    pugi::xml_document record;
    pugi::xml_node root = record.append_child("take-over");
    set_attribute(root, "node", wishes_.node);
    pugi::xml_node originals = root.append_child("originals");
    std::vector<pugi::xml_node> outlines;
    for (std::size_t i = 0; i < chosen_.size(); ++i) {
      if (!is_taken(plan.guests[i])) continue;
      const pugi::xml_node outline = template_of(chosen_[i]);
      if (outline && std::find(outlines.begin(), outlines.end(), outline) == outlines.end()) {
        outlines.push_back(outline);
        originals.append_copy(outline);
      }
      originals.append_copy(chosen_[i]);
    }
    for (pugi::xml_node outline : outlines) rename(outline);
    for (std::size_t i = 0; i < chosen_.size(); ++i) {
      const PlannedGuest& guest = plan.guests[i];
      if (!is_taken(guest)) continue;
      pugi::xml_node entry = root.append_child("guest");
      set_attribute(entry, "resource", guest.resource);
      for (const std::string& node : guest.nodes)
        set_attribute(entry.append_child("runs"), "on", node);
      for (const std::string& node : guest.barred) {
        set_attribute(entry.append_child("barred"), "from", node);
      }
      change(chosen_[i], guest);
    }
    keep(root);
    plan.begun = next_epoch(cib_);
  }

  void change(pugi::xml_node primitive, const PlannedGuest& guest) {
    if (template_of(primitive)) {
      forget_parameters(primitive);
    } else {
      rename(primitive);
    }
    std::string id = guest.resource + "-instance_attributes";
    while (with_id(configuration_, id)) id += "-1";
    pugi::xml_node parameters = primitive.prepend_child("instance_attributes");
    set_attribute(parameters, "id", id);
    for (const auto& [name, text] : guest.after) add_pair(parameters, name, text);
  }

  // Puts the cluster into maintenance mode and remembers how it was.
  void keep(pugi::xml_node record) {
    pugi::xml_node options = bootstrap_options(configuration_);
    pugi::xml_node all = options.parent();
    pugi::xml_node mode = options.find_child_by_attribute("nvpair", "name", "maintenance-mode");
    if (mode) {
      set_attribute(record, "maintenance", attribute_of(mode, "value"));
      set_attribute(mode, "value", "true");
    } else {
      add_pair(options, "maintenance-mode", "true");
    }
    pugi::xml_node own = all.append_child("cluster_property_set");
    set_attribute(own, "id", record_id);
    add_pair(own, record_id, in_plain_letters(to_raw_xml(record)));
  }

  pugi::xml_document& cib_;
  pugi::xml_node configuration_;
  const TakeOverWishes& wishes_;
  const Places& places_;
  std::vector<pugi::xml_node> chosen_;
};

pugi::xml_node record_in(const pugi::xml_document& cib) {
  return with_id(configuration_of(cib).child("crm_config"), record_id);
}

bool read_record(pugi::xml_node kept, pugi::xml_document& record) {
  const std::string text = from_plain_letters(attribute_of(kept.child("nvpair"), "value"));
  return record.load_string(text.c_str()) && record.child("take-over");
}

}  // namespace

TakeOverPlan plan_take_over(std::string_view cib, const TakeOverWishes& wishes,
                            const Places& places) {
  pugi::xml_document document;
  if (!load_cib(document, cib)) return {.trouble = "the cluster's configuration cannot be read"};
  return Planner(document, wishes, places).run(cib);
}

std::string way_back(std::string_view cib, const TakeOverPlan& plan) {
  pugi::xml_document document;
  if (!load_cib(document, cib)) return {};
  const auto files = configuration_of(document).select_nodes("resources//nvpair[@name='config']");
  for (const PlannedGuest& guest : plan.guests) {
    if (!guest.obstacles.empty() || guest_of_libvirts_file(file_of(guest)).empty()) continue;
    for (const pugi::xpath_node& pair : files) {
      if (attribute_of(pair.node(), "value") != file_of(guest)) continue;
      set_attribute(pair.node(), "value",
                    fmt::format("{}/{}", state_directory_of(guest), copy_of_libvirts_file));
    }
  }
  return to_raw_xml(document);
}

std::optional<UnfinishedTakeOver> unfinished(std::string_view cib) {
  pugi::xml_document document;
  return load_cib(document, cib) ? unfinished_in(configuration_of(document)) : std::nullopt;
}

std::optional<UnfinishedTakeOver> unfinished_in(pugi::xml_node configuration) {
  pugi::xml_document record;
  if (!read_record(with_id(configuration.child("crm_config"), record_id), record))
    return std::nullopt;
  const pugi::xml_node root = record.child("take-over");
  UnfinishedTakeOver found{.gives_back = root.attribute("gives-back").as_bool(),
                           .node = root.attribute("node").value()};
  for (const pugi::xml_node guest : root.children("guest")) {
    const std::string name(attribute_of(guest, "resource"));
    auto& places = found.places[name];
    for (const pugi::xml_node n : guest.children("runs")) places.emplace(attribute_of(n, "on"));
    for (const pugi::xml_node n : guest.children("barred")) {
      found.barred[name].emplace(attribute_of(n, "from"));
    }
  }
  return found;
}

std::set<std::string> ours_among(std::string_view cib, const Places& resources) {
  pugi::xml_document document;
  std::set<std::string> ours;
  if (!load_cib(document, cib)) return ours;
  const pugi::xml_node all = configuration_of(document).child("resources");
  for (const auto& [name, nodes] : resources) {
    const pugi::xml_node primitive = with_id(all, name);
    const pugi::xml_node outline = with_id(all, attribute_of(primitive, "template"));
    if (attribute_of(outline ? outline : primitive, "provider") == "ha-xvm") ours.insert(name);
  }
  return ours;
}

std::string given_back(std::string_view cib) {
  pugi::xml_document document;
  pugi::xml_document record;
  if (!load_cib(document, cib) || !read_record(record_in(document), record)) return {};
  pugi::xml_node root = record.child("take-over");
  for (const pugi::xml_node original : root.child("originals").children()) {
    const pugi::xml_node resources = configuration_of(document).child("resources");
    const pugi::xml_node now = with_id(resources, attribute_of(original, "id"));
    if (!now) continue;  // somebody deleted it meanwhile
    now.parent().insert_copy_before(original, now);
    now.parent().remove_child(now);
  }
  set_attribute(root, "gives-back", "true");
  set_attribute(record_in(document).child("nvpair"), "value", in_plain_letters(to_raw_xml(root)));
  return next_epoch(document);
}

std::string concluded(std::string_view cib) {
  pugi::xml_document document;
  pugi::xml_document record;
  if (!load_cib(document, cib) || !read_record(record_in(document), record)) return {};
  pugi::xml_node all = configuration_of(document).child("crm_config");
  pugi::xml_node options = with_id(all, bootstrap_options_id);
  pugi::xml_node mode = options.find_child_by_attribute("nvpair", "name", "maintenance-mode");
  if (const pugi::xml_attribute before = record.child("take-over").attribute("maintenance")) {
    set_attribute(mode, "value", before.value());
  } else {
    options.remove_child(mode);
    if (!options.first_child()) all.remove_child(options);
  }
  all.remove_child(record_in(document));
  return next_epoch(document);
}

std::string to_text(const TakeOverPlan& plan) {
  std::string text;
  const auto add = [&text](std::string_view sign, const Remark& r) {
    text +=
        fmt::format("  {} {}{}{}\n", sign, r.parameter, r.parameter.empty() ? "" : ": ", r.text);
  };
  for (const PlannedGuest& g : plan.guests) {
    const std::string where =
        g.nodes.empty() ? "is off" : fmt::format("runs on {}", fmt::join(g.nodes, " and "));
    if (!g.obstacles.empty()) {
      text += fmt::format("{} ({}) stays with VirtualDomain, because\n", g.resource, where);
      for (const Remark& r : g.obstacles) add("!", r);
      continue;
    }
    text += fmt::format("{} ({}): ocf:{}:VirtualDomain becomes ocf:ha-xvm:guest\n", g.resource,
                        where, g.provider);
    for (const auto& [name, was] : g.before) text += fmt::format("  - {}={}\n", name, was);
    for (const auto& [name, is] : g.after) text += fmt::format("  + {}={}\n", name, is);
    for (const Remark& r : g.remarks) add("*", r);
  }
  return text;
}

}  // namespace xvm::agent::pacemaker
