#include "agent/pacemaker/guest_hold.hpp"

#include "agent/cluster/ocf/new_hold.hpp"
#include "agent/system/process/testing/command_folder.hpp"

#include <gmock/gmock.h>

namespace xvm::agent::pacemaker {
namespace {

using ::testing::HasSubstr;

// Pacemaker's own cibadmin, on a configuration in a file.
class HeldGuest : public CommandFolder {
 protected:
  HeldGuest() {
    put("cib",
        "<cib validate-with='pacemaker-3.0' epoch='1' num_updates='0' admin_epoch='0'>"
        "<configuration><crm_config/><nodes/><resources><group id='all'><primitive id='web' "
        "class='ocf' provider='ha-xvm' type='guest'/></group></resources><constraints/>"
        "</configuration><status/></cib>",
        0600);
    script("cibadmin", "CIB_file=" + at("cib") + " exec /usr/sbin/cibadmin \"$@\"");
    host_is("running", "active");
  }
  void host_is(const std::string& host, const std::string& pacemaker) const {
    script("systemctl", "case $1 in is-system-running) echo " + host +
                            ";; *) echo ActiveState=" + pacemaker + "; echo Job=0;; esac");
  }
  std::string hold() const {
    return hold_after_migration({at(".")}, {.resource = "web", .timeout_ms = 0},
                                {Result::failed, Reason::migration_failed}, at("."),
                                at("systemctl"));
  }
  node::Hold held() const {
    pugi::xml_document cib;
    EXPECT_TRUE(cib.load_string(get("cib").c_str()));
    return hold_of(find_primitive(cib, "web"));
  }
};

TEST_F(HeldGuest, IsUnmanagedByAnAttributeOfOurOwn) {
  EXPECT_THAT(hold(), HasSubstr("keeps running"));
  EXPECT_THAT(
      get("cib"),
      HasSubstr(R"(<nvpair id="web-is-managed.xvm-retry" name="is-managed" value="Off"/>)"));
  EXPECT_EQ(held(), node::Hold::retry);
}

TEST_F(HeldGuest, IsNoneWherePacemakerDoesNotObey) {
  script("cibadmin", "echo not connected >&2; exit 102");
  EXPECT_THAT(hold(), HasSubstr("will shut the guest down"));
}

TEST_F(HeldGuest, IsNoneWhileItsHostOrItsClusterStops) {
  host_is("stopping", "active");
  hold();
  host_is("running", "deactivating");
  hold();
  EXPECT_EQ(held(), node::Hold::none);
}

}  // namespace
}  // namespace xvm::agent::pacemaker
