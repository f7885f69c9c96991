// Seeded runs: quiet ones stay quiet, each kind of fault alone does no harm, and the same seed is
// the same run.
#include "sim/timed/run.hpp"

#include <gtest/gtest.h>

#include <iostream>
#include <memory>

namespace xvm::sim {
namespace {

constexpr ClusterSize two_nodes{.nodes = 2, .domains = 1};

template <class W = World33>
RunResult run_of(const RunOptions& options) {
  return std::make_unique<Course<W>>(options)->go();
}

std::string what(const RunResult& r, const RunOptions& o) {
  return std::string(to_text(r.verdict.broken.violation)) + ", " + std::string(to_text(r.unfit)) +
         (r.verdict.impossible ? ", an impossible event" : "") + ", seed " +
         std::to_string(o.seed) + ": " + text_of(o);
}

// The sanitizers' build, which is not optimised, takes a minute for what else takes half a second.
#ifdef XVM_SANITIZED
constexpr unsigned depth = 1;
#else
constexpr unsigned depth = 10;
#endif

RunOptions no_faults(ClusterSize size = {}) {
  RunOptions o = draw_quiet(1, size);
  o.formation = alike(size);
  o.formation.faults_of_a_kind = 255;
  return o;
}

TEST(QuietCluster, BootsItsGuestsAndKeepsThem) {
  const RunResult r = run_of(no_faults());
  EXPECT_TRUE(r.ok());
  EXPECT_EQ(r.ended[static_cast<std::size_t>(Method::start)], 3u);
  EXPECT_EQ(r.ended[static_cast<std::size_t>(Method::stop)], 0u);
}

TEST(QuietCluster, ClaimsEachDomainOnce) {
  const auto run = std::make_unique<Course<World33>>(no_faults());
  run->go();
  for (const auto& d : run->world().domains) EXPECT_EQ(d.newest.epoch, 1u);
}

// A cluster of two nodes whose domain runs on node 0 and is then touched by one choice.
class TouchedCluster : public testing::Test {
 protected:
  void settle_for(std::int64_t seconds) {
    const std::int64_t end_us = run_->now_us() + seconds * second;
    while (run_->advance(end_us)) {
    }
    EXPECT_FALSE(run_->result().verdict) << to_text(run_->result().verdict.broken.violation);
  }
  void order(rgm::Verb verb, NodeId n) {
    run_->happen({Kind::command, 0, n, 0, 0, static_cast<std::uint8_t>(verb), 0, 0});
  }
  const fakes::DomainCell& cell(std::size_t n) { return run_->world().domains[0].places[n].cell; }
  const Claim& claim() { return run_->world().domains[0].newest; }

