// What Pacemaker does about failures, beyond the recordings: on-fail, migration-threshold, a stop
// that fails, multiple-active, quorum policies, cleanup; and what an agent is told.
#include "fakes/pacemaker/rehearsal_test.hpp"

namespace xvm::fakes::pacemaker {
namespace {

class Failures : public ::testing::Test {
 protected:
  void stand() { lab.form("vm1@n3 vm2@n1 vm3@n2"); }
  void crash_vm1_times(unsigned times) {
    for (unsigned i = 0; i < times; ++i) {
      for (const NodeId n : {n1, n2, n3}) lab.crash_guest(vm1, n);
      lab.run_s(7);
    }
  }
  // vm1 runs on n2; somebody starts it on n3 too, before that node's history is lost.
  void active_twice() {
    lab.s.cluster.respawn_restarts = false;
    lab.form("vm1@n2 vm2@n1 vm3@n1");
    lab.start_by_hand(vm1, n3);
    lab.respawn(n3, Daemon::controld);
    lab.run_s(4);
  }
  const std::string probes = "probe fencing n3, probe vm1 n3, probe vm2 n3, probe vm3 n3, ";
  const Launch& last(Op op) const {
    const auto& all = lab.launches();
    return *std::find_if(all.rbegin(), all.rend(),
                         [op](const Launch& l) { return l.resource == vm1 && l.op == op; });
  }
  Lab lab;
};

TEST_F(Failures, a_crashed_guest_is_stopped_and_started_where_it_was) {
  stand();
  crash_vm1_times(1);
  EXPECT_EQ(lab.initiated(), "stop vm1 n3, start vm1 n3, monitor vm1 n3");
}

TEST_F(Failures, the_failures_of_migration_threshold_ban_it_from_the_node) {
  lab.config(vm1).migration_threshold = 2;
  stand();
  crash_vm1_times(2);
  EXPECT_EQ(lab.placed(), "vm1@n2 vm2@n1 vm3@n2");
}

TEST_F(Failures, cleanup_forgets_failures_and_probes_again) {
  lab.config(vm1).migration_threshold = 2;
  stand();
  crash_vm1_times(2);
  lab.forget();
  lab.order(Verb::cleanup, vm1);
  lab.order(Verb::move, vm1, n3);
  lab.run_s(5);
  EXPECT_EQ(lab.initiated(),
            "probe vm1 n3, migrate_to vm1 n2, migrate_from vm1 n3, stop vm1 n2, monitor vm1 n3");
}

TEST_F(Failures, a_failed_start_is_fatal_there) {
  stand();
  lab.order(Verb::disable, vm1);
  lab.run_s(3);
  lab.forget();
  lab.fail(Op::start, vm1, n2);
  lab.order(Verb::enable, vm1);
  lab.run_s(3);
  EXPECT_EQ(lab.ended(), "start vm1 n2 rc=1, stop vm1 n2, start vm1 n3");
}

TEST_F(Failures, a_stop_that_times_out_has_its_node_fenced) {
  stand();
  lab.hang(Op::stop, vm1, n3);
  lab.order(Verb::disable, vm1);
  lab.run_s(40);
  EXPECT_EQ(lab.fences(), "n3 by n1");
  EXPECT_EQ(lab.ended(),
            "stop vm1 n3 killed, probe vm1 n3 rc=7, probe vm2 n3 rc=7, probe vm3 n3 rc=7");
}

TEST_F(Failures, on_fail_block_leaves_a_failed_stop_to_administrators) {
  lab.config(vm1).on_stop_fail = OnFail::block;
  stand();
  lab.fail(Op::stop, vm1, n3);
  lab.order(Verb::disable, vm1);
  lab.run_s(40);
  EXPECT_EQ(lab.initiated(), "stop vm1 n3");
}

TEST_F(Failures, fencing_that_was_given_up_is_tried_again_at_the_next_recheck) {
  stand();
  lab.fencing_works = false;
  lab.kill_node(n3);
  lab.run_s(40);
  lab.fencing_works = true;
  lab.run_s(800);
  EXPECT_TRUE(is_unclean(lab.s, n3));
  lab.run_s(120);
  EXPECT_FALSE(is_unclean(lab.s, n3));
}

TEST_F(Failures, on_fail_fence_of_a_monitor_resets_the_node) {
  lab.config(vm1).on_monitor_fail = OnFail::fence;
  stand();
  crash_vm1_times(1);
  EXPECT_EQ(lab.fences(), "n3 by n1");
}

// As crm_simulate has it, which shows no other way: no stickiness, the node with the least wins.
TEST_F(Failures, active_on_two_nodes_is_stopped_on_both_and_started) {
  active_twice();
  EXPECT_EQ(lab.initiated(), probes + "stop vm1 n3, stop vm1 n2, start vm1 n2, monitor vm1 n2");
}

TEST_F(Failures, stop_unexpected_leaves_the_expected_one_alone) {
  lab.config(vm1).multiple_active = MultipleActive::stop_unexpected;
  active_twice();
  EXPECT_EQ(lab.initiated(), probes + "stop vm1 n3");
}

TEST_F(Failures, block_leaves_both_to_administrators) {
  lab.config(vm1).multiple_active = MultipleActive::block;
  active_twice();
  EXPECT_EQ(lab.initiated(), probes.substr(0, probes.size() - 2));
}

TEST_F(Failures, freeze_keeps_what_runs_without_quorum) {
  lab.s.cluster.no_quorum_policy = NoQuorumPolicy::freeze;
  stand();
  lab.kill_node(n2);
  lab.kill_node(n3);
  lab.run_s(20);
  EXPECT_EQ(lab.initiated(), "");
}

TEST_F(Failures, ignore_fences_and_goes_on_without_quorum) {
  lab.s.cluster.no_quorum_policy = NoQuorumPolicy::ignore;
  lab.nodes_boot = false;
  stand();
  lab.kill_node(n2);
  lab.kill_node(n3);
  lab.run_s(20);
  EXPECT_EQ(lab.placed(), "vm1@n1 vm2@n1 vm3@n1");
}

TEST_F(Failures, a_node_that_booted_alone_before_it_was_missed_is_fenced) {
  stand();
  lab.isolate(n3);
  lab.kill_node(n3);
  lab.boot(n3);
  lab.run_s(3);
  EXPECT_EQ(lab.fences(), "n3 by n1");
}

TEST_F(Failures, a_node_that_returns_unheard_is_still_fenced_before_its_guest_starts_elsewhere) {
  stand();
  lab.kill_node(n3);
  while (!lab.s.parts[0].fences_fired.contains(n3)) lab.next();
  lab.isolate(n3);
  lab.forget();
  lab.boot(n3);
  EXPECT_EQ(lab.initiated().find("start vm1"), std::string::npos) << lab.initiated();
  EXPECT_TRUE(lab.s.parts[0].fences_fired.contains(n3));
}

TEST_F(Failures, nothing_starts_past_a_node_that_dies_while_it_joins) {
  lab.s.cluster.token_ms = 10'000;
  lab.nodes_boot = false;
  stand();
  lab.order(Verb::disable, vm1);
  lab.kill_node(n3);
  lab.run_s(60);
  lab.boot(n3);
  lab.order(Verb::enable, vm1);
  lab.kill_node(n3);
  lab.run_s(10);
  EXPECT_EQ(lab.copies(vm1), 0U) << "it was not probed there";
  lab.run_s(60);
  EXPECT_EQ(lab.copies(vm1), 1U);
}

// startup-fencing: what nobody in a new part of the cluster saw may run anything.
TEST_F(Failures, nodes_that_boot_fence_the_one_that_they_do_not_hear_before_they_start_its_guest) {
  lab.s.cluster.no_quorum_policy = NoQuorumPolicy::freeze;
  lab.nodes_boot = false;
  stand();
  for (const NodeId n : {n1, n2}) lab.kill_node(n), lab.isolate(n);
  lab.run_s(20);
  for (const NodeId n : {n1, n2}) lab.boot(n);
  lab.run_s(8);
  EXPECT_EQ(lab.fences(), "n3 by n2");
  EXPECT_EQ(lab.copies(vm1), 1u);
}

TEST_F(Failures, a_guest_is_started_nowhere_else_while_its_node_joins_again_unfenced) {
  stand();
  lab.fencing_works = false;
  lab.kill_node(n3);
  lab.run_s(5);
  lab.boot(n3);
  lab.run_s(1);
  lab.kill_node(n3);  // before it takes part
  lab.run_s(2);
  EXPECT_EQ(lab.ended(), "");
}

// The stop of a controller that died still runs, its probe waits, and the next one asks for both.
TEST_F(Failures, a_transition_ends_although_an_older_one_left_much_to_do) {
  stand();
  lab.nodes_boot = lab.fencing_works = false;
  lab.takes_ms(Op::migrate_to, vm1, n3, 60000);
  lab.takes_ms(Op::stop, vm1, n1, 15000);
  lab.order(Verb::move, vm1, n1);
  lab.run_s(1);
  lab.kill_node(n1);
  lab.kill_node(n3);
  lab.run_s(5);
  lab.boot(n1);
  lab.run_s(3);
  lab.kill_node(n2);
  lab.run_s(400);
  EXPECT_EQ(lab.s.parts[0].in_flight, 0);
}

TEST_F(Failures, two_node_has_quorum_alone_once_it_saw_both) {
  Lab pair(2);
  pair.s.cluster.two_node = true;
  pair.form("vm1@n1 vm2@n1 vm3@n2");
  pair.nodes_boot = false;
  pair.kill_node(n2);
  pair.run_s(10);
  EXPECT_EQ(pair.placed(), "vm1@n1 vm2@n1 vm3@n1");
}

TEST_F(Failures, wait_for_all_lets_a_node_that_boots_alone_wait) {
  Lab pair(2);
  pair.s.cluster.two_node = true;
  pair.boot(n1);
  pair.run_s(10);
  EXPECT_EQ(pair.ended(), "probe vm1 n1 rc=7, probe vm2 n1 rc=7, probe vm3 n1 rc=7");
}

// The CIB counts seconds: the target's stop is no newer than the migration that failed, and another
// transition takes the target for the place where it runs. crm_simulate starts it there.
TEST_F(Failures, what_the_target_stopped_within_the_second_of_a_failed_migration_is_started) {
  stand();
  lab.fail(Op::migrate_to, vm1, n3);
  lab.takes_ms(Op::migrate_to, vm1, n3, 20);
  lab.takes_ms(Op::stop, vm1, n3, 5000);
  lab.order(Verb::move, vm1, n2);
  lab.run_s(2);
  lab.order(Verb::unmanage, vm3);  // the transition is aborted between the two stops
  lab.run_s(8);
  EXPECT_EQ(lab.initiated(),
            "migrate_to vm1 n3, stop vm1 n2, stop vm1 n3, start vm1 n2, monitor vm1 n2");
}

TEST_F(Failures, the_stop_after_a_migration_is_not_told_of_it) {
  stand();
  lab.order(Verb::move, vm1, n2);
  lab.run_s(4);
  EXPECT_EQ(last(Op::migrate_to).source, n3);
  EXPECT_EQ(last(Op::migrate_from).target, n2);
  EXPECT_EQ(last(Op::stop).source, NodeId::none);
  EXPECT_EQ(last(Op::stop).target, NodeId::none);
}

TEST_F(Failures, monitors_know_their_interval_and_probes_have_none) {
  stand();
  EXPECT_EQ(last(Op::monitor).interval_s, 5);
  EXPECT_EQ(last(Op::probe).interval_s, 0);
  EXPECT_EQ(last(Op::probe).timeout_s, 10);
}

TEST_F(Failures, detection_takes_the_token_and_the_consensus) {
  EXPECT_EQ(detection_ms({.token_ms = 1000, .node_count = 3}), 3630u);
  EXPECT_EQ(detection_ms({.token_ms = 3000, .node_count = 3}), 8030u);
}

}  // namespace
}  // namespace xvm::fakes::pacemaker
