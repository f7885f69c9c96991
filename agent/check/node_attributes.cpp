#include "agent/check/node_attributes.hpp"

#include "agent/check/certificate_expiry.hpp"
#include "agent/store/node_version.hpp"

#include <chrono>
#include <thread>

namespace xvm::agent {

// Pacemaker may not be ready yet, and forgets private attributes when its daemons restart.
void keep_node_published() {
  constexpr int rounds_until_again = 60;
  std::string published_dates;
  for (int quiet = 0;; std::this_thread::sleep_for(std::chrono::seconds(10))) {
    const std::string dates = certificate_dates();
    if (--quiet > 0 && dates == published_dates) continue;
    const bool is_taken = publish_own_version() && certificate_attribute().write(dates);
    quiet = is_taken ? rounds_until_again : 0;
    published_dates = dates;
  }
}

}  // namespace xvm::agent
