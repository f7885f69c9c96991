// Storage, addresses and orders over several transitions. Single ones are held to crm_simulate in
// oracle_typical_test.cpp.
#include "fakes/pacemaker/rehearsal_test.hpp"

namespace xvm::fakes::pacemaker {
namespace {

// vm1 has an address, and vm2 starts after it.
struct Dependencies : ::testing::Test {
  Dependencies() {
    for (const ResourceId r : {vm1, vm2, vm3}) {
      lab.config(r).needs_storage = true;
      lab.config(r).multiple_active = MultipleActive::stop_unexpected;
    }
    db.config.has_address = true;
    lab.config(vm2).after[lab.config(vm2).order_count++] = vm1;
    lab.form("vm1@n1 vm2@n1 vm3@n3");
  }
  void drain() { lab.order(Verb::standby, ResourceId::none, n1); }
  void hold_all() {
    db.managed = db.address_managed = storage.managed = false;
    lab.order(Verb::unmanage, vm2);
  }
  void leave_held() {
    hold_all();
    lab.shut_down(n1);
    lab.run_s(5);
    ASSERT_TRUE(lab.logged(Line::node_left));
  }

  Lab lab;
  Resource& db = lab.s.resources[index(vm1)];
  Storage& storage = lab.s.storage;
};

TEST_F(Dependencies, a_drain_stops_the_address_first_and_the_storage_last) {
  drain();
  EXPECT_EQ(db.address, NodeId::none);
  EXPECT_FALSE(lab.logged(Line::storage_stopped));
  lab.run_s(5);
  EXPECT_TRUE(lab.runs(vm1, db.address));
  EXPECT_TRUE(lab.logged(Line::storage_stopped));
  EXPECT_EQ(storage.started, NodeSet::of(n2).with(n3));
}

TEST_F(Dependencies, the_forecast_names_storage_and_addresses_and_changes_neither) {
  lab.s.nodes[0].standby = true;
  plan_all(lab.s, 0);
  EXPECT_EQ(lab.s.parts[0].storage_stops, NodeSet::of(n1));
  EXPECT_EQ(lab.s.plans[0][index(vm1)].address_stop, Progress::wanted);
  EXPECT_EQ(lab.s.plans[0][index(vm1)].address_start, Progress::wanted);
  EXPECT_EQ(storage.started, NodeSet::first(3));
  EXPECT_EQ(db.address, n1);
}

TEST_F(Dependencies, holding_only_the_guest_loops_and_then_takes_its_storage) {
  lab.fail(Op::migrate_to, vm1, n1);
  drain();
  lab.order(Verb::unmanage, vm1);
  lab.run_s(5);
  EXPECT_TRUE(lab.logged(Line::transition_invalid));
  EXPECT_FALSE(lab.s.parts[0].busy);
  lab.refresh(vm1);
  lab.run_s(5);
  EXPECT_TRUE(lab.runs(vm1, n1));
  EXPECT_FALSE(storage.started.contains(n1));
}

TEST_F(Dependencies, holding_all_that_belongs_together_does_neither) {
  lab.fail(Op::migrate_to, vm1, n1);
  drain();
  hold_all();
  lab.run_s(5);
  lab.refresh(vm1);
  lab.run_s(5);
  EXPECT_FALSE(lab.logged(Line::transition_invalid));
  EXPECT_FALSE(lab.logged(Line::storage_stopped));
  EXPECT_EQ(lab.placed(), "vm1@n1 vm2@n1 vm3@n3");
}

TEST_F(Dependencies, an_optional_order_stops_nothing) {
  lab.config(vm2).has_optional_orders = true;
  db.enabled = false;
  lab.reconfigure();
  lab.run_s(5);
  EXPECT_FALSE(lab.runs(vm1, n1));
  EXPECT_TRUE(lab.runs(vm2, n1));
}

TEST_F(Dependencies, an_optional_order_still_loops_behind_a_held_guest_that_is_active_twice) {
  lab.config(vm2).has_optional_orders = true;
  lab.fail(Op::migrate_to, vm1, n1);
  drain();
  db.address_managed = storage.managed = false;
  lab.order(Verb::unmanage, vm1);
  lab.run_s(5);
  EXPECT_TRUE(lab.logged(Line::transition_invalid));
  EXPECT_TRUE(lab.runs(vm2, n1));
}

TEST_F(Dependencies, an_optional_order_delays_a_migration_until_a_disabled_guest_has_stopped) {
  lab.config(vm2).has_optional_orders = true;
  db.enabled = false;
  drain();
  lab.run_s(5);
  EXPECT_FALSE(lab.logged(Line::transition_invalid));
  EXPECT_TRUE(lab.runs(vm2, n2) || lab.runs(vm2, n3));
}

TEST_F(Dependencies, a_held_guest_that_was_absent_is_active_while_it_starts) {
  Cell& cell = lab.s.cells[index(vm1)][0];
  db.managed = false;
  cell.absent = true;
  EXPECT_TRUE(status_of(lab.s, 0, vm1).active.empty());
  cell.running = Op::start;
  EXPECT_EQ(status_of(lab.s, 0, vm1).active, NodeSet::of(n1));
}

TEST_F(Dependencies, fencing_ends_the_storage_without_a_stop_and_a_join_starts_it) {
  lab.nodes_boot = false;
  lab.kill_node(n1);
  drain();  // its actions go to a node that does not answer
  lab.run_s(20);
  EXPECT_FALSE(storage.started.contains(n1));
  EXPECT_FALSE(lab.logged(Line::storage_stopped));
  EXPECT_FALSE(lab.logged(Line::transition_invalid));
  EXPECT_TRUE(lab.runs(vm1, db.address));
  lab.order(Verb::unstandby, ResourceId::none, n1);
  lab.boot(n1);
  lab.run_s(5);
  EXPECT_EQ(storage.started, NodeSet::first(3));
}

TEST_F(Dependencies, storage_that_is_managed_again_gets_the_node_fenced_that_left_with_it) {
  leave_held();
  storage.managed = true;
  lab.reconfigure();
  EXPECT_TRUE(lab.fences().starts_with("n1 by"));
}

TEST_F(Dependencies, so_does_an_address) {
  leave_held();
  db.address_managed = true;
  lab.reconfigure();
  EXPECT_TRUE(lab.fences().starts_with("n1 by"));
}

TEST_F(Dependencies, storage_whose_history_was_erased_is_found_when_the_node_returns) {
  leave_held();
  storage.started = storage.started.without(n1);
  lab.boot(n1);
  lab.run_s(5);
  EXPECT_TRUE(storage.started.contains(n1));
}

TEST_F(Dependencies, held_storage_stays_down_after_a_reboot) {
  leave_held();
  lab.kill_node(n1);
  lab.boot(n1);
  lab.run_s(5);
  EXPECT_FALSE(storage.started.contains(n1));
}

}  // namespace
}  // namespace xvm::fakes::pacemaker
