#include "agent/control/guest_care.hpp"

#include "agent/crm/client.hpp"

namespace xvm::agent {

node::Care ask_care(const std::string& resource, const CrmClient& crm) {
  using node::Care;
  const CrmMonAnswer answer = crm.ask_status();
  if (answer.no_cluster) return Care::no_cluster;
  const auto status = read_crm_status(answer.xml);
  if (!status) return Care::silent;
  for (const CrmResource& seen : status->resources) {
    if (seen.id == resource) return seen.managed && !seen.blocked ? Care::managed : Care::unmanaged;
  }
  return Care::no_cluster;
}

}  // namespace xvm::agent
