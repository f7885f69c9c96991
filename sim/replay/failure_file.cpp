#include "sim/replay/shrink.hpp"

#include "sim/replay/player.hpp"
#include "sim/scenario/parse.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>

namespace xvm::sim {

// --- saved run -----------------------------------------------------------------------------------

// --- header of -----------------------------------------------------------------------------------

// What a run drew from its seed, as the header of a scenario (the reverse of
// sim/replay/perform.cpp).

namespace {

using enum OptionWord;

template <class List, class T>
std::uint16_t position(const List& list, T value) {
  return static_cast<std::uint16_t>(std::find(list.begin(), list.end(), value) - list.begin());
}

class DomainOptions {
 public:
  void set(OptionWord word, std::uint16_t value, std::uint16_t usual) {
    if (value != usual) all.push_back({word, value, {}, {}});
  }
  void of_policy(const Policy& p) {
    set(failover, position(failover_types, p.failover), 0);
    set(on_migrate_fail, static_cast<std::uint16_t>(p.on_migrate_fail), 0);
    set(on_poweroff, static_cast<std::uint16_t>(p.on_poweroff), 0);
    set(strict_peers, p.strict_peers, 0);
    set(plugin, p.has_plugin, 0);
    set(allow_201, p.allow_201, 0);
    set(resume_first, p.resumes_first, 0);
    set(post_copy, p.post_copy, 0);
    set(on_io_error, static_cast<std::uint16_t>(p.on_io_error), 0);
    set(peer_uri, p.is_unconnected, 0);
    set(admin_wait, p.waits_for_admin, 0);
    set(heartbeat, p.heartbeat_s, 0);
    set(own_on_fail, p.has_own_on_fail, 0);
    set(unrecorded, static_cast<std::uint16_t>(p.unrecorded), 0);
  }
  void of_guest(const DomainForm& f) {
    set(guest, static_cast<std::uint16_t>(f.behaviour), 0);
    set(on_crash, static_cast<std::uint16_t>(f.on_crash), 0);
    set(image_lock, f.locks_image, 0);
    set(exported, f.exported ? 0 : 1, 0);
    set(memory, f.pacemaker.memory, 0);
    set(priority, f.pacemaker.priority, 0);
    set(order_kind, f.pacemaker.has_optional_orders, 0);
    set(filesystem, f.pacemaker.needs_storage, 0);
    set(address, f.pacemaker.has_address, 0);
    set(long_copy, f.has_long_copy, 0);
    Option earlier{after, 0, {}, {}};
    for (const std::uint8_t first : f.pacemaker.after) earlier.affinities.push_back({.to = first});
    if (!earlier.affinities.empty()) all.push_back(earlier);
    if (f.defined) of_nodes(defined_on, *f.defined);
    if (!f.executing.empty()) of_nodes(running_on, f.executing);
  }
  void of_group(const rgm::GroupConfig& g) {
    const rgm::GroupConfig usual;
    set(resource_type, g.form == rgm::Form::sunw_gds, 0);
    set(failover_mode, position(failover_modes, g.failover_mode), 0);
    set(failback, g.failback, usual.failback);
    set(pre_evict, g.pre_evict ? 0 : 1, usual.pre_evict ? 0 : 1);
    set(retry_count, g.retry_count, usual.retry_count);
    set(retry_interval, g.retry_interval_s, usual.retry_interval_s);
    set(probe_interval, g.thorough_probe_interval_s, usual.thorough_probe_interval_s);
    set(pingpong_interval, g.pingpong_interval_s, usual.pingpong_interval_s);
    set(start_timeout, g.start_timeout_s, usual.start_timeout_s);
    set(stop_timeout, g.stop_timeout_s, usual.stop_timeout_s);
    set(probe_timeout, g.probe_timeout_s, usual.probe_timeout_s);
    set(boot_timeout, g.boot_timeout_s, usual.boot_timeout_s);
    set(validate_timeout, g.validate_timeout_s, usual.validate_timeout_s);
  }
  void of_places(const rgm::GroupConfig& g, unsigned node_count) {
    Option nodes{g.node_count == node_count ? prefer : only_on, 0, {}, {}};
    bool usual = g.node_count == node_count;
    for (unsigned i = 0; i < g.node_count; ++i) {
      nodes.nodes.push_back(g.node_list[i]);
      usual = usual && g.node_list[i] == node_at(i);
    }
    if (!usual) all.push_back(nodes);
    Option others{affinity, 0, {}, {}};
    for (unsigned i = 0; i < g.affinity_count; ++i) {
      const auto to = static_cast<DomainPlace>(g.affinities[i].target);
      others.affinities.push_back({g.affinities[i].kind, to});
    }
    if (!others.affinities.empty()) all.push_back(others);
  }

