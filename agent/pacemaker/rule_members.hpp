// The resources that a rule binds through a tag, a group or a template. Pure.
#pragma once

#include "model/placement/rule.hpp"

#include <pugixml.hpp>

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

class RuleMembers {
 public:
  explicit RuleMembers(pugi::xml_node configuration);

  // One for each member, or pair of members.
  std::vector<placement::Rule> expand(const placement::Rule& rule) const;
  std::vector<placement::Rule> expand(const std::vector<placement::Rule>& rules) const;
  // Those on either side, in the order of the rule.
  std::vector<std::string> bound_by(const placement::Rule& rule) const;
  // "licensed (web, db) must not run on n2"
  std::string describe(placement::Rule rule) const;
  // By all members. Nothing: that cannot be told.
  std::optional<bool> is_met(const placement::Rule& rule, const placement::Places& places) const;

 private:
  std::vector<std::string> members_of(const std::string& id) const;

  std::map<std::string, std::vector<std::string>> members_;
};

}  // namespace xvm::agent
