#include "agent/lifecycle/node_cleanup.hpp"

#include "agent/control/watch_list.hpp"
#include "agent/definitions/disk_images.hpp"
#include "agent/definitions/version_secret.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/lifecycle/forget_command.hpp"
#include "agent/process/background_call.hpp"
#include "agent/store/private_attribute.hpp"
#include "agent/xen/domain0_hypervisor.hpp"

#include <fmt/format.h>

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

}  // namespace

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
  if (!order.uuid.empty()) WatchList(p.state_base).remove(order.uuid);
  if (p.at(p.self) && !order.uuid.empty() && !order.home_uri.empty() && order.home != self) {
    (void)bounded(15'000, [p, uri = order.home_uri] {
      undefine_leftover(p, uri);
      return true;
    });
  }
  (void)make_folder(p.state_base);
  const std::vector<std::string> failures = remove_stored(p, false);
  return failures.empty() ? remove_node_records(order) : failures.front();
}

}  // namespace xvm::agent
