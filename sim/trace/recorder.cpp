#include "sim/trace/recorder.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace xvm::sim {

// --- facts ---------------------------------------------------------------------------------------

// --- causes --------------------------------------------------------------------------------------

namespace {

template <class E>
std::string word_of(std::uint8_t detail) {
  return std::string(to_text(static_cast<E>(detail)));
}

// Nothing but the run's own progress: what it changes is told by facts of its own.
bool is_progress(Kind kind) {
  switch (kind) {
    case Kind::begin:
    case Kind::land:
    case Kind::deliver:
    case Kind::give_up:
    case Kind::impatient:
    case Kind::expire:
    case Kind::audit:
    case Kind::time_over:
    case Kind::tell_end:
    case Kind::grace_over:
    case Kind::unknown_grace_over:
    case Kind::turn:
    case Kind::rgm_timer:
    case Kind::vanish:
    case Kind::change_saved:
    case Kind::join:
    case Kind::evacuated:
    case Kind::service_look:
    case Kind::call_step:
    case Kind::call_timeout:
    case Kind::monitor_wakes:
    case Kind::restart_service:
    case Kind::signal_pacemaker:
    case Kind::storage_look:
    case Kind::command_look:
    case Kind::command_timeout:
    case Kind::heartbeat_missed:
    case Kind::service_commit:
    case Kind::leave_ends:
    case Kind::copies_end:
    case Kind::backup_look:
    case Kind::pulse_look:
    case Kind::progress_look:
    case Kind::host_look:
    case Kind::room_look:
    case Kind::guard_stops:
    case Kind::admin_answers:
    case Kind::admin_timeout:
    case Kind::stack_timer: return true;
    default: return false;
  }
}

bool is_guests_own(std::uint8_t detail) {
  const auto ask = static_cast<fakes::Ask>(detail);
  return ask == fakes::Ask::boot_done || ask == fakes::Ask::guest_obeys ||
         ask == fakes::Ask::teardown_done;
}

const char* name_for(const Choice& c) {
  switch (c.kind) {
    case Kind::command:
    case Kind::xvm_migrate:
    case Kind::xvm_cancel:
    case Kind::xvm_restart:
    case Kind::job_command:
    case Kind::reconfigure:
    case Kind::stop_pacemaker: return "command";
    case Kind::by_hand:
    case Kind::autostart:
    case Kind::change:
    case Kind::announced_change:
    case Kind::hand_migrate: return "by-hand";
    case Kind::late: return "late-call";
    case Kind::fence: return "fencing";
    default: return is_repair(c) ? "repair" : "fault";
  }
}

// What the fact says was done, in the words of the choice's own enumeration.
std::string what(const Choice& c, Engine engine) {
  switch (c.kind) {
    case Kind::life:
    case Kind::by_hand: return word_of<fakes::Ask>(c.detail);
    case Kind::hand_migrate: return "migrate";
    case Kind::command:
      return engine == Engine::gds ? word_of<rgm::Verb>(c.detail)
                                   : word_of<pacemaker::Verb>(c.detail);
    // Under Pacemaker a call of the fence agent ends, well or not.
    case Kind::fence: return engine == Engine::gds ? "proven dead" : "fence agent";
    case Kind::late: return "landed";
    case Kind::respawn: return "kill " + word_of<pacemaker::Daemon>(c.detail);
    default: return std::string(to_text(c.kind));
  }
}

bool moves(const Choice& c, Engine engine) {
  return engine == Engine::gds ? static_cast<rgm::Verb>(c.detail) == rgm::Verb::switch_to
                               : static_cast<pacemaker::Verb>(c.detail) == pacemaker::Verb::move;
}

void add_details(const Choice& c, const Names& names, Engine engine,
                 std::map<std::string, std::string>& fields) {
  switch (c.kind) {
    case Kind::cut:
    case Kind::heal:
    case Kind::hand_migrate: fields["to"] = names.of(node_at(c.slot)); return;
    case Kind::command:
      if (c.node != NodeId::none) fields[moves(c, engine) ? "to" : "node"] = names.of(c.node);
      return;
    case Kind::obstacle: fields["which"] = word_of<fakes::Obstacle>(c.detail); return;
    case Kind::hindrance: fields["which"] = word_of<Reason>(c.detail); return;
    case Kind::behaviour: fields["guest"] = word_of<fakes::Behaviour>(c.detail); return;
    case Kind::change:
    case Kind::announced_change: fields["how"] = word_of<Alteration>(c.detail); return;
    case Kind::definition_chosen: fields["which"] = word_of<Chosen>(c.detail); return;
    case Kind::claim_mended: fields["how"] = word_of<Mending>(c.detail); return;
    case Kind::agent_killed:
      fields["method"] = c.probe != 0 ? "probe" : "the one that runs";
      return;
    default: return;
  }
}

std::string admin_word(std::uint8_t detail) { return "admin-" + word_of<Admin>(detail); }

}  // namespace

