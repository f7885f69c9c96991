#include "agent/hypervisor/migration_stream.hpp"

#include <gmock/gmock.h>
#include <libvirt/virterror.h>

namespace xvm::agent {
namespace {

MigrationOrder order_with_tls(std::optional<bool> is_used, std::uint32_t parallel = 0) {
  return {.tls = {is_used, "n2"}, .parallel = parallel};
}

TEST(MigrationStream, IsEncryptedIfBothNodesCanUnlessItIsSwitchedOff) {
  const StreamFacts lacking{.lack = "n2 has no certificate"};
  EXPECT_TRUE(choose_stream(order_with_tls({}), {}).is_encrypted);
  EXPECT_FALSE(choose_stream(order_with_tls(false), {}).is_encrypted);
  EXPECT_TRUE(choose_stream(order_with_tls(true), lacking).is_encrypted);
  const MigrationStream clear = choose_stream(order_with_tls({}), lacking);
  EXPECT_FALSE(clear.is_encrypted);
  EXPECT_EQ(clear.parallel, 0U);
  EXPECT_THAT(clear.remarks, testing::ElementsAre("without encryption: n2 has no certificate"));
}

TEST(MigrationStream, HasANumberOfConnectionsThatQemuSurvives) {
  struct Row {
    bool tls;
    std::uint32_t wanted;
    std::uint64_t qemu;
    std::uint64_t memory_mib;
    std::uint32_t used;
  };
  for (const Row& row : {Row{true, 0, 10'000'000, 1'024, 2}, Row{true, 0, 10'000'000, 4'096, 8},
                         Row{true, 1, 10'000'000, 4'096, 2}, Row{true, 16, 9'000'000, 512, 16},
                         Row{true, 0, 7'002'000, 4'096, 2}, Row{true, 8, 8'002'000, 4'096, 2},
                         Row{true, 8, 0, 4'096, 2}, Row{false, 8, 7'002'000, 4'096, 2},
                         Row{false, 0, 10'000'000, 4'096, 8}, Row{false, 0, 10'000'000, 1'024, 0},
                         Row{false, 0, 8'002'000, 4'096, 0}}) {
    EXPECT_EQ(
        choose_stream(order_with_tls(row.tls, row.wanted), {row.qemu, row.memory_mib}).parallel,
        row.used)
        << row.tls << " " << row.wanted << " " << row.qemu << " " << row.memory_mib;
  }
}

TEST(MigrationStream, InClearKeepsOneConnectionForCompressionAndRdma) {
  MigrationOrder order = order_with_tls(false);
  order.compress = true;
  EXPECT_EQ(choose_stream(order, {10'000'000, 4'096}).parallel, 0U);
  order.compress = false;
  order.migrate_uri = "rdma://n2";
  EXPECT_EQ(choose_stream(order, {10'000'000, 4'096}).parallel, 0U);
}

TEST(MigrationStream, OfALargePostCopyIsNotEncryptedByAQemuThatWouldCrash) {
  const StreamFacts large{10'000'000, 65'536};
  MigrationOrder order = order_with_tls({});
  order.post_copy = PostCopy::begin;
  EXPECT_FALSE(choose_stream(order, large).is_encrypted);
  EXPECT_TRUE(choose_stream(order, {10'001'000, 65'536}).is_encrypted);
  EXPECT_TRUE(choose_stream(order, {7'002'000, 4'096}).is_encrypted);
  EXPECT_EQ(choose_stream(order, {7'002'000, 4'096}).parallel, 0U);
  order.tls.is_used = true;
  EXPECT_NE(choose_stream(order, large).refusal, "");
  order.post_copy = PostCopy::resume;
  EXPECT_EQ(choose_stream(order, large).refusal, "");
}

TEST(MigrationStream, ExpectsTheNameOfTheNodeOnAMigrationNetworkAndThenTheOtherOnce) {
  MigrationOrder order = order_with_tls({});
  order.migrate_uri = "tcp://n2-migrate";
  MigrationStream stream = choose_stream(order, {});
  EXPECT_EQ(stream.certified_name, "n2");
  const std::string mismatch = "Certificate does not match the hostname n2";
  EXPECT_TRUE(adapt_stream(stream, order, VIR_ERR_OPERATION_FAILED, mismatch));
  EXPECT_EQ(stream.certified_name, "");
  EXPECT_FALSE(adapt_stream(stream, order, VIR_ERR_OPERATION_FAILED, mismatch));
  EXPECT_TRUE(stream.is_encrypted);
}

TEST(MigrationStream, LosesItsEncryptionOnlyToANodeThatCannotLoadItsFiles) {
  const std::string expired = "unable to execute QEMU command 'object-add': it has expired";
  const MigrationOrder order = order_with_tls({});
  MigrationStream stream = choose_stream(order, {});
  EXPECT_FALSE(adapt_stream(stream, order, VIR_ERR_OPERATION_FAILED, "TLS handshake failed"));
  EXPECT_FALSE(adapt_stream(stream, order, VIR_ERR_OPERATION_UNSUPPORTED, "no parallel"));
  EXPECT_FALSE(adapt_stream(stream, order_with_tls(true), VIR_ERR_INTERNAL_ERROR, expired));
  EXPECT_TRUE(stream.is_encrypted);
  EXPECT_EQ(stream.parallel, 2U);
  EXPECT_TRUE(adapt_stream(stream, order, VIR_ERR_INTERNAL_ERROR, expired));
  EXPECT_FALSE(stream.is_encrypted);
}

TEST(MigrationStream, GivesUpCompressionAndThenParallelConnections) {
  const MigrationOrder order{.parallel = 2, .compress = true};
  MigrationStream stream = choose_stream(order, {});
  EXPECT_TRUE(adapt_stream(stream, order, VIR_ERR_INVALID_ARG, "zstd"));
  EXPECT_TRUE(!stream.is_compressed && stream.parallel == 2);
  EXPECT_TRUE(adapt_stream(stream, order, VIR_ERR_INVALID_ARG, "parallel"));
  EXPECT_EQ(stream.parallel, 0U);
  EXPECT_FALSE(adapt_stream(stream, order, VIR_ERR_INVALID_ARG, "other"));
}

}  // namespace
}  // namespace xvm::agent
