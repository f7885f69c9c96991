// A history in the page that traces have: a row for each guest on each node, and the events.
#pragma once

#include "agent/guest/history/history.hpp"

#include <string>

namespace xvm::agent {

std::string history_as_html(const History& history);

}  // namespace xvm::agent
