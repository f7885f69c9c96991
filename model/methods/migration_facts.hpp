// What can be observed of an active guest that bears on its migration. The decision is in
// migration_judgement.hpp.
#pragma once

#include "model/vocabulary/observation.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm {

// Work that somebody else began. libvirt migrates no guest while it lasts.
struct GuestJob {
  enum class Kind : std::uint8_t { backup, block_pull, block_copy, block_commit, snapshot, dump };
  Kind kind = Kind::backup;
  std::string disk{};  // of a block job: "vda"
  friend bool operator==(const GuestJob&, const GuestJob&) = default;
};

// A part of the guest that may tie it to its host.
struct HostTie {
  enum class Kind : std::uint8_t {
    host_device,       // PCI, SCSI, mediated or vDPA
    local_disk,        // writable, on a file system that libvirt does not regard as shared
    nvme_disk,         // a controller of the host
    transient_disk,    // <transient/>
    image_format,      // one that QEMU cannot hand over: vmdk, vdi, ...
    shared_memory,     // <shmem> without role='master'
    host_directory,    // virtiofs or 9p
    invariant_tsc,     // without a frequency
    accelerated_3d,    // virgl
    encrypted_memory,  // <launchSecurity>
  };
  Kind kind = Kind::host_device;
  std::string name{};  // which disk or device, where there can be several
  friend bool operator==(const HostTie&, const HostTie&) = default;
};

struct MigrationFacts {
  Observation seen{};  // unknown: nothing below is known either
  std::vector<GuestJob> jobs{};
  std::vector<HostTie> ties{};
  bool has_snapshots = false;
  bool has_checkpoints = false;
  bool copies_suspended = false;  // the hypervisor cannot track its writes to memory (Xen PV)
  bool is_partly_known = false;   // the hypervisor left a question unanswered
  std::uint64_t memory_mib = 0;   // 0: not known
};

}  // namespace xvm
