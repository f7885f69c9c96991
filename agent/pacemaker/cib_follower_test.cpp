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

TEST(CibNotification, MayChangeAnythingIfItIsNotUnderstood) {
  EXPECT_FALSE(changes_only_status(""));
  EXPECT_FALSE(changes_only_status(notification_of("<diff-added/>")));
}

}  // namespace
}  // namespace xvm::agent
