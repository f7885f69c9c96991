// Tells when the state of one domain on one node changes: libvirt's lifecycle events first, a slow
// audit second, because a daemon that was restarted has lost events. Keeps trying when the daemon
// is away. Costs a connection and two threads: started only when asked for. The sink is called on
// the watch's own thread and must be quick. After stop() returned no call of it runs or follows;
// stop() never waits for libvirt, and must not be called by the sink.
//
//   Watch watch({address, key, .audit_interval = 30s}, [&](const News& n) { queue.push(n); });
//   ...
//   watch.stop();
#pragma once

#include "agent/hypervisor/hypervisor.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <libvirt/libvirt.h>
#include <libvirt/virterror.h>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <memory>
#include <string>

namespace xvm::agent {

// Waits until something may have happened to one guest of this node, without asking again and
// again: libvirt's events, and the end of the emulator's process also where libvirt is silent. A
// daemon that is away is no news: its guest runs on. What happened is for others to find out. Costs
// a connection and two threads; without libvirt (xl) nothing is heard, and nothing costs. Neither
// constructing, waiting nor the end ever waits for libvirt.
//
//   Listener ears("qemu:///system", key, /*executes=*/true);
//   if (ears.hear(steady_clock::now() + 20s)) look_again();
class Watch;

class Listener {
 public:
  // `executes`: what the last look found. Otherwise the first news is that the guest does.
  Listener(const std::string& uri, DomainKey key, bool executes);
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;
  ~Listener();

  // True as soon as something may have happened since the last call, false at `until`.
  bool hear(std::chrono::steady_clock::time_point until);

 private:
  struct Bell;
  void follow_emulator();

  std::string uri_;
  DomainKey key_;
  std::shared_ptr<Bell> bell_;
  std::unique_ptr<Watch> watch_;
  Descriptor emulator_;  // held between two calls: it may end there
  bool mourns_ = false;  // the emulator ended, and nobody has seen another one since
};

struct WatchOrder {
  // Without keepalive (0) it gets one: a frozen daemon must be noticed. Below 0: none.
  LibvirtAddress address;
  DomainKey key;
  std::chrono::milliseconds audit_interval{30'000};
  std::chrono::milliseconds retry_pause{500};  // before connecting again
};

enum class Cause : std::uint8_t {
  connected,  // first look, and first look after the daemon was away
  event,
  audit,  // an event was lost, or comes late
  lost,   // the connection broke, or cannot be made: the observation is unknown
};

struct News {
  Cause cause;
  Looked looked;  // differs from the one before
};

class Watch {
 public:
  using Sink = std::function<void(const News&)>;
  Watch(WatchOrder order, Sink sink);
  Watch(const Watch&) = delete;
  Watch& operator=(const Watch&) = delete;
  ~Watch() { stop(); }
  void stop();

 private:
  struct State;
  class Round;
  static void watch_until_stopped(const std::shared_ptr<State>& state);

  std::shared_ptr<State> state_;  // the thread has its own copy: it may outlive this object
};

}  // namespace xvm::agent