  void of_nodes(OptionWord word, NodeSet nodes) {
    Option o{word, 0, {}, {}};
    for (const NodeId n : nodes) o.nodes.push_back(n);
    all.push_back(o);
  }

  Options all;
};

Options cluster_options(const PacemakerForm& f) {
  DomainOptions options;
  options.set(stickiness, static_cast<std::uint16_t>(f.stickiness), 0);
  options.set(migration_limit, f.cluster.migration_limit, 0);
  options.set(batch_limit, f.cluster.batch_limit, 1);
  options.set(no_quorum_policy, static_cast<std::uint16_t>(f.cluster.no_quorum_policy), 0);
  options.set(OptionWord::placement, static_cast<std::uint16_t>(f.cluster.placement), 0);
  options.set(node_memory, f.node_memory, 0);
  const pacemaker::ClusterConfig usual;
  const auto seconds = [](std::uint16_t ms) { return static_cast<std::uint16_t>(ms / 1000); };
  options.set(token, seconds(f.cluster.token_ms), seconds(usual.token_ms));
  options.set(records, static_cast<std::uint8_t>(f.cluster.claims), 0);
  options.set(service, f.has_service, 0);
  options.set(wait_for_events, f.waits_for_events, 0);
  options.set(location_scores, f.has_location_scores ? 0 : 1, 0);
  options.set(migration_threshold, f.migration_threshold, 0);
  options.set(failure_timeout, f.failure_timeout_s, 0);
  options.set(multiple_active, static_cast<std::uint16_t>(f.multiple_active), 0);
  options.set(keeps_corosync, f.cluster.keeps_corosync, 0);
  if (!f.cluster.remote.empty()) options.of_nodes(remote, f.cluster.remote);
  return options.all;
}

}  // namespace

Scenario header_of(const RunOptions& o) {
  const Formation& f = o.formation;
  Scenario s;
  s.name = fmt::format("a run of seed {}", o.seed);
  s.description = "Faults, repairs and commands of a seeded run, each at its moment.";
  s.origin = fmt::format("xvm-sim run --seed {} --nodes {} --domains {} {}", o.seed, f.node_count,
                         f.domains.size(), words_for(o.setup));
  s.engines = {EngineWord::gds};
  if (f.engine == Engine::pacemaker) {
    s.engines = {EngineWord::pacemaker};
    s.cluster = cluster_options(f.pacemaker);
  }
  for (unsigned n = 1; n <= f.node_count; ++n) s.nodes.push_back(fmt::format("n{}", n));
  for (unsigned d = 0; d < f.domains.size(); ++d) {
    DomainOptions options;
    const rgm::GroupConfig group = group_config(f, d);
    options.of_policy(f.domains[d].policy);
    options.of_guest(f.domains[d]);
    options.of_group(group);
    options.of_places(group, f.node_count);
    s.domains.push_back({fmt::format("d{}", d + 1), std::move(options.all)});
  }
  s.seed = o.seed;
  s.cold = true;
  s.slow_calls = o.slow_calls;
  s.slow_guests = o.slow_guests;
  s.slow_copies = o.slow_copies;
  s.stragglers = o.stragglers;
  return s;
}

// --- saved run -----------------------------------------------------------------------------------

namespace {

std::string failed_kind(const RunResult& r, const Scenario& s) {
  if (r.ok()) return {};
  if (r.verdict) return std::string(name_of(r.verdict));
  if (r.unfit == Unfit::stands_still) return "expect all is quiet";
  if (r.unfit == Unfit::unwatched) {
    return fmt::format("expect {} is protected", s.domains[r.unfit_domain].name);
  }
  return because(fmt::format("expect {} runs", s.domains[r.unfit_domain].name), r.unfit_reason);
}

// L1 was judged at the end of the run: there the file expects what was not so.
Statement ending(const RunResult& r) {
  Condition expected{ConditionWord::all_quiet, {}};
  if (r.unfit != Unfit::stands_still) {
    expected.word = r.unfit == Unfit::unwatched ? ConditionWord::is_protected : ConditionWord::runs;
    expected.with.domain = r.unfit_domain;
  }
  return {{}, {TriggerKind::at, r.simulated_us, {}}, Expectation{Scope::now, {expected}}};
}

}  // namespace

SavedRun save_run(const RunOptions& options, const std::vector<Done>& done, const RunResult& r) {
  SavedRun saved{header_of(options), {}, 0};
  Scenario& s = saved.scenario;
  for (const Done& d : done) {
    if (std::optional<Deed> deed = deed_of(d.choice, options.formation.engine)) {
      s.statements.push_back({{}, {TriggerKind::at, d.at_us, {}}, std::move(*deed)});
    } else {
      ++saved.unspoken;
    }
  }
  saved.kind = failed_kind(r, s);
  if (!r.ok() && !r.verdict) s.statements.push_back(ending(r));
  if (!r.ok()) s.name = fmt::format("seed {}: {}", options.seed, saved.kind);
  return saved;
}

// --- failure file --------------------------------------------------------------------------------

// --- scenario file -------------------------------------------------------------------------------

namespace {

namespace files = std::filesystem;

}  // namespace

std::optional<Scenario> read_scenario(const std::string& path, std::string& trouble) {
  InputFile file(path, longest_scenario);
  Parsed parsed = parse(file.text(longest_scenario));
  if (file.has_trouble()) {
    trouble = path + ": " + file.trouble();
    return std::nullopt;
  }
  if (parsed) return std::move(*parsed);
  trouble = text_of(path, parsed.error());
  return std::nullopt;
}

std::string write_scenario(const std::string& path, const Scenario& scenario) {
  std::error_code error;
  const files::path folder = files::path(path).parent_path();
  if (!folder.empty()) files::create_directories(folder, error);
  if (error) return folder.string() + ": cannot be made: " + error.message();
  error = replace_file(path, print(scenario));
  return error ? path + ": cannot be written: " + error.message() : std::string();
}

// --- failure file --------------------------------------------------------------------------------

namespace {

// On a terminal one line that is written anew; elsewhere nothing.
class ShrinkProgress {
 public:
  void operator()(const Shrinking& s) {
    const Clock::time_point now = Clock::now();
    if (!on_terminal_ || now - shown_ < std::chrono::milliseconds(200)) return;
    shown_ = now;
    fmt::print(stderr, "\rshrinking: {} statements, {} nodes, {} domains after {} tries ",
               s.statements, s.nodes, s.domains, s.tries);
  }
  void finish() const {
    if (on_terminal_) fmt::print(stderr, "\r\x1b[K");
  }

