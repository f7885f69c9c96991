// The reverse of json::dump(), for texts whose faults nobody needs to hear of. Unknown keys are
// passed over.
#pragma once

#include "model/text/json.hpp"

namespace xvm::json {

template <class T>
std::optional<T> parse(std::string_view text) {
  const auto parsed = parse_strict(text);
  T value{};
  Decoding how;
  if (!parsed || !json::decode(**parsed, value, how)) return std::nullopt;
  return value;
}

}  // namespace xvm::json
