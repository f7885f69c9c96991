#include "agent/cluster/report/bug_report.hpp"

#include "agent/cluster/node/cluster_peers.hpp"
#include "agent/cluster/node/host_programs.hpp"
#include "agent/cluster/ocf/own_name.hpp"
#include "agent/cluster/report/redaction.hpp"
#include "agent/cluster/survey/known_resources.hpp"
#include "agent/guest/control/cluster.hpp"
#include "agent/guest/store/local_folder.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/process/background_call.hpp"

#include <fcntl.h>
#include <fmt/format.h>

#include <filesystem>

namespace xvm::agent {
namespace {

using ReportFiles = std::map<std::string, std::string>;  // by name

constexpr std::array node_parts{"versions.txt", "configuration.xml", "corosync.conf", "status.txt",
                                "ha-xvm.log",   "cluster.log",       "libvirt.log",   "qemu.log"};

std::string output_of(const std::string& program, std::vector<std::string> words) {
  const CommandRun run = run_command({.program = program,
                                      .words = std::move(words),
                                      .timeout_ms = 45'000,
                                      .kept_bytes = 4'000'000});
  return run.output + run.errors + (run.end == CommandEnd::exited ? "" : run.note + "\n");
}

std::string journal_of(std::vector<std::string> matches) {
  matches.insert(matches.end(), {"--lines=5000", "--output=short-iso-precise", "--no-pager"});
  return output_of("/usr/bin/journalctl", std::move(matches));
}

std::string raw_configuration() {
  CommandRun answer = CrmClient{}.within(10'000).cib().query("configuration");
  return answer.succeeded() ? std::move(answer.output)
                            : output_of("/bin/cat", {"/var/lib/pacemaker/cib/cib.xml"});
}

std::string raw_part(const std::string& name) {
  const std::string xvm = HostPrograms().xvm;
  if (name == "versions.txt") {
    return output_of(xvm, {"--version"}) + output_of("/bin/uname", {"-a"}) +
           read_text_file("/etc/os-release").text + output_of("/usr/sbin/corosync", {"-v"}) +
           output_of("/usr/bin/virsh", {"version", "--daemon"});
  }
  if (name == "status.txt") return output_of(xvm, {"status"});
  if (name == "ha-xvm.log")
    return journal_of({"_SYSTEMD_UNIT=ha-xvm.service", "+", "SYSLOG_IDENTIFIER=ha-xvm"});
  if (name == "cluster.log")
    return journal_of({"--unit=pacemaker", "--unit=corosync", "--unit=sbd"});
  // At the level of debugging, libvirt logs what it is sent.
  if (name == "libvirt.log")
    return journal_of({"--unit=libvirtd", "--unit=virt*d.service", "--priority=warning"});
  // Only lines with a time: the others are QEMU's command line, which can hold secrets.
  if (name == "qemu.log")
    return output_of(
        "/bin/sh",
        {"-c",
         "cd /var/log/libvirt/qemu && grep -aH '^20' -- *.log | sort -t: -k2 | tail -n 1000 | "
         "sed 's/:/ /'"});
  return "this version of ha-xvm has no such part";
}

struct RedactedNode {
  Redaction redaction{};
  std::string corosync{};
  std::string configuration{};
};

RedactedNode redact_this_node() {
  RedactedNode node;
  node.redaction.allow_name(host_name());
  for (const char* directory : {"/etc/libvirt/qemu", "/run/libvirt/qemu"}) {
    const OpenedFolder domains = open_followed_folder(directory);
    if (!domains.status) continue;
    for (const std::string& file : domains.folder.list().names) {
      if (file.ends_with(".xml"))
        node.redaction.allow_names_of_domain(domains.folder.read(file).text);
    }
  }
  node.corosync = node.redaction.of_corosync(read_text_file("/etc/corosync/corosync.conf").text);
  node.configuration = node.redaction.of_configuration(raw_configuration());
  return node;
}

// `uri` empty: this node.
Checked<ReportFiles> files_of_node(const std::string& uri) {
  LibvirtConnection::Opened there;
  if (!uri.empty()) there = LibvirtConnection({uri}).open();
  if (!uri.empty() && !there.lease) return Problem{.text = there.error.message};
  ReportFiles files;
  for (const char* name : node_parts) {
    const ServiceReply reply = uri.empty() ? part_of_report(name)
                                           : call_service(there.lease.get(), report_topic, name,
                                                          {.answer = std::chrono::seconds(60)});
    if (!reply && files.empty()) return reply.error();
    files[name] = reply ? *reply : reply.error().text;
  }
  return files;
}

ReportFiles collect_report(std::vector<std::string>& missing) {
  const auto until = std::chrono::steady_clock::now() + std::chrono::minutes(2);
  ClusterPeers peers = find_peers(default_state_folder);
  if (peers.self.empty()) peers.self = pacemaker::own_name({}, 2'000);
  if (peers.self.empty()) peers.self = "this-node";
  for (const std::string& node : configured_nodes()) peers.uris.try_emplace(node);
  peers.uris[peers.self].clear();
  std::map<std::string, std::future<Checked<ReportFiles>>> asked;
  for (const auto& [node, uri] : peers.uris) {
    if (uri.empty() && node != peers.self) {
      missing.push_back(node + ": no guest has a peer_uri that leads there");
      continue;
    }
    asked[node] = in_background(std::bind_front(files_of_node, uri));
  }
  const Redaction redaction = redact_this_node().redaction;
  ReportFiles files;
  for (const std::string command : {"check", "history", "rule", "capacity"})
    files[command + ".txt"] = redaction.of_text(output_of(HostPrograms().xvm, {command}));
  for (auto& [node, answer] : asked) {
    const auto parts = answer_by(answer, until).value_or(Problem{.text = "timed out"});
    if (!parts) missing.push_back(node + ": " + parts.error().text);
    for (const auto& [name, text] : parts.value_or({}))
      files[fmt::format("{}.{}", node, name)] = text;
  }
  if (!missing.empty())
    files["missing.txt"] = redaction.of_text(fmt::format("{}", fmt::join(missing, "\n")));
  return files;
}

// Returns why it failed.
std::string pack_report(const ReportFiles& files, const std::string& path) {
  std::string directory = path + ".XXXXXX";
  if (::mkdtemp(directory.data()) == nullptr) return failed_status("create", directory, errno).text;
  const std::string inner = directory + "/xvm-report";
  std::string error = make_folder(inner).text;
  for (const auto& [name, text] : files) {
    if (error.empty()) error = open_folder(inner).folder.replace(name, text).text;
  }
  if (error.empty()) {
    error = run_command({.program = "/bin/tar",
                         .words = {"-czf", path, "-C", directory, "xvm-report"},
                         .timeout_ms = 60'000})
                .note;
  }
  std::error_code ignored;
  std::filesystem::remove_all(directory, ignored);
  return error;
}

}  // namespace

ServiceReply part_of_report(const std::string& name) {
  // Nothing in it comes from a configuration or a guest.
  if (name == "versions.txt") return raw_part(name);
  const RedactedNode node = redact_this_node();
  if (name == "configuration.xml") return node.configuration;
  return name == "corosync.conf" ? node.corosync : node.redaction.of_text(raw_part(name));
}

Checked<std::vector<std::string>, std::string> write_report(const std::string& path) {
  if (!Descriptor(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600)).valid())
    return failed_status("create", path, errno).text;
  silence_libvirt();
  std::vector<std::string> missing;
  std::string error = pack_report(collect_report(missing), std::filesystem::absolute(path));
  if (error.empty()) return missing;
  (void)::unlink(path.c_str());
  return error;
}

}  // namespace xvm::agent
