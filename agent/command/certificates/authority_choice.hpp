// Which CA signs the certificates, given what the nodes have.
#pragma once

#include "agent/command/certificates/node_protocol.hpp"

#include <ctime>
#include <string>
#include <vector>

namespace xvm::agent::certificates {

struct AuthorityChoice {
  Authority authority{};  // without a key: the nodes use a CA whose key is elsewhere
  bool is_new = false;
  bool is_lent = false;
};

// In this order: the CA of `lent_key`, the CA whose key the nodes store (extended if it expires
// within a year), a CA that they trust without having its key, a new CA called `name`.
// `lent_key` may be empty, and may include the CA's certificates.
AuthorityChoice choose_authority(const std::vector<FoundAuthority>& nodes,
                                 const std::string& lent_key, const std::string& name,
                                 std::time_t now);

}  // namespace xvm::agent::certificates
