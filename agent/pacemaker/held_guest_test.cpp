#include "agent/pacemaker/pacemaker.hpp"

#include "agent/process/command_folder_test_context.hpp"

#include <gmock/gmock.h>

namespace xvm::agent::pacemaker {
namespace {

using ::testing::HasSubstr;

class HeldGuest : public CommandFolder {
 protected:
  HeldGuest() {
    EXPECT_TRUE(folder.create());
    script("crm_resource", "echo \"$@\" >> " + path_ + "/said");
    host_is("running", "active");
  }
  void host_is(const std::string& host, const std::string& pacemaker) const {
    script("systemctl", "case $1 in is-system-running) echo " + host +
                            ";; *) echo ActiveState=" + pacemaker + "; echo Job=0;; esac");
  }
  std::string hold() const {
    return hold_guest(folder, "web",
                      {.crm_resource = path_ + "/crm_resource", .systemctl = path_ + "/systemctl"});
  }

  LocalFolder folder{path_ + "/state", "web"};
};

TEST_F(HeldGuest, IsLeftAloneByPacemakerAndNoted) {
  EXPECT_THAT(hold(), HasSubstr("leaves it alone"));
  EXPECT_EQ(get("said"),
            "--resource web --meta --set-parameter is-managed --parameter-value false\n");
  EXPECT_TRUE(is_held(folder));
  forget_hold(folder);
  EXPECT_FALSE(is_held(folder));
}

TEST_F(HeldGuest, IsNoneWherePacemakerDoesNotObey) {
  script("crm_resource", "echo no quorum >&2; exit 1");
  EXPECT_THAT(hold(), HasSubstr("shuts the guest down"));
  EXPECT_FALSE(is_held(folder));
}

TEST_F(HeldGuest, IsNoneWhileItsHostOrItsClusterStops) {
  host_is("stopping", "active");
  hold();
  host_is("running", "deactivating");
  hold();
  EXPECT_FALSE(is_held(folder));
}

TEST(MoveThatFailed, LeavesAGuestThatIsWantedNowhere) {
  EXPECT_TRUE(is_wanted_nowhere({Result::failed, Reason::nowhere_else, NodeId{1}}));
  EXPECT_TRUE(is_wanted_nowhere({Result::failed, Reason::admin_unreadable, NodeId{1}}));
  EXPECT_FALSE(is_wanted_nowhere({Result::failed, Reason::migration_failed, NodeId{1}}));
  EXPECT_FALSE(is_wanted_nowhere({Result::success, Reason::migrated_away, NodeId{1}}));
}

}  // namespace
}  // namespace xvm::agent::pacemaker
