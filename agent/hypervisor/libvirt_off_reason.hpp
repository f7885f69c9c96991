// Why a domain is off, where libvirt has forgotten it. Its QEMU driver keeps the reason in memory
// only, and the daemon ends when it is upgraded or idle. The domain's log still has the reason, as
// the name of a constant that is never translated. Blocks as long as the local disk does.
//
//   if (seen.off == OffReason::none && was_powered_off("web")) seen.off = OffReason::shutdown;
#pragma once

#include <string>

namespace xvm::agent {

// Whether the guest's last run on this node ended by its own power-off, before the present daemon
// started. False also: nobody can tell.
bool was_powered_off(const std::string& domain, const std::string& root = "");

}  // namespace xvm::agent
