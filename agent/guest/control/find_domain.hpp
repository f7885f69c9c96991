// Which domain a method is about. DOMAIN is a name, a UUID or a file; a method needs the UUID.
// model/identity/naming.hpp decides, from this node's notes, the claim, stored definitions and the
// hypervisors. Main thread; waits at most a few seconds for each, and less when the time is short.
//
//   const FoundDomain found = find_domain(prepared, make, time, Method::start);
//   if (found.key.uuid.empty()) refuse(found.why);
#pragma once

#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/control/stored_guests.hpp"
#include "agent/guest/driver/production_jobs.hpp"

#include <optional>
#include <string>

namespace xvm::agent {

// Whom a definition file defines. DOMAIN may name a file instead of a guest. Any thread; waits at
// most 5 s, and less when the time is short: the file may lie on ADMIN, whose server may be silent.
//
//   std::string why;
//   DomainKey key = key_from_file("/global/xvm/web.xml", CallTime(), why);  // no uuid: see why
//
// libvirt makes a UUID for a definition without one, another on each node. The agent makes it from
// the definition, so that all nodes mean the same guest.
struct DefinitionFile {
  std::string text{};
  DomainKey key{};      // uuid empty: the definition has none
  std::string error{};  // one line; then there is no key
};
// With ADMIN's folder of the resource: also the copy there of a file that this node does not have.
DefinitionFile read_definition_file(const std::string& path, const CallTime& time,
                                    const std::optional<AdminFolder>& admin = std::nullopt);

// /etc/libvirt/qemu/web.xml is libvirt's own copy, on the one node that defines web: where there is
// none the guest of that name is meant, whoever defines it. Any other DOMAIN is returned as it is.
DomainRef without_libvirts_file(const DomainRef& domain);

DomainKey key_from_file(const std::string& path, const CallTime& time, std::string& why);

struct FoundDomain {
  DomainKey key;        // uuid empty: `why` says why; a name alone is that of more than one
  std::string why;      // one line
  bool absent = false;  // no key, but the hypervisor answered: no domain here has that name
  // No key, and somebody who may know it gave no answer: what a start would fail of for that.
  Reason silence = Reason::none;
  ClaimedGuest claimed{};  // may be another guest; not read where this node's notes were enough
  StoredGuest stored{};    // of this guest, if any
  bool fits = true;        // false: DOMAIN names another than the guest that is in service
};

// Whether the newest claim in these notes gives the guest to this node.
bool holds_here(const Prepared& prepared, const records::LocalState& known);

// Makes this node's state folder once the domain is known, and nothing before. Without `options`
// every node counts as a member.
FoundDomain find_domain(const Prepared& prepared, const Hypervisors::Make& make,
                        const CallTime& time = CallTime(), Method method = Method::start,
                        const Options* options = nullptr);

}  // namespace xvm::agent
