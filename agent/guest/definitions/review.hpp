// What `xvm status` says of a guest's definitions. Changes nothing.
#pragma once

#include "agent/guest/definitions/places.hpp"

#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

struct DefinitionReview {
  definitions::Version version{};  // the newest that is stored
  std::string definition{};
  std::vector<std::string> remarks{};
  std::vector<std::string> pending{};          // what the next boot of the running guest changes
  std::map<std::string, std::string> lacks{};  // by node: why it could not define the guest
};

DefinitionReview review_definitions(const DefinitionPlaces& places);

}  // namespace xvm::agent