std::optional<PlacedFact> cause_of(const Choice& c, const Names& names, Engine engine) {
  if (is_progress(c.kind) || (c.kind == Kind::life && is_guests_own(c.detail))) return std::nullopt;
  PlacedFact placed;
  const bool is_command = c.kind == Kind::command;  // told to the cluster, not to the node
  if (c.node != NodeId::none && !is_command) placed.node = names.of(c.node);
  if (c.domain != Choice::no_domain) placed.domain = names.of_domain(c.domain);
  placed.fact.name = name_for(c);
  placed.fact.fields["what"] = c.kind == Kind::admin ? admin_word(c.detail) : what(c, engine);
  add_details(c, names, engine, placed.fact.fields);
  return placed;
}

// --- facts ---------------------------------------------------------------------------------------

namespace {

using Fields = std::map<std::string, std::string>;

std::string word(bool yes) { return yes ? "yes" : "no"; }

template <class E>
std::string word(E value) {
  return std::string(to_text(value));
}

std::string host_word(const HostSight& h) {
  if (!h.up) return "down";
  return h.frozen ? "frozen" : "up";
}

Fields fields_of(const PlaceSight& p) {
  return {{"activity", word(p.copy.activity)},
          {"pause", word(p.copy.pause)},
          {"off", word(p.copy.off)},
          {"defined", word(p.copy.defined)},
          {"seen", word(classify(p.copy))},
          {"boot", word(p.boot)},
          {"memory", fmt::format("{}.{}", p.memory.incarnation, p.memory.executed)}};
}

// The life of a guest: its memory alone changes at every start and resume, which shows anyway.
bool looks_alike(const PlaceSight& a, const PlaceSight& b) {
  return a.copy == b.copy && a.boot == b.boot;
}

std::string method_word(const RunSight& before, const RunSight& after) {
  switch (after.life) {
    case Life::launched: return "launched";
    case Life::running: return "begun";
    case Life::ended: return after.killed ? "killed" : "ended";
    case Life::none: break;
  }
  return before.life == Life::ended ? "reported" : "lost";
}

// Compares two sightings part by part. `all`: whether it differs or not.
struct Comparison {
  const Names& names;
  bool all;
  std::vector<PlacedFact>& facts;

  void add(const std::string& node, const std::string& domain, const char* name,
           Fields fields) const {
    facts.push_back({node, domain, {name, std::move(fields)}});
  }

  void host(NodeId n, const HostSight& a, const HostSight& b) const {
    const std::string node = names.of(n);
    if (all || host_word(a) != host_word(b)) add(node, "", "host", {{"state", host_word(b)}});
    if (all || a.daemon != b.daemon) add(node, "", "daemon", {{"state", word(b.daemon)}});
    if (all || a.member != b.member) add(node, "", "member", {{"state", word(b.member)}});
    const bool admin_changed = a.has_admin != b.has_admin;
    if (admin_changed) add(node, "", "admin", {{"state", b.has_admin ? "served" : "lost"}});
    for (unsigned to = 0; to < names.nodes.size(); ++to) {
      const bool cut = b.cut.contains(node_at(to));
      if (a.cut.contains(node_at(to)) == cut) continue;
      add(node, "", "network", {{"to", names.of(node_at(to))}, {"state", cut ? "cut" : "whole"}});
    }
  }

  void run(const std::string& node, const std::string& domain, const RunSight& a,
           const RunSight& b) const {
    if (a.life == b.life && a.method == b.method) return;
    const std::string_view method = b.life == Life::none ? a.method : b.method;
    Fields fields{{"method", std::string(method)}, {"state", method_word(a, b)}};
    if (b.life == Life::ended && !b.killed) fields["exit"] = fmt::format("{}", b.exit_code);
    add(node, domain, "method", std::move(fields));
  }

  void place(NodeId n, const std::string& domain, const PlaceSight& a, const PlaceSight& b) const {
    const std::string node = names.of(n);
    if (all || !looks_alike(a, b)) add(node, domain, "domain", fields_of(b));
    if (all || a.group != b.group || a.resource != b.resource) {
      add(node, domain, "group",
          {{"state", std::string(b.group)}, {"resource", std::string(b.resource)}});
    }
    for (unsigned i = 0; i < b.runs.size(); ++i) run(node, domain, a.runs[i], b.runs[i]);
  }

  void journey(const std::string& domain, const JourneySight& a, const JourneySight& b) const {
    if (a == b) return;
    const bool ended = b.source == NodeId::none;
    const JourneySight& whose = ended ? a : b;
    add("", domain, "migration",
        {{"phase", ended ? "ended" : word(b.phase)},
         {"finish", word(whose.finish)},
         {"memory", whose.data ? "flows" : "cut"},
         {"source", names.of(whose.source)},
         {"target", names.of(whose.target)}});
  }

