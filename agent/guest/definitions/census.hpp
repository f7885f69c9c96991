// Asks the stores and the hypervisors what they have of a guest, all at once and within their
// patience, for model/definitions/ruling.hpp. Changes nothing.
#pragma once

#include "agent/guest/definitions/domain_look.hpp"
#include "agent/guest/definitions/places.hpp"
#include "model/definitions/ruling.hpp"

#include <array>
#include <string>

namespace xvm::agent {

// Troubles are reported in one line.
inline void add_clause(std::string& line, const std::string& clause) {
  if (!clause.empty()) line += (line.empty() ? "" : "; ") + clause;
}

struct TakenCensus {
  definitions::Census census{};
  StoredVersion newest{};
  std::array<DomainLook, max_nodes> looks{};
  std::string file{};     // the text that Census::file is the mark of
  std::string trouble{};  // of the stores, and of the file

  const DomainLook& subject() const { return looks[index(census.node)]; }
  void add_trouble(const std::string& more) { add_clause(trouble, more); }
};

enum class Scope : bool { as_needed, every_node };

TakenCensus take_census(const DefinitionPlaces& places, definitions::Occasion occasion, NodeId node,
                        Scope scope = Scope::as_needed);

// Makes it that of a boot. Where nothing is stored, DOMAIN's file is read.
void prepare_for_boot(TakenCensus& taken, const DefinitionPlaces& places);

}  // namespace xvm::agent
