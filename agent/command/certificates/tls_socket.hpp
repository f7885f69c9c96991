// libvirt's TLS socket on this node: that of libvirtd, or of virtproxyd with modular daemons.
#pragma once

#include "agent/system/process/command_run.hpp"

#include <functional>
#include <string>
#include <vector>

namespace xvm::agent::certificates {

struct DaemonAccess {
  std::function<CommandRun(const CommandWords&)> run;  // systemctl and virt-admin
  // A guest whose migration, backup or dump a restart of libvirtd would cancel; empty if none.
  std::function<std::string()> busy_guest;
};

DaemonAccess local_daemon_access();

// Everything here throws std::runtime_error with a line for the administrator.
class TlsSocket {
 public:
  explicit TlsSocket(DaemonAccess access);

  const std::string& daemon() const { return daemon_; }

  std::string configuration_path() const { return "/etc/libvirt/" + daemon_ + ".conf"; }
  bool is_open() const { return is_active(socket_) || is_masked(); }

  // What open() and read_configuration() would change; empty if nothing.
  std::vector<std::string> needed_changes(bool has_new_configuration = false) const;

  // Restarts a daemon that accepts connections with its old configuration.
  void read_configuration() const;

  // Enables and starts the socket, and makes a running daemon read its certificates.
  // `must_reload`: they have changed, so restart the daemon if it cannot reload them.
  void open(bool must_reload) const;

  // The second part of open() alone.
  void reload(bool must_reload) const;

 private:
  std::string property(const std::string& unit, const std::string& name) const;
  bool is_active(const std::string& unit) const;
  bool is_masked() const;
  bool is_enabled() const;
  void systemctl(CommandWords words) const;
  void restart() const;

  DaemonAccess access_;
  std::string daemon_;
  std::string socket_;
  std::string service_;
};

}  // namespace xvm::agent::certificates
