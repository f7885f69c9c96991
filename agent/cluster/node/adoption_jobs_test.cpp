#include "agent/cluster/node/adoption_jobs.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

struct CountedJobs final : JobMaker {
  Job job_for(const Action&) override {
    ++made;
    return {};
  }
  void gave_up(const Action&) override {}
  void watch(NodeId, std::function<void()>) override {}
  void unwatch(NodeId) override {}

  int made = 0;
};

TEST(AdoptionJobs, NeitherBootNorEndNorFetchTheGuest) {
  CountedJobs production;
  const auto jobs = adoption_jobs(production);
  for (const Verb verb : {Verb::create, Verb::resume, Verb::destroy}) {
    const Event refused = Acted{verb, NodeId{0}, CallOutcome::refused};
    EXPECT_TRUE(jobs->job_for(Act{verb, NodeId{0}}).call().event == refused);
  }
  (void)jobs->job_for(StartMigration{});
  EXPECT_EQ(production.made, 0);
  (void)jobs->job_for(Observe{NodeId{0}});
  (void)jobs->job_for(LinkClaim{});
  EXPECT_EQ(production.made, 2);
}

}  // namespace
}  // namespace xvm::agent
