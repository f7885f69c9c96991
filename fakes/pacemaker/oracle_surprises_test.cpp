// Transitions that look like faults of the model, and are what crm_simulate plans too.
#include "fakes/pacemaker/oracle_graph_test.hpp"
#include "fakes/pacemaker/oracle_tools_test.hpp"
#include "fakes/pacemaker/step.hpp"

#include <gmock/gmock.h>

namespace xvm::fakes::pacemaker {
namespace {

using ::testing::IsEmpty;
using ::testing::IsSupersetOf;
using ::testing::UnorderedElementsAre;

// Three nodes, the fencing device r0 on n2, and the guests r1, r2 and r3.
struct Surprise : ::testing::Test {
  Surprise() {
    s.cluster.node_count = 3;
    s.parts[0] = {.members = NodeSet::first(3), .dc = node_at(1), .quorate = true};
    s.resources[0].config = {.stickiness = 100, .kind = ResourceClass::stonith, .exists = true};
    put(0, 2);
    for (unsigned i = 1; i <= 3; ++i) {
      s.nodes[i - 1] = {.state = NodeState::online, .side = 0};
      config(i) = {.stickiness = 100, .exists = true, .allow_migrate = true};
      put(i, i);
    }
  }
  ResourceConfig& config(unsigned r) { return s.resources[r].config; }
  void put(unsigned r, unsigned node_number) {
    s.cells[r].fill({.role = Role::stopped});
    s.cells[r][node_number - 1] = {
        .start = {2, 2, Result::ok}, .role = Role::started, .seen = Role::started};
  }
  void keep_apart_in_a_chain() {
    for (const unsigned r : {2u, 3u}) {
      config(r).colocations[config(r).colocation_count++] = {-infinity, resource_at(r - 1)};
    }
  }
  void put_on_storage(NodeSet started) {
    config(1).needs_storage = true;
    s.storage.started = started;
  }
  void lose(NodeId n) {
    s.nodes[xvm::index(n)] = {.unclean = true};
    s.parts[0].members = s.parts[0].members.without(n);
  }
  std::set<std::string> actions() const {
    const Folder folder(0);
    std::set<std::string> model = model_transition(s).actions;
    if (is_pacemaker_2()) {
      EXPECT_EQ(difference(model, real_transition(s, folder.path()).actions), "");
    }
    return model;
  }

  OracleState s{};
};

// If r3 can never migrate and is held after each attempt, these two follow each other for ever.
TEST_F(Surprise, holds_move_guests_to_and_fro_if_preferences_outweigh_stickiness) {
  keep_apart_in_a_chain();
  config(1).location = {3, 2, 1}, config(2).location = {1, 3, 2}, config(3).location = {2, 1, 3};
  put(2, 3), put(3, 2);
  EXPECT_THAT(actions(), IsEmpty());
  for (const unsigned r : {1u, 2u, 3u}) config(r).stickiness = 1;
  EXPECT_THAT(actions(), IsSupersetOf({"migrate_from r2 n2", "migrate_from r3 n3"}));
  put(2, 2);
  s.resources[3].managed = false;
  EXPECT_THAT(actions(), IsSupersetOf({"migrate_from r2 n3", "migrate_from r1 n2"}));
}

// It scores INFINITY on its node, and two negative colocations make a positive one.
TEST_F(Surprise, a_held_guest_attracts_the_one_that_is_two_anti_colocations_away) {
  keep_apart_in_a_chain();
  EXPECT_THAT(actions(), IsEmpty());
  s.resources[3].managed = false;
  EXPECT_THAT(actions(), IsSupersetOf({"migrate_from r1 n3"}));
}

TEST_F(Surprise, no_guest_migrates_while_the_storage_stops_on_one_node_and_starts_on_another) {
  put_on_storage(NodeSet::first(2));
  config(1).location[2] = infinity;
  EXPECT_THAT(actions(), IsSupersetOf({"start fs n3", "migrate_from r1 n3"}));
  s.nodes[0].standby = true;
  EXPECT_THAT(actions(),
              UnorderedElementsAre("stop r1 n1", "stop fs n1", "start fs n3", "start r1 n3"));
}

TEST_F(Surprise, a_guest_migrates_after_a_partial_migration_but_not_after_a_dangling_one) {
  config(3).after[config(3).order_count++] = resource_at(1);
  config(1).location[1] = config(3).location[1] = infinity;
  s.cells[1][0].migrate_to = {4, 4, Result::ok, node_at(1)};
  EXPECT_THAT(actions(), IsSupersetOf({"migrate_from r1 n2", "migrate_from r3 n2"}));
  s.cells[1][1] = {.migrate_from = {5, 5, Result::ok, node_at(0)}, .role = Role::started};
  EXPECT_THAT(actions(), UnorderedElementsAre("stop r1 n1", "stop r3 n3", "start r3 n2"));
}

TEST_F(Surprise, a_guest_counts_as_active_on_its_target_after_a_stop_on_its_source_alone) {
  s.cells[1][0] = {.stop = {5, 5, Result::ok},
                   .migrate_to = {4, 4, Result::ok, node_at(1)},
                   .role = Role::stopped};
  EXPECT_THAT(actions(), UnorderedElementsAre("stop r1 n2", "start r1 n2"));
  s.resources[1].enabled = false;
  EXPECT_THAT(actions(), UnorderedElementsAre("stop r1 n2"));
}

TEST_F(Surprise, a_guest_on_a_node_that_has_left_is_not_recovered_while_corosync_runs_there) {
  s.nodes[0] = {.has_left = true};
  s.parts[0].members = s.parts[0].members.without(node_at(0));
  EXPECT_THAT(actions(), IsSupersetOf({"start r1 n3"}));
  s.nodes[0].is_pending = true;
  EXPECT_THAT(actions(), IsEmpty());
}

TEST_F(Surprise, without_quorum_nothing_stops_that_a_guest_on_a_lost_node_needs) {
  put_on_storage(NodeSet::first(3));
  config(3).after[config(3).order_count++] = resource_at(2);
  lose(node_at(0)), lose(node_at(2));
  s.parts[0].quorate = false;
  EXPECT_THAT(actions(), UnorderedElementsAre("stop r0 n2", "invalid"));
}

}  // namespace
}  // namespace xvm::fakes::pacemaker
