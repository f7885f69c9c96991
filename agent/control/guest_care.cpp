#include "agent/control/guest_care.hpp"

#include "agent/process/command_run.hpp"

#include <unistd.h>
#include <pugixml.hpp>

namespace xvm::agent {

attendance::Care ask_care(const std::string& resource, std::uint32_t bound_ms,
                          const std::string& program) {
  using attendance::Care;
  constexpr int not_connected = 102;
  if (::access(program.c_str(), X_OK) != 0) return Care::no_cluster;
  const CommandRun run = run_command({.program = program,
                                      .words = {"--one-shot", "--inactive", "--output-as=xml"},
                                      .timeout_ms = bound_ms,
                                      .environment = own_environment(),
                                      .kept_bytes = std::size_t{16} * 1024 * 1024});
  if (run.end == CommandEnd::exited && run.number == not_connected) return Care::no_cluster;
  pugi::xml_document answer;
  if (!run.succeeded() || !answer.load_string(run.output.c_str())) return Care::silent;
  for (const pugi::xpath_node& found : answer.select_nodes("/*/resources//resource")) {
    const pugi::xml_node seen = found.node();
    if (resource != seen.attribute("id").value()) continue;
    const bool is_managed =
        seen.attribute("managed").as_bool(true) && !seen.attribute("blocked").as_bool();
    return is_managed ? Care::managed : Care::unmanaged;
  }
  return Care::no_cluster;
}

}  // namespace xvm::agent
