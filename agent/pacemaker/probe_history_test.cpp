#include "agent/pacemaker/probe_history.hpp"

#include "agent/system/process/testing/command_folder.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace xvm::agent::pacemaker {

namespace {

// Pacemaker's own tools and scheduler, on a CIB in a file. A probe has found web on n1, and an
// address is ordered after it. ci/tests/pacemaker/settings_test.sh has the daemons.
class ProbedGuest : public CommandFolder {
 protected:
  ProbedGuest() {
    for (const char* tool : {"cibadmin", "crm_attribute", "crm_mon"})
      script(tool, fmt::format("CIB_file={} exec /usr/sbin/{} \"$@\"", at("cib"), tool));
    for (const char* tool : {"crm_simulate", "crm_diff"})
      script(tool, fmt::format("exec /usr/sbin/{} \"$@\"", tool));
    script("crm_resource", "echo \"$1\" >>" + at("said"));
  }

  std::string shell(const std::string& line) {
    const CommandRun end = run_command({.program = "/bin/sh",
                                        .words = {"-c", "cd " + path_ + " && " + line},
                                        .timeout_ms = 60'000});
    EXPECT_EQ(end.note, "") << line;
    return end.output;
  }
  // With the zero, our paths take it for a later Pacemaker, and the tools of 2.1.5 still accept it.
  void find_running(const std::string& features = "03.16.1", bool has_own_monitor = true) {
    const std::string monitor =
        "<operations><op id='check' name='monitor' interval='1s' timeout='30s'/></operations>";
    const auto probe = [](const char* id, const char* more) {
      return fmt::format(
          "<lrm_rsc_op id='web_{}' operation='monitor' operation_key='web_monitor_0' call-id='1' "
          "rc-code='0' op-status='0' interval='0' op-digest='{}' {} "
          "transition-key='1:1:7:00000000-0000-0000-0000-000000000000'/>",
          id, no_parameters, more);
    };
    const std::string restart =
        fmt::format("op-force-restart=' domain ' op-restart-digest='{}'", no_parameters);
    put("cib",
        fmt::format(
            "<cib crm_feature_set='{}' validate-with='pacemaker-3.0' epoch='1' num_updates='0' "
            "admin_epoch='0' have-quorum='1'>"
            "<configuration><crm_config><cluster_property_set id='options'>"
            "<nvpair id='fencing' name='stonith-enabled' value='false'/></cluster_property_set>"
            "</crm_config><nodes><node id='1' uname='n1'/></nodes><resources>"
            "<template id='guests' class='ocf' provider='ha-xvm' type='guest'>{}</template>"
            "<primitive id='web' template='guests'>{}</primitive>"
            "<primitive id='ip' class='ocf' provider='pacemaker' type='Dummy'/></resources>"
            "<constraints><rsc_order id='order' first='web' then='ip'/></constraints>"
            "</configuration><status><node_state id='1' uname='n1' in_ccm='true' crmd='online' "
            "join='member' expected='member'><lrm id='1'><lrm_resources>"
            "<lrm_resource id='web' class='ocf' provider='ha-xvm' type='guest'>{}{}</lrm_resource>"
            "</lrm_resources></lrm></node_state></status></cib>",
            features, has_own_monitor ? "" : monitor, has_own_monitor ? monitor : "",
            probe("last_failure_0", ""), probe("last_0", restart.c_str())),
        0600);
    happen();
  }
  void happen() { shell("./crm_simulate -QS -x cib -O next && mv next cib"); }
  void set(const std::string& words) { shell("CIB_file=cib /usr/sbin/crm_resource -r " + words); }
  std::string resources() { return crm.cib().query("resources").output; }
  std::string planned() { return crm.read().describe_actions(); }

  void becomes_a_start() {
    const std::string before = resources();
    ASSERT_TRUE(advance_probe_records(crm));
    ASSERT_TRUE(advance_probe_records(crm));
    EXPECT_EQ(planned(), "");
    ASSERT_THAT(shell("./crm_simulate -QR -x cib -G graph && cat graph"),
                testing::HasSubstr("clear_failcount"));
    const std::string marked = resources();
    EXPECT_TRUE(advance_probe_records(crm));
    EXPECT_EQ(resources(), marked) << "Pacemaker has not answered yet";
    happen();
    shell("./cibadmin --delete --xpath \"//*[@id='web_last_failure_0']\"");
    // The simulation leaves the fail count.
    ASSERT_TRUE(advance_probe_records(crm));
    ASSERT_TRUE(advance_probe_records(crm));
    EXPECT_EQ(planned(), "reload web");
    EXPECT_FALSE(crm.read().action_on("web")->shuts_down());
    happen();
    ASSERT_TRUE(advance_probe_records(crm));
    EXPECT_EQ(resources(), before);
    EXPECT_FALSE(advance_probe_records(crm));
  }

  static constexpr const char* no_parameters = "f2317cad3d54cec5d7d7aa7d0bf35cf8";
  CrmClient crm{path_};
};

TEST_F(ProbedGuest, IsReloadedOnceTheSecondRecordIsErased) {
  find_running("3.16.1");
  EXPECT_TRUE(advance_probe_records(crm));
  EXPECT_FALSE(advance_probe_records(crm));
  set("web -p heartbeat -v 60");
  EXPECT_EQ(planned(), "reload web");
}

TEST_F(ProbedGuest, GetsTheRecordOfAStartWhereNoneCanBeErased) {
  find_running();
  becomes_a_start();
}

TEST_F(ProbedGuest, GetsItAlsoWithTheMonitorOfATemplate) {
  find_running("03.16.1", false);
  becomes_a_start();
}

TEST_F(ProbedGuest, IsProbedAgainIfAnElectionComesBeforeItsReload) {
  find_running();
  set("ip --meta -p is-managed -v false");
  ASSERT_TRUE(advance_probe_records(crm) && advance_probe_records(crm));
  happen();
  shell("./cibadmin --delete-all --force --xpath \"//*[@id='web']/lrm_rsc_op[@interval=0]\"");
  ASSERT_TRUE(advance_probe_records(crm) && advance_probe_records(crm));
  EXPECT_EQ(get("said"), "--refresh\n");
}

TEST_F(ProbedGuest, IsProbedAgainIfItsTuningChangesWhileNothingDependsOnTheProbe) {
  find_running();
  set("web --meta -p is-managed -v false");
  put("said", "", 0600);
  EXPECT_FALSE(advance_probe_records(crm));
  set("web -p heartbeat -v 60");
  happen();
  EXPECT_FALSE(advance_probe_records(crm)) << "the address would be stopped";
  set("ip --meta -p is-managed -v false");
  prepare_end_of_hold(crm);
  EXPECT_EQ(get("said"), "--refresh\n--wait\n");
  set("web -p domain -v new");
  happen();
  EXPECT_FALSE(advance_probe_records(crm)) << "the restart would be lost";
}

}  // namespace

}  // namespace xvm::agent::pacemaker
