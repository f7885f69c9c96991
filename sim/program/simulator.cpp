#include "sim/program/simulator.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <exception>

namespace xvm::sim {
namespace {

std::string called = "xvm-sim";

int run(const Simulator& program, int argc, char** argv) {
  CLI::App app{program.about};
  app.set_version_flag(fmt::format("{} (ha-xvm) {}", program.name, XVM_VERSION));
  app.require_subcommand(1);
  app.failure_message([&program](const std::string& what) {
    return fmt::format("{0}: {1} (see {0} --help)\n", program.name, what);
  });
  int exit_code = 0;
  if (program.add_own_words) program.add_own_words(app, exit_code);
  add_run(app, exit_code);
  add_explore(app, exit_code);
  add_replay(app, exit_code);
  add_shrink(app, exit_code);
  add_report(app, exit_code);
  add_diagram(app, exit_code);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& e) {
    return app.exit(e) == 0 ? 0 : 2;
  }
  return exit_code;
}

}  // namespace

int run_simulator(const Simulator& program, int argc, char** argv) {
  call_as(program.name);
  int exit_code = 2;
  try {
    exit_code = run(program, argc, argv);
  } catch (const std::exception& e) {
    fmt::print(stderr, "{}: {}\n", program.name, e.what());
    return 2;
  }
  if (std::fflush(stdout) == 0) return exit_code;
  fmt::print(stderr, "{}: standard output cannot be written\n", program.name);
  return 2;
}

const std::string& called_as() { return called; }
void call_as(std::string words) { called = std::move(words); }

}  // namespace xvm::sim
