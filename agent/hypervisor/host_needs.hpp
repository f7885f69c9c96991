// Everything that a domain definition refers to on its host, after libvirt's domain schema
// (domaincommon.rng). Pure; node_probe.hpp asks a node for each.
#pragma once

#include "agent/hypervisor/definition_facts.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent {

struct HostNeed {
  enum class Kind : std::uint8_t {
    image,           // a regular file that the emulator reads
    file,            // of any type; never opened, since that can block or have effects
    directory,       // must exist; for a file that is created, its parent
    pool,            // detail: the volume, if any
    network,         // detail: the port group, if any
    bridge,          // of the host
    interface,       // any other network device of the host
    filter,          // nwfilter
    secret,          // detail: the usage type; empty: `name` is a UUID
    host_device,     // name: its directory in sysfs
    usb_device,      // name: the vendor; detail: the product
    server,          // that the emulator connects to; detail: the port
    listen_address,  // an address of the host
    port,            // a fixed TCP port
    cpus,            // a cpuset
    numa_nodes,      // a nodeset
    huge_pages,      // name: their size in KiB, or empty; detail: KiB needed
    platform,        // name: the domain type; detail: architecture, machine, emulator by lines
    cpu_model,       // name: the <cpu> element; detail: the platform's name and detail by lines
    security_model,
    tap_name,  // a fixed name for the network device that libvirt creates
  };
  enum class Weight : std::uint8_t {
    required,
    optional,  // the guest boots without it
    doubtful,  // whether it does depends on what cannot be seen
  };

  Kind kind = Kind::file;
  std::string name{};
  std::string detail{};   // of a file: another path that will do as well
  std::string element{};  // of the definition: "disk", "interface", "kernel"
  std::string target{};   // of a disk: "vda"
  Weight weight = Weight::required;
  bool is_written = false;    // a disk that holds the guest's data
  bool is_removable = false;  // the medium of a CD-ROM or floppy drive
  bool has_own_user = false;  // a <seclabel> decides who opens it
  bool gets_a_file = false;   // a directory in which the start creates one: `detail`
};

// Of domain XML; nothing of any other text. `live_xml` adds the backing chains that libvirt found.
std::vector<HostNeed> needs_of(const std::string& xml, const std::string& live_xml = {});

// What is left of them in the facts, which an xl configuration has too.
std::vector<HostNeed> needs_of(const DefinitionFacts& facts);

// The hosts that the emulator connects to, where the definition names no alternative.
std::vector<std::string> sole_servers(const std::string& xml);

// The definition without what tells one guest from another of the same make.
std::string make_of(const std::string& xml);

// Whether all its memory is taken at the start, so that the host cannot overcommit it.
bool reserves_memory(const std::string& xml);

// "1-4,^3,6"
std::vector<unsigned> members_of_set(const std::string& set);

}  // namespace xvm::agent
