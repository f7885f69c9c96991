#include "agent/cluster/survey/survey.hpp"
#include "agent/system/process/testing/command_folder.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::Each;
using testing::Field;
using testing::SizeIs;

// Hosts have hundreds of guests: what is the same for all of them is asked once.
class SurveyOfManyGuests : public CommandFolder {
 protected:
  SurveyOfManyGuests() {
    for (const char* folder : {"admin", "state"}) std::filesystem::create_directory(at(folder));
    for (int i = 0; i < 60; ++i) {
      Options o;
      o.resource = o.group = "vm" + std::to_string(i);
      o.config = put(o.resource,
                     "DOMAIN=test\nFAILOVER=normal\nADMIN=" + at("admin") +
                         "\nURI=test:///default\nNODELIST=n1\n",
                     0600);
      o.state_folder = at("state");
      o.cluster_commands = at("none");
      o.node = "n1";
      resources.push_back(o);
    }
  }
  std::vector<Options> resources;
};

TEST_F(SurveyOfManyGuests, AsksForTheStatusAndTheFailCountsOnceForAll) {
  const std::string crm_mon =
      script("crm_mon", "echo called >>" + at("calls") +
                            "; echo '<pacemaker-result><nodes><node name=\"n1\" online=\"true\"/>"
                            "</nodes><resources><resource id=\"vm7\"><node name=\"n1\"/>"
                            "</resource></resources></pacemaker-result>'");
  const std::vector<Situation> all = survey(resources, 60'000, crm_mon);
  EXPECT_EQ(get("calls"), "called\ncalled\n");
  ASSERT_THAT(all, SizeIs(60));
  EXPECT_THAT(all, Each(Field(&Situation::cluster, "Pacemaker")));
  EXPECT_EQ(all[7].nodes.at(0).online, true);
  EXPECT_EQ(all[8].nodes.at(0).online, false);
  EXPECT_EQ(classify(all[59].nodes.at(0).seen), Seen::executing);
}

}  // namespace

}  // namespace xvm::agent
