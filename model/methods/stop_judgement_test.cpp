#include "model/methods/stop_judgement.hpp"
#include "model/methods/testing/oracle.hpp"
#include "model/methods/testing/stop_cases.hpp"

namespace xvm::oracle {
namespace {

// "away": a migration from here ended with another holder, and with "owed" its copy is still
// paused. "open-us" is any other unfinished migration from here or to here, "open-them" one between
// the others.
std::size_t claim_word(const Claim& c) {
  const bool ours = c.owner == self || c.other == self;
  if (unfinished(c) && c.state == ClaimState::held && c.other == self) return 3;
  if (unfinished(c)) return ours ? 4 : 5;
  if (c.state != ClaimState::held) return c.state == ClaimState::none ? 6 : 7;
  if (c.owner == self) return 0;
  return c.other == self ? 1 : 2;
}
const Column claim_column{
    "claim", {"self", "away", "elsewhere", "away-owed", "open-us", "open-them", "none", "ended"}};

bool wants_to_move(const StopView& v) {
  if (v.setting.failover == FailoverType::normal || !is_sound(v)) return false;
  const bool stops = v.setting.method == Method::stop;
  if (stops && !is_switch(v)) return false;
  const NodeId target = stops ? v.facts.target : v.setting.hand_over_to;
  return target == peer || target == third;
}

Combination situation_of(const StopView& v) {
  const bool owner_is_member = !v.facts.readable || v.facts.members.contains(v.claim.owner);
  return {static_cast<std::size_t>(v.here),
          claim_word(v.claim),
          v.admin_readable,
          v.settle_spent,
          v.migration_spent,
          wants_to_move(v),
          v.setting.engine == Engine::gds,
          is_switch(v),
          owner_is_member,
          v.setting.on_migrate_fail == OnMigrateFail::stay,
          is_sound(v) && (is_switch(v) || (is_leaving(v) && !v.admin_readable)),
          static_cast<std::size_t>(v.elsewhere)};
}

std::vector<Column> columns() {
  return {column<Seen>("here"), claim_column,      yes_no("admin"),
          yes_no("settled"),    yes_no("moved"),   yes_no("may_move"),
          yes_no("gds"),        yes_no("switch"),  yes_no("o_member"),
          yes_no("stay"),       yes_no("planned"), column<Elsewhere>("elsewhere")};
}

// may_move: R10 says yes (tested on its own) and the target is in the node list. planned: a sound
// guest is to go to another node, or ADMIN is away and its node is to be left.
Table stop_table() {
  return Table(columns(), R"(
    let OFF    = absent/defined
    let AWAY   = away/away-owed
    let OURS   = away-owed/open-us
    let OPEN   = away-owed/open-us/open-them
    here       claim     admin settled moved may_move gds switch o_member stay planned elsewhere
    unknown    *         *     *       *     *        *   *      *        *    *       *         -> ask-witness self-unknown self ; R1: a second witness when it is silent
    *          OURS      yes   no      *     *        *   *      *        *    *       *         -> settle none -                 ; R6, R12: a repeated stop continues the migration

    OFF        AWAY      yes   *       no    *        yes no     yes      *    *       *         -> bring-down none OWNER         ; R15: disabled means off everywhere
    OFF        OURS      *     *       *     *        *   *      *        *    *       *         -> finish unsettled self         ; R6: proven inactive here; the definition is evidence
    defined    *         *     *       *     *        *   *      *        *    *       *         -> clean none self               ; section 5 of the 2008 design: "will be deleted from the node"
    absent     self      no    *       *     *        no  *      *        *    *       *         -> finish stopped self           ; R19: the claim may be of a lost series
    absent     self      *     *       *     *        *   *      *        *    *       *         -> release stopped self          ; section 4: released
    absent     away      *     *       *     *        *   *      *        *    *       *         -> finish migrated-away OWNER    ; NO-OP stop
    absent     *         *     *       *     *        *   *      *        *    *       *         -> finish not-here self          ; R15: a NO-OP under Pacemaker

    *          !OPEN     yes   *       no    yes      *   *      *        *    *       *         -> migrate none TARGET           ; section 5 of the 2008 design; R10
    *          !OPEN     no    *       no    yes      *   *      *        yes  *       *         -> fail admin-unreadable self    ; R3: off, it could start nowhere
    *          self      *     *       *     *        *   *      *        *    yes     not-asked -> ask-elsewhere none self       ; R16: before it is shut down
    *          self      *     *       *     *        *   *      *        *    yes     called-off -> fail called-off self         ; R16: it runs on
    *          self      yes   *       *     *        *   *      *        *    yes     nobody    -> fail nowhere-else self        ; R16: it runs on
    *          self      no    *       *     *        *   *      *        *    yes     nobody    -> fail admin-unreadable self    ; R16, R3
    *          *         *     *       *     *        *   *      *        *    *       *         -> bring-down none self          ; phased shutdown
  )");
}

// The hand-over has no fall-back to a shutdown.
Table hand_over_table() {
  return Table(columns(), R"(
    let OFF    = absent/defined
    let OURS   = away-owed/open-us
    let OPEN   = away-owed/open-us/open-them
    here       claim     admin settled moved may_move gds switch o_member stay planned elsewhere
    unknown    *         *     *       *     *        *   *      *        *    *       *         -> fail self-unknown self
    *          OURS      yes   no      *     *        *   *      *        *    *       *         -> settle none -                 ; R6, R12
    OFF        away      *     *       *     *        *   *      *        *    *       *         -> finish migrated-away OWNER    ; R12: called again after a good one
    OFF        OPEN      *     *       *     *        *   *      *        *    *       *         -> fail unsettled TARGET         ; it may run at the target
    OFF        *         *     *       *     *        *   *      *        *    *       *         -> fail nowhere TARGET           ; R6: on neither side
    paused     ended     yes   *       no    *        *   *      *        *    *       *         -> fail nowhere TARGET           ; R24: this copy is worth no hold
    *          !OPEN     yes   *       no    yes      *   *      *        *    *       *         -> migrate none TARGET
    *          *         no    *       *     yes      *   *      *        *    *       *         -> ask-elsewhere none TARGET    ; R16: is the shutdown that follows for nothing?
    *          *         *     *       *     *        *   *      *        *    *       *         -> fail migration-failed TARGET  ; R6: error for a Pacemaker hand-over
  )");
}

NodeId node_of(const std::string& who, const StopView& v) {
  if (who == "OWNER") return v.claim.owner;
  if (who == "self") return self;
  if (who == "-") return NodeId::none;
  return v.setting.method == Method::stop ? v.facts.target : v.setting.hand_over_to;
}

void expect_the_written_verdict(Method method, const Table& table) {
  const RowVerdicts<StopVerdict> verdicts(table);
  Disagreements wrong;
  for_every_stop(method, [&](const StopView& v) {
    const std::size_t row = table.row_number(situation_of(v));
    const StopVerdict said = judge_stop(v);
    const auto who = [&](const std::string& word) { return node_of(word, v); };
    if (said == verdicts.at(row, who)) return;
    wrong.add(
        [&] { return name(v) + "\n    said " + name(said) + ", row: " + table.rows()[row].text; });
  });
  EXPECT_EQ(table.unused_rows(), "") << "rows that no combination needs";
}

TEST(JudgeStop, FollowsItsTableInEveryCombination) {
  expect_the_written_verdict(Method::stop, stop_table());
}

TEST(JudgeStop, FollowsTheTableOfAHandOverInEveryCombination) {
  expect_the_written_verdict(Method::hand_over, hand_over_table());
}

TEST(PausedCopy, HasRunUnlessItLooksLikeOneThatAMigrationLeaves) {
  const auto has_run = [](PauseReason why, bool defined) {
    return has_run_before_pause({.activity = Activity::paused, .pause = why, .defined = defined});
  };
  EXPECT_FALSE(has_run(PauseReason::user, true));
  EXPECT_FALSE(has_run(PauseReason::other, true));
  EXPECT_TRUE(has_run(PauseReason::user, false));
  EXPECT_TRUE(has_run(PauseReason::io_error, true));
  EXPECT_TRUE(has_run(PauseReason::saving, true));
}

TEST(JudgeStop, DisownsNoPausedGuestThatItsNodeRemembersAsItsOwn) {
  const Claim ended{.epoch = 2, .state = ClaimState::released, .owner = peer};
  const Facts facts{.readable = true, .members = three};
  const auto reason_after = [&](std::uint32_t epoch) {
    const Setting setting{.method = Method::hand_over,
                          .self = self,
                          .nodes = three,
                          .last_seen = {.epoch = epoch, .state = ClaimState::held, .owner = self}};
    return judge_stop({setting, facts, ended, true, Seen::paused, false, false}).reason;
  };
  EXPECT_EQ(reason_after(1), Reason::nowhere);
  EXPECT_EQ(reason_after(3), Reason::migration_failed);
}

}  // namespace

}  // namespace xvm::oracle
