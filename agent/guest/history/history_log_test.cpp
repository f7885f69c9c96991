#include "agent/guest/history/history_log.hpp"

#include "agent/system/process/testing/command_folder.hpp"

#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

namespace xvm::agent {
namespace {

using testing::SizeIs;

class Logs : public CommandFolder {
 protected:
  static void note(const HistoryLog& log, std::uint64_t at_ms) {
    ASSERT_TRUE(log.append({.type = EventType::started, .at_ms = at_ms, .resource = "w\xfc\n"}));
  }
  static void send(const HistoryLog& from, const HistoryLog& to) {
    while (to.merge(from.lines_after(to.positions()))) {
    }
  }

  HistoryLog n1{path_ + "/n1"};
  HistoryLog n2{path_ + "/n2"};
  HistoryLog n3{path_ + "/n3"};
};

TEST_F(Logs, BecomeEqualAlsoThroughAThirdNode) {
  note(n1, 3);
  note(n2, 2);
  note(n1, 1);
  send(n1, n2);
  send(n2, n3);
  send(n3, n1);
  EXPECT_THAT(n3.read(), SizeIs(3));
  EXPECT_EQ(n1.read(), n3.read());
  EXPECT_FALSE(n3.merge(n1.lines_after({})));
  EXPECT_EQ(n3.read().front().at_ms, 1);
}

TEST_F(Logs, GoOnAfterATornLineAndPassOnWhatANewerVersionWrote) {
  note(n1, 1);
  std::ofstream(n1.directory() + "/" + n1.positions().begin()->first + ".log", std::ios::app)
      << "9999999999990 {\"type\":\"hibernated\",\"at_ms\":2,\"node\":\"n1\"}\n"
         "9999999999991 {\"type\":\"edited\",\"at_ms\":3,\"node\":\"n1\",\"colour\":1}\n"
         "9999999999992 {\"type\":\"sta";
  note(n1, 4);
  send(n1, n2);
  EXPECT_THAT(n2.read(), SizeIs(3));
  EXPECT_THAT(n2.lines_after({}).begin()->second, testing::HasSubstr("hibernated"));
}

TEST_F(Logs, DropTheOldestAndTakeNoPathForAName) {
  std::string lines;
  for (int i = 1; i <= 600; ++i) {
    lines +=
        fmt::format("{} {{\"type\":\"edited\",\"at_ms\":{},\"node\":\"{:9000}\"}}\n", i, i, "");
    if (i % 20 == 0) {
      EXPECT_TRUE(n1.merge({{"00000000000000ab", std::exchange(lines, {})}}));
    }
  }
  std::uintmax_t bytes = 0;
  for (const auto& file : std::filesystem::directory_iterator(n1.directory()))
    bytes += file.file_size();
  EXPECT_LE(bytes, 2 * HistoryLog::file_bytes);
  EXPECT_EQ(n1.positions().at("00000000000000ab"), "600");
  EXPECT_FALSE(n1.merge({{"../../0123456789", "1 {}\n"}}));
}

}  // namespace
}  // namespace xvm::agent
