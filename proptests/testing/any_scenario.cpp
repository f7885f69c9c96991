#include "proptests/testing/any_scenario.hpp"

#include "fakes/node/migration.hpp"
#include "sim/scenario/parse.hpp"

namespace xvm {
namespace {

using namespace sim;

std::string any_text(Dice& dice) {
  static constexpr std::string_view letters = "ab c#:=,+\"'-1";
  std::string all = "x";
  for (std::size_t i = dice.below(30); i > 0; --i) all += letters[dice.below(letters.size())];
  return all + "x";
}

std::string name(Dice& dice, char first, std::size_t number) {
  std::string all(1, first);
  if (dice.coin()) all += "-a";
  return all + std::to_string(number);
}

template <class E>
std::uint8_t any_word(Dice& dice) {
  return static_cast<std::uint8_t>(dice.any<E>());
}

Under under_of(const Scenario& s) {
  bool gds = false;
  bool pacemaker = false;
  for (const EngineWord e : s.engines) (e == EngineWord::pacemaker ? pacemaker : gds) = true;
  if (gds && pacemaker) return Under::both;
  return gds ? Under::gds : Under::pacemaker;
}

class Drawing {
 public:
  Drawing(const Scenario& s, Dice& dice) : s_(s), dice_(dice), under_(under_of(s)) {}

  Option option(const OptionRow& row) {
    Option o;
    o.word = row.word;
    switch (row.kind) {
      case ValueKind::choice:
        o.number = static_cast<std::uint16_t>(dice_.below(
            1 + static_cast<std::size_t>(std::count(row.words.begin(), row.words.end(), '|'))));
        break;
      case ValueKind::count: o.number = static_cast<std::uint16_t>(dice_.roll()); break;
      case ValueKind::duration:
        o.number = static_cast<std::uint16_t>(1 + dice_.below(65535));
        break;
      case ValueKind::nodes: o.nodes = some_nodes(); break;
      case ValueKind::domains:
      case ValueKind::affinities:
        for (std::size_t i = 1 + dice_.below(2); i > 0; --i) o.affinities.push_back(affinity(row));
    }
    return o;
  }
  Options options(Place place) {
    Options all;
    for (const OptionRow& row : option_rows()) {
      if (may_stand(row, place) && dice_.percent(15)) all.push_back(option(row));
    }
    for (std::size_t i = all.size(); i > 1; --i) std::swap(all[i - 1], all[dice_.below(i)]);
    return all;
  }

  Statement statement() {
    Statement statement;
    constexpr std::array kinds{TriggerKind::at_once, TriggerKind::at, TriggerKind::after,
                               TriggerKind::when, TriggerKind::within};
    statement.trigger.kind = dice_.pick(kinds);
    const bool within = statement.trigger.kind == TriggerKind::within;
    if (statement.trigger.kind != TriggerKind::at_once) statement.trigger.us = time_us();
    if (statement.trigger.kind == TriggerKind::when) {
      statement.trigger.conditions = conditions();
      if (dice_.coin()) statement.trigger.us = Trigger::default_bound_us;
    }
    if (!within && dice_.coin()) {
      statement.what = phrase<Deed>(deed_rows());
    } else {
      statement.what = expectation(within);
    }
    return statement;
  }

