// Guests that records tell of. A guest that is off is defined nowhere, so only these lead from its
// name to its UUID. Any thread; each call blocks as long as the store that it reads.
#pragma once

#include "agent/guest/store/admin_folder.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "model/records/claim_record.hpp"

#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

struct StoredGuest {
  DomainKey key{};        // as its definition has it
  std::string alias{};    // what DOMAIN called it: a guest can be renamed
  std::string written{};  // wall time
  std::string definition{};
  std::string metadata{};  // its ExportRecord
  bool is_own = false;     // the resource's present export, here or on another node
};
using StoredGuests = std::vector<StoredGuest>;

// The export in a resource's directory, if it is intact.
StoredGuests exported_in(const std::string& directory);

// The copy that was sent to a node.
StoredGuests sent_to_node(Hypervisor& node, const std::string& resource);

// Those of all resources below ADMIN or the state directory, former guests included. With `node`,
// also what it was sent for these resources.
StoredGuests stored_below(const std::string& base, Hypervisor* node);

struct ClaimedGuest {
  bool is_read = false;
  std::string trouble{};  // why not
  std::string uuid{};     // empty: there is no claim
  records::NamedClaim claim{};
  std::string written{};
};
ClaimedGuest claimed_guest(const std::string& admin, const std::string& resource);

}  // namespace xvm::agent
