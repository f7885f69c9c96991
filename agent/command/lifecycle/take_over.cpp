#include "agent/command/lifecycle/take_over.hpp"

#include "agent/cluster/ocf/barred_nodes.hpp"
#include "agent/cluster/ocf/cluster_plan.hpp"
#include "agent/cluster/ocf/placement_trial.hpp"
#include "agent/cluster/ocf/take_over_plan.hpp"
#include "agent/command/operations/manual_actions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace xvm::agent {
namespace {

using pacemaker::Found;
using pacemaker::PlannedGuest;
using pacemaker::TakeOverPlan;
using pacemaker::UnfinishedTakeOver;

constexpr int attempts = 3;     // to look
constexpr int writes = 8;       // others write at the same time
constexpr int most_rests = 12;  // while nobody answers

// "restart app, start web"
// The worst of several counts.
enum class Sight : std::uint8_t { right, waiting, wrong };

struct Verdict {
  Sight sight = Sight::waiting;
  std::string trouble{};  // one line
  bool is_off = false;    // proven, on each node that was asked
  bool is_cut = false;    // the node where it ran is gone
};

class TakeOver {
 public:
  TakeOver(const TakeOverOrder& order, TakeOverCluster& cluster, const TellPeople& tell)
      : order_(order), wishes_(order.wishes), cluster_(cluster), tell_(tell) {}

  int run() {
    const std::string present = configuration();
    if (present.empty()) return fail("cannot reach Pacemaker on this node");
    if (const auto left = pacemaker::unfinished(present)) {
      tell_(
          fmt::format("A take-over of {} was started but not finished; the cluster is in "
                      "maintenance mode.\n",
                      names(*left)));
      if (order_.only_tells) return somebody_should_look;
      return left->gives_back ? give_back(*left, "") : go_on(*left);
    }
    return order_.only_resumes ? all_is_well : begin(present);
  }

 private:
  int fail(const std::string& why) const {
    tell_(fmt::format("Nothing was changed: {}.\n", why));
    return refused_or_failed;
  }

  std::string configuration() {
    std::string present = cluster_.configuration();
    for (int i = 1; i < attempts && present.empty(); ++i) {
      cluster_.rest();
      present = cluster_.configuration();
    }
    return present;
  }

  static std::string names(const UnfinishedTakeOver& left) {
    std::vector<std::string> all;
    for (const auto& [name, nodes] : left.places) all.push_back(name);
    return fmt::format("{}", fmt::join(all, ", "));
  }

  int begin(const std::string& seen) {
    Schedule now = cluster_.forecast(seen);
    if (!now.trouble.empty()) return fail(now.trouble);
    TakeOverPlan plan = plan_take_over(seen, wishes_, now.status.places());
    if (!plan.trouble.empty()) return fail(plan.trouble);
    if (!plan.begun.empty()) {
      const std::string fault = cluster_.fault_of_this_node(wishes_.admin);
      if (!fault.empty()) return fail(fault);
      examine_all(seen, now, plan);
      plan = plan_take_over(seen, wishes_, now.status.places());
    }
    tell_(to_text(plan));
    stay_behind_ = std::any_of(plan.guests.begin(), plan.guests.end(),
                               [](const PlannedGuest& g) { return !g.obstacles.empty(); });
    if (plan.begun.empty()) {
      tell_(plan.guests.empty() ? "VirtualDomain runs none of them: there is nothing to do.\n"
                                : "Nothing was changed.\n");
      return plan.guests.empty() ? all_is_well : refused_or_failed;
    }
    for (int i = 0; i < most_rests && !cluster_.rest() && !is_interrupted();) ++i;
    if (order_.only_tells) {
      const std::string present = configuration();
      if (present.empty()) return fail("the connection to Pacemaker was lost");
      if (const std::string why = rehearse(present, plan); !why.empty()) return fail(why);
      tell_("Nothing was changed: this was a dry run.\n");
      return stay_behind_ ? somebody_should_look : all_is_well;
    }
    for (const PlannedGuest& guest : plan.guests) {
      if (!guest.obstacles.empty()) continue;
      const std::string lacks = cluster_.prepare(guest);
      if (!lacks.empty()) return fail(fmt::format("{}: {}", guest.resource, lacks));
    }
    const std::string trouble = change([&](const std::string& present) { return first(present); });
    const std::string changed = configuration();
    if (changed.empty() && !has_written_) return fail("the connection to Pacemaker was lost");
    if (changed.empty()) return stay_in_maintenance("the connection to Pacemaker was lost");
    const auto left = pacemaker::unfinished(changed);
    return left ? go_on(*left) : fail(trouble);
  }

