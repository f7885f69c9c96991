// From options to a Resource: the configuration is read and checked, the node is found in the node
// list. Everything that is wrong is one clear line, and
// nothing was changed. A stop and a probe go on without what is wrong. Main
// thread; waits for the hypervisor, ADMIN and the cluster at most a few seconds each, and less when
// the method's time is short.
#pragma once

#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/control/options.hpp"
#include "agent/guest/driver/job.hpp"
#include "agent/guest/driver/node_state.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/guest/store/local_folder.hpp"
#include "agent/system/config/config.hpp"
#include "agent/system/config/config_file.hpp"
#include "model/records/claim_record.hpp"
#include "model/trace/trace.hpp"
#include "model/vocabulary/claim.hpp"
#include "model/vocabulary/method.hpp"

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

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
  std::uint64_t booted_ms = 0;       // of the emulator that ran here when the method began
  std::shared_ptr<std::atomic<std::uint64_t>> waited_ms =
      std::make_shared<std::atomic<std::uint64_t>>();  // see Tools
};

// `goes_on`: in spite of wrong settings, as a stop and a probe must.
Prepared prepare_resource(const Options& options, const CallTime& time = CallTime(),
                          bool goes_on = false);

// For commands that change nothing: they also work where the state directory has become read-only.
Prepared prepare_for_reading(const Options& options, const CallTime& time = CallTime());

}  // namespace xvm::agent
