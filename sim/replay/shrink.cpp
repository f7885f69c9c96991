#include "sim/replay/shrink.hpp"

#include "sim/scenario/parse.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>

namespace xvm::sim {

// --- failure -------------------------------------------------------------------------------------

namespace {

// What an expectation says, without its trigger.
std::string expectation_text(const Scenario& s, std::size_t line) {
  if (line == 0 || line > s.statements.size()) return "what is expected of every scenario";
  Statement statement = s.statements[line - 1];
  statement.trigger = {};
  return print(s, statement);
}

std::string kind_of(const Scenario& s, const Performance& p) {
  switch (p.shortfall) {
    case Shortfall::none: return {};
    case Shortfall::invariant:
    case Shortfall::rest: return std::string(name_of(p.verdict));
    case Shortfall::recovery: return "L1: a domain does not come back";
    case Shortfall::formation:
    case Shortfall::beginning:
    case Shortfall::impossible:
    case Shortfall::expectation: break;
  }
  return because(expectation_text(s, p.problem->line), p.why);
}

}  // namespace

std::string because(const std::string& expectation, NoRecovery why) {
  return why == NoRecovery::none ? expectation : fmt::format("{} ({})", expectation, to_text(why));
}

Failure failure_of(const Scenario& scenario) {
  Scenario s = scenario;
  for (std::size_t i = 0; i < s.statements.size(); ++i) s.statements[i].line.number = i + 1;
  const Performance p = perform(s, s.engines.front(), s.seed);
  Failure failure{kind_of(s, p), Failure::nowhere, p.simulated_us, p.events};
  if (p.shortfall == Shortfall::impossible) failure.impossible = p.problem->line - 1;
  return failure;
}

// --- smaller -------------------------------------------------------------------------------------

namespace {

// What a phrase becomes when one domain or one node is not there; false: the phrase is about it.
class Removal {
 public:
  Removal(std::optional<DomainPlace> domain, std::optional<NodeId> node)
      : domain_(domain), node_(node) {}

  bool keep(DomainPlace& d) const {
    if (!domain_ || d == no_domain) return true;
    if (d == *domain_) return false;
    if (d > *domain_) --d;
    return true;
  }
  bool keep(NodeId& n) const {
    if (!node_ || n == NodeId::none) return true;
    if (n == *node_) return false;
    if (index(n) > index(*node_)) n = static_cast<NodeId>(index(n) - 1);
    return true;
  }
  bool keep(Filling& f) const {
    return keep(f.domain) && keep(f.node) && keep(f.other) &&
           std::all_of(f.steps.begin(), f.steps.end(),
                       [this](SequenceStep& step) { return keep(step.node); });
  }
  bool keep(Conditions& conditions) const {
    return std::all_of(conditions.begin(), conditions.end(),
                       [this](Condition& c) { return keep(c.with); });
  }
  bool keep(Statement& s) const {
    if (!keep(s.trigger.conditions)) return false;
    if (auto* deed = std::get_if<Deed>(&s.what)) return keep(deed->with);
    return keep(std::get<Expectation>(s.what).conditions);
  }
  bool keep(AffinityOption& a) const { return keep(a.to); }
  // An option that named nothing else is gone.
  bool keep(Option& o) const {
    if (o.nodes.empty() && o.affinities.empty()) return true;
    keep_some(o.nodes);
    keep_some(o.affinities);
    return !o.nodes.empty() || !o.affinities.empty();
  }
  template <class T>
  void keep_some(std::vector<T>& all) const {
    std::vector<T> kept;
    for (T& one : all) {
      if (keep(one)) kept.push_back(std::move(one));
    }
    all = std::move(kept);
  }

