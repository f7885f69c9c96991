#include "agent/cluster/access/migration_outlook.hpp"

#include "agent/cluster/survey/known_resources.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/storage/storage_report.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/hypervisor/xen/toolstack_hypervisor.hpp"
#include "agent/system/config/node_names.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/methods/settling.hpp"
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

}  // namespace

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

}  // namespace xvm::agent
