#include "sim/explore/exploration.hpp"

#include "sim/timed/run.hpp"

#include <fmt/format.h>

#include <atomic>
#include <condition_variable>
#include <fstream>
#include <mutex>
#include <sstream>
#include <thread>

namespace xvm::sim::explore {

// --- exploration ---------------------------------------------------------------------------------

namespace {

template <class Use>
auto with_explorer(const Formation& f, Use&& use) {
  if (f.engine == Engine::pacemaker) return use(Explorer<PacemakerWorld32>{});
  if (CapacityOf<World21>::fits(size_of(f))) return use(Explorer<World21>{});
  if (CapacityOf<World31>::fits(size_of(f))) return use(Explorer<World31>{});
  return use(Explorer<World32>{});
}

}  // namespace

Explored explore(const Exploration& e, const ShowTally& show) {
  return with_explorer(e.formation, [&](auto explorer) { return explorer.explore(e, show); });
}

RunResult follow(const Exploration& e, const std::vector<Choice>& path,
                 const Recording& recording) {
  return with_explorer(e.formation,
                       [&](auto explorer) { return explorer.follow(e, path, recording); });
}

std::vector<Statement> tell(const Exploration& e, const std::vector<Choice>& path) {
  return with_explorer(e.formation, [&](auto explorer) { return explorer.tell(e, path); });
}

// --- path file -----------------------------------------------------------------------------------

std::string line_of(const Choice& c) {
  return fmt::format("{} {} {} {} {} {} {}", static_cast<unsigned>(c.kind), c.domain,
                     static_cast<unsigned>(c.node), c.probe, c.slot, c.detail, c.more);
}

std::optional<std::vector<Choice>> read_path(const std::string& file) {
  std::ifstream in(file);
  if (!in) return std::nullopt;
  std::vector<Choice> path;
  for (std::string line; std::getline(in, line);) {
    std::istringstream words(line.substr(0, line.find('#')));
    std::array<unsigned, 7> n{};
    if (!(words >> n[0])) continue;
    for (std::size_t i = 1; i < n.size(); ++i) {
      if (!(words >> n[i]) || n[i] > 0xff) return std::nullopt;
    }
    if (n[0] >= enum_count<Kind>) return std::nullopt;
    const auto byte = [&](std::size_t i) { return static_cast<std::uint8_t>(n[i]); };
    path.push_back({static_cast<Kind>(n[0]), byte(1), static_cast<NodeId>(n[2]), byte(3), byte(4),
                    byte(5), byte(6), 0});
  }
  if (path.empty()) return std::nullopt;
  return path;
}

// --- pairs ---------------------------------------------------------------------------------------

namespace {

std::vector<ExploredPair> pairs_of(const Exploration& e) {
  std::vector<ExploredPair> pairs;
  const auto can_strike = [&e](std::size_t f) {
    const bool needs_records = static_cast<Fault>(f) == Fault::claim_rolled_back;
    return e.faults[f] != 0 &&
           (!needs_records || e.formation.pacemaker.cluster.claims != pacemaker::Claims::folder);
  };
  for (std::size_t one = 0; one < fault_count; ++one) {
    for (std::size_t other = one; other < fault_count; ++other) {
      if (!can_strike(one) || !can_strike(other)) continue;
      ExploredPair pair{static_cast<Fault>(one), static_cast<Fault>(other), e, {}, {}};
      pair.exploration.faults = {};
      ++pair.exploration.faults[one];
      ++pair.exploration.faults[other];
      pair.exploration.any_faults = 2;
      pairs.push_back(std::move(pair));
    }
  }
  return pairs;
}

void search(ExploredPair& pair) {
  pair.found = explore(pair.exploration);
  if (pair.found.outcome != Outcome::incomplete) return;
  Exploration smaller = pair.exploration;
  if (smaller.repairs == Repairs::between) return;
  smaller.repairs = Repairs::between;
  pair.smaller = explore(smaller);
}

}  // namespace

void explore_pairs(const Exploration& e, const PairsOptions& options,
                   const std::function<void(const ExploredPair&)>& tell) {
  std::vector<ExploredPair> pairs = pairs_of(e);
  const std::size_t first = std::min(options.skip, pairs.size());
  std::vector<bool> is_done(pairs.size());
  std::atomic<std::size_t> next = first;
  std::mutex mutex;
  std::condition_variable done;
  const auto work = [&] {
    for (std::size_t i = next++; i < pairs.size(); i = next++) {
      search(pairs[i]);
      const std::lock_guard lock(mutex);
      is_done[i] = true;
      done.notify_one();
    }
  };
  std::vector<std::jthread> workers;
  for (unsigned t = 0; t < options.threads; ++t) workers.emplace_back(work);
  for (std::size_t i = first; i < pairs.size(); ++i) {
    std::unique_lock lock(mutex);
    done.wait(lock, [&] { return is_done[i]; });
    lock.unlock();
    tell(pairs[i]);
  }
}

}  // namespace xvm::sim::explore
