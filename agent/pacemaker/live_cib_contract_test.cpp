// The installed follower against Pacemaker itself, with XVM_REAL_CIB=1 on an idle node of the lab.
#include "agent/pacemaker/live_cib.hpp"

#include "agent/pacemaker/cib_edit.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <unistd.h>

#include <cstdlib>
#include <sstream>

namespace xvm::agent {
namespace {

using namespace std::chrono_literals;

class RealCib : public testing::Test {
 protected:
  void SetUp() override {
    if (std::getenv("XVM_REAL_CIB") == nullptr) GTEST_SKIP() << "it needs a node of the lab";
    ASSERT_TRUE(is_read_again());
  }

  static void shell(const std::string& line) {
    const CommandRun run = run_command({.program = "/bin/sh",
                                        .words = {"-ec", line},
                                        .timeout_ms = 300'000,
                                        .environment = own_environment()});
    EXPECT_EQ(run.note, "") << line;
  }
  static void set(const std::string& value, const std::string& options = {}) {
    shell(fmt::format("crm_attribute --name live-test --update {} {}", value, options));
  }
  static void signal_follower(const char* signal) {
    shell(fmt::format("pkill -{} --parent {} --full '^xvm follow-cib'", signal, ::getpid()));
  }
  static std::string normalized(const std::string& text) {
    pugi::xml_document document;
    (void)document.load_string(text.c_str());
    // No diff has these, and nothing of ours reads them.
    for (const char* name : {"cib-last-written", "update-origin", "update-client", "update-user"})
      document.child("cib").remove_attribute(name);
    std::ostringstream printed;
    document.print(printed);
    return printed.str();
  }
  // A new one each time, so that it changes the CIB.
  static std::string fresh() {
    return fmt::format("v{}", CibWatch::Clock::now().time_since_epoch().count());
  }

  bool sees(const std::string& value) const {
    return live.cib().has(fmt::format("//nvpair[@name='live-test'][@value='{}']", value));
  }
  CibWatch::End await(CibPart part, std::chrono::seconds time) {
    return watch.await(part, CibWatch::Clock::now() + time);
  }
  bool is_read_again() {
    for (int s = 0; s < 180 && !live.cib().query().succeeded(); ++s) ::sleep(1);
    return watch.has_new_configuration() && live.cib().query().succeeded();
  }

