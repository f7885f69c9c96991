// One request of a peer, carried out on this node: what the program xvm_toolstack does. Words are
// checked strictly; whatever else is told comes through standard input.
//
//   Served answer = serve({.call = "observe", .words = {uuid, name}}, STDIN_FILENO);
//   if (answer) puts(answer->c_str());
//
//   call      further word                         standard input
//   observe, abort, idle, dump, needs, policy, resolve (the name twice), list (any two words)
//   define                                         the definition
//   shutdown  either, power-button, guest-agent
//   act       create, resume, destroy, undefine
//   check                                          TargetNeeds as JSON
//   migrate                                        MigrationOrder as JSON
//   receive   number of bytes                      a saved guest
//   keep      number of bytes                      the text to keep under UUID
//   kept, forget
#pragma once

#include "agent/hypervisor/xen/toolstack_command.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// What the agents of two nodes say to each other of a guest, each value as one line of JSON. Nodes
// of other versions take part: a line keeps its keys, and unknown ones are passed over.
//
//   std::string line = to_line(Called{CallOutcome::ok, ""});    // {"detail":"","outcome":"ok"}
//   Checked<Called, std::string> back = from_line<Called>(line);

// Of Called, Looked, Resolved, ActiveDomains, Dumped, TargetNeeds, NeedsAnswer, TargetAnswer,
// PolicyAnswer, KeptText and MigrationOrder.
template <class Value>
std::string to_line(const Value& value);

// Or one line: what is not understood.
template <class Value>
Checked<Value, std::string> from_line(std::string_view line);

struct ServeOrder {
  ToolstackPaths paths{};
  std::string call{};
  std::vector<std::string> words{};  // UUID, NAME and the further word
};

// One line of JSON, or what is wrong with the request; then nothing was done.
using Served = Checked<std::string>;

Served serve(const ServeOrder& order, int input);

}  // namespace xvm::agent
