#include "agent/command/check/certificate_expiry.hpp"

#include <fmt/format.h>

#include <sstream>

namespace xvm::agent {

std::vector<CheckFinding> review_certificates(const std::string& node, const std::string& dates,
                                              std::time_t now) {
  constexpr std::time_t day_s = 86'400;
  constexpr std::time_t notice_s = 30 * day_s;
  std::vector<CheckFinding> findings;
  std::istringstream words(dates);
  std::string path;
  for (std::time_t expiry = 0; words >> path >> expiry;) {
    if (expiry >= now + notice_s) continue;
    const std::string state = expiry < 0 ? "cannot be read as a certificate"
                              : expiry < now
                                  ? "has expired"
                                  : fmt::format("expires in {} days", (expiry - now) / day_s);
    findings.push_back(
        {Severity::warning, "", node, fmt::format("{} {}", path, state), "xvm certificates"});
  }
  return findings;
}

}  // namespace xvm::agent
