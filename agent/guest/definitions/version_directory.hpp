// A guest's versions in ADMIN or in a node's state directory: BASE/.definitions/UUID, with a file
// version.STAMP.AMENDMENT for each of the last few. No file replaces another, so a slow writer
// cannot bring an older version back. Blocks as long as the file system does.
#pragma once

#include "agent/guest/definitions/plain_export.hpp"
#include "agent/guest/definitions/stored_version.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <string>

namespace xvm::agent {

class VersionDirectory {
 public:
  // BASE/RESOURCE must exist: a BASE without it is an ADMIN that is not mounted.
  VersionDirectory(const std::string& base, const std::string& resource, VersionOwner owner);

  const std::string& path() const { return path_; }

  StoreReading read() const;
  // Unless it has a newer one.
  FileStatus keep(const StoredVersion& stored, const ExportAuthor& author) const;

  // Makes the directory, for the notes that are kept beside the versions.
  OpenedFolder create() const;

 private:
  StoreReading read_versions() const;

  std::string resource_path_;
  std::string parent_;
  std::string path_;
  VersionOwner owner_;
};

}  // namespace xvm::agent