 private:
  std::optional<DomainPlace> domain_;
  std::optional<NodeId> node_;
};

void apply(Scenario& s, const Removal& removal) {
  removal.keep_some(s.statements);
  for (DomainLine& d : s.domains) removal.keep_some(d.options);
  removal.keep_some(s.group);
  removal.keep_some(s.cluster);
}

Options& options_at(Scenario& s, std::size_t place) {
  if (place < s.domains.size()) return s.domains[place].options;
  return place == s.domains.size() ? s.group : s.cluster;
}

constexpr std::int64_t ms_us = 1'000;
constexpr std::int64_t s_us = 1'000'000;

}  // namespace

Scenario without_domain(const Scenario& s, DomainPlace domain) {
  Scenario less = s;
  if (s.domains.size() < 2) return less;
  less.domains.erase(less.domains.begin() + domain);
  apply(less, Removal(domain, std::nullopt));
  return less;
}

Scenario without_node(const Scenario& s, NodeId node) {
  Scenario less = s;
  if (s.nodes.size() < 2) return less;
  less.nodes.erase(less.nodes.begin() + index(node));
  apply(less, Removal(std::nullopt, node));
  return less;
}

std::vector<OptionPlace> options_of(const Scenario& s) {
  std::vector<OptionPlace> all;
  Scenario copy = s;
  for (std::size_t place = 0; place < s.domains.size() + 2; ++place) {
    const std::size_t count = options_at(copy, place).size();
    for (std::size_t i = 0; i < count; ++i) all.push_back({place, i});
  }
  return all;
}

Scenario with_options(const Scenario& s, const std::vector<OptionPlace>& kept) {
  Scenario less = s;
  Scenario copy = s;
  for (std::size_t place = 0; place < s.domains.size() + 2; ++place) {
    Options& options = options_at(less, place);
    options.clear();
    for (const OptionPlace& at : kept) {
      if (at.place == place) options.push_back(options_at(copy, place)[at.index]);
    }
  }
  return less;
}

std::vector<Scenario> usual_headers(const Scenario& s) {
  std::vector<Scenario> all;
  const auto usual = [&](auto member, auto value) {
    if (s.*member == value) return;
    all.push_back(s);
    all.back().*member = value;
  };
  usual(&Scenario::slow_calls, std::uint8_t{1});
  usual(&Scenario::slow_guests, std::uint8_t{1});
  usual(&Scenario::slow_copies, std::uint8_t{1});
  usual(&Scenario::stragglers, false);
  usual(&Scenario::seed, std::uint64_t{1});
  return all;
}

std::vector<Scenario> rounder_times(const Scenario& s, std::size_t statement) {
  std::vector<Scenario> all;
  const Trigger& trigger = s.statements[statement].trigger;
  const bool has_time = trigger.kind == TriggerKind::at || trigger.kind == TriggerKind::after;
  if (!has_time) return all;
  std::int64_t before_us = 0;
  for (std::size_t i = 0; i < statement && trigger.kind == TriggerKind::at; ++i) {
    const Trigger& t = s.statements[i].trigger;
    if (t.kind == TriggerKind::at) before_us = std::max(before_us, t.us);
  }
  for (const std::int64_t unit : {60 * s_us, 10 * s_us, s_us, 100 * ms_us, 10 * ms_us, ms_us}) {
    if (trigger.us % unit == 0) break;
    const std::int64_t lower = trigger.us / unit * unit;
    for (const std::int64_t us : {lower, lower + unit}) {
      if (us < before_us) continue;
      all.push_back(s);
      all.back().statements[statement].trigger.us = us;
    }
  }
  return all;
}

std::vector<Scenario> plainer_deeds(const Scenario& s, std::size_t statement) {
  using enum DeedWord;
  constexpr std::array<std::pair<DeedWord, DeedWord>, 6> plainer{
      std::pair{lose_call_number, lose_call}, std::pair{lose_probe_call, lose_call},
      std::pair{kill_probe, kill_agent},      std::pair{tear_claim, admin_torn},
      std::pair{admin_stale_on, admin_stale}, std::pair{mend_claim, admin_back}};
  std::vector<Scenario> all;
  const auto* deed = std::get_if<Deed>(&s.statements[statement].what);
  for (const auto& [from, to] : plainer) {
    if (deed == nullptr || deed->word != from) continue;
    all.push_back(s);
    std::get<Deed>(all.back().statements[statement].what).word = to;
  }
  return all;
}

// --- shrink --------------------------------------------------------------------------------------

namespace {

class Shrinker {
 public:
  Shrinker(const Scenario& scenario, const FailureJudge& judge, const ShrinkWays& ways)
      : least_(scenario), judge_(judge), ways_(ways) {
    least_.timelines.clear();  // of the long story
  }

