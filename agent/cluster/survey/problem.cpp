#include "agent/cluster/survey/problem.hpp"

#include <algorithm>
#include <set>

namespace xvm::agent {

std::vector<std::string> texts_of(const Problems& problems) {
  std::vector<std::string> texts;
  for (const ClusterProblem& one : problems) texts.push_back(one.text);
  return texts;
}

Problems in_one_list(const Problems& all) {
  Problems list;
  std::set<std::tuple<ProblemType, std::string, std::string>> counted;
  for (const ClusterProblem& one : all) {
    // A node can have several faults.
    const std::string detail = one.type == ProblemType::node_fault ? one.text : "";
    if (!one.is_of_guest() && !counted.emplace(one.type, one.node, detail).second) continue;
    list.push_back(one);
    if (!one.is_of_guest()) list.back().resource.clear();
  }
  std::ranges::stable_sort(list, {}, &ClusterProblem::severity);
  return list;
}

}  // namespace xvm::agent
