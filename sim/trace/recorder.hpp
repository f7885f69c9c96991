// Turns a simulated run into the trace that production writes too (docs/developers/views.md): calls
// and steps of the real machines, and between them facts of the world. It must outlive the run or
// be taken off it (Course::watch(nullptr)).
//
//   Recorder<World33> recorder(names, about, [&](const trace::Entry& e) { writer.write(e); });
//   recorder.begin(run.world());  run.watch(&recorder);  run.go();  recorder.end(what_failed);
//
// A choice gives entries in this order: its cause, the steps that it led to, and what is different
// afterwards. All have the choice's moment.
#pragma once

#include "model/trace/trace.hpp"
#include "sim/timed/run.hpp"
#include "sim/world/choice.hpp"
#include "sim/world/nodes.hpp"

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace xvm::sim {

// What somebody who sees the whole cluster sees at one moment: hosts, copies of guests, groups,
// running methods, migrations and claims. The recorder compares two of them and writes what
// changed, whatever choice it was that changed it.
//
//   Sighting before = sight(world);  ...  facts_between(before, sight(world), names);
struct HostSight {
  bool up = true;
  bool frozen = false;
  bool member = false;
  bool has_admin = true;
  fakes::Daemon daemon = fakes::Daemon::up;
  NodeSet cut = {};  // nothing goes from here to these
  friend bool operator==(const HostSight&, const HostSight&) = default;
};

struct RunSight {
  Life life = Life::none;
  std::string_view method = "none";  // as the cluster manager calls it
  std::uint8_t exit_code = 0;
  bool killed = false;
  friend bool operator==(const RunSight&, const RunSight&) = default;
};

struct PlaceSight {
  Observation copy{};
  fakes::Memory memory{};
  fakes::Boot boot = fakes::Boot::none;
  // In the words of the cluster manager.
  std::string_view group = to_text(rgm::RgState::offline);
  std::string_view resource = to_text(rgm::ResourceState::offline);
  std::array<RunSight, 2> runs{};  // [1]: of a probe
  friend bool operator==(const PlaceSight&, const PlaceSight&) = default;
};

struct JourneySight {
  NodeId source = NodeId::none;
  NodeId target = NodeId::none;
  fakes::Phase phase = fakes::Phase::begin;
  fakes::Message finish = fakes::Message::unsent;
  bool data = true;
  friend bool operator==(const JourneySight&, const JourneySight&) = default;
};

struct DomainSight {
  Claim claim{};
  bool exported = false;
  JourneySight journey{};
  std::vector<PlaceSight> places;
  friend bool operator==(const DomainSight&, const DomainSight&) = default;
};

struct Sighting {
  Admin admin = Admin::served;
  std::vector<HostSight> hosts;
  std::vector<DomainSight> domains;
  friend bool operator==(const Sighting&, const Sighting&) = default;
};

template <class W>
HostSight sight_host(const W& w, unsigned n) {
  const fakes::Host& host = w.hosts[n];
  return {host.up,
          w.frozen.contains(node_at(n)),
          is_member(w, node_at(n)),
          !w.no_admin.contains(node_at(n)),
          host.daemon,
          w.cut[n]};
}

// What the cluster manager says of the domain there: group and resource.
struct Status {
  std::string_view group;
  std::string_view resource;
};
template <RgmWorld W>
Status status_of(const W& w, unsigned d, unsigned n) {
  const auto group = static_cast<rgm::GroupId>(d);
  return {to_text(rgm::rg_state(w.rgm, group, node_at(n))),
          to_text(rgm::resource_state(w.rgm, group, node_at(n)))};
}
// As crm_mon.
template <PacemakerWorld W>
Status status_of(const W& w, unsigned d, unsigned n) {
  const pacemaker::Cell& cell = w.pacemaker.cells[d][n];
  const bool started = cell.role == pacemaker::Role::started && !cell.absent;
  const bool unclean = is_lost_unclean(w, node_at(n));
  return {started ? "Started" : "Stopped", unclean                                    ? "UNCLEAN"
                                           : cell.failure != pacemaker::Failure::none ? "FAILED"
                                           : !w.pacemaker.resources[d].managed        ? "unmanaged"
                                           : cell.role == pacemaker::Role::unknown    ? "not probed"
                                                                                      : "clean"};
}

template <class W>
PlaceSight sight_place(const W& w, unsigned d, unsigned n) {
  const auto& place = w.domains[d].places[n];
  const Status status = status_of(w, d, n);
  PlaceSight sight{fakes::observe(place.cell),
                   place.cell.guest.memory,
                   place.cell.guest.boot,
                   status.group,
                   status.resource,
                   {}};
  for (unsigned i = 0; i < sight.runs.size(); ++i) {
    const auto& run = place.runs[i];
    sight.runs[i] = {run.life, to_text(run.method), run.exit_code, run.killed};
  }
  return sight;
}

template <class W>
DomainSight sight_domain(const W& w, unsigned d) {
  const auto& domain = w.domains[d];
  const Journey& j = domain.journey;
  DomainSight sight{domain.newest,
                    domain.exported,
                    {j.source, j.target, j.migration.phase, j.migration.finish, j.data},
                    {}};
  for (unsigned n = 0; n < w.node_count; ++n) sight.places.push_back(sight_place(w, d, n));
  return sight;
}

template <class W>
Sighting sight(const W& w) {
  Sighting all;
  all.admin = w.admin;
  for (unsigned n = 0; n < w.node_count; ++n) all.hosts.push_back(sight_host(w, n));
  for (unsigned d = 0; d < w.domain_count; ++d) all.domains.push_back(sight_domain(w, d));
  return all;
}

// The facts of a simulated run, that is what happens in the world and not in a machine, as entries
// of the trace. docs/developers/views.md lists their names and fields.
//
//   for (const Fact& f : facts_between(before, after, names)) ...   // in the order of the list
//   below facts_of(now, names);                                            // everything, as at the
//   begin
//
//   host, member, daemon, network, admin      of a node; admin also of the whole cluster
//   domain, group, method                     of a domain on a node
//   claim, export, migration                  of a domain

// Position to name. What has none is called by its position.
struct Names {
  std::vector<std::string> nodes;
  std::vector<std::string> domains;

  std::string of(NodeId node) const;  // "-" for none
  std::string of_domain(unsigned domain) const;
};

// n1, n2, ... and d1, d2, ...
Names numbered_names(unsigned nodes, unsigned domains);

// Where something happened, and what. Empty: no node, or no domain, of its own.
struct PlacedFact {
  std::string node;
  std::string domain;
  trace::Fact fact;
  friend bool operator==(const PlacedFact&, const PlacedFact&) = default;
};

std::vector<PlacedFact> facts_between(const Sighting& before, const Sighting& after,
                                      const Names& names);
// Two sightings of one cluster have the same nodes and domains.
std::vector<PlacedFact> facts_of(const Sighting& now, const Names& names);

// Which choices are worth a fact of their own, because they come from outside: faults, an
// administrator's commands, repairs, and calls that land late. All others show in what they change.
//
//   if (const auto cause = cause_of(choice, names)) write(*cause);
//   // {"fault", {{"what", "cut"}, {"to", "n2"}}} on node n1

// `engine` says what the words of commands mean.
std::optional<PlacedFact> cause_of(const Choice& choice, const Names& names,
                                   Engine engine = Engine::gds);

// Where the trace of a run goes, and what its first entries say of the run. The sink is called on
// the run's own thread.
//
//   perform(scenario, engine, seed, {}, {{.name = scenario.name}, [&](const trace::Entry& e)
//   {...}});

using EntrySink = std::function<void(const trace::Entry&)>;

struct AboutRun {
  std::string engine = "gds";
  std::string version{};
  std::string name{};    // "seed 17", or that of a scenario
  std::string repeat{};  // the command line
  std::string drawn{};   // options in one line
};

struct Recording {
  AboutRun about{};
  EntrySink sink{};  // empty: nobody wants the trace
};

// The part that does not depend on the size of the world.
class EntryWriter {
 public:
  EntryWriter(Names names, EntrySink sink) : names_(std::move(names)), sink_(std::move(sink)) {}

  void move_to(std::int64_t at_us) { at_us_ = static_cast<std::uint64_t>(at_us); }
  void header(const AboutRun& about);
  void fact(const PlacedFact& placed);
  void facts(const std::vector<PlacedFact>& all) {
    for (const PlacedFact& f : all) fact(f);
  }
  void step(const SteppedRun& step);
  void violation(const Verdict& verdict);
  void end(const std::string& failed);
  const Names& names() const { return names_; }

 private:
  trace::Entry entry(std::string node, std::string domain, trace::Payload payload);

  Names names_;
  EntrySink sink_;
  std::uint64_t at_us_ = 0;
  std::uint64_t sequence_ = 0;
};

template <class W>
class Recorder final : public RunWatch<W> {
 public:
  Recorder(Names names, AboutRun about, EntrySink sink)
      : about_(std::move(about)), out_(std::move(names), std::move(sink)) {}

  // The world as it is before the first choice.
  void begin(const W& world) {
    out_.header(about_);
    seen_ = sight(world);
    out_.facts(facts_of(seen_, out_.names()));
  }
  // Empty: the run ended well. Else what was broken or did not come back, for people.
  void end(const std::string& failed) { out_.end(failed); }

  void before(std::int64_t at_us, const Choice& choice, const W&) override {
    out_.move_to(at_us);
    if (const auto cause = cause_of(choice, out_.names(), W::engine)) out_.fact(*cause);
  }
  void stepped(const SteppedRun& step) override { out_.step(step); }
  void after(std::int64_t, const Choice&, const W& world, const Deeds&,
             const Verdict& verdict) override {
    Sighting now = sight(world);
    out_.facts(facts_between(seen_, now, out_.names()));
    seen_ = std::move(now);
    if (verdict) out_.violation(verdict);
  }

 private:
  AboutRun about_;
  EntryWriter out_;
  Sighting seen_;
};

}  // namespace xvm::sim
