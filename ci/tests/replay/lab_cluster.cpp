#include "ci/tests/replay/lab_cluster.hpp"
#include "agent/guest/driver/driver.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <thread>

namespace xvm::lab {
namespace {

using Clock = std::chrono::steady_clock;

constexpr auto look_period = std::chrono::milliseconds(50);

std::int64_t machine_us() {
  return std::chrono::duration_cast<std::chrono::microseconds>(Clock::now().time_since_epoch())
      .count();
}

// Corosync's token timeout, as ci/cluster/pacemaker.sh sets it.
std::int64_t token_us() {
  const char* const ms = std::getenv("XVM_LAB_TOKEN_MS");
  return 1'000 * (ms != nullptr && *ms != '\0' ? std::stoll(ms) : 3'000);
}

// The word whose requests a scenario waits for.
bool speaks_of_request(sim::ConditionWord w) {
  using enum sim::ConditionWord;
  return w == method_asks || w == method_asks_on || w == method_did || w == method_did_on;
}

// Of Pacemaker: its first look, and the repeated one.
bool is_look(sim::Work w) { return w == sim::Work::probe || w == sim::Work::monitor; }

// Probes change nothing, so that they are to be waited for where a file counts them.
bool speaks_of_probes(const sim::Scenario& s) {
  const auto of_probe = [](const sim::Condition& c) {
    return c.word >= sim::ConditionWord::method_begins_on &&
           c.word <= sim::ConditionWord::method_ran && is_look(c.with.method);
  };
  return std::any_of(s.statements.begin(), s.statements.end(), [&](const sim::Statement& line) {
    const auto* e = std::get_if<sim::Expectation>(&line.what);
    const auto& on = line.trigger.conditions;
    return std::any_of(on.begin(), on.end(), of_probe) ||
           (e != nullptr && std::any_of(e->conditions.begin(), e->conditions.end(), of_probe));
  });
}

}  // namespace

LabCluster::LabCluster(LabPlace place, const sim::Scenario& s, ClusterEngine& manager)
    : place_(std::move(place)),
      s_(s),
      manager_(manager),
      hosts_(s.nodes.size()),
      domains_(s.domains.size()),
      journal_(journal_of(place_.stage())) {
  for (const std::string& node : s.nodes) nodes_.push_back(lab_node(place_, node));
  for (Domain& d : domains_) d.places.resize(s.nodes.size());
  began_us_ = machine_us();
  skipped_us_ = -began_us_;
  hold_moments();
  look();
  picture_ = picture();
}

LabCluster::~LabCluster() {
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(place_.stage(), error)) {
    if (file.path().filename().string().starts_with("hold.")) remove(file.path(), error);
  }
}

void LabCluster::enable() {
  commands_.emplace_back(sim::no_domain, std::async(std::launch::async, [this] {
                           return real_cluster::run(manager_.line_to_enable(), 600);
                         }));
}

std::int64_t LabCluster::now_us() const { return machine_us() + skipped_us_; }

// Only in `when`: an expectation is a question, not an appointment.
void LabCluster::hold_moments() {
  for (const sim::Statement& statement : s_.statements) {
    for (const sim::Condition& c : statement.trigger.conditions) {
      const bool begins = c.word == sim::ConditionWord::method_begins_on ||
                          c.word == sim::ConditionWord::method_begins;
      if (begins) std::ofstream(place_.stage() + "/" + hold_name(c.with.method)) << "held\n";
      if (!speaks_of_request(c.word)) continue;
      const bool did =
          c.word == sim::ConditionWord::method_did || c.word == sim::ConditionWord::method_did_on;
      const std::string file =
          hold_name(c.with.method, static_cast<sim::Request>(c.with.word), did);
      std::ofstream(place_.stage() + "/" + file) << "held\n";
    }
  }
}

// --- events --------------------------------------------------------------------------------------

bool LabCluster::advance(std::int64_t end_us) {
  release_held();
  while (!verdict_) {
    look();
    if (next_entry() || find_killed()) return true;
    if (std::string now = picture(); now != picture_) {
      picture_ = std::move(now);
      note_change();
      sim::Deeds deeds;
      deeds.touch_all();
      tell({.kind = sim::Kind::life}, deeds);
      return true;
    }
    if (tell_of_rest()) return true;
    if (now_us() >= end_us) return false;
    if (is_quiet()) return false;
    if (machine_us() - began_us_ > limit_us) {
      if (trouble_.empty()) trouble_ = "it does not come to an end";
      return false;
    }
    std::this_thread::sleep_for(look_period);
  }
  return false;
}

