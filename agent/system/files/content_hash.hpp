// Names that follow from a text alone.
#pragma once

#include <string>
#include <string_view>

namespace xvm::agent {

// 32 hex digits of XXH3-128: finds damage, not forgery (the folder is root's).
std::string content_hash(std::string_view text);

// The UUID for a definition that has none.
std::string made_uuid(std::string_view definition);

}  // namespace xvm::agent
