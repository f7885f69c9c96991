// A fact in words, and what kind of happening it is. Facts that this program does not know are
// shown with all their fields.
//
//   text_of(Fact{"fault", {{"what", "crash-host"}}}) == "fault: crash-host"
#pragma once

#include "sim/view/timeline.hpp"

#include <map>
#include <set>
#include <string>

namespace xvm::sim::view {

// Everything that the facts say of a host, gathered into one word and one text.
//
//   HostWords host;  host.tell("daemon", {{"state", "frozen"}});
//   host.state();   // "impaired"
//   host.text();    // "up, member, daemon frozen"
class HostWords {
 public:
  // The facts host, daemon, member, network and admin; others say nothing about a host.
  bool tell(const std::string& fact, const std::map<std::string, std::string>& fields);

  std::string state() const;  // down, frozen, apart (no member), impaired, up
  std::string text() const;

 private:
  std::string host_ = "up";
  std::string daemon_ = "up";
  std::string member_ = "yes";
  std::string admin_ = "served";
  std::set<std::string> cut_;
};

std::string field_of(const trace::Fact& fact, const std::string& name);  // empty: it has none
Topic kind_of(const trace::Fact& fact);
std::string text_of(const trace::Fact& fact);
// "claim 4: moving from n1 to n2"
std::string claim_text(const trace::Fact& claim);
// "paused (user)", "shut off", "nothing here"
std::string copy_text(const trace::Fact& domain);

}  // namespace xvm::sim::view
