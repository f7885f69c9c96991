#include "agent/command/cli/commands/report.hpp"

#include "agent/cluster/report/bug_report.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/system/files/wall_time.hpp"
#include "agent/system/terminal/terminal.hpp"

namespace xvm::agent {

Subcommand add_report_command(CLI::App& app) {
  auto path = std::make_shared<std::string>("xvm-report-" + wall_time_text() + ".tar.gz");
  std::erase(*path, ':');
  CLI::App* command = add_command(
      app, "report",
      "Collect versions, status, check, history, configuration and recent logs of all nodes\n"
      "for a bug report, without passwords, keys or TPM state.",
      "xvm report --output /tmp/report.tar.gz");
  command->add_option("-o,--output,FILE", *path, "The archive (default: xvm-report-TIME.tar.gz)")
      ->type_name("FILE");
  return {command, [path] {
            const auto missing = write_report(*path);
            if (!missing) return complain(missing.error());
            for (const std::string& why : *missing)
              print("warning: nothing from " + text::one_line(why) + "; run xvm report there\n");
            print("Wrote " + *path +
                  "\nIt has host names and addresses: read it before you publish it.\n");
            return missing->empty() ? all_is_well : somebody_should_look;
          }};
}

}  // namespace xvm::agent
