#include "ci/tests/replay/staged_jobs.hpp"

#include <gtest/gtest.h>

#include <cstdio>
#include <fstream>

namespace xvm::lab {
namespace {

const StageLine ended{.moment = Moment::end,
                      .node = "n1",
                      .domain = "web",
                      .work = sim::Work::stop,
                      .pid = 47,
                      .result = Result::success,
                      .reason = Reason::none};

TEST(Journal, ReadsBackWhatWasWritten) {
  StageLine held{.moment = Moment::held, .node = "n2", .domain = "web", .pid = 5, .number = 3};
  held.call.asked = sim::Asked::act;
  held.call.detail = 2;
  const auto read = entry_of(line_of(held));
  ASSERT_TRUE(read);
  EXPECT_EQ(read->call, held.call);
  EXPECT_EQ(read->number, 3u);
  EXPECT_EQ(entry_of(line_of(ended))->result, Result::success);
}

TEST(Journal, RefusesHalfALine) {
  const std::string line = line_of(ended);
  EXPECT_FALSE(entry_of(line.substr(0, line.find("success"))));
}

TEST(Journal, GivesEachLineOnceAndNoneBeforeItIsWhole) {
  const std::string file = ::testing::TempDir() + "journal-of-one-test";
  std::remove(file.c_str());
  JournalReader reader(file);
  append(file, ended);
  EXPECT_EQ(reader.news().size(), 1u);
  EXPECT_TRUE(reader.news().empty());
  const std::string line = line_of(ended);
  std::ofstream(file, std::ios::app) << line.substr(0, 10);
  EXPECT_TRUE(reader.news().empty());
  std::ofstream(file, std::ios::app) << line.substr(10);
  EXPECT_EQ(reader.news().size(), 1u);
  std::remove(file.c_str());
}

}  // namespace

}  // namespace xvm::lab
