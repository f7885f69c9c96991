// The file from which VirtualDomain boots a released guest. Every node must read the same one, so
// it goes into a directory that they provably share. Blocks as long as storage and libvirt do.
#pragma once

#include "agent/hypervisor/hypervisor.hpp"

#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

// Where to try, the best first: the guest's own file, then one beside each of its disks. Pure.
std::vector<std::string> config_candidates(const std::string& resource,
                                           const std::string& domain_file,
                                           const std::string& definition);

// Why VirtualDomain could not use that path for the guest; empty: it can. `peers`: their URIs by
// name. Where their libvirt cannot tell, only a path that the administrator chose is trusted.
std::string fault_of_config(const std::string& path, const DomainKey& key,
                            const std::map<std::string, std::string>& peers, bool is_chosen);

// Keeps a file with other content as PATH.before-release. Returns why it failed.
std::string write_config(const std::string& path, const std::string& definition);

}  // namespace xvm::agent
