// What the agent reads out of a libvirt domain definition: identity, policies, and what the domain
// needs of a node. Reads nothing else and never judges.
//
//   DefinitionReading r = read_definition("<domain type='kvm'>...");
//   r && r->on_crash == "destroy"
#pragma once

#include "model/text/foreign_text.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

struct PoolVolume {
  std::string pool;
  std::string volume;
  friend bool operator==(const PoolVolume&, const PoolVolume&) = default;
};

struct DefinitionFacts {
  std::string type;     // kvm, qemu, xen, test
  std::string os_type;  // hvm; Xen: linux or xen is PV, xenpvh is PVH
  std::string architecture;
  std::string machine;
  std::string emulator;
  std::string processor;  // <cpu> with a model that a node must have; empty: any will do
  std::string name;
  std::string uuid;                   // lower case with dashes; empty: the definition has none
  std::string on_crash;               // destroy when not given (libvirt's default)
  std::string on_reboot;              // restart when not given
  bool nvram = false;                 // UEFI variables in a file of this node
  bool tpm = false;                   // emulated or passed-through TPM: state on this node
  std::uint64_t memory_kib = 0;       // of the balloon now, else the maximum
  std::vector<std::string> paths;     // absolute paths of disk images, kernel, initrd, loader
  std::vector<PoolVolume> volumes;    // disks that name a storage pool
  std::vector<std::string> bridges;   // host bridges
  std::vector<std::string> networks;  // libvirt networks

  // Xen without shadow paging cannot log the dirty pages of such a guest.
  bool is_xen_pv() const { return type == "xen" && (os_type == "linux" || os_type == "xen"); }
  friend bool operator==(const DefinitionFacts&, const DefinitionFacts&) = default;
};

// Or one line: what is wrong and where.
using DefinitionReading = Checked<DefinitionFacts, std::string>;

DefinitionReading read_definition(std::string_view xml);

// Reads an xl domain configuration (xl.cfg(5)): KEY=VALUE pairs, separated by line ends or
// semicolons; a value is a quoted string, a number or a list in brackets, nested and over several
// lines if it likes. Strict: xl itself stops at the first thing that it does not understand, too.
//
//   DefinitionReading r = read_xl_config("name='web1'\ntype='pvh'\nmemory=512\n");
//   r->name == "web1" && r->os_type == "xenpvh"

// A name must be there; type and builder tell the guest's kind, PV when both are missing. A vtpm
// counts as TPM. Of disks and network cards the paths and bridges are read that a node must have.
DefinitionReading read_xl_config(std::string_view text);

// XML when the first thing that is no blank is '<', else an xl configuration. The UUID of the
// facts, when there is one, has the usual form; another one is an error.
DefinitionReading read_any_definition(std::string_view text);

// Whether read_any_definition would take it for XML.
bool is_xml(std::string_view text);

// The definition with that UUID if it has none; every other byte stays.
std::string with_uuid(std::string_view text, const std::string& uuid);

}  // namespace xvm::agent
