// libvirt's hooks that name a guest. A stand-in has another name, so they cannot be tried, only
// compared between the nodes.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

// By guest: a hash of the files that have its name in their path or text. Others are left out.
std::map<std::string, std::string> hooks_of(const std::vector<std::string>& guests,
                                            const std::string& directory = "/etc/libvirt/hooks");

}  // namespace xvm::agent
