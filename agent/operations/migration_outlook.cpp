#include "agent/operations/migration_outlook.hpp"

#include "agent/control/node_names.hpp"
#include "agent/control/resource_setup.hpp"
#include "agent/driver/production_jobs.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/process/background_call.hpp"
#include "agent/status/survey.hpp"
#include "agent/storage/storage_report.hpp"
#include "agent/store/admin_folder.hpp"
#include "agent/xen/domain0_hypervisor.hpp"
#include "agent/xen/toolstack_hypervisor.hpp"
#include "model/methods/settling.hpp"
#include "model/node/hold.hpp"
#include "model/records/claim_record.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace xvm::agent {
namespace {

// Why the target could not even boot the guest. `needs` includes what was hot-plugged.
std::string lacks_of(Hypervisor& target, const std::string& target_uri, const Dumped& guest,
                     TargetNeeds needs, bool storage_follows = false) {
  const auto lacks = is_toolstack(target_uri)
                         ? std::nullopt
                         : lacks_here(target_uri, {guest.definition, guest.live}, storage_follows);
  if (lacks && !lacks->empty()) return fmt::format("{}", fmt::join(*lacks, "; "));
  if (storage_follows) {
    needs.definition.paths.clear();
    needs.definition.volumes.clear();
  }
  const HomeAnswer home = target.could_boot(needs, {});
  return home.could_boot ? "" : home.detail;
}

// The migration's own questions: the claim, the guest, the target.
MigrationOutlook outlook_of(const Prepared& p, Hypervisor* source, Hypervisor* target,
                            const std::string& to) {
  const Resource& r = *p.resource;
  if (node_called(to, r.nodes) == NodeId::none)
    return {{Passage::impossible, "its nodelist omits " + to}};
  if (source == nullptr || target == nullptr)
    return {{Passage::impossible, "peer_uri does not reach both nodes"}};
  const NewestClaimFile newest = AdminFolder(r.config.admin, r.name).read_newest_claim();
  const auto claim = records::parse_claim(newest.text, newest.epoch, *p.names);
  if (!claim) return {{Passage::unknown, "its claim cannot be read"}};
  const DomainKey key{claim->uuid, {}};
  // Before QEMU is asked, which storage that hangs would hold up.
  for (const StorageTrouble& trouble : ask_storage_report(*source).of(r.name)) {
    if (trouble.reason == Reason::storage_unavailable) return {{Passage::unknown, trouble.text}};
    if (std::ranges::count(trouble.unfit_nodes, to) == 0) continue;
    MigrationOutlook outlook{{Passage::impossible, "its mirror is degraded"}};
    outlook.lacks = trouble.text;
    return outlook;
  }
  const MigrationFacts facts = source->migration_facts(key);
  MigrationOutlook outlook{judge_migration(facts, r.config.failover), facts.jobs};
  const NeedsAnswer needs = source->describe_needs(key);
  if (needs.outcome != CallOutcome::ok) return {{Passage::unknown, needs.detail}};
  const std::string target_uri = Hypervisors(r, nullptr).uri_of(node_called(to, r.nodes));
  outlook.lacks = lacks_of(*target, target_uri, source->dump_definition(key), needs.needs);
  outlook.is_target_checked = true;
  if (outlook.verdict.passage > Passage::paused) return outlook;
  const TargetAnswer checked = target->check_target(needs.needs);
  if (first_fault(checked.report))
    outlook.verdict = {Passage::impossible,
                       "that node is not a suitable target: " + checked.detail};
  return outlook;
}

}  // namespace

void apply_outlook(LeavingGuest& guest, const MigrationOutlook& outlook, bool stays) {
  const auto& [passage, why] = outlook.verdict;
  const std::string jobs = describe_jobs(outlook.jobs);
  if (guest.lacks.empty() && !outlook.lacks.empty()) guest.lacks = {outlook.lacks};
  switch (passage) {
    case Passage::unknown:
      guest.warning = (stays ? "its migration may fail: " : "it may be shut down instead: ") + why;
      break;
    case Passage::running:
    case Passage::paused:
      guest.paused = passage == Passage::paused;
      guest.because = why;
      if (!jobs.empty())
        guest.warning = fmt::format("it waits for {}, unless --abort-backup is given", jobs);
      break;
    case Passage::unlikely:
    case Passage::impossible:
      guest.how = stays ? Leaving::stays : Leaving::boots;
      guest.because = (stays ? "it cannot migrate: " : "") + why +
                      (passage == Passage::unlikely ? " (a migration is tried first)" : "");
      if (!jobs.empty() && !stays) guest.warning = "that cancels " + jobs;
      break;
  }
  if (guest.lacks.empty() || guest.how == Leaving::stays) return;
  guest.warning +=
      fmt::format("{}if no other node {} it, it keeps running on {} instead",
                  guest.warning.empty() ? "" : "; ", stays ? "takes" : "could boot", guest.from);
}

