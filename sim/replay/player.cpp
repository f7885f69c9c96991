#include "sim/replay/player.hpp"

#include "sim/scenario/parse.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::sim {

// --- player --------------------------------------------------------------------------------------

bool Player::fail(Shortfall shortfall, std::size_t line, std::string what) {
  if (!ending_.problem) {
    ending_.problem = Problem{line, std::move(what)};
    ending_.shortfall = shortfall;
  }
  return false;
}
bool Player::fail(Shortfall shortfall, std::string what) {
  return fail(shortfall, line_, std::move(what));
}

// --- time ----------------------------------------------------------------------------------------

bool Player::expect_lasting(const Lasting& lasting) {
  const Expectation& e = *lasting.expectation;
  const bool wanted = e.scope == Scope::always;
  if (truth_.holds(e.conditions) == wanted) return true;
  const std::string found = wanted ? truth_.found(e.conditions) : "that it is true";
  return fail(Shortfall::expectation, lasting.line,
              fmt::format("expected {} {}, found {} {} after the statements began",
                          to_text(e.scope), print(scenario_, e.conditions), found,
                          print_duration((cluster_.now_us() - began_us_) / 1000 * 1000)));
}

// After an event.
bool Player::is_sound() {
  const Verdict& v = cluster_.verdict();
  ending_.verdict = v;
  if (v.impossible) {
    return fail(Shortfall::invariant, "a method was told what it never asked for");
  }
  if (v) {
    const NodeId n = v.broken.node;
    return fail(Shortfall::invariant,
                fmt::format("expected every invariant to hold, found {} of {}{}", name_of(v),
                            scenario_.domains[v.domain].name,
                            n == NodeId::none ? "" : " on " + scenario_.nodes[index(n)]));
  }
  for (const Lasting& lasting : lasting_) {
    if (!expect_lasting(lasting)) return false;
  }
  return true;
}

Player::Reached Player::go(std::int64_t end_us, const std::function<bool()>& until) {
  if (ending_.problem) return Reached::failure;
  if (until()) return Reached::what;
  while (true) {
    const bool goes_on = cluster_.advance(end_us);
    if (!goes_on && !cluster_.verdict()) break;
    if (!is_sound()) return Reached::failure;
    if (until()) return Reached::what;
  }
  cluster_.pass_to(end_us);
  return Reached::time;
}

bool Player::pass(std::int64_t end_us) {
  return go(end_us, [] { return false; }) != Reached::failure;
}

// --- the statements ------------------------------------------------------------------------------

bool Player::all_run() const {
  for (unsigned d = 0; d < cluster_.domain_count(); ++d) {
    unsigned ready = 0;
    for (unsigned n = 0; n < cluster_.node_count(); ++n) {
      const fakes::DomainCell& cell = cluster_.cell(d, node_at(n));
      if (!fakes::executing(cell)) continue;
      const bool online = cluster_.group(d, node_at(n)) == GroupWord::online;
      if (online && cell.guest.boot != fakes::Boot::booting) ++ready;
    }
    if (ready != 1) return false;
  }
  return true;
}

bool Player::begin() {
  if (!scenario_.cold) {
    const Reached reached = go(hour_us, [this] { return all_run() && truth_.under_way().empty(); });
    if (reached == Reached::failure) return false;
    if (reached == Reached::time) {
      std::string found = truth_.under_way();
      for (unsigned d = 0; found.empty() && d < cluster_.domain_count(); ++d) {
        if (truth_.executing(d) != 1) found = scenario_.domains[d].name + " does not run";
      }
      return fail(Shortfall::beginning,
                  fmt::format("expected every domain to run and all to be quiet within an hour, "
                              "found: {} ('begins: cold' waits for nothing)",
                              found));
    }
  }
  began_us_ = cluster_.now_us();
  diary_.begin();
  return true;
}

bool Player::await(const Conditions& conditions, std::int64_t bound_us) {
  const Reached reached =
      go(cluster_.now_us() + bound_us, [&] { return truth_.holds(conditions); });
  if (reached == Reached::time) {
    fail(Shortfall::expectation,
         fmt::format("expected {} within {}, found {}", print(scenario_, conditions),
                     print_duration(bound_us), truth_.found(conditions)));
  }
  if (reached == Reached::what) call_ = truth_.call_of(conditions);
  return reached == Reached::what;
}

bool Player::await(const Trigger& t) {
  call_.reset();
  switch (t.kind) {
    case TriggerKind::at_once:
    case TriggerKind::within: return true;
    case TriggerKind::at:
      if (cluster_.now_us() > began_us_ + t.us) {
        if (scenario_.storm) return true;  // deeds take their time on real nodes
        return fail(
            Shortfall::expectation,
            fmt::format("expected to be at {}, found it past: {} since the statements began",
                        print_duration(t.us), print_duration(cluster_.now_us() - began_us_)));
      }
      // Deeds of one moment follow each other, with no event between them.
      return cluster_.now_us() == began_us_ + t.us || pass(began_us_ + t.us);
    case TriggerKind::after: return pass(cluster_.now_us() + t.us);
    case TriggerKind::when: break;
  }
  return await(t.conditions, t.us);
}

