#include "agent/cluster/locks/ceph_sessions.hpp"

#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/rbd_image.hpp"
#include "agent/pacemaker/cib_values.hpp"

#include <fmt/format.h>
#include <gnutls/gnutls.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <unistd.h>
#include <pugixml.hpp>

#include <algorithm>
#include <array>

namespace xvm::agent {
namespace {

constexpr const char* ceph_program = "/usr/bin/ceph";
constexpr const char* rbd_program = "/usr/bin/rbd";

std::string key_in_base64(const std::string& address) {
  const LibvirtConnection::Opened own = LibvirtConnection({default_uri()}).open();
  CephKey key = own.lease ? ceph_key_for(own.lease.get(), address) : CephKey{};
  if (key.format == "base64" || key.value.empty()) return key.value;
  const gnutls_datum_t raw{reinterpret_cast<unsigned char*>(key.value.data()),
                           static_cast<unsigned>(key.value.size())};
  gnutls_datum_t encoded{};
  if (gnutls_base64_encode2(&raw, &encoded) < 0) return {};
  std::string text(reinterpret_cast<char*>(encoded.data), encoded.size);
  gnutls_free(encoded.data);
  return text;
}

// The key never lies on a disk, or in the list of processes.
CommandRun run_ceph_command(const char* program, const std::string& address,
                            const std::vector<std::string>& command, const std::string& input) {
  const std::string key = key_in_base64(address);
  const Descriptor key_file = text_as_input(key);
  const Descriptor commands = text_as_input(input);
  std::vector<std::string> words = ceph_options_for(address);
  if (!key.empty())
    words.push_back(fmt::format("--keyfile=/proc/{}/fd/{}", ::getpid(), key_file.get()));
  words.insert(words.end(), command.begin(), command.end());
  return run_command({.program = program,
                      .words = std::move(words),
                      .timeout_ms = session_timeout_ms,
                      .input = commands.get()});
}

// As Ceph writes them before the port.
std::set<std::string> addresses_of_this_host() {
  std::set<std::string> all;
  ifaddrs* list = nullptr;
  if (::getifaddrs(&list) != 0) return all;
  for (const ifaddrs* one = list; one != nullptr; one = one->ifa_next) {
    std::array<char, NI_MAXHOST> text{};
    if (one->ifa_addr == nullptr || ::getnameinfo(one->ifa_addr, sizeof(sockaddr_in6), text.data(),
                                                  text.size(), nullptr, 0, NI_NUMERICHOST) != 0)
      continue;
    all.insert(one->ifa_addr->sa_family == AF_INET6 ? fmt::format("[{}]", text.data())
                                                    : text.data());
  }
  ::freeifaddrs(list);
  return all;
}

// With a nonce of 0 it would block the whole host, also after its next boot.
bool is_one_process(const std::string& session) {
  return pacemaker::matches_pattern("^[][0-9a-f.:]+:[0-9]+/[1-9][0-9]*$", session);
}

// One process for all, which exits with 0 whatever has failed.
std::string block(const std::string& cluster, const std::set<std::string>& sessions, int for_s) {
  std::string commands;
  for (const std::string& one : sessions) {
    if (!is_one_process(one)) return one + " is no address of a process";
    commands += fmt::format("osd blocklist add {} {}\n", one, for_s);
  }
  const CommandRun run = run_ceph_command(ceph_program, cluster, {}, commands);
  const bool has_all = std::ranges::all_of(sessions, [&](const std::string& one) {
    return (run.output + run.errors).find(one + " until ") != std::string::npos;
  });
  return has_all ? "" : "ceph osd blocklist add: " + last_complaint_of(run);
}

}  // namespace

SessionAnswer own_ceph_sessions(const std::string& image_address) {
  const std::string image = rbd_image_name(image_address);
  const CommandRun run = run_ceph_command(rbd_program, image_address,
                                          {"status", "--format=xml", "--image=" + image}, "");
  if (!run.succeeded()) return {.trouble = "rbd status: " + last_complaint_of(run)};
  pugi::xml_document status;
  (void)status.load_string(run.output.c_str());
  const std::set<std::string> own = addresses_of_this_host();
  SessionAnswer answer;
  for (const pugi::xpath_node& found : status.select_nodes("//watcher/address")) {
    const std::string session = found.node().child_value();
    if (is_one_process(session) && own.contains(session.substr(0, session.rfind(':'))))
      answer.sessions.insert(session);
  }
  if (answer.sessions.empty())
    answer.trouble = image + " has no watcher with an address of this host";
  return answer;
}

// For as long as Ceph does it by itself.
std::string release_ceph_sessions(const std::string& cluster,
                                  const std::set<std::string>& sessions) {
  return block(cluster, sessions, 3'600);
}

std::string rehearse_ceph_release(const std::string& cluster) {
  return block(cluster, {"192.0.2.1:0/1"}, 1);
}

std::string lack_for_ceph_release(const std::string& cluster) {
  if (::access(ceph_program, X_OK) != 0 || ::access(rbd_program, X_OK) != 0)
    return "install the package ceph-common";
  return needs_ceph_key(cluster) && key_in_base64(cluster).empty()
             ? "libvirt does not tell the guests' key: define its secret here, and not as private"
             : "";
}

}  // namespace xvm::agent
