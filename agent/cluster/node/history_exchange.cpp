#include "agent/cluster/node/history_exchange.hpp"

#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/text/json_parse.hpp"

namespace xvm::agent {
namespace {

struct ExchangeMessage {
  LogPositions positions{};
  LogLines lines{};
};

}  // namespace
}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::ExchangeMessage> {
  using T = agent::ExchangeMessage;
  static constexpr std::tuple fields{Field{"positions"sv, &T::positions},
                                     Field{"lines"sv, &T::lines}};
};

namespace xvm::agent {

bool exchange_history(const HistoryLog& log,
                      const std::function<ServiceReply(const std::string& text)>& call) {
  ExchangeMessage ours;
  // A node whose disk is full asks for the same lines again and again.
  for (LogPositions before;;) {
    ours.positions = log.positions();
    const auto theirs = json::parse<ExchangeMessage>(call(json::dump(ours)).value_or(""));
    if (!theirs) return false;
    const bool has_learnt = log.merge(theirs->lines);
    const bool is_stuck = !ours.lines.empty() && theirs->positions == before;
    before = theirs->positions;
    ours.lines = log.lines_after(theirs->positions);
    if (!has_learnt && (ours.lines.empty() || is_stuck)) return true;
    log.sync_own();
  }
}

bool exchange_history(const HistoryLog& log, virConnectPtr node) {
  return exchange_history(
      log, [node](const std::string& text) { return call_service(node, history_topic, text); });
}

ServiceReply answer_exchange(const HistoryLog& log, const std::string& request) {
  const auto theirs = json::parse<ExchangeMessage>(request);
  if (!theirs) return Problem{.text = "cannot parse the request"};
  log.merge(theirs->lines);
  const ExchangeMessage ours{log.positions(), log.lines_after(theirs->positions)};
  if (!ours.lines.empty()) log.sync_own();
  return json::dump(ours);
}

std::vector<std::string> gather_history(const HistoryLog& log, const ClusterPeers& peers,
                                        std::chrono::milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  std::vector<std::future<bool>> directories;
  directories.reserve(peers.admins.size());
  for (const std::string& admin : peers.admins) {
    directories.push_back(in_background([log, shared = HistoryLog::in_admin(admin)] {
      while (log.merge(shared.lines_after(log.positions()))) {
      }
      return !shared.positions().empty();
    }));
  }
  std::map<std::string, std::future<bool>> nodes;
  for (const auto& peer : peers.uris) {
    nodes[peer.first] = in_background([log, uri = peer.second] {
      if (uri.empty()) return false;
      const ConnectionLease there = LibvirtConnection({uri}).open().lease;
      return there && exchange_history(log, there.get());
    });
  }
  bool is_shared = false;
  for (auto& read : directories) is_shared = answer_by(read, deadline).value_or(false) || is_shared;
  std::vector<std::string> silent;
  // Nodes that write to a directory have no service that could tell more.
  if (is_shared) return silent;
  for (auto& [node, asked] : nodes) {
    if (!answer_by(asked, deadline).value_or(false)) silent.push_back(node);
  }
  return silent;
}

}  // namespace xvm::agent
