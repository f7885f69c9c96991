// A resource's directory outlives its guest. What it holds of a former guest moves to the
// subdirectory former.UUID, where it blocks nothing and is not lost. Blocks as the file system
// does.
#pragma once

#include "agent/system/files/atomic_file.hpp"

#include <string>

namespace xvm::agent {

inline constexpr std::string_view former_prefix = "former.";

std::string former_directory(const std::string& directory, const std::string& uuid);

// The exports and copies of DOMAIN's file, unless the export is of the guest `current`.
FileStatus set_exports_aside(const std::string& directory, const std::string& current);

// The state file, the last decisions and what else methods noted.
FileStatus set_notes_aside(const std::string& directory, const std::string& former);

// Oldest first, so that an interruption leaves the newest one in force.
FileStatus set_claims_aside(const std::string& directory, const std::string& former);

}  // namespace xvm::agent
