// All domains of one node's libvirt at one look: three calls, where asking for each of 500 guests
// takes 1500. What it says is what Hypervisor::observe() says of each. look_at_all() blocks as long
// as the daemon likes; the result is constant data.
//
//   const AllDomains all = look_at_all("qemu:///system", false);
//   if (all.is_known()) use(all.find({uuid, "web"}));
#pragma once

#include "agent/hypervisor/libvirt_connection.hpp"

#include <string>
#include <unordered_map>

namespace xvm::agent {

// What libvirt's state and reason numbers mean in our words.
//
//   read_state(VIR_DOMAIN_PAUSED, VIR_DOMAIN_PAUSED_IOERROR, false).pause == PauseReason::io_error

// `shut_off_with_id`: libxl keeps a preserved crashed domain as "shut off (crashed)" that still has
// an id: it occupies its memory and its name, so it is active.
// The result says nothing of `defined`. Numbers that this libvirt does not know are unknown.
Observation read_state(int state, int reason, bool shut_off_with_id);

// One look at one domain over a connection that is open: look up, state, is it persistent. Blocks
// as long as the daemon likes.
//
//   Look now = look(connection, key, false);
//   if (now.seen.activity == Activity::unknown) log(now.error.text());
struct Look {
  Observation seen;
  LibvirtError error;  // with Activity::unknown
};

Look look(virConnectPtr connection, const DomainKey& key, bool is_xen);

class AllDomains {
 public:
  AllDomains() = default;  // nobody told

  bool is_known() const { return is_known_; }
  // By UUID, else by name. One that is not there is neither active nor defined.
  Observation find(const DomainKey& key) const;

 private:
  friend AllDomains look_at_all(const std::string& uri, bool is_peer);

  bool is_known_ = false;
  std::unordered_map<std::string, Observation> by_uuid_;
  std::unordered_map<std::string, std::string> uuid_of_name_;
};

// Not known also where the driver does not tell of all at once: ask for each then.
AllDomains look_at_all(const std::string& uri, bool is_peer);

}  // namespace xvm::agent
