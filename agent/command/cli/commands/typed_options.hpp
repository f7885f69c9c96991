// Transforms for options whose values people type in many ways. Each leaves the value as the
// option's type reads it, or returns why it cannot.
//
//   command.add_option("--timeout", seconds, "...")->transform(in_whole_seconds);  // 5min: 300
#pragma once

#include <string>
#include <vector>

namespace xvm::agent {

std::string in_seconds_as_typed(std::string& word);
// Rounds up.
std::string in_whole_seconds(std::string& word);
std::string in_mib(std::string& word);
std::string as_on_or_off(std::string& word);

// As the cluster spells it. A name that fits no node is left for the command to refuse.
std::string as_node_name(std::string& word);
std::string as_name_among(std::string& word, const std::vector<std::string>& nodes);

// Of Pacemaker, or of all resources' node lists.
std::vector<std::string> known_nodes();

}  // namespace xvm::agent
