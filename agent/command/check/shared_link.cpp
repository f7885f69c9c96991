#include "agent/command/check/shared_link.hpp"

#include "agent/hypervisor/node_probe.hpp"

#include <netdb.h>

#include <algorithm>
#include <array>
#include <set>

namespace xvm::agent {
namespace {

std::set<std::string> addresses_of_all(const std::set<std::string>& hosts) {
  std::set<std::string> addresses;
  for (const std::string& host : hosts) {
    addrinfo* list = nullptr;
    if (::getaddrinfo(host.c_str(), nullptr, nullptr, &list) != 0) continue;
    for (const addrinfo* one = list; one != nullptr; one = one->ai_next) {
      std::array<char, NI_MAXHOST> text{};
      if (::getnameinfo(one->ai_addr, one->ai_addrlen, text.data(), text.size(), nullptr, 0,
                        NI_NUMERICHOST) == 0)
        addresses.emplace(text.data());
    }
    ::freeaddrinfo(list);
  }
  return addresses;
}

}  // namespace

std::vector<CheckFinding> review_shared_link(const std::vector<std::string>& link,
                                             const std::vector<InquiredGuest>& guests) {
  std::set<std::string> targets;
  for (const InquiredGuest& guest : guests) {
    const Config& config = guest.config;
    if (config.failover == FailoverType::normal || config.migration.bandwidth_mib_s != 0) continue;
    // Without migrate_uri, libvirt sends to the target's host name.
    for (const NodeAccess& node : guest.nodes) {
      if (node.is_self || node.uri.empty()) continue;
      targets.insert(config.migrate_uri.empty()
                         ? node.name
                         : host_of_uri(uri_for_node(config.migrate_uri, node.name)));
    }
  }
  if (link.empty() || targets.empty()) return {};
  const std::set<std::string> of_corosync = addresses_of_all({link.begin(), link.end()});
  const auto is_shared = [&](const std::string& one) { return of_corosync.contains(one); };
  if (std::ranges::none_of(addresses_of_all(targets), is_shared)) return {};
  return {{Severity::note, "", "",
           "migrations share Corosync's only link, and one that fills it can get a healthy node "
           "fenced: add a second link, or set migrate_uri or migrate_bandwidth"}};
}

}  // namespace xvm::agent
