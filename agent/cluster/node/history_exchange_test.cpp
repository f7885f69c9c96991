#include "agent/cluster/node/history_exchange.hpp"

#include "agent/system/process/testing/command_folder.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

using HistoryExchange = CommandFolder;

TEST_F(HistoryExchange, GoesBothWaysAndEndsWhereNothingCanBeStored) {
  const HistoryLog here(path_ + "/here");
  const auto exchange_with = [&](const HistoryLog& there) {
    return exchange_history(here,
                            [&](const std::string& text) { return answer_exchange(there, text); });
  };
  const HistoryLog there(path_ + "/there");
  here.append({.at_ms = 1});
  there.append({.at_ms = 2});
  EXPECT_TRUE(exchange_with(there));
  EXPECT_EQ(here.read().size(), 2);
  EXPECT_EQ(here.read(), there.read());
  EXPECT_TRUE(exchange_with(HistoryLog(path_ + "/no/such/place")));
  EXPECT_FALSE(exchange_history(here, [](const std::string&) { return std::string("junk"); }));
}

}  // namespace
}  // namespace xvm::agent