  // By guest, the online nodes that location constraints keep it from. Of a guest that the
  // scheduler would start nowhere that tells nothing.
  pacemaker::Places excluded_nodes(const std::string& cib, const Schedule& now,
                                   const std::set<std::string>& guests) {
    pacemaker::Places excluded;
    for (const std::string& node : now.status.online_hosts()) {
      const Schedule trial = cluster_.forecast(pacemaker::confined_to(cib, guests, node));
      for (const std::string& guest : guests) {
        if (trial.trouble.empty() && !trial.runnable().contains(guest))
          excluded[guest].insert(node);
      }
    }
    std::erase_if(excluded,
                  [&](const auto& guest) { return guest.second == now.status.online_hosts(); });
    return excluded;
  }

  void examine_all(const std::string& cib, const Schedule& now, const TakeOverPlan& plan) {
    std::set<std::string> names;
    for (const PlannedGuest& guest : plan.guests) {
      if (guest.obstacles.empty()) names.insert(guest.resource);
    }
    pacemaker::Places excluded = excluded_nodes(cib, now, names);
    for (const PlannedGuest& guest : plan.guests) {
      if (!guest.obstacles.empty()) continue;
      NodeRoles roles{excluded[guest.resource], now.status.standby_hosts(),
                      now.status.offline_hosts()};
      for (const std::string& node : guest.nodes) roles.excluded.erase(node);
      std::set<std::string> nodes = now.status.online_hosts();
      std::erase_if(nodes, [&](const std::string& node) {
        return roles.excluded.contains(node) || guest.barred.contains(node);
      });
      wishes_.examined[guest.resource] = examine(guest, roles, cluster_.look_for(guest, nodes));
    }
  }

  using Transition = std::function<NextCib(const std::string& present)>;

  // Somebody else may write at the same time: then the step is made anew from what he wrote. Says
  // why it was not done.
  std::string change(const Transition& step) {
    const auto plan = [&]() -> NextCib {
      const std::string present = cluster_.configuration();
      if (present.empty()) return {.waits_for = "cannot reach Pacemaker"};
      NextCib next = step(present);
      next.present = present;
      has_written_ |= next.refusal.empty() && !next.configuration.empty();
      return next;
    };
    int writes_tried = 0;
    return cluster_.change(plan, [&] {
      cluster_.rest();
      return ++writes_tried < writes;
    });
  }

  // Plans the first write anew, and asks the scheduler what it will make of it. Says why it must
  // not be made.
  std::string rehearse(const std::string& present, TakeOverPlan& plan) {
    const Schedule now = cluster_.forecast(present);
    if (!now.trouble.empty()) return now.trouble;
    if (!now.runnable().empty()) {
      return fmt::format("Pacemaker is about to {}; wait until it is idle", now.describe_actions());
    }
    plan = plan_take_over(present, wishes_, now.status.places());
    const auto is_new = [&](const PlannedGuest& guest) {
      return guest.obstacles.empty() && !wishes_.examined.contains(guest.resource);
    };
    if (plan.begun.empty() || std::ranges::any_of(plan.guests, is_new)) {
      return "the configuration has just been changed";
    }
    const Schedule then = cluster_.forecast(plan.begun);
    if (!then.trouble.empty()) return then.trouble;
    if (!then.runnable().empty()) {
      return "even in maintenance mode Pacemaker would " + then.describe_actions();
    }
    return is_interrupted() ? "interrupted" : "";
  }

  // The one write that changes the agents.
  NextCib first(const std::string& present) {
    if (pacemaker::unfinished(present)) return {};  // an answer was lost, not the write
    TakeOverPlan plan;
    if (std::string why = rehearse(present, plan); !why.empty()) return {.refusal = std::move(why)};
    const std::string kept = cluster_.save(way_back(present, plan));
    if (kept.empty()) return {.refusal = "cannot save a backup of the resources"};
    tell_(
        fmt::format("Backup of the resources: {}\nThe cluster is in maintenance mode while "
                    "Pacemaker probes the guests.\n",
                    kept));
    return {.configuration = std::move(plan.begun)};
  }

  bool is_interrupted() const { return order_.is_interrupted && order_.is_interrupted(); }

