// What validate says of a guest's storage: set-ups that can lose writes, that keep a failover from
// ending without an administrator, or that keep ON_IO_ERROR from acting. No disk is opened.
#pragma once

#include "agent/guest/storage/drbd.hpp"
#include "agent/system/config/config.hpp"
#include "model/ports/inspection.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

struct StorageAdvice {
  Finding finding = Finding::storage_unsafe;
  std::string text{};
};

struct StorageSetup {
  std::string definition{};
  std::vector<std::string> written{};  // paths
  OnIoError on_io_error = OnIoError::leave;
  bool migrates = true;
  Drbd drbd{};
  std::string root{};  // put before /etc, /proc and /sys
};

std::vector<StorageAdvice> advise_on_storage(const StorageSetup& setup);

}  // namespace xvm::agent
