#include "model/machine/testing/samples.hpp"

namespace xvm::samples {

// --- samples -------------------------------------------------------------------------------------

namespace {

template <class E>
std::vector<E> all_of() {
  std::vector<E> values;
  for (std::size_t i = 0; i < enum_count<E>; ++i) values.push_back(static_cast<E>(i));
  return values;
}

const std::vector<NodeId>& nodes() {
  static const std::vector<NodeId> value{self, peer};
  return value;
}

// An outcome of type E for self and for a peer: most events are {node, outcome}.
template <class EventType, class E>
std::vector<EventType> for_nodes() {
  std::vector<EventType> list;
  for (NodeId n : nodes()) {
    for (E value : all_of<E>()) list.push_back({n, value});
  }
  return list;
}

template <class EventType, class E>
std::vector<EventType> for_each_of() {
  std::vector<EventType> list;
  for (E value : all_of<E>()) list.push_back({value});
  return list;
}

}  // namespace

std::vector<Observation> observations() {
  std::vector<Observation> list;
  for (Activity activity : all_of<Activity>()) {
    list.push_back({.activity = activity, .defined = false});
    list.push_back({.activity = activity, .defined = true});
  }
  return list;
}

std::vector<Claim> claims(std::uint32_t epoch) {
  using enum ClaimState;
  return {{},
          {epoch, held, self, NodeId::none, false},
          {epoch, held, self, peer, false},
          {epoch, held, self, peer, true},
          {epoch, held, peer, NodeId::none, false},
          {epoch, held, peer, self, false},
          {epoch, held, peer, self, true},
          {epoch, moving, self, peer, false},
          {epoch, moving, peer, self, false},
          {epoch, moving, peer, third, false},
          {epoch, released, self, NodeId::none, false},
          {epoch, released, peer, NodeId::none, false},
          {epoch, condemned, self, NodeId::none, false},
          {epoch, condemned, peer, NodeId::none, false}};
}

template <>
std::vector<Begin> events<Begin>() {
  return {Begin{}};
}

template <>
std::vector<FactsRead> events<FactsRead>() {
  std::vector<FactsRead> list{FactsRead{}};
  Facts facts{.readable = true, .members = NodeSet::first(3)};
  for (OnOffSwitch on_off : all_of<OnOffSwitch>()) {
    for (RgState state : all_of<RgState>()) {
      for (TargetNodes targets : all_of<TargetNodes>()) {
        facts.on_off = on_off;
        facts.rg_state = state;
        facts.targets = targets;
        facts.target = targets == TargetNodes::one ? peer : NodeId::none;
        list.push_back({facts});
      }
    }
  }
  facts.members = NodeSet::of(self);
  list.push_back({facts});
  facts.members = NodeSet::first(3);
  facts.online = NodeSet::of(peer);
  list.push_back({facts});
  facts.methods = NodeSet::of(peer);
  list.push_back({facts});
  return list;
}

template <>
std::vector<ProcessMonitorSilenced> events<ProcessMonitorSilenced>() {
  return for_each_of<ProcessMonitorSilenced, CallOutcome>();
}

template <>
std::vector<ClaimRead> events<ClaimRead>() {
  std::vector<ClaimRead> list{{StoreOutcome::unreadable, {}}};
  for (const Claim& claim : claims(7)) list.push_back({StoreOutcome::ok, claim});
  return list;
}

template <>
std::vector<ClaimLinked> events<ClaimLinked>() {
  std::vector<ClaimLinked> list;
  for (LinkOutcome outcome : all_of<LinkOutcome>()) {
    for (const Claim& claim : claims(8)) list.push_back({outcome, claim});
  }
  return list;
}

template <>
std::vector<Exported> events<Exported>() {
  std::vector<Exported> all = for_nodes<Exported, ExportOutcome>();
  all.push_back({NodeId{0}, ExportOutcome::intact, /*not_for_boot=*/true});
  return all;
}
template <>
std::vector<Quarantined> events<Quarantined>() {
  return for_nodes<Quarantined, ExportOutcome>();
}

template <>
std::vector<Observed> events<Observed>() {
  std::vector<Observed> list;
  for (NodeId n : nodes()) {
    for (const Observation& o : observations()) list.push_back({n, o});
  }
  return list;
}

template <>
std::vector<Witnessed> events<Witnessed>() {
  return for_nodes<Witnessed, Witness>();
}
template <>
std::vector<Defined> events<Defined>() {
  std::vector<Defined> all = for_nodes<Defined, CallOutcome>();
  all.push_back({NodeId{0}, CallOutcome::refused, Reason::definition_outdated});
  return all;
}
template <>
std::vector<ShutdownSent> events<ShutdownSent>() {
  return for_nodes<ShutdownSent, CallOutcome>();
}

template <>
std::vector<Acted> events<Acted>() {
  std::vector<Acted> list;
  for (Verb verb : all_of<Verb>()) {
    for (CallOutcome outcome : all_of<CallOutcome>()) list.push_back({verb, self, outcome});
  }
  list.push_back({Verb::create, self, CallOutcome::refused, Reason::disk_locked});
  list.push_back({Verb::create, self, CallOutcome::refused, Reason::storage_unavailable, true});
  return list;
}

template <>
std::vector<Migrated> events<Migrated>() {
  std::vector<Migrated> all = for_each_of<Migrated, CallOutcome>();
  all.push_back({CallOutcome::unknown, /*outpaced=*/true});
  return all;
}
template <>
std::vector<JobAborted> events<JobAborted>() {
  return for_each_of<JobAborted, CallOutcome>();
}
template <>
std::vector<JobIdle> events<JobIdle>() {
  return for_nodes<JobIdle, CallOutcome>();
}

template <>
std::vector<TargetChecked> events<TargetChecked>() {
  std::vector<TargetChecked> list{{peer, {}}};
  for (TargetFault fault : all_of<TargetFault>())
    list.push_back({peer, TargetReport{}.with(fault)});
  return list;
}

template <>
std::vector<ElsewhereTold> events<ElsewhereTold>() {
  return {{}, {{}, true}, {NodeSet::of(peer), false}, {NodeSet::of(peer), true}};
}

template <>
std::vector<StopRefused> events<StopRefused>() {
  return {{CallOutcome::ok}, {CallOutcome::refused}, {CallOutcome::unknown}};
}

template <>
std::vector<PluginReturned> events<PluginReturned>() {
  std::vector<PluginReturned> list{{PluginEnd::timed_out, 0}, {PluginEnd::not_started, 0}};
  for (int status = 0; status < 256; ++status) {
    list.push_back({PluginEnd::exited, static_cast<std::uint8_t>(status)});
  }
  return list;
}

template <>
std::vector<Examined> events<Examined>() {
  std::vector<Examined> list;
  for (Reason trouble : {Reason::none, Reason::storage_unavailable, Reason::mirror_degraded}) {
    for (storage::Reach reach : all_of<storage::Reach>()) {
      for (unsigned is = 0; is < 8; ++is) {
        list.push_back({trouble, reach, (is & 1U) != 0, (is & 2U) != 0, (is & 4U) != 0});
      }
    }
  }
  return list;
}

template <>
std::vector<Inspected> events<Inspected>() {
  std::vector<Inspected> list;
  for (Subject subject : all_of<Subject>()) {
    list.push_back({subject, {}});
    for (Finding f : all_of<Finding>()) list.push_back({subject, FindingSet{}.with(f)});
  }
  return list;
}

template <>
std::vector<Expired> events<Expired>() {
  return for_each_of<Expired, Timer>();
}

}  // namespace xvm::samples

