// Test support. One method against one adversary, every step held against the rules of conduct. It
// must end, find no hole in a table and break no rule, whatever it is told.
//
//   Walk walk(/*seed=*/7);
//   if (walk.run() != WalkEnd::finished) report(walk.what());
#pragma once

#include "model/machine/context.hpp"
#include "model/machine/dice.hpp"
#include "model/machine/step.hpp"
#include "model/vocabulary/method.hpp"

#include <array>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace xvm {

// --- conduct -------------------------------------------------------------------------------------

// Test support. Watches one method from outside, event by event and action by action, and names the
// rule that a step broke. It knows only what the machine was told, so it holds
// in any world, lying hypervisors included.
//
//   Conduct conduct(setting);
//   if (auto broken = conduct.see(before, event, out, after)) report(to_text(*broken));

enum class ConductRule : std::uint8_t {
  s4_stop_is_proven,  // S4, R1: success of a stop follows an inactive observation or a gone witness
  s4_start_is_proven,      // S4: success of a start follows an observation of the domain here
  s4_hand_over_is_proven,  // S4: success of a hand-over that moved follows an observation at the
                           // target
  r3_named_are_proven,     // R3: a start takes over only what the claim's nodes were proven to have
                           // let go
  r4_act_follows_reread,   // R4: the event right before an act is the claim, read and unchanged
  r4_blind_is_a_stop_here,   // R1: without a readable claim only a stop takes down its own copy
  r4_create_is_held,         // R4: created only while held by the node that creates
  r4_resume_is_owed,         // R7: resumed only while the claim says that its resume is owed
  r4_peer_destroy_is_named,  // R4: a copy elsewhere is destroyed only if the claim names it to go
  r4_links_next_epoch,       // R4: what is linked succeeds exactly the claim that was believed
  r8_undefine_is_saved,      // R8: a definition is undefined only after it was saved
  s6_evidence_is_kept,       // R7: no undefine while a migration of that node is unsettled
  r10_migration_is_allowed,  // R10, R3: what migrates was asked for, sound and executing
  r13_probe_only_looks,      // R13: a probe changes nothing
  r13_janitor_never_starts,  // R13: reconcile creates, migrates and shuts down nothing
  validate_only_inspects,    // section 3 of the 2008 design
  s8_hand_over_never_stops,  // a hand-over has no fallback to shutdown
  s5_target_is_fit,          // section 5, R14: migrates only to a node that was found fit
  r4_running_copy_stays,     // R4: settling destroys no copy that is the only one to execute
  r6_settles_when_idle,      // R6: a migration is settled only when its job is over
  r7_resume_after_proof,     // R7: resumed only when the other copy is proven gone
  r11_copy_is_aborted,       // R11: a copy that takes too long is aborted
  r13_methods_settle,        // R13, R14: reconcile leaves alone what a method may look after
  r15_off_is_off,            // R15: disabled means off, where the last stop migrated it, too
  r7_copy_is_evident,        // R7, R10: a copy is committed only if nothing ran on past it
  r4_sweep_is_proven,        // R4: reconcile destroys its copy only where another one executes
  r8_create_is_saved,        // R8: what is created was exported before, or defined from an export
  r14_undefine_is_drained,   // R14: a stop undefines only when no call for the domain waits
  r17_no_way_back,   // R17: a post-copy is claimed as one, and its source never gets the guest back
  node_of_the_list,  // every request names a node of the resource's list
  ends_with_finish,  // a method is finished exactly by one Finish, its last action
};
template <>
struct EnumText<ConductRule> {
  static constexpr std::array text{"S4: stop success without proof"sv,
                                   "S4: start success without proof"sv,
                                   "S4: hand-over success without proof"sv,
                                   "R3: taken over although a named node is not proven inactive"sv,
                                   "R4: act without the claim read right before it"sv,
                                   "R1/R4: blind act that is not a stop's own"sv,
                                   "R4: create while the claim is not held here"sv,
                                   "R7: resume that is not owed"sv,
                                   "R4: a peer's copy destroyed that the claim does not name"sv,
                                   "R4: linked epoch is not the next one"sv,
                                   "R8: undefine of an unsaved definition"sv,
                                   "R7: undefine destroys the evidence of a migration"sv,
                                   "R10: migration that was not allowed"sv,
                                   "R13: probe does more than look"sv,
                                   "R13: reconcile starts or stops a domain"sv,
                                   "validate does more than inspect"sv,
                                   "R16: hand-over shuts its own domain down"sv,
                                   "section 5: migration to a node that was not found fit"sv,
                                   "R4: destroyed the only copy that executes"sv,
                                   "R6: settled while the migration may still run"sv,
                                   "R7: resumed while the other copy may be active"sv,
                                   "R11: a copy is not aborted when its time is over"sv,
                                   "R13: reconcile settles what a method may look after"sv,
                                   "R15: disabled, and left running where it was migrated"sv,
                                   "R7: committed a copy that its source may have run past"sv,
                                   "R4: swept while no other copy is seen executing"sv,
                                   "R8: create of an unsaved definition"sv,
                                   "R14: undefine while a call for the domain may wait"sv,
                                   "R17: a post-copy that is not claimed, or is taken back"sv,
                                   "a request names no node of the list"sv,
                                   "Finish and the end of the method do not coincide"sv};
};

