#include "agent/cluster/ocf/corosync_review.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <sstream>
#include <string>

namespace xvm::agent::pacemaker {

namespace {

struct CorosyncConf {
  int nodes = 0;
  std::string two_node;
  std::string wait_for_all;
  bool has_device = false;                     // a third vote from elsewhere
  std::map<std::string, std::uint32_t> totem;  // by key, with its colon
  std::vector<std::string> addresses;          // of all links
};

// "section {" opens, "}" closes, "key: value" is what it says; '#' begins a comment.
CorosyncConf read_conf(std::string_view text) {
  CorosyncConf found;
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
    } else if (section == "totem") {
      found.totem[word] = static_cast<std::uint32_t>(std::strtoul(value.c_str(), nullptr, 10));
    } else if (section == "node" && word.starts_with("ring") && word.ends_with("_addr:")) {
      found.addresses.push_back(value);
    }
  }
  return found;
}

}  // namespace

// The defaults are those of corosync.conf(5), from 3.1 on.
CorosyncFacts read_corosync(std::string_view text) {
  CorosyncConf conf = read_conf(text);
  const auto setting = [&](const char* key, std::uint32_t otherwise) {
    return conf.totem.try_emplace(key, otherwise).first->second;
  };
  const auto further_nodes = static_cast<std::uint32_t>(std::max(conf.nodes - 2, 0));
  const std::uint32_t token_ms =
      setting("token:", 3'000) + further_nodes * setting("token_coefficient:", 650);
  if (std::ssize(conf.addresses) > conf.nodes) conf.addresses.clear();
  return {token_ms + setting("consensus:", token_ms * 6 / 5), conf.addresses,
          conf.nodes == 2 && !conf.has_device && (conf.two_node == "1" || conf.two_node == "yes")};
}

std::vector<Deviation> review_corosync(std::string_view text, bool has_diskless_sbd) {
  const CorosyncConf q = read_conf(text);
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
