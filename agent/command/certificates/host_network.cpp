#include "agent/command/certificates/host_network.hpp"

#include "agent/guest/control/cluster.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/system/config/node_names.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>
#include <ifaddrs.h>
#include <libvirt/libvirt.h>
#include <libvirt/virterror.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <memory>

namespace xvm::agent::certificates {
namespace {

using AddressList = std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)>;

constexpr std::chrono::seconds lookup_timeout{10};
constexpr int connect_timeout_ms = 5'000;
constexpr const char* firewalld_advice =
    "With firewalld, run there: firewall-cmd --permanent --add-port=16514/tcp "
    "--add-port=49152-49215/tcp && firewall-cmd --reload";

AddressList look_up_host(const std::string& host, std::uint16_t port, int flags = 0) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = flags;
  addrinfo* list = nullptr;
  if (::getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &list) != 0) list = nullptr;
  return {list, ::freeaddrinfo};
}

std::string text_of_address(const sockaddr* address, int flags = NI_NUMERICHOST) {
  std::array<char, NI_MAXHOST> text{};
  const socklen_t size = address->sa_family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
  if (::getnameinfo(address, size, text.data(), text.size(), nullptr, 0, flags) != 0) return {};
  return text.data();
}

// Without loopback, link-local addresses and libvirt's NAT bridges.
std::vector<std::string> interface_addresses() {
  std::vector<std::string> found;
  ifaddrs* list = nullptr;
  if (::getifaddrs(&list) != 0) return found;
  for (const ifaddrs* at = list; at != nullptr; at = at->ifa_next) {
    const int family = at->ifa_addr == nullptr ? AF_UNSPEC : at->ifa_addr->sa_family;
    if ((family != AF_INET && family != AF_INET6) || (at->ifa_flags & IFF_LOOPBACK) != 0) continue;
    std::string address = text_of_address(at->ifa_addr);
    if (std::string_view(at->ifa_name).starts_with("virbr") || address.starts_with("fe80:") ||
        address.starts_with("169.254.")) {
      continue;
    }
    found.push_back(std::move(address));
  }
  ::freeifaddrs(list);
  return found;
}

bool is_own_address(const std::string& address) {
  return address.starts_with("127.") || address == "::1" ||
         std::ranges::count(interface_addresses(), address) > 0;
}

// Returns an errno.
int connect_to_address(const addrinfo& address) {
  const Descriptor socket(
      ::socket(address.ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!socket.valid()) return errno;
  if (::connect(socket.get(), address.ai_addr, address.ai_addrlen) == 0) return 0;
  if (errno != EINPROGRESS) return errno;
  pollfd waiting{socket.get(), POLLOUT, 0};
  if (::poll(&waiting, 1, connect_timeout_ms) <= 0) return ETIMEDOUT;
  int error = 0;
  socklen_t size = sizeof error;
  return ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size) == 0 ? error : errno;
}

// Returns libvirt's error. The remote driver asks the daemon for its hypervisor, QEMU or Xen.
std::string connect_over_tls(const std::string& host) {
  const bool is_ipv6 = host.find(':') != std::string::npos;
  const std::string uri = fmt::format("remote+tls://{}/", is_ipv6 ? "[" + host + "]" : host);
  virConnectPtr connection = virConnectOpen(uri.c_str());
  if (connection == nullptr) return virGetLastErrorMessage();
  virConnectClose(connection);
  return {};
}

struct PeerResult {
  std::string failure{};
  std::string warning{};
};

PeerResult test_one_peer(const std::string& self, const Peer& peer) {
  const PortTest port = test_port(peer.name, libvirt_tls_port);
  const bool is_open = port.end == PortTest::End::connected;
  const std::string error = is_open ? connect_over_tls(peer.name) : "";
  if (!is_open || !error.empty()) return {.failure = explain_connection(self, peer, port, error)};
  if (peer.migration_port == 0 || peer.name == self) return {};
  const PortTest migration = test_port(peer.name, peer.migration_port);
  if (migration.end == PortTest::End::connected) return {};
  return {.warning =
              fmt::format("cannot connect to port {} of {} ({}); live migration needs TCP "
                          "ports 49152-49215 open in the firewall. {}",
                          peer.migration_port, peer.name, migration.reason, firewalld_advice)};
}

}  // namespace

bool is_host_word(const std::string& word) {
  const auto is_allowed = [](unsigned char c) {
    return (c < 128 && std::isalnum(c) != 0) || c == '.' || c == '-' || c == '_' || c == ':';
  };
  return !word.empty() && word.size() < 254 && word[0] != '-' && word[0] != '.' &&
         std::ranges::all_of(word, is_allowed);
}

