#include "agent/cluster/ocf/corosync_review.hpp"

#include <fmt/format.h>

#include <sstream>
#include <string>

namespace xvm::agent::pacemaker {

namespace {

struct Quorum {
  int nodes = 0;
  std::string two_node;
  std::string wait_for_all;
  bool has_device = false;  // a third vote from elsewhere
};

// "section {" opens, "}" closes, "key: value" is what it says; '#' begins a comment.
Quorum read_quorum(std::string_view text) {
  Quorum found;
  std::vector<std::string> sections;
  std::istringstream lines{std::string(text)};
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string word;
    std::string value;
    words >> word >> value;
    if (word.empty() || word[0] == '#') continue;
    const std::string section = sections.empty() ? "" : sections.back();
    if (line.find('{') != std::string::npos) {
      sections.push_back(word);
      if (word == "node" && section == "nodelist") ++found.nodes;
      if (word == "device" && section == "quorum") found.has_device = true;
    } else if (word[0] == '}') {
      if (!sections.empty()) sections.pop_back();
    } else if (section == "quorum" && word == "two_node:") {
      found.two_node = value;
    } else if (section == "quorum" && word == "wait_for_all:") {
      found.wait_for_all = value;
    }
  }
  return found;
}

}  // namespace

std::vector<Deviation> review_corosync(std::string_view text, bool has_diskless_sbd) {
  const Quorum q = read_quorum(text);
  const bool is_set = q.two_node == "1" || q.two_node == "yes";
  if (q.nodes > 2 && is_set) {
    return {{true, fmt::format("corosync.conf: two_node: 1 with {} nodes: parts of the cluster "
                               "that lose contact both keep running; remove it",
                               q.nodes)}};
  }
  if (q.nodes != 2 || q.has_device) return {};
  if (has_diskless_sbd) {
    return {{.is_grave = true,
             .text = "two nodes with SBD and no disk: when one dies the other resets itself, also "
                     "with two_node; give SBD a shared disk, or add a quorum device",
             .prevents_failover = true}};
  }
  if (!is_set) {
    return {{false,
             "corosync.conf: two nodes without two_node: 1: when one dies the other loses "
             "its quorum and stops its guests"}};
  }
  if (q.wait_for_all == "0" || q.wait_for_all == "no") {
    return {{true,
             "corosync.conf: wait_for_all: 0 with two nodes: a node that boots while isolated "
             "fences the other one; recommended: wait_for_all: 1"}};
  }
  return {};
}

}  // namespace xvm::agent::pacemaker