 private:
  using Clock = std::chrono::steady_clock;
  Clock::time_point shown_{};
  bool on_terminal_ = isatty(2) != 0;
};

void describe(Scenario& least, const Scenario& from) {
  const std::string note = fmt::format("Shrunk from {} statements to {}.", from.statements.size(),
                                       least.statements.size());
  least.description = from.description;
  const std::size_t old = least.description.find(" Shrunk from ");
  if (old != std::string::npos) least.description.resize(old);
  least.description += " " + note;
}

}  // namespace

Shrunk shrink_shown(const Scenario& s, std::uint64_t most_tries) {
  ShrinkProgress progress;
  Shrunk least = shrink(s, failure_of, {most_tries, std::ref(progress)});
  progress.finish();
  if (least.scenario.statements.size() < s.statements.size()) describe(least.scenario, s);
  return least;
}

std::string save_failure(const SavedRun& saved, const std::string& path) {
  const std::string kind = failure_of(saved.scenario).kind;
  Scenario least = saved.scenario;
  if (kind == saved.kind) {
    least = shrink_shown(saved.scenario, ShrinkWays{}.most_tries).scenario;
  }
  if (const std::string trouble = write_scenario(path, least); !trouble.empty()) {
    return "  not saved: " + trouble + "\n";
  }
  std::string text =
      fmt::format("  saved: {} ({} of {} statements); again: xvm-sim replay {}\n", path,
                  least.statements.size(), saved.scenario.statements.size(), path);
  if (kind != saved.kind) {
    text += fmt::format("  the scenario is not the same run: it {}, so it was not shrunk\n",
                        kind.empty() ? "does not fail" : "fails otherwise: " + kind);
  }
  return text;
}

std::string save_failure(const RunOptions& options, const std::vector<Done>& done,
                         const RunResult& result, const std::string& folder) {
  const SavedRun saved = save_run(options, done, result);
  return save_failure(
      saved, fmt::format("{}/seed-{}-{}x{}.scn", folder, options.seed, saved.scenario.nodes.size(),
                         saved.scenario.domains.size()));
}

}  // namespace xvm::sim
