// What the nodes have of one firmware file of a guest, and the changes to that: the executor of
// model/definitions/firmware.hpp, for firmware_keeper.hpp and firmware_hand_over.hpp.
#pragma once

#include "agent/guest/definitions/census.hpp"
#include "agent/guest/definitions/firmware_inquiry.hpp"
#include "agent/guest/definitions/firmware_store.hpp"

#include <string>
#include <utility>
#include <vector>

namespace xvm::agent {

NodeSet answering_nodes(const TakenCensus& census);

// Why no content travels between the nodes. Empty: it does.
std::string obstacle_to_copy(const DefinitionPlaces& places);

class FirmwareCensus {
 public:
  using Records = std::vector<std::pair<NodeId, FirmwareRecord>>;

  // Reads the records of `nodes`. `places` must outlive it.
  FirmwareCensus(const DefinitionPlaces& places, FirmwareFile file, NodeSet nodes);

  const FirmwareFile& file() const { return file_; }
  const FirmwareStore& store() const { return store_; }
  const FirmwareRecord& newest() const { return newest_; }
  const Records& records() const { return records_; }  // the newest first
  bool has_answered(NodeId node) const;

  // With the files of those who have replied, where this one is the request's `position`.
  definitions::FirmwareView view(NodeId node, NodeId home, const FirmwareReplies& replies = {},
                                 std::size_t position = 0) const;

  // Where the guest may have run before it was protected, or under a release that copies nothing.
  NodeId other_node_with_file(NodeId node, const definitions::Version& version) const;

  // The newest that is whole.
  std::pair<FirmwareRecord, std::string> fetch() const;

  // To all nodes; whoever answers later is sent it all the same. Returns the failures.
  std::string deliver(const FirmwareRecord& record, const std::string& bytes) const;

  // For the verdict `undecided`.
  std::string describe_rival(const definitions::FirmwareView& view) const;

 private:
  const DefinitionPlaces& p_;
  FirmwareFile file_;
  FirmwareStore store_;
  Records records_;
  FirmwareRecord newest_;
};

}  // namespace xvm::agent
