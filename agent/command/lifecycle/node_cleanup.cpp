#include "agent/command/lifecycle/node_cleanup.hpp"

#include "agent/command/lifecycle/forget_command.hpp"
#include "agent/guest/control/last_decision.hpp"
#include "agent/guest/control/watch_list.hpp"
#include "agent/guest/definitions/disk_images.hpp"
#include "agent/guest/definitions/firmware_removal.hpp"
#include "agent/guest/definitions/version_secret.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/pacemaker/private_attribute.hpp"
#include "agent/system/process/background_call.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

namespace xvm::agent {
namespace {

// A node that failed while it ran the guest still defines it. That goes only if the agent had
// stored this very text, and the guest's new home has a definition.
void undefine_leftover(const DefinitionPlaces& p, const std::string& home_uri) {
  Hypervisor& own = *p.at(p.self);
  if (classify(own.observe(p.key).seen) != Seen::defined) return;
  const definitions::Mark mark = mark_of_definition(own.dump_definition(p.key).definition);
  const auto knows_it = [&](const StoreReading& reading) {
    const definitions::Version& version = reading.stored.version;
    return version.exists() && (version.mark == mark || version.supersedes_text(mark));
  };
  if (!knows_it(p.own().read()) && !knows_it(read_version_secret(own, p.resource, p.owner()))) {
    return;
  }
  const Observation home = make_hypervisor(home_uri, true)->observe(p.key).seen;
  if (!home.defined || classify(home) == Seen::unknown) return;
  if (own.forget_snapshots(p.key).outcome == CallOutcome::ok) own.act(Verb::undefine, p.key);
}

// Files first: a node recalls them while no attribute says otherwise.
std::string remove_node_records(const pacemaker::CleanupOrder& order) {
  std::vector<std::string> records{"claim." + order.resource};
  if (!order.uuid.empty()) records.push_back("guest." + order.uuid);
  std::vector<std::string> attributes{"xvm-" + order.resource};
  for (const std::string& record : records) {
    for (const std::string& file : {record, "." + record + ".lock"}) {
      const std::string path = fmt::format("{}/.records/{}", order.state_directory, file);
      std::error_code error;
      std::filesystem::remove(path, error);
      if (error) return fmt::format("cannot remove {}: {}", path, error.message());
    }
    attributes.push_back("ha-xvm-" + record);
  }
  for (const std::string& name : attributes) {
    const PrivateAttribute attribute(name);
    if (attribute.read().all.empty()) continue;
    if (const FileStatus removed = attribute.write(""); !removed) return removed.text;
  }
  return {};
}

constexpr std::array spare_files{
    std::pair{definitions::FirmwarePart::tpm, &pacemaker::CleanupOrder::tpm},
    std::pair{definitions::FirmwarePart::nvram, &pacemaker::CleanupOrder::nvram},
    std::pair{definitions::FirmwarePart::varstore, &pacemaker::CleanupOrder::varstore}};

std::string remove_firmware_files(DefinitionPlaces p, const pacemaker::CleanupOrder& order) {
  std::vector<FirmwareFile> files;
  for (const auto& [part, path] : spare_files) {
    if (!(order.*path).empty()) files.push_back({part, order.*path});
  }
  const auto names = records::NodeNames::of({p.name_of(p.self), order.home});
  if (files.empty() || !names) return {};
  constexpr NodeId keeper{1};
  p.names = *names;
  p.hypervisors[index(keeper)] = make_hypervisor(order.home_uri, true);
  return bounded(20'000, [=] { return remove_spare_firmware(p, keeper, files); })
      .value_or("timed out while removing its TPM state and UEFI variables");
}

}  // namespace

void order_removal(pacemaker::CleanupOrder& order, const std::vector<FirmwareFile>& spare) {
  for (const auto& [part, path] : spare_files) {
    const auto file = std::ranges::find(spare, part, &FirmwareFile::part);
    order.*path = file == spare.end() ? "" : file->path;
  }
}

bool is_well_formed(const pacemaker::CleanupOrder& order) {
  return check_plain_name(order.resource) && order.state_directory.starts_with('/') &&
         (order.admin.empty() || order.admin.starts_with('/')) &&
         (order.uuid.empty() || records::uuid_fault("", order.uuid).empty());
}

std::string clean_up_node(const pacemaker::CleanupOrder& order, const std::string& self) {
  const auto names = records::NodeNames::of({self});
  if (!names) return names.error().text;
  DefinitionPlaces p{
      .key = {order.uuid, order.uuid},
      .resource = order.resource,
      .names = *names,
      .self = NodeId{0},
      .nodes = NodeSet::of(NodeId{0}),
      .admin = order.admin.empty() ? admin_in_cluster(order.state_directory) : order.admin,
      .state_base = order.state_directory};
  if (has_hypervisor()) {
    p.hypervisors[0] = make_hypervisor(order.uri.empty() ? default_uri() : order.uri, false);
  } else {
    p.admin = admin_in_cluster(order.state_directory);
  }
  // Without its settings, the watcher does not list the guest again.
  (void)::unlink(fmt::format("{}/{}/{}", p.state_base, p.resource, kept_configuration).c_str());
  if (!order.uuid.empty()) WatchList(p.state_base).remove(order.uuid);
  const bool is_elsewhere =
      p.at(p.self) && !order.uuid.empty() && !order.home_uri.empty() && order.home != self;
  if (is_elsewhere) {
    (void)bounded(15'000, [p, uri = order.home_uri] {
      undefine_leftover(p, uri);
      return true;
    });
  }
  (void)make_folder(p.state_base);
  const std::vector<std::string> failures = remove_stored(p, false);
  std::string failure = failures.empty() ? remove_node_records(order) : failures.front();
  return failure.empty() && is_elsewhere ? remove_firmware_files(p, order) : failure;
}

}  // namespace xvm::agent
