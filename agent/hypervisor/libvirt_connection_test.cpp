#include "agent/hypervisor/libvirt_connection.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace xvm::agent {

namespace {

constexpr auto refused = CallOutcome::refused;
constexpr auto unknown = CallOutcome::unknown;

constexpr Change all_changes[] = {Change::define,    Change::create,  Change::resume,
                                  Change::shutdown,  Change::destroy, Change::undefine,
                                  Change::abort_job, Change::migrate};

CallOutcome of(Change change, int code, int domain = VIR_FROM_QEMU) {
  return verdict(change, {code, domain, "text"});
}

TEST(CallVerdict, BrokenConnectionLeavesEveryCallUnknown) {
  for (const Change change : all_changes) {
    EXPECT_EQ(of(change, VIR_ERR_INTERNAL_ERROR, VIR_FROM_RPC),
              unknown);                                                  // client socket is closed
    EXPECT_EQ(of(change, VIR_ERR_SYSTEM_ERROR, VIR_FROM_RPC), unknown);  // end of file
    EXPECT_EQ(of(change, VIR_ERR_OPERATION_INVALID, VIR_FROM_RPC), unknown);
    EXPECT_EQ(of(change, VIR_ERR_RPC, VIR_FROM_NONE), unknown);
  }
}

TEST(CallVerdict, WrongStateIsARefusalExceptInAMigration) {
  for (const Change change : all_changes) {
    const auto expected = change == Change::migrate ? unknown : refused;
    EXPECT_EQ(of(change, VIR_ERR_OPERATION_INVALID), expected);
  }
}

TEST(CallVerdict, StateChangeLockThatWasNeverGotIsARefusal) {
  EXPECT_EQ(of(Change::destroy, VIR_ERR_OPERATION_TIMEOUT), refused);
}

TEST(CallVerdict, FailedKillMayStillSucceed) {
  EXPECT_EQ(of(Change::destroy, VIR_ERR_SYSTEM_ERROR, VIR_FROM_NONE), unknown);
  EXPECT_EQ(of(Change::destroy, VIR_ERR_OPERATION_FAILED), unknown);
  EXPECT_EQ(of(Change::destroy, VIR_ERR_INTERNAL_ERROR), unknown);
}

TEST(CallVerdict, FailedStartWasCleanedUpByTheDaemonThatAnswered) {
  EXPECT_EQ(of(Change::create, VIR_ERR_INTERNAL_ERROR), refused);  // image locked elsewhere
  EXPECT_EQ(of(Change::create, VIR_ERR_SYSTEM_ERROR, VIR_FROM_NONE), refused);
}

TEST(CallVerdict, FailedContinueMayHaveSetTheGuestGoing) {
  EXPECT_EQ(of(Change::resume, VIR_ERR_INTERNAL_ERROR), unknown);
  EXPECT_EQ(of(Change::resume, VIR_ERR_OPERATION_FAILED), unknown);
}

TEST(CallVerdict, GuestAgentThatDoesNotAnswerMayHaveHeard) {
  EXPECT_EQ(of(Change::shutdown, VIR_ERR_AGENT_UNRESPONSIVE), unknown);
}

TEST(CallVerdict, NameThatIsTakenRefusesADefinitionButAFailedWriteDoesNot) {
  EXPECT_EQ(of(Change::define, VIR_ERR_OPERATION_FAILED), refused);
  EXPECT_EQ(of(Change::define, VIR_ERR_XML_ERROR), refused);
  EXPECT_EQ(of(Change::define, VIR_ERR_SYSTEM_ERROR, VIR_FROM_NONE), unknown);
}

TEST(CallVerdict, MigrationIsRefusedOnlyByWhatTheSourceSaysOfTheRequest) {
  EXPECT_EQ(of(Change::migrate, VIR_ERR_MIGRATE_UNSAFE), refused);
  EXPECT_EQ(of(Change::migrate, VIR_ERR_NO_SUPPORT), refused);
  EXPECT_EQ(of(Change::migrate, VIR_ERR_OPERATION_ABORTED), unknown);
  EXPECT_EQ(of(Change::migrate, VIR_ERR_OPERATION_FAILED), unknown);
  EXPECT_EQ(of(Change::migrate, VIR_ERR_NO_DOMAIN), unknown);
}

TEST(CallVerdict, NoSuchDomainCountsOnlyFromAHypervisorDriver) {
  EXPECT_TRUE((LibvirtError{VIR_ERR_NO_DOMAIN, VIR_FROM_QEMU, ""}.says_no_domain()));
  EXPECT_TRUE((LibvirtError{VIR_ERR_NO_DOMAIN, VIR_FROM_LIBXL, ""}.says_no_domain()));
  EXPECT_FALSE((LibvirtError{VIR_ERR_NO_DOMAIN, VIR_FROM_REMOTE, ""}.says_no_domain()));
  EXPECT_FALSE((LibvirtError{VIR_ERR_INVALID_DOMAIN, VIR_FROM_QEMU, ""}.says_no_domain()));
}

TEST(CallVerdict, ErrorTextIsOneLine) {
  silence_libvirt();
  EXPECT_EQ(take_error().text(), "libvirt 1/0: unknown error");
  EXPECT_EQ((LibvirtError{55, 10, "not running"}.text()), "libvirt 55/10: not running");
}

TEST(LibvirtWords, AreASentenceWithoutNumbers) {
  const LibvirtError error{VIR_ERR_NO_STORAGE_POOL, VIR_FROM_STORAGE, "Storage pool not found: x"};
  EXPECT_EQ(without_numbers(error.text()), "Storage pool not found: x");
  EXPECT_EQ(without_numbers("not attempted: libvirt 38/7: refused; libvirt 5/0: no"),
            "not attempted: refused; no");
}

TEST(LibvirtWords, KeepWhatIsNoNumberOfAnError) {
  for (const char* text : {"libvirt 9000000 there, 11003000 here", "libvirt 1/2", "libvirt x/1: y",
                           "libvirt ", "", "libvirt 99999999999/1: y"}) {
    EXPECT_EQ(without_numbers(text), text);
  }
}

TEST(LibvirtWords, InShortAreThoseOfQemu) {
  const std::string begin =
      "libvirt 1/10: internal error: process exited while connecting to monitor: "
      "2026-12-22T00:40:35.710627Z qemu-system-x86_64: ";
  EXPECT_EQ(in_short(begin + R"(-device {"driver":"x","id":"y: z"}: Failed to get "write" lock)"),
            R"(Failed to get "write" lock)");
  EXPECT_EQ(in_short(begin + "-machine pc: no such machine: pc"), "no such machine: pc");
  EXPECT_EQ(in_short(begin + "cannot set up guest memory"), "cannot set up guest memory");
  EXPECT_EQ(in_short("libvirt 38/7: Connection refused"), "Connection refused");
  EXPECT_EQ(in_short("cannot open qemu-system-x86_64"), "cannot open qemu-system-x86_64");
  EXPECT_EQ(in_short(""), "");
}

TEST(LibvirtWords, OfEachErrorInTheTableHaveItsCure) {
  for (const ErrorCure& c : error_cures()) {
    EXPECT_EQ(cure_of(LibvirtError{c.code, VIR_FROM_QEMU, "why"}.text()), c.cure) << c.code;
  }
  const auto codes = error_cures();
  EXPECT_TRUE(std::is_sorted(codes.begin(), codes.end(), [](const auto& a, const auto& b) {
    return a.code < b.code;
  })) << "as virterror.h has them, each once";
}

TEST(LibvirtWords, OfAMissingDiskDoNotBlameTheDaemon) {
  const LibvirtError error{VIR_ERR_SYSTEM_ERROR, VIR_FROM_STORAGE,
                           "Cannot access storage file '/srv/a': No such file or directory"};
  EXPECT_TRUE(cure_of(error.text()).starts_with("make that file available"));
}

TEST(LibvirtWords, OfAGuestWithSnapshotsSayHowToBeRidOfThem) {
  const auto cure = [](const std::string& words) {
    return std::string(
        cure_of(LibvirtError{VIR_ERR_OPERATION_INVALID, VIR_FROM_QEMU, words}.text()));
  };
  for (const char* words :
       {"cannot migrate domain with 2 snapshots",
        "Requested operation is not valid: cannot delete inactive domain with 1 snapshots"}) {
    EXPECT_NE(cure(words).find("virsh snapshot-delete --metadata"), std::string::npos) << words;
  }
  EXPECT_NE(cure("domain has active block job").find("blockjob"), std::string::npos);
}

TEST(LibvirtWords, OfMissingCertificatesNameTheCommand) {
  const LibvirtError error{VIR_ERR_INTERNAL_ERROR, VIR_FROM_QEMU,
                           "Unable to access credentials /etc/pki/qemu/ca-cert.pem"};
  EXPECT_TRUE(cure_of(error.text()).ends_with("xvm certificates"));
}

TEST(LibvirtWords, OfOthersHaveNone) {
  EXPECT_EQ(cure_of("No such file or directory"), "");
  EXPECT_EQ(cure_of(LibvirtError{VIR_ERR_OVERFLOW, VIR_FROM_QEMU, "why"}.text()), "");
}

}  // namespace

}  // namespace xvm::agent
