#include "fakes/pacemaker/oracle_cib_test.hpp"

#include "fakes/pacemaker/dependencies.hpp"
#include "fakes/pacemaker/oracle_tools_test.hpp"

#include <algorithm>
#include <vector>

namespace xvm::fakes::pacemaker {
namespace {

using Attributes = std::initializer_list<std::pair<const char*, std::string>>;

pugi::xml_node with(pugi::xml_node node, Attributes attributes) {
  for (const auto& [name, value] : attributes) node.append_attribute(name).set_value(value.c_str());
  return node;
}
pugi::xml_node with_agent(pugi::xml_node node, ResourceClass kind = ResourceClass::ocf) {
  if (kind == ResourceClass::stonith)
    return with(node, {{"class", "stonith"}, {"type", "fence_lab"}});
  return with(node, {{"class", "ocf"}, {"provider", "pacemaker"}, {"type", "Dummy"}});
}
void add_meta(pugi::xml_node node, const char* name, std::string_view value) {
  set_pair(node, "meta_attributes", node.attribute("id").value(), name, std::string(value));
}

// --- histories -----------------------------------------------------------------------------------

pugi::xml_node add_result(pugi::xml_node history, Op op, const Record& record, unsigned code) {
  const std::string id = history.attribute("id").value(), call = std::to_string(record.order);
  const std::string task(to_text(op == Op::probe ? Op::monitor : op));
  const std::string interval = op == Op::monitor ? "5000" : "0";
  const std::string name = id + "_" + task + "_" + interval;
  const std::string key = call + (op == Op::probe ? ":1:7:" : ":1:0:") + std::string(36, '0');
  return with(add(history, "lrm_rsc_op", name),
              {{"operation_key", name},
               {"operation", task},
               {"interval", interval},
               {"call-id", call},
               {"rc-code", std::to_string(code)},
               {"op-status", "0"},
               {"transition-key", key},
               {"transition-magic", "0:" + std::to_string(code) + ";" + key},
               {"last-rc-change", std::to_string(1000 + record.at_s)},
               {"op-digest", "f2317cad3d54cec5d7d7aa7d0bf35cf8"}});  // of no parameters
}

void write_history(pugi::xml_node history, const Cell& cell, NodeId n) {
  const auto write = [&](Op op, const Record& record) {
    if (record.result == Result::none) return pugi::xml_node();
    return add_result(history, op, record,
                      record.result == Result::ok ? ocf_success : ocf_err_generic);
  };
  write(Op::start, cell.start);
  write(Op::stop, cell.stop);
  with(write(Op::migrate_to, cell.migrate_to),
       {{"migrate_source", name_of(n)}, {"migrate_target", name_of(cell.migrate_to.peer)}});
  with(write(Op::migrate_from, cell.migrate_from),
       {{"migrate_source", name_of(cell.migrate_from.peer)}, {"migrate_target", name_of(n)}});
  if (cell.fail_count != 0) {
    add_result(history, Op::monitor, {.order = cell.start.order + 1, .at_s = cell.start.at_s},
               cell.absent ? ocf_not_running : ocf_err_generic);
  }
  if (!history.first_child()) add_result(history, Op::probe, {.order = 1}, ocf_not_running);
}

void write_companion(pugi::xml_node histories, const std::string& id, bool is_started) {
  add_result(with_agent(add(histories, "lrm_resource", id)), is_started ? Op::start : Op::stop,
             {.order = 1}, ocf_success);
}

// --- the CIB -------------------------------------------------------------------------------------

struct CibWriter {
  const OracleState& s;
  std::vector<ResourceId> all{};

  const Resource& resource(ResourceId r) const { return s.resources[index(r)]; }
  bool has_clone() const {
    return std::ranges::any_of(all, [&](ResourceId r) { return resource(r).config.needs_storage; });
  }

  void options(pugi::xml_node parent) const {
    const auto option = [&](const char* name, std::string_view value) {
      set_pair(parent, "cluster_property_set", "options", name, std::string(value));
    };
    option("stonith-enabled", "true");
    option("concurrent-fencing", "true");
    option("no-quorum-policy", to_text(s.cluster.no_quorum_policy));
    option("placement-strategy", to_text(s.cluster.placement));
  }
  void node(pugi::xml_node nodes, pugi::xml_node status, NodeId n) const {
    const Node& x = s.nodes[xvm::index(n)];
    const std::string name = name_of(n), id = std::to_string(xvm::index(n) + 1);
    const pugi::xml_node entry = with(add(nodes, "node", id), {{"uname", name}});
    set_pair(entry, "utilization", name, "memory", std::to_string(x.memory));
    if (x.has_movable_memory)
      set_pair(entry, "utilization", name, "movable", std::to_string(x.movable_memory));
    if (x.standby) set_pair(entry, "instance_attributes", name, "standby", "on");
    const bool is_up = !x.unclean && !x.has_left;
    const pugi::xml_node state =
        with(add(status, "node_state", id), {{"uname", name},
                                             {"in_ccm", is_up || x.is_pending ? "true" : "false"},
                                             {"crmd", is_up ? "online" : "offline"},
                                             {"join", is_up ? "member" : "down"},
                                             {"expected", x.has_left ? "down" : "member"}});
    if (x.shuts_down) {
      set_pair(add(state, "transient_attributes", id), "instance_attributes", "status-" + id,
               "shutdown", "1000");
    }
    histories(add(state, "lrm", id).append_child("lrm_resources"), n);
  }
  void histories(pugi::xml_node parent, NodeId n) const {
    if (has_clone()) write_companion(parent, "fs", s.storage.started.contains(n));
    for (const ResourceId r : all) {
      const Resource& x = resource(r);
      if (x.config.has_address) write_companion(parent, name_of(r) + "-ip", x.address == n);
      const Cell& cell = s.cells[index(r)][xvm::index(n)];
      if (cell.role == Role::unknown) continue;
      write_history(with_agent(add(parent, "lrm_resource", name_of(r)), x.config.kind), cell, n);
    }
  }

