// A start that does not come to its end, from end to end: the real control_xvm, and a pmfadm that
// hangs. SUNW.gds has killed its START, but the command goes on; then comes the STOP.
#include "agent/guest/control/testing/called_program.hpp"

#include <optional>

namespace xvm::agent {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class StartThatHangs : public CalledProgram {
 protected:
  void SetUp() override {
    configure();
    std::filesystem::create_directory(path_ + "/none");  // the cluster's commands
    script("none/pmfadm", "[ -e " + path_ + "/asked ] && exit 1; >" + path_ + "/asked\n" +
                              "while [ -e " + path_ + "/asked ]; do sleep 0.2; done");
    start_.emplace([this] {
      ::close(STDERR_FILENO);  // what it logs must not get into the lock, which it opens first
      return start() ? 0 : 1;
    });
    while (!std::filesystem::exists(path_ + "/asked")) ::usleep(1000);
  }

  bool start() const {
    ::execl(CONTROL_XVM, "control_xvm", "-R", "r", "-G", "g", "--node", "n1", "--config",
            (path_ + "/config").c_str(), "--etc", (path_ + "/etc").c_str(), "--state-folder",
            (path_ + "/state").c_str(), "--cluster-commands", (path_ + "/none").c_str(),
            "--start-timeout", "600", "start", nullptr);
    return false;
  }
  bool start_runs() { return ::waitpid(start_->pid(), nullptr, WNOHANG) == 0; }

  std::optional<Child> start_;
};

// The guest runs already: without the start the probe would say 0.
TEST_F(StartThatHangs, IsNotTakenForASuccessByTheProbe) {
  const Called probe = call({"probe"});
  EXPECT_EQ(probe.code, 1);
  EXPECT_THAT(probe.log, HasSubstr("failed: method-running (n1)"));
  EXPECT_TRUE(start_runs());
  start_->kill_and_wait();
  EXPECT_EQ(call({"probe"}).code, 1) << "a killed start has settled nothing";
}

TEST_F(StartThatHangs, IsEndedByAStopWhichThenStopsTheGuest) {
  const Called stop = call({"--stop-timeout", "20", "stop"});
  EXPECT_EQ(stop.code, 0);
  EXPECT_THAT(stop.log, AllOf(HasSubstr("the start that was still running here"),
                              HasSubstr("was killed by this stop"), HasSubstr("success: stopped")));
  EXPECT_FALSE(start_runs());
}

TEST_F(StartThatHangs, IsNotEndedByABoot) {
  const Called boot = call({"boot"});
  EXPECT_NE(boot.code, 0);
  EXPECT_THAT(boot.log, HasSubstr("another operation on this resource is running on this node"));
  EXPECT_TRUE(start_runs());
}

}  // namespace
}  // namespace xvm::agent
