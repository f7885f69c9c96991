// What must be true before a guest is brought up: it is this resource's own, and no node outside
// the method's sight runs it. Main thread; each question is bounded.
//
//   const std::string why = fault_of_owner(options, prepared, time, log, passing);
#pragma once

#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/control/options.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/driver/log.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "model/records/record_text.hpp"
#include "model/vocabulary/method.hpp"

#include <functional>
#include <string>

namespace xvm::agent {

// One guest, one resource. Claims are kept for each resource, so two resources that name the same
// domain (a copied configuration) would each find it free and start it, on two nodes. The first
// start of a guest links ADMIN/.guests/UUID.1 with the resource's name; all others are refused.
// Blocks as long as ADMIN does (held_here_by: the local disk).
//
//   const std::string other = take_guest(admin, {.resource = "db-rs", .uuid = uuid}, is_gone,
//   note); if (!other.empty()) refuse("the guest belongs to " + other);
struct GuestOwner {
  std::string resource{};
  std::string uuid{};
  std::string nonce{};
  friend bool operator==(const GuestOwner&, const GuestOwner&) = default;
};

// Whether that resource is gone, or has given the guest up. Unknown is not gone.
using IsGone = std::function<bool(const std::string& resource)>;

// The other resource that the guest belongs to; empty: none. A resource whose folder in ADMIN was
// removed, or that is gone, owns nothing.
std::string other_owner(const std::string& admin, const GuestOwner& own, const IsGone& is_gone);

// The same, and the guest is the resource's own from now on when there is no other. `note` says why
// that could not be written. `deputy`: see NodeRecord::link.
std::string take_guest(const std::string& admin, GuestOwner own, const IsGone& is_gone,
                       std::string& note, const std::string& deputy = {});

// The resource that is recorded for the guest; empty: it was deleted; nothing: there is no record.
std::optional<std::string> owner_of(const std::string& admin, const std::string& uuid);

// Records that the guest's resource was deleted. Says what failed.
std::string free_guest(const std::string& admin, const GuestOwner& own);

// The other resource that brought the domain up on this node and holds it here, by the node's own
// notes: what a stop or a probe of this one finds running is not its own.
std::string held_here_by(const std::string& state_folder, const GuestOwner& own,
                         const std::string& node);

}  // namespace xvm::agent

template <>
struct xvm::records::RecordKind<xvm::agent::GuestOwner> {
  static constexpr Schema schema{"guest-owner", 1, {}};
  static std::string fault_of(const agent::GuestOwner&) { return {}; }
};

template <>
struct xvm::json::Shape<xvm::agent::GuestOwner> {
  using T = agent::GuestOwner;
  static constexpr std::tuple fields{Field{"resource"sv, &T::resource}, Field{"uuid"sv, &T::uuid},
                                     Field{"nonce"sv, &T::nonce}};
};

namespace xvm::agent {

// Why this resource must leave the domain alone; empty: it is its own, or nobody can tell. A start
// waits briefly for the stop of a resource that gives the guest up; then `passing` is set, so that
// it is tried again.
std::string fault_of_owner(const Options& options, const Prepared& prepared, const CallTime& time,
                           Log& log, Reason& passing);

// The same, where the cluster runs the guest by VirtualDomain or its like, which starts it beside
// ours: it asks nobody.
std::string fault_of_other_agent(const Options& options, const Prepared& prepared,
                                 const CallTime& time);

// What a user has to know of DOMAIN's file: an edit does not apply, or libvirt will remove it.
std::string note_on_file(const Prepared& prepared, const Hypervisors::Make& make,
                         const CallTime& time);

// A machine asks max_nodes nodes. Before the first start of a guest, which no claim speaks of yet,
// and with strict_peers, each other node that may run it has to say here that it is off there (R3).
struct OtherNodes {
  Reason fault = Reason::none;  // peer_not_proven or online_elsewhere
  std::string because{};        // "n17: Connection refused"
};
OtherNodes ask_other_nodes(const Options& options, const Prepared& prepared,
                           const Hypervisors::Make& make, const CallTime& time);

}  // namespace xvm::agent
