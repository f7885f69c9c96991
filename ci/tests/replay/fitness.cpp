#include "ci/tests/replay/performance.hpp"

#include "fakes/node/migration.hpp"
#include "sim/scenario/parse.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::lab {
namespace {

struct Pace {
  int timeouts = 10;
  int least_timeout_s = 20;
  std::int64_t least_bound_us = 120'000'000;
};
constexpr int waits = 10;

constexpr Pace pace_of(Platform platform) {
  return platform == Platform::xen ? Pace{3, 100, 300'000'000} : Pace{};
}

bool can_do(const sim::Deed& deed, Platform platform) {
  if (deed.word == sim::DeedWord::meet_obstacle) {
    const auto obstacle = static_cast<fakes::Obstacle>(deed.with.word);
    const bool is_real =
        obstacle == fakes::Obstacle::no_memory || obstacle == fakes::Obstacle::none;
    return platform == Platform::xen && is_real;
  }
  return row_of(deed.word).where != sim::Where::simulated;
}

// Phases of a migration but its copy are over before anybody looks. Real images and edits
// have no numbers.
bool can_see(const sim::Condition& c) {
  using enum sim::ConditionWord;
  if (c.word == uses_image || c.word == has_edit || c.word == edit_reported) return false;
  if (c.word == is_held || c.word == is_protected) return false;
  return c.word != sim::ConditionWord::migrates_phase ||
         static_cast<fakes::Phase>(c.with.word) == fakes::Phase::perform;
}

bool can_set(const sim::Option& o) {
  using enum sim::OptionWord;
  switch (o.word) {
    case plugin:
    case allow_201:
    case post_copy:
    case peer_uri:
    case order_kind:
    case filesystem:
    case address:
    case long_copy:
    case heartbeat:
    case own_on_fail:
    case remote:
    case on_crash:
    case image_lock:
    case defined_on:
    case exported:
    case running_on:
    case resource_type:
    case target_nodes: return false;
    case guest: return o.number <= 2;  // graceful, slow, hung
    default: return true;
  }
}

std::optional<sim::Problem> cannot(std::size_t line, const std::string& what) {
  return sim::Problem{line, fmt::format("the lab cannot do '{}'", what)};
}

std::optional<sim::Problem> refused(const sim::Scenario& s, const sim::Statement& statement,
                                    Platform platform) {
  const std::size_t line = statement.line.number;
  for (const sim::Condition& c : statement.trigger.conditions) {
    if (!can_see(c)) return cannot(line, print(s, c));
  }
  if (const auto* deed = std::get_if<sim::Deed>(&statement.what)) {
    if (!can_do(*deed, platform)) return cannot(line, print(s, *deed));
    return std::nullopt;
  }
  for (const sim::Condition& c : std::get<sim::Expectation>(statement.what).conditions) {
    if (!can_see(c)) return cannot(line, print(s, c));
  }
  return std::nullopt;
}

void speed_up(sim::Options& options, const Pace& pace) {
  using enum sim::OptionWord;
  for (sim::Option& o : options) {
    if (o.word != stop_timeout && o.word != start_timeout) continue;
    o.number =
        static_cast<std::uint16_t>(std::max<int>(o.number / pace.timeouts, pace.least_timeout_s));
  }
}

void speed_up(sim::Trigger& t, const Pace& pace) {
  using enum sim::TriggerKind;
  if (t.kind == at || t.kind == after) t.us /= waits;
  if (t.kind == when || t.kind == within) t.us = std::max(t.us, pace.least_bound_us);
}

// "when NODE is gone: nothing"
sim::Statement until_gone(const sim::Statement& boot, const Pace& pace) {
  sim::Condition gone{.word = sim::ConditionWord::node_gone, .with = {}};
  gone.with.node = std::get<sim::Deed>(boot.what).with.node;
  return {.line = boot.line,
          .trigger = {sim::TriggerKind::when, pace.least_bound_us, {gone}},
          .what = sim::Deed{}};
}

// How many nodes, from the first on, are enough for these.
class NodesNeeded {
 public:
  void add(NodeId n) {
    if (n != NodeId::none) count_ = std::max<std::size_t>(count_, index(n) + 1);
  }
  void add(const sim::Options& options) {
    for (const sim::Option& o : options) {
      for (const NodeId n : o.nodes) add(n);
    }
  }
  void add(const sim::Filling& with) {
    add(with.node);
    add(with.other);
    for (const sim::SequenceStep& step : with.steps) add(step.node);
  }
  void add(const sim::Conditions& conditions) {
    for (const sim::Condition& c : conditions) add(c.with);
  }
  std::size_t count() const { return count_; }

 private:
  std::size_t count_ = 2;
};

}  // namespace

std::optional<sim::Problem> refusal(const sim::Scenario& s, sim::EngineWord engine,
                                    Platform platform) {
  const bool has_engine = engine == sim::EngineWord::gds ||
                          (engine == sim::EngineWord::pacemaker && platform == Platform::qemu);
  if (!has_engine) return cannot(0, fmt::format("engine: {}", to_text(engine)));
  if (s.stragglers) return cannot(0, "stragglers: yes");
  for (const sim::DomainLine& d : s.domains) {
    for (const sim::Option& o : d.options) {
      if (!can_set(o)) return cannot(0, fmt::format("domain {}: {}", d.name, row_of(o.word).name));
    }
  }
  for (const sim::Option& o : s.cluster) {
    if (!can_set(o)) return cannot(0, fmt::format("cluster: {}", row_of(o.word).name));
  }
  for (const sim::Statement& statement : s.statements) {
    if (auto no = refused(s, statement, platform)) return no;
  }
  return std::nullopt;
}

sim::Scenario without_spare_nodes(sim::Scenario s) {
  NodesNeeded needed;
  needed.add(s.group);
  needed.add(s.cluster);
  for (const sim::DomainLine& d : s.domains) needed.add(d.options);
  for (const sim::Statement& statement : s.statements) {
    needed.add(statement.trigger.conditions);
    if (const auto* deed = std::get_if<sim::Deed>(&statement.what)) {
      needed.add(deed->with);
    } else {
      needed.add(std::get<sim::Expectation>(statement.what).conditions);
    }
  }
  if (needed.count() >= s.nodes.size()) return s;
  s.nodes.resize(needed.count());
  s.timelines.clear();  // they may tell of nodes that only look on
  return s;
}

sim::Scenario at_real_pace(sim::Scenario s, Platform platform) {
  const Pace pace = pace_of(platform);
  speed_up(s.group, pace);
  for (sim::DomainLine& d : s.domains) speed_up(d.options, pace);
  std::vector<sim::Statement> statements;
  for (sim::Statement& statement : s.statements) {
    speed_up(statement.trigger, pace);
    const auto* deed = std::get_if<sim::Deed>(&statement.what);
    if (deed != nullptr && deed->word == sim::DeedWord::boot && !s.storm) {
      statements.push_back(until_gone(statement, pace));
    }
    statements.push_back(std::move(statement));
  }
  s.statements = std::move(statements);
  return s;
}

}  // namespace xvm::lab
