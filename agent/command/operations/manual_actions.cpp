#include "agent/command/operations/manual_actions.hpp"

#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/cluster/gds/gds_facts.hpp"
#include "agent/cluster/node/adoption_jobs.hpp"
#include "agent/cluster/node/joined_nodes.hpp"
#include "agent/cluster/ocf/pacemaker.hpp"
#include "agent/cluster/survey/situation.hpp"
#include "agent/cluster/survey/survey.hpp"
#include "agent/command/status/situation_text.hpp"
#include "agent/guest/control/cluster.hpp"
#include "agent/guest/control/find_domain.hpp"
#include "agent/guest/control/guest_care.hpp"
#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/control/method_call.hpp"
#include "agent/guest/control/method_lock.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/control/shared_definition.hpp"
#include "agent/guest/definitions/domain_file.hpp"
#include "agent/guest/definitions/keeper.hpp"
#include "agent/guest/driver/node_state.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/hypervisor/xen/toolstack_hypervisor.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/pacemaker/job_mark.hpp"
#include "agent/system/config/config.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/records/claim_record.hpp"

#include <fmt/format.h>

#include <chrono>
#include <thread>

namespace xvm::agent {
namespace {

HandEnd refuse(const std::string& why) { return {refused_or_failed, why + "\n"}; }

// Our service reconciles unasked and briefly: that is no reason to turn an administrator away.
std::string who_is_in_the_way(const Options& o) {
  const LocalFolder folder(o.state_folder, o.resource);
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  std::string method = running_method(folder);
  while (method.starts_with(to_text(Method::reconcile)) && std::chrono::steady_clock::now() < end) {
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
    method = running_method(folder);
  }
  if (method.empty()) return {};
  return fmt::format("an action of {} is in progress on this node: {}; nothing was done",
                     o.resource, method);
}

// The usual case of a sweep: another node holds the guest, and no copy of it is here. Only the
// members matter then.
bool is_plainly_elsewhere(const Options& o) {
  const Config config = settings_of(o);
  const auto names = records::NodeNames::of(config.nodelist);
  if (!names || config.peer_uri == no_peer_uri) return false;
  const auto is_elsewhere = [config, o, names = *names] {
    const NewestClaimFile newest = AdminFolder(config.admin, o.resource).read_newest_claim();
    const Claim claim = records::parse_claim(newest.text, newest.epoch, names).value_or({}).claim;
    const NodeState state({o.state_folder, o.resource}, o.resource, names);
    return claim.state == ClaimState::held && !claim.unsettled() &&
           claim.owner != node_called(o.node, config.nodelist) &&
           proves_no_emulator(state.read().uuid, qemu_pid_folder(config.uri));
  };
  return bounded(1'000, is_elsewhere).value_or(false);
}

// Under Pacemaker its crm_mon says who is a member. Where nobody does, every node counts as one.
void ask_pacemaker(Options& o, std::int64_t budget_ms) {
  if (cluster_commands_present(o.cluster_commands)) return;
  const auto ask = [] { return ask_crm_mon(5'000); };
  // Each node sweeps each guest, so with crm_mon the work would grow as the square of their number.
  const bool is_routine = o.method == Method::reconcile && is_plainly_elsewhere(o);
  std::optional<CrmMonAnswer> first;
  if (is_routine) first = CrmClient{}.within(5'000).ask_members();
  // Only the whole status tells whether a new node can run the guest. A stop needs none.
  const bool has_new_node = first && first->status && !JoinedNodes(*first->status).of(o).empty();
  if (has_new_node || (!first && o.method != Method::stop)) first = ask();
  // A Pacemaker that is only slow still monitors the guest, and may be running a job for it.
  if (first && first->no_cluster) return;
  if (first && first->status) o.joined = JoinedNodes(*first->status).of(o);
  Config config = settings_of(o);
  add_joined(config.nodelist, o.joined);
  if (config.nodelist.size() > max_nodes) config.nodelist.resize(max_nodes);
  if (node_called(o.node, config.nodelist) == NodeId::none) return;
  o.settings = config;
  o.budget_ms = budget_ms;
  const auto has_job = [resource = o.resource, method = o.method, is_routine] {
    if (method != Method::reconcile) return false;
    // So a migration that has begun since is left alone.
    if (is_routine) return true;
    const auto mark = pacemaker::ask_job(resource, 4'000);
    return !mark || mark->job.may_have_arrived();
  };
  o.cluster = std::make_shared<pacemaker::Pacemaker>(
      pacemaker::FactsSources{.ask = pacemaker::ask_after(first, ask), .has_job = has_job});
}

// A method in words for people, who see nothing of its log.
HandEnd run_method(Options o, Method method, std::int64_t budget_ms = 300'000) {
  o.method = method;
  o.quiet = true;
  ask_pacemaker(o, budget_ms);
  const CallResult called = call_method(o, o.adopts ? JobsBetween(adoption_jobs) : JobsBetween());
  const bool is_identified = called.resource && !called.resource->key.uuid.empty();
  if (method == Method::stop && called.nothing_is_here && !is_identified)
    return {all_is_well, o.resource + ": it does not run on this node\n"};
  if (!called.errors.empty()) {
    return refuse(fmt::format("{}; nothing was done", fmt::join(called.errors, "\n")));
  }
  const Finish& f = called.finish;
  const ReasonWords& words = words_of(f.reason);
  HandEnd end;
  if (f.result == Result::success) end.code = all_is_well;
  if (f.result == Result::degraded) end.code = somebody_should_look;
  end.text = fmt::format("{}: {} ({})\n", o.resource, words.means, to_text(f.reason));
  if (end.code != all_is_well) {
    const std::string_view cure = cure_of(called.because);
    if (!called.because.empty()) {
      end.text += fmt::format("  because: {}\n", without_numbers(called.because));
    }
    end.text += fmt::format("  to do: {}\n  details: xvm explain {}\n",
                            cure.empty()
                                ? words.remedy_in_full(cluster_of(o)->engine() == Engine::pacemaker)
                                : std::string(cure),
                            o.resource);
  }
  if (end.code == all_is_well && !called.power_cut.empty()) {
    end.code = somebody_should_look;
    end.text += fmt::format("  its power was cut: {}\n", called.power_cut);
  }
  return end;
}

const NodeSituation* here(const Situation& s) {
  for (const NodeSituation& n : s.nodes) {
    if (n.node == s.asked_on) return &n;
  }
  return nullptr;
}

// Why the guest cannot be taken from this node; empty: it can.
std::string obstacle(const Situation& s, const NodeSituation& own) {
  if (own.seen.activity == Activity::unknown) {
    return fmt::format("cannot tell whether {} runs here: {}", s.domain, own.trouble);
  }
  for (const NodeSituation& n : s.nodes) {
    if (&n == &own || !node::bars_adoption(classify(own.seen), classify(n.seen))) continue;
    return is_active(classify(own.seen))
               ? fmt::format("{} is active on {} too: destroy the wrong instance first", s.domain,
                             n.node)
               : fmt::format("{} runs on {}: run xvm adopt there", s.domain, n.node);
  }
  const Seen seen = classify(own.seen);
  if (seen == Seen::absent) {
    return fmt::format("{} is not defined on this node: start or define it first", s.domain);
  }
  if (seen != Seen::defined && !node::may_adopt(seen, s.claim.claim.epoch != 0)) {
    return fmt::format("{} is {} here: resume or destroy it first", s.domain,
                       to_text(own.seen.activity));
  }
  return {};
}

// Of a guest that is off: with its definition on ADMIN any node can start it.
HandEnd export_here(const Options& o) {
  const Prepared p = prepare_resource(o);
  const FoundDomain found = find_domain(p, make_hypervisor);
  if (found.key.uuid.empty()) return refuse(found.why);
  const MethodLock lock = take_method_lock(p.state->folder(), Method::reconcile, CallTime());
  if (!lock.trouble.empty()) return refuse(lock.trouble + "; nothing was done");
  p.resource->key = found.key;
  const Saved saved =
      export_definition(places_of(p, make_hypervisor), Method::reconcile, p.resource->self);
  if (saved.outcome != ExportOutcome::intact) {
    return refuse("cannot save the definition: " + saved.trouble);
  }
  if (!saved.is_current) {
    return refuse(
        fmt::format("{0}: the definition on this node is not the guest's current one, "
                    "which xvm definition {0} prints. To replace that: xvm definition "
                    "{0} --use FILE",
                    o.resource));
  }
  return {all_is_well, fmt::format("{}: its definition is saved; the cluster can start it on "
                                   "any node\n",
                                   o.resource)};
}

// What the cluster manager has to be told, when it does not know yet that the guest is here.
std::string next_step(const Situation& s, const NodeSituation& own) {
  if (own.online != false) return {};
  // After a refresh, Pacemaker would shut it down.
  if (s.cluster == "Pacemaker" && s.order == Order::disabled)
    return fmt::format("  its resource is disabled; to keep it running: xvm start {}\n",
                       s.resource);
  // Unlike a bare refresh, that command asks before Pacemaker reboots another guest for this one.
  if (s.cluster == "Pacemaker" && s.order == Order::unmanaged && !s.is_held && !s.is_blocked)
    return fmt::format(
        "  the cluster does not know yet that it runs here; run: xvm maintenance {} off\n",
        s.resource);
  const std::string command =
      s.cluster == "Pacemaker"
          ? fmt::format("crm_resource --refresh --resource {} --node {}", s.resource, own.node)
          : fmt::format("clrg switch -n {} {}", own.node, s.group);
  return fmt::format("  the cluster does not know yet that it runs here; run: {}\n", command);
}

}  // namespace

HandEnd dry_run_of(const Options& o, std::string_view action) {
  return {all_is_well,
          fmt::format("{}: would {}. Dry run: nothing was changed.\n", o.resource, action)};
}

HandEnd reconcile(const Options& o, bool is_dry_run) {
  const std::string obstacle = who_is_in_the_way(o);
  if (!obstacle.empty()) return refuse(obstacle);
  return is_dry_run
             ? dry_run_of(o,
                          "finish any interrupted migration, and remove any stale definition here")
             : run_method(o, Method::reconcile);
}

HandEnd shut_down_here(const Options& o, std::int64_t timeout_ms, const HostPrograms& programs,
                       bool is_dry_run) {
  if (cluster_commands_present(o.cluster_commands)) {
    return refuse(
        fmt::format("{}: the Resource Group Manager shuts its guests down itself: clrg "
                    "offline {}; nothing was done",
                    o.resource, o.group));
  }
  const node::Care care = ask_care(o.resource, programs.crm);
  const bool is_silent = care == node::Care::silent;
  if (!may_shut_down(care, is_silent && host_goes_down(programs))) {
    return refuse(fmt::format(
        "{}: {}; nothing was done", o.resource,
        is_silent ? "cannot tell whether Pacemaker manages it (crm_mon fails): try again, or stop "
                    "Pacemaker first"
                  : "Pacemaker manages it and would start it again: use xvm stop instead"));
  }
  if (is_dry_run) return dry_run_of(o, "be shut down, if it runs on this node");
  return run_method(o, Method::stop, timeout_ms);
}

HandEnd adopt(const Options& o, std::int64_t patience_ms, bool is_dry_run) {
  if (const std::string method = who_is_in_the_way(o); !method.empty()) return refuse(method);
  const Situation s = survey({o}, patience_ms).front();
  if (!s.errors.empty()) return refuse(s.errors.front());
  const NodeSituation* own = here(s);
  if (own == nullptr) return refuse("this node is not in the resource's node list");
  if (const std::string why = obstacle(s, *own); !why.empty()) {
    return refuse(why + "; nothing was done");
  }
  const bool is_off = classify(own->seen) == Seen::defined;
  const records::NamedClaim& claim = s.claim.claim;
  const bool claims = !is_off && (claim.state != ClaimState::held || claim.owner != own->node);
  if (is_dry_run) return dry_run_of(o, claims ? "claim it for this node" : "save its definition");
  // A start that finds the guest executing takes it as it is: claim, export, nothing else.
  Options start = o;
  start.adopts = true;
  HandEnd end = is_off ? export_here(o) : run_method(start, Method::start);
  if (end.code != all_is_well) return end;
  const Config config = settings_of(o);
  if (config.domain.naming == DomainNaming::file) {
    take_as_applied(config.domain.text, AdminFolder(config.admin, o.resource));
  }
  if (!is_off) end.text += next_step(s, *own);
  return end;
}

}  // namespace xvm::agent
