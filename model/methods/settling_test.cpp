#include "model/methods/settling.hpp"
#include "model/methods/testing/oracle.hpp"

#include <gtest/gtest.h>

#include <string>

namespace xvm {

// --- target check --------------------------------------------------------------------------------

namespace {

// Migration, step 1: "member, answers, not active or job-busy there, name/UUID
// free or ours, memory, storage, bridges, version" (not the lock manager); R14 for the abandoned
// call, R8 for the local state. Heaviest first: a node that does not answer is not reported as
// "storage missing".
constexpr TargetFault by_weight[] = {
    TargetFault::not_a_member,   TargetFault::no_answer,    TargetFault::abandoned_call,
    TargetFault::domain_active,  TargetFault::job_busy,     TargetFault::name_taken,
    TargetFault::version_older,  TargetFault::memory_short, TargetFault::storage_missing,
    TargetFault::bridge_missing, TargetFault::local_state,  TargetFault::mirror_behind};

TEST(TargetCheck, KnowsTwelveFaults) { EXPECT_EQ(std::size(by_weight), enum_count<TargetFault>); }

TEST(TargetCheck, FindsNothingWrongWithAFitTarget) {
  EXPECT_EQ(first_fault(TargetReport{}), std::nullopt);
}

TEST(TargetCheck, NamesTheHeaviestFaultOfEachOfThe2048Reports) {
  for (unsigned chosen = 0; chosen < 1u << std::size(by_weight); ++chosen) {
    TargetReport report;
    std::optional<TargetFault> heaviest;
    for (std::size_t i = std::size(by_weight); i-- > 0;) {
      if (!(chosen >> i & 1u)) continue;
      report = report.with(by_weight[i]);
      heaviest = by_weight[i];
    }
    ASSERT_EQ(first_fault(report), heaviest) << chosen;
  }
}

TEST(TargetReport, HasExactlyTheFaultsThatWereAdded) {
  for (const TargetFault added : by_weight) {
    const TargetReport report = TargetReport{}.with(added);
    for (const TargetFault asked : by_weight) EXPECT_EQ(report.has(asked), asked == added);
  }
}

}  // namespace

}  // namespace xvm

