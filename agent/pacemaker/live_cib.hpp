// A process's one copy of the CIB, and the news that it has changed. A reading is current as of the
// call, because pacemaker-based confirms it then; it starts no process. Any thread.
//
//   const CrmClient crm = CrmClient{}.with_live_cib();
//   CibWatch watch(crm);
//   for (;; watch.await(CibPart::whole, next_timer)) look_at(crm.cib().query());
#pragma once

#include "agent/pacemaker/client.hpp"

#include <pugixml.hpp>

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

namespace xvm::agent {

struct CibCopy {
  std::string text;
  pugi::xml_document document;
};

struct CibReading {
  std::shared_ptr<const CibCopy> copy{};  // null: unknown
  bool has_timed_out = false;             // otherwise there is no connection
};

struct CibInbox;

class LiveCib {
 public:
  // `xvm`: the program that has follow_cib(). It is started by the first reading, and again
  // whenever it ends.
  explicit LiveCib(std::string xvm = "/proc/self/exe") : xvm_(std::move(xvm)) {}
  ~LiveCib();
  LiveCib(const LiveCib&) = delete;
  LiveCib& operator=(const LiveCib&) = delete;

  CibReading read(std::chrono::steady_clock::time_point deadline);

 private:
  friend class CibWatch;
  struct Connection;

  void keep_connected(std::shared_ptr<Connection> connection);
  bool run_follower(Connection& connection);
  bool receive(Connection& connection);
  void add_inbox(const std::shared_ptr<CibInbox>& inbox);
  void announce(bool is_configuration, bool is_idle = false);

  const std::string xvm_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::shared_ptr<Connection> connection_;  // null: before the first reading
  bool is_subscribed_ = false;
  bool is_closing_ = false;
  std::vector<std::weak_ptr<CibInbox>> inboxes_;
  std::thread receiver_;
};

// The configuration includes the quorum, the DC, and the loss and return of the connection.
enum class CibPart : std::uint8_t { configuration, whole };

// What one reader has not seen yet: at first, everything. One thread.
class CibWatch {
 public:
  using Clock = std::chrono::steady_clock;
  enum class End : std::uint8_t { deadline, change, interrupted };

  // While no notifications can come, the CIB counts as changed once in each `poll_interval`.
  explicit CibWatch(const CrmClient& crm,
                    std::chrono::milliseconds poll_interval = std::chrono::seconds(10));

  // Returns once for a burst of changes, after which the caller is to read. A stream of changes to
  // the status keeps the caller busy for only a part of the time, and not before `rest_until`.
  End await(CibPart part, Clock::time_point deadline, Clock::time_point rest_until = {});
  // Since the last call. Does not wait.
  bool has_new_configuration();
  // Ends the present or the next await(). For any thread, also after the watch is gone.
  std::function<void()> interrupter() const;

 private:
  std::shared_ptr<CibInbox> inbox_;
  std::chrono::milliseconds poll_interval_;
  Clock::time_point next_poll_;
  Clock::time_point returned_ = Clock::now();
};

}  // namespace xvm::agent
