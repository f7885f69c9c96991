// What each reason code means and what to do about it. The manual (docs/manual/messages.md) has the
// same words, and a test holds them together.
//
//   words_of(Reason::started).means
#pragma once

#include "model/vocabulary/method.hpp"

#include <string>
#include <string_view>

namespace xvm::agent {

// Where the package puts the manual.
inline constexpr std::string_view manual_folder = "/usr/share/doc/sunwscxvm/manual";

struct ReasonWords {
  std::string_view means;
  std::string_view remedy;
  std::string_view under_pacemaker = {};  // where that is another one

  std::string_view remedy_under(bool pacemaker) const {
    return pacemaker && !under_pacemaker.empty() ? under_pacemaker : remedy;
  }
  // "see repairs": and where that page is.
  std::string remedy_in_full(bool pacemaker) const;
};

const ReasonWords& words_of(Reason reason);

}  // namespace xvm::agent
