// Why a guest of xl has gone. Xen forgets a domain with its last page; only the log of the process
// that xl leaves behind for each guest, xl-NAME.log, says how it ended.
//
//   off_reason_in("Domain 3 has shut down, reason code 0 0x0\n...") == OffReason::shutdown
#pragma once

#include "agent/hypervisor/hypervisor.hpp"

#include <sys/types.h>
#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>

namespace xvm::agent {

// How far a running "xl migrate" is, from what it prints: "xc: Frames iteration 1 of 5: 2048/24576
// 8%" and the like. Counts are pages of 4 KiB. Feed() and now() from any threads.
//
//   CopyProgress progress;
//   order.watch_errors = [&](std::string_view bytes) { progress.feed(bytes); };
class CopyProgress {
 public:
  void begin();  // of a copy: nothing is known of it yet
  void end();
  // Bytes as they come; a line may come in pieces. Lines end with '\n' or '\r'.
  void feed(std::string_view bytes);
  MigrationProgress now() const;

 private:
  void take_line(std::string_view line);

  mutable std::mutex mutex_;
  std::string begun_;  // of a line
  MigrationProgress progress_;
};

// What "xl info" and "xm info" tell of a node that matters to a migration: the version of Xen and
// the memory that is surely not there.
//
//   HostFacts f = read_info("xen_major : 4\nxen_minor : 17\nxen_extra : .4-pre\nfree_memory :
//   900\n"); f.xen_version == 4'017'004
struct HostFacts {
  std::uint64_t xen_version = 0;  // major * 1'000'000 + minor * 1'000 + release; 0: not told
  std::uint64_t free_mib = 0;
  // Domain-0 has a fixed amount (dom0_mem=): what is not free now cannot be had. Otherwise the
  // toolstack takes memory away from Domain-0 when a guest needs it.
  bool memory_is_fixed = false;
};

HostFacts read_info(std::string_view text);

// Of the newest event in the log. None: it tells no end (a reboot, a suspend, a guest that was
// begun since and whose end nobody saw).
OffReason off_reason_in(std::string_view log);

// The last 64 KiB of FOLDER/xl-NAME.log, or of xl-NAME--incoming.log, where a guest's story is that
// came by migration: the one that was written later. None when neither can be read.
OffReason read_off_reason(const std::string& folder, const std::string& name);

}  // namespace xvm::agent