  Shrunk go() {
    if (!find_kind()) return {least_, {}, tries_};
    constexpr int most_rounds = 6;
    bool smaller = true;
    for (int round = 0; smaller && round < most_rounds; ++round) {
      smaller = fewer_statements();
      smaller = fewer_domains() || smaller;
      smaller = fewer_nodes() || smaller;
      smaller = fewer_options() || smaller;
      smaller = first_of(usual_headers(least_)) || smaller;
      smaller = simpler_statements() || smaller;
    }
    return {least_, kind_, tries_};
  }

 private:
  // Under the first engine that shows it.
  bool find_kind() {
    const std::vector<EngineWord> engines = least_.engines;
    for (const EngineWord engine : engines) {
      least_.engines = {engine};
      kind_ = judged(least_).kind;
      if (!kind_.empty()) return true;
    }
    least_.engines = engines;
    return false;
  }

  Failure judged(const Scenario& s) {
    ++tries_;
    Failure failure = judge_(s);
    if (ways_.tell) {
      ways_.tell({tries_, least_.statements.size(), least_.nodes.size(), least_.domains.size()});
    }
    return failure;
  }

  // A deed that makes no sense without what was left out is left out, too.
  bool fails(Scenario& s) {
    while (tries_ < ways_.most_tries) {
      const Failure failure = judged(s);
      if (failure.kind == kind_) return true;
      if (failure.impossible >= s.statements.size()) return false;
      s.statements.erase(s.statements.begin() + static_cast<std::ptrdiff_t>(failure.impossible));
    }
    return false;
  }
  bool accept(Scenario candidate) {
    if (candidate == least_ || !fails(candidate)) return false;
    least_ = std::move(candidate);
    return true;
  }
  bool first_of(std::vector<Scenario> candidates) {
    return std::any_of(candidates.begin(), candidates.end(),
                       [this](Scenario& s) { return accept(std::move(s)); });
  }

  bool fewer_statements() {
    const std::size_t before = least_.statements.size();
    const auto fails_with = [this](std::vector<Statement>& some) {
      Scenario s = least_;
      s.statements = some;
      if (!fails(s)) return false;
      some = s.statements;
      least_ = std::move(s);
      return true;
    };
    ddmin(least_.statements, fails_with);
    return least_.statements.size() < before;
  }
  bool fewer_domains() {
    bool any = false;
    for (std::size_t d = least_.domains.size(); d-- > 0;) {
      any = accept(without_domain(least_, static_cast<DomainPlace>(d))) || any;
    }
    return any;
  }
  bool fewer_nodes() {
    bool any = false;
    for (std::size_t n = least_.nodes.size(); n-- > 0;) {
      any = accept(without_node(least_, node_at(n))) || any;
    }
    return any;
  }
  bool fewer_options() {
    const Scenario all = least_;
    const std::vector<OptionPlace> options = options_of(all);
    const auto fails_with = [this, &all](std::vector<OptionPlace>& some) {
      Scenario s = with_options(all, some);
      s.statements = least_.statements;
      if (!fails(s)) return false;
      least_ = std::move(s);
      return true;
    };
    return ddmin(options, fails_with).size() < options.size();
  }
  bool simpler_statements() {
    bool any = false;
    for (std::size_t i = 0; i < least_.statements.size(); ++i) {
      any = first_of(plainer_deeds(least_, i)) || any;
      if (i < least_.statements.size()) any = first_of(rounder_times(least_, i)) || any;
    }
    return any;
  }

  Scenario least_;
  const FailureJudge& judge_;
  const ShrinkWays& ways_;
  std::string kind_;
  std::uint64_t tries_ = 0;
};

}  // namespace

Shrunk shrink(const Scenario& scenario, const FailureJudge& judge, const ShrinkWays& ways) {
  return Shrinker(scenario, judge, ways).go();
}

}  // namespace xvm::sim