  void primitive(pugi::xml_node parent, ResourceId r) const {
    const ResourceConfig& c = resource(r).config;
    const std::string id = name_of(r);
    pugi::xml_node x = with_agent(add(parent, "primitive", id), c.kind);
    add_meta(x, "resource-stickiness", text_of(c.stickiness));
    add_meta(x, "priority", text_of(c.priority));
    add_meta(x, "multiple-active", to_text(c.multiple_active));
    if (c.allow_migrate) add_meta(x, "allow-migrate", "true");
    if (c.migration_threshold != 0)
      add_meta(x, "migration-threshold", text_of(c.migration_threshold));
    if (!resource(r).managed) add_meta(x, "is-managed", "false");
    if (!resource(r).enabled) add_meta(x, "target-role", "Stopped");
    if (c.memory != 0) set_pair(x, "utilization", id, "memory", std::to_string(c.memory));
    if (c.memory != 0 && c.is_movable)
      set_pair(x, "utilization", id, "movable", std::to_string(c.memory));
    if (c.kind == ResourceClass::stonith) return;
    const pugi::xml_node operations = x.append_child("operations");
    with(add(operations, "op", id + "-monitor"), {{"name", "monitor"}, {"interval", "5s"}});
    if (c.on_stop_fail != OnFail::block) return;
    with(add(operations, "op", id + "-stop"),
         {{"name", "stop"}, {"interval", "0"}, {"on-fail", "block"}});
  }
  void resources(pugi::xml_node parent) const {
    if (has_clone()) {
      const pugi::xml_node clone = add(parent, "clone", "storage");
      add_meta(clone, "interleave", "true");
      if (!s.storage.managed) add_meta(clone, "is-managed", "false");
      with_agent(add(clone, "primitive", "fs"));
    }
    for (const ResourceId r : all) primitive(parent, r);
    for (const ResourceId r : all) {
      if (!resource(r).config.has_address) continue;
      const pugi::xml_node address = with_agent(add(parent, "primitive", name_of(r) + "-ip"));
      if (!resource(r).address_managed) add_meta(address, "is-managed", "false");
    }
  }

  void constraints(pugi::xml_node parent, ResourceId r) const {
    const ResourceConfig& c = resource(r).config;
    const std::string id = name_of(r);
    const auto order = [&](const std::string& first, const std::string& then) {
      return with(add(parent, "rsc_order", then + "-after-" + first),
                  {{"first", first}, {"then", then}});
    };
    const auto colocate = [&](const std::string& dependent, const std::string& other, Score score) {
      with(add(parent, "rsc_colocation", dependent + "-with-" + other),
           {{"rsc", dependent}, {"with-rsc", other}, {"score", text_of(score)}});
    };
    for (const NodeId n : NodeSet::first(s.cluster.node_count)) {
      const Score score = c.location[xvm::index(n)];
      if (score == 0) continue;
      with(add(parent, "rsc_location", id + "-on-" + name_of(n)),
           {{"rsc", id}, {"node", name_of(n)}, {"score", text_of(score)}});
    }
    for (const Colocation& x : std::span(c.colocations.data(), c.colocation_count)) {
      colocate(id, name_of(x.with), x.score);
    }
    for (const ResourceId first : predecessors(c)) {
      const pugi::xml_node constraint = order(name_of(first), id);
      if (c.has_optional_orders) with(constraint, {{"kind", "Optional"}});
    }
    if (c.needs_storage) order("storage", id), colocate(id, "storage", infinity);
    if (c.has_address) order(id, id + "-ip"), colocate(id + "-ip", id, infinity);
  }
};

}  // namespace

pugi::xml_document cib_of(const OracleState& s) {
  CibWriter writer{s};
  for (unsigned i = 0; i < OracleState::resource_capacity; ++i) {
    if (s.resources[i].config.exists) writer.all.push_back(resource_at(i));
  }
  const Side& side = s.parts[0];
  const bool is_formed = side.dc != NodeId::none;
  pugi::xml_document document;
  pugi::xml_node cib = with(document.append_child("cib"),
                            {{"admin_epoch", "0"},
                             {"epoch", "1"},
                             {"num_updates", "0"},
                             {"validate-with", "pacemaker-3.9"},
                             {"crm_feature_set", "3.16.1"},
                             {"have-quorum", side.quorate || !is_formed ? "1" : "0"},
                             {"dc-uuid", std::to_string(is_formed ? xvm::index(side.dc) + 1 : 1)}});
  pugi::xml_node configuration = cib.append_child("configuration");
  writer.options(configuration.append_child("crm_config"));
  const pugi::xml_node nodes = configuration.append_child("nodes");
  const pugi::xml_node status = cib.append_child("status");
  for (const NodeId n : NodeSet::first(s.cluster.node_count)) writer.node(nodes, status, n);
  writer.resources(configuration.append_child("resources"));
  const pugi::xml_node constraints = configuration.append_child("constraints");
  for (const ResourceId r : writer.all) writer.constraints(constraints, r);
  return document;
}

}  // namespace xvm::fakes::pacemaker
