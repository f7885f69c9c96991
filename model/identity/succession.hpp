// When a resource may change its guest, and a guest its resource (docs/manual/disks.md).
#pragma once

#include "model/vocabulary/claim.hpp"
#include "model/vocabulary/method.hpp"
#include "model/vocabulary/observation.hpp"

#include <cstdint>

namespace xvm::identity {

// Whether a node that the former guest's claim names lets the resource drop that claim.
constexpr bool lets_go(Seen former, bool is_member) {
  return proves_inactive(former) || (former == Seen::unknown && !is_member);
}

// What becomes of a node's notes on a guest that the resource no longer means.
enum class Notes : std::uint8_t {
  keep,    // it may run here, and a stop must find it
  forget,  // they are set aside
  retire,  // the same, after its definition has made way for the namesake
  later,   // a stop and a probe leave that to the next sweep or start
};

constexpr Notes judge_notes(Method method, bool holds, Seen former, bool has_the_name) {
  if (holds && !proves_inactive(former)) return Notes::keep;
  if (former != Seen::defined || !has_the_name) return Notes::forget;
  return method == Method::start || method == Method::reconcile ? Notes::retire : Notes::later;
}

// The resource that a guest is recorded for, as seen by another that wants the guest.
struct Owner {
  bool is_gone = false;         // the cluster has no such resource
  bool claims_another = false;  // guest
  bool is_leaving = false;      // deleted and still to be stopped, or configured for another guest
  bool holds_it = false;        // its claim is unreadable, or not released and names a member
};

enum class Transfer : std::uint8_t { take, wait, refuse };

// No cluster manager orders the stop of one resource before the start of an unrelated one.
constexpr Transfer judge_transfer(const Owner& owner) {
  if (owner.is_gone || owner.claims_another) return Transfer::take;
  if (!owner.is_leaving) return Transfer::refuse;
  return owner.holds_it ? Transfer::wait : Transfer::take;
}

}  // namespace xvm::identity
