// xvm_toolstack: one call of a peer's agent on this node, answered in one line of JSON.
//   ssh root@node2 /opt/SUNWscxvm/bin/xvm_toolstack --tool xl observe UUID NAME
#include <unistd.h>

#include <cstdio>

#include "agent/hypervisor/xen/serve.hpp"
#include "model/text/command_line.hpp"

namespace {

using namespace xvm::agent;
namespace CLI = xvm::CLI;

int run(int argc, char** argv) {
  ServeOrder order;
  std::string tool = "xl";
  CLI::App app("Run one xl or xm operation on this node for ha-xvm on another node",
               "xvm_toolstack");
  app.set_version_flag("xvm_toolstack (ha-xvm) " XVM_VERSION);
  app.add_option("--tool", tool, "xl or xm")->check(CLI::IsMember({"xl", "xm"}));
  app.add_option("--command", order.paths.command,
                 "Path of the tool (default: search the standard directories)");
  app.add_option("--definitions", order.paths.definitions, "Directory of the stored definitions")
      ->capture_default_str();
  app.add_option("--logs", order.paths.logs, "Directory of xl's logs")->capture_default_str();
  app.add_option("call", order.call, "observe, define, act, ...")->required();
  app.add_option("words", order.words, "UUID NAME [MORE]")->required();
  try {
    app.parse(argc, argv);
  } catch (const CLI::CallForHelp&) {
    std::fputs(app.help().c_str(), stdout);
    return 0;
  } catch (const CLI::CallForVersion& e) {
    std::puts(e.what());
    return 0;
  } catch (const CLI::ParseError& e) {
    std::fprintf(stderr, "xvm_toolstack: %s (see xvm_toolstack --help)\n", e.what());
    return 2;
  }
  order.paths.tool = tool == "xm" ? Tool::xm : Tool::xl;
  const Served answer = serve(order, STDIN_FILENO);
  if (!answer) {
    std::fprintf(stderr, "xvm_toolstack: %s\n", answer.error().text.c_str());
    return 2;
  }
  std::puts(answer->c_str());
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  try {
    return run(argc, argv);
  } catch (const std::exception& e) {
    std::fprintf(stderr, "xvm_toolstack: %s\n", e.what());
    return 1;
  }
}
