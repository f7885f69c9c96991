#include "fakes/pacemaker/oracle_graph_test.hpp"

#include "fakes/pacemaker/dependencies.hpp"
#include "fakes/pacemaker/oracle_tools_test.hpp"

#include <algorithm>
#include <vector>

namespace xvm::fakes::pacemaker {
namespace {

using Names = std::set<std::string>;

// `run` names the actions that begin if the given one never ends. All others wait for that one.
template <class Run>
Transition transition_by(Run run) {
  Transition t{.actions = run("nothing"), .waits = {}, .monitors = {}};
  for (const std::string& first : t.actions) {
    const auto names = [&](const char* part) { return first.find(part) != std::string::npos; };
    if (names("monitor ")) t.monitors.insert(first);
    if (names("monitor ") || names(" fs ") || names("-ip ")) continue;
    const Names begun = run(first);
    for (const std::string& then : t.actions) {
      if (!begun.contains(then)) t.waits.insert(then + " after " + first);
    }
  }
  for (const std::string& monitor : t.monitors) t.actions.erase(monitor);
  return t;
}

// --- the model -----------------------------------------------------------------------------------

// Ends reach the graph but not the history, so that no second transition follows.
void end_action(Machine& m, const Action& action, const std::string& endless, Names& begun) {
  if (const auto* l = std::get_if<Launch>(&action)) {
    const std::string name =
        std::string(to_text(l->op)) + " " + name_of(l->resource) + " " + name_of(l->node);
    begun.insert(name);
    m.v.cell(l->resource, l->node).running = Op::none;
    if (name != endless) settle_step(m, 0, l->resource, l->node, l->op, true);
  } else if (const auto* fence = std::get_if<Fence>(&action)) {
    const std::string name = "fence " + name_of(fence->node);
    begun.insert(name);
    if (name != endless) m.v.parts[0].fences_fired = m.v.parts[0].fences_fired.without(fence->node);
  } else if (const auto* line = std::get_if<Log>(&action)) {
    if (line->line == Line::storage_stopped) begun.insert("stop fs " + name_of(line->node));
  }
}

Names run_model(const OracleState& before, const std::string& endless) {
  OracleState s = before;
  plan_all(s, 0);
  const NodeSet fenced = s.parts[0].fences;
  Outbox out;
  Machine m{view_of(s), out};
  Names begun;
  for (; run_graph(m, 0); out.clear()) {
    for (const Action& action : out) end_action(m, action, endless, begun);
  }
  for (const NodeId n : s.storage.started.without(before.storage.started)) {
    begun.insert("start fs " + name_of(n));
  }
  for_each_resource(m, [&](ResourceId r) {
    const Plan& p = m.v.plan(0, r);
    const NodeId from = before.resources[index(r)].address, to = m.v.resource(r).address;
    if (p.address_stop == Progress::done && !fenced.contains(from)) {
      begun.insert("stop " + name_of(r) + "-ip " + name_of(from));
    }
    if (p.address_start == Progress::done)
      begun.insert("start " + name_of(r) + "-ip " + name_of(to));
  });
  if (!is_finished(m, 0)) begun.insert("invalid");
  return begun;
}

// --- crm_simulate --------------------------------------------------------------------------------

struct Synapse {
  unsigned id;
  std::string name;  // empty: not compared
  std::set<unsigned> inputs;
};

std::string action_name(pugi::xml_node action) {
  const std::string op = action.attribute("operation").value();
  const std::string node = action.attribute("on_node").value();
  if (op == "stonith") return "fence " + node;
  const std::string resource = action.child("primitive").attribute("id").value();
  const std::string_view key = action.attribute("operation_key").value();
  if (resource.empty() || op == "cancel") return {};
  return (key.ends_with("_monitor_0") ? "probe" : op) + " " + resource + " " + node;
}

std::vector<Synapse> read_graph(const std::string& file) {
  pugi::xml_document document;
  EXPECT_TRUE(document.load_file(file.c_str())) << "crm_simulate did not write " << file;
  std::vector<Synapse> graph;
  for (const pugi::xml_node x : document.child("transition_graph").children("synapse")) {
    const pugi::xml_node action = x.child("action_set").first_child();
    graph.push_back({action.attribute("id").as_uint(), action_name(action), {}});
    for (const pugi::xml_node trigger : x.child("inputs")) {
      graph.back().inputs.insert(trigger.first_child().attribute("id").as_uint());
    }
  }
  return graph;
}

Names run_synapses(const std::vector<Synapse>& graph, const std::string& endless) {
  Names begun;
  std::set<unsigned> done;
  for (bool progress = true; progress;) {
    progress = false;
    for (const Synapse& x : graph) {
      if (done.contains(x.id) || !std::ranges::includes(done, x.inputs)) continue;
      if (!x.name.empty()) begun.insert(x.name);
      if (x.name != endless) progress = done.insert(x.id).second;
    }
  }
  return begun;
}

}  // namespace

Transition model_transition(const OracleState& s) {
  return transition_by([&](const std::string& endless) { return run_model(s, endless); });
}

Transition real_transition(const OracleState& s, const std::string& folder) {
  const std::string cib = folder + "/cib.xml", file = folder + "/graph.xml";
  cib_of(s).save_file(cib.c_str());
  const bool is_valid = runs("crm_simulate --simulate --xml-file=" + cib + " --save-graph=" + file);
  const std::vector<Synapse> graph = read_graph(file);
  Transition t =
      transition_by([&](const std::string& endless) { return run_synapses(graph, endless); });
  if (!is_valid) t.actions.insert("invalid");
  return t;
}

Names comparable_waits(const Transition& t, const Transition& other) {
  Names waits = t.waits;
  for (const std::string& monitor : t.monitors) {
    if (other.monitors.contains(monitor)) continue;
    std::erase_if(waits, [&](const std::string& wait) { return wait.starts_with(monitor); });
  }
  return waits;
}

}  // namespace xvm::fakes::pacemaker
