#include "sim/attendance/search.hpp"

#include <algorithm>
#include <bit>
#include <map>

namespace xvm::sim::attendance {
namespace {

struct Reached {
  State state{};
  std::size_t from = 0;
  const char* by = nullptr;  // none: a beginning
  std::vector<std::size_t> certain_from{};
};

std::string story_of(const std::vector<Reached>& all, std::size_t at) {
  std::string story;
  for (; all[at].by != nullptr; at = all[at].from) story.insert(0, std::string("\n") + all[at].by);
  return story;
}

// The first state that cannot be settled; all.size(): there is none.
std::size_t first_stuck(const std::vector<Reached>& all) {
  std::vector<bool> settles(all.size());
  std::vector<std::size_t> open;
  const auto mark = [&](std::size_t i) {
    if (!settles[i]) open.push_back(i);
    settles[i] = true;
  };
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (is_settled(all[i].state)) mark(i);
  }
  while (!open.empty()) {
    const std::size_t at = open.back();
    open.pop_back();
    for (const std::size_t before : all[at].certain_from) mark(before);
  }
  return static_cast<std::size_t>(std::find(settles.begin(), settles.end(), false) -
                                  settles.begin());
}

}  // namespace

Findings search(const Decisions& decisions, std::uint8_t deeds) {
  using Bytes = std::array<std::uint8_t, sizeof(State)>;
  std::vector<Reached> all;
  std::map<Bytes, std::size_t> known;
  const auto reach = [&](const State& state, std::size_t from, const char* by) {
    const auto [place, is_new] = known.emplace(std::bit_cast<Bytes>(state), all.size());
    if (is_new) all.push_back({state, from, by});
    return place->second;
  };
  for (const bool prefers_home : {false, true}) {
    reach({.prefers_home = prefers_home, .was_found = true, .deeds_left = deeds}, 0, nullptr);
  }
  Findings found;
  for (std::size_t at = 0; at < all.size(); ++at) {
    const State state = all[at].state;
    if (state.harm != Harm::none) return {.harm = state.harm, .story = story_of(all, at)};
    for (const Step& step : steps_from(state, decisions)) {
      found.steps.emplace(step.name);
      const std::size_t next = reach(step.next, at, step.name);
      if (step.is_certain) all[next].certain_from.push_back(at);
    }
  }
  found.states = all.size();
  const std::size_t stuck = first_stuck(all);
  found.is_stuck = stuck < all.size();
  if (found.is_stuck) found.story = story_of(all, stuck);
  return found;
}

}  // namespace xvm::sim::attendance
