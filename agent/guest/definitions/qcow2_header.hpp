// The backing file that a qcow2 image names (QEMU's docs/interop/qcow2.txt). Pure. qemu-img would
// cost a process for each file on the storage, and Xen hosts need not have it.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace xvm::agent {

// QEMU writes the name right behind the header and its extensions.
inline constexpr std::size_t qcow2_header_bytes = 65'536;

struct BackingFile {
  std::string name{};    // may be relative to the image; empty: no qcow2 image, or none
  std::string format{};  // empty: not recorded
  friend bool operator==(const BackingFile&, const BackingFile&) = default;
};

bool is_qcow2(std::string_view header);

BackingFile backing_file_in(std::string_view header);

}  // namespace xvm::agent
