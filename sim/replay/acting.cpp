#include "sim/replay/player.hpp"

#include "fakes/node/node.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace xvm::sim {
namespace {

using enum DeedWord;

// The one choice that the table says.
Choice choice_of(const Deed& deed, Engine engine) {
  const Change& change = row_of(deed.word).change;
  const Filling& f = deed.with;
  const std::uint8_t detail = change.detail(engine);
  const unsigned slot = f.other == NodeId::none ? f.number : index(f.other);
  return {.kind = change.kind,
          .domain = f.domain,
          .node = f.node,
          .probe = change.to_probe,
          .slot = static_cast<std::uint8_t>(slot),
          .detail = detail == Change::any ? f.word : detail,
          .more = static_cast<std::uint8_t>(slot >> 8)};
}
static_assert(no_domain == Choice::no_domain);

Plugin plugin_for(unsigned status) {
  for (const Plugin p : {Plugin::well, Plugin::complete_failure, Plugin::giveover}) {
    if (exit_status_of(p) == status) return p;
  }
  return Plugin::unwell;
}

class Act {
 public:
  Act(const Scenario& s, Cluster& cluster, const Deed& deed, const std::optional<CallAt>& call,
      const std::function<void()>& begins)
      : s_(s),
        c_(cluster),
        deed_(deed),
        f_(deed.with),
        call_(call),
        begins_(begins),
        choice_(choice_of(deed, cluster.engine())) {}

  std::string go() {
    if (row_of(deed_.word).where == Where::real_nodes && !c_.is_real()) {
      return "only real nodes can do it";
    }
    switch (deed_.word) {
      case nothing: return {};
      case cut_both_ways: return cut_both();
      case heal: return heal_all();
      case admin_stale: return on_all_nodes(Kind::admin_stale);
      case admin_torn: return on_all_domains(Kind::claim_torn);
      case admin_back: return mend_admin();
      case kill_agent: return end_agent();
      case lose_call: return lose_answer();
      case plugin_says: choice_.detail = static_cast<std::uint8_t>(plugin_for(f_.number)); break;
      default: break;
    }
    if (std::string why = obstacle(); !why.empty()) return why;
    happen(choice_);
    return {};
  }

 private:
  void happen(const Choice& choice) {
    if (!std::exchange(has_begun_, true) && begins_) begins_();
    c_.happen(choice);
  }
  std::string name(NodeId n) const { return s_.nodes[index(n)]; }
  std::string domain() const { return s_.domains[f_.domain].name; }
  bool is_up(NodeId n) const { return c_.host(n).up && !c_.stands_still(n); }
  std::string stands() const {
    return name(f_.node) + (c_.host(f_.node).up ? " stands still" : " has no power");
  }
  static std::string unless(bool possible, std::string why) {
    return possible ? std::string() : std::move(why);
  }

  // Why the choice cannot happen now; empty: it can.
  std::string obstacle() {
    if (is_of_definitions(choice_.kind)) {
      return unless(c_.allows(choice_), fmt::format("the state of {} on {} does not allow it",
                                                    domain(), name(f_.node)));
    }
    if (is_of_controller(choice_.kind)) {
      return unless(c_.allows(choice_),
                    "the service does not run there, or the guest's state does not allow it");
    }
    switch (choice_.kind) {
      case Kind::command: return obstacle_to_command();
      case Kind::by_hand:
      case Kind::hand_migrate:
      case Kind::name_taken:
      case Kind::name_freed:
      case Kind::freeze_host: return unless(is_up(f_.node), stands());
      case Kind::crash_host: return unless(c_.host(f_.node).up, stands());
      case Kind::boot_host: return obstacle_to_boot();
      case Kind::thaw_host:
        return unless(c_.stands_still(f_.node), name(f_.node) + " does not stand still");
      case Kind::kill_daemon:
        if (c_.host(f_.node).daemon != fakes::Daemon::down) return {};
        return unless(false, c_.host(f_.node).up ? libvirtd("does not run") : stands());
      case Kind::start_daemon: return unless_daemon(fakes::Daemon::down, "runs");
      case Kind::freeze_daemon: return unless_daemon(fakes::Daemon::up, "does not answer");
      case Kind::thaw_daemon: return unless_daemon(fakes::Daemon::frozen, "is not frozen");
      case Kind::kill_corosync: return unless(is_up(f_.node) && c_.is_member(f_.node), stands());
      case Kind::respawn:
        if (!is_up(f_.node)) return stands();
        return unless(c_.is_member(f_.node), name(f_.node) + " is no member");
      case Kind::declare_dead: return obstacle_to_false_death();
      case Kind::cut:
        if (f_.other == NodeId::none) return {};  // ports
        return unless(!c_.is_cut(f_.node, f_.other),
                      fmt::format("from {} to {} is cut already", name(f_.node), name(f_.other)));
      case Kind::heal:
        if (f_.other == NodeId::none) return {};
        return unless(c_.is_cut(f_.node, f_.other),
                      fmt::format("from {} to {} is not cut", name(f_.node), name(f_.other)));
      case Kind::admin_lost_here:
        return unless(!c_.lost_admin(f_.node), name(f_.node) + " has lost it already");
      case Kind::admin_back_here: return unless(c_.lost_admin(f_.node), name(f_.node) + " has it");
      case Kind::agent_killed:
        return unless(c_.doing(f_.domain, f_.node, 1).life == Life::running,
                      fmt::format("no probe of {} runs on {}", domain(), name(f_.node)));
      case Kind::lose: return obstacle_to_loss();
      case Kind::life: return obstacle_to_life();
      case Kind::behaviour:
        return unless(fakes::active(c_.cell(f_.domain, f_.node)),
                      fmt::format("{} is not active on {}", domain(), name(f_.node)));
      case Kind::vitality:
        return unless(c_.cell(f_.domain, f_.node).guest.boot >= fakes::Boot::ready,
                      fmt::format("{} has not booted on {}", domain(), name(f_.node)));
      case Kind::data_cut: return obstacle_to_stream(false);
      case Kind::data_back: return obstacle_to_stream(true);
      default: return {};
    }
  }

