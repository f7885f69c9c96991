#include "agent/guest/control/options.hpp"
#include "agent/system/config/config_file.hpp"
#include "model/text/command_line.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cstdio>
#include <exception>
#include <map>

namespace xvm::agent {

namespace {

const std::map<std::string, Method>& method_words() {
  static const std::map<std::string, Method> words{{"validate", Method::validate},
                                                   {"start", Method::start},
                                                   {"stop", Method::stop},
                                                   {"probe", Method::probe},
                                                   {"boot", Method::reconcile}};
  return words;
}

std::string check_not_empty(const std::string& text) {
  return text.empty() ? "must not be empty" : "";
}
// The cluster manager calls from wherever it likes.
std::string check_absolute(const std::string& path) {
  return path.rfind('/', 0) == 0 ? "" : "'" + path + "' must be an absolute path";
}

void add_options(CLI::App& app, Options& o, std::string& method) {
  app.add_option("-R,--resource", o.resource, "Resource name")->required()->check(check_not_empty);
  app.add_option("-G,--group", o.group, "Resource group name")->required()->check(check_not_empty);
  app.add_option("-T,--type", o.type,
                 "Resource type, such as SUNW.gds:6 (default: query the cluster)");
  app.add_option("--config", o.config,
                 "Configuration file (default: /opt/SUNWscxvm/util/xvm_config.RESOURCE, or "
                 "xvm_config in the same directory)")
      ->check(check_not_empty);
  app.add_option("--etc", o.etc, "Directory of the debug settings")->capture_default_str();
  app.add_option("--cluster-commands", o.cluster_commands, "Directory of the cluster commands")
      ->capture_default_str();
  app.add_option("--state-dir,--state-folder", o.state_folder, "Directory for node-local state")
      ->check(check_absolute)
      ->capture_default_str();
  app.add_option("--node", o.node, "This node's name in NODELIST (default: the host name)");
  app.add_option("--trace", o.trace, "Append an NDJSON trace to this file");
  constexpr std::int64_t day_s = 86'400;
  app.add_option("--start-timeout", o.start_timeout_s,
                 "Start timeout in seconds (default: the resource's Start_timeout, or 300)")
      ->check(CLI::Range(std::int64_t{1}, day_s));
  app.add_option(
         "--stop-timeout", o.stop_timeout_s,
         "Stop timeout in seconds (default: the resource's Stop_timeout, or 600 without a cluster)")
      ->check(CLI::Range(std::int64_t{1}, day_s));
  app.add_option("--probe-timeout", o.probe_timeout_s, "Probe timeout in seconds")
      ->check(CLI::Range(std::int64_t{1}, day_s))
      ->capture_default_str();
  app.add_flag("--through-sunw-gds", o.through_sunw_gds,
               "Use only 80% of Stop_timeout (the default unless the type is based on ORCL.gds)");
  app.add_flag("--debug", o.debug, "Log every step and write a trace");
  app.add_flag("--quiet", o.quiet, "Do not log to standard error");
  app.add_option("method", method, "validate, start, stop, probe or boot")
      ->required()
      ->check(CLI::IsMember({"validate", "start", "stop", "probe", "boot"}));
}

}  // namespace

Checked<Options, int> read_options(int argc, char** argv) {
  Options options;
  std::string method;
  CLI::App app("Start, stop and monitor a highly available KVM or Xen guest under Open HA Cluster",
               "control_xvm");
  app.set_version_flag("control_xvm (ha-xvm) " XVM_VERSION);
  add_options(app, options, method);
  try {
    app.parse(argc, argv);
  } catch (const CLI::CallForHelp&) {
    std::fputs(app.help().c_str(), stdout);
    return 0;
  } catch (const CLI::CallForVersion& e) {
    std::puts(e.what());
    return 0;
  } catch (const CLI::ParseError& e) {
    std::fprintf(stderr, "control_xvm: %s (see control_xvm --help)\n", e.what());
    return 2;
  }
  if (options.config.empty()) options.config = config_path_of(options.resource);
  options.method = method_words().at(method);
  return options;
}

}  // namespace xvm::agent
