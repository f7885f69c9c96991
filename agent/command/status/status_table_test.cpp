#include "agent/command/status/status_table.hpp"
#include "agent/cluster/survey/guest_problems.hpp"
#include "model/vocabulary/testing/observation.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

class StatusTable : public testing::Test {
 protected:
  // It runs on n1.
  Situation& add(const std::string& name) {
    all.push_back(
        {.resource = name,
         .domain = name,
         .cluster = "Pacemaker",
         .nodes = {{.node = "n1", .seen = samples::running, .online = true, .version = "1.0.0"},
                   {.node = "n2", .seen = samples::absent, .online = false}},
         .claim = {.claim = {3, ClaimState::held, "n1", {}, false}},
         .exported = {.intact = true}});
    return all.back();
  }
  std::string table(const TableStyle& style = {}) {
    for (Situation& s : all) s.findings = problems_of(s);
    return status_table(all, summarise(all, {}, {}), style);
  }

  std::vector<Situation> all;
};

TEST_F(StatusTable, HasALineForEachGuestWithProblemsFirst) {
  Situation& old = add("archive");
  old.order = Order::disabled;
  old.nodes[0] = {.node = "n1", .seen = samples::absent, .version = "1.0.0"};
  add("db");
  add("mail").nodes[1].lacks = {"no active network lan7"};
  add("web").nodes[1].seen = samples::running;
  EXPECT_EQ(table({.width = 70}),
            "RESOURCE  STATE        NODE   PROBLEM\n"
            "web       SPLIT BRAIN  n1,n2  IT RUNS TWICE, on n1 and n2 (spl... (+1)\n"
            "mail      running      n1     it cannot run on n2: no active networ...\n"
            "db        running      n1\n"
            "archive   disabled\n"
            "\n"
            "ha-xvm versions: n1 1.0.0, n2 older or unknown\n"
            "4 guests: 1 SPLIT BRAIN, 1 disabled, 2 running\n"
            "2 need attention; for details: xvm status web mail\n");
}

TEST_F(StatusTable, NamesAnUnreachableNodeOnce) {
  for (const char* name : {"a", "b", "c"}) add(name).nodes[1] = {.node = "n2", .trouble = "down"};
  all[2].nodes[0].seen = samples::absent;
  all[2].nodes[0].online = false;
  all[2].claim.claim.owner = "n2";
  const std::string text = table();
  EXPECT_THAT(text, testing::HasSubstr("PROBLEM\nc         unknown  "));
  EXPECT_THAT(text, testing::HasSubstr("\n  ! n2: down\n3 guests: 2 running, 1 unknown\n1 needs"));
  EXPECT_EQ(text.find("n2: down"), text.rfind("n2: down"));
}

TEST_F(StatusTable, HasNoEscapesButItsOwnColours) {
  add("web").domain = "w\x1b[2Jéb";
  EXPECT_THAT(table(), testing::HasSubstr("GUEST       STATE    NODE  PROBLEM\n"
                                          "web       w\\x1b[2Jéb  running  n1\n"));
  EXPECT_THAT(table({.has_colour = true}), testing::HasSubstr("éb  \x1b[32mrunning\x1b[0m  n1\n"));
}

}  // namespace
}  // namespace xvm::agent
