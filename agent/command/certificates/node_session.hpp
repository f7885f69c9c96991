// One connection to the service of a node (node_service.hpp), kept for the whole run so that ssh
// asks for a password only once. Unlike the children of run_command(), ssh stays in this process
// group: it needs the terminal for its prompts.
#pragma once

#include "agent/command/certificates/node_protocol.hpp"
#include "agent/system/process/command_run.hpp"

#include <array>
#include <chrono>
#include <optional>
#include <string>

namespace xvm::agent::certificates {

// A node that has none of these programs in /usr/sbin only votes.
inline constexpr std::array libvirt_daemons{"libvirtd", "virtqemud", "virtxend"};

class LineReader {
 public:
  explicit LineReader(int descriptor) : descriptor_(descriptor) {}

  // None at the end of the input, after the timeout, or if the line is too long.
  std::optional<std::string> next(std::chrono::milliseconds timeout);
  bool has_ended() const { return has_ended_; }

 private:
  int descriptor_;
  std::string pending_;
  bool has_ended_ = false;
};

// `ssh`: the program and the administrator's options.
CommandWords ssh_service_command(const CommandWords& ssh, const std::string& node);

class NodeSession {
 public:
  explicit NodeSession(const CommandWords& command,
                       std::chrono::milliseconds timeout = std::chrono::minutes(10));
  ~NodeSession();
  NodeSession(const NodeSession&) = delete;
  NodeSession& operator=(const NodeSession&) = delete;

  // A failure of the connection is the reply's error, now and for all later requests.
  Reply ask(const Request& request);

 private:
  int end_child();

  std::string program_;
  std::chrono::milliseconds timeout_;
  Descriptor socket_;
  LineReader replies_{-1};
  pid_t child_ = -1;
  std::string failure_;
};

}  // namespace xvm::agent::certificates
