// For tests: a node with real files in a temporary directory, and a model of systemd.
#pragma once

#include "agent/command/certificates/cluster_setup.hpp"
#include "agent/command/certificates/node_service.hpp"
#include "agent/command/certificates/pki_files.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

namespace xvm::agent::certificates {

inline constexpr std::time_t test_epoch = 1'800'000'000;  // 2027-01-15

struct FakeSystemd {
  std::set<std::string> active{"libvirtd.socket", "libvirtd.service"};
  std::set<std::string> enabled{};
  std::set<std::string> masked{};
  std::set<std::string> failed{};
  bool has_virt_admin = true;
  std::string busy_guest{};
  std::vector<std::string> commands{};  // all but queries

  CommandRun run(const CommandWords& words) {
    CommandRun result;
    result.end = CommandEnd::exited;
    const std::string& unit = words.back();
    if (words[1] == "show") {
      result.output = property(unit, words[4]) + "\n";
      return result;
    }
    commands.push_back(shell_text(words));
    if (words[0] == "virt-admin" && !has_virt_admin) result.number = 127;
    if (words[1] == "enable") enabled.insert(unit);
    if (words[1] == "restart") active.insert(words.begin() + 2, words.end());
    return result;
  }

  std::string property(const std::string& unit, const std::string& name) const {
    if (name == "LoadState") return masked.contains(unit) ? "masked" : "loaded";
    if (name == "UnitFileState") return enabled.contains(unit) ? "enabled" : "disabled";
    if (failed.contains(unit)) return "failed";
    return active.contains(unit) ? "active" : "inactive";
  }

  DaemonAccess access() {
    return {[this](const CommandWords& words) { return run(words); },
            [this] { return busy_guest; }};
  }
};

struct FakeHost {
  explicit FakeHost(std::string node) : name(std::move(node)) {
    std::string pattern = testing::TempDir() + "xvm_certificates_XXXXXX";
    root = ::mkdtemp(pattern.data());
    put("/usr/sbin/libvirtd", "");
    put("/etc/libvirt/qemu.conf", "user = \"+" + std::to_string(::geteuid()) + "\"\n");
  }
  ~FakeHost() {
    std::error_code ignored;
    std::filesystem::remove_all(root, ignored);
  }
  FakeHost(const FakeHost&) = delete;
  FakeHost& operator=(const FakeHost&) = delete;

  void put(const std::string& path, const std::string& text) const {
    write_pki_file({root + path, text, 0644});
  }
  std::string get(const std::string& path) const { return read_pki_file(root + path); }

  std::map<std::string, std::string> pki() const {
    std::map<std::string, std::string> files;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(root)) {
      const std::string path = entry.path().string().substr(root.size());
      if (entry.is_regular_file() && path.starts_with("/etc/pki")) files[path] = get(path);
    }
    return files;
  }

  Certificate server() const { return read_certificates(get(server_certificate)).at(0); }
  bool trusts(const FakeHost& other) const { return is_issued_by(other.server(), get(ca_file)); }

  Reply answer(const Request& request) {
    if (!is_reachable) return {.error = "ssh failed"};
    const auto test = [this](const std::string&, const std::vector<Peer>& peers) {
      Reply reply;
      for (const Peer& peer : peers) reply.failures.push_back(failures[peer.name]);
      return reply;
    };
    return answer_request({root, systemd.access(), [this] { return clock; },
                           [this] { return addresses; }, test, [] { return std::uint16_t{0}; }},
                          request);
  }
  NodeLink link() {
    return {name, [this](const Request& request) { return answer(request); }};
  }

  static constexpr const char* ca_file = "/etc/pki/CA/cacert.pem";
  static constexpr const char* stored_ca = "/etc/pki/ha-xvm/libvirt-ca.pem";
  static constexpr const char* server_certificate = "/etc/pki/libvirt/servercert.pem";
  static constexpr const char* server_key = "/etc/pki/libvirt/private/serverkey.pem";

  std::string name;
  std::string root;
  FakeSystemd systemd;
  std::time_t clock = test_epoch;
  std::vector<std::string> addresses{"192.0.2.1"};
  std::map<std::string, std::string> failures;  // of connections, by peer
  bool is_reachable = true;
};

inline Request first_install(const std::string& node) {
  const auto authority = [] {
    const std::string ca = create_ca("test", test_epoch);
    return Authority{read_certificates(ca).at(0).pem, ca, true};
  };
  return {.action = "install", .node = node, .libvirt = authority(), .qemu = authority()};
}

}  // namespace xvm::agent::certificates