  std::unique_ptr<Course<World33>> run_ = std::make_unique<Course<World33>>(no_faults(two_nodes));
};

TEST_F(TouchedCluster, MigratesOnASwitchWithoutASecondBoot) {
  settle_for(300);
  order(rgm::Verb::switch_to, NodeId{1});
  settle_for(300);
  EXPECT_EQ(run_->result().migrations, 1u);
  EXPECT_TRUE(claim().held_by(NodeId{1}));
  EXPECT_TRUE(fakes::executing(cell(1)));
  EXPECT_FALSE(fakes::active(cell(0)));
  EXPECT_EQ(cell(1).guest.memory.incarnation, 1u);
}

TEST_F(TouchedCluster, BootsOnTheOtherNodeWhenAHostCrashes) {
  settle_for(300);
  run_->happen({Kind::crash_host, Choice::no_domain, NodeId{0}, 0, 0, 0, 0, 0});
  settle_for(120);
  EXPECT_TRUE(fakes::executing(cell(1)));
  EXPECT_TRUE(claim().held_by(NodeId{1}));
  EXPECT_EQ(cell(1).guest.memory.incarnation, 2u);
}

TEST_F(TouchedCluster, StopsWhenItIsDisabledAndLeavesNoDefinition) {
  settle_for(300);
  order(rgm::Verb::disable, NodeId::none);
  settle_for(700);
  EXPECT_FALSE(fakes::active(cell(0)));
  EXPECT_FALSE(cell(0).defined);
  EXPECT_EQ(claim().state, ClaimState::released);
}

class OneFault : public testing::TestWithParam<Fault> {};

TEST_P(OneFault, AloneBreaksNoInvariantAndEveryDomainComesBack) {
  std::uint32_t struck = 0;
  for (std::uint64_t seed = 1; seed <= 10 * depth; ++seed) {
    const RunOptions options = draw_one_fault(seed, GetParam());
    const RunResult r = run_of(options);
    ASSERT_TRUE(r.ok()) << what(r, options);
    struck += r.struck[static_cast<std::size_t>(GetParam())];
  }
  EXPECT_GT(struck, depth) << "the fault hardly ever struck";
}

std::vector<Fault> every_fault() {
  std::vector<Fault> all;
  for (std::size_t i = 0; i < first_service_fault; ++i) all.push_back(static_cast<Fault>(i));
  std::erase(all, Fault::claim_rolled_back);
  return all;
}

INSTANTIATE_TEST_SUITE_P(Timed, OneFault, testing::ValuesIn(every_fault()),
                         [](const testing::TestParamInfo<Fault>& which) {
                           std::string name(to_text(which.param));
                           for (char& c : name) c = c == '-' ? '_' : c;
                           return name;
                         });

TEST(Swarm, BreaksNoInvariantAndEveryDomainComesBack) {
  for (std::uint64_t seed = 1; seed <= 30 * depth; ++seed) {
    const RunOptions options = draw_options(seed);
    const RunResult r = run_of(options);
    ASSERT_TRUE(r.ok()) << what(r, options);
  }
}

// Clusters of every capacity, and of sizes that use only a part of one.
TEST(Swarm, HoldsInClustersOfAnySize) {
  struct Sized {
    ClusterSize size;
    unsigned seeds;
  };
  for (const Sized& s : {Sized{{1, 1}, 5 * depth}, Sized{{2, 1}, 5 * depth}, Sized{{4, 5}, depth},
                         Sized{{9, 12}, 1}, Sized{{16, 64}, depth / 5}}) {
    for (std::uint64_t seed = 1; seed <= s.seeds; ++seed) {
      const RunOptions options = draw_options(seed, s.size);
      const RunResult r =
          with_capacity(s.size, [&]<class W>(CapacityOf<W>) { return run_of<W>(options); });
      ASSERT_TRUE(r.ok()) << what(r, options);
    }
  }
}

// What a step that stays in its run is spared: the judge's look, and the list of all choices.
struct SecondLook : RunWatch<World33> {
  void stepped(const SteppedRun&) override {}
  void before(std::int64_t, const Choice& c, const World33& w) override {
    if (c.domain != Choice::no_domain) was = sight_of(c, w);
  }
  void after(std::int64_t, const Choice& c, const World33& w, const Deeds& deeds,
             const Verdict&) override {
    if (!deeds.stays_in_run) return;
    ++spared;
    if (deeds.acted || deeds.migrates || deeds.ended || was != sight_of(c, w)) ++missed;
  }

  using Sight = std::pair<ClusterView, std::vector<Choice>>;
  Sight sight_of(const Choice& step, World33 w) {
    Sight sight;
    look_at(w, step.domain, false, sight.first);
    list_domain(w, step.domain, list);
    for (const Choice& c : list) {
      if (!is_of_same_run(c, step)) sight.second.push_back(c);
    }
    return sight;
  }

  DomainChoices<3> list;
  Sight was;
  unsigned spared = 0;
  unsigned missed = 0;
};

TEST(AStepThatStaysInItsRun, ChangesNeitherWhatIsJudgedNorOtherChoices) {
  for (unsigned seed = 1; seed <= 5 * depth * depth; ++seed) {
    SecondLook look;
    const auto run = std::make_unique<Course<World33>>(draw_options(seed));
    run->watch(&look);
    run->go();
    ASSERT_GT(look.spared, 0u) << seed;
    ASSERT_EQ(look.missed, 0u) << seed;
  }
}

TEST(SameSeed, IsTheSameRunEventByEvent) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const RunResult one = run_of(draw_options(seed));
    const RunResult other = run_of(draw_options(seed));
    EXPECT_EQ(one.hash, other.hash);
    EXPECT_EQ(one.events, other.events);
  }
}

TEST(AnotherSeed, IsAnotherRun) {
  EXPECT_NE(run_of(draw_options(1)).hash, run_of(draw_options(2)).hash);
}

}  // namespace

}  // namespace xvm::sim
