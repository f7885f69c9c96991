#include "agent/command/check/tls_review.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

auto is_tls_finding(Severity severity, const std::string& text) {
  return testing::AllOf(testing::Field(&CheckFinding::severity, severity),
                        testing::Field(&CheckFinding::text, testing::HasSubstr(text)));
}

TEST(TlsReview, ComparesTheListWithTheCluster) {
  const std::vector<std::string> nodes{"n1", "n2"};
  EXPECT_THAT(review_admission("n1", {}, nodes, nodes), testing::IsEmpty());
  EXPECT_THAT(
      review_admission("n1", {.admitted_nodes = {"n1", "n3"}}, nodes, nodes),
      testing::ElementsAre(is_tls_finding(Severity::warning, "not admit the certificate of n2"),
                           is_tls_finding(Severity::warning, "n3, which is not a node")));
}

TEST(TlsReview, NamesAGuestThatWouldMigrateInClear) {
  InquiredGuest web{.nodes = {{"n1", "qemu:///system", true}, {"n2", "qemu://n2/system"}}};
  web.guest.home = "n1";
  web.config.failover = FailoverType::migrate_live;
  const auto on = [&](std::size_t node, const std::string& lack) {
    return review_encryption(web, web.nodes[node], lack, 0);
  };
  using testing::ElementsAre;
  EXPECT_THAT(on(0, ""), testing::IsEmpty());
  EXPECT_THAT(on(1, "n2 lacks"),
              ElementsAre(is_tls_finding(Severity::note, "unencrypted: n2 lacks")));
  web.config.migration.tls = true;
  EXPECT_THAT(on(1, "n2 lacks"), ElementsAre(testing::Field(&CheckFinding::bars_migration, true)));
  web.config.migration.tls = false;
  EXPECT_THAT(on(0, ""), ElementsAre(is_tls_finding(Severity::note, "migrate_tls is false")));
  web.definition =
      "<domain><uuid>4dea22b3-1d52-d8f3-2516-782e98ab3fa0</uuid><devices><tpm>"
      "<backend type='emulator' version='2.0'/></tpm></devices></domain>";
  EXPECT_THAT(on(0, ""), ElementsAre(is_tls_finding(Severity::warning, "TPM state")));
  web.config.failover = FailoverType::normal;
  EXPECT_THAT(on(0, "n1 lacks"), testing::IsEmpty());
}

}  // namespace
}  // namespace xvm::agent
