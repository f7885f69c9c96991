#include "agent/cluster/rehearsal/dependency_trial.hpp"

#include <fmt/format.h>
#include <unistd.h>

namespace xvm::agent {
namespace {

std::string property_of_unit(const std::string& unit, const char* name) {
  const CommandRun run = run_command(
      {.program = "/usr/bin/systemctl", .words = {"show", "--value", "-p", name, "--", unit}});
  return run.succeeded() ? run.output.substr(0, run.output.find('\n')) : "";
}

// systemd-analyze also looks for the unit's programs, and for the units that it requires.
std::string try_unit(const std::string& name) {
  const std::string unit = property_of_unit(name, "Id");
  if (unit.empty()) return {};
  if (const std::string state = property_of_unit(unit, "LoadState"); state != "loaded")
    return fmt::format("unit {} is {}", unit, state);
  const CommandRun run = run_command({.program = "/usr/bin/systemd-analyze",
                                      .words = {"verify", "--man=no", "--", unit},
                                      .timeout_ms = 60'000});
  return run.end == CommandEnd::exited ? run.note : "";
}

}  // namespace

std::string try_dependency(const CrmClient& crm, pugi::xml_node primitive,
                           const std::string& init_scripts) {
  const std::string_view standard = primitive.attribute("class").value();
  const std::string type = primitive.attribute("type").value();
  if (standard == "ocf") return crm.validate(primitive.attribute("id").value());
  const std::string script = type.starts_with('/') ? type : init_scripts + "/" + type;
  const bool has_script = ::access(script.c_str(), X_OK) == 0;
  if (standard == "lsb") return has_script ? "" : script + " is missing or not executable";
  return standard == "systemd" || (standard == "service" && !has_script) ? try_unit(type) : "";
}

}  // namespace xvm::agent
