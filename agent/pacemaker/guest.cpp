// guest: the resource agent ocf:ha-xvm:guest. One process for each action; a monitor makes no
// other.
#include "agent/control/program.hpp"
#include "agent/pacemaker/guest_program.hpp"

int main(int argc, char** argv) {
  using namespace xvm::agent;
  end_program("guest",
              [&] { return pacemaker::run_guest(argc, argv, pacemaker::own_variables()); });
}
