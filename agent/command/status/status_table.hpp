// `xvm status` for many guests: one line each, problems first, then a summary. What is wrong with a
// node is said once, not for each of its guests. Pure.
//
//   print_exactly(status_table(all, cluster, {.width = 80, .has_colour = true}));
#pragma once

#include "agent/command/status/cluster_summary.hpp"

#include <cstddef>
#include <string>
#include <vector>

namespace xvm::agent {

struct TableStyle {
  std::size_t width = 0;  // a problem is cut to fit; 0: never
  bool has_colour = false;
};

// For JSON, so that other programs count as the table does.
std::vector<Situation> with_table_words(std::vector<Situation> all);

// Control characters in names and messages are escaped.
std::string status_table(const std::vector<Situation>& all, const ClusterSummary& cluster,
                         const TableStyle& style);

}  // namespace xvm::agent
