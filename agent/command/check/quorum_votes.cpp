#include "agent/command/check/quorum_votes.hpp"

#include "agent/guest/control/node_names.hpp"
#include "agent/system/process/command_run.hpp"

#include <algorithm>
#include <cstdlib>
#include <sstream>

namespace xvm::agent {
namespace {

struct Votes {
  struct Member {
    std::string name{};
    long votes = 0;
  };

  long expected = 0;
  long total = 0;
  long quorum = 0;
  bool breaks_ties = false;
  bool shrinks = false;  // last_man_standing lowers the quorum after each departure
  std::vector<Member> members{};

  bool is_tie_without(long votes) const { return breaks_ties && 2 * (total - votes) == expected; }
};

Votes read_votes(const std::string& status) {
  const auto number_after = [&](std::string_view label) {
    const std::size_t at = status.find(label);
    return at == std::string::npos ? 0
                                   : std::strtol(status.c_str() + at + label.size(), nullptr, 10);
  };
  Votes all{.expected = number_after("\nExpected votes:"),
            .total = number_after("\nTotal votes:"),
            .quorum = number_after("\nQuorum:"),
            .breaks_ties = status.find("AutoTieBreaker") != std::string::npos,
            .shrinks = status.find("LastManStanding") != std::string::npos};
  std::istringstream lines(status.substr(std::min(status.find("Nodeid"), status.size())));
  std::string line;
  std::getline(lines, line);
  const bool has_device_column = line.find("Qdevice") != std::string::npos;
  while (std::getline(lines, line)) {
    std::string ignored;
    Votes::Member member;
    std::istringstream words(line);
    words >> ignored >> member.votes;
    if (has_device_column) words >> ignored;
    // The quorum device itself has a column less.
    if (words >> member.name) all.members.push_back(std::move(member));
  }
  return all;
}

}  // namespace

std::string ask_quorum(std::uint32_t bound_ms) {
  return run_command(
             {.program = "/usr/sbin/corosync-quorumtool", .words = {"-s"}, .timeout_ms = bound_ms})
      .output;
}

std::vector<std::string> nodes_that_quorum_needs(const std::string& quorumtool_status) {
  const Votes all = read_votes(quorumtool_status);
  std::vector<std::string> needed;
  for (const Votes::Member& member : all.members) {
    // By default the half with the lowest node ID goes on, which is listed first.
    const bool wins_tie = &member != &all.members.front() && all.is_tie_without(member.votes);
    if (all.total - member.votes < all.quorum && !wins_tie) needed.push_back(member.name);
  }
  return needed;
}

bool quorum_may_need(const std::string& quorumtool_status, const std::string& node) {
  return std::ranges::any_of(nodes_that_quorum_needs(quorumtool_status), [&](const auto& name) {
    return same_node(name, node) || name.find(':') != std::string::npos ||
           name.find_first_not_of("0123456789.") == std::string::npos;
  });
}

bool quorum_ends_without(const std::string& quorumtool_status, std::size_t members) {
  Votes all = read_votes(quorumtool_status);
  if (all.shrinks) members = std::min<std::size_t>(members, 1);
  std::ranges::sort(all.members, {}, &Votes::Member::votes);
  long fewest = 0;
  for (std::size_t i = 0; i < std::min(members, all.members.size()); ++i)
    fewest += all.members[i].votes;
  return fewest > 0 && all.total - fewest < all.quorum && !all.is_tie_without(fewest);
}

}  // namespace xvm::agent
