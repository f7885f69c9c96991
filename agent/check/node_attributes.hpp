// What the service publishes of its node for `xvm status` and `xvm check`: its release, and when
// its certificates expire.
#pragma once

namespace xvm::agent {

[[noreturn]] void keep_node_published();

}  // namespace xvm::agent
