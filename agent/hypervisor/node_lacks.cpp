#include "agent/hypervisor/node_lacks.hpp"

#include "agent/hypervisor/libvirt_hypervisor.hpp"

#include "agent/hypervisor/emulator.hpp"
#include "agent/store/definition_files.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>

namespace xvm::agent {

// --- host facts ----------------------------------------------------------------------------------

namespace {

bool is_program(const std::string& path) { return ::access(path.c_str(), X_OK) == 0; }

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

// --- node lacks ----------------------------------------------------------------------------------

namespace {

There there_after(int code_of_absence) {
  const LibvirtError error = take_error();
  const bool is_certain = error.code == code_of_absence && !error.is_transport();
  return is_certain ? There::no : There::cannot_tell;
}

There pool_there(virConnectPtr node, const std::string& name) {
  const PoolHandle pool(virStoragePoolLookupByName(node, name.c_str()));
  if (!pool) return there_after(VIR_ERR_NO_STORAGE_POOL);
  return virStoragePoolIsActive(pool.get()) == 0 ? There::no : There::yes;
}

There network_there(virConnectPtr node, const std::string& name) {
  const NetworkHandle network(virNetworkLookupByName(node, name.c_str()));
  if (!network) return there_after(VIR_ERR_NO_NETWORK);
  return virNetworkIsActive(network.get()) == 0 ? There::no : There::yes;
}

bool is_missing(const std::string& path) {
  return ::access(path.c_str(), F_OK) != 0 && (errno == ENOENT || errno == ENOTDIR);
}

There bridge_there(virConnectPtr node, const std::string& name, bool is_local) {
  const There seen = file_there(node, "/sys/class/net/" + name, is_local);
  if (is_local || seen != There::cannot_tell) return seen;
  // Active or not: a bridge that no port carries says "down", and guests run on it.
  const InterfaceHandle interface(virInterfaceLookupByName(node, name.c_str()));
  return interface ? There::yes : there_after(VIR_ERR_NO_INTERFACE);
}

// libvirt compares on a migration only where the definition asks for it (check='none' does not).
std::string fault_of_processor(virConnectPtr node, const DefinitionFacts& facts) {
  if (facts.processor.empty()) return {};
  const auto text = [](const std::string& t) { return t.empty() ? nullptr : t.c_str(); };
  const int verdict = virConnectCompareHypervisorCPU(
      node, text(facts.emulator), text(facts.architecture), text(facts.machine), text(facts.type),
      facts.processor.c_str(), VIR_CONNECT_COMPARE_CPU_FAIL_INCOMPATIBLE);
  if (verdict >= 0) return {};
  const LibvirtError error = take_error();
  return error.code == VIR_ERR_CPU_INCOMPATIBLE ? error.message : std::string();
}

}  // namespace

There file_there(virConnectPtr node, const std::string& path, bool is_local) {
  if (is_local) return is_missing(path) ? There::no : There::yes;
  const CText saved(virDomainSaveImageGetXMLDesc(node, path.c_str(), 0));
  if (saved) return There::yes;
  const virError* why = virGetLastError();
  const int system_error = why != nullptr && why->code == VIR_ERR_SYSTEM_ERROR ? why->int1 : 0;
  const LibvirtError error = take_error();
  if (system_error == ENOENT || system_error == ENOTDIR) return There::no;
  // It was opened, and is no saved guest.
  const bool was_read = error.code == VIR_ERR_OPERATION_FAILED || system_error == EISDIR;
  return was_read && !error.is_transport() ? There::yes : There::cannot_tell;
}

// The daemon reads the head of the file, and finds that it is no saved guest. A read that fails has
// the same code, and only its text tells.
bool LibvirtHypervisor::can_read(const std::string& path) {
  const LibvirtConnection::Opened opened = connection_->open();
  if (!opened.lease) return false;
  const CText saved(virDomainSaveImageGetXMLDesc(opened.lease.get(), path.c_str(), 0));
  if (saved) return true;
  const LibvirtError error = take_error();
  return error.code == VIR_ERR_OPERATION_FAILED && !error.is_transport() &&
         error.message.find("failed to read") == std::string::npos;
}

std::vector<Lack> missing_resources(virConnectPtr node, const DefinitionFacts& needs,
                                    bool is_local) {
  std::vector<Lack> found;
  const auto add = [&found](TargetFault fault, const char* what, const std::string& name) {
    found.push_back({fault, fmt::format("no {}{}", what, name)});
  };
  for (const PoolVolume& volume : needs.volumes) {
    if (pool_there(node, volume.pool) != There::no) continue;
    add(TargetFault::storage_missing, "active storage pool ", volume.pool);
  }
  for (const std::string& path : needs.paths) {
    if (file_there(node, path, is_local) == There::no) add(TargetFault::storage_missing, "", path);
  }
  for (const std::string& name : needs.networks) {
    if (network_there(node, name) != There::no) continue;
    add(TargetFault::bridge_missing, "active network ", name);
  }
  for (const std::string& name : needs.bridges) {
    if (bridge_there(node, name, is_local) != There::no) continue;
    add(TargetFault::bridge_missing, "bridge ", name);
  }
  return found;
}

std::optional<std::vector<std::string>> lacks_here(const std::string& uri,
                                                   const GuestTexts& guest) {
  const DefinitionReading needs = read_definition(guest.definition);
  if (!needs) return std::nullopt;
  LibvirtConnection link({uri});
  const LibvirtConnection::Opened opened = link.open();
  if (!opened.lease) return std::nullopt;
  std::vector<std::string> found;
  for (Lack& lack : missing_resources(opened.lease.get(), *needs, true)) {
    found.push_back(std::move(lack.text));
  }
  // Only the definition of the running guest says which processor "host-model" became.
  const DefinitionReading live = read_definition(guest.live);
  const DefinitionFacts& running = live ? *live : *needs;
  if (std::string why = fault_of_processor(opened.lease.get(), running); !why.empty()) {
    found.push_back(std::move(why));
  }
  const Called read = LibvirtHypervisor(LibvirtAddress{uri}).check_definition(guest.definition);
  if (read.outcome == CallOutcome::refused) found.push_back(read.detail);
  return found;
}

}  // namespace xvm::agent