  const CrmClient tools{};
  // It has no cibadmin to turn to.
  const CrmClient live{"/nonexistent", 60'000, std::make_shared<LiveCib>("/opt/SUNWscxvm/bin/xvm")};
  CibWatch watch{live, 1h};
};

TEST_F(RealCib, ReadsWhatCibadminReads) {
  set("'a<b&\"c\" büro'");
  for (const char* scope : {"configuration", "crm_config", "resources", "nodes"}) {
    const std::string expected = normalized(tools.cib().query(scope).output);
    EXPECT_NE(expected, "");
    EXPECT_EQ(normalized(live.cib().query(scope).output), expected);
  }
  EXPECT_TRUE(live.cib().has(quorate_cib));
  shell("crm_attribute --name live-test --delete");
}

TEST_F(RealCib, KeepsUpWithActions) {
  shell(
      "cibadmin --create --scope resources --xml-text \"<primitive id='live-dummy' class='ocf' "
      "provider='pacemaker' type='Dummy'/>\"; crm_resource --wait");
  for (const char* role : {"Stopped", "Started", "Stopped"}) {
    shell(fmt::format("crm_resource -r live-dummy --meta -p target-role -v {}", role));
    ASSERT_TRUE(live.cib().query().succeeded());
    shell("crm_resource --wait");
    EXPECT_EQ(normalized(live.cib().query().output), normalized(tools.cib().query().output));
  }
  const auto stops = [&] {
    pugi::xml_document cib;
    (void)cib.load_string(live.cib().query().output.c_str());
    return cib.select_nodes("//lrm_resource[@id='live-dummy']/*[@operation='stop']").size();
  };
  EXPECT_EQ(stops(), 1U);
  EXPECT_EQ((CrmClient{tools.directory, 60'000, live.live}.refresh("live-dummy").note), "");
  EXPECT_EQ(stops(), 0U) << "a refresh ends when the old history is gone";
  shell(
      "crm_resource --wait; crm_resource -r live-dummy -t primitive --delete; crm_resource --wait");
}

TEST_F(RealCib, IsNotReadAgainWhileNothingChanges) {
  shell("crm_resource --wait");
  while (await(CibPart::whole, 8s) != CibWatch::End::deadline) {
  }
  const CibReading first = live.live->read(CibWatch::Clock::now() + 60s);
  ASSERT_NE(first.copy, nullptr);
  EXPECT_EQ(live.live->read(CibWatch::Clock::now() + 60s).copy, first.copy);
}

TEST_F(RealCib, ShowsEachCommitAtOnceAndKeepsItConditional) {
  set(fresh());
  const auto with_value = [](const std::string& text, const std::string& value) {
    pugi::xml_document cib;
    (void)pacemaker::load_cib(cib, text);
    cib.select_node("//crm_config//nvpair[@name='live-test']").node().attribute("value") =
        value.c_str();
    return pacemaker::next_epoch(cib);
  };
  for (int round = 0; round < 10; ++round) {
    const std::string present = live.cib().query().output;
    const std::string value = fresh();
    EXPECT_EQ(tools.commit(present, with_value(present, value)), "");
    EXPECT_TRUE(sees(value));
    EXPECT_NE(tools.commit(present, with_value(present, fresh())), "");
    EXPECT_TRUE(sees(value));
  }
}

TEST_F(RealCib, AnnouncesEachPartToThoseWhoWaitForIt) {
  CibWatch whole(live, 1h);
  (void)whole.has_new_configuration();
  const std::string value = fresh();
  set(value, "--lifetime reboot --node n1");
  EXPECT_EQ(whole.await(CibPart::whole, CibWatch::Clock::now() + 60s), CibWatch::End::change);
  EXPECT_EQ(await(CibPart::configuration, 2s), CibWatch::End::deadline);
  set(fresh());
  EXPECT_EQ(await(CibPart::configuration, 60s), CibWatch::End::change);
}

TEST_F(RealCib, FindsAChangeWithoutANotification) {
  const std::string value = fresh();
  set(value, "--inhibit-policy-engine");
  EXPECT_FALSE(watch.has_new_configuration());
  EXPECT_TRUE(sees(value));
  EXPECT_TRUE(watch.has_new_configuration());
}

TEST_F(RealCib, FollowsAReplacement) {
  const std::string before = fresh();
  set(before);
  ASSERT_TRUE(sees(before));
  (void)watch.has_new_configuration();
  shell(fmt::format("cibadmin --query | sed s/{0}/{0}r/ | cibadmin --replace --xml-pipe", before));
  EXPECT_EQ(await(CibPart::configuration, 60s), CibWatch::End::change);
  EXPECT_TRUE(sees(before + "r"));
}

TEST_F(RealCib, IsUnknownWhileTheFollowerHangs) {
  signal_follower("STOP");
  const std::string value = fresh();
  set(value);
  EXPECT_EQ(live.within(1'000).cib().query().end, CommandEnd::timed_out);
  ASSERT_TRUE(is_read_again());
  EXPECT_TRUE(sees(value));
}

// These need the daemon on this node.
using RealCibDaemon = RealCib;

TEST_F(RealCibDaemon, IsUnknownWhileItHangs) {
  shell("kill -STOP $(pidof pacemaker-based)");
  const CommandRun hung = live.within(1'000).cib().query();
  ::sleep(3);
  const CommandRun connecting = live.within(1'000).cib().query();
  shell("kill -CONT $(pidof pacemaker-based)");
  EXPECT_EQ(hung.end, CommandEnd::timed_out);
  EXPECT_EQ(hung.output + connecting.output, "");
  EXPECT_TRUE(is_read_again());
}

TEST_F(RealCibDaemon, IsReadAnewAfterItsRestart) {
  shell("kill -KILL $(pidof pacemaker-based)");
  EXPECT_EQ(await(CibPart::configuration, 60s), CibWatch::End::change);
  ASSERT_TRUE(is_read_again());
  shell("until crm_mon -1 | grep -F 'Online: [ n1 n2 ]'; do sleep 2; done; crm_resource --wait");
  ASSERT_TRUE(live.cib().query().succeeded());
  (void)watch.has_new_configuration();
  const std::string value = fresh();
  set(value);
  EXPECT_EQ(await(CibPart::configuration, 60s), CibWatch::End::change);
  EXPECT_TRUE(sees(value));
}

}  // namespace
}  // namespace xvm::agent