  void claim(const std::string& domain, const Claim& c) const {
    add("", domain, "claim",
        {{"epoch", fmt::format("{}", c.epoch)},
         {"state", word(c.state)},
         {"owner", names.of(c.owner)},
         {"other", names.of(c.other)},
         {"resume_owed", word(c.resume_owed)}});
  }

  void domain(unsigned d, const DomainSight& a, const DomainSight& b) const {
    const std::string name = names.of_domain(d);
    if (all || a.claim != b.claim) claim(name, b.claim);
    if (all || a.exported != b.exported) add("", name, "export", {{"intact", word(b.exported)}});
    journey(name, a.journey, b.journey);
    for (unsigned n = 0; n < b.places.size(); ++n)
      place(node_at(n), name, a.places[n], b.places[n]);
  }

  void cluster(const Sighting& a, const Sighting& b) const {
    if (all || a.admin != b.admin) add("", "", "admin", {{"state", word(b.admin)}});
    for (unsigned n = 0; n < b.hosts.size(); ++n) host(node_at(n), a.hosts[n], b.hosts[n]);
    for (unsigned d = 0; d < b.domains.size(); ++d) domain(d, a.domains[d], b.domains[d]);
  }
};

std::vector<std::string> numbered(char letter, unsigned count) {
  std::vector<std::string> names;
  for (unsigned i = 1; i <= count; ++i) names.push_back(fmt::format("{}{}", letter, i));
  return names;
}

}  // namespace

std::string Names::of(NodeId node) const {
  if (node == NodeId::none) return "-";
  return index(node) < nodes.size() ? nodes[index(node)] : fmt::format("node {}", index(node));
}

std::string Names::of_domain(unsigned domain) const {
  return domain < domains.size() ? domains[domain] : fmt::format("domain {}", domain);
}

Names numbered_names(unsigned nodes, unsigned domains) {
  return {numbered('n', nodes), numbered('d', domains)};
}

std::vector<PlacedFact> facts_between(const Sighting& before, const Sighting& after,
                                      const Names& names) {
  std::vector<PlacedFact> facts;
  Comparison{names, false, facts}.cluster(before, after);
  return facts;
}

std::vector<PlacedFact> facts_of(const Sighting& now, const Names& names) {
  std::vector<PlacedFact> facts;
  Comparison{names, true, facts}.cluster(now, now);
  return facts;
}

// --- recorder ------------------------------------------------------------------------------------

namespace {

bool begins(const Event& event) { return std::holds_alternative<Begin>(event); }

}  // namespace

trace::Entry EntryWriter::entry(std::string node, std::string domain, trace::Payload payload) {
  trace::Entry e;
  e.at_us = at_us_;
  e.sequence = sequence_++;
  e.node = std::move(node);
  e.domain = std::move(domain);
  e.payload = std::move(payload);
  return e;
}

void EntryWriter::header(const AboutRun& about) {
  sink_(entry("", "",
              trace::Header{trace::current_format, "xvm-sim", about.version, about.engine, ""}));
  sink_(entry("", "",
              trace::Fact{"cluster",
                          {{"name", about.name},
                           {"nodes", fmt::format("{}", fmt::join(names_.nodes, " "))},
                           {"domains", fmt::format("{}", fmt::join(names_.domains, " "))},
                           {"repeat", about.repeat},
                           {"drawn", about.drawn}}}));
}

void EntryWriter::fact(const PlacedFact& placed) {
  sink_(entry(placed.node, placed.domain, placed.fact));
}

void EntryWriter::step(const SteppedRun& s) {
  const Setting& setting = s.after.context.setting;
  const auto write = [&](trace::Payload payload) {
    trace::Entry e = entry(names_.of(s.node), names_.of_domain(s.domain), std::move(payload));
    e.resource = e.domain + "-rs";
    e.method = setting.method;
    sink_(e);
  };
  if (begins(s.event)) write(trace::MethodCall{s.before.context.setting});
  write(trace::Step{s.event,
                    {s.actions.begin(), s.actions.end()},
                    trace::place_of(s.before),
                    trace::place_of(s.after)});
}

void EntryWriter::violation(const Verdict& v) {
  const std::string invariant =
      v.impossible ? "impossible-event" : std::string(to_text(v.broken.violation));
  const std::string node = v.broken.node == NodeId::none ? "" : names_.of(v.broken.node);
  fact({node, names_.of_domain(v.domain), {"violation", {{"invariant", invariant}}}});
}

void EntryWriter::end(const std::string& failed) {
  fact({"", "", {"run-over", {{"result", failed.empty() ? "ok" : failed}}}});
}

}  // namespace xvm::sim
