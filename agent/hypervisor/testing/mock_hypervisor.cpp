#include "agent/hypervisor/testing/mock_hypervisor.hpp"

namespace xvm::agent {

MockHypervisor::MockHypervisor() = default;
MockHypervisor::~MockHypervisor() = default;

}  // namespace xvm::agent
