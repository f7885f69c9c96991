#include "agent/control/guest_care.hpp"

#include "agent/crm/crm_mon.hpp"

namespace xvm::agent {

attendance::Care ask_care(const std::string& resource, std::uint32_t bound_ms,
                          const std::string& program) {
  using attendance::Care;
  const CrmMonAnswer answer = ask_crm_mon(bound_ms, program);
  if (answer.no_cluster) return Care::no_cluster;
  const auto status = read_crm_status(answer.xml);
  if (!status) return Care::silent;
  for (const CrmResource& seen : status->resources) {
    if (seen.id == resource) return seen.managed && !seen.blocked ? Care::managed : Care::unmanaged;
  }
  return Care::no_cluster;
}

}  // namespace xvm::agent
