#include "agent/cluster/locks/nfs_sessions.hpp"

#include "agent/system/config/text_file.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <fmt/format.h>
#include <sys/utsname.h>

#include <sstream>

namespace xvm::agent {
namespace {

std::string trouble_with_server(const CommandRun& run) {
  if (run.succeeded()) return {};
  const std::string complaint = last_complaint_of(run);
  const bool is_shut_out = complaint.find("Permission denied") != std::string::npos ||
                           complaint.find("Host key verification") != std::string::npos;
  return complaint + (is_shut_out ? " (run xvm lock-release on again)" : "");
}

}  // namespace

std::string NfsSessions::public_key() const {
  const std::string key = folder_ + "/key";
  (void)make_folder(folder_);
  if (read_text_file(key + ".pub").missing) {
    (void)run_command(
        {.program = "/usr/bin/ssh-keygen", .words = {"-q", "-t", "ed25519", "-N", "", "-f", key}});
  }
  std::string type;
  std::string base64;
  std::istringstream(read_text_file(key + ".pub").text) >> type >> base64;
  return base64;
}

void NfsSessions::trust(const LockSettings& settings) const {
  std::string hosts;
  for (const auto& [address, server] : settings.nfs_servers)
    hosts += fmt::format("{} {}\n", address, server.host_key);
  if (read_text_file(folder_ + "/known_hosts").text != hosts)
    (void)open_folder(folder_).folder.replace("known_hosts", hosts);
}

// Without root's configuration, no key of an administrator is offered.
CommandRun NfsSessions::ask(const std::string& address, const std::string& request) const {
  return run_command(
      {.program = "/usr/bin/ssh",
       .words = {"-F", "none", "-T", "-i", folder_ + "/key", "-oIdentitiesOnly=yes",
                 "-oBatchMode=yes", "-oStrictHostKeyChecking=yes", "-oConnectTimeout=10",
                 "-oKexAlgorithms=curve25519-sha256", "-oGlobalKnownHostsFile=/dev/null",
                 fmt::format(R"(-oUserKnownHostsFile="{}/known_hosts")", folder_), "-l", "root",
                 "--", address, request},
       .timeout_ms = session_timeout_ms});
}

SessionAnswer NfsSessions::own(const std::string& address) const {
  utsname system{};
  ::uname(&system);
  const CommandRun run = ask(address, fmt::format("list {}", std::data(system.nodename)));
  SessionAnswer answer{.trouble = trouble_with_server(run)};
  std::istringstream ids(run.succeeded() ? run.output : "");
  // A shell's profile may print anything.
  for (std::string id; ids >> id;) {
    if (id.starts_with("0x")) answer.sessions.insert(id);
  }
  return answer;
}

std::string NfsSessions::release(const std::string& address,
                                 const std::set<std::string>& sessions) const {
  std::string trouble;
  for (const std::string& id : sessions) {
    const CommandRun run = ask(address, "expire " + id);
    if (!run.succeeded()) trouble = trouble_with_server(run);
  }
  return trouble;
}

}  // namespace xvm::agent
