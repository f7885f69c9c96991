// The attributes that change when a node joins, leaves, is fenced or gets a transient standby, as a
// path from the CIB's root.
#pragma once

namespace xvm::agent {

inline constexpr const char* membership_attributes_path =
    "status/node_state/@*[name()!='crm-debug-origin'] | "
    "status/node_state/transient_attributes//nvpair[@name='standby']/@value";

}  // namespace xvm::agent
