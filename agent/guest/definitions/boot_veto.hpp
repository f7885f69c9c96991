// Why a guest must not boot, with the commands by which an administrator decides.
#pragma once

#include "agent/guest/definitions/census.hpp"
#include "agent/guest/definitions/storage_inspection.hpp"

#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

struct BootVeto {
  Reason reason = Reason::none;
  std::string text{};
};

// The images that may be newer than the disks of `definition`; nothing: the storage is silent.
std::optional<std::vector<ImageInDoubt>> inspect_storage(const DefinitionPlaces& places,
                                                         const StoredVersion& stored,
                                                         const std::string& definition);

// Of a boot's ruling. Looks at the storage where that says so.
BootVeto veto_of_boot(const DefinitionPlaces& places, const TakenCensus& taken,
                      const definitions::Ruling& ruling);

// The text that a ruling has chosen.
const std::string& definition_of(const TakenCensus& taken, const definitions::Ruling& ruling);

}  // namespace xvm::agent
