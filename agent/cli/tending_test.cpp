#include "agent/cli/tending.hpp"

#include "agent/cli/testing/file_cluster.hpp"
#include "agent/pacemaker/guest_hold.hpp"
#include "agent/process/testing/command_folder.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using attendance::Hold;
using attendance::HoldPurpose;
using testing::HasSubstr;
using testing::Not;

class Tending : public CommandFolder {
 protected:
  static Deadline at_once() { return {}; }
  static Deadline patiently() { return std::chrono::steady_clock::now() + std::chrono::minutes(3); }

  void hold() const { EXPECT_EQ(pacemaker::take_hold({programs.cibadmin}, "web-rs"), ""); }
  Tended tend(const HoldErrand& errand = {}) const {
    return tend_hold("web-rs", errand, programs, patiently());
  }
  Marks marks() const { return read_marks(programs).value_or(Marks{}); }
  void wish() const { EXPECT_EQ(make_wish("web-rs", "n2", programs, at_once()).trouble, ""); }
  void stop_pacemaker_on_n1() const {
    cluster.run(R"(sed -i '/"fencing"/s/false/true/; /node_state id="1"/{s/"online"/"offline"/;)"
                R"(s/"member"/"down"/g}' cib)");
  }

  FileCluster cluster{path_};
  HostPrograms programs = cluster.programs();
};

TEST_F(Tending, RefreshesAFailedGuestBeforeItsHoldEnds) {
  const std::string before = cluster.configuration();
  hold();
  cluster.fail();
  EXPECT_THAT(cluster.run("./crm_mon -1"), HasSubstr("unmanaged"));
  EXPECT_FALSE(tend().remains);
  EXPECT_EQ(cluster.said(), "--refresh --resource web-rs --force\n");
  EXPECT_EQ(cluster.configuration(), before);
}

TEST_F(Tending, KeepsAHoldWhileAnActionRuns) {
  hold();
  cluster.begin_action();
  EXPECT_THAT(tend_hold("web-rs", {}, programs, at_once()).trouble, HasSubstr("still busy"));
  EXPECT_TRUE(marks().holds.contains("web-rs"));
}

TEST_F(Tending, GivesAnAdministratorsIsManagedBack) {
  cluster.set_managed("true");
  const std::string before = cluster.configuration();
  hold();
  EXPECT_THAT(cluster.run("./crm_mon -1"), HasSubstr("unmanaged"));
  EXPECT_FALSE(tend().remains);
  EXPECT_EQ(cluster.configuration(), before);
}

TEST_F(Tending, LeavesAGuestUnmanagedThatAnAdministratorWantsSoBeforeOrAfterTheHold) {
  for (const bool was_first : {true, false}) {
    cluster.set_managed(was_first ? "false" : "true");
    hold();
    if (!was_first) cluster.set_managed("false");
    EXPECT_EQ(tend().trouble, "");
    EXPECT_THAT(cluster.configuration(), HasSubstr(R"(name="is-managed" value="false")"));
  }
}

TEST_F(Tending, ChangesNothingAfterALookThatIsOutdated) {
  hold();
  pugi::xml_document cib;
  ASSERT_TRUE(cib.load_string(get("cib").c_str()));
  cluster.put_in_standby("n2");
  (void)pacemaker::change_hold({programs.cibadmin}, pacemaker::find_primitive(cib, "web-rs"),
                               Hold::none);
  EXPECT_TRUE(marks().holds.contains("web-rs"));
}

TEST_F(Tending, KeepsAGuestThatWouldMoveAfterACancellationUntilItsNodeIsGone) {
  hold();
  cluster.put_in_standby("n1");
  EXPECT_TRUE(tend({.purpose = HoldPurpose::cancel}).remains);
  EXPECT_TRUE(tend().remains);
  EXPECT_EQ(marks().holds["web-rs"], Hold::stay);
  stop_pacemaker_on_n1();
  cluster.run(R"(./cibadmin --delete --xpath '//node_state[@id="1"]/lrm')");
  EXPECT_FALSE(tend().remains);
}

TEST_F(Tending, GetsNoNodeFencedWherePacemakerWasStopped) {
  hold();
  stop_pacemaker_on_n1();
  EXPECT_TRUE(tend().remains);
  EXPECT_TRUE(tend({.observe = [](const std::string&) { return Seen::executing; }}).remains);
  EXPECT_FALSE(tend({.observe = [](const std::string&) { return Seen::defined; }}).remains);
  EXPECT_THAT(cluster.run("./crm_simulate -x cib -R"), Not(HasSubstr("Fence")));
}

TEST_F(Tending, TakesOverTheHoldOfAnEarlierVersion) {
  cluster.set_managed("false");
  EXPECT_TRUE(convert_hold("web-rs", programs));
  EXPECT_FALSE(tend().remains);
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("is-managed")));
}

TEST_F(Tending, RemovesAWishOnlyAfterItsMove) {
  wish();
  EXPECT_NE(tend_wish("web-rs", programs, at_once()).trouble, "");
  EXPECT_TRUE(marks().wishes.contains("web-rs"));
  cluster.run("./crm_resource --wait");
  EXPECT_EQ(tend_wish("web-rs", programs, at_once()).trouble, "");
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("cli-prefer")));
}

TEST_F(Tending, LeavesTheConstraintOfAnAdministratorsMove) {
  wish();
  cluster.run("./crm_resource -r web-rs --move --node n2 && ./crm_resource --wait");
  EXPECT_EQ(tend_wish("web-rs", programs, at_once()).trouble, "");
  EXPECT_THAT(cluster.configuration(), HasSubstr("cli-prefer"));
}

TEST_F(Tending, WishesInPlaceOfAnEarlierMoveAndBan) {
  cluster.run("./crm_resource -r web-rs --ban --node n2");
  cluster.run(
      R"(./cibadmin -C -o constraints -X '<rsc_location id="cli-prefer-web-rs" rsc="web-rs" )"
      R"(node="n1" score="INFINITY"/>')");
  wish();
  cluster.run("./crm_resource --wait");
  EXPECT_THAT(cluster.run("./crm_mon -1"), HasSubstr("Started n2"));
}

}  // namespace
}  // namespace xvm::agent