class Conduct {
 public:
  explicit Conduct(const Setting& setting) : setting_(setting) {}

  // Judges one step; the machine before and after it, the event, and the actions of this step
  // alone.
  std::optional<ConductRule> see(const Machine& before, const Event& event, const Outbox& out,
                                 const Machine& after);

  // How often a rule had something to judge: a rule that never has is no test.
  std::array<std::uint64_t, enum_count<ConductRule>> exercised{};

 private:
  void learn(const Machine& before, const Event& event);
  void forget(const Action& action);
  void check(ConductRule rule, bool holds);
  void check_action(const Machine& before, const Event& event, const Action& action,
                    const Machine& after);
  void check_act(const Machine& before, const Event& event, const Act& act, const Machine& after);
  void check_destroy(const Claim& believed, NodeId node, const Machine& after);
  void check_migration(const Machine& before, const StartMigration& request);
  void check_link(const Machine& before, const LinkClaim& link);
  void check_finish(const Finish& finish, const Machine& after);
  void check_settling(const Claim& believed, const Act& act);
  void check_reconcile(const Claim& believed, const Action& action);
  void check_commit(const Claim& believed, const LinkClaim& link);
  void check_sweep(const Claim& believed);
  void check_target_off(const Context& context);
  void check_scope(const Action& action);

  bool is_known_inactive(NodeId n) const { return proves_inactive(known(n)); }
  bool is_member(NodeId n) const;
  bool has_left(NodeId source) const;
  Seen known(NodeId n) const { return index(n) < max_nodes ? known_[index(n)] : Seen::unknown; }

  Setting setting_;
  Facts facts_;
  std::array<Seen, max_nodes>
      known_{};                // last answer since the last act there; unknown after an act
  NodeSet saved_ = {};         // exported, quarantined, or defined from an export
  NodeSet not_for_boot_ = {};  // says an export, and nothing was defined there since
  NodeSet fit_ = {};           // targets that passed their check, since the last migration there
  NodeSet idle_ = {};          // nodes without a migration job, since the last one from there
  NodeSet died_ = {};          // sources whose guest was seen dead in mid-copy
  NodeSet arrived_ = {};       // targets of a copy that this method made, and that ended well
  std::optional<ConductRule> broken_;
};

// --- walk ----------------------------------------------------------------------------------------

