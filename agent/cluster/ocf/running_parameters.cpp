#include "agent/cluster/ocf/running_parameters.hpp"

#include "agent/cluster/ocf/agent_call.hpp"
#include "agent/cluster/ocf/parameters.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <algorithm>
#include <cstdio>
#include <sstream>

namespace xvm::agent::pacemaker {
namespace {

using Environment = RunningParameters::Environment;

constexpr const char* found_file = "0-found";  // no resource's id begins with a digit

bool is_parameter_variable(const std::string& entry) {
  return entry.starts_with("OCF_RESKEY_") && !entry.starts_with("OCF_RESKEY_CRM_meta_");
}

bool is_of_transition(const Environment& environment) {
  return std::ranges::any_of(environment, [](const std::string& entry) {
    return entry.starts_with("OCF_RESKEY_CRM_meta_on_node_uuid=");
  });
}

// The file has them as /proc/PID/environ does.
Environment read_parameter_variables(const Folder& folder, const std::string& resource) {
  Environment all;
  std::istringstream text(folder.read(resource).text);
  for (std::string entry; std::getline(text, entry, '\0');) all.push_back(entry);
  return all;
}

void write_parameter_variables(const Folder& folder, const std::string& resource,
                               const Environment& variables) {
  std::string text;
  for (const std::string& entry : variables) text += entry + '\0';
  const FileStatus written = folder.replace(resource, text);
  if (written) return;
  // Older ones may name another guest.
  (void)folder.remove(resource);
  std::fprintf(stderr, "guest: %s; a stop will use Pacemaker's parameters\n", written.text.c_str());
}

}  // namespace

int RunningParameters::around(std::string_view action, const Environment& environment,
                              const std::function<int(const Environment&)>& run) const {
  const AgentCall call = read_call(action, environment);
  if (!is_of_transition(environment) || !check_plain_name(call.resource)) return run(environment);
  (void)make_folder(directory);
  const OpenedFolder opened = open_folder(directory);
  if (!opened.status) return run(environment);
  const Folder& folder = opened.folder;
  const Environment kept = read_parameter_variables(folder, call.resource);
  if (action == "stop") {
    Environment corrected = environment;
    if (!kept.empty()) std::erase_if(corrected, is_parameter_variable);
    corrected.insert(corrected.end(), kept.begin(), kept.end());
    const int code = run(corrected);
    if (code == 0) (void)folder.remove(call.resource);
    return code;
  }
  Environment given;
  std::ranges::copy_if(environment, std::back_inserter(given), is_parameter_variable);
  if (action == "monitor" && call.is_first_look()) {
    // They may be those of a deleted resource of that name, whose guest was left running.
    (void)folder.remove(call.resource);
    const int code = run(environment);
    if (code != 0) return code;
    write_parameter_variables(folder, call.resource, given);
    (void)folder.replace(found_file, "");
    return code;
  }
  // An unmanaged guest is monitored with parameters for which it has not been restarted.
  const bool brings = action == "start" || action == "migrate_from";
  if (given != kept &&
      (brings || kept.empty() || !needs_restart(read_call(action, kept).values, call.values)))
    write_parameter_variables(folder, call.resource, given);
  return run(environment);
}

std::filesystem::file_time_type RunningParameters::last_found() const {
  std::error_code missing;
  return std::filesystem::last_write_time(directory + "/" + found_file, missing);
}

bool needs_restart(std::map<std::string, std::string> before,
                   std::map<std::string, std::string> after) {
  return std::ranges::any_of(parameters(), [&](const Parameter& p) {
    return !is_reloadable(p) && before[std::string(p.name)] != after[std::string(p.name)];
  });
}

}  // namespace xvm::agent::pacemaker
