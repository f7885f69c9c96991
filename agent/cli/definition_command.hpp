// `xvm definition`: prints a guest's current definition, or makes another one the current one,
// whether the guest runs or not. Any node. May leave threads behind: end the process by _exit.
#pragma once

#include "agent/definitions/places.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

struct DefinitionOrder {
  std::string file{};
  std::vector<std::string> images{};
  bool uses_stored = false;
  bool shows_edit = false;
  bool uses_edit = false;
  bool discards_edit = false;
  bool forces = false;  // although it names a disk that the guest has left
};

struct DefinitionEnd {
  bool is_done = false;
  std::string message{};     // one line
  std::string definition{};  // to print as it is
};

DefinitionEnd obey_definition_order(const DefinitionPlaces& places, const DefinitionOrder& order);

}  // namespace xvm::agent
