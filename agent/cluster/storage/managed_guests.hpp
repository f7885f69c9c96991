// The guests that a Pacemaker cluster manages, with our agent or another one.
#pragma once

#include "agent/hypervisor/hypervisor.hpp"
#include "agent/hypervisor/node_probe.hpp"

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

  bool is(const RunningGuest& guest) const {
    return guest.uuid == key.uuid || guest.name == key.name;
  }
};

// What the parameters say. Pure.
std::vector<ManagedGuest> guests_in_cib(std::string_view cib);

// The same, completed from the files and the claims. Blocks for a few seconds a guest at most.
std::vector<ManagedGuest> identified_guests(std::string_view cib);

// Either of those: the second only if the first leaves one of these guests without a resource.
std::vector<ManagedGuest> guests_among(const std::vector<RunningGuest>& running,
                                       std::string_view cib);

// The resource of ours that `word` means: its id, or its guest's name or UUID. Otherwise `word`.
std::string resource_called(const std::string& word, const std::vector<ManagedGuest>& guests);

// A guest's name as an id that Pacemaker and pcs accept: "Web 1" becomes "Web_1".
std::string resource_id_for(std::string_view name);

}  // namespace xvm::agent
