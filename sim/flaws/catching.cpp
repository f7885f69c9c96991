#include "sim/flaws/catching.hpp"

#include "model/machine/walk.hpp"
#include "sim/explore/exploration.hpp"
#include "sim/program/world_text.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/shrink/shrink.hpp"

#include <fstream>
#include <iterator>
#include <memory>

namespace xvm::sim {
namespace {

using explore::Exploration;
using explore::Explored;
using explore::Outcome;

void allow(Exploration& e, std::string_view faults) {
  while (!faults.empty()) {
    const std::string_view kind = faults.substr(0, faults.find(','));
    if (kind == "all") {
      e.faults.fill(1);
    } else {
      e.faults[static_cast<std::size_t>(from_text<Fault>(kind).value())] = 1;
    }
    faults.remove_prefix(std::min(faults.size(), kind.size() + 1));
  }
}

}  // namespace

Catch catch_by_seeds(const Campaign& campaign, std::string_view trips) {
  return with_world(campaign.engine, campaign.size, [&]<class W>(CapacityOf<W>) {
    Catch result;
    result.repeat =
        fmt::format("run --seeds {}..{} {}", campaign.first, campaign.last, repeat_words(campaign));
    for (std::uint64_t seed = campaign.first; seed <= campaign.last; ++seed) {
      const RunResult r = std::make_unique<Course<W>>(options_for(campaign, seed))->go();
      result.events += r.events;
      if (r.ok()) continue;
      result.by = what_kind(r);
      if (!result.by.starts_with(trips)) continue;
      result.is_caught = true;
      result.repeat = fmt::format("run --seed {} {}", seed, repeat_words(campaign));
      break;
    }
    return result;
  });
}

Catch catch_by_scenario(const std::string& file, std::string_view trips) {
  Catch result;
  result.repeat = "replay " + file;
  std::ifstream stream(file, std::ios::binary);
  const Parsed parsed = parse(std::string{std::istreambuf_iterator<char>(stream), {}});
  if (!stream || !parsed) {
    result.by = "no scenario can be read there";
    return result;
  }
  const Failure failure = failure_of(*parsed);
  result.by = failure.kind;
  result.events = failure.events;
  result.is_caught = !failure.kind.empty() && failure.kind.starts_with(trips);
  return result;
}

Catch catch_by_search(const Bounds& bounds, std::string_view trips) {
  Exploration e{.formation = alike({.nodes = bounds.nodes, .domains = 1}), .cold = bounds.is_cold};
  e.formation.engine = bounds.engine;
  e.formation.pacemaker.cluster.keeps_claims = bounds.no_folder;
  e.formation.domains[0].policy.resumes_first = true;
  e.formation.domains[0].policy.post_copy = bounds.post_copy;
  allow(e, bounds.faults);
  e.any_faults = static_cast<std::uint8_t>(bounds.most);
  e.limits.memory_bytes = bounds.megabytes << 20;
  const Explored found = explore::explore(e);
  Catch result;
  result.repeat = fmt::format("explore --nodes {} --engine {}{}{}{}", bounds.nodes,
                              to_text(bounds.engine), bounds.is_cold ? " --cold" : "",
                              bounds.faults.empty() ? "" : " --faults ", bounds.faults);
  if (bounds.most < 9) result.repeat += fmt::format(" --any-faults {}", bounds.most);
  if (bounds.no_folder) result.repeat += " --no-folder";
  if (bounds.post_copy) result.repeat += " --post-copy";
  result.events = found.tally.transitions;
  result.states = found.tally.states;
  result.is_complete = found.outcome == Outcome::complete;
  if (found.outcome == Outcome::violated) result.by = what_kind(found.failure);
  result.is_caught = !result.by.empty() && result.by.starts_with(trips);
  return result;
}

Catch catch_by_walks(std::uint64_t last, std::string_view trips) {
  Catch result;
  result.repeat = fmt::format("walk --last {}", last);
  for (std::uint64_t seed = 0; seed <= last; ++seed) {
    Walk walk(seed);
    const WalkEnd end = walk.run();
    result.events += walk.steps();
    if (end == WalkEnd::finished) continue;
    result.by = walk.what();
    if (!result.by.starts_with(trips)) continue;
    result.is_caught = true;
    result.repeat = fmt::format("walk --last {}", seed);
    break;
  }
  return result;
}

}  // namespace xvm::sim
