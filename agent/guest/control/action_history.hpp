// What the end of an action means for the history. Pure.
#pragma once

#include "agent/guest/control/last_decision.hpp"
#include "agent/guest/history/history_record.hpp"

#include <optional>

namespace xvm::agent {

// None: nothing that an administrator would call an event. The record has no times yet.
std::optional<HistoryRecord> record_of(const Decision& decision, const std::optional<Move>& move);

}  // namespace xvm::agent
