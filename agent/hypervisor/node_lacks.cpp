#include "agent/hypervisor/node_lacks.hpp"

#include "agent/hypervisor/libvirt_hypervisor.hpp"

#include "agent/hypervisor/definition_facts.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/hypervisor/node_probe.hpp"
#include "agent/hypervisor/rbd_image.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>

namespace xvm::agent {

namespace {

bool is_program(const std::string& path) { return ::access(path.c_str(), X_OK) == 0; }

bool is_storage_or_address(HostNeed::Kind kind) {
  using enum HostNeed::Kind;
  return kind == image || kind == file || kind == directory || kind == pool ||
         kind == listen_address;
}

}  // namespace

bool is_domain0(const std::string& root) {
  std::ifstream file(root + "/proc/xen/capabilities");
  std::string word;
  while (file >> word) {
    if (word.find("control_d") != std::string::npos) return true;
  }
  return false;
}

// Either libvirt daemon that serves Xen.
bool has_libvirt(const std::string& root) {
  return is_program(root + "/usr/sbin/libvirtd") || is_program(root + "/usr/sbin/virtxend");
}

bool has_hypervisor(const std::string& root) {
  if (is_domain0(root) || sees_emulators()) return true;
  for (const char* tool : {"libvirtd", "virtqemud", "virtxend", "xl", "xm"}) {
    for (const char* folder : {"/usr/sbin/", "/usr/bin/", "/usr/local/sbin/", "/usr/local/bin/"}) {
      if (is_program(root + folder + tool)) return true;
    }
  }
  for (const char* socket : {"libvirt-sock", "virtqemud-sock", "virtxend-sock"}) {
    if (::access((root + "/run/libvirt/" + socket).c_str(), F_OK) == 0) return true;
  }
  return false;
}

std::string default_uri(const std::string& root) {
  if (!is_domain0(root)) return "qemu:///system";
  if (has_libvirt(root)) return "xen:///system";
  for (const char* tool : {"xl", "xm"}) {
    for (const char* folder : {"/usr/sbin/", "/usr/bin/", "/usr/local/sbin/"}) {
      if (is_program(root + folder + tool)) return std::string(tool) + ":///";
    }
  }
  return "xen:///system";
}

There file_there(virConnectPtr node, const std::string& path, bool is_local) {
  const int error = errno_of_path(node, path, is_local, false);
  if (error == ENOENT || error == ENOTDIR) return There::no;
  return error == 0 ? There::yes : There::cannot_tell;
}

// The daemon reads the head of the file, and finds that it is no saved guest. A read that fails has
// the same code, and its text is in the daemon's language, so an empty file has to show it.
bool LibvirtHypervisor::can_read(const std::string& path) {
  const LibvirtConnection::Opened opened = connection_->open();
  if (!opened.lease) return false;
  if (is_rbd_address(path)) return reaches_ceph(opened.lease.get(), path);
  const CText saved(virDomainSaveImageGetXMLDesc(opened.lease.get(), path.c_str(), 0));
  if (saved) return true;
  const LibvirtError error = take_error();
  if (error.code != VIR_ERR_OPERATION_FAILED || error.is_transport()) return false;
  const CText none(virDomainSaveImageGetXMLDesc(opened.lease.get(), "/dev/null", 0));
  const LibvirtError failed_read = take_error();
  return failed_read.code == error.code && failed_read.message != error.message;
}

std::vector<Lack> missing_resources(virConnectPtr node, const DefinitionFacts& needs,
                                    bool is_local) {
  std::vector<Lack> found;
  // None of these needs is asked of the node by its name.
  for (UnmetNeed& unmet : NodeProbe(node, is_local ? "" : "peer").unmet(needs_of(needs))) {
    if (unmet.how == Shortfall::unknown) continue;
    const bool is_network =
        unmet.need.kind == HostNeed::Kind::network || unmet.need.kind == HostNeed::Kind::bridge;
    found.push_back({is_network ? TargetFault::bridge_missing : TargetFault::storage_missing,
                     std::move(unmet.text)});
  }
  return found;
}

std::optional<std::vector<std::string>> lacks_here(const std::string& uri, const GuestTexts& guest,
                                                   bool storage_follows) {
  const DefinitionReading facts = read_definition(guest.definition);
  if (!facts) return std::nullopt;
  LibvirtConnection link({uri});
  const LibvirtConnection::Opened opened = link.open();
  if (!opened.lease) return std::nullopt;
  NodeProbe probe(opened.lease.get(), host_of_uri(uri));
  std::vector<std::string> found;
  bool has_all = true;
  for (UnmetNeed& unmet : probe.unmet(needs_of(guest.definition, guest.live), facts->uuid)) {
    if (unmet.how == Shortfall::unknown || unmet.need.weight != HostNeed::Weight::required)
      continue;
    has_all = false;
    if (!storage_follows || !is_storage_or_address(unmet.need.kind))
      found.push_back(std::move(unmet.text));
  }
  if (!has_all) return found;
  const Called read = LibvirtHypervisor(LibvirtAddress{uri}).check_definition(guest.definition);
  if (read.outcome == CallOutcome::refused) found.push_back(read.detail);
  return found;
}

}  // namespace xvm::agent
