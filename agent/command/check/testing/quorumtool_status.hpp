// What corosync-quorumtool -s prints.
#pragma once

#include <fmt/format.h>

#include <string>

namespace xvm::agent {

inline std::string votes(int expected, int total, int quorum, const char* flags,
                         const char* members) {
  return fmt::format(
      "Quorum provider:  corosync_votequorum\nExpected votes:   {}\nTotal votes:      {}\nQuorum:  "
      "         {}\n"
      "Flags:            {}\n\n    Nodeid      Votes {}",
      expected, total, quorum, flags, members);
}

}  // namespace xvm::agent