  int go_on(const UnfinishedTakeOver& left) {
    std::string trouble = find_all(left, true);
    if (trouble.empty()) trouble = change([&](const auto& now) { return last(now, left, true); });
    // The answer may have been lost, not the write.
    if (!trouble.empty()) return give_back(left, trouble);
    const pacemaker::Places unclaimed =
        order_.only_resumes ? pacemaker::Places{} : cluster_.await_claims(left.places);
    for (const auto& [name, nodes] : unclaimed) {
      tell_(
          fmt::format("{0} is under ocf:ha-xvm:guest and was not touched, but {1} has not claimed "
                      "it or saved its definition. There: systemctl status ha-xvm; xvm adopt {0}\n",
                      name, fmt::join(nodes, " and ")));
    }
    if (!unclaimed.empty()) return somebody_should_look;
    tell_(fmt::format("Done: {} converted to ocf:ha-xvm:guest; no guest was restarted.\n",
                      names(left)));
    return stay_behind_ ? somebody_should_look : all_is_well;
  }

  int give_back(const UnfinishedTakeOver& left, const std::string& why) {
    if (!why.empty()) tell_(fmt::format("{}: VirtualDomain gets its guests back.\n", why));
    bool is_over = false;  // by another call: Pacemaker acts again on what it forgets
    std::string trouble = change([&](const std::string& present) -> NextCib {
      const auto now = pacemaker::unfinished(present);
      is_over = !now;
      if (!now || now->gives_back) return {};
      return {.configuration = pacemaker::given_back(present)};
    });
    if (trouble.empty() && !is_over) trouble = find_all(left, false);
    if (trouble.empty()) trouble = change([&](const auto& now) { return last(now, left, false); });
    if (has_been_finished_) {
      tell_("The take-over was finished meanwhile, and is not undone: see xvm status.\n");
      return somebody_should_look;
    }
    if (trouble.empty()) {
      tell_("The previous configuration is restored; no guest was touched.\n");
      return refused_or_failed;
    }
    return stay_in_maintenance(trouble);
  }

  int stay_in_maintenance(const std::string& why) {
    const std::string present = cluster_.configuration();
    tell_(
        fmt::format("THE CLUSTER {} IN MAINTENANCE MODE: {}. The guests keep running, but are not "
                    "monitored. Fix that, then run the same command again.\n",
                    present.empty() ? "MAY BE" : "IS", why));
    return refused_or_failed;
  }

  // The end of the maintenance, if that is the end of nothing else.
  NextCib last(const std::string& present, const UnfinishedTakeOver& left, bool is_forward) {
    std::string next = pacemaker::concluded(present);
    // Another call may have gone the other way, and to its end.
    const std::size_t ours = pacemaker::ours_among(present, left.places).size();
    if (is_forward && ours < left.places.size()) {
      return {.refusal = "Somebody else has changed the resources"};
    }
    if (next.empty()) {
      has_been_finished_ = !is_forward && ours > 0;
      return {};
    }
    Schedule then = cluster_.forecast(next);
    if (!then.trouble.empty()) return {.refusal = then.trouble};
    std::erase_if(then.actions, [&](const ScheduledAction& a) {
      const auto guest = left.places.find(a.subject);
      const bool runs = guest != left.places.end() && !guest->second.empty();
      // A guest that was off may start: Pacemaker has forgotten its failures.
      if (is_forward) return !runs && a.action == "start";
      // What was given back is looked after as before, whatever happened in the meantime.
      return !runs || ended_.contains(a.subject);
    });
    if (!then.runnable().empty()) {
      return {.refusal = "without maintenance mode Pacemaker would " + then.describe_actions()};
    }
    return {.configuration = std::move(next)};
  }

  // Until each guest was found where it was, by the agent that is configured now, and nowhere else.
  // Says who was not.
  std::string find_all(const UnfinishedTakeOver& left, bool is_forward) {
    std::map<std::string, Verdict> sights;
    std::set<std::string> wanted;
    std::string unasked;  // why
    for (const auto& [name, nodes] : left.places) wanted.insert(name);
    for (int i = 1; i <= attempts && !wanted.empty(); ++i) {
      unasked = cluster_.look_again({wanted.begin(), wanted.end()});
      auto waiting = static_cast<std::ptrdiff_t>(wanted.size()) + 1;
      for (int rests = 0; rests < most_rests && waiting > 0; ++rests) {
        if (is_forward && is_interrupted()) return "Interrupted";
        const bool is_at_rest = cluster_.rest();
        sights = look(left, wanted, is_at_rest);
        const auto waits = [](const auto& s) { return s.second.sight == Sight::waiting; };
        const std::ptrdiff_t now = std::count_if(sights.begin(), sights.end(), waits);
        if (!sights.empty() && now < waiting) rests = -1;  // many guests take their time
        if (!sights.empty()) waiting = now;
      }
      for (const auto& [name, seen] : sights) {
        if (seen.sight == Sight::right) wanted.erase(name);
        if (seen.sight == Sight::right && is_forward) was_found_.insert(name);
        // VirtualDomain says again and again that it runs nowhere, or its node died: Pacemaker's
        // business once more.
        const bool has_ended = seen.is_off && (seen.is_cut || !was_found_.contains(name));
        if (!is_forward && i == attempts && has_ended) {
          ended_.insert(name);
          wanted.erase(name);
        }
      }
    }
    if (wanted.empty()) return {};
    const std::string& name = *wanted.begin();
    std::string trouble = sights[name].trouble;
    if (trouble.empty()) trouble = "Pacemaker does not report where it runs";
    if (!unasked.empty()) trouble += fmt::format(" ({})", unasked);
    return fmt::format("{}: {}", name, trouble);
  }

