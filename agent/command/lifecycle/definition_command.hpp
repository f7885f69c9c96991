// `xvm definition`: prints a guest's current definition, or makes another one the current one,
// whether the guest runs or not. Any node. May leave threads behind: end the process by _exit.
#pragma once

#include "agent/guest/definitions/places.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

struct DefinitionOrder {
  std::string file{};
  std::vector<std::string> images{};
  bool uses_stored = false;
  bool accepts_tpm_loss = false;
  bool uses_firmware = false;
  bool discards_firmware = false;
  bool shows_edit = false;
  bool uses_edit = false;
  bool discards_edit = false;
  bool forces = false;  // although it names a disk that the guest has left
  bool only_checks = false;
  // With `file`:
  std::string origin{};    // what messages call it; empty: its path
  std::string replaces{};  // the definition that was edited, which must still be the current one
  bool keeps_name = false;

  std::vector<std::string> uris{};  // of the nodes, whose other guests must keep their disks
};

struct DefinitionEnd {
  bool is_done = false;
  std::string message{};           // one line
  std::string definition{};        // to print as it is
  bool is_conflict = false;        // DefinitionOrder::replaces is no longer current
  bool has_changed_files = false;  // of the firmware, or the record of an edit
};

DefinitionEnd obey_definition_order(const DefinitionPlaces& places, const DefinitionOrder& order);

}  // namespace xvm::agent
