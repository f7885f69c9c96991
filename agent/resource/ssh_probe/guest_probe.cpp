#include "agent/resource/ssh_probe/guest_probe.hpp"

#include "agent/resource/ssh_probe/answer.hpp"
#include "agent/resource/ssh_probe/probe_order.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <utility>
#include <vector>

namespace xvm::agent {

namespace {

// What holds for every call; ssh_config(5) explains each.
std::vector<std::string> settings() {
  return {
      "BatchMode=yes",  // nothing is ever asked on a terminal
      "PreferredAuthentications=publickey",
      "PasswordAuthentication=no",
      "KbdInteractiveAuthentication=no",
      "GSSAPIAuthentication=no",
      "HostbasedAuthentication=no",
      "IdentitiesOnly=yes",
      "IdentityAgent=none",
      "StrictHostKeyChecking=yes",
      "UpdateHostKeys=no",  // a probe writes nothing
      "ConnectionAttempts=1",
      "LogLevel=ERROR",  // no banner of the guest, but the cause of a failure
      "RequestTTY=no",
      "ForwardAgent=no",
      "ForwardX11=no",
      "ClearAllForwardings=yes",
      "PermitLocalCommand=no",
      "ControlMaster=no",
      "ControlPath=none",
      "EscapeChar=none",
  };
}

}  // namespace

std::vector<std::string> ssh_words(const ProbeOrder& order, const std::string& remote_command,
                                   std::int64_t connect_s) {
  // -F none: what ~/.ssh/config or /etc/ssh/ssh_config says could change who is asked and how.
  std::vector<std::string> words{"-F", "none", "-n", "-T", "-a", "-x"};
  const auto set = [&](std::string setting) {
    words.emplace_back("-o");
    words.push_back(std::move(setting));
  };
  for (std::string& setting : settings()) set(std::move(setting));
  set("ConnectTimeout=" + std::to_string(connect_s));
  if (!order.known_hosts.empty()) {
    set("UserKnownHostsFile=" + order.known_hosts);
    set("GlobalKnownHostsFile=none");
  }
  if (!order.key.empty()) words.insert(words.end(), {"-i", order.key});
  words.insert(words.end(), {"-p", std::to_string(order.port), "-l", order.user, "--", order.host,
                             remote_command});
  return words;
}

namespace {

using Clock = std::chrono::steady_clock;

constexpr std::size_t longest_answer = 4096;
constexpr int trouble_of_ssh = 255;  // ssh(1), exit status

CommandRun run_ssh(const ProbeOrder& order, const std::string& command, std::int64_t left_ms) {
  constexpr std::int64_t second_ms = 1000;
  // Whoever kills this process (PLUGIN_TIMEOUT, GDS) does not know the process group of ssh: the
  // kernel ends ssh together with its parent.
  std::vector<std::string> words{"--pdeathsig", "KILL", "--", order.ssh};
  // Sooner than our own bound, so that ssh says what it waited for.
  const std::int64_t connect_s = std::max<std::int64_t>(1, left_ms / second_ms - 1);
  for (std::string& word : ssh_words(order, command, connect_s)) words.push_back(std::move(word));
  return run_command({.program = "/usr/bin/setpriv",
                      .words = std::move(words),
                      .timeout_ms = static_cast<std::uint32_t>(left_ms),
                      .kept_bytes = longest_answer});
}

Finding judge(const ProbeOrder& order, const CommandRun& run) {
  switch (run.end) {
    case CommandEnd::exited: break;
    case CommandEnd::timed_out:
      return {Outcome::unreachable,
              fmt::format("no response within {} s (--timeout)", order.timeout_s)};
    case CommandEnd::not_started:
      return {Outcome::set_up, run.note + "; install util-linux on this node"};
    case CommandEnd::signalled:
    case CommandEnd::lost: return {Outcome::set_up, "ssh did not exit normally: " + run.note};
  }
  if (run.number == trouble_of_ssh) return judge_ssh_trouble(run.errors);
  return judge_answer(order.check, {.exit_status = run.number,
                                    .output = run.output,
                                    .errors = run.errors,
                                    .whole = run.dropped_bytes == 0});
}

// A second command may help only where the guest was reached and its answer was not understood.
bool is_worth_another(const CommandRun& run, const Finding& found) {
  return found.outcome == Outcome::set_up && run.end == CommandEnd::exited &&
         run.number != trouble_of_ssh;
}

}  // namespace

Finding probe_guest(const ProbeOrder& order) {
  const Clock::time_point deadline = Clock::now() + std::chrono::seconds(order.timeout_s);
  Finding found{Outcome::set_up, "no check was run"};
  for (const std::string& command : remote_commands(order.check)) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now());
    if (left.count() <= 0) break;
    const CommandRun run = run_ssh(order, command, left.count());
    found = judge(order, run);
    if (!is_worth_another(run, found)) break;
  }
  return found;
}

namespace {

int complain(const std::string& line, int status) {
  std::fputs(fmt::format("ppkssh: {} (exit {})\n", line, status).c_str(), stderr);
  return status;
}

}  // namespace

int run_ppkssh(int argc, const char* const* argv) {
  const SshProbeWords words = read_ssh_probe_options(argc, argv);
  if (!words.options) return words.error.empty() ? 0 : complain(words.error, Weights{}.set_up);
  const ProbeOrder& order = words.options->order;
  if (const std::string wrong = fault_of(order); !wrong.empty()) {
    return complain(wrong, order.weights.set_up);
  }
  const Finding found = probe_guest(order);
  const int status = exit_status_of(found.outcome, order.weights);
  const std::string line = fmt::format("{}@{}: {}", order.user, order.host, found.text);
  if (found.outcome != Outcome::up) return complain(line, status);
  if (words.options->verbose) std::fputs(fmt::format("ppkssh: {}\n", line).c_str(), stdout);
  return status;
}

}  // namespace xvm::agent
