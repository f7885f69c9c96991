// guest: the resource agent ocf:ha-xvm:guest. One process for each action; a monitor makes no
// other.
#include "agent/cluster/ocf/running_parameters.hpp"
#include "agent/guest/control/program.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/resource/ocf/guest_program.hpp"

int main(int argc, char** argv) {
  using namespace xvm::agent;
  const ReusedConnections connections;
  end_program("guest", [&] {
    return pacemaker::RunningParameters{}.around(
        argc == 2 ? argv[1] : "", pacemaker::own_variables(),
        [&](const auto& environment) { return pacemaker::run_guest(argc, argv, environment); });
  });
}
