#include "agent/cluster/ocf/guest_attribute.hpp"
#include "agent/system/process/command_run.hpp"
#include "agent/system/process/testing/command_folder.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <utime.h>

#include <cstdlib>
#include <filesystem>

namespace xvm::agent::pacemaker {

namespace {

using testing::HasSubstr;

TEST(Utilization, IsReadInTheUnitsThatLibvirtWrites) {
  const auto of = [](const char* memory) {
    return utilization_of("<domain><vcpu placement='static'>4</vcpu>" + std::string(memory) +
                          "</domain>");
  };
  EXPECT_EQ(of("<memory unit='KiB'>2097152</memory>"), (Utilization{4, 2048}));
  EXPECT_EQ(of("<memory unit='GiB'>3</memory>"), (Utilization{4, 3072}));
  EXPECT_EQ(of("<memory>1048576</memory>"), (Utilization{4, 1024}));
  EXPECT_EQ(utilization_of("no XML"), Utilization{});
}

// Pacemaker's own crm_resource, on a cluster's configuration in a file.
TEST(Utilization, IsWrittenIntoTheResource) {
  const std::string file = testing::TempDir() + "utilization.xml";
  std::filesystem::copy_file(XVM_SOURCE_DIR "/agent/cluster/ocf/recorded/four_nodes.xml", file,
                             std::filesystem::copy_options::overwrite_existing);
  ::setenv("CIB_file", file.c_str(), 1);
  EXPECT_EQ(write_utilization("vm1", {2, 512}, {}), "");
  const CommandRun asked =
      run_command({.program = "/usr/sbin/crm_resource",
                   .words = {"--resource", "vm1", "--utilization", "--get-parameter", "hv_memory"},
                   .environment = own_environment()});
  EXPECT_EQ(asked.output, "512\n");
  EXPECT_THAT(write_utilization("no-such", {2, 512}, {}), HasSubstr("cannot set the utilization"));
  ::unsetenv("CIB_file");
}

constexpr NodeId n1{0};
constexpr NodeId n2{1};

CallResult ended(Result result, Reason reason, Observation here = {}) {
  CallResult r;
  r.finish = {result, reason, NodeId::none};
  r.nodes = {"n1", "n2"};
  r.here = here;
  return r;
}

TEST(GuestTrouble, SaysWhyAGuestIsPaused) {
  const auto of = [](PauseReason why) {
    return guest_trouble(ended(Result::degraded, Reason::healthy_paused,
                               {.activity = Activity::paused, .pause = why, .defined = true}),
                         Method::probe);
  };
  EXPECT_EQ(of(PauseReason::io_error), "paused by an I/O error");
  EXPECT_EQ(of(PauseReason::user), "paused by a user or a program");
  EXPECT_EQ(of(PauseReason::other), "paused");
}

TEST(GuestTrouble, IsNoneOfAGuestThatIsWellOrNotHere) {
  const Observation runs{.activity = Activity::running, .defined = true};
  EXPECT_EQ(guest_trouble(ended(Result::success, Reason::healthy, runs), Method::probe), "");
  EXPECT_EQ(guest_trouble(ended(Result::not_running, Reason::absent_here), Method::probe), "");
  // Whatever was seen of it last: a stop that ended well leaves nothing here.
  EXPECT_EQ(guest_trouble(ended(Result::success, Reason::stopped, runs), Method::stop), "");
}

TEST(GuestTrouble, TellsOfAMigrationThatIsNotSettled) {
  CallResult r = ended(Result::success, Reason::healthy, {.activity = Activity::running});
  r.claim = {.epoch = 3, .state = ClaimState::moving, .owner = n1, .other = n2};
  EXPECT_EQ(guest_trouble(r, Method::probe), "a migration between n1 and n2 is unresolved");
  EXPECT_EQ(guest_trouble(r, Method::take_over), "");
}

TEST(GuestTrouble, LeavesFailuresToPacemaker) {
  EXPECT_EQ(guest_trouble(ended(Result::unhealthy, Reason::guest_crashed), Method::probe),
            std::nullopt);
  EXPECT_EQ(guest_trouble(ended(Result::failed, Reason::still_active), Method::stop), std::nullopt);
  CallResult never_begun;
  never_begun.errors = {"another method runs"};
  EXPECT_EQ(guest_trouble(never_begun, Method::probe), std::nullopt);
}

class GuestAttribute : public CommandFolder {
 protected:
  GuestAttribute() : folder_(path_, "web") { folder_.create(); }

  std::string show(const std::string& trouble, bool anew = false) {
    return show_attribute(folder_, "web", trouble,
                          {.anew = anew, .bound_ms = 5'000, .program = at("attrd_updater")});
  }
  // What was asked of the cluster, and is forgotten.
  std::string asked() {
    const std::string text = get("asked");
    put("asked", "", 0600);
    return text;
  }
  void cluster_ends_with(int code) {
    script("attrd_updater", "echo \"$@\" >>" + at("asked") + "\nexit " + std::to_string(code));
  }

  LocalFolder folder_;
};

TEST_F(GuestAttribute, IsWrittenOnceAndRemovedOnce) {
  cluster_ends_with(0);
  EXPECT_EQ(show(""), "");
  EXPECT_EQ(asked(), "");
  EXPECT_EQ(show("paused by an I/O error"), "");
  EXPECT_EQ(asked(), "--name xvm-web --update paused by an I/O error\n");
  EXPECT_EQ(show("paused by an I/O error"), "");
  EXPECT_EQ(asked(), "");
  EXPECT_EQ(show("paused"), "");
  EXPECT_EQ(asked(), "--name xvm-web --update paused\n");
  EXPECT_EQ(show(""), "");
  EXPECT_EQ(asked(), "--name xvm-web --delete\n");
  EXPECT_EQ(show(""), "");
  EXPECT_EQ(asked(), "");
}

TEST_F(GuestAttribute, IsWrittenAnewForAClusterThatForgotIt) {
  cluster_ends_with(0);
  show("paused");
  asked();
  show("paused", true);
  EXPECT_EQ(asked(), "--name xvm-web --update paused\n");
  show("", true);
  asked();
  show("", true);
  EXPECT_EQ(asked(), "");
}

TEST_F(GuestAttribute, IsTriedAgainAfterAMinute) {
  cluster_ends_with(1);
  EXPECT_THAT(show("paused"), testing::HasSubstr("cannot set node attribute xvm-web"));
  EXPECT_EQ(show("paused"), "");
  EXPECT_EQ(asked(), "--name xvm-web --update paused\n");
  // Something new is told at once.
  EXPECT_NE(show("paused after a crash"), "");
  asked();
  const std::time_t old = std::time(nullptr) - 61;
  const struct utimbuf times { old, old };
  ASSERT_EQ(::utime((folder_.path() + "/attribute").c_str(), &times), 0);
  cluster_ends_with(0);
  EXPECT_EQ(show("paused after a crash"), "");
  EXPECT_EQ(asked(), "--name xvm-web --update paused after a crash\n");
}

TEST_F(GuestAttribute, EndsACommandThatHangs) {
  script("attrd_updater", "exec sleep 30");
  const TimeTaken taken;
  EXPECT_NE(
      show_attribute(folder_, "web", "paused", {.bound_ms = 100, .program = at("attrd_updater")}),
      "");
  EXPECT_LT(taken.ms(), 10'000);
}

}  // namespace

}  // namespace xvm::agent::pacemaker
