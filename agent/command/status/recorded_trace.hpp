// `xvm trace`: what the methods of a resource recorded on this node while debug was on, as lines
// for people: when, what was seen, what followed, where in the tables.
//
//   std::ifstream file("/var/lib/ha-xvm/web-rs/trace.ndjson");
//   std::fputs(last_calls(file, {"n1", "n2"}, 1).c_str(), stdout);
#pragma once

#include <cstddef>
#include <istream>
#include <string>
#include <vector>

namespace xvm::agent {

// The last `count` method calls; empty: the trace holds none.
std::string last_calls(std::istream& trace, const std::vector<std::string>& nodes,
                       std::size_t count);

}  // namespace xvm::agent
