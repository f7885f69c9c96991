// The online nodes on which Pacemaker has found our resource agent, as a path below the CIB's root.
#pragma once

namespace xvm::agent {

// A remote node never joins; in_ccm is a truth value or, since Pacemaker 2.1.7, a time. A probe
// ends with 5 where the agent or the hypervisor is not installed.
inline constexpr const char* agent_members_path =
    "/status/node_state[@join='member' or (@remote_node='true' and @in_ccm!='false' and "
    "@in_ccm!='0')][lrm/lrm_resources/lrm_resource[@provider='ha-xvm' and @type='guest']/"
    "lrm_rsc_op[@rc-code!='5']]";

}  // namespace xvm::agent
