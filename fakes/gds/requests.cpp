#include "fakes/gds/executor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace xvm::fakes::gds {

// --- group requests ------------------------------------------------------------------------------

using rgm::GroupId;
using rgm::Verb;

namespace {

std::vector<Assignment> assignments_of(const Json& r) {
  auto assignments = r.value("properties", std::vector<Assignment>());
  const std::string nodes = r.value("nodes", "");
  if (r.value("subcommand", "") == "create" && !nodes.empty()) {
    assignments.emplace_back("Nodelist", nodes);
  }
  return assignments;
}

// Whatever needs no more than the verb and perhaps a node.
std::optional<Verb> plain_verb(const Json& r) {
  const std::string word = r.value("subcommand", "");
  const bool kill = r.value("kill", false);
  if (word == "offline") return Verb::offline;
  if (word == "remaster") return Verb::remaster;
  if (word == "restart") return Verb::restart;
  if (word == "quiesce") return kill ? Verb::quiesce_kill : Verb::quiesce;
  if (word == "suspend") return Verb::suspend;
  if (word == "resume") return Verb::resume;
  return std::nullopt;
}

}  // namespace

void Requests::group_request(const Json& r, const ReplyPtr& reply) {
  auto names = r.value("operands", std::vector<std::string>());
  const std::string word = r.value("subcommand", "");
  if (word == "evacuate") return evacuate(r, reply);
  if (names == std::vector<std::string>{"+"}) {
    names.clear();
    for (const GroupId id : cluster_.group_ids()) names.push_back(cluster_.group(id).name);
  }
  for (const std::string& name : names) {
    if (word == "create") {
      create_group(r, name, reply);
    } else if (const GroupId id = cluster_.find_group(name); id != GroupId::none) {
      act_on_group(r, id, reply);
    } else {
      reply->refuse(ClError::noent, name + ": there is no such resource group");
    }
  }
}

void Requests::create_group(const Json& r, const std::string& name, const ReplyPtr& reply) {
  if (cluster_.find_group(name) != GroupId::none) {
    return reply->refuse(ClError::exist, name + ": the resource group exists already");
  }
  const GroupId id = cluster_.add_group(name);
  if (id == GroupId::none) return reply->refuse(ClError::internal, "too many resource groups");
  Json& group = cluster_.group(id).group;
  group["properties"]["Nodelist"] = cluster_.nodes();
  std::string wrong;
  for (const Assignment& a : assignments_of(r)) {
    if (wrong.empty()) wrong = set_group_property(group, a);
  }
  if (wrong.empty()) wrong = cluster_.configure(id);
  if (wrong.empty()) return;
  cluster_.remove_group(id);
  reply->refuse(ClError::prop, name + ": " + wrong);
}

void Requests::act_on_group(const Json& r, GroupId id, const ReplyPtr& reply) {
  const std::string word = r.value("subcommand", "");
  if (word == "set") return set_group(r, id, reply);
  if (word == "manage" || word == "unmanage") return set_managed(id, word == "manage", reply);
  if (word == "online" || word == "switch") return bring_online(r, id, reply);
  if (word == "delete") return delete_group(r, id, reply);
  const auto verb = plain_verb(r);
  if (!verb) return reply->refuse(ClError::inval, word + " is not simulated");
  give(*verb, id, NodeId::none, reply);
}

void Requests::set_group(const Json& r, GroupId id, const ReplyPtr& reply) {
  ClusterGroup& g = cluster_.group(id);
  const Json before = g.group;
  std::string wrong;
  for (const Assignment& a : assignments_of(r)) {
    if (wrong.empty()) wrong = set_group_property(g.group, a);
  }
  if (wrong.empty()) wrong = cluster_.configure(id);
  if (wrong.empty()) return;
  g.group = before;
  reply->refuse(ClError::prop, g.name + ": " + wrong);
}

