#include "agent/command/host/hold_release.hpp"

#include <algorithm>

namespace xvm::agent {

void release_holds(const ControllerSetup& setup, std::int64_t timeout_s) {
  const CrmClient& crm = setup.programs.crm;
  const std::int64_t longest_s =
      host_shutdown(setup.programs).value_or(node::HostShutdown{}).holds_s();
  NodeController controller(without_jobs(setup));
  controller.begin_leave({uptime_s(), std::min(timeout_s, longest_s), longest_s});
  for (;;) {
    const bool is_read = controller.read().empty();
    if (!is_read && crm.ask_status().no_cluster) return;
    if (is_read && controller.look() && controller.has_time_to_leave()) continue;
    const std::string left =
        is_read ? controller.what_delays_leave() : "Pacemaker does not tell which guests are held";
    if (left.empty()) return;
    if (!controller.has_time_to_leave()) {
      return setup.tell(
          left + "; what is unmanaged stays active when Pacemaker stops here: see xvm status");
    }
    (void)controller.await_change(in_seconds(1));
  }
}

}  // namespace xvm::agent
