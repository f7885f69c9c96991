// Observes what keeps a guest from booting on this node (model/storage/hindrance.hpp). Changes
// nothing. Blocks for as long as the storage does.
#pragma once

#include "agent/guest/storage/drbd.hpp"
#include "agent/guest/storage/guest_storage.hpp"

#include <string>

namespace xvm::agent {

struct Hindrance {
  Reason reason = Reason::none;
  std::string text{};
  // Otherwise it only explains a boot that failed: a hook of libvirt may provide a missing device.
  bool forbids_boot = false;
  std::string path{};  // another node that reads it is not hindered
};

Hindrance find_hindrance(const GuestStorage& storage, const Drbd& drbd);

// Why a guest that runs on one of the two nodes must not go to `target`; empty: it may.
std::string fault_of_mirrors(const std::vector<std::string>& paths, const std::string& target,
                             bool is_target_here, const Drbd& drbd = {});

}  // namespace xvm::agent
