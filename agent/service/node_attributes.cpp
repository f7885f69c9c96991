#include "agent/service/node_attributes.hpp"

#include "agent/cluster/node/certificate_dates.hpp"
#include "agent/guest/store/node_version.hpp"

#include <chrono>

namespace xvm::agent {

// Pacemaker may not be ready yet, and forgets private attributes when its daemons restart.
Duty keep_node_published() {
  constexpr int rounds_until_again = 60;
  return Duty([published_dates = std::string(), quiet = 0]() mutable {
    if (const std::string dates = certificate_dates(); --quiet <= 0 || dates != published_dates) {
      const bool is_taken = publish_own_version() && certificate_attribute().write(dates);
      quiet = is_taken ? rounds_until_again : 0;
      published_dates = dates;
    }
    return std::chrono::seconds(10);
  });
}

}  // namespace xvm::agent
