#include "agent/cluster/controller/service_presence.hpp"

#include <filesystem>

namespace xvm::agent {

ServicePresence::ServicePresence(const CrmClient& crm)
    : attribute_("ha-xvm-jobs", crm.directory / std::filesystem::path(attrd_updater).filename()) {}

void ServicePresence::read(const std::set<std::string>& working, std::int64_t now_s) {
  Heartbeats heartbeats;
  for (const NodeValue& one : attribute_.read().all) heartbeats[one.node] = one.value;
  note(heartbeats, working, now_s);
}

void ServicePresence::publish(std::int64_t now_s) const {
  (void)attribute_.write(std::to_string(now_s));
}

void ServicePresence::withdraw() const {
  (void)attribute_.write(std::string(jobs::stopped_service));
}

}  // namespace xvm::agent
