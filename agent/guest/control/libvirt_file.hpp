// DOMAIN may be libvirt's own file, /etc/libvirt/qemu/NAME.xml. libvirt removes that wherever the
// guest stops or migrates away. Putting it back would define the guest there at libvirt's next
// start, so each node keeps a copy in the resource's state directory instead.
#pragma once

#include "agent/guest/definitions/domain_file.hpp"

#include <string>
#include <string_view>

namespace xvm::agent {

inline constexpr const char* copy_of_libvirts_file = "domain.xml";  // follows the guest's changes
inline constexpr const char* original_of_libvirts_file = "domain.original.xml";

// What a user must know beforehand; empty for any other path. Pure.
std::string warning_of_removal(std::string_view path, const std::string& directory);

// `path`: libvirt's file, or empty where DOMAIN names none on this node. Says what failed.
std::string keep_libvirts_file(const std::string& path, const std::string& directory,
                               const std::string& uuid);

}  // namespace xvm::agent
