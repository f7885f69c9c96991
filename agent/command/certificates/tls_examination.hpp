// Whom this node's TLS ports let in, and whether its QEMU can encrypt. Changes nothing, and tells
// nothing of files that the caller cannot read.
#pragma once

#include "agent/cluster/rehearsal/tls_facts.hpp"
#include "agent/command/certificates/tls_socket.hpp"

#include <ctime>
#include <string>

namespace xvm::agent::certificates {

// `root` is empty except in tests.
TlsFacts examine_tls(const std::string& root, const DaemonAccess& daemons, std::time_t now);

inline TlsFacts examine_own_tls() {
  return examine_tls("", local_daemon_access(), std::time(nullptr));
}

}  // namespace xvm::agent::certificates
