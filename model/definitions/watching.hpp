// When a node begins to save the changes of a protected guest that none of its methods has told it
// of (R18). It goes by its own hypervisor: the cluster manager may learn of a migration minutes
// later, or never.
#pragma once

#include "model/definitions/version.hpp"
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

// Whether an active guest that has come to `node` may have left its firmware state behind. The
// cluster's own boot makes that node the guest's home beforehand, and a migration carries the
// state.
constexpr bool is_booted_away_from_home(const Version& before, NodeId node,
                                        bool is_known_as_booted) {
  return before.has_run() && before.home != NodeId::none && before.home != node &&
         (is_known_as_booted || !before.is_at_home());
}

}  // namespace xvm::definitions
