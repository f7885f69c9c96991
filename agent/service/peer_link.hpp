// One lasting connection to another node's libvirt. It carries the history, and a ping every two
// seconds: Pacemaker tells when it fenced a node, but not when the node had died.
#pragma once

#include "agent/guest/history/history_log.hpp"
#include "agent/system/process/duty.hpp"

#include <cstdint>
#include <memory>
#include <string>

namespace xvm::agent {

// When a node answered. Pure.
struct SignsOfLife {
  static constexpr std::uint64_t ping_ms = 2'000;

  std::uint64_t last_ms = 0;
  std::uint64_t gap_from_ms = 0;  // the last silence that has ended
  std::uint64_t gap_to_ms = 0;

  void note(std::uint64_t now_ms);
  // How long it has been silent for more than its pings take; 0: it answers, or never did.
  std::uint64_t silence_ms(std::uint64_t now_ms) const;
  // The likeliest moment of the death of a node that was fenced in that second; 0: not known.
  std::uint64_t death_before(std::uint64_t fenced_ms) const;
};

// Any thread.
class PeerLink {
 public:
  PeerLink(std::string uri, HistoryLog log);

  const std::string& uri() const { return uri_; }
  void send_history();
  SignsOfLife signs() const;

 private:
  struct Connection;

  std::string uri_;
  std::shared_ptr<Connection> connection_;
  Duty pinging_;
};

}  // namespace xvm::agent
