#include "agent/resource/ocf/stop_refusal.hpp"

#include "agent/pacemaker/guest_hold.hpp"
#include "agent/system/process/testing/command_folder.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace xvm::agent::pacemaker {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

std::string recorded(std::string_view id, std::string_view operation, int call, int code,
                     int status = 0, int interval = 0) {
  return fmt::format(
      "<lrm_rsc_op id='web_{0}' operation='{1}' operation_key='web_{1}_{5}' call-id='{2}' "
      "rc-code='{3}' op-status='{4}' interval='{5}' "
      "transition-key='1:1:0:00000000-0000-0000-0000-000000000000'/>",
      id, operation, call, code, status, interval);
}

// Pacemaker's own cibadmin and scheduler, on a CIB in a file. n1 stops the guest, whose monitor was
// killed there.
class RefusedStop : public CommandFolder {
 protected:
  RefusedStop() {
    for (const std::string tool : {"cibadmin", "crm_diff", "crm_simulate"}) {
      const std::string file = tool == "crm_simulate" ? "" : "CIB_file=" + at("cib");
      script(tool, fmt::format("{} exec /usr/sbin/{} \"$@\"", file, tool));
    }
    script("crm_resource", "echo \"$*\" >" + at("refreshed"));
    script("systemctl", "echo running");
  }

  static std::string node_state(int number, const std::string& history,
                                const std::string& more = {}) {
    return fmt::format(
        "<node_state id='{0}' uname='n{0}' in_ccm='true' crmd='online' join='member' "
        "expected='member'><transient_attributes id='{0}'><instance_attributes id='status-{0}'>"
        "<nvpair id='count-{0}' name='fail-count-web#monitor_1000' value='3'/>"
        "</instance_attributes></transient_attributes><lrm id='{0}'><lrm_resources>"
        "<lrm_resource id='web' class='ocf' provider='ha-xvm' type='guest'>{1}</lrm_resource>{2}"
        "</lrm_resources></lrm></node_state>",
        number, history, more);
  }
  CallOutcome refuse() {
    put("cib",
        fmt::format(
            "<cib validate-with='pacemaker-3.0' epoch='1' num_updates='0' "
            "admin_epoch='0' have-quorum='{}' dc-uuid='1'><configuration><crm_config/><nodes>"
            "<node id='1' uname='n1'/><node id='2' uname='n2'/></nodes><resources>"
            "<primitive id='fence' class='stonith' type='fence_any'/>"
            "<template id='guests' class='ocf' provider='ha-xvm' type='guest'><operations>"
            "<op id='guests-stop' name='stop' interval='0' timeout='600s'/></operations></template>"
            "<primitive id='web' template='guests'><instance_attributes id='web-p'>"
            "<nvpair id='web-domain' name='domain' value='web'/></instance_attributes>"
            "<meta_attributes id='web-m'><nvpair id='web-t' name='migration-threshold' value='3'/>"
            "<nvpair id='web-s' name='resource-stickiness' value='100'/>"
            "<nvpair id='web-a' name='allow-migrate' value='{}'/>{}</meta_attributes>{}</primitive>"
            "{}</resources><constraints>{}</constraints></configuration><status>{}{}</status></"
            "cib>",
            quorum, allow_migrate, meta, operations, others, constraints, node_state(1, here),
            node_state(2, there, other_histories)),
        0600);
    stop.systemctl = at("systemctl");
    const Refusal refusal = refuse_stop(crm, stop);
    note = refusal.note;
    return refusal.outcome;
  }
  pugi::xml_node primitive() {
    EXPECT_TRUE(cib.load_string(get("cib").c_str()));
    return find_primitive(cib, "web");
  }

