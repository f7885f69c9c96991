#include "agent/command/certificates/node_service.hpp"

#include "agent/command/certificates/admitted_clients.hpp"
#include "agent/command/certificates/host_network.hpp"
#include "agent/command/certificates/node_session.hpp"
#include "agent/command/certificates/pki_files.hpp"
#include "agent/hypervisor/libvirt_conf.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <algorithm>
#include <csignal>
#include <stdexcept>
#include <thread>

namespace xvm::agent::certificates {
namespace {

bool has_libvirt_daemon(const std::string& root) {
  return std::ranges::any_of(libvirt_daemons, [&](const char* name) {
    return ::access(fmt::format("{}/usr/sbin/{}", root, name).c_str(), F_OK) == 0;
  });
}

Reply inspect_node(const NodeSystem& system, const std::string& node) {
  Reply reply{.has_libvirt = has_libvirt_daemon(system.root),
              .clock = static_cast<std::uint64_t>(system.clock()),
              .libvirt = find_authority(libvirt_layout(system.root))};
  if (const auto qemu = qemu_layout(system.root)) reply.qemu = find_authority(*qemu);
  if (!reply.has_libvirt || node.empty()) return reply;
  reply.subject = client_subject(system.root, node);
  const std::string path = system.root + TlsSocket(system.daemons).configuration_path();
  reply.admitted = read_admitted(read_pki_file(path)).nodes;
  return reply;
}

std::vector<std::string> hosts_to_certify(const NodeSystem& system, const std::string& node) {
  std::vector<std::string> hosts{node};
  std::vector<std::string> found = system.names_and_addresses();
  found.push_back(
      setting_value(read_pki_file(system.root + "/etc/libvirt/qemu.conf"), "migration_host"));
  for (const std::string& host : found) {
    const bool is_new = std::ranges::count(hosts, host) == 0;
    if (is_new && is_host_word(host) && !host.starts_with("localhost")) hosts.push_back(host);
  }
  return hosts;
}

// With other paths, the daemon would miss its files and fail to start once the socket is enabled.
void require_default_paths(const std::string& path, const std::string& daemon) {
  const PkiLayout usual = libvirt_layout("");
  for (const auto& [name, expected] : {std::pair{"ca_file", usual.trusted},
                                       std::pair{"cert_file", usual.pairs.front().certificate},
                                       std::pair{"key_file", usual.pairs.front().key}}) {
    const std::string value = setting_value(read_pki_file(path), name);
    if (value.empty() || value == expected) continue;
    throw std::runtime_error(
        fmt::format("{} sets {} to {}; remove the setting and restart {} to use {}, or manage the "
                    "certificates manually",
                    path, name, value, daemon, expected));
  }
}

PkiPlan plan_node(const NodeSystem& system, const Request& request) {
  const std::vector<std::string> hosts = hosts_to_certify(system, request.node);
  const std::time_t now = system.clock();
  PkiPlan plan = plan_pki_files(libvirt_layout(system.root), request.libvirt, request, hosts, now);
  const std::optional<PkiLayout> layout = qemu_layout(system.root);
  if (!layout) return plan;
  try {
    const PkiPlan qemu = plan_pki_files(*layout, request.qemu, request, hosts, now);
    plan.files.insert(plan.files.end(), qemu.files.begin(), qemu.files.end());
    plan.changes.insert(plan.changes.end(), qemu.changes.begin(), qemu.changes.end());
    plan.warnings.insert(plan.warnings.end(), qemu.warnings.begin(), qemu.warnings.end());
    plan.valid_until = std::min(plan.valid_until, qemu.valid_until);
  } catch (const std::runtime_error& fault) {
    // Failover and plain migration work without QEMU's certificates.
    plan.warnings.push_back(fmt::format("migrations cannot be encrypted: {}", fault.what()));
  }
  return plan;
}

// Our own CA signs for nodes only, so it needs no list. A list that exists is kept current anyway.
AdmissionPlan plan_node_admission(const NodeSystem& system, const Request& request,
                                  const std::string& configuration) {
  const FoundAuthority found{find_authority(libvirt_layout(system.root)).trusted,
                             request.libvirt.key};
  const bool is_shared =
      !request.libvirt.is_stored || (!request.new_ca && trusts_foreign_ca(found));
  if (!is_shared && !read_admitted(configuration).patterns) return {configuration};
  return plan_admission(configuration, request, client_subject(system.root, request.node));
}

void replace_configuration(const std::string& path, const std::string& text) {
  struct stat old {};
  const mode_t mode = ::stat(path.c_str(), &old) == 0 ? old.st_mode & 0777U : 0644;
  write_pki_file({path, text, mode});
}

Reply install_on_node(const NodeSystem& system, const Request& request) {
  const TlsSocket socket(system.daemons);
  const std::string path = system.root + socket.configuration_path();
  require_default_paths(path, socket.daemon());
  const PkiPlan plan = plan_node(system, request);
  const std::string configuration = read_pki_file(path);
  const AdmissionPlan admission = plan_node_admission(system, request, configuration);
  const std::string restart = system.root + restart_marker;
  const bool must_restart = admission.needs_restart || ::access(restart.c_str(), F_OK) == 0;
  Reply reply{.changes = plan.changes,
              .warnings = plan.warnings,
              .valid_until = static_cast<std::uint64_t>(plan.valid_until)};
  std::ranges::copy(admission.changes, std::back_inserter(reply.changes));
  std::ranges::copy(admission.warnings, std::back_inserter(reply.warnings));
  if (!request.trust_only)
    std::ranges::move(socket.needed_changes(must_restart), std::back_inserter(reply.changes));
  if (request.dry_run) return reply;

  // The list comes first, so that a daemon that starts meanwhile does not trust a CA without it.
  if (admission.needs_restart) write_pki_file({restart, "", 0600});
  if (admission.configuration != configuration)
    replace_configuration(path, admission.configuration);
  // Tells the next run that the daemon may still use the old files.
  const std::string marker = system.root + "/etc/pki/ha-xvm/reload-pending";
  if (!plan.files.empty()) write_pki_file({marker, "", 0600});
  for (const PkiFile& file : plan.files) write_pki_file(file);
  const bool must_reload = ::access(marker.c_str(), F_OK) == 0;
  if (must_restart) socket.read_configuration();
  if (request.trust_only) {
    socket.reload(must_reload);
  } else {
    socket.open(must_reload);
  }
  ::unlink(marker.c_str());
  // The first step of a change of CA leaves a closed socket alone, and its daemon too.
  if (!request.trust_only || socket.is_open()) ::unlink(restart.c_str());
  return reply;
}

// Waits for a run that was interrupted and is finishing its step.
std::string lock_node(Descriptor& lock) {
  constexpr const char* path = "/run/ha-xvm-certificates.lock";
  if (::geteuid() != 0) return "root privileges are required";
  lock = Descriptor(::open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!lock.valid()) return failed_status("open", path, errno).text;
  for (int tenths = 0; tenths < 600; ++tenths) {
    if (::flock(lock.get(), LOCK_EX | LOCK_NB) == 0) return {};
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
  return "another 'xvm certificates' is running; wait until it has finished";
}

}  // namespace

Reply answer_request(const NodeSystem& system, const Request& request) {
  try {
    if (request.action == "inspect") return inspect_node(system, request.node);
    if (request.action == "install") return install_on_node(system, request);
    if (request.action == "listen") return {.migration_port = system.listen_on_migration_port()};
    if (request.action == "test") return system.test_peers(request.node, request.peers);
    return {.error = "unsupported request; install the same version of ha-xvm on all nodes"};
  } catch (const std::runtime_error& fault) {
    return {.error = fault.what()};
  }
}

int serve_requests() {
  // A step is finished even if the administrator interrupts; the end of the input ends the process.
  for (const int signal : {SIGHUP, SIGINT, SIGTERM, SIGPIPE}) (void)std::signal(signal, SIG_IGN);
  Descriptor lock;
  Descriptor listener;
  const std::string refusal = lock_node(lock);
  const NodeSystem system{"",
                          local_daemon_access(),
                          [] { return std::time(nullptr); },
                          own_names_and_addresses,
                          test_peers,
                          [&listener] { return listen_on_migration_port(listener); }};
  LineReader input(STDIN_FILENO);
  while (const auto line = input.next(std::chrono::minutes(30))) {
    Request request;
    if (!parse_message(*line, request)) request = {};
    const Reply reply = refusal.empty() ? answer_request(system, request) : Reply{.error = refusal};
    const std::string text = fmt::format("\n{}{}\n", reply_mark, json::dump(reply));
    if (std::fputs(text.c_str(), stdout) < 0 || std::fflush(stdout) != 0) return 1;
  }
  return 0;
}

}  // namespace xvm::agent::certificates