// The rest of a wait in which nothing happens is skipped.
void LabCluster::pass_to(std::int64_t at_us) {
  skipped_us_ += std::max<std::int64_t>(0, at_us - now_us());
}

void LabCluster::tell(const sim::Choice& choice, sim::Deeds deeds) {
  ++events_;
  if (watch_ != nullptr) watch_->event(choice, deeds);
}

void LabCluster::read_journal() {
  for (StageLine& e : journal_.news()) entries_.push_back(std::move(e));
}

bool LabCluster::next_entry() {
  if (entries_.empty()) return false;
  const StageLine entry = entries_.front();
  entries_.pop_front();
  catch_up(entry);
  sim::Deeds deeds;
  sim::Choice choice{.kind = sim::Kind::tell_end};
  apply(entry, deeds, choice);
  if (!is_look(entry.work)) note_change();
  tell(choice, deeds);
  return true;
}

// A method that waits is shown beside the cluster as it is at that moment; what the manager said
// last is older. The answer that was under way does not count.
void LabCluster::catch_up(const StageLine& entry) {
  constexpr auto patience = std::chrono::seconds(20);
  std::error_code error;
  const bool waits = entry.moment == Moment::held ||
                     (entry.moment == Moment::begin &&
                      std::filesystem::exists(place_.stage() + "/" + hold_name(entry.work), error));
  if (!waits) return;
  const std::uint64_t enough = manager_.answers() + 2;
  for (const auto began = Clock::now(); Clock::now() - began < patience; look()) {
    if (manager_.answers() >= enough) return;
    std::this_thread::sleep_for(look_period);
  }
}

void LabCluster::apply(const StageLine& e, sim::Deeds& deeds, sim::Choice& choice) {
  const auto d = std::find_if(s_.domains.begin(), s_.domains.end(),
                              [&e](const sim::DomainLine& line) { return line.name == e.domain; });
  const auto n = std::find(s_.nodes.begin(), s_.nodes.end(), e.node);
  if (d == s_.domains.end() || n == s_.nodes.end()) return;
  choice.domain = static_cast<std::uint8_t>(d - s_.domains.begin());
  choice.node = sim::node_at(static_cast<unsigned>(n - s_.nodes.begin()));
  choice.probe = is_look(e.work) ? 1 : 0;
  deeds.touch(choice.domain);
  deeds.domain = choice.domain;
  Method& m = domains_[choice.domain].places[index(choice.node)].methods[choice.probe];
  switch (e.moment) {
    case Moment::begin:
      choice.kind = sim::Kind::begin;
      m = {sim::Life::running, e.work, e.pid, {}, {}, e};
      return;
    case Moment::held:
      m.calls.push_back(e.call);
      m.held.push_back(e);
      return;
    case Moment::end:
      if (m.pid != e.pid) return;
      m = {};
      deeds.ended = true;
      deeds.end.setting.self = choice.node;
      deeds.end.setting.method = choice.probe == 1 ? xvm::Method::probe : xvm::Method::stop;
      deeds.end.result = e.result;
      deeds.end.reason = e.reason;
      return;
  }
}

// A method whose process is gone, and that did not say how it ended.
bool LabCluster::find_killed() {
  for (unsigned d = 0; d < domain_count(); ++d) {
    for (unsigned n = 0; n < node_count(); ++n) {
      for (std::uint8_t probe = 0; probe < 2; ++probe) {
        Method& m = domains_[d].places[n].methods[probe];
        if (m.life != sim::Life::running || nodes_[n]->has_process(m.pid)) continue;
        read_journal();
        if (!entries_.empty()) return next_entry();  // it said so just now
        m = {};
        sim::Deeds deeds;
        deeds.touch(d);
        note_change();
        tell({.kind = sim::Kind::agent_killed,
              .domain = static_cast<std::uint8_t>(d),
              .node = sim::node_at(n),
              .probe = probe},
             deeds);
        return true;
      }
    }
  }
  return false;
}

// What was shown for one event goes on.
void LabCluster::release_held() {
  for (Domain& d : domains_) {
    for (Place& place : d.places) {
      for (Method& m : place.methods) {
        if (m.at_begin) m.held.push_back(*m.at_begin);
        for (const StageLine& held : m.held) {
          const std::string go = place_.stage() + "/" + go_name(held);
          std::ofstream(go + ".new") << "on\n";
          std::filesystem::rename(go + ".new", go);
        }
        m.held.clear();
        m.calls.clear();
        m.at_begin.reset();
      }
    }
  }
}

// --- what is under way ---------------------------------------------------------------------------