std::string obstacle_on_target(const Prepared& p, const std::string& target) {
  const Resource& r = *p.resource;
  // A guest that never migrates needs no peer.
  if (r.config.failover == FailoverType::normal || r.config.peer_uri == no_peer_uri) return {};
  const bool storage_follows = may_get_storage_from_pacemaker(r.name);
  if (storage_follows && may_get_anything_from_pacemaker(r.name)) return {};
  const bool migrates = !storage_follows && migrates_under_pacemaker(r.name);
  const auto ask = [p, target, migrates, storage_follows]() -> std::string {
    const Resource& resource = *p.resource;
    const NewestClaimFile newest =
        AdminFolder(resource.config.admin, resource.name).read_newest_claim();
    const auto record = records::parse_claim(newest.text, newest.epoch, *p.names);
    const NodeId to = node_called(target, resource.nodes);
    if (!record || record->claim.state != ClaimState::held || record->claim.owner == to) return {};
    Hypervisors nodes(resource, make_hypervisor);
    const auto source = nodes.at(record->claim.owner);
    if (!source || !nodes.at(to) || is_toolstack(nodes.uri_of(to))) return {};
    const Resolved answer = nodes.at(to)->resolve("ha-xvm-migrate");
    // A shutdown here and a boot there need no connection between the two.
    if (answer.outcome == CallOutcome::unknown)
      return migrates ? without_numbers(answer.detail) : "";
    const DomainKey key{record->uuid, {}};
    const NeedsAnswer needs = source->describe_needs(key);
    if (needs.outcome != CallOutcome::ok) return {};
    return lacks_of(*nodes.at(to), nodes.uri_of(to), source->dump_definition(key), needs.needs,
                    storage_follows);
  };
  return bounded(10'000, ask).value_or("");
}

bool could_boot_on(const Prepared& p, const std::string& from, const std::string& to) {
  const NodeId source = node_called(from, p.resource->nodes);
  const NodeId target = node_called(to, p.resource->nodes);
  if (source == NodeId::none || target == NodeId::none) return false;
  const auto ask = [p, source, target, to] {
    Hypervisors nodes(*p.resource, make_hypervisor);
    const MigrationOutlook o = outlook_of(p, nodes.at(source).get(), nodes.at(target).get(), to);
    return o.is_target_checked && o.lacks.empty();
  };
  return bounded(5'000, ask).value_or(false);
}

void foresee_migrations(LeavePlan& plan, const std::vector<Options>& resources,
                        std::int64_t patience_ms) {
  std::map<std::string, std::shared_ptr<Hypervisor>> by_uri;
  const auto shared = [&by_uri](const std::string& uri, bool is_peer) {
    auto& known = by_uri[uri];
    if (!known) known = make_hypervisor(uri, is_peer);
    return known;
  };
  const SharedConnections one_for_each_node;
  const RecordCache records;
  Questions questions;
  std::vector<std::tuple<LeavingGuest*, bool, std::future<MigrationOutlook>>> asked;
  for (LeavingGuest& guest : plan.guests) {
    const auto options = std::find_if(resources.begin(), resources.end(), [&](const Options& o) {
      return o.resource == guest.resource;
    });
    if (guest.how != Leaving::moves || !guest.because.empty() || options == resources.end())
      continue;
    const Prepared p = prepare_resource(*options, CallTime(10'000));
    if (!p.errors.empty()) {
      apply_outlook(guest, {{Passage::unknown, p.errors.front()}}, true);
      continue;
    }
    Hypervisors nodes(*p.resource, shared);
    const auto at = [&](const std::string& name) {
      const NodeId node = node_called(name, p.resource->nodes);
      return node == NodeId::none ? nullptr : nodes.at(node);
    };
    constexpr std::size_t at_once = 4;  // for each target; libvirtd has 20 workers
    asked.emplace_back(
        &guest,
        node::stays_on_failure(p.resource->config.failover, p.resource->config.on_migrate_fail),
        questions.ask(fmt::format("{} {}", guest.to, asked.size() % at_once),
                      [p, source = at(guest.from), target = at(guest.to), to = guest.to] {
                        return outlook_of(p, source.get(), target.get(), to);
                      }));
  }
  questions.begin();
  const auto end = std::chrono::steady_clock::now() + std::chrono::milliseconds(patience_ms);
  const MigrationOutlook late{{Passage::unknown, "its nodes did not answer in time"}};
  for (auto& [guest, stays, answer] : asked)
    apply_outlook(*guest, answer_by(answer, end).value_or(late), stays);
}

LeavePlan describe_leaving(const std::string& node, std::vector<Options> resources,
                           const Schedule* goal, std::int64_t timeout_ms) {
  // Their monitors vouch for guests that run elsewhere.
  std::erase_if(resources, [&](const Options& o) {
    const CrmResource* seen = goal == nullptr ? nullptr : goal->status.resource(o.resource);
    return seen != nullptr && seen->managed && !seen->nodes.empty() && !seen->is_on(node) &&
           goal->action_on(o.resource) == nullptr;
  });
  const std::vector<Situation> all =
      survey(resources, timeout_ms, crm_mon_path, goal == nullptr ? Schedule{} : *goal);
  const auto names_it = [&](const Situation& s) {
    return std::ranges::count(s.nodes, node, &NodeSituation::node) > 0;
  };
  if (goal == nullptr && std::ranges::none_of(all, names_it)) return {};
  LeavePlan plan = plan_leaving(node, all, goal);
  foresee_migrations(plan, resources, timeout_ms);
  return plan;
}

}  // namespace xvm::agent
