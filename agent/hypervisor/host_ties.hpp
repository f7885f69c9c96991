// Finds the parts of a running libvirt domain that may keep it from migrating.
//
//   read_host_ties(live_xml, [](const ImageSource& image) { return is_local(image.path); })
#pragma once

#include "model/methods/migration_facts.hpp"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

// A path, or a volume of a storage pool.
struct ImageSource {
  std::string path;
  std::string pool;
  std::string volume;
};

// `is_local` is asked about each image that the guest may write to.
std::vector<HostTie> read_host_ties(const std::string& xml,
                                    const std::function<bool(const ImageSource&)>& is_local);

// As libvirt's virFileIsSharedFS judges it on this node. Nothing: this node has no such file.
// Blocks as long as the file system likes.
std::optional<bool> is_on_shared_storage(const std::string& path,
                                         const std::string& qemu_conf = "/etc/libvirt/qemu.conf");

}  // namespace xvm::agent
