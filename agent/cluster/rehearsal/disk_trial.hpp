// Has this node's QEMU open a guest's disk with its backing chain, as its own user, and read from
// it. libvirt says how, but runs nothing: it would lock the images, and change their owners and
// labels. The disk is opened read-only and without a lock, so its guest may be running.
#pragma once

#include "agent/cluster/rehearsal/trial.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

// For each disk of a QEMU guest, a domain that has nothing else. Pure.
std::vector<TriedDisk> disks_to_try(const std::string& definition);

struct ReadOnlyDisk {
  std::vector<std::string> arguments{};  // of QEMU
  std::string top_node{};
  std::string path{};  // of the top image; empty: it is no file or device
  bool needs_secret = false;
};
// Of a command line as `virsh domxml-to-native` prints it. Pure.
ReadOnlyDisk as_read_only(const std::string& command_line);

// A trial whose target is `not_tried` says why.
Trial try_disk(const std::string& uri, const TriedDisk& disk);

}  // namespace xvm::agent