std::vector<std::string> own_names_and_addresses() {
  std::vector<std::future<std::string>> lookups;
  lookups.push_back(in_background([]() -> std::string {
    const AddressList own = look_up_host(host_name(), 0, AI_CANONNAME);
    return own && own->ai_canonname != nullptr ? own->ai_canonname : "";
  }));
  const std::vector<std::string> addresses = interface_addresses();
  for (const std::string& address : addresses) {
    lookups.push_back(in_background([address] {
      const AddressList parsed = look_up_host(address, 0, AI_NUMERICHOST);
      return parsed ? text_of_address(parsed->ai_addr, NI_NAMEREQD) : "";
    }));
  }
  std::vector<std::string> all{host_name(), host_name().substr(0, host_name().find('.'))};
  const auto deadline = std::chrono::steady_clock::now() + lookup_timeout;
  for (auto& lookup : lookups) all.push_back(answer_by(lookup, deadline).value_or(""));
  all.insert(all.end(), addresses.begin(), addresses.end());
  return all;
}

bool is_this_host(const std::string& node) {
  if (same_node(node, host_name())) return true;
  static const std::string in_pacemaker = CrmClient{}.within(10'000).ask_node_name().output;
  if (in_pacemaker == node + "\n") return true;
  const auto has_own_address = [node] {
    const AddressList list = look_up_host(node, 0);
    if (!list) return false;
    // A peer's name may point to loopback by mistake.
    return std::ranges::count(interface_addresses(), text_of_address(list->ai_addr)) > 0;
  };
  return answer_within(lookup_timeout, has_own_address).value_or(false);
}

PortTest test_port(const std::string& host, std::uint16_t port) {
  PortTest test;
  const AddressList list = look_up_host(host, port);
  for (const addrinfo* at = list.get(); at != nullptr; at = at->ai_next) {
    const int error = connect_to_address(*at);
    test.address = text_of_address(at->ai_addr);
    test.is_local = is_own_address(test.address);
    test.reason = std::generic_category().message(error);
    test.end = error == ECONNREFUSED ? PortTest::End::refused : PortTest::End::unreachable;
    if (error != 0) continue;
    test.end = PortTest::End::connected;
    break;
  }
  return test;
}

std::string explain_connection(const std::string& from, const Peer& to, const PortTest& port,
                               const std::string& libvirt_error) {
  if (port.end == PortTest::End::unresolved) {
    return fmt::format("{} cannot resolve the name {}; add it to DNS or /etc/hosts", from, to.name);
  }
  if (port.is_local && from != to.name) {
    return fmt::format("{} resolves the name {} to its own address {}; correct DNS or /etc/hosts",
                       from, to.name, port.address);
  }
  if (port.end == PortTest::End::connected) {
    return fmt::format("{}; see libvirt's log on {}", libvirt_error, to.name);
  }
  if (port.end == PortTest::End::refused && !to.listens) {
    return fmt::format(
        "{} refuses connections to port {}: it is not set up yet, or a firewall "
        "rejects them",
        port.address, libvirt_tls_port);
  }
  return fmt::format("cannot connect to {} ({}); open TCP port {} in the firewall of {}. {}",
                     port.address, port.reason, libvirt_tls_port, to.name, firewalld_advice);
}

Reply test_peers(const std::string& self, const std::vector<Peer>& peers) {
  virInitialize();
  virSetErrorFunc(nullptr, [](void*, virErrorPtr) {});
  std::vector<std::future<PeerResult>> tests;
  for (const Peer& peer : peers) {
    tests.push_back(in_background([self, peer] { return test_one_peer(self, peer); }));
  }
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  Reply reply;
  for (auto& test : tests) {
    const PeerResult result =
        answer_by(test, deadline)
            .value_or(PeerResult{.failure = "libvirt did not respond within 60 s; see its log"});
    reply.failures.push_back(result.failure);
    if (!result.warning.empty()) reply.warnings.push_back(result.warning);
  }
  return reply;
}

std::uint16_t listen_on_migration_port(Descriptor& listener) {
  // libvirt takes ports from the lower end, and skips those in use.
  for (std::uint16_t port = 49215; port >= 49152; --port) {
    for (const char* any : {"::", "0.0.0.0"}) {
      const AddressList address = look_up_host(any, port, AI_NUMERICHOST);
      if (!address) continue;
      Descriptor socket(::socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
      const int off = 0;
      if (!socket.valid()) continue;
      (void)::setsockopt(socket.get(), IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off);
      if (::bind(socket.get(), address->ai_addr, address->ai_addrlen) != 0 ||
          ::listen(socket.get(), SOMAXCONN) != 0) {
        continue;
      }
      listener = std::move(socket);
      return port;
    }
  }
  return 0;
}

}  // namespace xvm::agent::certificates
