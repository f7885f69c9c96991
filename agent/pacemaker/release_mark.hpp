// The marks in the CIB of an `xvm release` that has not finished
// (agent/command/lifecycle/release_plan.hpp).
#pragma once

#include <fmt/format.h>
#include <pugixml.hpp>

#include <string>
#include <string_view>

namespace xvm::agent {

// Ids, each followed by that of a resource.
inline constexpr std::string_view release_mark = "ha-xvm-release.";
inline constexpr std::string_view dependent_mark = "ha-xvm-release-waits.";
inline constexpr std::string_view probe_ban = "ha-xvm-release-probes.";

inline std::string marked_id(std::string_view mark, std::string_view resource) {
  return fmt::format("{}{}", mark, resource);
}

inline pugi::xml_node mark_in(pugi::xml_node primitive, std::string_view mark) {
  return primitive.find_child_by_attribute(
      "meta_attributes", "id", marked_id(mark, primitive.attribute("id").value()).c_str());
}

}  // namespace xvm::agent
