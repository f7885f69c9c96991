#include "sim/timed/options.hpp"

#include "model/machine/dice.hpp"
#include "sim/world/faults.hpp"
#include "sim/world/protected_setup.hpp"

#include <fmt/format.h>

namespace xvm::sim {

// --- options -------------------------------------------------------------------------------------

namespace {

std::uint8_t factor(Dice& dice) {
  constexpr std::array<std::uint8_t, 6> factors{1, 1, 1, 2, 5, 20};
  return dice.pick(factors);
}

std::uint32_t mean_between_faults_s(Dice& dice) {
  constexpr std::array<std::uint32_t, 5> means{60, 200, 600, 1200, 2400};
  return dice.pick(means);
}

Policy draw_policy(Dice& dice) {
  Policy p;
  p.failover = dice.any<FailoverType>();
  if (dice.percent(25)) p.on_migrate_fail = OnMigrateFail::stay;
  p.strict_peers = dice.percent(15);
  if (dice.percent(15)) p.on_poweroff = OnPoweroff::stay;
  p.has_plugin = dice.percent(25);
  p.allow_201 = dice.coin();
  return p;
}

rgm::GroupConfig draw_group(Dice& dice) {
  rgm::GroupConfig c;
  c.failover_mode = dice.percent(70)   ? rgm::FailoverMode::soft
                    : dice.percent(50) ? rgm::FailoverMode::hard
                                       : rgm::FailoverMode::none;
  c.failback = dice.percent(20);
  c.pre_evict = dice.coin();
  if (dice.percent(25)) c.form = rgm::Form::sunw_gds;
  c.stop_timeout_s = dice.pick(std::array<std::uint16_t, 6>{600, 600, 600, 300, 120, 60});
  c.start_timeout_s = dice.pick(std::array<std::uint16_t, 4>{300, 300, 120, 60});
  c.retry_count = dice.pick(std::array<std::uint8_t, 4>{2, 2, 0, 5});
  c.pingpong_interval_s = dice.pick(std::array<std::uint16_t, 3>{3600, 3600, 360});
  return c;
}

DomainForm draw_domain(Dice& dice) {
  DomainForm f;
  f.policy = draw_policy(dice);
  f.behaviour = dice.percent(60) ? fakes::Behaviour::graceful : dice.any<fakes::Behaviour>();
  if (dice.percent(25)) f.on_crash = fakes::OnCrash::destroy;
  f.locks_image = dice.coin();
  f.group = draw_group(dice);
  // A guest that stays makes its stop fail, and HARD resets the node for that (manual).
  const bool stays = f.policy.on_migrate_fail == OnMigrateFail::stay;
  if (stays && f.group.failover_mode == rgm::FailoverMode::hard) {
    f.group.failover_mode = rgm::FailoverMode::soft;
  }
  return f;
}

// Each domain keeps away from the one before it, or follows it.
void set_affinities(Formation& f, rgm::Affinity kind) {
  for (std::size_t d = 1; d < f.domains.size(); ++d) {
    rgm::GroupConfig& c = f.domains[d].group;
    c.affinities[0] = {kind, static_cast<rgm::GroupId>(d - 1)};
    c.affinity_count = 1;
  }
}

Formation draw_formation(Dice& dice, ClusterSize size) {
  Formation f = alike(size, draw_domain(dice));
  const bool all_alike = dice.percent(40);
  for (DomainForm& d : f.domains) {
    if (!all_alike) d = draw_domain(dice);
  }
  if (dice.percent(25)) {
    set_affinities(f, rgm::Affinity::strong_negative);
  } else if (dice.percent(15)) {
    set_affinities(f, rgm::Affinity::strong_positive);
  }
  f.faults_of_a_kind = 255;
  f.has_versions = true;
  return f;
}

RunOptions draw_shape(Dice& dice, std::uint64_t seed, ClusterSize size) {
  RunOptions o;
  o.seed = seed;
  o.formation = draw_formation(dice, size);
  constexpr std::uint64_t of_voters = 0x766f7465;
  if (size.nodes > 2 && Dice(seed ^ of_voters).percent(20)) let_last_node_vote(o.formation);
  Dice of_moves(seed ^ 0x6d6f7665u);
  for (DomainForm& d : o.formation.domains) {
    d.policy.resumes_first = of_moves.percent(70);
    d.policy.post_copy = of_moves.percent(40);
  }
  o.eager = dice.percent(60);
  o.slow_calls = factor(dice);
  o.slow_guests = factor(dice);
  o.slow_copies = factor(dice);
  o.slow_repairs = factor(dice);
  return o;
}

std::string affinities_text(const rgm::GroupConfig& c) {
  std::string text;
  for (unsigned i = 0; i < c.affinity_count; ++i) {
    text += fmt::format(" affinity={}d{}", to_text(c.affinities[i].kind),
                        rgm::index(c.affinities[i].target) + 1);
  }
  return text;
}

std::string domain_text(const DomainForm& f) {
  const rgm::GroupConfig& g = f.group;
  return fmt::format(
      "failover={} on-migrate-fail={} strict-peers={} on-poweroff={} plugin={} allow-201={} "
      "resume-first={} post-copy={} guest={} on-crash={} locks-image={} form={} "
      "failover-mode={} failback={} pre-evict={} stop-timeout={} start-timeout={} "
      "retry-count={}{}{}{}",
      to_text(f.policy.failover), to_text(f.policy.on_migrate_fail), f.policy.strict_peers,
      to_text(f.policy.on_poweroff), f.policy.has_plugin, f.policy.allow_201,
      f.policy.resumes_first, f.policy.post_copy, to_text(f.behaviour), to_text(f.on_crash),
      f.locks_image, to_text(g.form), to_text(g.failover_mode), g.failback, g.pre_evict,
      g.stop_timeout_s, g.start_timeout_s, g.retry_count, affinities_text(g),
      f.policy.is_unconnected ? " peer-uri=none" : "",
      f.policy.on_io_error == OnIoError::leave
          ? ""
          : fmt::format(" on-io-error={}", to_text(f.policy.on_io_error)));
}

std::string pacemaker_text(const PacemakerForm& f) {
  return fmt::format(
      "\n  pacemaker: stickiness={} token-ms={} migration-limit={} no-quorum-policy={} "
      "records={}{}",
      f.stickiness, f.cluster.token_ms, f.cluster.migration_limit,
      to_text(f.cluster.no_quorum_policy),
      std::array{"folder", "nodes"}[static_cast<std::size_t>(f.cluster.claims)],
      f.has_service
          ? fmt::format(" service=yes migration-threshold={} failure-timeout={} "
                        "multiple-active={} wait-for-events={} keeps-corosync={}{}",
                        f.migration_threshold, f.failure_timeout_s, to_text(f.multiple_active),
                        f.waits_for_events, f.cluster.keeps_corosync,
                        f.cluster.remote.empty()
                            ? ""
                            : fmt::format(" remote=n{}", index(*f.cluster.remote.begin()) + 1))
          : "");
}

std::uint32_t& mean_of(RunOptions& o, Fault f) { return o.mean_s[static_cast<std::size_t>(f)]; }

bool is_swarm(const RunOptions& o) {
  return std::count_if(o.mean_s.begin(), o.mean_s.end(), [](auto s) { return s != 0; }) > 2;
}

void vary_settings(Formation& f, Dice& dice) {
  for (DomainForm& d : f.domains) {
    if (dice.percent(70)) d.policy.on_migrate_fail = OnMigrateFail::stay;
    d.policy.on_io_error = dice.any<OnIoError>();
  }
  PacemakerForm& form = f.pacemaker;
  const PacemakerForm advised = protected_cluster();
  form.has_service = true;
  form.waits_for_events = dice.percent(70);
  if (dice.coin()) form.multiple_active = advised.multiple_active;
  if (dice.coin()) form.migration_threshold = advised.migration_threshold;
  if (dice.coin() || form.migration_threshold != 0)
    form.failure_timeout_s = advised.failure_timeout_s;
  if (f.node_count > 2 && dice.percent(15))
    form.cluster.remote = NodeSet::of(node_at(f.node_count - 1U));
  // Without a directory such nodes follow the file that `domain` names, which is not simulated.
  if (form.cluster.claims != pacemaker::Claims::folder || !dice.percent(25)) return;
  for (DomainForm& d : f.domains) {
    d.policy.is_unconnected = true;
    d.policy.failover = FailoverType::normal;
  }
}

void draw_service_faults(RunOptions& o, Dice& dice) {
  if (mean_of(o, Fault::xvm_cancel) != 0) mean_of(o, Fault::xvm_migrate) = 200;
  if (!is_swarm(o)) return;
  for (std::size_t f = first_service_fault; f < first_job_fault; ++f) {
    if (dice.percent(swarm_percent(static_cast<Fault>(f))))
      o.mean_s[f] = mean_between_faults_s(dice);
  }
}

// A node that runs jobs drains itself before Pacemaker stops.
void draw_jobs(RunOptions& o, Dice& dice) {
  for (std::size_t f = first_job_fault; static_cast<Fault>(f) <= Fault::job_drain; ++f) {
    if (dice.percent(75)) o.mean_s[f] = dice.pick(std::array<std::uint32_t, 3>{60, 200, 600});
  }
  mean_of(o, Fault::pacemaker_stop) = 0;
  if (Dice(o.seed ^ 0x666f7265u).percent(20)) mean_of(o, Fault::forecast_fails) = 200;
  if (Dice(o.seed ^ 0x6261636bU).percent(25)) mean_of(o, Fault::backup) = 300;
  if (Dice(o.seed ^ 0x7266884cU).percent(25)) mean_of(o, Fault::rebalance) = 100;
}

// Parts of the typical cluster. Each guest has its own, with the one before it.
void draw_dependencies(Formation& f, Dice& dice) {
  const bool has_storage = dice.percent(75);
  for (std::size_t d = 0; d < f.domains.size(); ++d) {
    DomainForm& guest = f.domains[d];
    guest.pacemaker.needs_storage = has_storage;
    guest.pacemaker.has_address = dice.percent(25);
    guest.has_long_copy = dice.percent(10);
    if (dice.percent(10)) guest.policy.failover = FailoverType::normal;
    if (d == 0) continue;
    if (dice.coin()) {
      guest.pacemaker.after = {static_cast<std::uint8_t>(d - 1)};
      guest.pacemaker.has_optional_orders = dice.percent(40);
    }
    if (!dice.percent(30)) continue;
    const auto kind =
        dice.percent(65) ? rgm::Affinity::strong_negative : rgm::Affinity::strong_positive;
    // After a guest and apart from it, the scheduler can plan invalid transitions without any hold.
    if (kind == rgm::Affinity::strong_negative) guest.pacemaker.after.clear();
    guest.group.affinities[guest.group.affinity_count++] = {kind, static_cast<rgm::GroupId>(d - 1)};
  }
}

// As `xvm capacity on` and the "should" rules leave it. Some guests do not fit on one node.
void draw_placement(Formation& f, Dice& dice) {
  f.pacemaker.cluster.placement = pacemaker::PlacementStrategy::utilization;
  f.pacemaker.node_memory = dice.pick(std::array<std::uint16_t, 3>{2, 3, 60});
  for (std::size_t d = 0; d < f.domains.size(); ++d) {
    DomainForm& guest = f.domains[d];
    guest.pacemaker.memory = dice.coin() ? 1 : 2;
    guest.pacemaker.priority = dice.percent(30) ? 10 : 0;
    if (d == 0 || guest.group.affinity_count != 0 || !dice.percent(30)) continue;
    guest.group.affinities[guest.group.affinity_count++] = {
        dice.coin() ? rgm::Affinity::weak_negative : rgm::Affinity::weak_positive,
        static_cast<rgm::GroupId>(d - 1)};
  }
}

// Faults that the agent notices by measuring time.
void draw_measures(RunOptions& o) {
  Dice dice(o.seed ^ 0x6d6564dcU);
  const bool is_varied = o.setup == Setup::varied;
  if (!dice.percent(30) || !is_swarm(o) || (!is_varied && o.setup != Setup::jobs)) return;
  const auto draw = [&](Fault fault, unsigned percent, std::uint32_t mean_s) {
    if (dice.percent(percent)) mean_of(o, fault) = mean_s;
  };
  draw(Fault::data_cut, 30, 200);
  draw(Fault::guest_outpaces, 30, 200);
  draw(Fault::resumes_fail, 30, 600);
  // L5 cannot judge a job beside a monitor that polls (docs/developers/verification.md).
  draw(Fault::host_shutdown, o.formation.pacemaker.waits_for_events ? 50 : 0, 600);
  // As in draw_jobs(): beside jobs, no node stops without a drain.
  if (mean_of(o, Fault::host_shutdown) != 0) mean_of(o, Fault::pacemaker_stop) = 0;
  draw(Fault::guest_locks_up, is_varied ? 50 : 0, 200);
  draw(Fault::storage_outage, is_varied ? 20 : 0, 1'200);
}

// What keeps a stop from being refused.
void draw_unrefused_stops(RunOptions& o) {
  Dice dice(o.seed ^ 0x6661696cU);
  if (!is_swarm(o)) return;
  if (dice.percent(15)) mean_of(o, Fault::restart_demanded) = 300;
  for (DomainForm& d : o.formation.domains)
    d.policy.has_own_on_fail = o.setup == Setup::varied && dice.percent(5);
  if (o.setup == Setup::varied && dice.percent(5))
    o.formation.domains.front().policy.unrecorded = dice.any<Unrecorded>();
}

// The settings without which these faults would not strike, or nobody would notice.
void equip_guests(RunOptions& o) {
  Dice dice(o.seed ^ 0x70756c73U);
  for (DomainForm& d : o.formation.domains) {
    if (mean_of(o, Fault::guest_locks_up) != 0)
      d.policy.heartbeat_s = dice.pick(std::array<std::uint16_t, 3>{15, 60, 180});
    if (mean_of(o, Fault::storage_outage) != 0 && dice.percent(70))
      d.policy.on_io_error = OnIoError::move;
  }
}

std::string heartbeat_text(const Policy& p) {
  return p.heartbeat_s == 0 ? "" : fmt::format(" heartbeat={}s", p.heartbeat_s);
}

std::string dependencies_text(const DomainForm& f) {
  std::string text = f.policy.has_own_on_fail ? " own-on-fail=yes" : "";
  if (f.policy.unrecorded != Unrecorded::nothing)
    text += fmt::format(" unrecorded={}", to_text(f.policy.unrecorded));
  for (const unsigned first : f.pacemaker.after) text += fmt::format(" after=d{}", first + 1);
  if (f.pacemaker.has_optional_orders) text += " order-kind=optional";
  if (f.pacemaker.needs_storage) text += " filesystem=yes";
  if (f.pacemaker.has_address) text += " address=yes";
  return f.has_long_copy ? text + " long-copy=yes" : text;
}

}  // namespace

RunOptions draw_quiet(std::uint64_t seed, ClusterSize size) {
  Dice dice(seed);
  return draw_shape(dice, seed, size);
}

RunOptions draw_options(std::uint64_t seed, ClusterSize size) {
  Dice dice(seed);
  RunOptions o = draw_shape(dice, seed, size);
  o.stragglers = dice.percent(10);
  const auto draw_rate = [&](std::size_t f) {
    const bool strikes = dice.percent(swarm_percent(static_cast<Fault>(f)));
    const std::uint32_t drawn = mean_between_faults_s(dice);
    o.mean_s[f] = strikes ? drawn : 0;
  };
  for (std::size_t f = 0; f < general_faults; ++f) draw_rate(f);
  if (dice.percent(80)) mean_of(o, Fault::command) = 120;
  for (std::size_t f = first_definition_fault; f < definition_faults_end; ++f) draw_rate(f);
  return o;
}

RunOptions draw_one_fault(std::uint64_t seed, Fault fault, ClusterSize size) {
  Dice dice(seed);
  RunOptions o = draw_shape(dice, seed, size);
  mean_of(o, Fault::command) = 200;
  mean_of(o, fault) = mean_between_faults_s(dice);
  if (fault == Fault::plugin) {
    for (DomainForm& d : o.formation.domains) d.policy.has_plugin = true;
  }
  return o;
}

RunOptions under_pacemaker(RunOptions o) {
  Dice dice(o.seed ^ 0x70636d6bu);
  o.setup = Setup::pacemaker;
  o.formation.engine = Engine::pacemaker;
  PacemakerForm& form = o.formation.pacemaker;
  form.stickiness = dice.pick(std::array<pacemaker::Score, 3>{0, 1, 100});
  form.cluster.token_ms = dice.pick(std::array<std::uint16_t, 3>{1000, 3000, 10'000});
  if (dice.percent(25)) form.cluster.migration_limit = 1;
  if (dice.percent(25)) form.cluster.no_quorum_policy = pacemaker::NoQuorumPolicy::freeze;
  std::uint32_t& rollbacks_s = mean_of(o, Fault::claim_rolled_back);
  const bool keeps_claims = dice.percent(50) || rollbacks_s != 0;
  const bool has_many = is_swarm(o);
  // Only a node that is unclean can be confirmed dead.
  if (!has_many && mean_of(o, Fault::false_fencing) != 0) {
    mean_of(o, Fault::isolate) = mean_of(o, Fault::fencing_fails) = 200;
  }
  if (keeps_claims && has_many && dice.percent(30)) rollbacks_s = mean_between_faults_s(dice);
  if (keeps_claims) form.cluster.claims = pacemaker::Claims::nodes;
  return o;
}

RunOptions with_setup(RunOptions o, Setup setup) {
  if (setup == Setup::gds) {
    for (DomainForm& d : o.formation.domains) d.policy.waits_for_admin = true;
    return o;
  }
  Dice dice(o.seed ^ 0x70726f74u);
  if (setup != Setup::pacemaker) draw_service_faults(o, dice);
  o = under_pacemaker(o);
  o.setup = setup;
  if (setup == Setup::varied) {
    vary_settings(o.formation, dice);
    if (is_swarm(o) && dice.percent(swarm_percent(Fault::storage_hindered))) {
      mean_of(o, Fault::storage_hindered) = mean_between_faults_s(dice);
    }
  }
  if (setup == Setup::protect || setup >= Setup::typical) {
    const std::uint16_t token_ms = o.formation.pacemaker.cluster.token_ms;
    protect(o.formation);
    if (dice.percent(60)) draw_dependencies(o.formation, dice);
    if (setup == Setup::typical) make_typical(o.formation);
    if (setup >= Setup::jobs) draw_jobs(o, dice);
    if (setup == Setup::placement) draw_placement(o.formation, dice);
    if (setup == Setup::placement && dice.coin()) mean_of(o, Fault::memory_taken) = 200;
    if (setup == Setup::placement && dice.coin()) mean_of(o, Fault::reconfigure) = 200;
    if (setup >= Setup::jobs)
      o.formation.pacemaker.cluster.keeps_corosync = Dice(o.seed ^ 0x70656e64U).percent(30);
    if (setup == Setup::health) mean_of(o, Fault::uplink_down) = dice.percent(50) ? 60 : 300;
    o.formation.pacemaker.cluster.token_ms = token_ms;
  }
  draw_measures(o);
  if (!o.formation.pacemaker.has_service) return o;
  equip_guests(o);
  draw_unrefused_stops(o);
  return o;
}

std::string words_for(Setup setup) {
  return fmt::format("{} {}", setup < Setup::protect ? "--engine" : "--setup", to_text(setup));
}

std::string text_of(const RunOptions& o) {
  std::string text = fmt::format(
      "nodes={} domains={} slow-calls={} slow-guests={} slow-copies={} slow-repairs={} eager={} "
      "stragglers={} storm-s={} calm-s={} faults:",
      o.formation.node_count, o.formation.domains.size(), o.slow_calls, o.slow_guests,
      o.slow_copies, o.slow_repairs, o.eager, o.stragglers, o.storm_s, o.calm_s);
  for (std::size_t i = 0; i < fault_kinds; ++i) {
    if (o.mean_s[i] == 0) continue;
    text += fmt::format(" {}/{}s", to_text(static_cast<Fault>(i)), o.mean_s[i]);
  }
  if (o.formation.engine == Engine::pacemaker) text += pacemaker_text(o.formation.pacemaker);
  std::string before;
  for (std::size_t d = 0; d < o.formation.domains.size(); ++d) {
    const std::string domain = domain_text(o.formation.domains[d]) +
                               dependencies_text(o.formation.domains[d]) +
                               heartbeat_text(o.formation.domains[d].policy);
    if (domain != before) text += fmt::format("\n  d{}: {}", d + 1, domain);
    before = domain;
  }
  return text;
}

// --- latency -------------------------------------------------------------------------------------

std::int64_t Latency::of_call(Asked asked, std::uint8_t detail, bool far) {
  const std::int64_t way = between(100, far ? 30 * ms : 3 * ms) * o_.slow_calls;
  switch (asked) {
    case Asked::read_claim:
    case Asked::link_claim: return between(ms, 40 * ms) * o_.slow_calls;
    case Asked::facts: return between(10 * ms, 300 * ms);
    case Asked::save:
    case Asked::quarantine:
    case Asked::define: return way + between(5 * ms, 200 * ms);
    case Asked::act: {
      const auto verb = static_cast<Verb>(detail);
      if (verb == Verb::create) return way + between(200 * ms, 4 * second);
      return way + between(10 * ms, verb == Verb::destroy ? 2 * second : 300 * ms);
    }
    default: return way;
  }
}

std::int64_t Latency::of_guest(fakes::Ask ask) {
  switch (ask) {
    case fakes::Ask::boot_done: return between(5 * second, 60 * second) * o_.slow_guests;
    case fakes::Ask::guest_obeys: return between(second, 60 * second) * o_.slow_guests;
    default: return between(100 * ms, 2 * second);
  }
}

std::int64_t Latency::of_turn(fakes::Turn turn, fakes::Phase phase) {
  if (turn != fakes::Turn::proceed) return between(2 * second, 35 * second);
  // A daemon that has read the call takes the job at once.
  if (phase == fakes::Phase::begin) return between(ms, 10 * ms);
  if (phase == fakes::Phase::perform) return between(second, 40 * second) * o_.slow_copies;
  return between(5 * ms, 200 * ms) * o_.slow_copies;
}

// What was sent lands soon; a straggler waits in a queue or is sent again by the network.
std::int64_t Latency::of_late() {
  return o_.stragglers ? between(ms, 20 * second) : between(ms, 50 * ms) * o_.slow_calls;
}

std::int64_t Latency::of_repair(Kind kind) {
  switch (kind) {
    case Kind::fence: return between(5 * second, 30 * second);
    case Kind::join: return between(5 * second, 20 * second);
    case Kind::boot_host: return between(60 * second, 300 * second) * o_.slow_repairs;
    case Kind::thaw_host: return between(second, 60 * second);
    case Kind::heal: return between(second, 60 * second) * o_.slow_repairs;
    case Kind::plugin: return between(60 * second, 600 * second);
    case Kind::backup_ends: return between(10 * second, 1'200 * second);
    case Kind::vitality: return between(5 * second, 900 * second);
    case Kind::resumes_fail: return between(10 * second, 900 * second);
    case Kind::data_back: return between(second, 400 * second);
    default: return between(second, 120 * second) * o_.slow_repairs;
  }
}

}  // namespace xvm::sim
