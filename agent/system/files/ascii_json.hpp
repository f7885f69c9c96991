// JSON for Pacemaker's attributes. Pacemaker 2.1.5 escapes nothing in an attribute behind its first
// character beyond ASCII, and then cannot read its own message. So those characters use JSON's
// escapes.
#pragma once

#include <string>

namespace xvm::agent {

std::string in_ascii(const std::string& json);

}  // namespace xvm::agent