 private:
  DomainPlace domain() { return static_cast<DomainPlace>(dice_.below(s_.domains.size())); }
  NodeId node() { return static_cast<NodeId>(dice_.below(s_.nodes.size())); }
  std::vector<NodeId> some_nodes() {
    std::vector<NodeId> some{node()};
    for (std::size_t n = 0; n < s_.nodes.size(); ++n) {
      if (node_at(n) != some[0] && dice_.coin()) some.push_back(node_at(n));
    }
    return some;
  }
  static NodeId node_at(std::size_t n) { return static_cast<NodeId>(n); }
  AffinityOption affinity(const OptionRow& row) {
    using fakes::rgm::Affinity;
    AffinityOption a{.kind = Affinity::weak_positive, .to = domain()};
    if (row.word == OptionWord::apart_from) a.kind = Affinity::strong_negative;
    if (row.word == OptionWord::with) a.kind = Affinity::strong_positive;
    if (row.word == OptionWord::affinity) a.kind = dice_.any<Affinity>();
    return a;
  }
  std::int64_t time_us() {
    constexpr std::array<std::int64_t, 4> units{1, 1'000, 1'000'000, 60'000'000};
    const std::int64_t unit = dice_.pick(units);
    return unit *
           static_cast<std::int64_t>(dice_.below(static_cast<std::size_t>(longest_us / unit) + 1));
  }

  bool exists(Under under) const { return under == Under::both || under == under_; }
  Work work() {
    constexpr std::array everywhere{Work::start, Work::stop, Work::probe};
    constexpr std::array gds{Work::validate, Work::boot};
    constexpr std::array pacemaker{Work::monitor, Work::migrate_to, Work::migrate_from};
    if (under_ == Under::both || dice_.coin()) return dice_.pick(everywhere);
    return under_ == Under::gds ? dice_.pick(gds) : dice_.pick(pacemaker);
  }
  void fill(Hole hole, Filling& f) {
    switch (hole) {
      case Hole::domain: f.domain = domain(); return;
      case Hole::node:
        if (f.node == NodeId::none) {
          f.node = node();
        } else {
          f.other =
              node_at((index(f.node) + 1 + dice_.below(s_.nodes.size() - 1)) % s_.nodes.size());
        }
        return;
      case Hole::number: f.number = static_cast<std::uint16_t>(dice_.roll()); return;
      case Hole::method: f.method = work(); return;
      case Hole::request: f.word = any_word<Request>(dice_); return;
      case Hole::phase: f.word = any_word<fakes::Phase>(dice_); return;
      case Hole::obstacle: f.word = any_word<fakes::Obstacle>(dice_); return;
      case Hole::excuse: f.word = any_word<Excuse>(dice_); return;
      case Hole::result:
        f.result = dice_.percent(20) ? std::nullopt : std::optional(dice_.any<Result>());
        return;
      case Hole::reason: f.reason = dice_.any<Reason>(); return;
      case Hole::steps:
        for (std::size_t i = 1 + dice_.below(4); i > 0; --i) {
          f.steps.push_back({work(), node(), !f.steps.empty() && dice_.coin()});
        }
        return;
    }
  }
  template <class Phrase, class Rows>
  Phrase phrase(const Rows& rows) {
    while (true) {
      const auto& row = rows[dice_.below(rows.size())];
      if (!exists(row.under)) continue;
      Phrase phrase{row.word, {}};
      for (const std::string_view part : fields_of(row.shape)) {
        if (const auto hole = from_text<Hole>(part)) fill(*hole, phrase.with);
      }
      return phrase;
    }
  }
  // "no recovery" stands alone: it speaks of the end of the file.
  Condition condition() {
    Condition c;
    do {
      c = phrase<Condition>(condition_rows());
    } while (c.word == ConditionWord::no_recovery);
    return c;
  }
  Conditions conditions() {
    Conditions all;
    for (std::size_t i = 1 + dice_.below(3); i > 0; --i) all.push_back(condition());
    return all;
  }
  Expectation expectation(bool within) {
    if (within) return {Scope::now, conditions()};
    if (dice_.percent(10)) {
      Condition end{ConditionWord::no_recovery, {}};
      fill(Hole::domain, end.with);
      fill(Hole::excuse, end.with);
      return {Scope::now, {end}};
    }
    return {dice_.any<Scope>(), conditions()};
  }

  const Scenario& s_;
  Dice& dice_;
  Under under_;
};

void draw_timelines(Scenario& s, Dice& dice) {
  for (const EngineWord engine : s.engines) {
    if (dice.coin()) continue;
    Timeline timeline;
    if (s.engines.size() > 1 || dice.coin()) timeline.engine = engine;
    for (std::size_t i = dice.below(4); i > 0; --i) timeline.lines.push_back({{}, any_text(dice)});
    s.timelines.push_back(std::move(timeline));
  }
}

}  // namespace

Scenario any_scenario(std::uint64_t seed, const std::vector<std::uint64_t>& statements) {
  Dice dice(seed);
  Scenario s;
  for (std::string* about : {&s.name, &s.description, &s.origin}) *about = any_text(dice);
  for (std::size_t e = 0; e < enum_count<EngineWord>; ++e) {
    if (dice.percent(40)) s.engines.push_back(static_cast<EngineWord>(e));
  }
  if (s.engines.empty()) s.engines.push_back(dice.any<EngineWord>());
  for (std::size_t n = 2 + dice.below(max_nodes - 1); n > 0; --n) {
    s.nodes.push_back(name(dice, 'n', n));
  }
  for (std::size_t d = 1 + dice.below(5); d > 0; --d) s.domains.push_back({name(dice, 'd', d), {}});
  Drawing draw(s, dice);
  for (DomainLine& d : s.domains) d.options = draw.options(Place::domain);
  s.group = draw.options(Place::group);
  s.cluster = draw.options(Place::cluster);
  s.seed = dice.roll();
  s.cold = dice.coin();
  for (std::uint8_t* slow : {&s.slow_calls, &s.slow_guests, &s.slow_copies}) {
    *slow = static_cast<std::uint8_t>(1 + dice.below(100));
  }
  s.stragglers = dice.coin();
  s.storm = dice.coin();
  for (const std::uint64_t statement : statements) {
    Dice own(statement);
    s.statements.push_back(Drawing(s, own).statement());
  }
  draw_timelines(s, dice);
  return s;
}

}  // namespace xvm
