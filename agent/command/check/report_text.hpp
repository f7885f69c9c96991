// The report of `xvm check` for people and for Prometheus. Pure.
#pragma once

#include "agent/command/check/check_report.hpp"

#include <cstdint>
#include <string>

namespace xvm::agent {

std::string report_as_text(const CheckReport& report, bool with_advice, std::string_view now = {});

std::string report_as_metrics(const CheckReport& report, std::int64_t now_s);

}  // namespace xvm::agent
