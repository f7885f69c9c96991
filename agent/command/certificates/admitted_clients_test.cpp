#include "agent/command/certificates/admitted_clients.hpp"

#include <gmock/gmock.h>

namespace xvm::agent::certificates {
namespace {

using testing::HasSubstr;

TEST(AdmittedClients, OfTheAdministratorStayAndSoDoesTheRestOfTheFile) {
  const Request request{.node = "n1", .members = {{"n2", "CN=n2"}}};
  const AdmissionPlan first = plan_admission(
      "#tls_allowed_dn_list = [\"DN1\"]\na = 1; tls_allowed_dn_list = ['CN=\"me\"'] # ours\nb = 2",
      request, "CN=n1");
  EXPECT_TRUE(first.needs_restart);
  EXPECT_THAT(first.configuration,
              testing::AllOf(HasSubstr("a = 1;"), HasSubstr("] # ours\nb = 2")));
  EXPECT_EQ(read_admitted(first.configuration).patterns,
            (std::vector<std::string>{"CN=\"me\"", "CN=n1", "CN=n2"}));
  const AdmissionPlan again = plan_admission(first.configuration, request, "CN=n1");
  EXPECT_FALSE(again.needs_restart);
  EXPECT_EQ(again.configuration, first.configuration);
}

TEST(AdmittedClients, FollowARenewalWithAnotherSubject) {
  const std::string old =
      plan_admission("", {.node = "n1", .members = {{"n2", "CN=old"}}}, "CN=n1").configuration;
  const AdmittedClients now = read_admitted(
      plan_admission(old, {.node = "n1", .members = {{"n2", "CN=new"}}}, "CN=n1").configuration);
  EXPECT_TRUE(now.admits("CN=new"));
  EXPECT_FALSE(now.admits("CN=old"));
}

TEST(AdmittedClients, OfAWildcardCertificateAreNotAllHosts) {
  const AdmittedClients admitted =
      read_admitted(plan_admission("", {.node = "n1"}, "CN=*.example.org").configuration);
  EXPECT_TRUE(admitted.admits("CN=*.example.org"));
  EXPECT_FALSE(admitted.admits("CN=laptop.example.org"));
}

TEST(AdmittedClients, IncludeANodeThatCouldNotBeAsked) {
  const AdmissionPlan plan = plan_admission("", {.node = "n1.corp", .members = {{"n3.corp"}}},
                                            "O=n1 Inc,CN=N1.example.org");
  EXPECT_TRUE(read_admitted(plan.configuration).admits("O=n1 Inc,CN=n3.example.org"));
  EXPECT_THAT(plan.warnings, testing::ElementsAre(HasSubstr("n3.corp was not asked")));
}

}  // namespace
}  // namespace xvm::agent::certificates
