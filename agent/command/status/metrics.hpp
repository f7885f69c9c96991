// What is known of the resources as metrics in the text format of Prometheus, for the textfile
// collector of node_exporter. What is counted is what the methods of this node did; the rest is
// what this node sees of all nodes. Moments are told as such: an age is time() minus them.
// to_metrics is pure; write_metrics blocks as long as the disk does.
//
//   std::string text = to_metrics({{situation, tally}}, std::time(nullptr));
//   if (auto trouble = write_metrics("/var/lib/node/ha-xvm.prom", text); !trouble.empty()) ...
#pragma once

#include "agent/cluster/survey/situation.hpp"
#include "agent/guest/control/last_decision.hpp"

#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

namespace xvm::agent {

struct Measured {
  Situation situation;
  Tally tally{};  // of this node
};

std::string to_metrics(const std::vector<Measured>& all, std::int64_t now_s);
std::string to_metrics(const Problems& problems);

// The file is the old or the new one, never half, and the collector's user can read it. Returns
// what went wrong.
std::string write_metrics(const std::string& path, const std::string& text);

}  // namespace xvm::agent
