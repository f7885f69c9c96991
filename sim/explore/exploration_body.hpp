// Exploration in a world of one capacity, for the files that compile it (capacity.cpp.in). Nobody
// else includes it.
//
//   template class Explorer<World21>;
#pragma once

#include "sim/explore/exploration.hpp"
#include "sim/explore/moves.hpp"
#include "sim/explore/normal_form.hpp"
#include "sim/explore/world_model.hpp"
#include "sim/replay/cluster.hpp"
#include "sim/replay/player.hpp"
#include "sim/replay/shrink.hpp"
#include "sim/replay/world_cluster.hpp"
#include "sim/trace/recorder.hpp"
#include "sim/world/apply.hpp"
#include "sim/world/cluster.hpp"

namespace xvm::sim::explore {

// The world where most searches begin: the cluster has formed, every domain runs, its guest has
// booted, and only probes are due. One way there is gone, without faults.
//
//   const World21 world = settled(form<World21>(formation, scratch));
template <class W>
bool runs_quietly(const W& w, unsigned domain) {
  unsigned executing = 0;
  for (const auto& place : w.domains[domain].places) {
    if (place.notes.booting) return false;
    if (!fakes::executing(place.cell)) continue;
    ++executing;
    if (place.cell.guest.boot != fakes::Boot::ready) return false;
  }
  return executing == 1;
}

template <class W>
bool all_run_quietly(const W& w) {
  for (unsigned d = 0; d < w.domain_count; ++d) {
    if (!runs_quietly(w, d)) return false;
  }
  return true;
}

// The same cluster, settled; `w` itself if it does not come to rest with every domain running. What
// may still strike is kept.
template <class W>
W settled(const W& w) {
  constexpr int most_steps = 10'000;
  W quiet = w;
  quiet.faults_left.fill(0);
  Moves<W> moves;
  Scratch scratch;
  for (int i = 0; i < most_steps; ++i) {
    put_in_normal_form(quiet);
    moves.list(quiet, Order::reduced);
    if (moves.size() == 0) break;
    const auto* const work = std::find_if(moves.begin(), moves.end(), [](const Move& m) {
      return !is_probe_due<W>(m.choice) || m.choice.kind == Kind::service_look;
    });
    const bool has_look = work != moves.end() && work->choice.kind == Kind::service_look;
    if (moves.is_at_rest() && !has_look && all_run_quietly(quiet)) {
      quiet.faults_left = w.faults_left;
      return quiet;
    }
    apply(quiet, (work == moves.end() ? moves.begin() : work)->choice, scratch);
  }
  return w;
}

// A way that the search found, in the language of scenarios: each fault, repair and command with
// the event that it came right after. What the cluster does by itself is not written down: other
// latencies may bring it in another order.
//
//   statements_of(world, path)        // "when stop of d1 did read on n1: power-off n2"

// What is true right after an event and was not before; nullopt: no words for it.
template <class W>
class Moment {
 public:
  Moment(const W& w, const Choice& c) : w_(w), c_(c) {
    with_.node = c.node;
    if (c.domain != Choice::no_domain) with_.domain = c.domain;
  }
  std::optional<Condition> condition() {
    switch (c_.kind) {
      case Kind::fence: return Condition{ConditionWord::node_gone, with_};
      case Kind::join: return Condition{ConditionWord::node_member, with_};
      case Kind::begin: return of_method(ConditionWord::method_begins_on);
      case Kind::turn: return of_migration();
      case Kind::land:
        if (run().calls[c_.slot].stage == Stage::working) return of_migration();
        return of_request(run().calls[c_.slot], ConditionWord::method_did);
      case Kind::deliver: return of_next_request();
      default: return std::nullopt;
    }
  }

 private:
  const auto& run() const { return w_.domains[c_.domain].places[index(c_.node)].runs[c_.probe]; }
  Condition of_method(ConditionWord word) {
    with_.method = work_of(run().method);
    return {word, with_};
  }
  Condition of_request(const Call& call, ConditionWord word) {
    with_.word = static_cast<std::uint8_t>(request_of(call));
    return of_method(word);
  }
  std::optional<Condition> of_migration() {
    const Journey& j = w_.domains[c_.domain].journey;
    if (j.source == NodeId::none) return std::nullopt;
    with_.word = static_cast<std::uint8_t>(j.migration.phase);
    return Condition{ConditionWord::migrates_phase, with_};
  }
  std::optional<Condition> of_next_request() {
    if (run().life != Life::running) return of_method(ConditionWord::method_ends_on);
    for (const Call& call : run().calls) {
      if (call.stage != Stage::asked || !is_open(call)) continue;
      return of_request(call, ConditionWord::method_asks);
    }
    return std::nullopt;
  }

