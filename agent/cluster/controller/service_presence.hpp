// The heartbeats of the services (model/jobs/presence.hpp), in a private node attribute.
#pragma once

#include "agent/pacemaker/private_attribute.hpp"
#include "model/jobs/presence.hpp"

#include <cstdint>
#include <set>
#include <string>

namespace xvm::agent {

using jobs::publish_every_s;

class ServicePresence : public jobs::Presence {
 public:
  explicit ServicePresence(const CrmClient& crm);

  // `working`: the nodes that have work under way.
  void read(const std::set<std::string>& working, std::int64_t now_s);

  // Of this node's service.
  void publish(std::int64_t now_s) const;
  void withdraw() const;

 private:
  PrivateAttribute attribute_;
};

}  // namespace xvm::agent
