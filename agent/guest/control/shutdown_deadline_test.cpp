#include "agent/guest/control/shutdown_deadline.hpp"

#include "agent/system/process/testing/command_folder.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <chrono>

namespace xvm::agent {
namespace {

class ShutdownDeadline : public CommandFolder {
 protected:
  // A test may run in the first minutes after a boot, so no unit has been stopping for long.
  void stopping(const std::string& unit, int age_s, const std::string& more) {
    const auto then = std::chrono::steady_clock::now().time_since_epoch() -  //
                      std::chrono::seconds(age_s);
    units += fmt::format(
        "Id={0}\nActiveExitTimestampMonotonic={1}\nStateChangeTimestampMonotonic={1}\n{2}\n\n",
        unit, then / std::chrono::microseconds(1), more);
  }
  void pacemaker_stopping(int age_s, const std::string& timeout, const char* step = "stop") {
    stopping(
        "pacemaker.service", age_s,
        fmt::format("ActiveState=deactivating\nSubState={}\nTimeoutStopUSec={}", step, timeout));
  }
  std::optional<node::HostShutdown> read(const std::string& jobs) {
    put("list-jobs", jobs, 0600);
    put("show", units, 0600);
    CrmClient crm;
    crm.directory = path_;
    return read_host_shutdown(script("systemctl", "cat " + path_ + "/$1"), crm);
  }
  std::optional<node::HostShutdown> read_during(const std::string& target, const char* timeout) {
    units += fmt::format("Id={}\nActiveState=inactive\nJobTimeoutUSec={}\n", target, timeout);
    return read("7 pacemaker.service stop running\n9 " + target + " start waiting\n");
  }
  static std::int64_t whole_s(const std::optional<node::HostShutdown>& shutdown) {
    return shutdown ? shutdown->whole_s() : -1;
  }

  std::string units;
};

TEST_F(ShutdownDeadline, IsNoneWhileNothingStopsOrSystemdIsAbsent) {
  EXPECT_FALSE(read(""));
  EXPECT_FALSE(read("3 pacemaker.service start running\n4 cron.service stop running\n"));
  EXPECT_FALSE(read_host_shutdown(at("absent")));
}

TEST_F(ShutdownDeadline, CountsFromTheCommandAndNotFromPacemakersTurn) {
  stopping("timers.target", 20, "ActiveState=inactive");
  pacemaker_stopping(5, "30min");
  const auto shutdown = read_during("poweroff.target", "1min 30.500000s");
  EXPECT_EQ(whole_s(shutdown), 90);
  EXPECT_GE(shutdown.value_or(node::HostShutdown{}).elapsed_s, 20);
  EXPECT_TRUE(shutdown.value_or(node::HostShutdown{}).host_goes_down);
}

TEST_F(ShutdownDeadline, IgnoresATargetThatWasStoppedLongBefore) {
  stopping("timers.target", 25, "ActiveState=inactive");
  stopping("multi-user.target", 1, "ActiveState=inactive");
  EXPECT_GT(read_during("reboot.target", "20s").value_or(node::HostShutdown{0, 0}).left_s, 10);
}

TEST_F(ShutdownDeadline, OfAHaltIsThatOfPacemakersUnit) {
  pacemaker_stopping(5, "1h 30min");
  EXPECT_EQ(whole_s(read_during("halt.target", "infinity")), 5'400);
}

TEST_F(ShutdownDeadline, IsShortenedByPacemakersEscalationOnceItWasSignalled) {
  script("cibadmin",
         "echo \"<configuration><crm_config><cluster_property_set id='o'><nvpair id='e' "
         "name='shutdown-escalation' value='4min'/></cluster_property_set></crm_config>"
         "</configuration>\"");
  pacemaker_stopping(5, "30min", "stop-sigterm");
  const auto shutdown = read("7 pacemaker.service restart running\n");
  EXPECT_NEAR(static_cast<double>(whole_s(shutdown)), 240, 1);
  EXPECT_FALSE(shutdown.value_or(node::HostShutdown{.host_goes_down = true}).host_goes_down);
}

}  // namespace
}  // namespace xvm::agent
