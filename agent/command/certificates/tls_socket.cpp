#include "agent/command/certificates/tls_socket.hpp"

#include "agent/system/process/background_call.hpp"

#include <fmt/format.h>
#include <libvirt/libvirt.h>
#include <libvirt/virterror.h>

#include <cstdlib>
#include <stdexcept>

namespace xvm::agent::certificates {
namespace {

std::string first_guest_with_job() {
  virSetErrorFunc(nullptr, [](void*, virErrorPtr) {});
  virConnectPtr connection = virConnectOpenReadOnly("remote+unix:///");
  if (connection == nullptr) return {};
  virDomainPtr* domains = nullptr;
  const int count = virConnectListAllDomains(connection, &domains, VIR_CONNECT_LIST_DOMAINS_ACTIVE);
  std::string busy;
  for (int i = 0; i < count; ++i) {
    virDomainJobInfo job{};
    const bool is_unknown = virDomainGetJobInfo(domains[i], &job) != 0;
    // libvirt refuses to report on an incoming migration.
    int state = 0;
    int reason = 0;
    const bool is_arriving = is_unknown && virDomainGetState(domains[i], &state, &reason, 0) == 0 &&
                             state == VIR_DOMAIN_PAUSED && reason == VIR_DOMAIN_PAUSED_MIGRATION;
    if (is_arriving || job.type != VIR_DOMAIN_JOB_NONE) busy = virDomainGetName(domains[i]);
    virDomainFree(domains[i]);
  }
  std::free(static_cast<void*>(domains));
  virConnectClose(connection);
  return busy;
}

std::string failure_of_daemon_command(const CommandRun& run) {
  return run.errors.empty() ? run.note : run.errors.substr(0, run.errors.find('\n'));
}

}  // namespace

DaemonAccess local_daemon_access() {
  const auto run = [](const CommandWords& words) {
    return run_command({.program = "/usr/bin/env", .words = words, .timeout_ms = 120'000});
  };
  const auto busy_guest = [] {
    const auto busy = answer_within(std::chrono::seconds(60), first_guest_with_job);
    if (!busy)
      throw std::runtime_error("libvirtd does not respond; see 'systemctl status libvirtd'");
    return *busy;
  };
  return {run, busy_guest};
}

TlsSocket::TlsSocket(DaemonAccess access) : access_(std::move(access)) {
  const auto is_used = [this](const std::string& name) {
    return is_active(name + ".socket") || is_active(name + ".service");
  };
  const bool is_modular =
      !is_used("libvirtd") && (is_used("virtqemud") || is_used("virtxend") ||
                               property("libvirtd.service", "LoadState") == "not-found");
  daemon_ = is_modular ? "virtproxyd" : "libvirtd";
  socket_ = daemon_ + "-tls.socket";
  service_ = daemon_ + ".service";
  if (property(socket_, "LoadState") == "not-found") {
    throw std::runtime_error(fmt::format("systemd has no {}; install {}", socket_, daemon_));
  }
}

std::vector<std::string> TlsSocket::needed_changes(bool has_new_configuration) const {
  std::vector<std::string> changes;
  if (!is_masked() && !(is_active(socket_) && is_enabled())) changes.push_back("enable " + socket_);
  if (is_active(service_) && (has_new_configuration || !is_open()))
    changes.push_back(fmt::format("restart {} (guests keep running)", daemon_));
  return changes;
}

void TlsSocket::read_configuration() const {
  if (is_active(service_) && is_open()) restart();
}

void TlsSocket::open(bool must_reload) const {
  // Masked sockets mean that the daemon opens its ports itself (--listen).
  if (is_masked()) return reload(must_reload);
  if (!is_enabled()) systemctl({"enable", socket_});
  if (is_active(socket_) && property(service_, "ActiveState") != "failed") {
    return reload(must_reload);
  }
  restart();
}

void TlsSocket::reload(bool must_reload) const {
  if (!is_active(service_) || !is_open()) return;
  const CommandRun run =
      access_.run({"virt-admin", "-c", daemon_ + ":///system", "server-update-tls", daemon_});
  if (!run.succeeded() && must_reload) restart();
}

// systemd starts a socket only while its service is stopped. With both jobs queued it does so
// between the stop and the start, and the daemon comes back even if this process is killed.
void TlsSocket::restart() const {
  if (is_active(service_)) {
    if (const std::string guest = access_.busy_guest(); !guest.empty()) {
      throw std::runtime_error(
          fmt::format("{} must restart, which would cancel the migration or backup of guest {}; "
                      "repeat the command when that has finished",
                      daemon_, guest));
    }
  }
  // An expired certificate makes the daemon fail until it reaches its start limit.
  access_.run({"systemctl", "reset-failed", daemon_ + "*"});
  if (is_open()) return systemctl({"restart", service_});
  // The daemon may be back before the second job is queued.
  for (int attempt = 0; attempt < 2; ++attempt) {
    if (access_.run({"systemctl", "restart", service_, socket_}).succeeded()) return;
  }
  systemctl({"restart", service_, socket_});
}

std::string TlsSocket::property(const std::string& unit, const std::string& name) const {
  const CommandRun run = access_.run({"systemctl", "show", "--value", "--property", name, unit});
  if (!run.succeeded()) {
    throw std::runtime_error("cannot query systemd: " + failure_of_daemon_command(run));
  }
  return run.output.substr(0, run.output.find('\n'));
}

bool TlsSocket::is_active(const std::string& unit) const {
  return property(unit, "ActiveState") == "active";
}

bool TlsSocket::is_masked() const { return property(socket_, "LoadState") == "masked"; }

bool TlsSocket::is_enabled() const { return property(socket_, "UnitFileState") == "enabled"; }

void TlsSocket::systemctl(CommandWords words) const {
  words.insert(words.begin(), "systemctl");
  if (const CommandRun run = access_.run(words); !run.succeeded()) {
    throw std::runtime_error(fmt::format("'{}' failed: {}; see 'journalctl -u {}'",
                                         shell_text(words), failure_of_daemon_command(run),
                                         daemon_));
  }
}

}  // namespace xvm::agent::certificates
