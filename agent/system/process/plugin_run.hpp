// Runs PLUGIN_PROBE once and always comes back in time (2008 design, section 6: plugin probes; a
// hanging plugin must not hang the probe). Judges nothing: methods/health.hpp does. Blocks up to
// timeout + term_grace + kill_wait; any number at a time. Before that it reads the program's file,
// which blocks while its file system does: call it on a worker thread.
//
//   PluginRun run = run_plugin({.command_line = "/opt/SUNWscxvm/bin/ppkssh -h web1",
//                               .timeout_ms = 20'000,
//                               .environment = plugin_environment({.domain = "web1"})});
//   run.returned == PluginReturned{PluginEnd::exited, 0}; for (auto& line : run.output_lines)
//   log(line);
//
// The plugin gets: the words of the command (no shell), its own process group,
// /dev/null as stdin, / as working directory, no descriptor of ours, and no environment but PATH,
// LC_ALL=C and the given one. At the time-out the group gets SIGTERM, then SIGKILL. What a plugin
// leaves running in its group when it ends is killed: probes repeat for ever, leftovers would pile
// up. A process that left the group (setsid) lives on; holding our pipe does it no good: nobody
// waits for it. A process that not even SIGKILL ends (state D) is left behind, and the note says
// so.
#pragma once

#include "model/ports/hypervisor.hpp"

#include <sys/types.h>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace xvm::agent {

// Keeps the beginning of what a plugin prints and counts the rest, so that no plugin can fill the
// agent's memory or the log: a probe comes every minute.
//
//   PluginOutput output; output.add("up\n"); output.lines() == {"up"}

inline constexpr std::size_t plugin_output_kept_bytes = std::size_t{64} * 1024;
inline constexpr std::size_t plugin_output_kept_lines = 50;
inline constexpr std::size_t plugin_output_line_bytes = 500;  // a message of syslog has 1024

class PluginOutput {
 public:
  void add(std::string_view bytes);

  // The first lines, cut at their length. Without line ends; control bytes become '?' (lines go to
  // logs and terminals), tabs blanks.
  std::vector<std::string> lines() const;
  // Whether there is more than lines() says.
  bool is_cut() const;

 private:
  std::string kept_;
  std::uint64_t dropped_ = 0;
};

// Which file the first word of a command means, and whether it can be executed. Validate and the
// run of a plugin ask the same question here, so that they cannot disagree. Blocks as long as the
// file system does.
//
//   find_program("/opt/SUNWscxvm/bin/ppkssh").error.empty()
//   find_program("true").path == "/usr/bin/true"

// Methods of a cluster manager run with an environment that nobody can rely on: this is the PATH
// that plugins are looked up in and get.
inline constexpr std::string_view plugin_path = "/usr/sbin:/usr/bin:/sbin:/bin";

struct ProgramFile {
  std::string path;   // absolute; empty when there is an error
  std::string error;  // one line: what is wrong
};

// `word` is an absolute path, or a name that is looked up in plugin_path. A relative path is
// refused: nobody knows the working directory of a method.
ProgramFile find_program(const std::string& word);

using Environment = std::vector<std::pair<std::string, std::string>>;

struct PluginOrder {
  std::string command_line;
  std::uint32_t timeout_ms = 20'000;
  Environment environment = {};
  std::uint32_t term_grace_ms = 500;   // from SIGTERM to SIGKILL
  std::uint32_t kill_wait_ms = 1'000;  // from SIGKILL until the process is left behind
};

struct PluginRun {
  PluginReturned returned{PluginEnd::not_started, 0};
  // What it printed, stdout and stderr in the order of writing; the first 50 lines.
  std::vector<std::string> output_lines;
  std::string note;  // one line: what was unusual; empty after an ordinary exit
};

// Death by a signal is {exited, 100}: complete failure, and the note names the
// signal. {not_started} when there is nothing that can be executed; the note says why.
PluginRun run_plugin(const PluginOrder& order);

struct PluginSubject {
  std::string domain;
  std::string uuid;
  std::string resource;
  std::string group;
  std::string node;
};

// XVM_DOMAIN, XVM_UUID, XVM_RESOURCE, XVM_GROUP, XVM_NODE.
Environment plugin_environment(const PluginSubject& subject);

}  // namespace xvm::agent
