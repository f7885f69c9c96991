// The cluster on which a scenario is performed, whatever its size and its cluster manager: what can
// be asked of it, and how something happens to it. Conditions, deeds and timelines know nothing
// else.
//
//   while (cluster.advance(end_us)) look(cluster);
//   cluster.happen({.kind = Kind::freeze_host, .node = NodeId{0}});
#pragma once

#include "sim/scenario/scenario.hpp"
#include "sim/scenario/words.hpp"
#include "sim/world/call.hpp"
#include "sim/world/choice.hpp"
#include "sim/world/judge.hpp"
#include "sim/world/protection.hpp"

#include <functional>
#include <span>

namespace xvm::sim {

// --- cluster -------------------------------------------------------------------------------------

// The open requests of a method in the words of scenarios.
//
//   request_of(call) == Request::destroy

constexpr Request request_of(const Call& call) {
  switch (call.asked) {
    case Asked::nothing: break;
    case Asked::facts: return Request::facts;
    case Asked::silence: return Request::silence;
    case Asked::read_claim: return Request::read;
    case Asked::link_claim: return Request::link;
    case Asked::save: return Request::save;
    case Asked::quarantine: return Request::quarantine;
    case Asked::observe: return Request::observe;
    case Asked::witness: return Request::witness;
    case Asked::define: return Request::define;
    case Asked::shutdown: return Request::shutdown;
    case Asked::migrate: return Request::migrate;
    case Asked::abort_job: return Request::abort;
    case Asked::await_idle: return Request::idle;
    case Asked::check_target:
    case Asked::refusal:
    case Asked::elsewhere: return Request::check;
    case Asked::plugin: return Request::plugin;
    case Asked::examine:
    case Asked::inspect: return Request::inspect;
    case Asked::act:
      switch (verb_of(call)) {
        case Verb::create: return Request::create;
        case Verb::resume: return Request::resume;
        case Verb::destroy: return Request::destroy;
        case Verb::undefine: return Request::undefine;
      }
  }
  return Request::facts;
}

// Of a domain on a node, as the cluster manager says.
enum class GroupWord : std::uint8_t { offline, starting, online, stopping, stop_failed, faulted };

// A method of a domain on a node.
struct Doing {
  Life life = Life::none;
  Work work = Work::start;
  bool killed = false;
  std::span<const Call> calls;
};

// Who is told of every event, right after it.
class EventWatch {
 public:
  virtual ~EventWatch() = default;
  virtual void event(const Choice& choice, const Deeds& deeds) = 0;
};

class Cluster {
 public:
  virtual ~Cluster() = default;

  // One event; false when none is due until then, or an invariant is broken.
  virtual bool advance(std::int64_t end_us) = 0;
  virtual void pass_to(std::int64_t at_us) = 0;
  virtual void happen(const Choice& choice) = 0;
  virtual void watch(EventWatch* watch) = 0;
  // The last entry of the trace, if one is written: what failed, or nothing.
  virtual void end_trace(const std::string& failed) = 0;

  virtual std::int64_t now_us() const = 0;
  virtual std::uint64_t events() const = 0;
  virtual const Verdict& verdict() const = 0;
  // What must hold when all is quiet (S2, S8, S9).
  virtual Verdict verdict_at_rest() = 0;

  // Its nodes are hosts, and can do what only those can (Where::real_nodes).
  virtual bool is_real() const { return false; }
  virtual Engine engine() const = 0;
  virtual unsigned node_count() const = 0;
  virtual unsigned domain_count() const = 0;
  virtual const fakes::DomainCell& cell(unsigned domain, NodeId n) const = 0;
  virtual const fakes::Host& host(NodeId n) const = 0;
  virtual bool stands_still(NodeId n) const = 0;
  virtual bool is_member(NodeId n) const = 0;
  virtual bool is_cut(NodeId from, NodeId to) const = 0;
  virtual Admin admin() const = 0;
  virtual bool lost_admin(NodeId n) const = 0;
  virtual const Claim& claim(unsigned domain) const = 0;
  virtual const Journey& journey(unsigned domain) const = 0;
  virtual unsigned boots(unsigned domain) const = 0;
  virtual Doing doing(unsigned domain, NodeId n, unsigned probe) const = 0;
  virtual bool has_late_call(unsigned domain) const = 0;
  virtual GroupWord group(unsigned domain, NodeId n) const = 0;
  virtual bool group_moves(unsigned domain) const = 0;
  // Nobody knows whether it is dead: somebody may confirm it (Pacemaker).
  virtual bool is_unclean(NodeId n) const = 0;
  // A node is about to be fenced, or to join.
  virtual bool membership_changes() const = 0;
  virtual NoRecovery why_not_running(unsigned domain) = 0;
  // Everything that is broken, as what repairs it.
  virtual std::vector<Choice> repairs() = 0;
  // Of definitions, which only a simulated cluster numbers (sim/definitions).
  virtual bool allows(const Choice&) const { return false; }
  virtual Xml live_xml(unsigned /*domain*/, NodeId) const { return {}; }
  virtual unsigned reported_edit(unsigned /*domain*/) const { return 0; }
  // Of the service, which only a simulated cluster shows.
  virtual bool is_held(unsigned /*domain*/) const { return false; }
  virtual Lapse lapse(unsigned /*domain*/) const { return Lapse::none; }
};

// --- diary ---------------------------------------------------------------------------------------

// What has happened on a cluster so far, as far as conditions and timelines speak of it: which
// methods began and ended and how, what has just changed, and the lines of the timeline. It must
// outlive the cluster or be taken off it.
//
//   Diary diary(scenario, cluster);
//   diary.begin();                                   // the statements begin
//   diary.occurred(true, Work::stop, 0, NodeId{1})   // ... in the event that was the last one

struct Begun {
  Work work;
  std::uint8_t domain;
  NodeId node;
};
struct Ended {
  Work work;
  std::uint8_t domain;
  NodeId node;
  std::optional<Result> result;  // nullopt: killed
  Reason reason;
};
struct Occurrence {
  bool begins;  // else it ended
  Work work;
  std::uint8_t domain;
  NodeId node;
};

class Diary final : public EventWatch {
 public:
  using Tell = std::function<void(std::int64_t at_us, const std::string& line)>;

