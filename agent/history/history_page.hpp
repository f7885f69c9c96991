// A history as one HTML page without scripts: a lane for each guest, and the events below.
#pragma once

#include "agent/history/history.hpp"

#include <string>

namespace xvm::agent {

std::string history_as_html(const History& history);

}  // namespace xvm::agent