  // --- administrators ---

  std::string obstacle_to_command() {
    if (choice_.detail == Change::none) return "the simulated cluster cannot do this yet";
    if (choice_.domain == no_domain) choice_.domain = 0;
    if (deed_.word != confirm) return {};
    if (!c_.is_unclean(f_.node)) return name(f_.node) + " is no unclean node";
    return unless(!c_.host(f_.node).up,
                  name(f_.node) + " has power; 'declare' makes a false statement");
  }

  // --- hosts and daemons ---

  std::string libvirtd(std::string_view is) const {
    return fmt::format("libvirtd on {} {}", name(f_.node), is);
  }
  std::string unless_daemon(fakes::Daemon state, std::string_view otherwise) const {
    if (!c_.host(f_.node).up) return stands();
    return unless(c_.host(f_.node).daemon == state, libvirtd(otherwise));
  }
  std::string obstacle_to_boot() const {
    if (c_.host(f_.node).up) return name(f_.node) + " has power";
    return unless(!c_.is_member(f_.node),
                  fmt::format("the cluster has not noticed yet that {0} is dead; wait: when {0} is "
                              "gone",
                              name(f_.node)));
  }
  // Under Pacemaker nobody can confirm the death of a node that is heard.
  std::string obstacle_to_false_death() const {
    const bool up = c_.host(f_.node).up;
    if (c_.engine() == Engine::pacemaker) {
      return unless(up && c_.is_unclean(f_.node), name(f_.node) + " is no unclean node that lives");
    }
    return unless(up && c_.is_member(f_.node), name(f_.node) + " is no member that lives");
  }

  // --- network and ADMIN ---

  // Both directions or neither.
  std::string cut_both() {
    for (const auto& [from, to] : {std::pair{f_.node, f_.other}, {f_.other, f_.node}}) {
      if (!c_.is_cut(from, to)) continue;
      return fmt::format("from {} to {} is cut already", name(from), name(to));
    }
    for (const auto& [from, to] : {std::pair{f_.node, f_.other}, {f_.other, f_.node}}) {
      happen(between(Kind::cut, from, to));
    }
    return {};
  }
  static Choice between(Kind kind, NodeId from, NodeId to) {
    return {.kind = kind, .node = from, .slot = static_cast<std::uint8_t>(index(to))};
  }
  std::string heal_all() {
    for (unsigned a = 0; a < c_.node_count(); ++a) {
      for (unsigned b = 0; b < c_.node_count(); ++b) {
        if (a == b || !c_.is_cut(node_at(a), node_at(b))) continue;
        happen(between(Kind::heal, node_at(a), node_at(b)));
      }
    }
    for (const Choice& c : c_.repairs()) {
      if (c.kind == Kind::heal) happen(c);  // ports
    }
    return unless(has_begun_, "nothing is cut");
  }
  std::string on_all_nodes(Kind kind) {
    for (unsigned n = 0; n < c_.node_count(); ++n) happen({.kind = kind, .node = node_at(n)});
    return {};
  }
  std::string on_all_domains(Kind kind) {
    for (unsigned d = 0; d < c_.domain_count(); ++d) {
      happen({.kind = kind, .domain = static_cast<std::uint8_t>(d)});
    }
    return {};
  }
  // A server that is back as a whole first; what is stale or torn there is mended by its own deed.
  std::string mend_admin() {
    if (c_.admin() != Admin::served) {
      happen({.kind = Kind::admin_back});
      return {};
    }
    bool any = false;
    for (const Choice& c : c_.repairs()) {
      const bool of_admin = c.kind == Kind::admin_fresh || c.kind == Kind::claim_mended;
      if (!of_admin) continue;
      any = true;
      happen(c);
    }
    return unless(any, "ADMIN works");
  }

  // --- agents, guests, migrations ---

