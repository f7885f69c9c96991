// Where a live cluster deviates from the policy, in words for people: the
// cluster's options, the guest's meta attributes and the times of its operations, as Pacemaker
// itself finds them: set at the resource, at its group or template, in the defaults, or built in.
//
//   for (const Deviation& d : review_cib(xml, "web")) warn(d.text);
#pragma once

#include <cstdint>
#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

struct Deviation {
  bool is_grave = false;  // two copies, or a guest that nobody restarts
  std::string text{};     // one line: what is so, what is recommended, why
  bool is_blind = false;  // nothing was compared: no answer, or no such resource yet
  bool prevents_failover = false;
  std::string cure{};  // a command; may be empty
};

bool is_fencing_enabled(pugi::xml_node configuration);

// What concerns all guests, and what concerns one.
std::vector<Deviation> review_cluster(pugi::xml_node configuration);
std::vector<Deviation> review_guest(pugi::xml_node configuration, pugi::xml_node primitive);

// `xml` as cibadmin --query prints it. One that cannot be read, or has no such resource, is one
// deviation that says so.
std::vector<Deviation> review_cib(std::string_view xml, std::string_view resource);

// Asks this node's Pacemaker and Corosync for their configuration and holds it against the policy:
// for validate-all, which warns of what it finds and fails for none of it. Blocks for `bound_ms` at
// most.
//
//   for (const Deviation& d : review_live_cluster("web", 5'000)) if (!d.is_blind) warn(d.text);

// A cluster that does not answer is one deviation that says so.
std::vector<Deviation> review_live_cluster(
    const std::string& resource, std::uint32_t bound_ms,
    const std::string& corosync_conf = "/etc/corosync/corosync.conf");

}  // namespace xvm::agent::pacemaker
