// A change of those parts of the configuration that only Pacemaker's scheduler and the agent read.
#pragma once

#include "model/placement/rule.hpp"

namespace xvm::placement {

enum class Section : std::uint8_t {
  parameter,
  meta,
  timeout,   // its name is that of the operation
  need,      // a resource's utilization
  capacity,  // a node's
  option,    // of the cluster
  fallback,  // of a guest; its value is a node (fallback.hpp)
  // Of a guest or a group (priority.hpp). Its name is the resource's own priority, if it has one.
  derived_priority,
  derived_stickiness,  // likewise (stickiness.hpp)
  influence,           // a colocation loses it (rule.hpp)
};

struct Attribute {
  Section section = Section::parameter;
  std::string owner{};
  std::string name{};
  std::string value{};  // empty: it is removed
  friend bool operator==(const Attribute&, const Attribute&) = default;
};

struct Edits {
  std::vector<Attribute> attributes{};
  std::vector<std::string> removed_rules{};
  std::vector<Rule> added_rules{};
  bool outweighs_stickiness = false;  // only in a forecast, to learn where the rules want a guest
  friend bool operator==(const Edits&, const Edits&) = default;
};

}  // namespace xvm::placement
