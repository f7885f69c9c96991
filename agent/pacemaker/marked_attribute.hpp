// A meta attribute that the agent sets for a while, and can tell from an administrator's: its id
// has a suffix of ours, and its value an unusual spelling. A value that it replaces is kept in the
// id, and comes back. Once an administrator sets another value, the attribute is theirs. The
// writers return why they failed.
//
//   <nvpair id="web-is-managed.xvm-retry.was-true" name="is-managed" value="Off"/>
#pragma once

#include "agent/pacemaker/cibadmin.hpp"

#include <pugixml.hpp>

#include <string>
#include <string_view>

namespace xvm::agent::pacemaker {

inline constexpr std::string_view mark_prefix = ".xvm-";

pugi::xml_node find_primitive(pugi::xml_node cib, const std::string& resource);

// The set that crm_resource and pcs write to. It may not exist yet.
std::string usual_meta_set(pugi::xml_node primitive);

// An XPath of <configuration> that matches only while that and the members are as they were read.
std::string while_members_unchanged(pugi::xml_node read);

class MarkedAttribute {
 public:
  MarkedAttribute(pugi::xml_node primitive, std::string name, std::string our_value);

  const std::string& mark() const { return mark_; }    // empty: it is not ours
  const std::string& value() const { return value_; }  // without our mark; empty: there is none

  // Without effect if the attribute has changed since the primitive was read.
  std::string add_mark(const Cibadmin& cibadmin, const std::string& mark) const;
  // These two change the document.
  void mark_in_place(const std::string& mark);
  void unmark_in_place();

 private:
  std::string id_with(const std::string& mark) const;
  std::string xml_with(const std::string& mark) const;

  pugi::xml_node primitive_;
  pugi::xml_node pair_;
  std::string name_;
  std::string our_value_;
  std::string id_;  // without our mark
  std::string mark_;
  std::string value_;
};

}  // namespace xvm::agent::pacemaker
