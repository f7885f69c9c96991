#include "agent/command/check/quorum_votes.hpp"

#include "agent/system/config/node_names.hpp"
#include "agent/system/process/command_run.hpp"

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <sstream>

namespace xvm::agent {
namespace {

struct NamedVotes {
  node::Votes votes{};
  std::vector<std::string> names{};  // of its members
};

NamedVotes read_votes(const std::string& status) {
  const auto number_after = [&](std::string_view label) {
    const std::size_t at = status.find(label);
    return at == std::string::npos ? 0
                                   : std::strtol(status.c_str() + at + label.size(), nullptr, 10);
  };
  node::Votes all{.expected = number_after("\nExpected votes:"),
                  .total = number_after("\nTotal votes:"),
                  .quorum = number_after("\nQuorum:"),
                  .breaks_ties = status.find("AutoTieBreaker") != std::string::npos,
                  .shrinks = status.find("LastManStanding") != std::string::npos};
  std::istringstream lines(status.substr(std::min(status.find("Nodeid"), status.size())));
  std::string line;
  std::getline(lines, line);
  const bool has_device_column = line.find("Qdevice") != std::string::npos;
  std::vector<std::string> names;
  while (std::getline(lines, line)) {
    std::string ignored;
    std::string name;
    long votes = 0;
    std::istringstream words(line);
    words >> ignored >> votes;
    if (has_device_column) words >> ignored;
    // The quorum device itself has a column less.
    if (!(words >> name)) continue;
    all.members.push_back(votes);
    names.push_back(std::move(name));
  }
  return {std::move(all), std::move(names)};
}

bool is_address(const std::string& name) {
  return name.find(':') != std::string::npos ||
         name.find_first_not_of("0123456789.") == std::string::npos;
}

}  // namespace

std::string ask_quorum(std::uint32_t bound_ms) {
  return run_command(
             {.program = "/usr/sbin/corosync-quorumtool", .words = {"-s"}, .timeout_ms = bound_ms})
      .output;
}

std::vector<std::string> nodes_that_quorum_needs(const std::string& quorumtool_status) {
  const NamedVotes all = read_votes(quorumtool_status);
  std::vector<std::string> needed;
  for (std::size_t i = 0; i < all.names.size(); ++i) {
    if (quorum_needs(all.votes, i)) needed.push_back(all.names[i]);
  }
  return needed;
}

bool quorum_may_need(const std::string& quorumtool_status, const std::string& node,
                     const std::vector<std::string>& gone) {
  NamedVotes all = read_votes(quorumtool_status);
  long lost = 0;
  bool loses_first = false;
  // The member of that name, or else the address with the most votes.
  const auto remove = [&](const std::string& name) {
    std::optional<std::size_t> found;
    for (std::size_t i = 0; i < all.names.size(); ++i) {
      if (same_node(all.names[i], name)) {
        found = i;
        break;
      }
      if (is_address(all.names[i]) && (!found || all.votes.members[i] > all.votes.members[*found]))
        found = i;
    }
    if (!found) return false;
    loses_first |= *found == 0 || is_address(all.names.front());
    lost += all.votes.members[*found];
    all.names[*found] = "-";
    return true;
  };
  if (!remove(node)) return false;
  for (const std::string& other : gone) (void)remove(other);
  return quorum_needs_votes(all.votes, lost, loses_first);
}

node::Votes votes_in(const std::string& quorumtool_status) {
  return read_votes(quorumtool_status).votes;
}

}  // namespace xvm::agent
