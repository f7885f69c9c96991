// What a node certainly lacks to run a guest: the findings of node_probe.hpp without the unknown
// ones, for validate, status, plan, take-over and the methods. Blocks as long as the daemon does.
//
//   if (const auto lacks = lacks_here("qemu:///system", {exported, live})) tell(*lacks);
#pragma once

#include "agent/hypervisor/definition_facts.hpp"
#include "model/ports/hypervisor.hpp"

#include <libvirt/libvirt.h>

#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

namespace xvm::agent {

// What kind of host this is, without asking libvirt: is it Domain-0, and which hypervisor is meant
// when nobody names one. What validate looks for on a node is agent/guest/inspection's.
//
//   const std::string uri = configured.empty() ? default_uri() : configured;

// /proc/xen/capabilities says "control_d"; a Xen guest has the file, too, but not the word.
bool is_domain0(const std::string& root = "");

bool has_libvirt(const std::string& root = "");

// Whether guests can run here at all: some daemon or toolstack is installed, or listens, or an
// emulator runs. A node that only votes in its cluster has none of them.
bool has_hypervisor(const std::string& root = "");

// "xen:///system" on a Domain-0, "xl:///" or "xm:///" where libvirt is not installed and that is;
// else "qemu:///system". libvirt itself would fall back to QEMU on a Xen node whose daemon is not
// ready.
std::string default_uri(const std::string& root = "");

struct Lack {
  TargetFault fault = TargetFault::storage_missing;
  std::string text{};  // "no active network lan7"
};

// Asked and answered; nothing when this daemon cannot tell (no such driver loaded).
enum class There : std::uint8_t { yes, no, cannot_tell };

// A file or directory on the daemon's node. Xen's driver cannot tell.
There file_there(virConnectPtr node, const std::string& path, bool is_local);

std::vector<Lack> missing_resources(virConnectPtr node, const DefinitionFacts& needs,
                                    bool is_local);

struct GuestTexts {
  std::string definition{};
  std::string live{};  // of the running guest, with its backing chains; may be empty
};

// Of the node whose libvirt is at `uri`; nothing: it does not answer. `storage_follows`: other
// resources will bring files, devices, pools and addresses there, so those do not count.
std::optional<std::vector<std::string>> lacks_here(const std::string& uri, const GuestTexts& guest,
                                                   bool storage_follows = false);

}  // namespace xvm::agent
