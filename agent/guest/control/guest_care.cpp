#include "agent/guest/control/guest_care.hpp"

#include "agent/pacemaker/client.hpp"

namespace xvm::agent {

node::Care ask_care(const std::string& resource, const CrmClient& crm) {
  using node::Care;
  const CrmMonAnswer answer = crm.ask_status();
  if (answer.no_cluster) return Care::no_cluster;
  if (!answer.status) return Care::silent;
  if (const CrmResource* seen = answer.status->resource(resource)) {
    return seen->managed && !seen->blocked ? Care::managed : Care::unmanaged;
  }
  return Care::no_cluster;
}

}  // namespace xvm::agent
