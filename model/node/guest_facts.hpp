// Where Pacemaker has a guest, from the states of its nodes.
#pragma once

#include "model/jobs/job.hpp"
#include "model/node/hold.hpp"

namespace xvm::node {

// Only the guest's nodes need a bit.
struct GuestFacts {
  jobs::Nodes active = 0;
  jobs::Nodes members = 0;
  jobs::Nodes unclean = 0;
  jobs::Nodes in_standby = 0;
  jobs::Nodes banned = 0;  // by an administrator

  constexpr Place place() const {
    if ((active & members) != 0) return Place::member;
    if ((active & unclean) != 0) return Place::lost;
    return active == 0 ? Place::nowhere : Place::left;
  }
  constexpr bool is_drained() const { return (active & (in_standby | banned)) != 0; }
};

}  // namespace xvm::node
