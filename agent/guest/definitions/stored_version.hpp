// A version of a definition with all that travels with it, and its text: a line with the record
// "definition-version", then the record "definition-content", whose hash the first one has. Pure.
#pragma once

#include "agent/guest/definitions/disk_images.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "model/definitions/version.hpp"
#include "model/records/resource_records.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

struct VersionContent {
  std::string definition{};
  std::vector<Snapshot> snapshots{};
  std::vector<std::string> unrestored{};  // names of those that the home's libvirt did not accept
  std::vector<DiskImage> copies{};        // block copies in progress
  std::vector<std::string> backup_files{};
  std::vector<std::string> directories{};  // where the guest has had images, the latest first
  std::string applied_file{};              // hash of DOMAIN's file when it was last applied
  friend bool operator==(const VersionContent&, const VersionContent&) = default;
};

struct StoredVersion {
  definitions::Version version{};
  VersionContent content{};
  friend bool operator==(const StoredVersion&, const StoredVersion&) = default;
};

// What a store answers.
struct StoreReading {
  bool answered = false;
  StoredVersion stored{};         // the newest intact one, if any
  definitions::Notice damaged{};  // a newer one that cannot be read
  std::string trouble{};
};

// Whose versions they are. Nodes are stored by name; one that has left the list reads as none.
struct VersionOwner {
  std::string uuid;
  records::NodeNames names;
};

struct VersionText {
  std::string head{};  // one line, with its end
  std::string body{};
};
VersionText text_of_version(const StoredVersion& stored, const VersionOwner& owner);

struct VersionHead {
  definitions::Version version{};
  records::ContentMark body{};
};
// Of the first line of `text`.
Checked<VersionHead> parse_version_head(std::string_view text, const VersionOwner& owner);
Checked<StoredVersion> parse_version(std::string_view text, const VersionOwner& owner);

}  // namespace xvm::agent