bool LabCluster::group_moves(unsigned domain) const {
  if (!entries_.empty()) return true;  // what was done is still to be told
  const auto of = [domain](const auto& c) {
    return c.first == domain || c.first == sim::no_domain;
  };
  return manager_.moves(domain) || std::any_of(commands_.begin(), commands_.end(), of);
}

bool LabCluster::is_heard(NodeId n) const {
  if (!hosts_[index(n)].up || stands_still(n)) return false;
  for (unsigned k = 0; k < node_count(); ++k) {
    const NodeId other = sim::node_at(k);
    if (is_member(other) && (is_cut(n, other) || is_cut(other, n))) return false;
  }
  return true;
}

// The dead are found and fenced, and who has booted joins. Without a majority Pacemaker fences
// nobody.
bool LabCluster::membership_changes() const {
  unsigned heard = 0;
  for (unsigned i = 0; i < node_count(); ++i) heard += is_heard(sim::node_at(i)) ? 1 : 0;
  const bool fences = engine() != Engine::pacemaker || node_count() < 3 || 2 * heard > node_count();
  for (unsigned i = 0; i < node_count(); ++i) {
    const NodeId n = sim::node_at(i);
    if (is_heard(n) == is_member(n)) continue;
    if (!is_member(n) || (fences && !unfenceable_.contains(n))) return true;
  }
  return false;
}

// The domain is ready where it is online, and nothing of it is anywhere else.
bool LabCluster::is_as_told(unsigned domain, unsigned node) const {
  const fakes::DomainCell& cell = domains_[domain].places[node].cell;
  if (manager_.group(domain, node) != sim::GroupWord::online) return !fakes::active(cell);
  return fakes::executing(cell) && cell.guest.boot == fakes::Boot::ready;
}

// Somebody may still be about to start what runs nowhere. And a silent member that is never fenced
// is missed all the same, after Corosync's token and an election.
std::int64_t LabCluster::patience_us() const {
  for (unsigned n = 0; n < node_count(); ++n) {
    if (is_member(sim::node_at(n)) && !is_heard(sim::node_at(n))) return quiet_us + 4 * token_us();
  }
  for (unsigned d = 0; d < domain_count(); ++d) {
    bool runs = false;
    for (unsigned n = 0; n < node_count(); ++n) {
      if (!is_as_told(d, n)) return quiet_us;
      runs = runs || fakes::executing(domains_[d].places[n].cell);
    }
    if (!runs) return quiet_us;
  }
  // On an emulated machine a BOOT that was launched takes seconds to show.
  if (place_.is_xen()) return 2 * quiet_us;
  return speaks_of_probes(s_) ? quiet_us : calm_us;
}

// That commands and the cluster manager have come to an end changes nothing else; yet a file may
// wait for it ("when all is quiet").
bool LabCluster::tell_of_rest() {
  bool rests = !membership_changes();
  for (unsigned d = 0; d < domain_count(); ++d) rests = rests && !group_moves(d);
  if (rests == rests_) return false;
  rests_ = rests;
  tell({.kind = sim::Kind::life}, {});
  return true;
}

void LabCluster::note_change() {
  changed_us_ = now_us();
  answers_before_change_ = manager_.answers();
}

// On a crowded machine the manager's answers come late: time alone proves nothing.
bool LabCluster::is_quiet() const {
  constexpr unsigned enough = 3;
  return !is_busy() && now_us() - changed_us_ > patience_us() &&
         manager_.answers() >= answers_before_change_ + enough;
}

bool LabCluster::is_busy() const {
  if (membership_changes()) return true;
  for (unsigned d = 0; d < domain_count(); ++d) {
    if (group_moves(d) || domains_[d].journey.source != NodeId::none) return true;
    for (unsigned n = 0; n < node_count(); ++n) {
      const Place& place = domains_[d].places[n];
      if (place.methods[0].life != sim::Life::none) return true;
      // Somebody will see to it, and a guest that boots takes its time.
      const bool online = manager_.group(d, n) == sim::GroupWord::online;
      const std::int64_t patience_us = fakes::executing(place.cell) ? 30 * quiet_us : 3 * quiet_us;
      const bool ready = place.cell.guest.boot == fakes::Boot::ready && fakes::active(place.cell);
      if (online && !ready && now_us() - changed_us_ < patience_us) return true;
    }
  }
  return false;
}

sim::Doing LabCluster::doing(unsigned domain, NodeId n, unsigned probe) const {
  const Method& m = domains_[domain].places[index(n)].methods[probe];
  return {m.life, m.work, false, m.calls};
}

}  // namespace xvm::lab
