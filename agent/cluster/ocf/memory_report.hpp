// A node's memory and its domains, which its service publishes in a private node attribute.
#pragma once

#include "agent/pacemaker/private_attribute.hpp"
#include "model/placement/capacity.hpp"

namespace xvm::agent {

PrivateAttribute memory_attribute(const CrmClient& crm);

std::string to_attribute(const placement::NodeMemory& memory);
// By node; without those that cannot be read.
std::map<std::string, placement::NodeMemory> read_memory_reports(
    const std::vector<NodeValue>& values);

// As a report can hold it.
std::uint32_t as_reported(std::int64_t mib);

}  // namespace xvm::agent
