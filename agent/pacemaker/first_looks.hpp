// What Pacemaker's first looks found on each node: for each resource it asks the agent there once,
// after its history was forgotten. What another agent than the present one said does not count.
// Pure.
//
//   const Looks looks = first_looks(cib, {"web"});      // of `cibadmin --query`
//   looks.at("web").at("n1").found == Found::running
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace xvm::agent::pacemaker {

enum class Found : std::uint8_t {
  running,
  off,
  unable,    // the agent says that it cannot be there
  no_agent,  // that node does not have it
  failed,
};

struct Look {
  Found found = Found::failed;
  std::string reason{};  // in the agent's words
};

// By resource, then by node. Who has not answered yet has no entry.
using Looks = std::map<std::string, std::map<std::string, Look>>;

Looks first_looks(std::string_view cib, const std::set<std::string>& resources);

}  // namespace xvm::agent::pacemaker