namespace xvm::oracle {

// --- settling ------------------------------------------------------------------------------------

namespace {

TEST(Settling, ByTheServiceCondemnsNoSilentTarget) {
  SettlingView view{.source = Seen::defined, .target = Seen::unknown, .out_of_time = true};
  EXPECT_EQ(settle(view), Settlement::condemn);
  view.is_repeated = true;
  EXPECT_EQ(settle(view), Settlement::keep_moving);
}

Table settling_table() {
  return Table({column<Seen>("source"), yes_no("s_member"), column<Seen>("target"),
                yes_no("t_member"), yes_no("over"), yes_no("stale")},
               R"(
    let ACTIVE = executing/paused/incomplete/dead
    let COPY   = paused/incomplete
    let OFF    = absent/defined
    let QUIET  = unknown/absent/defined
    source          s_member target     t_member over stale

    ; On purpose beyond R6: a node that is no member and yet shows an active copy has not been
    ; fenced yet. Nothing is decided past it, not even when the target executes: fencing ends the doubt.
    ACTIVE          no       *          *        no  *    -> wait
    ACTIVE          no       *          *        yes *    -> keep-moving
    *               *        ACTIVE     no       no  *    -> wait
    *               *        ACTIVE     no       yes *    -> keep-moving

    *               *        executing  yes      *   *    -> target-owns  ; (-, executing) and (any, executing)

    ; On purpose stricter than "else condemned" of the last row: a silent source on a member may execute,
    ; and a condemned claim would not name it any more; it stays named until it speaks or is fenced.
    unknown         yes      *          *        no  *    -> wait         ; (unknown, any): wait to the deadline
    unknown         yes      *          *        yes *    -> keep-moving

    executing       yes      *          *        *   *    -> source-owns  ; (executing, other)
    paused          yes      *          *        *   *    -> source-owns  ; (paused or incomplete, other)
    incomplete      yes      *          *        *   *    -> source-owns  ; (paused or incomplete, other)
    dead            yes      *          *        *   *    -> source-owns  ; it crashed where the claim says; a restart is the engine's matter

    ; From here on the source is proven inactive or fenced.
    QUIET           *        OFF        *        *   *    -> nowhere      ; (-, -)
    QUIET           *        unknown    no       *   *    -> nowhere      ; (-, -): no member, fencing is assumed
    QUIET           *        dead       yes      *   *    -> condemn      ; not in the table: a copy that will never run must go
    absent          yes      paused     yes      *   no   -> target-owns  ; row 1: (absent and undefined, paused complete), S a member that answers
    absent          yes      *          yes      no  no   -> wait         ; (-, incomplete), (-, unknown)
    absent          yes      *          yes      yes no   -> keep-moving  ; ... "moving only with the evidence of the first row still to be had"
    QUIET           *        COPY       yes      *   *    -> condemn      ; row 2: (off but still defined, or S no member; paused complete or incomplete), or the source was seen dead or running on
    QUIET           *        unknown    yes      no  *    -> wait         ; (-, unknown): wait to the deadline
    QUIET           *        unknown    yes      yes *    -> condemn      ; ... "else condemned"
  )");
}

SettlingView view_of(const Combination& c) {
  return {.source = static_cast<Seen>(c[0]),
          .target = static_cast<Seen>(c[2]),
          .source_is_member = c[1] != 0,
          .target_is_member = c[3] != 0,
          .out_of_time = c[4] != 0,
          .copy_is_stale = c[5] != 0};
}

// Calls `check` for every view.
template <class Check>
void for_every_view(Check check) {
  for (std::size_t i = 0; i < 7 * 7 * 16; ++i) {
    const SettlingView v =
        view_of({i % 7, i / 49 & 1, i / 7 % 7, i / 98 & 1, i / 196 & 1, i / 392 & 1});
    SCOPED_TRACE(std::string(to_text(v.source)) + "/" + std::string(to_text(v.target)) +
                 (v.source_is_member ? "" : ", source no member") +
                 (v.target_is_member ? "" : ", target no member") +
                 (v.out_of_time ? ", out of time" : "") + (v.copy_is_stale ? ", stale" : ""));
    check(v, settle(v));
  }
}

TEST(Settling, FollowsTheTableOfSection6InEveryCombination) {
  expect_agreement(settling_table(),
                   [](const Combination& c) { return std::string(to_text(settle(view_of(c)))); });
}

TEST(Settling, CommitsAPausedCopyOnlyOnTheWordOfAnAbsentSourceThatIsAMember) {
  for_every_view([](const SettlingView& v, Settlement said) {
    if (said != Settlement::target_owns || v.target == Seen::executing) return;
    EXPECT_EQ(v.target, Seen::paused);
    EXPECT_EQ(v.source, Seen::absent);
    EXPECT_TRUE(v.source_is_member);
    EXPECT_FALSE(v.copy_is_stale);
  });
}

TEST(Settling, NeverCommitsAnIncompleteOrDeadCopy) {
  for_every_view([](const SettlingView& v, Settlement said) {
    if (v.target == Seen::incomplete || v.target == Seen::dead) {
      EXPECT_NE(said, Settlement::target_owns);
    }
  });
}

TEST(Settling, NeverRollsBackOrCondemnsWhileTheTargetExecutes) {
  for_every_view([](const SettlingView& v, Settlement said) {
    if (v.target != Seen::executing) return;
    EXPECT_NE(said, Settlement::source_owns);
    EXPECT_NE(said, Settlement::condemn);
    EXPECT_NE(said, Settlement::nowhere);
  });
}

TEST(Settling, NeverPassesASourceThatMayExecute) {
  for_every_view([](const SettlingView& v, Settlement said) {
    const bool may_execute =
        v.source_is_member ? v.source == Seen::unknown || is_active(v.source) : is_active(v.source);
    if (!may_execute) return;
    EXPECT_NE(said, Settlement::condemn);
    EXPECT_NE(said, Settlement::nowhere);
  });
}

TEST(Settling, SaysNowhereOnlyWhenBothSidesAreProvenInactiveOrFenced) {
  for_every_view([](const SettlingView& v, Settlement said) {
    if (said != Settlement::nowhere) return;
    EXPECT_TRUE(proves_inactive(v.source) || !v.source_is_member);
    EXPECT_TRUE(proves_inactive(v.target) || !v.target_is_member);
    EXPECT_FALSE(is_active(v.source) || is_active(v.target));
  });
}

TEST(Settling, GivesTheDomainToTheSourceOnlyWhenACopyIsSeenThere) {
  for_every_view([](const SettlingView& v, Settlement said) {
    if (said == Settlement::source_owns) {
      EXPECT_TRUE(v.source_is_member && is_active(v.source));
    }
  });
}

TEST(Settling, WaitsOnlyWhileThereIsTimeAndKeepsMovingOnlyAfterIt) {
  for_every_view([](const SettlingView& v, Settlement said) {
    if (said == Settlement::wait) {
      EXPECT_FALSE(v.out_of_time);
    }
    if (said == Settlement::keep_moving) {
      EXPECT_TRUE(v.out_of_time);
    }
  });
}

}  // namespace

// --- enforcement ---------------------------------------------------------------------------------

namespace {

// "Fenced" is said of a node that is no member and from which nothing active answers; the rows with
// a fenced node that shows an active copy cannot happen, and are written so that no order is
// promised.
Table enforcement_table() {
  return Table({column<Seen>("owner"), yes_no("o_fenced"), column<Seen>("other"),
                yes_no("t_fenced"), yes_no("tried"), yes_no("over")},
               R"(
    let ACTIVE  = executing/paused/incomplete/dead
    let STALE   = paused/incomplete/dead
    let COPY    = paused/incomplete
    let OFF     = absent/defined
    let NO_DEBT = executing/dead
    owner   o_fenced other     t_fenced tried over

    ; "(any, executing): swap to T", also from an owner that crashed: R4.
    dead    *        executing *        *     no   -> swap-owner
    dead    *        executing *        *     yes  -> give-up
    ; "success" and "(executing, other): destroy T's copy or record the debt". To a dead owner nothing is owed either.
    NO_DEBT *        OFF       *        *     *    -> pay
    NO_DEBT *        *         yes      *     *    -> pay
    NO_DEBT *        ACTIVE    *        no    no   -> clear-other
    NO_DEBT *        *         *        *     *    -> pay-with-debt

    ; "(any, executing): swap to T": the copy that executes owns; it is never destroyed (R4).
    *       *        executing *        *     no   -> swap-owner
    *       *        executing *        *     yes  -> give-up

    ; "(paused or incomplete, other): destroy T's copy and prove it gone, then resume S".
    *       *        STALE     *        no    no   -> clear-other
    *       *        STALE     *        yes   no   -> wait       ; time must pass between two tries
    *       *        STALE     *        *     yes  -> give-up
    *       *        unknown   no       *     no   -> wait       ; silence is no proof (R2)
    *       *        unknown   no       *     yes  -> give-up

    ; The other copy is gone.
    OFF     *        *         *        *     *    -> let-go     ; (-, -)
    *       yes      *         *        *     *    -> let-go     ; (-, -): no member, fencing is assumed
    COPY    *        *         *        no    no   -> resume-owner ; R7: after the claim was swapped
    COPY    *        *         *        yes   no   -> wait
    COPY    *        *         *        *     yes  -> give-up    ; the claim keeps saying that a resume is owed
    unknown *        *         *        *     no   -> wait
    unknown *        *         *        *     yes  -> give-up
  )");
}

EnforcementView enforcement_view(const Combination& c) {
  return {.owner = static_cast<Seen>(c[0]),
          .owner_fenced = c[1] != 0,
          .other = static_cast<Seen>(c[2]),
          .other_fenced = c[3] != 0,
          .tried = c[4] != 0,
          .out_of_time = c[5] != 0};
}

template <class Check>
void for_every_enforcement(Check check) {
  for (std::size_t i = 0; i < 7 * 7 * 16; ++i) {
    const EnforcementView v =
        enforcement_view({i % 7, i / 49 & 1, i / 7 % 7, i / 98 & 1, i / 196 & 1, i / 392 & 1});
    SCOPED_TRACE(std::string(to_text(v.owner)) + "/" + std::string(to_text(v.other)) + " " +
                 std::to_string(i));
    check(v, enforce(v));
  }
}

TEST(Enforcement, FollowsItsTableInEveryCombination) {
  expect_agreement(enforcement_table(), [](const Combination& c) {
    return std::string(to_text(enforce(enforcement_view(c))));
  });
}

TEST(Enforcement, NeverResumesTheOwnerBeforeTheOtherCopyIsProvenGone) {
  for_every_enforcement([](const EnforcementView& v, Enforcement said) {
    if (said != Enforcement::resume_owner) return;
    EXPECT_TRUE(proves_inactive(v.other) || v.other_fenced);
    EXPECT_FALSE(is_active(v.other));
    EXPECT_TRUE(is_paused_copy(v.owner));
  });
}

TEST(Enforcement, NeverDestroysAnExecutingCopyUnlessTheOwnerExecutes) {
  for_every_enforcement([](const EnforcementView& v, Enforcement said) {
    if (said == Enforcement::clear_other && v.other == Seen::executing) {
      EXPECT_EQ(v.owner, Seen::executing);
    }
  });
}

TEST(Enforcement, ActsOnlyOnceBetweenTwoPausesAndNeverOutOfTime) {
  for_every_enforcement([](const EnforcementView& v, Enforcement said) {
    if (said != Enforcement::clear_other && said != Enforcement::resume_owner) return;
    EXPECT_FALSE(v.tried);
    EXPECT_FALSE(v.out_of_time);
  });
}

TEST(Enforcement, LetsGoOnlyWhenNoCopyIsLeft) {
  for_every_enforcement([](const EnforcementView& v, Enforcement said) {
    if (said != Enforcement::let_go) return;
    EXPECT_TRUE(proves_inactive(v.owner) || v.owner_fenced);
    EXPECT_TRUE(proves_inactive(v.other) || v.other_fenced);
  });
}

TEST(Enforcement, EndsWhenTimeIsOver) {
  for_every_enforcement([](const EnforcementView& v, Enforcement said) {
    if (v.out_of_time) {
      EXPECT_NE(said, Enforcement::wait);
      EXPECT_NE(said, Enforcement::swap_owner);
    }
  });
}

TEST(Settle, NeverGivesAPostCopyBackToASourceThatHasStopped) {
  for (std::size_t s = 0; s < enum_count<Seen>; ++s) {
    for (std::size_t t = 0; t < enum_count<Seen>; ++t) {
      SettlingView view{.source = static_cast<Seen>(s), .target = static_cast<Seen>(t)};
      const Settlement usual = settle(view);
      view.post_copy = true;
      EXPECT_EQ(settle(view), view.source == Seen::incomplete ? Settlement::target_owns : usual);
    }
  }
}

TEST(Enforce, LeavesASuspendedGuestPausedOnceTheOtherCopyIsGone) {
  EnforcementView view{.owner = Seen::paused, .other = Seen::paused, .stays_paused = true};
  EXPECT_EQ(enforce(view), Enforcement::clear_other);
  view.other = Seen::unknown;
  EXPECT_EQ(enforce(view), Enforcement::wait);
  view.other = Seen::absent;
  EXPECT_EQ(enforce(view), Enforcement::pay);
}

}  // namespace

}  // namespace xvm::oracle
