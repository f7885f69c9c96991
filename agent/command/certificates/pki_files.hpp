// The certificates and keys of one node below /etc/pki: what must change, and writing it.
// Everything here throws std::runtime_error with a line for the administrator.
#pragma once

#include "agent/command/certificates/node_protocol.hpp"
#include "agent/command/certificates/x509.hpp"

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

namespace xvm::agent::certificates {

inline constexpr std::time_t renewal_period_s = 90 * day_s;

struct KeyPairFiles {
  std::string certificate;
  std::string key;
  bool is_server;
};

// The files that belong to one CA.
struct PkiLayout {
  std::string service;  // libvirt or QEMU
  std::string trusted;
  std::string stored_ca;
  std::vector<KeyPairFiles> pairs;
  std::optional<uid_t> key_owner{};  // if not root
};

// `root` is empty except in tests.
PkiLayout libvirt_layout(const std::string& root);
// Follows qemu.conf. None on a node without QEMU.
std::optional<PkiLayout> qemu_layout(const std::string& root);

// Of the client certificate for libvirt, or of the one that `node` will get. As libvirt spells it.
std::string client_subject(const std::string& root, const std::string& node);

// While this file exists, libvirt's daemon may run with an older tls_allowed_dn_list.
inline constexpr const char* restart_marker = "/etc/pki/ha-xvm/restart-pending";

// Empty if the file does not exist.
std::string read_pki_file(const std::string& path);

FoundAuthority find_authority(const PkiLayout& layout);

struct PkiFile {
  std::string path;
  std::string content;
  mode_t mode;
  std::optional<uid_t> owner{};
  bool keeps_backup = false;
};

struct PkiPlan {
  std::vector<PkiFile> files{};  // in the order of writing
  std::vector<std::string> changes{};
  std::vector<std::string> warnings{};
  std::time_t valid_until = 0;
};

// `hosts`: the node's names and addresses. Changes nothing.
PkiPlan plan_pki_files(const PkiLayout& layout, const Authority& authority, const Request& request,
                       const std::vector<std::string>& hosts, std::time_t now);

// Atomically; creates the directories.
void write_pki_file(const PkiFile& file);

}  // namespace xvm::agent::certificates
