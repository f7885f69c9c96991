#include "agent/command/cli/commands/jobs.hpp"

#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/status/job_list.hpp"
#include "agent/system/terminal/terminal.hpp"

namespace xvm::agent {

Subcommand add_jobs_command(CLI::App& app) {
  auto as_json = std::make_shared<bool>(false);
  CLI::App* command = add_command(
      app, "jobs",
      "List unfinished migrations, shutdowns, drains and other requests, and who asked for them.",
      "xvm jobs");
  add_json_option(*command, *as_json);
  return {
      command, [as_json]() -> int {
        const std::optional<JobList> list = ask_jobs(CrmClient{}.within(10'000));
        if (!list)
          return complain("Pacemaker does not answer on this node; see systemctl status pacemaker");
        *as_json ? print_json(*list) : print_exactly(to_text(*list));
        return all_is_well;
      }};
}

}  // namespace xvm::agent
