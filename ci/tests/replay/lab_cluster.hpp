// A cluster of real nodes behind the interface on which scenarios are performed
// (sim/replay/cluster.hpp): conditions, deeds, diary and judgement are those of the simulator.
//
//   LabCluster cluster(place, scenario, *manager);
//   Diary diary(scenario, cluster);  Player(scenario, cluster, diary).play();
//
// Time is the machine's, but where nothing happens it is skipped: when nothing is under way and
// nothing has changed for a while, a wait is over, as it is in the simulator.
#pragma once

#include "ci/tests/replay/lab_node.hpp"
#include "ci/tests/replay/staged_jobs.hpp"
#include "sim/replay/cluster.hpp"
#include "sim/scenario/scenario.hpp"

#include <algorithm>
#include <atomic>
#include <deque>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

namespace xvm::lab {

// --- lab cluster ---------------------------------------------------------------------------------

// How fast the memory of a guest may flow in a performance. A copy that takes seconds instead of
// half a one can be met in its middle.
//
//   if (copy_mib_s(scenario) != 0) limit(copy_mib_s(scenario));

// "when web migrates: ..."
inline bool waits_for_a_copy(const sim::Statement& s) {
  using enum sim::ConditionWord;
  const auto& on = s.trigger.conditions;
  return std::any_of(on.begin(), on.end(), [](const sim::Condition& c) {
    return c.word == migrates || c.word == migrates_phase;
  });
}

// 0: not limited. A guest of the lab has about 55 MiB to move.
inline unsigned copy_mib_s(const sim::Scenario& s) {
  const bool slow =
      s.slow_copies > 1 || std::any_of(s.statements.begin(), s.statements.end(), waits_for_a_copy);
  return slow ? 16 : 0;
}

// The cluster manager of a real cluster as a performance needs it: the domains of the scenario as
// its resources, what it says of them, and what an administrator types.
//
//   manager->form();                          // resources are there, nothing is started
//   manager->look();   manager->group(0, 1) == GroupWord::online;
class ClusterEngine {
 public:
  virtual ~ClusterEngine() = default;

  virtual Engine engine() const = 0;
  // As it is called there, and in ADMIN.
  virtual std::string resource(const std::string& domain) const = 0;
  // Empty, or what went wrong.
  virtual std::string form() = 0;
  virtual void look() = 0;
  // How often the manager has told its state: an old answer proves no quiet.
  virtual std::uint64_t answers() const = 0;
  virtual bool is_member(unsigned node) const = 0;
  virtual bool is_unclean(unsigned node) const = 0;
  virtual sim::GroupWord group(unsigned domain, unsigned node) const = 0;
  virtual bool moves(unsigned domain) const = 0;
  virtual sim::NoRecovery why_not_running(unsigned domain) const = 0;

  // Lets the cluster manager start all domains; returns when it has.
  virtual std::string line_to_enable() const = 0;
  // The line that an administrator types for Kind::command; empty: there is none.
  virtual std::string line_for(const sim::Choice& command) const = 0;
};

std::unique_ptr<ClusterEngine> resource_group_manager(const LabPlace& place,
                                                      const sim::Scenario& s);
std::unique_ptr<ClusterEngine> pacemaker(const LabPlace& place, const sim::Scenario& s);

// A scenario has to say so, where a configuration need not.
bool resumes_first(const sim::DomainLine& domain);

// FAILOVER and the other keys of a domain's configuration file.
std::string configuration_of(const LabPlace& place, const sim::Scenario& s, unsigned domain);

class LabCluster final : public sim::Cluster {
 public:
  // How long nothing may change before a wait is over: where all is as the cluster manager says,
  // and where the next probes may still find something.
  static constexpr std::int64_t calm_us = 1'500'000;
  static constexpr std::int64_t quiet_us = 10'000'000;
  // Of the machine's time for one performance: what takes longer does not end.
  static constexpr std::int64_t limit_us = 900'000'000;

