// crm_simulate as an oracle for clusters with orders, colocations, storage and addresses, whose
// guests are held, failed, half migrated or not probed. Each case is a drawn state, and its next
// transition is compared. XVM_ORACLE_FIRST and XVM_ORACLE_CASES choose other cases.
#include "fakes/pacemaker/dependencies.hpp"
#include "fakes/pacemaker/oracle_graph_test.hpp"
#include "fakes/pacemaker/oracle_tools_test.hpp"

#include <iostream>
#include <map>
#include <random>

namespace xvm::fakes::pacemaker {
namespace {

#ifdef XVM_SANITIZED
constexpr unsigned typical_cases = 30;
#else
constexpr unsigned typical_cases = 300;
#endif

enum class Condition : std::uint8_t {
  running,
  stopped,
  unprobed,
  unprobed_at_home,
  monitor_failed,
  crashed,
  twice,
  migration_failed,
  stop_blocked,
  partial,
  dangling,
};

class TypicalCase {
 public:
  explicit TypicalCase(unsigned seed) : dice_(seed) {
    s.cluster.node_count = static_cast<std::uint8_t>(chance(70) ? 3 : 2 + roll(3));
    s.parts[0] = {.members = nodes(), .dc = some_node(), .quorate = true};
    for (const NodeId n : nodes()) node(n) = {.state = NodeState::online, .side = 0};
    s.resources[0].config = {.stickiness = 100, .kind = ResourceClass::stonith, .exists = true};
    draw_history(0, s.parts[0].dc, Condition::running);
    holds_all_ = chance(25);
    draw_storage();
    const unsigned guests = 1 + roll(4);
    for (unsigned i = 1; i <= guests; ++i) draw_guest(i);
    for (const NodeId n : nodes()) draw_node(n);
    if (!happens(s.parts[0].members == nodes() ? 3 : 25, "; no quorum")) return;
    s.parts[0].quorate = false;
    if (happens(30, "freeze")) s.cluster.no_quorum_policy = NoQuorumPolicy::freeze;
  }

  // Most or all of them. False: the case is as it was.
  bool make_orders_optional() {
    bool has_changed = false;
    for (unsigned i = 0; i < OracleState::resource_capacity; ++i) {
      ResourceConfig& c = s.resources[i].config;
      if (c.order_count == 0 || !happens(80, "; optional for " + name_of(resource_at(i)))) continue;
      c.has_optional_orders = has_changed = true;
    }
    return has_changed;
  }

  OracleState s{};
  std::string story;

 private:
  unsigned roll(unsigned faces) { return static_cast<unsigned>(dice_() % faces); }
  bool chance(unsigned percent) { return roll(100) < percent; }
  bool happens(unsigned percent, const std::string& what) {
    if (!chance(percent)) return false;
    story += " " + what;
    return true;
  }
  NodeSet nodes() const { return NodeSet::first(s.cluster.node_count); }
  Node& node(NodeId n) { return s.nodes[xvm::index(n)]; }
  NodeId some_node() { return node_at(roll(s.cluster.node_count)); }
  NodeId other_node(NodeId n) {
    return node_at((xvm::index(n) + 1 + roll(s.cluster.node_count - 1u)) % s.cluster.node_count);
  }
  bool is_held(unsigned percent) { return happens(holds_all_ ? 85 : percent, "held"); }

  void draw_storage() {
    has_storage_ = happens(70, "storage");
    if (!has_storage_) return;
    s.storage.managed = !is_held(15);
    for (const NodeId n : nodes()) {
      if (!happens(10, "not on " + name_of(n))) s.storage.started = s.storage.started.with(n);
    }
  }
  void draw_constraints(unsigned i) {
    ResourceConfig& c = s.resources[i].config;
    c.needs_storage = has_storage_ && happens(i == 1 ? 100 : 80, "on storage");
    for (unsigned k = 1; k < i; ++k) {
      const ResourceId other = resource_at(k);
      if (happens(40, "after " + name_of(other))) c.after[c.order_count++] = other;
      if (happens(12, "with " + name_of(other))) {
        c.colocations[c.colocation_count++] = {infinity, other};
      } else if (happens(12, "apart from " + name_of(other))) {
        c.colocations[c.colocation_count++] = {-infinity, other};
      }
    }
    const NodeId n = some_node();
    if (happens(30, "prefers " + name_of(n))) c.location[xvm::index(n)] = infinity;
    if (happens(8, "banned from " + name_of(n))) c.location[xvm::index(n)] = -infinity;
  }
  void draw_guest(unsigned i) {
    Resource& guest = s.resources[i];
    const NodeId home = some_node();
    const auto condition = static_cast<Condition>(chance(50) ? 0 : roll(enum_count<Condition>));
    story += "; " + name_of(resource_at(i)) + "@" + name_of(home) + " " +
             std::string(to_text(condition));
    guest.config = {.stickiness = 100, .on_stop_fail = OnFail::block, .exists = true};
    draw_history(i, home, condition);
    guest.managed = !is_held(condition == Condition::running ? 10 : 40);
    guest.enabled = !happens(4, "disabled");
    guest.config.allow_migrate = condition >= Condition::migration_failed || !happens(15, "cold");
    if (!happens(15, "stop_start")) guest.config.multiple_active = MultipleActive::stop_unexpected;
    draw_constraints(i);
    guest.config.has_address = happens(i == 1 && !has_storage_ ? 100 : 35, "address");
    if (!guest.config.has_address) return;
    if (!happens(25, "stopped")) guest.address = home;
    guest.address_managed = !is_held(15);
  }