std::string Player::try_deed(const Deed& deed) {
  const std::string why =
      act(scenario_, cluster_, deed, call_, [this, &deed] { diary_.deed(deed); });
  return why.empty() ? why : fmt::format("'{}' is impossible: {}", print(scenario_, deed), why);
}

bool Player::do_deed(const Deed& deed) {
  const std::string wrong = try_deed(deed);
  if (wrong.empty()) return is_sound();
  if (!scenario_.storm) return fail(Shortfall::impossible, wrong);
  ending_.passed_over.push_back({line_, wrong});
  return true;
}

bool Player::expect(const Expectation& e) {
  if (e.scope != Scope::now) {
    lasting_.push_back({line_, &e});
    return expect_lasting(lasting_.back());
  }
  if (truth_.holds(e.conditions)) return true;
  const Condition& first = e.conditions.front();
  if (first.word == ConditionWord::runs && truth_.executing(first.with.domain) == 0) {
    ending_.why = cluster_.why_not_running(first.with.domain);
  }
  return fail(Shortfall::expectation,
              fmt::format("expected {}, found {}", print(scenario_, e.conditions),
                          truth_.found(e.conditions)));
}

bool Player::perform(const Statement& statement) {
  line_ = statement.line.number;
  if (!await(statement.trigger)) return false;
  if (const auto* deed = std::get_if<Deed>(&statement.what)) return do_deed(*deed);
  const auto& e = std::get<Expectation>(statement.what);
  if (statement.trigger.kind == TriggerKind::within) {
    return await(e.conditions, statement.trigger.us);
  }
  if (e.conditions[0].word == ConditionWord::no_recovery) {
    left_.push_back(&statement);
    return true;
  }
  return expect(e);
}

Ending Player::play() {
  if (!begin()) return ending_;
  for (const Statement& statement : scenario_.statements) {
    if (!perform(statement)) return ending_;
  }
  diary_.end();
  finish();
  return ending_;
}

// --- end -----------------------------------------------------------------------------------------

// The end of a scenario: all comes to rest, what is broken is repaired, and every domain must
// execute on exactly one node, unless the file says why not.

namespace {

// Nothing: as far as the cluster manager goes, it should run.
std::optional<Excuse> excuse_for(NoRecovery why) {
  switch (why) {
    case NoRecovery::none: return std::nullopt;
    case NoRecovery::disabled: return Excuse::disabled;
    case NoRecovery::kept_offline: return Excuse::offline;
    case NoRecovery::suspended: return Excuse::suspended;
    case NoRecovery::unmanaged: return Excuse::unmanaged;
    case NoRecovery::stop_failed: return Excuse::stop_failed;
    case NoRecovery::start_failed: return Excuse::start_failed;
    case NoRecovery::starts_failed_about:
    case NoRecovery::no_member:
    case NoRecovery::banned:
    case NoRecovery::no_room:
    case NoRecovery::affinity_forbids: return Excuse::no_eligible_node;
    case NoRecovery::not_fenced: return Excuse::fencing_failed;
    case NoRecovery::no_quorum: return Excuse::no_quorum;
    case NoRecovery::not_monitored: return Excuse::not_monitored;
    case NoRecovery::restarts_used_up: return Excuse::restarts_used_up;
    case NoRecovery::stays_off: return Excuse::powered_off;
    case NoRecovery::paused: return Excuse::paused;
    case NoRecovery::managed_save: return Excuse::managed_save;
    case NoRecovery::name_taken: return Excuse::name_taken;
    case NoRecovery::claim_torn: return Excuse::claim_torn;
    case NoRecovery::claims_lost: return Excuse::admin_lost;
    case NoRecovery::definition_lost: return Excuse::definition_lost;
    case NoRecovery::log_only: return Excuse::log_only;
  }
  return std::nullopt;
}

}  // namespace

// What has begun ends; a guest that was found dead is restarted, and so on.
bool Player::settle() {
  const Reached reached =
      go(cluster_.now_us() + 2 * hour_us, [this] { return truth_.under_way().empty(); });
  return reached != Reached::failure;
}

// Time passes between the repairs: a node must be gone before it boots.
bool Player::repair() {
  for (unsigned round = 0; round < 20; ++round) {
    const std::vector<Choice> repairs = cluster_.repairs();
    if (repairs.empty()) return true;
    for (const Choice& choice : repairs) {
      const std::vector<Choice> still = cluster_.repairs();
      if (std::find(still.begin(), still.end(), choice) == still.end()) continue;
      cluster_.happen(choice);
      if (!is_sound()) return false;
    }
    if (!pass(cluster_.now_us() + 30 * second)) return false;
  }
  return true;
}

// Commands that come while a group is busy are refused, and a start that failed keeps its node from
// being tried for a while: more than once.
bool Player::undo_orders() {
  constexpr int rounds = 3;
  for (int round = 0; round < rounds; ++round) {
    for (unsigned d = 0; d < cluster_.domain_count(); ++d) {
      for (const Deed& deed : countermands(cluster_, static_cast<DomainPlace>(d))) {
        act(scenario_, cluster_, deed);
        if (!is_sound()) return false;
      }
    }
    if (!settle() || !pass(cluster_.now_us() + 300 * second)) return false;
    if (all_run()) return true;
  }
  return true;
}

