#include "agent/pacemaker/cib_follower.hpp"

#include <gtest/gtest.h>

#include <string>

namespace xvm::agent {
namespace {

std::string notification_of(const std::string& changes) {
  return "<notify><cib_update_result><diff format='2'><version/>" + changes +
         "</diff></cib_update_result></notify>";
}

std::string change_of_root(const std::string& attribute) {
  return "<change operation='modify' path='/cib'><change-list><change-attr name='" + attribute +
         "' operation='set' value='2'/></change-list></change>";
}

TEST(CibNotification, IsOfTheStatusOnlyIfEveryChangeIs) {
  const std::string status =
      change_of_root("num_updates") + "<change operation='delete' path='/cib/status/a'/>";
  EXPECT_TRUE(changes_only_status(notification_of(status)));
  for (const std::string& other :
       {change_of_root("epoch"), change_of_root("have-quorum"),
        std::string("<change operation='create' path='/cib/configuration/resources'/>"),
        std::string("<change operation='create' path='/cib'><configuration/></change>")})
    EXPECT_FALSE(changes_only_status(notification_of(status + other))) << other;
}

TEST(CibNotification, IsOfTheConfigurationOnlyIfEveryChangeIs) {
  const std::string edit =
      change_of_root("epoch") + "<change operation='create' path='/cib/configuration/resources'/>";
  EXPECT_TRUE(changes_only_configuration(notification_of(edit)));
  EXPECT_FALSE(changes_only_configuration(notification_of(change_of_root("epoch"))));
  for (const std::string& other : {change_of_root("admin_epoch"), change_of_root("dc-uuid"),
                                   std::string("<change operation='delete' path='/cib/status/a'/>"),
                                   std::string("<change operation='create' path='/cib'/>")})
    EXPECT_FALSE(changes_only_configuration(notification_of(edit + other))) << other;
}

TEST(CibNotification, WithoutADigestIsAppliedOnlyIfItRecordsActions) {
  const std::string action =
      change_of_root("num_updates") +
      "<change operation='create' path='/cib/status/node_state[@id=1]/lrm[@id=1]/lrm_resources'/>";
  EXPECT_TRUE(is_safe_to_apply(notification_of(action)));
  for (const std::string& other :
       {change_of_root("epoch"), change_of_root("join"),
        std::string("<change operation='delete' path='/cib/status/node_state[@id=1]'/>")})
    EXPECT_FALSE(is_safe_to_apply(notification_of(action + other))) << other;
}

TEST(CibNotification, MayChangeAnythingIfItIsNotUnderstood) {
  EXPECT_FALSE(changes_only_status(""));
  EXPECT_FALSE(changes_only_status(notification_of("<diff-added/>")));
}

std::string result_of(const std::string& operation, const std::string& key, int status) {
  return notification_of("<change><lrm_rsc_op operation='" + operation + "' transition-key='" +
                         key + "' op-status='" + std::to_string(status) + "'/></change>");
}

TEST(CibNotification, TellsWhenTheLastActionHasEnded) {
  PendingActions actions;
  EXPECT_FALSE(actions.note(result_of("migrate_to", "1:7:0:a", -1)));
  EXPECT_FALSE(actions.note(result_of("migrate_to", "1:7:0:a", 0)));
  EXPECT_FALSE(actions.note(result_of("stop", "2:7:0:a", -1)));
  EXPECT_FALSE(actions.note(result_of("start", "3:7:0:a", -1)));
  EXPECT_FALSE(actions.note(result_of("stop", "2:7:0:a", 0)));
  EXPECT_TRUE(actions.note(result_of("start", "3:7:0:a", 0)));
}

TEST(CibNotification, ForgetsAnActionOfAnEarlierTransition) {
  PendingActions actions;
  EXPECT_FALSE(actions.note(result_of("stop", "2:7:0:a", -1)));
  EXPECT_FALSE(actions.note(result_of("start", "1:8:0:a", -1)));
  EXPECT_TRUE(actions.note(result_of("start", "1:8:0:a", 0)));
}

}  // namespace
}  // namespace xvm::agent
