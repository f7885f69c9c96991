// What tests require of every text that leaves the program.
#pragma once

#include "model/text/foreign_text.hpp"

namespace xvm::text {

inline bool is_utf8(std::string_view text) {
  for (std::size_t i = 0; i < text.size();) {
    const std::size_t size = letter_at(text, i);
    if (size == 0) return false;
    i += size;
  }
  return true;
}

}  // namespace xvm::text
