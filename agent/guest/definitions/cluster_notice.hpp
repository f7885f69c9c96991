// What Pacemaker's configuration says of a version that a node has missed, so that this node does
// not boot an older one. It is written only then. Blocks as long as cibadmin does.
#pragma once

#include "agent/guest/definitions/stored_version.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/pacemaker/cibadmin.hpp"

#include <string>

namespace xvm::agent {

// Empty also where the cluster does not answer: it then lets nothing start.
definitions::Notice read_notice(const VersionOwner& owner,
                                const std::string& program = cibadmin_path);

// Unless there is a newer one.
FileStatus keep_notice(const definitions::Notice& notice, const VersionOwner& owner,
                       const std::string& program = cibadmin_path);

}  // namespace xvm::agent
