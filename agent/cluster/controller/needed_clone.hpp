// A clone that guests need, as the constraints of a reservation or a guard name it.
#pragma once

#include "agent/cluster/controller/cib_snapshot.hpp"
#include "agent/pacemaker/cib_values.hpp"

namespace xvm::agent {

struct NeededClone {
  std::string id;
  bool is_promotable = false;
  friend bool operator<(const NeededClone& a, const NeededClone& b) { return a.id < b.id; }
};

// `member`: any of its primitives.
inline NeededClone clone_of(const CibSnapshot& s, jobs::Resource member) {
  const pugi::xml_node clone =
      s.primitive(member).select_node("ancestor::*[parent::resources]").node();
  const pacemaker::CibValues values(s.cib().child("configuration"), s.primitive(member));
  const bool is_master = std::string_view(clone.name()) == "master";
  return {clone.attribute("id").value(),
          is_master || pacemaker::is_true(values.meta("promotable"))};
}

}  // namespace xvm::agent
