#include "agent/guest/inspection/inspection.hpp"
#include "agent/guest/inspection/testing/inspection.hpp"
#include "agent/hypervisor/testing/mock_hypervisor.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {

namespace {

using testing::_;
using testing::Field;
using testing::Return;
using testing::StrictMock;

// Strict: a question that a test does not expect fails it.
class Question : public testing::Test {
 protected:
  Resolved resolved(CallOutcome outcome) { return {outcome, {"u", "web1"}, "because"}; }
  PolicyAnswer policy_of_u() {
    PolicyAnswer answer;
    answer.outcome = CallOutcome::ok;
    answer.autostart = true;
    return answer;
  }
  std::shared_ptr<StrictMock<MockHypervisor>> hypervisor =
      std::make_shared<StrictMock<MockHypervisor>>();
};

TEST_F(Question, OfTheHostTakesAnyAnswer) {
  EXPECT_CALL(*hypervisor, resolve("web1")).WillOnce(Return(resolved(CallOutcome::unknown)));
  const Called answer = host_question(hypervisor, "web1")();
  EXPECT_EQ(answer.outcome, CallOutcome::unknown);
  EXPECT_EQ(answer.detail, "because");
  EXPECT_CALL(*hypervisor, resolve("Domain-0")).WillOnce(Return(resolved(CallOutcome::refused)));
  EXPECT_EQ(host_question(hypervisor, "")().outcome, CallOutcome::refused);
}

TEST_F(Question, OfADomainGoesByItsUuid) {
  EXPECT_CALL(*hypervisor, inspect_policy(Field(&DomainKey::uuid, "u")))
      .WillOnce(Return(policy_of_u()));
  EXPECT_TRUE(domain_question(hypervisor, {"u", ""})().autostart);
}

TEST_F(Question, OfADomainLooksAMissingUuidUp) {
  EXPECT_CALL(*hypervisor, resolve("web1")).WillOnce(Return(resolved(CallOutcome::ok)));
  EXPECT_CALL(*hypervisor, inspect_policy(Field(&DomainKey::uuid, "u")))
      .WillOnce(Return(policy_of_u()));
  EXPECT_TRUE(domain_question(hypervisor, {"", "web1"})().autostart);
}

TEST_F(Question, OfADomainThatIsNotFoundEndsThere) {
  EXPECT_CALL(*hypervisor, resolve(_))
      .WillOnce(Return(resolved(CallOutcome::refused)))
      .WillOnce(Return(resolved(CallOutcome::unknown)));
  EXPECT_EQ(domain_question(hypervisor, {"", "web1"})().outcome, CallOutcome::refused);
  const PolicyAnswer silent = domain_question(hypervisor, {"", "web1"})();
  EXPECT_EQ(silent.outcome, CallOutcome::unknown);
  EXPECT_EQ(silent.detail, "because");
}

// The scratch tree may be on a local file system; that finding has its own tests
// (agent/guest/store).
class Admin : public NodeTree {
 protected:
  FindingSet found() const {
    const FindingSet all = inspect(Subject::admin, input).inspected.findings;
    return FindingSet(all.bits() & ~FindingSet{}.with(Finding::admin_local).bits());
  }
  void read_formats(std::uint32_t seen, std::uint32_t known) {
    input.read_formats = [=] { return RecordFormats{seen, known}; };
  }
};

TEST_F(Admin, InGoodOrderHasNoFinding) { EXPECT_TRUE(found().empty()); }

TEST_F(Admin, FindingsOfTheFolderArePassedOnWithTheirLines) {
  input.admin = at("/none");
  expect_only(Subject::admin, Finding::admin_missing, "cannot find ADMIN " + at("/none"));
}

TEST_F(Admin, RecordsOfANewerFormatAreFound) {
  read_formats(3, 2);
  EXPECT_EQ(found(), FindingSet{}.with(Finding::record_format_unknown));
  EXPECT_THAT(inspect(Subject::admin, input).lines,
              testing::Contains(testing::HasSubstr(
                  "/admin/web-rs holds records of format 3, this agent supports up to 2")));
  read_formats(2, 2);
  EXPECT_TRUE(found().empty());
  read_formats(1, 2);
  EXPECT_TRUE(found().empty());
}

TEST_F(Admin, RecordsThatCannotBeReadAreRemarkedOnly) {
  input.read_formats = [] { return std::nullopt; };
  EXPECT_TRUE(found().empty());
  EXPECT_THAT(inspect(Subject::admin, input).remarks,
              testing::ElementsAre(testing::HasSubstr("could not be read")));
}

class Host : public NodeTree {};

TEST_F(Host, InGoodOrderHasNoFinding) {
  expect_nothing(Subject::host);
  EXPECT_THAT(inspect(Subject::host, input).remarks, testing::IsEmpty());
}

TEST_F(Host, AHypervisorThatDoesNotAnswerIsFound) {
  input.ask_host = [] { return Called{CallOutcome::unknown, "libvirt 38/7: refused"}; };
  expect_only(Subject::host, Finding::hypervisor_silent,
              "qemu:///system does not answer (libvirt 38/7: refused)");
}

TEST_F(Host, AHypervisorThatWasNotAskedIsRemarkedOnly) {
  input.ask_host = nullptr;
  expect_nothing(Subject::host);
  EXPECT_THAT(inspect(Subject::host, input).remarks,
              testing::ElementsAre(testing::HasSubstr("not asked")));
}

TEST_F(Host, ForXenMustBeDomain0) {
  for (const char* uri : {"xen:///system", "xen+tcp://n1/", "xen"}) {
    input.uri = uri;
    expect_only(Subject::host, Finding::not_domain0,
                "/proc/xen/capabilities cannot be read: No such file");
  }
  put("/proc/xen/capabilities", "\n");  // a guest's
  expect_only(Subject::host, Finding::not_domain0, "does not say control_d");
  put("/proc/xen/capabilities", "control_d\n");
  expect_nothing(Subject::host);
}

TEST_F(Host, ThatXlAnswersIsDomain0) {
  input.uri = "xl:///";
  expect_nothing(Subject::host);
  input.ask_host = nullptr;
  expect_only(Subject::host, Finding::not_domain0, "correct URI (xl:///)");
}

TEST_F(Host, WithoutFencingIsFoundOnlyWhereAClusterManagerSaysSo) {
  input.fencing = false;
  expect_only(Subject::host, Finding::no_fencing, "configure fencing");
  input.fencing = true;
  expect_nothing(Subject::host);
}

}  // namespace

}  // namespace xvm::agent