  const CrmClient crm{at("."), 60'000};
  RunningStop stop{.call = read_call("stop", {"OCF_RESOURCE_INSTANCE=web", "OCF_RESKEY_domain=web",
                                              "OCF_RESKEY_CRM_meta_timeout=600000"}),
                   .node = "n1"};
  std::string note;  // of the last refusal
  bool quorum = true;
  bool allow_migrate = true;
  std::string meta;
  std::string operations =
      "<operations><op id='web-stop' name='stop' interval='0' timeout='600s'/></operations>";
  std::string others;
  std::string other_histories;  // on n2
  std::string constraints;
  const std::string pending = recorded("last_0", "stop", -1, 193, -1);
  std::string here = pending + recorded("last_failure_0", "monitor", 7, 1, 4, 1'000);
  std::string there = recorded("last_0", "stop", 3, 0);
  const std::string ban = "<rsc_location id='ban' rsc='web' node='n1' score='-INFINITY'/>";
  pugi::xml_document cib;
};

TEST_F(RefusedStop, HoldsTheGuestAndKeepsItsNodeFromBeingFenced) {
  for (const std::string& own : {operations, std::string()}) {
    operations = own;
    ASSERT_EQ(refuse(), CallOutcome::ok);
    EXPECT_EQ(hold_of(primitive()), node::Hold::retry);
    EXPECT_TRUE(has_refused(primitive()));
    EXPECT_THAT(get("refreshed"), HasSubstr("--refresh --resource web --node n1"));
    EXPECT_EQ(refuse_stop(crm, stop).outcome, CallOutcome::ok) << "it may be repeated";
    EXPECT_EQ(primitive().select_nodes(".//*[@on-fail or @name='on-fail']").size(), 1U);
  }
}

TEST_F(RefusedStop, IsNotRefusedWithoutAFailureIfAnotherGuestWouldMakeWayInstead) {
  others =
      "<primitive id='db' template='guests'><meta_attributes id='db-m'>"
      "<nvpair id='db-p' name='priority' value='9'/></meta_attributes></primitive>"
      "<primitive id='app' template='guests'/>";
  constraints =
      "<rsc_location id='db-n2' rsc='db' node='n1' score='-INFINITY'/>"
      "<rsc_location id='app-n2' rsc='app' node='n1' score='-INFINITY'/>"
      "<rsc_colocation id='apart' rsc='app' with-rsc='db' score='-INFINITY'/>";
  other_histories =
      "<lrm_resource id='app' class='ocf' provider='ha-xvm' type='guest'>"
      "<lrm_rsc_op id='app_last_0' operation='start' operation_key='app_start_0' call-id='2' "
      "rc-code='0' op-status='0' interval='0' "
      "transition-key='1:1:0:00000000-0000-0000-0000-000000000000'/></lrm_resource>";
  EXPECT_EQ(refuse(), CallOutcome::ok) << note;
  here = pending;
  EXPECT_EQ(refuse(), CallOutcome::refused);
  other_histories.clear();
  EXPECT_EQ(refuse(), CallOutcome::ok);
}

TEST_F(RefusedStop, BansTheGuestFromNoNode) {
  ASSERT_EQ(refuse(), CallOutcome::ok);
  const Schedule next = crm.schedule(get("cib"), ScheduleDetail::scores);
  ASSERT_TRUE(next.allowed.contains("web")) << next.trouble;
  EXPECT_TRUE(next.allowed.at("web").contains("n2")) << "its fail count there is 3";
}

TEST_F(RefusedStop, NamesTheActionThatFailed) {
  ASSERT_EQ(refuse(), CallOutcome::ok);
  EXPECT_THAT(refuse_stop(crm, stop).note, HasSubstr("from a failed monitor on n1"));
}

TEST_F(RefusedStop, GivesOnFailBackOnlyWhenPacemakerHasForgottenTheStop) {
  ASSERT_EQ(refuse(), CallOutcome::ok);
  for (const std::string& next :
       {recorded("last_0", "stop", 8, 1), recorded("last_0", "stop", 9, 0)}) {
    EXPECT_EQ(restore_on_fail(crm.cib(), "web"), "");
    EXPECT_TRUE(has_refused(primitive()));
    EXPECT_TRUE(has_unfinished_stop(cib.child("cib"), "web"));
    const char* own = "//node_state[@uname='n1']//lrm_rsc_op[@id='web_last_0']";
    ASSERT_TRUE(crm.cib().run({"--replace", "--xpath", own, "--xml-text", next}).succeeded());
  }
  EXPECT_EQ(restore_on_fail(crm.cib(), "web"), "");
  EXPECT_THAT(get("cib"), Not(HasSubstr("xvm-refused")));
  EXPECT_THAT(get("cib"),
              HasSubstr(R"(<op id="web-stop" name="stop" interval="0" timeout="600s"/>)"));
}

TEST_F(RefusedStop, IsOneOfAGuestThatCanLeaveByMigration) {
  constraints = ban;
  EXPECT_EQ(refuse(), CallOutcome::ok);
  stop.call.values["on_migrate_fail"] = "shutdown";
  EXPECT_EQ(refuse(), CallOutcome::ok) << "no migration has failed";
  here = pending + recorded("last_failure_0", "migrate_to", 7, 1);
  EXPECT_EQ(refuse(), CallOutcome::refused);
}

TEST_F(RefusedStop, BelievesOnlyAProbeOfACopyOnASilentNode) {
  stop.silent = {"n2"};
  there = recorded("last_0", "start", 3, 0);
  EXPECT_EQ(refuse(), CallOutcome::ok);
  here = pending;
  EXPECT_EQ(refuse(), CallOutcome::refused);
}

TEST_F(RefusedStop, IsNoneThatIsNeededOrWouldGetTheNodeFenced) {
  const auto expect_none = [this](const char* why, auto& setting, const auto& value) {
    const auto before = std::exchange(setting, value);
    EXPECT_EQ(refuse(), CallOutcome::refused) << why;
    EXPECT_THAT(get("cib"), Not(HasSubstr(".xvm-"))) << why;
    setting = before;
  };
  expect_none("no quorum", quorum, false);
  expect_none("disabled", meta, "<nvpair id='web-r' name='target-role' value='Stopped'/>");
  expect_none("another domain", stop.call.values["domain"], "old");
  expect_none("failed by hand", here, pending + recorded("last_failure_0", "asyncmon", 7, 1));
  expect_none("record-pending=false", here, recorded("last_0", "start", 7, 0));
  expect_none("on-fail=fence", operations,
              "<operations><op id='s' name='stop' interval='0' on-fail='fence'/></operations>");
  constraints = ban;
  expect_none("it must leave, and cannot migrate", allow_migrate, false);
  script("systemctl", "echo stopping");
  EXPECT_EQ(refuse(), CallOutcome::refused) << "its host goes down";
}

TEST_F(RefusedStop, IsUnknownWherePacemakerDoesNotAnswer) {
  script("cibadmin", "exit 102");
  EXPECT_EQ(refuse(), CallOutcome::unknown);
}

}  // namespace
}  // namespace xvm::agent::pacemaker