void Requests::set_managed(GroupId id, bool managed, const ReplyPtr& reply) {
  ClusterGroup& g = cluster_.group(id);
  if (g.managed == managed) return;
  g.managed = managed;
  const std::string wrong = cluster_.configure(id);
  if (wrong.empty()) return;
  g.managed = !managed;
  reply->refuse(ClError::state, g.name + ": " + wrong);
}

// clrg online [-n node] and switch -n node, with -M, -e and -m done first.
void Requests::bring_online(const Json& r, GroupId id, const ReplyPtr& reply) {
  if (r.value("manage", false)) set_managed(id, true, reply);
  if (r.value("enable", false) && cluster_.group(id).resource.is_object()) {
    give(Verb::enable, id, NodeId::none, reply);
  }
  if (r.value("monitor", false)) give(Verb::monitor, id, NodeId::none, reply);
  if (r.value("nodes", "").empty()) return give(Verb::online, id, NodeId::none, reply);
  const NodeId node = want_node(r, reply);
  if (node != NodeId::none) give(Verb::switch_to, id, node, reply);
}

void Requests::delete_group(const Json& r, GroupId id, const ReplyPtr& reply) {
  ClusterGroup& g = cluster_.group(id);
  if (g.resource.is_object() && !r.value("force", false)) {
    return reply->refuse(ClError::state, g.name + ": it has a resource; delete that first");
  }
  for (std::size_t n = 0; n < cluster_.nodes().size(); ++n) {
    const auto state = rgm::rg_state(cluster_.state(), id, static_cast<NodeId>(n));
    if (state != rgm::RgState::offline && state != rgm::RgState::unmanaged) {
      return reply->refuse(ClError::state, g.name + ": it is not offline");
    }
  }
  if (!cluster_.at_rest(id)) return reply->refuse(ClError::state, g.name + ": it is busy");
  cluster_.remove_group(id);
}

void Requests::evacuate(const Json& r, const ReplyPtr& reply) {
  if (r.value("operands", std::vector<std::string>()) != std::vector<std::string>{"+"}) {
    return reply->refuse(ClError::inval, "evacuate takes all groups: use +");
  }
  const NodeId node = want_node(r, reply);
  const double seconds = std::clamp(r.value("seconds", 60.0), 0.0, 65535.0);
  if (node != NodeId::none) {
    give(Verb::evacuate, GroupId::none, node, reply,
         static_cast<std::uint16_t>(std::ceil(seconds)));
  }
}

// --- resource requests ---------------------------------------------------------------------------

void Requests::resource_request(const Json& r, const ReplyPtr& reply) {
  if (r.value("subcommand", "") == "create") return create_resource(r, reply);
  std::vector<GroupId> ids;
  for (const std::string& name : r.value("operands", std::vector<std::string>())) {
    if (name == "+") {
      for (const GroupId id : cluster_.group_ids()) {
        if (cluster_.group(id).resource.is_object()) ids.push_back(id);
      }
    } else if (const GroupId id = cluster_.find_resource(name); id != GroupId::none) {
      ids.push_back(id);
    } else {
      reply->refuse(ClError::noent, name + ": there is no such resource");
    }
  }
  for (const GroupId id : ids) act_on_resource(r, id, reply);
}

