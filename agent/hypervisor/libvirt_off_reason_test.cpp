#include "agent/hypervisor/libvirt_off_reason.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <fstream>

namespace xvm::agent {
namespace {

class ReasonInTheLog : public testing::Test {
 protected:
  ~ReasonInTheLog() override { std::filesystem::remove_all(root); }

  void write(const std::string& path, const std::string& text, int hour) const {
    const std::filesystem::path file = root + path;
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << text;
    std::filesystem::last_write_time(file, midnight + std::chrono::hours(hour));
  }
  bool after(const std::string& log, int daemon_started = 2) const {
    write("/var/log/libvirt/qemu/web.log", log, 1);
    write("/run/libvirt/qemu/driver.pid", "7", daemon_started);
    return was_powered_off("web", root);
  }

  const std::string root = testing::TempDir() + "xvm-off-" + std::to_string(::getpid());
  const std::filesystem::file_time_type midnight = std::filesystem::file_time_type::clock::now();
  const std::string powered_off = "2025-01-01 10:00:00.000+0000: shutting down, reason=shutdown\n";
};

TEST_F(ReasonInTheLog, OutlivesTheDaemon) { EXPECT_TRUE(after(powered_off)); }

TEST_F(ReasonInTheLog, CountsForTheLastRunOnly) {
  EXPECT_FALSE(after(powered_off + "2025-01-01 11:00:00.000+0000: starting up libvirt\n"));
  EXPECT_FALSE(after(powered_off + "2025-01-01 11:00:00: shutting down, reason=destroyed\n"));
}

TEST_F(ReasonInTheLog, DoesNotContradictTheDaemonThatWroteIt) {
  EXPECT_FALSE(after(powered_off, 0));
}

TEST_F(ReasonInTheLog, MayBeMissing) {
  EXPECT_FALSE(was_powered_off("web", root));
  EXPECT_FALSE(after(""));
}

}  // namespace
}  // namespace xvm::agent
