#include "agent/cluster/rehearsal/network_trial.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

TEST(NetworkRound, EndsWhenThePeersHaveHeardEachOtherOnTheSameNetwork) {
  NetworkRound n1({"br0", true, {"n11"}}, "n1");
  NetworkRound n11({"br0", true, {"n1"}}, "n11");
  n1.take(NetworkRound({"br1", true, {"n1"}}, "n11").frame("source"));
  n1.take(n1.frame("source"));
  EXPECT_EQ(n1.trials().at(0).failure, "no broadcast from n11 arrived on n1");
  n1.take(n11.frame("source"));
  EXPECT_EQ(n1.trials().at(0).failure, "");
  EXPECT_FALSE(n1.is_complete());
  n11.take(n1.frame("source"));
  EXPECT_TRUE(n11.is_complete());
}

TEST(NetworkRound, SendsAValidIpHeader) {
  const std::string frame = NetworkRound({"br0", true, {"n2"}}, "n1").frame("source");
  const auto word_at = [&frame](std::size_t at) {
    return static_cast<unsigned char>(frame.at(at)) * 256U +
           static_cast<unsigned char>(frame.at(at + 1));
  };
  unsigned sum = 0;
  for (std::size_t at = 14; at < 34; at += 2) sum += word_at(at);
  EXPECT_EQ(sum % 0xffff, 0U);
  EXPECT_EQ(word_at(16), frame.size() - 14);
}

}  // namespace
}  // namespace xvm::agent
