#include "model/vocabulary/enum_text.hpp"

#include "model/machine/context.hpp"
#include "model/machine/step.hpp"
#include "model/methods/health.hpp"
#include "model/methods/reconcile_judgement.hpp"
#include "model/methods/settling.hpp"
#include "model/methods/start_judgement.hpp"
#include "model/methods/stop_judgement.hpp"
#include "model/methods/stop_table.hpp"
#include "model/text/foreign_text.hpp"
#include "model/trace/trace.hpp"
#include "model/vocabulary/method.hpp"

#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>

namespace xvm {
namespace {

template <class E>
class EnumTextOf : public testing::Test {};

using Enumerations =
    testing::Types<Activity, CallOutcome, ClaimState, Debt, Enforcement, Engine, ExportOutcome,
                   FailoverType, Fault, Finding, LinkOutcome, Method, OffReason, OnMigrateFail,
                   OnOffSwitch, OnPoweroff, PauseReason, PluginEnd, ProbeMove, Reason,
                   ReconcileMove, Result, Return, RgState, Seen, Settlement, StartMove, StopEnd,
                   StopIntent, StopMove, StoreOutcome, Subject, Table, Taken, TargetFault,
                   TargetNodes, Timer, trace::Level, Verb, Witness>;
TYPED_TEST_SUITE(EnumTextOf, Enumerations);

TYPED_TEST(EnumTextOf, IsUniqueNonEmptyAndOnOneLine) {
  std::set<std::string_view> seen;
  for (const std::string_view text : EnumText<TypeParam>::text) {
    EXPECT_FALSE(text.empty());
    EXPECT_EQ(text.find_first_of("\n\r\t\"\\"), std::string_view::npos) << text;
    EXPECT_NE(text, "?");
    EXPECT_TRUE(seen.insert(text).second) << text << " stands there twice";
  }
}

TYPED_TEST(EnumTextOf, IsReadBackAsTheSameEnumerator) {
  using E = TypeParam;
  for (std::size_t i = 0; i < enum_count<E>; ++i) {
    EXPECT_EQ(from_text<E>(to_text(static_cast<E>(i))), static_cast<E>(i));
  }
}

TYPED_TEST(EnumTextOf, ReadsNothingFromOtherTexts) {
  using E = TypeParam;
  EXPECT_EQ(from_text<E>(""), std::nullopt);
  EXPECT_EQ(from_text<E>("?"), std::nullopt);
  EXPECT_EQ(from_text<E>(std::string(to_text(E{})) + " "), std::nullopt);
}

TYPED_TEST(EnumTextOf, SaysQuestionMarkForANumberThatIsNoEnumerator) {
  using E = TypeParam;
  EXPECT_EQ(to_text(static_cast<E>(enum_count<E>)), "?");
  EXPECT_EQ(to_text(static_cast<E>(255)), "?");
}

template <class E>
std::string spelled() {
  return fmt::format("{}", fmt::join(EnumText<E>::text, " "));
}

// Records and traces that are stored somewhere have these words: a new name for an enumerator would
// make them unreadable.
TEST(EnumTexts, OfRecordsAndTracesStayAsTheyWereWritten) {
  EXPECT_EQ(spelled<Activity>(),
            "unknown inactive running blocked idle paused in-shutdown crashed dying "
            "pmsuspended no-state incomplete");
  EXPECT_EQ(spelled<CallOutcome>(), "ok refused unknown");
  EXPECT_EQ(spelled<ClaimState>(), "none held moving released condemned post-copy");
  EXPECT_EQ(spelled<Debt>(), "undefine release destroy-copy");
  EXPECT_EQ(spelled<Engine>(), "gds pacemaker");
  EXPECT_EQ(spelled<ExportOutcome>(), "intact local-only failed");
  EXPECT_EQ(spelled<Finding>(),
            "hypervisor-silent not-domain-0 no-fencing domain-unknown domain-malformed "
            "domain-uuid-mismatch failover-type-wrong live-impossible local-nvram plugin-not-"
            "executable admin-missing admin-not-a-folder admin-not-writable admin-world-"
            "accessible admin-local record-format-unknown autostart libvirt-guests xendomains "
            "lock-manager-none on-crash on-reboot storage-unsafe io-error-unseen");
  EXPECT_EQ(spelled<LinkOutcome>(), "won lost failed unknown");
  EXPECT_EQ(spelled<Method>(), "validate start stop probe hand-over take-over reconcile");
  EXPECT_EQ(spelled<OffReason>(), "none shutdown destroyed crashed migrated saved failed");
  EXPECT_EQ(spelled<OnOffSwitch>(), "unreadable ENABLED DISABLED");
  EXPECT_EQ(spelled<PauseReason>(),
            "none user io-error watchdog migration saving crashed postcopy other");
  EXPECT_EQ(spelled<PluginEnd>(), "exited timed-out not-started");
  EXPECT_EQ(spelled<Reason>(),
            "none started already-running migrated-here paused-tolerated admin-unreadable "
            "admin-unwritable peer-not-proven online-elsewhere self-unknown no-definition "
            "export-failed not-executing nothing-arrived managed-save looked-too-often "
            "stopped not-here migrated-away still-active job-busy stayed-put nowhere-else "
            "called-off unsettled "
            "migration-failed nowhere healthy healthy-paused unknown-within-grace unknown-"
            "too-long emulator-alive emulator-gone shut-off guest-crashed absent-here "
            "powered-off claimed-elsewhere plugin-said plugin-timed-out plugin-broken still-"
            "booting valid invalid-host invalid-domain invalid-admin invalid-policy nothing-"
            "to-do settled swept debts-left method-running overlap definition-outdated "
            "change-unconfirmed disk-in-doubt disk-locked storage-unavailable mirror-in-use "
            "mirror-behind mirror-degraded stop-refused tpm-unavailable");
  EXPECT_EQ(spelled<Result>(), "success failed unhealthy not-running degraded plugin");
  EXPECT_EQ(spelled<Return>(),
            "ok refused unknown overtaken blind stopped failed on-target on-source nowhere "
            "unsettled hindered");
  EXPECT_EQ(spelled<RgState>(), "unreadable ONLINE PENDING_OFFLINE other");
  EXPECT_EQ(spelled<StoreOutcome>(), "ok unreadable");
  EXPECT_EQ(spelled<Subject>(), "host domain admin policy");
  EXPECT_EQ(spelled<Table>(),
            "validate start stop probe reconcile shutdown migration settling act");
  EXPECT_EQ(spelled<TargetFault>(),
            "not-a-member no-answer abandoned-call domain-active job-busy name-taken version-"
            "older memory-short storage-missing bridge-missing local-state mirror-behind");
  EXPECT_EQ(spelled<TargetNodes>(), "unavailable empty one several");
  EXPECT_EQ(spelled<Timer>(),
            "graceful repeat immediate migration-limit settle-poll settle-limit reboot-gap "
            "storage-limit");
  EXPECT_EQ(spelled<trace::Level>(), "debug info notice warning error");
  EXPECT_EQ(spelled<Verb>(), "create resume destroy undefine");
  EXPECT_EQ(spelled<Witness>(), "unknown alive gone");
}

TEST(EnumTexts, SpellWhatAdministratorsWriteAndClusterManagersSay) {
  EXPECT_EQ(to_text(FailoverType::normal), "normal");
  EXPECT_EQ(to_text(FailoverType::migrate), "migrate");
  EXPECT_EQ(to_text(FailoverType::migrate_live), "migrate -live");
  EXPECT_EQ(to_text(OnOffSwitch::disabled), "DISABLED");
  EXPECT_EQ(to_text(RgState::pending_offline), "PENDING_OFFLINE");
  EXPECT_EQ(to_text(StopIntent::switch_over), "switch");
}

}  // namespace
}  // namespace xvm