namespace xvm {

// --- lives ---------------------------------------------------------------------------------------

namespace {

using samples::peer;
using samples::self;

constexpr Observation absent{.activity = Activity::inactive};
constexpr Observation defined{.activity = Activity::inactive, .defined = true};
constexpr Observation running{.activity = Activity::running, .defined = true};
constexpr Observation paused{.activity = Activity::paused, .defined = true};

Setting setting(Method method) {
  return {.method = method, .self = self, .nodes = NodeSet::first(2)};
}

FactsRead facts_of_a_switch() {
  return {{.readable = true,
           .on_off = OnOffSwitch::enabled,
           .rg_state = RgState::pending_offline,
           .targets = TargetNodes::one,
           .target = peer,
           .members = NodeSet::first(2)}};
}

ClaimRead read(const Claim& claim) { return {StoreOutcome::ok, claim}; }
ClaimLinked won(const Claim& claim) { return {LinkOutcome::won, claim}; }

Claim held_here() { return held(Claim{}, self); }

Life start() {
  const Claim none;
  const Claim mine = held_here();
  return {"start",
          setting(Method::start),
          {Begin{}, ProcessMonitorSilenced{CallOutcome::ok}, read(none), facts_of_a_switch(),
           Observed{self, defined}, Observed{peer, absent}, won(mine), Observed{self, defined},
           Observed{peer, absent}, Exported{self, ExportOutcome::intact}, read(mine),
           Acted{Verb::create, self, CallOutcome::ok}, Observed{self, running},
           Exported{self, ExportOutcome::intact}}};
}

// From the export before the drain to the release of the claim.
void finish_stop(std::vector<Event>& events, const Claim& claim) {
  const std::vector<Event> end{JobIdle{self, CallOutcome::ok}, read(claim),
                               Acted{Verb::undefine, self, CallOutcome::ok}, Observed{self, absent},
                               won(released(claim, self))};
  events.insert(events.end(), end.begin(), end.end());
}

Life stop_gracefully() {
  Life life{
      "stop",
      setting(Method::stop),
      {Begin{}, FactsRead{}, read(held_here()), Observed{self, running},
       Exported{self, ExportOutcome::intact}, Observed{self, running},
       ShutdownSent{self, CallOutcome::ok}, Observed{self, running}, Observed{self, defined}}};
  finish_stop(life.events, held_here());
  return life;
}

Life stop_by_destroying() {
  Life life{"stop-destroys",
            setting(Method::stop),
            {Begin{}, FactsRead{}, read(held_here()), Observed{self, running},
             Exported{self, ExportOutcome::intact}, Observed{self, running},
             ShutdownSent{self, CallOutcome::ok}, Expired{Timer::repeat},
             ShutdownSent{self, CallOutcome::ok}, Expired{Timer::graceful}, read(held_here()),
             Acted{Verb::destroy, self, CallOutcome::ok}, Observed{self, defined}}};
  finish_stop(life.events, held_here());
  return life;
}

// Copy, commit, resume: a migration, undisturbed.
std::vector<Event> migration() {
  const Claim mine = held_here();
  const Claim away = moving(mine, self, peer);
  const Claim owed = held_after_migration(away, peer, self, true);
  const Claim paid = held_after_migration(owed, peer, self, false);
  return {Exported{self, ExportOutcome::intact},
          TargetChecked{peer, {}},
          won(away),
          read(away),
          Migrated{CallOutcome::ok},
          facts_of_a_switch(),
          JobIdle{self, CallOutcome::ok},
          Observed{self, absent},
          Observed{peer, paused},
          won(owed),
          Observed{self, absent},
          Observed{peer, paused},
          read(owed),
          Acted{Verb::resume, peer, CallOutcome::ok},
          Observed{self, absent},
          Observed{peer, running},
          won(paid)};
}

Life stop_by_migrating() {
  Life life{"stop-migrates",
            setting(Method::stop),
            {Begin{}, facts_of_a_switch(), read(held_here()), Observed{self, running}}};
  life.setting.failover = FailoverType::migrate_live;
  const std::vector<Event> copy = migration();
  life.events.insert(life.events.end(), copy.begin(), copy.end());
  const Claim paid{4, ClaimState::held, peer, self, false};
  life.events.push_back(read(paid));
  life.events.push_back(Observed{self, absent});
  return life;
}

Life hand_over() {
  Life life{"hand-over",
            setting(Method::hand_over),
            {Begin{}, facts_of_a_switch(), read(held_here()), Observed{self, running}}};
  life.setting.engine = Engine::pacemaker;
  life.setting.failover = FailoverType::migrate;
  life.setting.hand_over_to = peer;
  const std::vector<Event> copy = migration();
  life.events.insert(life.events.end(), copy.begin(), copy.end());
  return life;
}

// The NO-OP start at the target; the next epoch uses the flag up.
Life take_over() {
  const Claim arrived{4, ClaimState::held, self, peer, false};
  return {"take-over",
          setting(Method::take_over),
          {Begin{}, ProcessMonitorSilenced{CallOutcome::ok}, read(arrived), facts_of_a_switch(),
           Observed{self, running}, Observed{peer, absent}, Exported{self, ExportOutcome::intact},
           won(held(arrived, self))}};
}

Life probe() {
  Life life{"probe",
            setting(Method::probe),
            {Begin{}, Observed{self, running}, PluginReturned{PluginEnd::exited, 0}}};
  life.setting.has_plugin = true;
  return life;
}

Life validate() {
  Life life{"validate", setting(Method::validate), {Begin{}}};
  for (std::size_t i = 0; i < enum_count<Subject>; ++i) {
    life.events.push_back(Inspected{static_cast<Subject>(i), {}});
  }
  return life;
}

Life reconcile() {
  return {"reconcile",
          setting(Method::reconcile),
          {Begin{}, facts_of_a_switch(), read(held_here()), Observed{self, running},
           Observed{peer, absent}, Exported{self, ExportOutcome::intact}, read(held_here()),
           Observed{self, running}, Observed{peer, absent}}};
}

}  // namespace

std::vector<Life> lives() {
  return {validate(), start(),     stop_gracefully(), stop_by_destroying(), stop_by_migrating(),
          probe(),    hand_over(), take_over(),       reconcile()};
}

}  // namespace xvm
