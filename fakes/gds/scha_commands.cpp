#include "fakes/gds/commands.hpp"

#include "fakes/gds/call.hpp"

#include <sys/syslog.h>
#include <CLI/CLI.hpp>

#include <algorithm>
#include <array>

namespace xvm::fakes::gds {

// --- question ------------------------------------------------------------------------------------

std::optional<int> SchaQuestion::read(Invocation& call) {
  CLI::App app("answers a question about the fake cluster");
  app.add_option("-O", optag, "what is asked")->required();
  app.add_option("-R", resource, "resource");
  app.add_option("-G", group, "resource group");
  app.add_option("-T", type, "resource type");
  app.add_option("-Z", zone_cluster, "zone cluster (accepted, not used)");
  app.add_flag("-Q", detailed, "qualified values (accepted, not used)");
  app.add_option("arguments", rest, "arguments of the optag");
  if (const auto code = parse_words(app, call)) return code;
  auto read = Snapshot::read(call.folder);
  if (!read) return call.refuse(SchaError::internal, "no cluster runs in XVM_FAKE_CLUSTER");
  cluster = std::move(*read);
  return std::nullopt;
}

// --- resource get --------------------------------------------------------------------------------

namespace {

// EXTENSION: the type, then the value or values (scha_cmds(1HA)).
int extension(Invocation& call, const SchaQuestion& q, const Json& resource) {
  const Json* value = member(part(resource, "extensions"), q.argument(0));
  if (value == nullptr) return call.refuse(SchaError::prop, q.argument(0));
  const Json* type = q.cluster.type(resource.value("type", ""));
  const Json* rule = type == nullptr ? nullptr : member(type->at("rules"), q.argument(0));
  const std::string kind = rule == nullptr ? "STRING" : rule->value("type", "STRING");
  call.out += kind + "\n" + value_lines(*value);
  return 0;
}

int all_extensions(Invocation& call, const Json& resource) {
  for (const auto& [name, value] : part(resource, "extensions").items()) {
    call.out += name + "\n";
  }
  return 0;
}

// STATUS: the name, then the message; the message's line is there even when it is empty.
int status(Invocation& call, const Json& resource, const std::string& node) {
  const Json all = part(resource, "status");
  const Json mine = all.value(node, Json::object());
  call.out += mine.value("status", "OFFLINE") + "\n" + mine.value("message", "") + "\n";
  return 0;
}

std::optional<int> state_of_resource(Invocation& call, const SchaQuestion& q,
                                     const Json& resource) {
  const std::string& self = call.folder.node;
  const bool node_form = upper(q.optag).ends_with("_NODE");
  if (node_form && !q.asks("EXTENSION_NODE") && q.cluster.node(q.argument(0)) == nullptr) {
    return call.refuse(SchaError::node, q.argument(0));
  }
  const std::string node = node_form ? q.argument(0) : self;
  if (q.asks("RESOURCE_STATE") || q.asks("RESOURCE_STATE_NODE")) {
    call.out += node_text(resource, "state", node, "OFFLINE") + "\n";
    return 0;
  }
  if (q.asks("STATUS") || q.asks("STATUS_NODE")) return status(call, resource, node);
  if (q.asks("ON_OFF_SWITCH") || q.asks("ON_OFF_SWITCH_NODE")) {
    call.out += resource.value("on_off", "DISABLED") + "\n";
    return 0;
  }
  if (q.asks("MONITORED_SWITCH") || q.asks("MONITORED_SWITCH_NODE")) {
    call.out += resource.value("monitored", "DISABLED") + "\n";
    return 0;
  }
  return std::nullopt;
}

std::optional<int> name_of_resource(Invocation& call, const SchaQuestion& q, const Json& resource) {
  if (q.asks("TYPE") || q.asks("GROUP")) {
    call.out += resource.value(q.asks("TYPE") ? "type" : "group", "") + "\n";
    return 0;
  }
  if (q.asks("EXTENSION") || q.asks("EXTENSION_NODE")) return extension(call, q, resource);
  if (q.asks("ALL_EXTENSIONS")) return all_extensions(call, resource);
  return std::nullopt;
}

}  // namespace

int scha_resource_get(Invocation& call) {
  SchaQuestion q;
  if (const auto code = q.read(call)) return *code;
  const Json* resource = q.cluster.resource(q.resource);
  if (resource == nullptr) return call.refuse(SchaError::rsrc, q.resource);
  if (!q.group.empty() && resource->value("group", "") != q.group) {
    return call.refuse(q.cluster.group(q.group) ? SchaError::rsrc : SchaError::rg, q.group);
  }
  if (const auto code = state_of_resource(call, q, *resource)) return *code;
  if (const auto code = name_of_resource(call, q, *resource)) return *code;
  const Json* value = member(part(*resource, "properties"), q.optag);
  if (value == nullptr) return call.refuse(SchaError::tag, q.optag);
  call.out += value_lines(*value);
  return 0;
}

// --- resourcegroup get ---------------------------------------------------------------------------

namespace {

int resource_list(Invocation& call, const SchaQuestion& q) {
  for (const Json& resource : part(q.cluster.all(), "resources")) {
    if (resource.value("group", "") == q.group) call.out += resource.value("name", "") + "\n";
  }
  return 0;
}

int state(Invocation& call, const SchaQuestion& q, const Json& group) {
  const bool named = q.asks("RG_STATE_NODE");
  if (named && q.cluster.node(q.argument(0)) == nullptr) {
    return call.refuse(SchaError::node, q.argument(0));
  }
  const std::string node = named ? q.argument(0) : call.folder.node;
  call.out += node_text(group, "state", node, "OFFLINE") + "\n";
  return 0;
}

// Told only on the node that goes offline or comes online (SCHA_TARGET_NODES, 4.2 and later).
int target_nodes(Invocation& call, const SchaQuestion& q, const Json& group) {
  if (!q.cluster.all().value("has_target_nodes", true)) {
    return call.refuse(SchaError::tag, q.optag);
  }
  const std::string here = node_text(group, "state", call.folder.node, "OFFLINE");
  if (here.starts_with("PENDING"))
    for (const Json& node : part(group, "target_nodes")) call.out += value_lines(node);
  return 0;
}

}  // namespace

int scha_resourcegroup_get(Invocation& call) {
  SchaQuestion q;
  if (const auto code = q.read(call)) return *code;
  const Json* group = q.cluster.group(q.group);
  if (group == nullptr) return call.refuse(SchaError::rg, q.group);
  if (q.asks("RESOURCE_LIST")) return resource_list(call, q);
  if (q.asks("RG_STATE") || q.asks("RG_STATE_NODE")) return state(call, q, *group);
  if (q.asks("TARGET_NODES")) return target_nodes(call, q, *group);
  if (q.asks("SUSPEND_AUTOMATIC_RECOVERY")) {
    call.out += value_lines(group->value("suspended", false));
    return 0;
  }
  const Json* value = member(part(*group, "properties"), q.optag);
  if (value == nullptr) return call.refuse(SchaError::tag, q.optag);
  call.out += value_lines(*value);
  return 0;
}

// --- cluster get ---------------------------------------------------------------------------------

namespace {

int all_of_nodes(Invocation& call, const SchaQuestion& q, const char* key) {
  for (const Json& node : part(q.cluster.all(), "nodes")) {
    call.out += value_lines(node.at(key));
  }
  return 0;
}

int of_node(Invocation& call, const SchaQuestion& q, const std::string& name, const char* key) {
  const Json* node = q.cluster.node(name);
  if (node == nullptr) return call.refuse(SchaError::node, name);
  call.out += value_lines(node->at(key));
  return 0;
}

int name_of_id(Invocation& call, const SchaQuestion& q) {
  for (const Json& node : part(q.cluster.all(), "nodes")) {
    if (node.at("id").dump() != q.argument(0)) continue;
    call.out += value_lines(node.at("name"));
    return 0;
  }
  return call.refuse(SchaError::node, q.argument(0));
}

int of_cluster(Invocation& call, const SchaQuestion& q) {
  if (q.asks("CLUSTERNAME"))
    call.out += q.cluster.all().value("cluster", "fake") + "\n";
  else if (q.asks("SYSLOG_FACILITY"))
    call.out += std::to_string(LOG_DAEMON) + "\n";
  else if (q.asks("ALL_RESOURCEGROUPS"))
    for (const auto& n : q.cluster.names("groups")) call.out += n + "\n";
  else if (q.asks("ALL_RESOURCETYPES")) {
    for (const auto& [name, type] : part(q.cluster.all(), "types").items()) call.out += name + "\n";
  } else
    return call.refuse(SchaError::tag, q.optag);
  return 0;
}

int node_question(Invocation& call, const SchaQuestion& q) {
  static constexpr std::array<std::array<std::string_view, 2>, 4> keys{
      {{"NODENAME", "name"},
       {"NODEID", "id"},
       {"NODESTATE", "state"},
       {"PRIVATELINK_HOSTNAME", "private"}}};
  if (q.asks("ALL_NODENAMES")) return all_of_nodes(call, q, "name");
  if (q.asks("ALL_NODEIDS")) return all_of_nodes(call, q, "id");
  if (q.asks("ALL_PRIVATELINK_HOSTNAMES")) return all_of_nodes(call, q, "private");
  if (q.asks("NODENAME_NODEID")) return name_of_id(call, q);
  if (q.asks("NODEID_NODENAME")) return of_node(call, q, q.argument(0), "id");
  for (const auto& [optag, key] : keys) {
    const std::string word(optag);
    if (q.asks(word + "_LOCAL")) return of_node(call, q, call.folder.node, key.data());
    if (q.asks(word + "_NODE")) return of_node(call, q, q.argument(0), key.data());
  }
  return of_cluster(call, q);
}

}  // namespace

int scha_cluster_get(Invocation& call) {
  SchaQuestion q;
  if (const auto code = q.read(call)) return *code;
  return node_question(call, q);
}

int scha_resourcetype_get(Invocation& call) {
  SchaQuestion q;
  if (const auto code = q.read(call)) return *code;
  const Json* type = q.cluster.type(q.type);
  if (type == nullptr) return call.refuse(SchaError::rt, q.type);
  const Json* value = member(part(*type, "properties"), q.optag);
  if (value == nullptr) return call.refuse(SchaError::tag, q.optag);
  call.out += value_lines(*value);
  return 0;
}

// --- control -------------------------------------------------------------------------------------

namespace {

constexpr std::array optags{"RESTART"sv,
                            "RESOURCE_RESTART"sv,
                            "RESOURCE_IS_RESTARTED"sv,
                            "GIVEOVER"sv,
                            "CHECK_RESTART"sv,
                            "CHECK_GIVEOVER"sv,
                            "IGNORE_FAILED_START"sv,
                            "CHANGE_STATE_ONLINE"sv,
                            "CHANGE_STATE_OFFLINE"sv,
                            "RESOURCE_DISABLE"sv};

}  // namespace

int scha_control(Invocation& call) {
  std::string optag, group, resource, zone;
  CLI::App app("asks the fake cluster to act on a resource");
  app.add_option("-O", optag, "what to do")->required();
  app.add_option("-G", group, "resource group")->required();
  app.add_option("-R", resource, "resource")->required();
  app.add_option("-Z", zone, "zone (accepted, not used)");
  if (const auto code = parse_words(app, call)) return *code;
  if (std::find(optags.begin(), optags.end(), upper(optag)) == optags.end()) {
    return call.refuse(SchaError::tag, optag);
  }
  return ask_rgm(
      call, {{"do", "control"}, {"optag", upper(optag)}, {"group", group}, {"resource", resource}});
}

int scha_resource_setstatus(Invocation& call) {
  std::string group, resource, status, message, zone;
  CLI::App app("sets the status of a resource on this node");
  app.add_option("-G", group, "resource group")->required();
  app.add_option("-R", resource, "resource")->required();
  app.add_option("-s", status, "OK, DEGRADED, FAULTED, UNKNOWN or OFFLINE")
      ->required()
      ->check(CLI::IsMember({"OK", "DEGRADED", "FAULTED", "UNKNOWN", "OFFLINE"}));
  app.add_option("-m", message, "one line of text");
  app.add_option("-Z", zone, "zone (accepted, not used)");
  if (const auto code = parse_words(app, call)) return *code;
  return ask_rgm(call, {{"do", "set-status"},
                        {"group", group},
                        {"resource", resource},
                        {"status", status},
                        {"message", message}});
}

}  // namespace xvm::fakes::gds