  LabCluster(LabPlace place, const sim::Scenario& s, ClusterEngine& manager);
  ~LabCluster() override;

  // The cluster manager begins to start the domains.
  void enable();
  // Takes over a lab in which others have made faults.
  void recall_faults();

  bool advance(std::int64_t end_us) override;
  void pass_to(std::int64_t at_us) override;
  void happen(const sim::Choice& choice) override;
  void watch(sim::EventWatch* watch) override { watch_ = watch; }
  void end_trace(const std::string&) override {}

  std::int64_t now_us() const override;
  std::uint64_t events() const override { return events_; }
  const sim::Verdict& verdict() const override { return verdict_; }
  sim::Verdict verdict_at_rest() override;

  bool is_real() const override { return true; }
  Engine engine() const override { return manager_.engine(); }
  unsigned node_count() const override { return static_cast<unsigned>(nodes_.size()); }
  unsigned domain_count() const override { return static_cast<unsigned>(domains_.size()); }
  const fakes::DomainCell& cell(unsigned domain, NodeId n) const override {
    return domains_[domain].places[index(n)].cell;
  }
  const fakes::Host& host(NodeId n) const override { return hosts_[index(n)]; }
  bool stands_still(NodeId n) const override { return nodes_[index(n)]->stands_still(); }
  bool is_member(NodeId n) const override { return manager_.is_member(index(n)); }
  bool is_cut(NodeId from, NodeId to) const override { return cuts_.contains({from, to}); }
  sim::Admin admin() const override { return admin_; }
  bool lost_admin(NodeId) const override { return false; }
  const Claim& claim(unsigned domain) const override { return domains_[domain].claim; }
  const sim::Journey& journey(unsigned domain) const override { return domains_[domain].journey; }
  unsigned boots(unsigned domain) const override { return domains_[domain].boots; }
  sim::Doing doing(unsigned domain, NodeId n, unsigned probe) const override;
  bool has_late_call(unsigned) const override { return false; }
  sim::GroupWord group(unsigned domain, NodeId n) const override {
    return manager_.group(domain, index(n));
  }
  bool group_moves(unsigned domain) const override;
  bool is_unclean(NodeId n) const override { return manager_.is_unclean(index(n)); }
  bool membership_changes() const override;
  sim::NoRecovery why_not_running(unsigned domain) override;
  std::vector<sim::Choice> repairs() override;

  // What went wrong with a deed on the real cluster; empty: nothing.
  const std::string& trouble() const { return trouble_; }

 private:
  struct Method {
    sim::Life life = sim::Life::none;
    sim::Work work = sim::Work::start;
    int pid = 0;
    std::vector<sim::Call> calls;
    std::vector<StageLine> held;        // to each call
    std::optional<StageLine> at_begin;  // it waits there, if it was asked to
  };
  struct Place {
    fakes::DomainCell cell;
    int emulator = 0;         // pid
    std::string boot;         // id that its memory printed
    std::string boot_before;  // what the console showed when this emulator came
    std::array<Method, 2> methods;
  };
  struct Domain {
    std::vector<Place> places;
    unsigned boots = 0;
    std::map<std::string, unsigned> boot_numbers;
    Claim claim{};
    sim::Journey journey{};
  };

  void look();
  void look_at(unsigned domain, unsigned node);
  void look_at_memory(unsigned domain, unsigned node, const Emulator& emulator);
  void look_for_journey(unsigned domain);
  void look_at_claim(unsigned domain);
  void sweep();
  std::string picture() const;  // of all that counts as a change

  void read_journal();
  bool next_entry();
  void catch_up(const StageLine& entry);
  void apply(const StageLine& entry, sim::Deeds& deeds, sim::Choice& choice);
  bool find_killed();
  void tell(const sim::Choice& choice, sim::Deeds deeds);
  void release_held();
  void note_change();
  bool is_quiet() const;
  bool is_busy() const;
  bool is_heard(NodeId n) const;
  bool tell_of_rest();
  bool is_as_told(unsigned domain, unsigned node) const;
  std::int64_t patience_us() const;
  void hold_moments();

