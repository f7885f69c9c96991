// Whether a guest would find the same network on the other nodes. All nodes add a port to the
// bridge at the same time, as a guest has one, and broadcast through it until they have heard each
// other. The port goes with the process.
#pragma once

#include "agent/cluster/rehearsal/trial.hpp"

#include <chrono>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// What one node says and has heard. Pure.
class NetworkRound {
 public:
  NetworkRound(SharedNetwork network, std::string self)
      : network_(std::move(network)), self_(std::move(self)) {}

  // An IPv4 broadcast, so that it meets the rules of a firewall. `source`: six bytes.
  std::string frame(std::string_view source) const;
  void take(std::string_view frame);
  // Each peer has been heard, and has heard this node.
  bool is_complete() const { return answered_.size() == network_.peers.size(); }
  std::vector<Trial> trials() const;

 private:
  std::string greeting_of(const std::string& node) const;

  SharedNetwork network_;
  std::string self_;
  std::set<std::string> heard_;
  std::set<std::string> answered_;
};

// One trial for each peer, or one without a target that says why it cannot be tried. None for a
// network that is not bridged. The timeout covers the 30 s for which STP blocks a new port.
std::vector<Trial> try_network(const std::string& uri, const SharedNetwork& network,
                               const std::string& self,
                               std::chrono::seconds timeout = std::chrono::seconds(40));

}  // namespace xvm::agent