  std::string end_agent() {
    for (std::uint8_t probe = 0; probe < 2; ++probe) {
      if (c_.doing(f_.domain, f_.node, probe).life != Life::running) continue;
      choice_.probe = probe;
      happen(choice_);
      return {};
    }
    return fmt::format("no method of {} runs on {}", domain(), name(f_.node));
  }
  static bool is_waited_for(const Call& call) { return is_open(call) && call.stage != Stage::lost; }
  void lose(unsigned probe, std::size_t slot) {
    happen({.kind = Kind::lose,
            .domain = f_.domain,
            .node = f_.node,
            .probe = static_cast<std::uint8_t>(probe),
            .slot = static_cast<std::uint8_t>(slot)});
  }
  std::string lose_answer() {
    if (call_ && call_->domain == f_.domain && call_->node == f_.node) {
      lose(call_->probe, call_->slot);
      return {};
    }
    for (unsigned probe = 0; probe < 2; ++probe) {
      const Doing doing = c_.doing(f_.domain, f_.node, probe);
      if (doing.life != Life::running) continue;
      for (std::size_t i = 0; i < doing.calls.size(); ++i) {
        if (is_waited_for(doing.calls[i])) return lose(probe, i), std::string();
      }
    }
    return fmt::format("no method of {} on {} waits for an answer", domain(), name(f_.node));
  }
  std::string obstacle_to_loss() const {
    const Doing doing = c_.doing(f_.domain, f_.node, choice_.probe);
    const bool open = doing.life == Life::running && f_.number < doing.calls.size() &&
                      is_waited_for(doing.calls[f_.number]);
    return unless(open, fmt::format("there is no such call of {} on {}", domain(), name(f_.node)));
  }
  std::string obstacle_to_life() const {
    const fakes::DomainCell& cell = c_.cell(f_.domain, f_.node);
    if (!is_up(f_.node)) return stands();
    const auto ask = static_cast<fakes::Ask>(choice_.detail);
    return unless(fakes::active(cell) && fakes::happen(cell, ask),
                  fmt::format("{} does not run on {}", domain(), name(f_.node)));
  }
  std::string obstacle_to_stream(bool flows) {
    const Journey& j = c_.journey(f_.domain);
    if (j.source == NodeId::none) return domain() + " does not migrate";
    choice_.node = j.source;
    return unless(j.data != flows, flows ? "its memory flows" : "its memory stands still already");
  }

  const Scenario& s_;
  Cluster& c_;
  const Deed& deed_;
  const Filling& f_;
  const std::optional<CallAt>& call_;
  const std::function<void()>& begins_;
  bool has_begun_ = false;
  Choice choice_;
};

}  // namespace

std::string act(const Scenario& s, Cluster& cluster, const Deed& deed,
                const std::optional<CallAt>& call, const std::function<void()>& begins) {
  return Act(s, cluster, deed, call, begins).go();
}

// Whoever is online somewhere and does not execute there only comes back by a restart.
std::vector<Deed> countermands(const Cluster& c, DomainPlace domain) {
  std::vector<Deed> deeds;
  const auto add = [&](DeedWord word, NodeId n = NodeId::none) {
    deeds.push_back({word, {}});
    deeds.back().with.domain = domain;
    deeds.back().with.node = n;
  };
  bool stands = false;
  for (unsigned i = 0; i < c.node_count(); ++i) {
    const NodeId n = node_at(i);
    const GroupWord group = c.group(domain, n);
    if (c.engine() == Engine::pacemaker) add(unstandby, n);
    if (c.engine() == Engine::gds && group == GroupWord::stop_failed) add(clear, n);
    stands = stands || (group == GroupWord::online && !fakes::executing(c.cell(domain, n)));
  }
  if (c.engine() == Engine::pacemaker) {
    for (const DeedWord word : {unban, manage, cleanup}) add(word);
  } else {
    for (const DeedWord word : {resume_group, monitor, enable}) add(word);
  }
  add(stands ? restart : online);
  return deeds;
}

std::optional<Deed> deed_of(const Choice& c, Engine engine) {
  const auto stands_for = [&](const DeedRow& row, std::uint8_t detail) {
    return row.change.kind == c.kind && row.change.detail(engine) == detail &&
           row.change.to_probe == (c.probe == 1);
  };
  const auto rows = deed_rows();
  auto row = std::find_if(rows.begin(), rows.end(),
                          [&](const DeedRow& r) { return stands_for(r, c.detail); });
  if (row == rows.end()) {
    row = std::find_if(rows.begin(), rows.end(),
                       [&](const DeedRow& r) { return stands_for(r, Change::any); });
  }
  if (row == rows.end()) return std::nullopt;
  Deed deed{row->word, {}};
  deed.with.domain = c.domain;
  deed.with.node = c.node;
  if (c.kind == Kind::lose) deed.with.number = c.slot;
  if (c.kind == Kind::obstacle) deed.with.word = c.detail;
  if (row->word == score) deed.with.number = number_of(c);
  if (row->word == plugin_says) deed.with.number = exit_status_of(static_cast<Plugin>(c.detail));
  const bool has_other =
      c.kind == Kind::cut || c.kind == Kind::heal || c.kind == Kind::hand_migrate;
  if (has_other) deed.with.other = node_at(c.slot);
  return deed;
}

}  // namespace xvm::sim
