#include "model/jobs/testing/supervised_guest.hpp"

namespace xvm::jobs {
namespace {

// The node has 800 MiB, of which the configuration knows 500.
struct KeeperOfCapacity : SupervisedGuest {
  KeeperOfCapacity() {
    s.version = 1;
    view.present = {.settings = placement::CapacitySettings{},
                    .strategy = "utilization",
                    .nodes = {{"n1", {{placement::memory_name, 500}}}}};
    view.facts.reports["n1"] = {8'000, 800};
    s.capacity = [this] {
      ++readings;
      return view;
    };
  }
  std::vector<std::int64_t> updates_in(std::int64_t duration_s) {
    return times_when([](const Decision& d) { return !d.next.edits.attributes.empty(); },
                      duration_s);
  }

  CapacityView view;
  int readings = 0;
};

TEST_F(KeeperOfCapacity, RepeatsAnUpdateUntilItSeesItAndThenRestsUntilAReportChanges) {
  EXPECT_THAT(updates_in(12), testing::ElementsAre(0, 5, 10));
  view.present.nodes["n1"][placement::memory_name] = 800;
  readings = 0;
  EXPECT_THAT(updates_in(600), testing::IsEmpty());
  EXPECT_EQ(readings, 1);
  view.facts.reports["n1"].limit = 700;
  ++s.memory_reports;
  EXPECT_THAT(updates_in(0), testing::SizeIs(1));
}

TEST_F(KeeperOfCapacity, IsTheFirstNodeThatHasAServiceAndReportsItsMemory) {
  s.nodes[1].reports_memory = true;
  EXPECT_THAT(updates_in(10), testing::IsEmpty());
  s.nodes[1].service = Service::absent;
  EXPECT_THAT(updates_in(0), testing::SizeIs(1));
}

TEST_F(KeeperOfCapacity, MakesNoUpdateForWhichAGuestWouldStop) {
  forecast = {.stops_on = 1};
  const Decision d = look();
  EXPECT_EQ(d.next, s.configuration);
  EXPECT_EQ(d.capacity, CapacityNews::harmful);
}

TEST_F(KeeperOfCapacity, WaitsWhileAGuestIsOffForItsRestart) {
  settings().job = {Goal::restart, JobState::shutting_down, 1};
  EXPECT_THAT(updates_in(60), testing::IsEmpty());
}

}  // namespace
}  // namespace xvm::jobs
