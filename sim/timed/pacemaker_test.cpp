// Seeded runs under Pacemaker: quiet ones stay quiet, each kind of fault alone does no harm, and
// the same seed is the same run.
#include "sim/timed/run.hpp"
#include "sim/world/protected_setup.hpp"

#include <gtest/gtest.h>

#include <memory>

namespace xvm::sim {
namespace {

// The sanitizers' build, which is not optimised, takes a minute for what else takes half a second.
#ifdef XVM_SANITIZED
constexpr unsigned depth = 1;
#else
constexpr unsigned depth = 10;
#endif

RunResult run_of(const RunOptions& options) {
  return with_world(Engine::pacemaker, size_of(options.formation), [&]<class W>(CapacityOf<W>) {
    return std::make_unique<Course<W>>(options)->go();
  });
}

std::string what(const RunResult& r, const RunOptions& o) {
  return std::string(name_of(r.verdict)) + ", " + std::string(to_text(r.unfit)) + " " +
         std::string(to_text(r.unfit_reason)) + ", seed " + std::to_string(o.seed) + ": " +
         text_of(o);
}

std::uint32_t count(const RunResult& r, Method m) { return r.ended[static_cast<std::size_t>(m)]; }

RunOptions no_faults() {
  RunOptions o = draw_quiet(1);
  o.formation = alike({});
  return under_pacemaker(o);
}

TEST(QuietPacemaker, BootsItsGuestsAndKeepsThem) {
  const RunResult r = run_of(no_faults());
  EXPECT_TRUE(r.ok()) << what(r, no_faults());
  EXPECT_EQ(count(r, Method::start), 3u);
  EXPECT_EQ(count(r, Method::stop), 0u);
}

TEST(QuietPacemaker, MonitorsWhatItStarted) {
  EXPECT_GT(count(run_of(no_faults()), Method::probe), 100u);
}

class OneFaultUnderPacemaker : public testing::TestWithParam<Fault> {};

TEST_P(OneFaultUnderPacemaker, BreaksNoInvariantAndEveryDomainComesBack) {
  std::uint32_t struck = 0;
  for (std::uint64_t seed = 1; seed <= 3 * depth; ++seed) {
    const RunOptions options = under_pacemaker(draw_one_fault(seed, GetParam()));
    const RunResult r = run_of(options);
    ASSERT_TRUE(r.ok()) << what(r, options);
    struck += r.struck[static_cast<std::size_t>(GetParam())];
  }
  EXPECT_GE(struck, 1u) << "the fault never struck";
}

std::vector<Fault> every_fault() {
  std::vector<Fault> all;
  for (std::size_t i = 0; i < first_service_fault; ++i) all.push_back(static_cast<Fault>(i));
  return all;
}

INSTANTIATE_TEST_SUITE_P(Timed, OneFaultUnderPacemaker, testing::ValuesIn(every_fault()),
                         [](const testing::TestParamInfo<Fault>& which) {
                           std::string name(to_text(which.param));
                           for (char& c : name) c = c == '-' ? '_' : c;
                           return name;
                         });

TEST(ProtectedGuests, SurviveEachFaultOfTheServiceAndTheCommands) {
  for (std::size_t f = first_service_fault; f < fault_kinds; ++f) {
    std::uint32_t struck = 0;
    for (unsigned seed = 1; seed <= 3 * depth; ++seed) {
      const RunOptions options =
          with_setup(draw_one_fault(seed, static_cast<Fault>(f)), Setup::protect);
      const RunResult r = run_of(options);
      ASSERT_TRUE(r.ok()) << what(r, options);
      struck += r.struck[f];
    }
    EXPECT_GE(struck, 1U) << to_text(static_cast<Fault>(f)) << " never struck";
  }
}

TEST(ProtectedGuests, AreHalfOfAllSeedsAndDifferInNoSetting) {
  const PacemakerForm advised = protected_cluster();
  int count = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const auto setup = usual_setup(seed);
    if (setup != Setup::protect && setup != Setup::jobs) continue;
    ++count;
    const PacemakerForm form = with_setup(draw_options(seed), setup).formation.pacemaker;
    EXPECT_TRUE(form.has_service && form.waits_for_events);
    EXPECT_EQ(form.cluster.claims, pacemaker::Claims::nodes);
    EXPECT_EQ(form.cluster.migration_limit, advised.cluster.migration_limit);
    EXPECT_EQ(form.stickiness, advised.stickiness);
    EXPECT_EQ(form.failure_timeout_s, advised.failure_timeout_s);
  }
  EXPECT_EQ(count, 50);
}

TEST(SwarmUnderPacemaker, BreaksNoInvariantAndEveryDomainComesBack) {
  for (std::uint64_t seed = 1; seed <= 10 * depth; ++seed) {
    const RunOptions options = under_pacemaker(draw_options(seed));
    const RunResult r = run_of(options);
    ASSERT_TRUE(r.ok()) << what(r, options);
  }
}

TEST(TheSameSeedUnderPacemaker, IsTheSameRunEventByEvent) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    const RunOptions options = under_pacemaker(draw_options(seed));
    EXPECT_EQ(run_of(options).hash, run_of(options).hash);
  }
}

}  // namespace
}  // namespace xvm::sim
