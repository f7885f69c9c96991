#include "agent/guest/control/record_upkeep.hpp"

#include "agent/guest/control/cluster.hpp"
#include "agent/guest/control/stored_guests.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/guest/store/former_guests.hpp"
#include "agent/guest/store/node_version.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/records/claim_damage.hpp"

#include <fmt/format.h>

namespace xvm::agent {

void keep_records(const std::string& admin, const std::string& resource, bool has_the_guest,
                  const CallTime& time) {
  if (!is_in_cluster(admin)) return;
  (void)bounded(time.bound_ms(3'000), [=] {
    // Without it a node whose service does not run would pass for one with 0.1.0.
    (void)publish_own_version();
    const std::string uuid = record_in(admin, "claim", resource).keep(has_the_guest)
                                 ? claimed_guest(admin, resource).uuid
                                 : std::string();
    return uuid.empty() || record_in(admin, "guest", uuid).keep(has_the_guest).ok();
  });
}

std::string set_damaged_claim_aside(const Options& o, const Resource& r, const CallTime& time) {
  if (is_in_cluster(r.config.admin) ||
      !records::rebuilds_claims(cluster_of(o)->engine(), o.method)) {
    return {};
  }
  const auto set_aside = [admin = AdminFolder(r.config.admin, r.name)]() -> std::string {
    const NewestClaimFile file = admin.read_newest_claim();
    if (!file.status || file.epoch == 0 || !records::is_damaged_claim(file.text, file.epoch))
      return {};
    const FileStatus moved = set_claims_aside(admin.path(), "damaged");
    return fmt::format("{} is corrupt; {}", file.name,
                       moved ? "rebuilding it from the state of the nodes" : moved.text);
  };
  return bounded(time.bound_ms(5'000), set_aside).value_or("");
}

}  // namespace xvm::agent
