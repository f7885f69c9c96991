// What the agent writes into the cluster about a guest: what troubles it, and its utilization.
#pragma once

#include "agent/guest/control/method_call.hpp"
#include "agent/pacemaker/client.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace xvm::agent::pacemaker {

// Pacemaker says "Started" of a guest that is paused by an I/O error. What is not simply well
// stands in a node attribute as well, xvm-RESOURCE, where crm_mon -A, pcs, Hawk and exporters show
// it. It is transient: the cluster forgets it when the node leaves. Each write makes the cluster
// think again, so it is written only when it changes; the state folder remembers what was.
// guest_trouble is pure; show_attribute blocks until its bound.
//
//   if (auto t = guest_trouble(result, Method::probe)) show_attribute(folder, "web", *t, order);

// What a guest takes of its node, written into the resource's utilization attributes: cpu and
// hv_memory (MiB), the names that VirtualDomain uses. Only on request, and by a start alone: each
// write makes the cluster think again, and a value that fits no node keeps the guest from running.
//
//   Utilization u = utilization_of(definition_xml);
//   write_utilization("vm1", u, crm);          // a line for the log when it could not be done
struct Utilization {
  std::uint64_t cpus = 0;  // 0: not known, nothing is written
  std::uint64_t memory_mib = 0;
  friend bool operator==(const Utilization&, const Utilization&) = default;
};

Utilization utilization_of(std::string_view definition_xml);

std::string write_utilization(const std::string& resource, const Utilization& utilization,
                              const CrmClient& crm);

// What a method found of the guest on this node, in a few words; empty: it is well or is not here.
// None: the method failed. Pacemaker shows that itself, and what stood there before stays.
std::optional<std::string> guest_trouble(const CallResult& result, Method method);

struct AttributeOrder {
  bool anew = false;  // the cluster may have forgotten what it was told
  std::uint32_t bound_ms = 2'000;
  std::string program = attrd_updater;
};

// Returns a line for the log when it could not be done; it is then tried again after a minute.
std::string show_attribute(const LocalFolder& folder, const std::string& resource,
                           const std::string& trouble, const AttributeOrder& order);

}  // namespace xvm::agent::pacemaker
