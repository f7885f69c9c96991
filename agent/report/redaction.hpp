// Takes passwords and keys out of a bug report. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace xvm::agent {

class Redaction {
 public:
  // Of the parameters of other agents, it keeps only those that are known to be harmless. Secrets
  // that it finds are also taken out of all later texts. Empty: it is no XML.
  std::string of_configuration(const std::string& xml);

  // A line ends where it begins to name a secret.
  std::string of_text(std::string_view text) const;

 private:
  void remember(const std::string& secret);
  std::string of_line(std::string line) const;

  std::set<std::string, std::greater<>> secrets_;  // each comes before its own beginnings
};

}  // namespace xvm::agent
