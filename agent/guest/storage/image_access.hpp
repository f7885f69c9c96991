// What a disk image or device answers when it is opened. Nothing is written, and no lock is taken.
// Each call blocks for as long as the storage does.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent {

enum class ImageState : std::uint8_t {
  free,  // also where this process may not look
  missing,
  failing,
  locked,  // as QEMU locks an image that nobody else may write to
  leased,  // as virtlockd does
};

struct ImageLook {
  ImageState state = ImageState::free;
  std::string error{};  // when failing
};

ImageLook look_at_image(const std::string& path);

inline constexpr const char* no_answer = "does not answer";

struct DirectRead {
  bool is_conclusive = false;     // false: the file is gone, or may not be opened here and now
  std::string error{};            // of the storage; follows the path in a sentence
  std::uint64_t file_system = 0;  // 0: not known, or a device
};

// The first block, past the page cache. Also takes the address of an RBD image.
DirectRead read_directly(const std::string& path);

}  // namespace xvm::agent
