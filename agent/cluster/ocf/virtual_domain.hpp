// What the parameters of a guest under ocf:heartbeat:VirtualDomain become under ocf:ha-xvm:guest,
// and what has no counterpart. It goes by what that agent does, not by what its meta-data promises.
// Pure.
//
//   const Translation t = translate({{"config", "/etc/libvirt/web.xml"}}, surroundings);
//   t.parameters.at("domain")                       // "/etc/libvirt/web.xml"
//   if (!t.obstacles.empty()) refuse(t.obstacles);  // the guest would be less safe than before
#pragma once

#include "model/vocabulary/enum_text.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

using Parameters = std::map<std::string, std::string>;

// What the translation depends on beside the parameters themselves.
struct Surroundings {
  std::string uri = "qemu:///system";   // of the hypervisor, where no parameter names it
  std::string admin{};                  // empty: the parameter is left out
  std::vector<std::string> nodes{};     // as the cluster calls them
  std::uint32_t monitor_timeout_s = 0;  // 0: as Pacemaker thinks best
  bool is_off = false;                  // the guest runs nowhere
  bool is_copy = false;                 // of VirtualDomain, under another provider: it may do more
  bool load_counts = false;             // the cluster places resources by their utilization
  // Parameters that the administrator gives up: as if they had never been set.
  std::set<std::string> given_up{};
};

// A parameter of theirs that is not simply another word of ours.
struct Remark {
  std::string parameter{};
  std::string text{};  // what it meant, and what happens now

  friend bool operator==(const Remark&, const Remark&) = default;
};

struct Translation {
  Parameters parameters{};          // of ocf:ha-xvm:guest
  std::vector<Remark> remarks{};    // good to know
  std::vector<Remark> obstacles{};  // reasons not to take the guest over
};

Translation translate(const Parameters& theirs, const Surroundings& around);

// Ours, for a parameter whose value means the same in both agents; empty: there is none. Only such
// a parameter can depend on a rule (another value at night).
std::string_view same_value_in(std::string_view theirs);

}  // namespace xvm::agent::pacemaker