  // Each line of the timeline is told to `tell` as it comes, if there is one.
  Diary(const Scenario& scenario, Cluster& cluster, Tell tell = {});
  ~Diary() override { cluster_.watch(nullptr); }
  Diary(const Diary&) = delete;
  Diary& operator=(const Diary&) = delete;

  // Nothing before this counts.
  void begin();
  // A deed is about to be performed.
  void deed(const Deed& deed);
  // The last statement is over: the timeline is whole, and what follows is its aftermath.
  void end() { page_ = &aftermath_; }
  // All has come to rest.
  void close() { page_ = nullptr; }

  void event(const Choice& choice, const Deeds& deeds) override;

  const std::vector<Occurrence>& occurrences() const { return occurrences_; }
  const std::vector<Begun>& begun() const { return begun_; }
  std::size_t begun_before_deed() const { return begun_before_deed_; }
  const Ended* last_end(Work work, unsigned domain, NodeId n) const;
  unsigned boots_before_deed(unsigned domain) const { return boots_before_deed_[domain]; }
  const std::vector<std::string>& timeline() const { return timeline_; }
  const std::vector<std::string>& aftermath() const { return aftermath_; }

 private:
  struct Method {
    Life life = Life::none;
    Work work = Work::start;
  };
  // A domain on a node as it was after the last event.
  struct Place {
    Copy copy = Copy::none;
    bool defined = false;
    GroupWord group = GroupWord::offline;
    std::array<Method, 2> methods{};
    std::array<bool, 2> shutdown_told{};  // by the method that runs
    Reason probe_said = Reason::healthy;
  };
  struct Node {
    bool up = true;
    bool member = false;
  };

  Place& place(unsigned domain, NodeId n) { return places_[domain][index(n)]; }
  void look(unsigned domain, NodeId n);
  void look(unsigned domain);
  void look_all();
  void note_landing(const Choice& choice);
  void note_methods(const Choice& choice, unsigned domain, NodeId n, const Deeds& deeds);
  void note_end(const Method& was, unsigned domain, NodeId n, unsigned probe, const Deeds& deeds);
  void note_place(unsigned domain, NodeId n);
  void note_domain(unsigned domain);
  void note_nodes();
  void note_probe(const Ended& end);
  void write(NodeId n, const std::string& text);
  std::string name(unsigned domain) const { return scenario_.domains[domain].name; }
  std::string name(NodeId n) const { return scenario_.nodes[index(n)]; }
  std::string phrase(Work work, unsigned domain) const;

  const Scenario& scenario_;
  Cluster& cluster_;
  Tell tell_;
  std::size_t column_ = 1;  // how wide the names of the nodes are
  std::vector<std::array<Place, max_nodes>> places_;
  std::array<Node, max_nodes> nodes_{};
  std::vector<Claim> claims_;
  std::vector<NodeId> migrates_to_;  // none: no migration
  std::vector<unsigned> boots_before_deed_;
  std::vector<Occurrence> occurrences_;
  std::vector<Begun> begun_;
  std::size_t begun_before_deed_ = 0;
  std::vector<Ended> ended_;  // the last of each method, domain and node
  std::vector<std::string> timeline_;
  std::vector<std::string> aftermath_;
  std::vector<std::string>* page_ = nullptr;  // that is written on; none: nothing counts now
};

// "held by n2", "moving from n1 to n2" and so on.
std::string claim_text(const Scenario& s, const Claim& claim);

}  // namespace xvm::sim
