// R14: a boot or resume that this node has begun may still wait in a hypervisor that hangs.
#pragma once

#include "model/vocabulary/method.hpp"
#include "model/vocabulary/observation.hpp"

namespace xvm {

// What a method is told of the emulator. A stop goes on to wait for such a call, but a monitor
// would report the guest as stopped.
constexpr Witness witness_for(Method method, Witness found, bool has_open_call) {
  const bool may_boot = method == Method::probe && has_open_call;
  return found == Witness::gone && may_boot ? Witness::unknown : found;
}

}  // namespace xvm
