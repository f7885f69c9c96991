#include "sim/replay/player.hpp"

#include "sim/replay/world_cluster.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/timed/run.hpp"
#include "sim/world/protected_setup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

namespace xvm::sim {

// --- forming -------------------------------------------------------------------------------------

bool has_protected_setup(const Scenario& s, EngineWord engine) {
  const auto says_so = [](const Option& o) { return o.word == OptionWord::setup && o.number == 1; };
  return engine == EngineWord::pacemaker && std::ranges::any_of(s.cluster, says_so);
}

namespace {

using enum OptionWord;

NodeSet set_of(const std::vector<NodeId>& nodes) {
  NodeSet set;
  for (const NodeId n : nodes) set = set.with(n);
  return set;
}

void list_nodes(rgm::GroupConfig& g, const std::vector<NodeId>& nodes) {
  g.node_list = {};
  g.node_count = 0;
  for (const NodeId n : nodes) g.node_list[g.node_count++] = n;
}

// The named ones first, then all others.
void prefer_nodes(rgm::GroupConfig& g, const Scenario& s, std::vector<NodeId> nodes) {
  for (std::size_t i = 0; i < s.nodes.size(); ++i) {
    const NodeId n = node_at(i);
    if (std::find(nodes.begin(), nodes.end(), n) == nodes.end()) nodes.push_back(n);
  }
  list_nodes(g, nodes);
}

void add_affinities(rgm::GroupConfig& g, const Option& o) {
  for (const AffinityOption& a : o.affinities) {
    if (g.affinity_count == rgm::max_affinities) return;
    g.affinities[g.affinity_count++] = {a.kind, static_cast<rgm::GroupId>(a.to)};
  }
}

bool set_group(rgm::GroupConfig& g, const Option& o) {
  switch (o.word) {
    case failover_mode: g.failover_mode = failover_modes[o.number]; return true;
    case failback: g.failback = o.number == 1; return true;
    case pre_evict: g.pre_evict = o.number == 0; return true;
    case retry_count:
      g.retry_count = static_cast<std::uint8_t>(std::min<int>(o.number, 255));
      return true;
    case retry_interval: g.retry_interval_s = o.number; return true;
    case probe_interval: g.thorough_probe_interval_s = o.number; return true;
    case pingpong_interval: g.pingpong_interval_s = o.number; return true;
    case start_timeout: g.start_timeout_s = o.number; return true;
    case stop_timeout: g.stop_timeout_s = o.number; return true;
    case probe_timeout: g.probe_timeout_s = o.number; return true;
    case boot_timeout: g.boot_timeout_s = o.number; return true;
    case validate_timeout: g.validate_timeout_s = o.number; return true;
    default: return false;
  }
}

void set_domain(DomainForm& f, const Scenario& s, const Option& o) {
  if (set_group(f.group, o)) return;
  Policy& p = f.policy;
  switch (o.word) {
    case prefer: prefer_nodes(f.group, s, o.nodes); return;
    case only_on: list_nodes(f.group, o.nodes); return;
    case apart_from:
    case with:
    case affinity: add_affinities(f.group, o); return;
    case after:
      for (const AffinityOption& a : o.affinities) f.pacemaker.after.push_back(a.to);
      return;
    case memory: f.pacemaker.memory = o.number; return;
    case priority:
      f.pacemaker.priority = static_cast<std::uint8_t>(std::min<unsigned>(o.number, 255));
      return;
    case order_kind: f.pacemaker.has_optional_orders = o.number == 1; return;
    case filesystem: f.pacemaker.needs_storage = o.number == 1; return;
    case address: f.pacemaker.has_address = o.number == 1; return;
    case long_copy: f.has_long_copy = o.number == 1; return;
    case failover: p.failover = failover_types[o.number]; return;
    case on_migrate_fail: p.on_migrate_fail = static_cast<OnMigrateFail>(o.number); return;
    case on_poweroff: p.on_poweroff = static_cast<OnPoweroff>(o.number); return;
    case strict_peers: p.strict_peers = o.number == 1; return;
    case plugin: p.has_plugin = o.number == 1; return;
    case resume_first: p.resumes_first = o.number == 1; return;
    case on_io_error: p.on_io_error = static_cast<OnIoError>(o.number); return;
    case peer_uri: p.is_unconnected = o.number == 1; return;
    case admin_wait: p.waits_for_admin = o.number == 1; return;
    case heartbeat: p.heartbeat_s = o.number; return;
    case own_on_fail: p.has_own_on_fail = o.number == 1; return;
    case unrecorded: p.unrecorded = static_cast<Unrecorded>(o.number); return;
    case post_copy: p.post_copy = o.number == 1; return;
    case allow_201: p.allow_201 = o.number == 1; return;
    case guest: f.behaviour = static_cast<fakes::Behaviour>(o.number); return;
    case on_crash: f.on_crash = static_cast<fakes::OnCrash>(o.number); return;
    case image_lock: f.locks_image = o.number == 1; return;
    case defined_on: f.defined = set_of(o.nodes); return;
    case exported: f.exported = o.number == 0; return;
    case running_on: f.executing = set_of(o.nodes); return;
    case resource_type:
      if (o.number == 1) f.group.form = rgm::Form::sunw_gds;
      return;
    default: return;
  }
}

DomainForm form_of(const Scenario& s, const DomainLine& line, EngineWord engine) {
  DomainForm f;
  if (has_protected_setup(s, engine)) protect(f);
  prefer_nodes(f.group, s, {});
  if (engine == EngineWord::gds_80) f.group.form = rgm::Form::sunw_gds;
  for (const Option& o : s.group) set_group(f.group, o);
  for (const Option& o : line.options) set_domain(f, s, o);
  return f;
}

void set_cluster(PacemakerForm& f, const Option& o) {
  constexpr unsigned most_ms = 65'000;
  switch (o.word) {
    case stickiness: f.stickiness = o.number; return;
    case migration_limit: f.cluster.migration_limit = o.number; return;
    case no_quorum_policy:
      f.cluster.no_quorum_policy = static_cast<pacemaker::NoQuorumPolicy>(o.number);
      return;
    case placement:
      f.cluster.placement = static_cast<pacemaker::PlacementStrategy>(o.number);
      return;
    case node_memory: f.node_memory = o.number; return;
    case batch_limit: f.cluster.batch_limit = o.number; return;
    case token:
      f.cluster.token_ms = static_cast<std::uint16_t>(std::min(o.number * 1000u, most_ms));
      return;
    case records: f.cluster.claims = static_cast<pacemaker::Claims>(o.number); return;
    case remote: f.cluster.remote = set_of(o.nodes); return;
    case keeps_corosync: f.cluster.keeps_corosync = o.number == 1; return;
    case service: f.has_service = o.number == 1; return;
    case wait_for_events: f.waits_for_events = o.number == 1; return;
    case location_scores: f.has_location_scores = o.number == 0; return;
    case migration_threshold: f.migration_threshold = o.number; return;
    case failure_timeout: f.failure_timeout_s = o.number; return;
    case multiple_active:
      f.multiple_active = static_cast<pacemaker::MultipleActive>(o.number);
      return;
    default: return;
  }
}

}  // namespace

RunOptions options_for(const Scenario& s, EngineWord engine, std::uint64_t seed) {
  RunOptions o;
  o.seed = seed;
  o.repairs_itself = false;
  o.stragglers = s.stragglers;
  o.slow_calls = s.slow_calls;
  o.slow_guests = s.slow_guests;
  o.slow_copies = s.slow_copies;
  o.formation.node_count = static_cast<std::uint8_t>(s.nodes.size());
  o.formation.domains.clear();
  o.formation.faults_of_a_kind = 255;
  o.formation.has_versions = true;
  if (engine == EngineWord::pacemaker) o.formation.engine = Engine::pacemaker;
  // As in the recordings, whose machine was busy: one action at a time.
  o.formation.pacemaker.cluster.batch_limit = 1;
  if (has_protected_setup(s, engine)) o.formation.pacemaker = protected_cluster();
  for (const Option& option : s.cluster) set_cluster(o.formation.pacemaker, option);
  for (const DomainLine& line : s.domains) o.formation.domains.push_back(form_of(s, line, engine));
  return o;
}

bool knows_target_nodes(const Scenario& s) {
  return std::none_of(s.cluster.begin(), s.cluster.end(),
                      [](const Option& o) { return o.word == target_nodes && o.number == 1; });
}

// --- perform -------------------------------------------------------------------------------------

// --- timelines -----------------------------------------------------------------------------------

const Timeline* timeline_for(const Scenario& scenario, EngineWord engine) {
  for (const Timeline& t : scenario.timelines) {
    if (t.engine.value_or(scenario.engines[0]) == engine) return &t;
  }
  return nullptr;
}

std::optional<Problem> compare(const Timeline& expected, const std::vector<std::string>& found) {
  for (std::size_t i = 0; i < expected.lines.size(); ++i) {
    const TimelineLine& line = expected.lines[i];
    const std::string seen = i < found.size() ? "'" + found[i] + "'" : "the end";
    if (i < found.size() && found[i] == line.text) continue;
    return Problem{
        line.line.number,
        fmt::format("expected '{}' as event {} of the timeline, found {}", line.text, i + 1, seen)};
  }
  if (found.size() == expected.lines.size()) return std::nullopt;
  const SourceLine last = expected.lines.empty() ? expected.line : expected.lines.back().line;
  return Problem{last.number, fmt::format("expected the end of the timeline after this line, found "
                                          "'{}' and {} events more",
                                          found[expected.lines.size()],
                                          found.size() - expected.lines.size() - 1)};
}

std::string rewritten(std::string_view text, const Scenario& scenario,
                      const std::vector<NewTimeline>& timelines) {
  std::string result(text.substr(0, timeline_offset(text)));
  if (!result.empty() && result.back() != '\n') result += '\n';
  if (timeline_offset(text) == text.size()) result += '\n';
  for (const EngineWord engine : scenario.engines) {
    Timeline whole;
    const Timeline* old = timeline_for(scenario, engine);
    if (old != nullptr) whole = *old;
    bool known = old != nullptr;
    for (const NewTimeline& t : timelines) {
      if (t.engine != engine) continue;
      known = true;
      whole.lines.clear();
      for (const std::string& line : t.lines) whole.lines.push_back({{}, line});
    }
    whole.engine = scenario.engines.size() > 1 ? std::optional(engine) : std::nullopt;
    if (known) result += print(scenario, whole);
  }
  return result;
}

// --- perform -------------------------------------------------------------------------------------

namespace {

Names names_of(const Scenario& s) {
  Names names{s.nodes, {}};
  for (const DomainLine& d : s.domains) names.domains.push_back(d.name);
  return names;
}

std::unique_ptr<Cluster> form_cluster(const Scenario& s, const RunOptions& options,
                                      const Recording& recording) {
  const Formation& f = options.formation;
  return with_world(f.engine, size_of(f), [&]<class W>(CapacityOf<W>) -> std::unique_ptr<Cluster> {
    auto cluster = std::make_unique<WorldCluster<W>>(options, knows_target_nodes(s));
    if (recording.sink) cluster->record(names_of(s), recording);
    return cluster;
  });
}

}  // namespace

Performance perform(const Scenario& scenario, EngineWord engine, std::uint64_t seed,
                    const Diary::Tell& tell, const Recording& recording) {
  Performance p;
  const RunOptions options = options_for(scenario, engine, seed);
  if (const FormationFault fault = check(options.formation)) {
    const std::string of = fault.is_of_a_domain() ? scenario.domains[fault.domain].name + ": " : "";
    p.problem = {0, "no such cluster can be formed: " + of + text_of(fault)};
    p.shortfall = Shortfall::formation;
    return p;
  }
  const std::unique_ptr<Cluster> cluster = form_cluster(scenario, options, recording);
  Diary diary(scenario, *cluster, tell);
  static_cast<Ending&>(p) = Player(scenario, *cluster, diary).play();
  cluster->end_trace(p.problem ? p.problem->what : "");
  p.events = cluster->events();
  p.simulated_us = cluster->now_us();
  p.timeline = diary.timeline();
  p.aftermath = diary.aftermath();
  return p;
}

}  // namespace xvm::sim
