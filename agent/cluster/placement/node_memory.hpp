// A node's memory and its QEMU domains, as the kernel and libvirt's files tell.
#pragma once

#include "agent/cluster/ocf/memory_report.hpp"

namespace xvm::agent {

// `root` comes before all paths.
placement::NodeMemory read_host_memory(const std::string& root = {});
// Each with the larger of its present memory and that of its next boot.
std::vector<placement::DomainMemory> read_domain_memory(const std::string& state_folder,
                                                        const std::string& root = {});

// Of domain XML; nothing of any other text.
placement::Amounts memory_need_of(const std::string& definition, const std::string& root = {});

}  // namespace xvm::agent
