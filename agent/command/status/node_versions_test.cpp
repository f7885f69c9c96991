#include "agent/command/status/node_versions.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

TEST(VersionsOfTheNodes, AreWhatEachPublishedAndThisProgramsOwn) {
  const NodeVersions published{{"n1", "0.9"}, {"n2", "7.1.0"}};
  std::vector<Situation> all{
      {.asked_on = "n1", .nodes = {{.node = "n1"}, {.node = "n2"}, {.node = "n3"}}}};
  add_versions(all, published);
  EXPECT_EQ(versions_text(all[0].nodes),
            "n1 " + std::string(own_version()) + ", n2 7.1.0, n3 older or unknown");
  EXPECT_EQ(versions_text({{.node = "n3", .member = false}}), "n3 offline");
  EXPECT_EQ(versions_text({{.node = "n3", .member = false, .is_unclean = true}}), "n3 unclean");
  EXPECT_EQ(versions_text({{.node = "n3", .member = true, .is_pending = true}}),
            "n3 without Pacemaker");
}

}  // namespace
}  // namespace xvm::agent
