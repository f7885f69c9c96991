#include "agent/command/lifecycle/guest_inventory.hpp"

#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/stand_in_name.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/system/process/background_call.hpp"

#include <array>
#include <span>

namespace xvm::agent {
namespace {

constexpr std::chrono::seconds inventory_timeout{20};

std::vector<DomainKey> list_domains(const InventoryOrder& order, bool is_peer,
                                    NodeInventory& node) {
  silence_libvirt();
  const LibvirtConnection::Opened opened = LibvirtConnection({node.uri}).open();
  virDomainPtr* domains = nullptr;
  const int count = opened.lease ? virConnectListAllDomains(opened.lease.get(), &domains, 0) : -1;
  if (count < 0) {
    node.trouble = without_numbers((opened.lease ? take_error() : opened.error).text());
    return {};
  }
  const std::unique_ptr<virDomainPtr, FreeWith<std::free>> list(domains);
  std::vector<DomainKey> keys;
  for (virDomainPtr one : std::span(domains, static_cast<std::size_t>(count))) {
    const DomainHandle domain(one);
    std::array<char, VIR_UUID_STRING_BUFLEN> uuid{};
    if (virDomainGetUUIDString(one, uuid.data()) == 0 && !is_stand_in(virDomainGetName(one))) {
      keys.push_back({uuid.data(), virDomainGetName(one)});
    }
  }
  for (const std::string& path : order.paths) {
    if (file_there(opened.lease.get(), path, !is_peer) == There::no) {
      node.missing_paths.push_back(path);
    }
  }
  return keys;
}

std::vector<DomainKey> resolve_names(Hypervisor& hypervisor, const InventoryOrder& order,
                                     NodeInventory& node) {
  std::vector<DomainKey> keys;
  for (const std::string& name : order.names) {
    const Resolved found = hypervisor.resolve(name);
    if (found.outcome == CallOutcome::ok) keys.push_back(found.key);
    if (found.outcome == CallOutcome::unknown) node.trouble = found.detail;
  }
  return keys;
}

NodeInventory inventory_of(const std::string& uri, bool is_peer, const InventoryOrder& order) {
  NodeInventory node{.uri = uri};
  const auto hypervisor = make_hypervisor(uri, is_peer);
  for (const DomainKey& key : is_toolstack(uri) ? resolve_names(*hypervisor, order, node)
                                                : list_domains(order, is_peer, node)) {
    const bool is_domain_zero = key.uuid.find_first_not_of("0-") == std::string::npos;
    if (is_domain_zero || key.name == "Domain-0") continue;
    ListedGuest guest{.key = key, .seen = hypervisor->observe(key).seen};
    if (classify(guest.seen) == Seen::absent) continue;
    const PolicyAnswer policy = hypervisor->inspect_policy(key);
    guest.autostarts = policy.autostart;
    guest.has_managed_save = policy.managed_save;
    guest.definition = hypervisor->dump_definition(key).definition;
    if (policy.outcome != CallOutcome::ok || guest.definition.empty()) guest.seen = {};
    node.guests.push_back(std::move(guest));
  }
  return node;
}

}  // namespace

Inventory take_inventory(const InventoryOrder& order) {
  const auto until = std::chrono::steady_clock::now() + inventory_timeout;
  std::map<std::string, std::future<NodeInventory>> asked;
  for (const auto& entry : order.uris) {
    asked[entry.first] = in_background(
        [order, entry] { return inventory_of(entry.second, entry.first != order.self, order); });
  }
  Inventory all;
  for (auto& [node, answer] : asked) {
    all[node] = answer_by(answer, until)
                    .value_or(NodeInventory{.uri = order.uris.at(node), .trouble = "timed out"});
  }
  return all;
}

std::string set_autostart(const std::string& uri, const DomainKey& key, bool is_on) {
  const auto set = [uri, key, is_on]() -> std::string {
    const LibvirtConnection::Opened opened = LibvirtConnection({uri}).open();
    if (!opened.lease) return opened.error.message;
    const DomainHandle domain(virDomainLookupByUUIDString(opened.lease.get(), key.uuid.c_str()));
    if (domain && virDomainSetAutostart(domain.get(), is_on ? 1 : 0) == 0) return {};
    return take_error().text();
  };
  return answer_within(inventory_timeout, set).value_or("timed out");
}

}  // namespace xvm::agent