bool Player::judge_rest() {
  const Verdict v = cluster_.verdict_at_rest();
  if (!v) return true;
  ending_.verdict = v;
  return fail(Shortfall::rest,
              fmt::format("expected every invariant to hold at rest, found {} of {}", name_of(v),
                          scenario_.domains[v.domain].name));
}

bool Player::judge_executes(unsigned domain) {
  const unsigned executing = truth_.executing(domain);
  if (executing == 1) return true;
  Condition runs;
  runs.word = ConditionWord::runs;
  runs.with.domain = static_cast<DomainPlace>(domain);
  const NoRecovery why = executing == 0 ? cluster_.why_not_running(domain) : NoRecovery::none;
  const std::string hint = why == NoRecovery::none ? "" : fmt::format(" ({})", to_text(why));
  return fail(Shortfall::recovery, fmt::format("expected {} at the end (L1), found {}{}",
                                               print(scenario_, runs), truth_.found(runs), hint));
}

bool Player::judge_recovery() {
  const auto all_run = [this] {
    for (unsigned d = 0; d < cluster_.domain_count(); ++d) {
      if (truth_.executing(d) != 1) return false;
    }
    return truth_.under_way().empty();
  };
  if (go(cluster_.now_us() + 3 * hour_us, all_run) == Reached::failure) return false;
  if (!pass(cluster_.now_us() + 300 * second)) return false;  // and it stays so
  if (go(cluster_.now_us() + hour_us, all_run) == Reached::failure) return false;
  for (unsigned d = 0; d < cluster_.domain_count(); ++d) {
    if (!judge_executes(d)) return false;
  }
  return judge_rest();
}

// A node that the cluster manager counts in although it cannot be heard.
bool Player::is_lost_member(NodeId n) const {
  if (!cluster_.is_member(n)) return false;
  if (!cluster_.host(n).up || cluster_.stands_still(n)) return true;
  for (unsigned i = 0; i < cluster_.node_count(); ++i) {
    const NodeId other = node_at(i);
    if (other == n || !cluster_.is_member(other)) continue;
    if (cluster_.is_cut(n, other) || cluster_.is_cut(other, n)) return true;
  }
  return false;
}

// The excuse must be true of the cluster.
bool Player::is_excused(const Condition& c) {
  const auto excuse = static_cast<Excuse>(c.with.word);
  const NoRecovery why = cluster_.why_not_running(c.with.domain);
  const auto some_node = [this](auto&& is) {
    for (unsigned n = 0; n < cluster_.node_count(); ++n) {
      if (is(node_at(n))) return true;
    }
    return false;
  };
  switch (excuse) {
    case Excuse::fencing_failed:
      if (why == NoRecovery::not_fenced) return true;
      return some_node([this](NodeId n) { return is_lost_member(n); });
    case Excuse::admin_lost:
      return cluster_.admin() != Admin::served ||
             some_node([this](NodeId n) { return cluster_.lost_admin(n); });
    case Excuse::silent_peer:
      return some_node([this](NodeId n) {
        return is_lost_member(n) || (cluster_.is_member(n) && !cluster_.host(n).answers());
      });
    case Excuse::quiesced: return why == NoRecovery::kept_offline;
    // target-role Stopped is both.
    case Excuse::offline:
      return excuse_for(why) == excuse ||
             (cluster_.engine() == Engine::pacemaker && why == NoRecovery::disabled);
    default: return excuse_for(why) == excuse;
  }
}

bool Player::judge_no_recovery(const Condition& c) {
  const auto excuse = static_cast<Excuse>(c.with.word);
  if (truth_.executing(c.with.domain) != 0) {
    return fail(Shortfall::expectation,
                fmt::format("expected {}, found {}", print(scenario_, c), truth_.found(c)));
  }
  if (is_excused(c)) return true;
  return fail(Shortfall::expectation,
              fmt::format("expected that {} need not run because {}, found another reason: {}",
                          scenario_.domains[c.with.domain].name, to_text(excuse),
                          to_text(cluster_.why_not_running(c.with.domain))));
}

bool Player::finish() {
  if (!settle()) return false;
  diary_.close();
  lasting_.clear();
  if (left_.empty()) {
    return repair() && settle() && (!scenario_.storm || undo_orders()) && judge_recovery();
  }
  if (!pass(cluster_.now_us() + 1800 * second)) return false;  // they had the time
  std::vector<bool> named(cluster_.domain_count());
  for (const Statement* statement : left_) {
    line_ = statement->line.number;
    const Condition& c = std::get<Expectation>(statement->what).conditions[0];
    named[c.with.domain] = true;
    if (!judge_no_recovery(c)) return false;
  }
  for (unsigned d = 0; d < cluster_.domain_count(); ++d) {
    if (!named[d] && !judge_executes(d)) return false;
  }
  return true;
}

}  // namespace xvm::sim
