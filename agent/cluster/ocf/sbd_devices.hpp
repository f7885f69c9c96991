// SBD_DEVICE of this node. Empty: SBD runs without a disk, if at all.
#pragma once

#include "agent/guest/inspection/competing_services.hpp"
#include "agent/system/config/text_file.hpp"

#include <string>

namespace xvm::agent::pacemaker {

inline std::string sbd_devices() {
  for (const char* file : {"/etc/default/sbd", "/etc/sysconfig/sbd"}) {
    if (auto devices = setting_in(read_text_file(file).text, "SBD_DEVICE")) return *devices;
  }
  return {};
}

}  // namespace xvm::agent::pacemaker