// Test support. An executor that answers a machine's requests in any way that the ports allow:
// every outcome, any order, lies, lost links, unreadable claims, timers at any moment. It promises
// only what an executor must: one answer for each request, Watch reports until Unwatch, timers only
// while armed, claims that obey link(2).
//
//   Adversary adversary(setting, /*seed=*/7);
//   adversary.note_requests(out);                         // what the machine asked for
//   while (!machine.finished()) step(machine, adversary.next(), out);
//
// In fair mode armed timers and open requests end within a bounded number of events and nobody else
// links claims any more; the answers stay arbitrary.
class Adversary {
 public:
  Adversary(const Setting& setting, std::uint64_t seed);

  void note_requests(const Outbox& out);
  // Picks and consumes the next event. Never called without something open: see is_idle().
  Event next();
  void be_fair() { fair_ = true; }

  // Nothing is asked, armed or watched: a machine that is not finished would hang for ever.
  bool is_idle() const { return open_.empty() && armed_.empty() && watched_.empty(); }

  const Claim& newest() const { return newest_; }

 private:
  struct Open {
    Action request;
    unsigned age = 0;  // events since it was asked
  };
  struct Armed {
    Timer timer;
    unsigned age = 0;
  };
  // What the adversary says when it does not lie: one domain on every node.
  struct Truth {
    Activity activity = Activity::inactive;
    bool defined = false;
  };

  void take(const Action& action);
  void arm(Timer timer);
  void grow_older();
  bool lies() { return !dice_.percent(honesty_); }

  Event answer(const Action& request);
  Event expire(std::size_t position);
  Event observe(NodeId node);
  Event read_claim();
  Event link_claim(const Claim& next);
  Event act(const Act& request);
  Event migrate(const StartMigration& request);
  Event read_facts();
  CallOutcome outcome();
  ExportOutcome exported();
  ExportOutcome quarantined() { return bare_ ? ExportOutcome::failed : exported(); }
  Claim foreign_claim();
  NodeId any_node();
  Truth& truth(NodeId node) { return truth_[index(node)]; }

  Setting setting_;
  Dice dice_;
  unsigned honesty_;   // percent of answers that agree with the truth
  bool meddlers_;      // others link claims, too
  bool starves_;       // timers run out rarely, although nothing else happens but chatter
  bool bare_ = false;  // nothing was exported yet: there is nothing to define from
  bool disk_fails_ = false;
  bool fair_ = false;
  Facts facts_;
  Claim newest_;
  std::array<Truth, max_nodes> truth_{};
  std::vector<Open> open_;
  std::vector<Armed> armed_;
  std::vector<NodeId> watched_;
};

// Every claim that somebody could have linked with this epoch: any state, any two nodes of the
// list.
std::vector<Claim> plausible_claims(NodeSet nodes, std::uint32_t epoch);

// A setting drawn from the seed; method, engine and failover type walk through their product.
Setting setting_of(std::uint64_t seed);

enum class WalkEnd : std::uint8_t { finished, hole, hang, endless, broken_rule };

class Walk {
 public:
  // Called after each step: the machine before and after it, the event, and what it asks for.
  using Tell =
      std::function<void(const Machine&, const Event&, const Outbox&, const Machine& after)>;

  // The method, its setting and the adversary are made from the seed alone.
  explicit Walk(std::uint64_t seed, Tell tell = {});

  WalkEnd run();
  // What went wrong: a rule of conduct, or where it came to a stand.
  const std::string& what() const { return what_; }

  const Setting& setting() const { return setting_; }
  const Conduct& conduct() const { return conduct_; }
  unsigned fair_used() const { return fair_used_; }  // steps since the adversary was fair
  std::uint64_t steps() const { return steps_; }

 private:
  bool advance();
  bool feed(const Event& event);
  bool fail(WalkEnd end, std::string_view what);

  Setting setting_;
  Adversary adversary_;
  Conduct conduct_;
  Machine machine_;
  Outbox out_;
  Tell tell_;
  WalkEnd end_ = WalkEnd::finished;
  std::string what_ = "still running in a fair world";
  unsigned fair_used_ = 0;
  std::uint64_t steps_ = 0;
};

}  // namespace xvm
