/* The independent twin of one bounded configuration: two nodes, one domain that executes on node 0,
 * one switch of it to node 1, and one node that loses its power at any moment.
 *
 * Written by hand from what the design says (docs/developers/migration.md, the pages of
 * docs/machines, the 2008 design, sections 4 and 5), not made from the code. The states that it can
 * reach, as far as proptests/twin/testing/projection.hpp tells them apart, are those of the simulated world
 * (docs/developers/twin.md). Every state is printed when it is visited, by the never claim.
 *
 * -DPLAIN_MIGRATION, -DNO_OP_BELIEVED and -DREFUSES_RUNNING_GUEST plant a bug each: those of
 * sim/flaws of the same names. What it breaks is printed, too.
 */

/* A copy, as its hypervisor tells; of a node without power nobody knows. */
#define unknown    0
#define absent     1
#define shut_off   2
#define executing  3
#define paused     4
#define incomplete 5

/* What a method is busy with. */
#define idle      0
#define starting  1
#define stopping  2
#define migrating 3
#define settling  4

/* The newest claim (section 4). */
#define none      0
#define held      1
#define moving    2
#define released  3
#define condemned 4

#define nobody 2
#define SOURCE 0
#define TARGET 1

byte copy[2] = { executing, absent };
byte phase[2];
bool up[2] = true;
bool member[2] = true;
bool saved[2] = { true, false };  /* a persistent definition on the node's disk */

byte claim = held;
byte owner = SOURCE;
byte other = nobody;
bool owed = false;

/* libvirt's own migration: who asks waits until it is over. */
#define over     0
#define asked    1
#define prepared 2
#define copied   3
#define arrived  4
byte copying = over;

/* What the cluster manager has ordered on a node, and how that ended. */
#define nothing 0
#define start   1
#define stop    2
#define ok      3
#define failed  4
byte order[2];

/* For the invariants alone: whose memory is as new as any that executed. */
bool newest[2] = { true, false };
#define S1b 1
#define S4  2
#define S8b 3
byte broken;

#define seen(n) (up[n] -> copy[n] : unknown)
#define active(s) (s >= executing)
#define proven_off(s) (s == absent || s == shut_off)

inline link(kind, by, with, owes) {
  d_step { claim = kind; owner = by; other = with; owed = owes }
}
/* A hypervisor does what it is told, unless its node has no power. */
inline set_copy(n, what) {
  d_step { if :: up[n] -> copy[n] = what; saved[n] = (what != absent) :: else fi }
}
/* S1b: a copy that goes on must not be behind what executed elsewhere; a guest that boots is new. */
#define goes_on(n) \
  copy[n] = executing; \
  if :: !newest[n] -> broken = S1b :: else fi; \
  newest[1 - n] = false
inline resume(n) { d_step { if :: up[n] -> goes_on(n) :: else fi } }
inline boot(n) {
  d_step { if :: up[n] -> copy[n] = executing; newest[n] = true; newest[1 - n] = false :: else fi }
}

/* --- libvirt: what takes place while the source's daemon drives the copy (migration, step 2) --- */

active proctype Libvirt() {
  do
  :: d_step { copying == asked && up[SOURCE] && up[TARGET] ->
       copy[TARGET] = incomplete; copying = prepared }
  :: d_step { copying == prepared && up[SOURCE] && up[TARGET] ->
       copy[SOURCE] = incomplete; newest[TARGET] = true; copying = copied }
  :: d_step { copying == copied && up[SOURCE] && up[TARGET] ->
       copy[TARGET] = paused; saved[TARGET] = true;
#ifdef PLAIN_MIGRATION
       goes_on(TARGET);
#endif
       copying = arrived }
  /* the undefine is the last act of the protocol */
  :: d_step { copying == arrived && up[SOURCE] && up[TARGET] ->
       copy[SOURCE] = absent; saved[SOURCE] = false; copying = over }
  /* whoever is left gives up */
  :: d_step { copying != over && up[SOURCE] && !up[TARGET] -> goes_on(SOURCE); copying = over }
  :: d_step { copying != over && !up[SOURCE] ->
       if :: copy[TARGET] == incomplete -> copy[TARGET] = absent :: else fi; copying = over }
  od
}