  void command(const sim::Choice& choice);
  void do_now(const Ran& ran);
  void on_host(const sim::Choice& choice);
  void kill_on(const std::string& node, const std::string& program);
  void kill_process(const std::string& node, int pid);
  void on_network(const sim::Choice& choice);
  void on_admin(const sim::Choice& choice);
  void on_domain(const sim::Choice& choice);
  void by_hand(const sim::Choice& choice);
  void put_cuts();
  void fill_others(const sim::Choice& choice);
  void end_agent(const sim::Choice& choice);
  void lose_answer(const sim::Choice& choice);
  std::string name(NodeId n) const { return s_.nodes[index(n)]; }

  LabPlace place_;
  const sim::Scenario& s_;
  ClusterEngine& manager_;
  std::vector<std::unique_ptr<LabNode>> nodes_;
  std::vector<fakes::Host> hosts_;
  std::vector<Domain> domains_;
  sim::Admin admin_ = sim::Admin::served;
  std::set<std::pair<NodeId, NodeId>> cuts_;
  std::set<std::pair<NodeId, sim::Ports>> closed_;
  std::set<NodeId> unfenceable_;
  std::set<unsigned> stream_cut_;                     // domains
  std::set<std::pair<unsigned, NodeId>> name_taken_;  // a definition there is another guest's

  JournalReader journal_;
  std::deque<StageLine> entries_;
  std::vector<std::pair<unsigned, std::future<Ran>>> commands_;  // domain
  std::string picture_;
  bool rests_ = false;
  std::int64_t began_us_ = 0;
  std::int64_t changed_us_ = 0;
  std::uint64_t answers_before_change_ = 0;  // of the cluster manager
  std::int64_t skipped_us_ = 0;
  std::uint64_t events_ = 0;
  sim::EventWatch* watch_ = nullptr;
  sim::Verdict verdict_{};
  std::string trouble_;
};

// --- pacemaker -----------------------------------------------------------------------------------

// A scenario as the configuration of a real Pacemaker cluster.
//
//   std::ofstream(file) << pacemaker_configuration(place, scenario);   // cibadmin --modify

// What Pacemaker says of its nodes and resources, asked again and again beside the performance: an
// answer takes longer than a performance may stand still. Look() may be called from one thread
// while another asks.
//
//   PacemakerWatch watch(place, {"n1", "n2"});
//   const PacemakerSight now = watch.look();
//   now.is_idle && now.resources.at("web").role == "Started";
struct SeenResource {
  std::string role;  // Stopped, Starting, Started, Stopping, Migrating
  std::set<std::string> nodes;
  bool blocked = false;
  bool managed = true;
  bool ordered_off = false;  // target-role=Stopped
};

struct PacemakerSight {
  std::set<std::string> members;
  std::set<std::string> unclean;
  bool has_quorum = false;
  bool is_idle = false;  // no transition is under way
  std::map<std::string, SeenResource> resources;
  std::uint64_t answer = 0;  // its number
};

// From `crm_mon --output-as xml` and, after it, `crmadmin --status`. Nothing: it is no answer.
std::optional<PacemakerSight> pacemaker_sight(const std::string& answer);

class PacemakerWatch {
 public:
  PacemakerWatch(LabPlace place, std::vector<std::string> nodes);
  ~PacemakerWatch();

  PacemakerSight look() const;
  // A node whose Pacemaker answered last.
  std::string node_that_answers() const;

 private:
  void ask_on();
  void ask();

  LabPlace place_;
  std::vector<std::string> nodes_;
  mutable std::mutex mutex_;
  PacemakerSight now_;
  std::string answers_;
  std::atomic<bool> over_ = false;
  std::thread asker_;
};

std::string pacemaker_configuration(const LabPlace& place, const sim::Scenario& s);

// The constraint that gives the node this score; an earlier one of the two is replaced.
std::string location_line(const std::string& domain, const std::string& node,
                          const std::string& score);

}  // namespace xvm::lab