  const W& w_;
  const Choice& c_;
  Filling with_{};
};

template <class W>
std::vector<Statement> statements_of(W w, const std::vector<Choice>& path) {
  constexpr std::int64_t while_us = 1'000'000;
  std::vector<Statement> statements;
  Scratch scratch;
  Trigger trigger;
  for (const Choice& choice : path) {
    const std::optional<Deed> deed = is_deed(choice) ? deed_of(choice, W::engine) : std::nullopt;
    if (deed) statements.push_back({{}, trigger, *deed});
    apply(w, choice, scratch);
    if (deed) {
      trigger = {};
    } else if (const auto condition = Moment<W>(w, choice).condition()) {
      trigger = {TriggerKind::when, Trigger::default_bound_us, {*condition}};
    } else {
      trigger = {TriggerKind::after, while_us, {}};
    }
  }
  return statements;
}

inline RunResult result_of(const Failure& f) {
  RunResult r;
  r.verdict = f.verdict;
  r.unfit_domain = static_cast<std::uint8_t>(f.domain);
  if (f.stands_still) r.unfit = Unfit::stands_still;
  if (f.executing != 1) r.unfit = f.executing == 0 ? Unfit::nowhere : Unfit::twice;
  if (f.lapse != Lapse::none) r.unfit = Unfit::unwatched;
  r.lapse = f.lapse;
  return r;
}

template <class W>
W Explorer<W>::first_world(const Exploration& e) {
  Scratch scratch;
  Formation formation = e.formation;
  formation.has_versions = std::any_of(e.faults.begin() + first_definition_fault,
                                       e.faults.begin() + definition_faults_end,
                                       [](std::uint8_t count) { return count != 0; });
  W w = form<W>(formation, scratch);
  w.faults_left = e.faults;
  for (std::uint8_t& left : w.faults_left) left = std::min(left, e.any_faults);
  return e.cold ? w : settled(w);
}

template <class W>
Explored Explorer<W>::explore(const Exploration& e, const ShowTally& show) {
  const ModelOptions options{.any_faults = e.any_faults,
                             .order = e.reduced ? Order::reduced : Order::every,
                             .repairs = e.repairs,
                             .copies = e.copies,
                             .tools = e.tools,
                             .most_bytes = e.limits.memory_bytes};
  const auto model = std::make_unique<WorldModel<W>>(first_world(e), options);
  Search search(*model, e.limits);
  Explored found;
  found.outcome = search.run([&](const Tally& now) {
    if (show) show(now);
  });
  found.tally = search.tally();
  found.ends = model->ends();
  found.strays = model->strays();
  found.failure = result_of(model->failure());
  if (found.outcome == Outcome::complete && search.goes_on_forever()) {
    found.outcome = Outcome::violated;
    found.failure.unfit = Unfit::stands_still;
  }
  const std::vector<std::uint64_t>& keys = search.path();
  for (std::size_t i = 0; i + 1 < keys.size(); ++i) {
    if (keys[i] == keys[i + 1]) continue;  // what is wrong at rest needs no further step
    const std::vector<Choice> way = model->choices_between(keys[i], keys[i + 1]);
    found.path.insert(found.path.end(), way.begin(), way.end());
  }
  return found;
}

// What is wrong with a world at rest.
template <class W>
RunResult judge_end(W& w) {
  RunResult result;
  Moves<W> moves;
  moves.list(w, Order::reduced);
  if (!moves.is_at_rest()) return result;
  result.verdict = RestJudge<W>().check(w);
  for (unsigned d = 0; d < w.domain_count && !result.verdict; ++d) {
    if (const Failure f = failure_at_rest(w, d)) return result_of(f);
  }
  return result;
}

template <class W>
RunResult Explorer<W>::follow(const Exploration& e, const std::vector<Choice>& path,
                              const Recording& recording) {
  constexpr std::int64_t second_us = 1'000'000;
  Scratch scratch;
  W w = first_world(e);
  Recorder<W> recorder(numbered_names(w.node_count, w.domain_count), recording.about,
                       recording.sink);
  recorder.begin(w);
  scratch.watch = &recorder;
  Judge<W> judge(w);
  RunResult result;
  std::int64_t now_us = 0;
  for (const Choice& choice : path) {
    now_us += second_us;
    recorder.before(now_us, choice, w);
    apply(w, choice, scratch);
    result.verdict = judge.check(w, scratch.deeds);
    recorder.after(now_us, choice, w, scratch.deeds, result.verdict);
  }
  if (!result.verdict) result = judge_end(w);
  recorder.end(result.verdict ? std::string(name_of(result.verdict)) : std::string());
  return result;
}

template <class W>
std::vector<Statement> Explorer<W>::tell(const Exploration& e, const std::vector<Choice>& path) {
  return statements_of(first_world(e), path);
}

}  // namespace xvm::sim::explore
