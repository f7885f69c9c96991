// How worker threads hand answers to the one loop. Held by shared_ptr: a worker that is stuck for
// ever posts into a mailbox that nobody reads any more, and harms nobody. Nudges may come without
// end: of each node one waits at most, so that answers get through. Post() from any thread; take()
// from the loop.
//
//   auto box = std::make_shared<Mailbox>();
//   std::thread([box] { box->post({.ticket = 7, .answer = answer}); }).detach();
//   if (auto letter = box->take(deadline)) ...
#pragma once

#include "agent/guest/driver/job.hpp"
#include "model/machine/context.hpp"
#include "model/machine/runner.hpp"
#include "model/machine/step.hpp"
#include "model/vocabulary/claim.hpp"

#include <array>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

namespace xvm::agent {

using Clock = std::chrono::steady_clock;

struct Letter {
  std::uint64_t ticket = 0;  // of the job; 0: a nudge
  NodeId nudged = NodeId::none;
  Answer answer{};
};

class Mailbox {
 public:
  void post(Letter letter);

  // The oldest letter, or nothing once `deadline` has passed.
  std::optional<Letter> take(Clock::time_point deadline);

 private:
  std::mutex mutex_;
  std::condition_variable arrived_;
  std::deque<Letter> letters_;
  NodeSet nudged_;  // nodes whose nudge is among the letters
};

class Driver {
 public:
  // `began` is the method's real start; jobs and recorder must outlive run().
  Driver(const Setting& setting, JobMaker& jobs, const TimeSettings& times, Recorder& recorder,
         Clock::time_point began = Clock::now());

  // Asks once, that long after the graceful phase has begun: see early_question_ms().
  void end_graceful_phase_if(std::int64_t after_ms, std::function<bool()> is_in_vain);

  // Always returns before the end of the budget, whatever hangs: every wait is bounded, and nothing
  // is begun near the end, so that the machine comes to its verdict from what it knows. One that
  // has none even then failed, reason unsettled.
  Finish run();

  // What its run asks of it.
  const Outbox& step(Run& run, const Event& event);
  void ask(const Action& action, Asker asker);
  void arm(Timer timer);
  bool is_looking(NodeId node) const;
  void forget_look(NodeId node);
  void watch(NodeId node);
  void unwatch(NodeId node);
  void finish(const Finish& finish) { finish_ = finish; }

 private:
  struct Pending {
    Action action;
    std::string what;
    std::optional<Event> if_silent;
    std::int64_t bound_ms;
    Clock::time_point deadline;
    std::optional<Asker> asker;  // none: nobody waits for it now

    bool is_look_at(NodeId node) const;
  };
  struct Watched {
    bool nudged = false;  // since it was asked: what it brings may be old already
    Clock::time_point next_look{};
  };

  std::int64_t now_ms() const;
  std::int64_t now_us() const;
  Clock::time_point at_ms(std::int64_t ms) const;

  void start_call(Job& job, std::uint64_t ticket);
  void nudge(NodeId node);
  void receive(Letter& letter);
  void give_up_on(std::uint64_t ticket);
  void hear(const Pending& pending, const std::optional<Event>& event);
  Clock::time_point next_deadline() const;
  void run_out();
  bool run_out_first_timer(Clock::time_point now);
  bool has_notes_to_write() const;

  Run run_;
  JobMaker& jobs_;
  TimePlan plan_;
  Recorder& recorder_;
  Clock::time_point began_;
  Outbox out_;
  std::shared_ptr<Mailbox> mailbox_ = std::make_shared<Mailbox>();
  std::map<std::uint64_t, Pending> pending_;
  std::map<std::uint64_t, std::string> abandoned_;
  std::array<Clock::time_point, enum_count<Timer>> timers_{};  // of those that are armed
  std::array<Watched, max_nodes> watched_{};
  std::uint64_t last_ticket_ = 0;
  std::optional<Finish> finish_;
  std::function<bool()> is_in_vain_;
  std::chrono::milliseconds in_vain_after_{};
  std::optional<Clock::time_point> graceful_end_;  // while its timer is set for that question
};

}  // namespace xvm::agent
