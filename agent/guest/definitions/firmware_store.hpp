// Where the versions of one firmware file are kept. A node's libvirt has a record, and the content
// in chunks, all as secrets; a change sends only the chunks that differ. A record without chunks
// tells that a version exists, and is no secret. As a notice it is also in ADMIN or in a private
// node attribute, for the nodes that have missed it. Each node is also told whose file has that
// path. Blocks as long as these places do.
#pragma once

#include "agent/guest/definitions/firmware_file.hpp"
#include "agent/guest/definitions/places.hpp"
#include "model/text/json.hpp"

#include <optional>
#include <string>
#include <vector>

template <>
struct xvm::json::Shape<xvm::definitions::FirmwareVersion> {
  using T = definitions::FirmwareVersion;
  static constexpr bool is_part = true;
  static constexpr std::tuple fields{Field{"stamp"sv, &T::stamp}, Field{"content"sv, &T::content},
                                     Field{"origin"sv, &T::origin}};
};

namespace xvm::agent {

struct FirmwareRecord {
  definitions::FirmwareVersion version{};
  std::string node{};                   // that has read it from its file
  std::vector<std::uint64_t> chunks{};  // their digests
  friend bool operator==(const FirmwareRecord&, const FirmwareRecord&) = default;
};

struct GuestsFile {
  std::string uuid{};
  FirmwareFile file{};
};

// Of a path in libvirt's own directories. No UUID: it is no protected guest's.
Checked<GuestsFile> find_guest_of_file(Hypervisor& node, const std::string& path);

class FirmwareStore {
 public:
  FirmwareStore(DefinitionPlaces places, FirmwareFile file);

  // Nothing: the node does not answer.
  std::optional<FirmwareRecord> record_on(NodeId node) const;
  // Empty unless it is whole.
  std::string content_on(NodeId node, const FirmwareRecord& record) const;
  // Unless the node has a newer one. Returns why it failed.
  std::string keep_on(NodeId node, FirmwareRecord record, std::string_view content) const;
  Called forget_on(Hypervisor& node) const;

  // This node notes the mark of the file that the guest has left here. A relabelling or a backup
  // program changes the time of such a file, and must not pass for a restore.
  definitions::FileUse use_of(const FirmwareContent& file) const;
  void note_left(const FirmwareContent& file) const { note(std::to_string(file.mark)); }
  void note_in_use() const;

  FirmwareRecord notice() const;
  void keep_notice(FirmwareRecord record) const;

 private:
  bool may_have_content(NodeId node) const { return node == p_.self || p_.may_send_secrets; }
  void note(const std::string& use) const;
  Called list_path_on(Hypervisor& node) const;
  Called unlist_path_on(Hypervisor& node) const;
  std::string uuid_of(std::uint64_t chunk = 0) const;

  DefinitionPlaces p_;
  FirmwareFile file_;
  std::string name_;
};

}  // namespace xvm::agent