/* --- settling (migration, steps 3 and 4) ------------------------------------------------------- */

/* Who settles knows the members that there were when its method began, or its copy ended. */
#define fenced(n, s) (!known[n] && !active(s))

inline settle(me) {
  phase[me] = settling;
  settled = false;
  gave_up = false;
  do
  :: settled || gave_up -> break
  /* wait, or the time is over */
  :: !settled && !gave_up && claim == moving && seen(SOURCE) == unknown && known[SOURCE] ->
     gave_up = true
  :: !settled && !gave_up && claim == moving && !(seen(SOURCE) == unknown && known[SOURCE]) ->
     s = seen(SOURCE);
     t = seen(TARGET);
     if
     :: s == absent && (t == paused || t == executing) -> link(held, TARGET, SOURCE, true)
     :: s == absent && t == unknown && known[TARGET] -> gave_up = true
     :: s == absent && fenced(TARGET, t) -> link(released, me, nobody, false); settled = true
     :: active(s) -> link(held, SOURCE, TARGET, true)
     :: fenced(SOURCE, s) && proven_off(t) -> link(released, me, nobody, false); settled = true
     :: fenced(SOURCE, s) && active(t) -> link(condemned, TARGET, nobody, false);
        set_copy(TARGET, (saved[TARGET] -> shut_off : absent)); settled = true
     fi
  :: !settled && !gave_up && claim == held && owed ->
     s = seen(owner);
     t = seen(other);
     if
     :: s == executing && proven_off(t) -> link(held, owner, other, false); settled = true
     :: s == executing && fenced(other, t) -> link(held, owner, other, false); settled = true
     :: s == executing && t == unknown && known[other] -> link(held, owner, other, false);
        settled = true
     :: s == paused && (proven_off(t) || fenced(other, t)) -> resume(owner)
     :: s == paused && t == unknown && known[other] -> gave_up = true
     :: s == unknown && known[owner] -> gave_up = true
     :: fenced(owner, s) && proven_off(t) -> link(released, me, nobody, false); settled = true
     fi
  :: !settled && !gave_up && claim != moving && !owed -> settled = true
  od
}

/* --- the methods (2008 design, sections 4 and 5) ------------------------------------------------ */

proctype Stop(byte me) {
  bool known[2];
  bool settled, gave_up;
  bool spent = false;
  byte end = ok;
  byte s, t;
  {
    phase[me] = stopping;
    d_step { known[0] = member[0]; known[1] = member[1] };
    do
    :: copy[me] == executing && !spent && known[TARGET] ->
       spent = true;
       phase[me] = migrating;
       if
       :: up[TARGET] ->
          link(moving, SOURCE, TARGET, false);
          copying = asked;
          copying == over;
          known[TARGET] = member[TARGET];
          settle(me)
       :: !up[TARGET] -> skip
       fi;
       phase[me] = stopping
    /* a sound guest that no other node could boot stays, and the stop fails */
    :: copy[me] == executing && spent && !up[TARGET] -> end = failed; break
    :: copy[me] == executing && (spent && up[TARGET] || !spent && !known[TARGET]) ->
       /* the phased shutdown, then the undefine */
       set_copy(me, shut_off);
       set_copy(me, absent)
    :: copy[me] == absent && claim == held && owner == me -> link(released, me, nobody, false)
    :: copy[me] == absent && !(claim == held && owner == me) -> break
    od;
    skip;
    d_step { phase[me] = idle; order[me] = end }
  } unless { !up[me] }
}

