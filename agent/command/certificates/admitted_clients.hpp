// Whom libvirt lets in: tls_allowed_dn_list in the configuration of its daemon. Without that list
// it admits every certificate of a CA that it trusts, with the rights of root. Comments above the
// list tell which entries are the nodes'; the others are the administrator's, and stay. Pure.
#pragma once

#include "agent/command/certificates/node_protocol.hpp"

#include <optional>
#include <string>
#include <vector>

namespace xvm::agent::certificates {

struct AdmittedClients {
  std::optional<std::vector<std::string>> patterns{};  // none: everybody
  std::vector<NodeSubject> nodes{};

  bool admits(const std::string& subject) const;
};

AdmittedClients read_admitted(const std::string& configuration);

// Whether somebody else can issue certificates that are trusted here.
bool trusts_foreign_ca(const FoundAuthority& found);

struct AdmissionPlan {
  std::string configuration{};
  bool needs_restart = false;  // the daemon reads the list only when it starts
  std::vector<std::string> changes{};
  std::vector<std::string> warnings{};
};

// For the members of the request. `own_subject` is that of the node `request.node`.
AdmissionPlan plan_admission(const std::string& configuration, const Request& request,
                             const std::string& own_subject);

}  // namespace xvm::agent::certificates
