// What is found out before a method begins: the resource, its nodes, its domain and where that is
// defined.
#pragma once

#include "agent/config/config.hpp"
#include "agent/control/method_limits.hpp"
#include "agent/control/options.hpp"
#include "agent/control/stored_guests.hpp"
#include "agent/driver/driver.hpp"
#include "agent/driver/method_recorder.hpp"
#include "agent/driver/production_jobs.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/store/admin_folder.hpp"
#include "agent/store/local_folder.hpp"
#include "model/records/claim_record.hpp"
#include "model/vocabulary/claim.hpp"
#include "model/vocabulary/method.hpp"

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// --- resource setup ------------------------------------------------------------------------------

// From options to a Resource: the configuration is read and checked, the node is found in the node
// list. Everything that is wrong is one clear line, and
// nothing was changed. A stop and a probe go on without what is wrong. Main
// thread; waits for the hypervisor, ADMIN and the cluster at most a few seconds each, and less when
// the method's time is short.

// The nodes that the newest claim names. One that has left the node list since (a host was retired,
// renamed, or is left out by mistake) must be in it for one method more: what the claim says of it
// is still to be proven (R3), and a claim with a name that nobody knows cannot be read. Main
// thread; waits for ADMIN at most 5 s, and less when the time is short.
//
//   const ClaimedNodes claimed = claimed_nodes(admin, local, Method::start, time);
//   const NodeSet retired = add_claimed(nodes, claimed, self);
struct ClaimedNodes {
  std::vector<std::string> names;
  std::vector<std::string> to_prove;  // of these: inactive before the guest starts elsewhere
  // This node knows of a newer claim: records were lost, and what they said of others with them.
  bool is_behind = false;
};

ClaimedNodes nodes_in(const records::NamedClaim& claim);

// A stop and a probe must not wait for ADMIN (R1): they go by what this node has read last.
ClaimedNodes claimed_nodes(const AdminFolder& admin, const LocalFolder& local, Method method,
                           const CallTime& time);

// Gives the claimed nodes their places in the list, behind the others; in a full one they take the
// place of the last that is not `self`. Returns those that the list did not have.
NodeSet add_claimed(std::vector<std::string>& nodes, const ClaimedNodes& claimed, NodeId self);

// The same for nodes that joined the cluster later. Each once, while there is room. An empty list
// stays so: the cluster is asked for all of them.
void add_joined(std::vector<std::string>& nodes, const std::vector<std::string>& joined);

// The names that records have for these nodes: a claim may spell one otherwise than the node list
// does now (short, with its domain, in other letters).
std::vector<std::string> names_in_records(const std::vector<std::string>& nodes,
                                          const ClaimedNodes& claimed);

// What a stop and a probe go by where the configuration is wrong. They find out what is here and
// never fail for a typing mistake: a stop that fails costs the node with all that runs there. A
// start brings a guest under these settings, so it is refused instead. Main thread; local files
// only.
//
//   if (finds_out(method)) config = settings_to_look(parsed, LocalFolder(base, resource), notes);
//   ... no domain is known: never_began_here(folder) || proves_no_emulators(...)

// Nothing is ever read there: a stop that cannot name ADMIN goes by what is here (R1).
inline constexpr auto no_admin = "/admin-is-not-configured";

// The methods that find out what is here.
constexpr bool finds_out(Method method) {
  return method == Method::stop || method == Method::probe;
}

// What is right of the configuration; for the rest what the last method here had, or the default.
// Without a domain nobody knows which is meant. `notes`: lines for the log.
Config settings_to_look(ParseResult parsed, const LocalFolder& folder,
                        std::vector<std::string>& notes);

// Whether a hypervisor of this host can be meant: a KVM host has no xen:///system.
bool suits_this_host(const std::string& uri);

// A folder of this node that can be written to, for notes: the configured one, the usual one, or
// one in memory. Empty: there is none.
std::string usable_state_folder(const std::string& configured, const std::string& resource,
                                std::vector<std::string>& notes);

// Why the state folder could not be made or written in; empty when it can.
std::string fault_of_state_folder(const std::string& base, const std::string& resource);

// No start of this resource was ever begun on this node: it notes the guest before it claims it.
// Should the guest run here all the same, every start elsewhere finds it: without a claim each node
// must prove that it has no copy (R3).
bool never_began_here(const LocalFolder& folder);

struct Prepared {
  std::shared_ptr<Resource> resource;
  std::optional<records::NodeNames> names;
  std::shared_ptr<NodeState> state;
  std::vector<std::string> errors;
  std::vector<std::string> notes{};  // for the log: what is wrong and did not matter
  std::string definition{};          // of the guest, as find_domain() found it stored
};

// `goes_on`: in spite of wrong settings, as a stop and a probe must.
Prepared prepare_resource(const Options& options, const CallTime& time = CallTime(),
                          bool goes_on = false);

// --- find domain ---------------------------------------------------------------------------------

// Which domain a method is about. DOMAIN is a name, a UUID or a file; a method needs the UUID.
// model/identity/naming.hpp decides, from this node's notes, the claim, stored definitions and the
// hypervisors. Main thread; waits at most a few seconds for each, and less when the time is short.
//
//   const FoundDomain found = find_domain(prepared, make, time, Method::start);
//   if (found.key.uuid.empty()) refuse(found.why);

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
