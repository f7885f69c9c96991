// For tests only: what DRBD 8.4.11 printed, and a drbdsetup that prints it again.
#pragma once

#include "agent/guest/storage/drbd.hpp"
#include "agent/system/process/testing/command_folder.hpp"

#include <fmt/format.h>

namespace xvm::agent {

struct DrbdState {
  const char* role = "Secondary";
  const char* disk = "UpToDate";
  const char* connection = "Connected";
  const char* peer_role = "Secondary";
  const char* peer_disk = "UpToDate";
  int out_of_sync = 0;

  std::string text() const {
    return fmt::format(R"(web role:{} suspended:no
    write-ordering:flush
  volume:0 minor:1 disk:{}
      size:8152 read:0 written:1072 al-writes:9 bm-writes:0 upper-pending:0
      lower-pending:0 al-suspended:no blocked:no
  peer connection:{} role:{} congested:no
    volume:0 replication:Established peer-disk:{} resync-suspended:no
        received:48 sent:1024 out-of-sync:{} pending:0 unacked:0

)",
                       role, disk, connection, peer_role, peer_disk, out_of_sync);
  }
};

inline DrbdState disconnected(const char* disk = "UpToDate") {
  return {
      .disk = disk, .connection = "Connecting", .peer_role = "Unknown", .peer_disk = "DUnknown"};
}

inline constexpr const char* drbd_device = "/dev/drbd/by-res/web/0";
inline constexpr const char* drbd_fencing = "  disk {\n  fencing  \tresource-and-stonith;\n  }\n";

class DrbdFolder : public CommandFolder {
 protected:
  Drbd drbd(const DrbdState& state, const std::string& shown = "resource web {\n}\n") const {
    put("status", state.text(), 0600);
    put("show", shown, 0600);
    script("drbdsetup", "cat " + path_ + "/$1");
    return {.folder = path_, .bound_ms = 60'000};
  }
};

}  // namespace xvm::agent