proctype Start(byte me) {
  bool known[2];
  bool settled, gave_up;
  byte s, t;
  byte end = nothing;
  byte looked = unknown;
  {
    phase[me] = starting;
    d_step { known[0] = member[0]; known[1] = member[1] };
    do
    :: end != nothing -> break
#ifdef NO_OP_BELIEVED
    :: end == nothing && claim == held && owner == me && other != nobody -> end = ok
#endif
#ifdef REFUSES_RUNNING_GUEST
    :: end == nothing && copy[me] == executing -> end = failed
#endif
    :: end == nothing && (claim == moving || owed) ->
       settle(me);
       phase[me] = starting;
       if :: gave_up -> end = failed :: else fi
    :: end == nothing && claim != moving && !owed && copy[me] == executing ->
       looked = executing;
       /* the NO-OP start: its flag is used up */
       if :: other != nobody -> link(held, me, nobody, false) :: else fi;
       end = ok
    :: end == nothing && claim != moving && !owed && copy[me] != executing ->
       if
       /* a node that the claim names must be proven inactive */
       :: claim == held && owner == 1 - me && known[1 - me] && !up[1 - me] -> end = failed
       :: else ->
          if :: !(claim == held && owner == me) -> link(held, me, nobody, false) :: else fi;
          if :: copy[me] == absent -> set_copy(me, shut_off) :: else fi;
          boot(me)
       fi
    od;
    skip;
    d_step {
      if
      :: end == ok && looked != executing -> broken = S4
      :: end == failed && copy[me] == executing && claim == held && owner == me -> broken = S8b
      :: else
      fi;
      phase[me] = idle;
      order[me] = end
    }
  } unless { !up[me] }
}

/* --- the cluster manager, and the crash --------------------------------------------------------- */

#define leaving 0
#define coming  1
#define online  2

inline go_to(n) {
  at = n;
  group = coming;
  order[at] = start;
  run Start(at)
}

active proctype ClusterManager() {
  byte at = SOURCE;
  byte group = leaving;
  order[SOURCE] = stop;
  run Stop(SOURCE);
  do
  :: group == leaving && order[SOURCE] == ok && member[TARGET] -> go_to(TARGET)
  :: group == leaving && order[SOURCE] == ok && !member[TARGET] -> go_to(SOURCE)
  :: group == coming && order[at] == ok -> group = online
  /* dead and fenced: the other node takes over */
  :: !member[at] && member[1 - at] -> go_to(1 - at)
  :: !up[SOURCE] && member[SOURCE] -> member[SOURCE] = false
  :: !up[TARGET] && member[TARGET] -> member[TARGET] = false
  od
}

inline crash(n) {
  d_step {
    up[n] = false;
    phase[n] = idle;
    if :: saved[n] -> copy[n] = shut_off :: else -> copy[n] = absent fi
  }
}

active proctype Crash() {
  if
  :: crash(SOURCE)
  :: crash(TARGET)
  :: skip
  fi
}

/* --- every state is told ------------------------------------------------------------------------ */

c_decl {
\#include <stdio.h>
\#define TOLD tell()
int tell(void);
}
c_code {
int tell(void) {
  static const char *const copies[] = {"unknown",   "absent", "defined",
                                       "executing", "paused", "incomplete"};
  static const char *const phases[] = {"idle", "starting", "stopping", "migrating", "settling"};
  static const char *const claims[] = {"none", "held", "moving", "released", "condemned"};
  static const char *const invariants[] = {"S1b-stale-executes", "S4-unproven-start",
                                           "S8b-good-copy-refused"};
  int n;
  if (now.up[0] && now.up[1] && now.copy[0] == executing && now.copy[1] == executing)
    printf("breaks S1-two-execute\n");
  if (now.broken) printf("breaks %s\n", invariants[now.broken - 1]);
  for (n = 0; n < 2; ++n)
    printf("%s %s %s, ", now.up[n] ? "up" : "down", copies[now.copy[n]], phases[now.phase[n]]);
  printf("%s", claims[now.claim]);
  if (now.owner < 2) printf(" %d", now.owner);
  if (now.other < 2) printf(" %d", now.other);
  printf("%s\n", now.owed ? " owed" : "");
  return 1;
}
}

never { do :: c_expr { TOLD } od }
