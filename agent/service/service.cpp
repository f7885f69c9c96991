#include "agent/service/service.hpp"

#include "agent/cluster/access/guest_access.hpp"
#include "agent/cluster/storage/guests_on_storage.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/service/health_monitor.hpp"
#include "agent/service/history_keeper.hpp"
#include "agent/service/lock_releaser.hpp"
#include "agent/service/memory_reporter.hpp"
#include "agent/service/node_attributes.hpp"
#include "agent/service/node_requests.hpp"
#include "agent/service/problem_notices.hpp"
#include "agent/service/service_loop.hpp"
#include "agent/service/session_reporter.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <vector>

namespace xvm::agent {

void attend(const Options& locations, std::int64_t rounds) {
  const CrmClient crm = CrmClient{}.with_live_cib();
  const ControllerSetup setup{{crm}, libvirt_access(), tell_journal, locations};
  if (rounds != 0) return run_rounds(setup, rounds);
  const std::string& state_folder = locations.state_folder;
  std::vector<Duty> duties;
  duties.push_back(keep_node_published());
  duties.push_back(keep_history(state_folder, crm, tell_journal));
  duties.push_back(monitor_health(state_folder, tell_journal));
  duties.push_back(report_problems(state_folder, crm, tell_journal));
  if (has_libvirt()) duties.push_back(answer_other_nodes(state_folder));
  if (has_libvirt() && is_qemu(default_uri())) duties.push_back(report_memory(state_folder));
  duties.push_back(report_sessions(state_folder, crm));
  duties.push_back(release_locks(state_folder, crm, tell_journal));
  run_service(setup, storage_loss_finder(state_folder));
}

}  // namespace xvm::agent
