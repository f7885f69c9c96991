// What Pacemaker does to the world, and what the agent is told by it.
#include "sim/world/recovery.hpp"
#include "sim/world/testing/pacemaker_world.hpp"

namespace xvm::sim {
namespace {

struct Pacemaker : PacemakerCluster {
  Setting setting(NodeId n, Op op) {
    return setting_for(At<W>{w, 0, n, static_cast<std::uint8_t>(is_probe(op) ? 1 : 0)});
  }
};

TEST_F(Pacemaker, ProbesEveryNodeThatJoinedBeforeItStartsAnything) {
  time_passes();
  for (const NodeId n : {a, b, c}) EXPECT_TRUE(is_launched(n, Op::probe));
  EXPECT_EQ(run(a, Op::start).life, Life::none);
}

TEST_F(Pacemaker, StartsOnThePreferredNodeAndMonitorsThere) {
  start();
  EXPECT_EQ(master_of(w, 0), a);
  EXPECT_EQ(believed_at(w, 0, a), Believed::online);
  EXPECT_EQ(w.domains[0].timers[0].timer.name, pacemaker::TimerName::monitor_due);
}

TEST_F(Pacemaker, HandsOverTakesOverAndStopsForAMove) {
  start();
  order(pacemaker::Verb::move, c);
  EXPECT_EQ(setting(a, Op::migrate_to).method, Method::hand_over);
  EXPECT_EQ(setting(a, Op::migrate_to).hand_over_to, c);
  end(a, Op::migrate_to);
  EXPECT_EQ(setting(c, Op::migrate_from).method, Method::take_over);
  end(c, Op::migrate_from);
  EXPECT_EQ(setting(a, Op::stop).method, Method::stop);
  EXPECT_EQ(setting(a, Op::stop).hand_over_to, NodeId::none);
}

TEST_F(Pacemaker, TellsTheAgentMembersAndWhereTheResourceIsStarted) {
  start();
  const Facts facts = facts_for(w, 0, b);
  EXPECT_EQ(facts.members, NodeSet::first(3));
  EXPECT_EQ(facts.online, NodeSet::of(a));
  EXPECT_TRUE(facts_for(w, 0, a).online.empty());
}

TEST_F(Pacemaker, TellsTheAgentThatAnUncleanNodeIsNotProvenDead) {
  start();
  happen(Kind::crash_host, c);
  time_passes();
  EXPECT_EQ(facts_for(w, 0, a).members, NodeSet::first(3));
  happen(Kind::fence, c);
  EXPECT_EQ(facts_for(w, 0, a).members, NodeSet::first(2));
}

TEST_F(Pacemaker, TellsTheAgentWhereAnotherActionRuns) {
  start();
  order(pacemaker::Verb::disable);
  EXPECT_TRUE(is_launched(a, Op::stop));
  EXPECT_EQ(facts_for(w, 0, b).methods, NodeSet::of(a));
}

TEST_F(Pacemaker, KillsAnActionWhoseTimeIsOver) {
  start();
  order(pacemaker::Verb::disable);
  expire_timer(w, 0, a, static_cast<std::uint8_t>(pacemaker::TimerName::operation), 0, *scratch);
  EXPECT_TRUE(run(a, Op::stop).killed);
  EXPECT_EQ(run(a, Op::stop).life, Life::ended);
}

TEST_F(Pacemaker, FencesANodeWhoseStopFailed) {
  start();
  order(pacemaker::Verb::disable);
  end(a, Op::stop, 1);
  EXPECT_TRUE(can_fence(w, a));
  happen(Kind::fence, a);
  EXPECT_FALSE(w.hosts[0].up);
}

TEST_F(Pacemaker, RecoversAGuestThatItsMonitorFindsGone) {
  start();
  expire_timer(w, 0, a, static_cast<std::uint8_t>(pacemaker::TimerName::monitor_due), 0, *scratch);
  end(a, Op::monitor, 7);
  EXPECT_TRUE(is_launched(a, Op::stop));
}

}  // namespace
}  // namespace xvm::sim