  std::map<std::string, Verdict> look(const UnfinishedTakeOver& left,
                                      const std::set<std::string>& wanted, bool is_at_rest) {
    const std::string present = cluster_.configuration();
    const Schedule now = cluster_.forecast(present);
    if (present.empty() || !now.trouble.empty()) return {};
    pacemaker::Looks looks = pacemaker::first_looks(present, wanted);
    std::map<std::string, Verdict> sights;
    for (const std::string& name : wanted) {
      std::set<std::string> asked = now.status.online_hosts();
      if (const auto barred = left.barred.find(name); barred != left.barred.end()) {
        for (const std::string& node : barred->second) asked.erase(node);
      }
      sights[name] = judge(left.places.at(name), looks[name], asked, is_at_rest);
    }
    return sights;
  }

  static Verdict judge(const std::set<std::string>& places,
                       const std::map<std::string, pacemaker::Look>& looks,
                       const std::set<std::string>& asked, bool is_at_rest) {
    Verdict all{.sight = Sight::right, .is_off = true};
    for (const std::string& node : asked) {
      const bool should_run = places.contains(node);
      const auto look = looks.find(node);
      // Some nodes are never asked (resource-discovery).
      if (look == looks.end() && is_at_rest && !should_run) continue;
      const Verdict here = look == looks.end()
                               ? Verdict{Sight::waiting, node + " has not reported a probe result"}
                               : judge(node, should_run, look->second);
      all.is_off = all.is_off && here.is_off;
      if (here.sight <= all.sight) continue;
      all.sight = here.sight;
      all.trouble = here.trouble;
    }
    for (const std::string& place : places) {
      if (asked.contains(place)) continue;
      all.sight = Sight::wrong;
      all.trouble = place + " is no longer online";
      all.is_cut = true;
    }
    return all;
  }

  static Verdict judge(const std::string& node, bool should_run, const pacemaker::Look& look) {
    const std::string because = look.reason.empty() ? "" : fmt::format(" ({})", look.reason);
    switch (look.found) {
      case Found::running:
        return should_run ? Verdict{Sight::right} : Verdict{Sight::wrong, "runs on " + node};
      case Found::off:
        if (!should_run) return {Sight::right, "", true};
        return {Sight::wrong, fmt::format("was not found on {}{}", node, because), true};
      case Found::unable:
        // It has no hypervisor, so VirtualDomain ran nothing there either.
        if (!should_run) return {Sight::right, "", true};
        return {Sight::wrong, fmt::format("could not run on {} any more{}", node, because), true};
      case Found::no_agent:
        return {Sight::wrong, fmt::format("its agent is not installed on {0} (install the package, "
                                          "or ban the guest from {0})",
                                          node)};
      case Found::failed: break;
    }
    return {Sight::wrong,
            fmt::format("{} cannot determine whether it runs there{}", node, because)};
  }

  const TakeOverOrder& order_;
  pacemaker::TakeOverWishes wishes_;  // with what was found on the nodes
  TakeOverCluster& cluster_;
  const TellPeople& tell_;
  bool stay_behind_ = false;
  bool has_written_ = false;
  bool has_been_finished_ = false;   // although this call wanted to give back
  std::set<std::string> was_found_;  // running, by our agent
  std::set<std::string> ended_;      // off since, as VirtualDomain says
};

}  // namespace

int take_over(const TakeOverOrder& order, TakeOverCluster& cluster, const TellPeople& tell) {
  return TakeOver(order, cluster, tell).run();
}

}  // namespace xvm::agent