void Requests::create_resource(const Json& r, const ReplyPtr& reply) {
  const auto names = r.value("operands", std::vector<std::string>());
  const std::string type_name = r.value("type", "");
  const std::string plain = type_name.substr(0, type_name.find(':'));
  const GroupId id = cluster_.find_group(r.value("group", ""));
  if (names.size() != 1) return reply->refuse(ClError::inval, "create wants one name");
  if (id == GroupId::none)
    return reply->refuse(ClError::noent, "no resource group " + r.value("group", ""));
  if (!cluster_.types().contains(plain)) {
    return reply->refuse(ClError::noent,
                         type_name + ": not registered; see clresourcetype register");
  }
  if (cluster_.find_resource(names[0]) != GroupId::none) {
    return reply->refuse(ClError::exist, names[0] + ": the resource exists already");
  }
  ClusterGroup& g = cluster_.group(id);
  if (g.resource.is_object()) {
    return reply->refuse(ClError::state, "this fake cluster has one resource per group");
  }
  Json resource{{"name", names[0]},
                {"type", plain},
                {"properties", Json::object()},
                {"extensions", Json::object()}};
  const Json& type = cluster_.types().at(plain);
  std::string wrong;
  for (const Assignment& a : r.value("properties", std::vector<Assignment>())) {
    if (wrong.empty()) wrong = set_resource_property(type, resource, a, Moment::create);
  }
  if (wrong.empty()) wrong = complete_resource(type, resource);
  if (!wrong.empty()) return reply->refuse(ClError::prop, names[0] + ": " + wrong);
  if (!cluster_.at_rest(id)) return reply->refuse(ClError::state, g.name + ": it is busy");
  g.resource = resource;
  const bool disabled = r.value("disabled", false);
  validate(id, [=, this](bool valid) {
    if (valid) return commit_new_resource(id, disabled, reply);
    cluster_.group(id).resource = Json();
    reply->refuse(ClError::method, names[0] + ": the validate method failed");
  });
}

void Requests::commit_new_resource(GroupId id, bool disabled, const ReplyPtr& reply) {
  const std::string wrong = cluster_.configure(id);
  if (!wrong.empty()) {
    cluster_.group(id).resource = Json();
    return reply->refuse(ClError::prop, wrong);
  }
  if (disabled) return;
  if (cluster_.group(id).managed) return give(Verb::enable, id, NodeId::none, reply);
  cluster_.state().groups[rgm::index(id)].enabled = true;
}

void Requests::validate(GroupId id, std::function<void(bool)> then) {
  const ClusterGroup& g = cluster_.group(id);
  const std::string line =
      method_command(cluster_.type_of(g), g.resource, g.name, rgm::Method::validate);
  if (line.empty()) return then(true);
  executor_.validate(id, line, std::move(then));
}

void Requests::set_resource(const Json& r, GroupId id, const ReplyPtr& reply) {
  ClusterGroup& g = cluster_.group(id);
  const Json before = g.resource;
  const Moment moment =
      rgm::on_off_switch(cluster_.state(), id) ? Moment::enabled : Moment::disabled;
  std::string wrong = cluster_.at_rest(id) ? "" : "the resource group is busy";
  for (const Assignment& a : r.value("properties", std::vector<Assignment>())) {
    if (wrong.empty()) wrong = set_resource_property(cluster_.type_of(g), g.resource, a, moment);
  }
  if (!wrong.empty()) {
    g.resource = before;
    return reply->refuse(ClError::prop, wrong);
  }
  validate(id, [=, this](bool valid) {
    const std::string refused = valid ? cluster_.configure(id) : "the validate method failed";
    if (refused.empty()) return;
    cluster_.group(id).resource = before;
    reply->refuse(valid ? ClError::prop : ClError::method, refused);
  });
}

void Requests::act_on_resource(const Json& r, GroupId id, const ReplyPtr& reply) {
  const std::string word = r.value("subcommand", "");
  if (word == "set") return set_resource(r, id, reply);
  if (word == "delete") return delete_resource(r, id, reply);
  if (word == "clear") {
    if (r.value("file", "") != "STOP_FAILED") {
      return reply->refuse(ClError::inval, "clear knows -f STOP_FAILED only");
    }
    bool failed_somewhere = false;
    for (std::size_t n = 0; n < cluster_.nodes().size(); ++n) {
      const auto node = static_cast<NodeId>(n);
      const bool asked =
          r.value("nodes", "").empty() || r.value("nodes", "") == cluster_.nodes()[n];
      if (!asked ||
          rgm::resource_state(cluster_.state(), id, node) != rgm::ResourceState::stop_failed)
        continue;
      failed_somewhere = true;
      give(Verb::clear_stop_failed, id, node, reply);
    }
    if (!failed_somewhere) reply->refuse(ClError::state, "the resource is not STOP_FAILED there");
    return;
  }
  const Verb verb = word == "enable"    ? Verb::enable
                    : word == "disable" ? Verb::disable
                    : word == "monitor" ? Verb::monitor
                                        : Verb::unmonitor;
  // A group that is not managed has its switches, but nothing runs.
  if (!cluster_.group(id).managed) {
    rgm::Group& group = cluster_.state().groups[rgm::index(id)];
    if (verb == Verb::enable || verb == Verb::disable)
      group.enabled = verb == Verb::enable;
    else
      group.monitored = verb == Verb::monitor;
    return;
  }
  give(verb, id, NodeId::none, reply);
}

