// Who has asked for a change, when and why. A process of xvm makes at most one request. It is
// stored beside the jobs that it submits, and the history takes its causes from it.
#pragma once

#include "model/text/json.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

struct Request {
  std::uint64_t id = 0;  // of the job or drain (model/jobs/request.hpp)
  std::string user{};
  std::string node{};
  std::uint64_t at_ms = 0;  // with the node, it names the command's record in the history
  std::string reason{};
};

// Of this process. Nothing: no person has typed its command.
std::optional<Request>& own_request();

// Of this process: its timeout has come after it had made its request.
bool& has_stopped_waiting();

// Notes in the history that the request has changed the cluster for these guests. After the first
// call, also with none, its command explains the events of no other guest.
void note_requested(const std::vector<std::string>& resources);

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::Request> {
  using T = agent::Request;
  static constexpr std::tuple fields{Field{"id"sv, &T::id}, Field{"user"sv, &T::user},
                                     Field{"node"sv, &T::node}, Field{"at_ms"sv, &T::at_ms},
                                     Field{"reason"sv, &T::reason}};
};
