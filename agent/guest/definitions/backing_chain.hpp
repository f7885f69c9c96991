// The files beneath an image, as the images themselves name them. Blocks as long as the storage
// does.
#pragma once

#include "agent/guest/definitions/disk_images.hpp"

#include <vector>

namespace xvm::agent {

// The nearest first. It ends at a raw image, whose header is the guest's to write, and before one
// on the network.
std::vector<DiskImage> backing_chain_of(DiskImage image);

// Whether the definition calls it qcow2, and its file is something else.
bool is_mislabelled(const DiskImage& image);

}  // namespace xvm::agent
