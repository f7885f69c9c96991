#include "agent/command/lifecycle/lock_release_command.hpp"

#include "agent/cluster/locks/session_answer.hpp"
#include "agent/cluster/ocf/fencing_review.hpp"
#include "agent/cluster/survey/known_resources.hpp"
#include "agent/command/lifecycle/definition_command.hpp"
#include "agent/command/status/guest_places.hpp"
#include "agent/guest/storage/guest_storage.hpp"
#include "agent/guest/storage/mounts.hpp"
#include "agent/hypervisor/rbd_image.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/system/config/text_file.hpp"

#include <fmt/format.h>

#include <random>
#include <sstream>

namespace xvm::agent {
namespace {

constexpr const char* packaged_script = "/opt/SUNWscxvm/bin/nfs-locks";
constexpr const char* installed_script = "/usr/local/sbin/ha-xvm-nfs-locks";

CommandRun run_on_server(const std::string& host, const std::string& command,
                         const std::string& input = "") {
  const Descriptor text = text_as_input(input);
  return run_command(
      {.program = "/usr/bin/ssh",
       .words = {"-T", "-oBatchMode=yes", "-oConnectTimeout=10", "-l", "root", "--", host, command},
       .timeout_ms = 60'000,
       .environment = own_environment(),
       .input = text.get()});
}

std::string refusal_of_server(const std::string& host, const CommandRun& run) {
  constexpr int of_ssh = 255;
  return fmt::format("the NFS server {}: {}{}", host, last_complaint_of(run),
                     run.number != of_ssh
                         ? ""
                         : fmt::format(" (ssh root@{} must work here without a question, for "
                                       "example after ssh-copy-id or through ssh -A)",
                                       host));
}

Checked<KnownNfsServer, std::string> meet_server(const std::string& host) {
  const CommandRun run = run_on_server(
      host,
      "if [ -d /proc/fs/nfsd/clients ]; then cat /etc/ssh/ssh_host_ed25519_key.pub; else "
      "echo 'it is not the NFS server of Linux 5.3 or later; shorten its lease instead' >&2; "
      "exit 1; fi");
  const std::size_t at = run.output.find("ssh-ed25519 ");
  if (!run.succeeded() || at == std::string::npos) return refusal_of_server(host, run);
  std::string type;
  std::string key;
  std::istringstream(run.output.substr(at)) >> type >> key;
  return KnownNfsServer{host, type + " " + key};
}

struct LeasingStorage {
  std::map<std::string, std::string> nfs_hosts{};  // by address
  bool has_ceph = false;
};

LeasingStorage leasing_storage_of(const ResourceNames& guests) {
  LeasingStorage found;
  for (const std::string& guest : guests) {
    Options o;
    o.resource = guest;
    if (!complete(o).empty()) continue;
    const auto places = find_places(o);
    if (!places) continue;
    const std::string definition = obey_definition_order(*places, {}).definition;
    for (const std::string& path : storage_of(definition, *places->at(places->self)).written) {
      const NfsServer server = nfs_server_of(path);
      if (server.lease_s != 0) found.nfs_hosts[server.address] = server.host;
    }
    found.has_ceph |= !rbd_images_written_by(definition).empty();
  }
  return found;
}

void admit_nodes(const LockSettings& settings, const LockReports& reports, Outcome& outcome) {
  std::string words = "admit " + text::shell_word(settings.cluster_id);
  for (const auto& [node, report] : reports) {
    if (pacemaker::matches_pattern("^[A-Za-z0-9+/=]+$", report.public_key))
      words += fmt::format(" {} {}", text::shell_word(node), report.public_key);
  }
  const std::string script = read_text_file(packaged_script).text;
  if (script.empty()) outcome.error = fmt::format("cannot read {}", packaged_script);
  for (const auto& [address, server] : settings.nfs_servers) {
    if (!outcome.error.empty()) return;
    const CommandRun run = run_on_server(
        server.host,
        fmt::format("umask 022 && cat >{0}.new && chmod +x {0}.new && mv {0}.new {0} && {0} {1}",
                    installed_script, words),
        script);
    if (!run.succeeded()) outcome.error = refusal_of_server(server.host, run);
    outcome.has_changed |= run.output.find("changed") != std::string::npos;
  }
}

}  // namespace

Outcome switch_lock_release_on(const std::vector<std::string>& power_agents,
                               const OperationOrder& order) {
  ClusterOperation operation(order);
  if (!operation.read()) return operation.outcome;
  LockSettings settings = read_lock_settings(operation.cib().child("configuration"));
  if (!settings.is_on()) settings.cluster_id = fmt::format("{:08x}", std::random_device()());
  settings.power_agents.insert(power_agents.begin(), power_agents.end());
  LeasingStorage storage = leasing_storage_of(operation.guests());
  std::map<std::string, std::string>& hosts = storage.nfs_hosts;
  for (const auto& [address, server] : settings.nfs_servers)
    hosts.try_emplace(address, server.host);
  if (hosts.empty() && !storage.has_ceph)
    return {.summary = "No protected guest has a disk on NFS 4 or Ceph here: nothing was changed."};
  for (const auto& [address, host] : hosts) {
    const auto server = meet_server(host);
    if (!server) return {.error = server.error() + "; nothing was changed"};
    settings.nfs_servers[address] = *server;
    order.tell(fmt::format("{} {} {}, and a key of each node that can run only that", host,
                           order.is_dry_run ? "would get" : "gets", installed_script));
  }
  Outcome& outcome = operation.outcome;
  operation.configure([&](const CibSnapshot&) { return edits_for(settings); });
  if (!outcome.error.empty()) return outcome;
  const std::set<std::string> nodes = hosts_in(operation.cluster());
  for (const CrmNode& node : operation.cluster().nodes) {
    if (node.can_be_hypervisor && !nodes.contains(node.name) && !hosts.empty())
      outcome.warnings.push_back(node.name + " is offline: repeat this command when it is back");
    const std::string doubt = pacemaker::doubt_of_power_off(operation.cib().child("configuration"),
                                                            node.name, settings.power_agents);
    if (order.is_dry_run && nodes.contains(node.name) && !doubt.empty())
      outcome.warnings.push_back(node.name + ": its locks would not be released: " + doubt);
  }
  if (order.is_dry_run) return outcome;
  const Deadline end = in_seconds(order.timeout_s);
  const auto rehearse = [&] { return rehearse_lock_release(nodes, std::min(end, in_seconds(60))); };
  // The first reports have the nodes' keys.
  if (!hosts.empty()) admit_nodes(settings, rehearse(), outcome);
  if (!outcome.error.empty() || order.does_not_wait) return outcome;
  for (const LockTrouble& one :
       lock_troubles(operation.cib().child("configuration"), rehearse(), nodes))
    outcome.warnings.push_back(one.node + ": " + one.text);
  outcome.needs_attention = !outcome.warnings.empty();
  outcome.summary = outcome.needs_attention
                        ? "The release of locks is on, but a failover can still wait for them."
                        : "The release of locks is on: no failover waits for a host that is off.";
  return outcome;
}

Outcome switch_lock_release_off(const OperationOrder& order) {
  ClusterOperation operation(order);
  if (!operation.read()) return operation.outcome;
  const LockSettings settings = read_lock_settings(operation.cib().child("configuration"));
  Outcome& outcome = operation.outcome;
  operation.configure([](const CibSnapshot&) { return edits_for({}); });
  if (!outcome.error.empty() || order.is_dry_run) return outcome;
  for (const auto& [address, server] : settings.nfs_servers) {
    const std::string command =
        fmt::format("{} remove {}", installed_script, text::shell_word(settings.cluster_id));
    const CommandRun run = run_on_server(server.host, command);
    if (run.succeeded()) continue;
    outcome.needs_attention = true;
    outcome.warnings.push_back(fmt::format("{}. To remove the nodes' keys, run there: {}",
                                           refusal_of_server(server.host, run), command));
  }
  outcome.summary = "The release of locks is off.";
  return outcome;
}

Checked<LockReleaseState, std::string> find_lock_release_state(const CrmClient& crm) {
  const Schedule now = crm.read();
  pugi::xml_document cib;
  if (!now.trouble.empty() || !pacemaker::load_cib(cib, now.cib)) return now.trouble;
  const pugi::xml_node configuration = pacemaker::configuration_of(cib);
  if (!read_lock_settings(configuration).is_on()) return LockReleaseState{};
  const LockReports reports = read_lock_reports();
  LockReleaseState state{true, {}, lock_troubles(configuration, reports, hosts_in(now.status))};
  for (const auto& [node, report] : reports) {
    for (const StoreReport& one : report.stores)
      state.sessions.push_back({node, name_of_image(one.store), one.sessions});
  }
  return state;
}

}  // namespace xvm::agent
