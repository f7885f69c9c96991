// The program xvm has the command and the service in it. Neither knows the other.
#include "agent/command/cli/command_line.hpp"
#include "agent/guest/control/program.hpp"
#include "agent/service/service.hpp"

int main(int argc, char** argv) {
  using namespace xvm::agent;
  end_program("xvm", [&] { return run_command_line(argc, argv, attend); });
}
