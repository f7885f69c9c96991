// Makes the history of two nodes equal: each sends the lines that the other lacks.
#pragma once

#include "agent/cluster/node/cluster_peers.hpp"
#include "agent/guest/history/history_log.hpp"
#include "agent/hypervisor/service_call.hpp"

#include <chrono>
#include <functional>
#include <string>
#include <vector>

namespace xvm::agent {

inline constexpr const char* history_topic = "history";

// `call` sends a text to the other node's answer_exchange(). False: it did not answer.
bool exchange_history(const HistoryLog& log,
                      const std::function<ServiceReply(const std::string& text)>& call);
bool exchange_history(const HistoryLog& log, virConnectPtr node);
ServiceReply answer_exchange(const HistoryLog& log, const std::string& request);

// With all nodes and shared directories at once. Returns the nodes that did not answer in time.
std::vector<std::string> gather_history(const HistoryLog& log, const ClusterPeers& peers,
                                        std::chrono::milliseconds timeout);

}  // namespace xvm::agent
