// Definitions that somebody made on a node, which did not become the guest's and were removed
// there. The last one of each node is kept for `xvm status` until an administrator decides: in
// ADMIN or in that node's libvirt, and if that fails, on the node that found it.
#pragma once

#include "agent/guest/definitions/census.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

struct UnappliedEdit {
  std::string node{};
  std::string found{};  // wall time; empty: it is still defined there
  std::string definition{};
  bool was_adopted = false;  // and is kept in case a version that was out of reach outranks it
};

FileStatus keep_edit(const DefinitionPlaces& places, NodeId node, const std::string& definition,
                     bool was_adopted = false);

// Those that can be reached within the peers' patience, the newest first.
std::vector<UnappliedEdit> read_edits(const DefinitionPlaces& places);

// Those that are still defined on a node, then those of `kept` that have not applied after all.
std::vector<UnappliedEdit> open_edits(const DefinitionPlaces& places, const TakenCensus& taken,
                                      const std::vector<UnappliedEdit>& kept);

// Says what failed. Its copy in the quarantine stays.
std::string forget_edit(const DefinitionPlaces& places, const UnappliedEdit& edit);

}  // namespace xvm::agent