void Requests::delete_resource(const Json& r, GroupId id, const ReplyPtr& reply) {
  ClusterGroup& g = cluster_.group(id);
  const bool forced = r.value("force", false) && !g.managed;
  if (rgm::on_off_switch(cluster_.state(), id) && !forced) {
    return reply->refuse(ClError::state, "the resource is enabled; disable it first");
  }
  if (!cluster_.at_rest(id)) return reply->refuse(ClError::state, g.name + ": it is busy");
  g.resource = Json();
  cluster_.state().groups[rgm::index(id)].enabled = false;
  const std::string wrong = cluster_.configure(id);
  if (!wrong.empty()) reply->refuse(ClError::internal, wrong);
}

// --- other requests ------------------------------------------------------------------------------

namespace {

SchaError scha_error(rgm::SchaErr err) {
  switch (err) {
    case rgm::SchaErr::noerr: return SchaError::noerr;
    case rgm::SchaErr::inval: return SchaError::inval;
    case rgm::SchaErr::state: return SchaError::state;
    case rgm::SchaErr::checks: return SchaError::checks;
    case rgm::SchaErr::node: return SchaError::node;
    case rgm::SchaErr::depend: return SchaError::depend;
    case rgm::SchaErr::fail: return SchaError::fail;
  }
  return SchaError::internal;
}

std::optional<rgm::Control> control_word(std::string_view optag) {
  return from_text<rgm::Control>(optag);
}

}  // namespace

void Requests::handle(const Json& r, const ReplyPtr& reply) {
  const std::string what = r.value("do", "");
  if (what == "group")
    group_request(r, reply);
  else if (what == "resource")
    resource_request(r, reply);
  else if (what == "control")
    control(r, reply);
  else if (what == "set-status")
    set_status(r, reply);
  else if (what == "type-register" || what == "type-unregister")
    change_types(r, reply);
  else if (what == "node-died" || what == "node-joined")
    membership(r, reply);
  else if (what == "wait-idle")
    executor_.when_idle([reply] {});
  else if (what == "pmf") {
    executor_.process_monitor_says(std::atoi(r.value("launch", "0").c_str()), r.value("what", ""),
                                   r.value("code", 0));
  } else
    reply->refuse(ClError::inval, "unknown request " + what);
}

void Requests::report(const rgm::Answer& answer, const ReplyPtr& reply) const {
  std::string text(to_text(answer.why));
  if (cluster_.has(answer.group)) text = cluster_.group(answer.group).name + ": " + text;
  if (answer.node != NodeId::none) text += " (" + cluster_.node_name(answer.node) + ")";
  if (answer.err != rgm::SchaErr::noerr)
    reply->refuse(exit_code(scha_error(answer.err)), text);
  else if (answer.why != rgm::Why::done)
    reply->say(text);
}

void Requests::give(rgm::Verb verb, GroupId id, NodeId node, const ReplyPtr& reply,
                    std::uint16_t seconds) {
  executor_.command({.verb = verb, .group = id, .node = node, .seconds = seconds},
                    [this, reply](const rgm::Answer& answer) { report(answer, reply); });
}