  void draw_history(unsigned i, NodeId home, Condition condition) {
    if (condition == Condition::unprobed) return;
    for (const NodeId n : nodes()) s.cells[i][xvm::index(n)].role = Role::stopped;
    Cell& cell = s.cells[i][xvm::index(home)];
    if (condition == Condition::unprobed_at_home) cell.role = Role::unknown;
    if (condition == Condition::unprobed_at_home || condition == Condition::stopped) return;
    cell.role = Role::started;
    cell.start = {2, 2, Result::ok};
    if (condition == Condition::monitor_failed || condition == Condition::crashed) {
      cell.failure = Failure::restart;
      cell.fail_count = 1;
      cell.absent = condition == Condition::crashed;
    } else if (condition == Condition::twice) {
      s.cells[i][xvm::index(other_node(home))] = cell;
    } else if (condition == Condition::stop_blocked) {
      cell.failure = Failure::block;
      cell.stop = {4, 4, Result::failed};
    } else if (condition != Condition::running) {
      draw_migration(i, home, condition);
    }
  }
  void draw_migration(unsigned i, NodeId home, Condition condition) {
    const NodeId to = other_node(home);
    story += " to " + name_of(to);
    Cell &source = s.cells[i][xvm::index(home)], &target = s.cells[i][xvm::index(to)];
    const bool has_failed = condition == Condition::migration_failed;
    source.migrate_to = {4, 4, has_failed ? Result::failed : Result::ok, to};
    if (has_failed) source.failure = Failure::restart;
    if (happens(50, "as wished")) s.resources[i].config.location[xvm::index(to)] = infinity;
    if (condition != Condition::dangling) return;
    target.role = Role::started;
    target.migrate_from = {5, 5, Result::ok, home};
  }

  void draw_node(NodeId n) {
    const std::string name = "; " + name_of(n);
    Node& x = node(n);
    x.standby = happens(20, name + " standby");
    if (x.standby || n == s.parts[0].dc) return;
    x.unclean = happens(8, name + " lost");
    x.has_left = !x.unclean && happens(5, name + " left");
    x.shuts_down = !x.unclean && !x.has_left && happens(6, name + " shuts down");
    if (!x.unclean && !x.has_left) return;
    x.state = NodeState::down;
    x.side = no_side;
    s.parts[0].members = s.parts[0].members.without(n);
    for (auto& cells : s.cells) cells[xvm::index(n)].seen = cells[xvm::index(n)].role;
  }

  std::mt19937_64 dice_;
  bool has_storage_ = false, holds_all_ = false;
};

// Empty: the case is compared.
std::string reason_to_leave_out(OracleState s) {
  plan_all(s, 0);
  const auto cannot_start = [](const Plan& p) {
    return p.has_start && p.start == Progress::none && (p.chosen == NodeId::none || p.blocked);
  };
  for (unsigned i = 0; i < OracleState::resource_capacity; ++i) {
    const Plan& p = s.plans[0][i];
    const ResourceConfig& c = s.resources[i].config;
    // Whichever of its stops the scheduler has made last waits for the fencing too.
    if (!p.stops.empty() && !(p.stops_implied & status_of(s, 0, resource_at(i)).dangling).empty()) {
      return "a guest stops while the source of its dangling migration is fenced";
    }
    // The scheduler forbids its start, but whether the actions after that start hear of it depends
    // on the order in which it visits them. If not, the transition is invalid.
    for (const Colocation& x : std::span(c.colocations.data(), c.colocation_count)) {
      if (x.score < infinity || !p.has_start || !s.parts[0].quorate) continue;
      if (cannot_start(s.plans[0][index(x.with)])) return "a guest is with one that may not start";
    }
  }
  return {};
}

unsigned from_environment(const char* name, unsigned otherwise) {
  const char* value = std::getenv(name);
  return value == nullptr ? otherwise : static_cast<unsigned>(std::stoul(value));
}

void compare_typical_cases(bool with_optional_orders) {
  ASSERT_TRUE(runs("crm_simulate --version")) << "install pacemaker-cli-utils (ci/install does)";
  const unsigned first = from_environment("XVM_ORACLE_FIRST", 1);
  const unsigned cases = from_environment("XVM_ORACLE_CASES", typical_cases);
  std::map<std::string, unsigned> counts;
  std::string differences;
  for (unsigned seed = first, taken = 0; taken < cases; ++seed) {
    TypicalCase drawn(seed);
    if (with_optional_orders && !drawn.make_orders_optional()) continue;
    ++taken;
    const std::string reason = reason_to_leave_out(drawn.s);
    ++counts[reason.empty() ? "compared" : "left out: " + reason];
    if (!reason.empty()) continue;
    Folder folder(seed);
    const Transition model = model_transition(drawn.s),
                     real = real_transition(drawn.s, folder.path());
    if (real.actions.contains("invalid")) ++counts["invalid"];
    std::string found = difference(model.actions, real.actions);
    if (found.empty())
      found = difference(comparable_waits(model, real), comparable_waits(real, model));
    if (found.empty()) continue;
    folder.keep = true;
    ++counts["different"];
    differences += "case " + std::to_string(seed) + ":" + drawn.story + found +
                   "\n  see: crm_simulate -S -s -x " + folder.path() + "/cib.xml\n";
  }
  for (const auto& [what, count] : counts) std::cout << count << " " << what << "\n";
  EXPECT_GE(counts["compared"], cases * 3 / 4);
  EXPECT_LE(counts["different"], is_pacemaker_2() ? 0 : cases / 10) << differences;
}

TEST(Oracle, also_with_orders_storage_and_addresses_around_held_and_failed_guests) {
  compare_typical_cases(/*with_optional_orders=*/false);
}

TEST(Oracle, also_with_optional_orders) { compare_typical_cases(/*with_optional_orders=*/true); }

}  // namespace
}  // namespace xvm::fakes::pacemaker
