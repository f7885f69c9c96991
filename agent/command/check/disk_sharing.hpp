// Whether a path means the same disk on every node. A copy under the same name would boot, with old
// data. Only reads, and blocks as long as the storage does.
#pragma once

#include <string>
#include <vector>

namespace xvm::agent {

struct DiskSharing {
  enum class Kind : std::uint8_t {
    unseen,        // this node does not have it
    local,         // on a file system that only this node has
    shared,        // as far as this node can tell
    unidentified,  // a device without a worldwide name
  };
  Kind kind = Kind::unseen;
  std::string path{};
  // Whoever has the same disk has these paths too: neighbouring files, or the device's unique name.
  std::vector<std::string> witnesses{};
};

DiskSharing sharing_of(const std::string& path);

}  // namespace xvm::agent
