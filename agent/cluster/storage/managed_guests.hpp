// The guests that a Pacemaker cluster manages, with our agent or another one.
#pragma once

#include "agent/hypervisor/hypervisor.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

struct ManagedGuest {
  std::string resource{};
  std::string other_agent{};  // "VirtualDomain"; empty: ocf:ha-xvm:guest
  DomainKey key{};            // as far as it is known
  std::string file{};         // that defines it, if any
  std::string admin{};        // as Config::admin; ours only
  std::string peer_uri{};
};

// What the parameters say. Pure.
std::vector<ManagedGuest> guests_in_cib(std::string_view cib);

// The same, completed from the files and the claims. Blocks for a few seconds a guest at most.
std::vector<ManagedGuest> identified_guests(std::string_view cib);

// The resource of ours that `word` means: its id, or its guest's name or UUID. Otherwise `word`.
std::string resource_called(const std::string& word, const std::vector<ManagedGuest>& guests);

// A guest's name as an id that Pacemaker and pcs accept: "Web 1" becomes "Web_1".
std::string resource_id_for(std::string_view name);

}  // namespace xvm::agent