NodeId Requests::want_node(const Json& r, const ReplyPtr& reply) const {
  const std::string name = r.value("nodes", "");
  const NodeId node = cluster_.node_id(name);
  if (node == NodeId::none) reply->refuse(ClError::noent, name + ": there is no such node");
  return node;
}

void Requests::control(const Json& r, const ReplyPtr& reply) {
  const GroupId id = cluster_.find_resource(r.value("resource", ""));
  const NodeId caller = cluster_.node_id(r.value("node", ""));
  const std::string optag = r.value("optag", "");
  if (id == GroupId::none)
    return reply->refuse(exit_code(SchaError::rsrc), r.value("resource", ""));
  if (cluster_.group(id).name != r.value("group", "")) {
    return reply->refuse(exit_code(SchaError::rg), r.value("group", ""));
  }
  if (caller == NodeId::none) return reply->refuse(exit_code(SchaError::node), r.value("node", ""));
  if (optag == "RESOURCE_DISABLE") return give(rgm::Verb::disable, id, NodeId::none, reply);
  const auto what = control_word(optag);
  if (!what) return reply->refuse(exit_code(SchaError::tag), optag + " is not simulated");
  executor_.control({.what = *what, .group = id, .caller = caller},
                    [this, reply](const rgm::Answer& answer) { report(answer, reply); });
}

void Requests::set_status(const Json& r, const ReplyPtr& reply) {
  const GroupId id = cluster_.find_resource(r.value("resource", ""));
  const NodeId node = cluster_.node_id(r.value("node", ""));
  const auto status = from_text<rgm::Status>(r.value("status", ""));
  if (id == GroupId::none)
    return reply->refuse(exit_code(SchaError::rsrc), r.value("resource", ""));
  if (cluster_.group(id).name != r.value("group", "")) {
    return reply->refuse(exit_code(SchaError::rg), r.value("group", ""));
  }
  if (node == NodeId::none) return reply->refuse(exit_code(SchaError::node), r.value("node", ""));
  if (!status) return reply->refuse(exit_code(SchaError::rstatus), r.value("status", ""));
  cluster_.group(id).messages[xvm::index(node)] = {*status, r.value("message", "")};
  executor_.feed(rgm::StatusSet{id, node, *status});
}

void Requests::change_types(const Json& r, const ReplyPtr& reply) {
  Json& types = cluster_.types();
  if (r.value("do", "") == "type-register") {
    const Json& type = r.at("type");
    const std::string name = type.at("name");
    if (types.contains(name)) return reply->refuse(ClError::exist, name + ": registered already");
    types[name] = type;
    return;
  }
  const std::string full = r.value("name", "");
  const std::string name = full.substr(0, full.find(':'));
  if (!types.contains(name)) return reply->refuse(ClError::noent, full + ": not registered");
  for (const GroupId id : cluster_.group_ids()) {
    const Json& resource = cluster_.group(id).resource;
    if (resource.is_object() && resource.value("type", "") == name) {
      return reply->refuse(ClError::state, full + ": in use by " + resource.value("name", ""));
    }
  }
  types.erase(name);
}

void Requests::membership(const Json& r, const ReplyPtr& reply) {
  if (r.value("do", "") == "node-died") {
    const NodeId node = cluster_.node_id(r.value("name", ""));
    const auto how = from_text<rgm::Death>(r.value("how", "fenced"));
    if (node == NodeId::none)
      return reply->refuse(ClError::noent, r.value("name", "") + ": no such node");
    if (!how) return reply->refuse(ClError::inval, "a node dies fenced, failfast or shutdown");
    return executor_.node_died(node, *how);
  }
  NodeSet joined;
  for (const std::string name : part(r, "names")) {
    const NodeId node = cluster_.node_id(name);
    if (node == NodeId::none) return reply->refuse(ClError::noent, name + ": no such node");
    joined = joined.with(node);
  }
  executor_.feed(rgm::NodesJoined{joined});
}

}  // namespace xvm::fakes::gds
