// When a node begins to save the changes of a protected guest that none of its methods has told it
// of (R18). It goes by its own hypervisor: the cluster manager may learn of a migration minutes
// later, or never.
#pragma once

#include "model/vocabulary/observation.hpp"

namespace xvm::definitions {

struct NewcomerView {
  Seen seen = Seen::unknown;
  bool is_being_started = false;  // by a method, which has newer settings and lists it itself
  bool was_booted_here = false;   // and not migrated
  bool has_firmware_state = false;
  bool is_home = false;  // it ran here last
};

constexpr bool begins_watching(const NewcomerView& v) {
  // libvirt has given such a guest a blank or old TPM, which must not replace the real one.
  const bool has_wrong_firmware = v.was_booted_here && v.has_firmware_state && !v.is_home;
  return is_active(v.seen) && v.seen != Seen::incomplete && !v.is_being_started &&
         !has_wrong_firmware;
}

}  // namespace xvm::definitions
