#include "agent/guest/driver/driver.hpp"
#include "agent/guest/driver/job.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <system_error>
#include <thread>

namespace xvm::agent {

void Mailbox::post(Letter letter) {
  {
    const std::lock_guard lock(mutex_);
    if (letter.ticket == 0) {
      if (nudged_.contains(letter.nudged)) return;
      nudged_ = nudged_.with(letter.nudged);
    }
    letters_.push_back(std::move(letter));
  }
  arrived_.notify_one();
}

std::optional<Letter> Mailbox::take(Clock::time_point deadline) {
  std::unique_lock lock(mutex_);
  if (!arrived_.wait_until(lock, deadline, [this] { return !letters_.empty(); })) {
    return std::nullopt;
  }
  Letter letter = std::move(letters_.front());
  letters_.pop_front();
  if (letter.ticket == 0) nudged_ = nudged_.without(letter.nudged);
  return letter;
}

namespace {

using std::chrono::duration_cast;
using std::chrono::microseconds;
using std::chrono::milliseconds;

}  // namespace

Driver::Driver(const Setting& setting, JobMaker& jobs, const TimeSettings& times,
               Recorder& recorder, Clock::time_point began)
    : run_{begin_method(setting)}, jobs_(jobs), plan_(times), recorder_(recorder), began_(began) {
  recorder_.begun(setting);
}

std::int64_t Driver::now_ms() const {
  return duration_cast<milliseconds>(Clock::now() - began_).count();
}
std::int64_t Driver::now_us() const {
  return duration_cast<microseconds>(Clock::now() - began_).count();
}
Clock::time_point Driver::at_ms(std::int64_t ms) const { return began_ + milliseconds(ms); }

Finish Driver::run() {
  xvm::feed(run_, Begin{}, *this);
  // What is owed must be on disk before the program ends; these writes are bounded like any call.
  while ((!finish_ || has_notes_to_write()) && now_ms() < plan_.loop_end_ms()) {
    if (std::optional<Letter> letter = mailbox_->take(next_deadline())) {
      receive(*letter);
      // Answers are as many as calls, but nudges may come without end: they must not hold up time.
      if (letter->ticket == 0 && Clock::now() >= next_deadline()) run_out();
    } else {
      run_out();
    }
  }
  for (const auto& [ticket, pending] : pending_) {
    if (!pending.if_silent) recorder_.gave_up(pending.what, pending.bound_ms);
  }
  if (finish_) return *finish_;
  recorder_.detail("time limit reached", "the outcome is unknown; failing as unsettled");
  return {Result::failed, Reason::unsettled, run_.machine.context.setting.self};
}

const Outbox& Driver::step(Run& run, const Event& event) {
  out_.clear();
  const Machine before = run.machine;
  const Taken taken = xvm::step(run.machine, event, out_);
  recorder_.stepped(now_us(), before, event, taken, out_, run.machine);
  return out_;
}

void Driver::end_graceful_phase_if(std::int64_t after_ms, std::function<bool()> is_in_vain) {
  in_vain_after_ = milliseconds(after_ms);
  is_in_vain_ = std::move(is_in_vain);
}

void Driver::arm(Timer timer) {
  const std::int64_t end_ms = plan_.deadline_ms(timer, now_ms());
  Clock::time_point& end = timers_[static_cast<std::size_t>(timer)];
  end = at_ms(end_ms);
  if (timer != Timer::graceful) return;
  graceful_end_.reset();
  const auto question_ms = early_question_ms(now_ms(), end_ms, in_vain_after_.count());
  if (is_in_vain_ && question_ms) graceful_end_ = std::exchange(end, at_ms(*question_ms));
}

// Without time or a thread there is no call: the machine hears at once that nothing is known. What
// is begun when its end cannot be waited for may come about after a verdict that it belies (R14).
void Driver::ask(const Action& action, Asker asker) {
  Job job = jobs_.job_for(action);
  const std::optional<Event> silence = silence_of(action);
  const std::uint64_t ticket = ++last_ticket_;
  const std::int64_t bound_ms =
      silence ? plan_.call_ms(job.bound_ms, now_ms()) : plan_.note_ms(job.bound_ms, now_ms());
  const Clock::time_point deadline =
      bound_ms > 0 ? Clock::now() + milliseconds(bound_ms) : at_ms(plan_.loop_end_ms());
  pending_.emplace(ticket, Pending{action, job.what, silence, bound_ms, deadline, asker});
  if (bound_ms > 0) return start_call(job, ticket);
  mailbox_->post({.ticket = ticket, .answer = {silence, "not attempted: no time left"}});
}

void Driver::start_call(Job& job, std::uint64_t ticket) {
  const std::optional<Event> silent = pending_.at(ticket).if_silent;
  try {
    std::thread([box = mailbox_, call = std::move(job.call), ticket, silent] {
      try {
        box->post({.ticket = ticket, .answer = call()});
      } catch (const std::exception& e) {
        box->post({.ticket = ticket, .answer = {silent, e.what()}});
      } catch (...) {
        box->post({.ticket = ticket, .answer = {silent, "failed with an unknown error"}});
      }
    }).detach();
  } catch (const std::system_error& e) {
    mailbox_->post({.ticket = ticket, .answer = {silent, e.what()}});
  }
}

bool Driver::Pending::is_look_at(NodeId node) const {
  const auto* observe = std::get_if<Observe>(&action);
  return asker == Asker::watch && observe != nullptr && observe->node == node;
}

bool Driver::is_looking(NodeId node) const {
  return std::any_of(pending_.begin(), pending_.end(),
                     [node](const auto& entry) { return entry.second.is_look_at(node); });
}

void Driver::forget_look(NodeId node) {
  for (auto& [ticket, pending] : pending_) {
    if (pending.is_look_at(node)) pending.asker.reset();
  }
}

void Driver::watch(NodeId node) {
  watched_[index(node)] = {.nudged = false,
                           .next_look = Clock::now() + milliseconds(plan_.audit_ms())};
  jobs_.watch(node, [box = mailbox_, node] { box->post({.nudged = node}); });
}

void Driver::unwatch(NodeId node) { jobs_.unwatch(node); }

void Driver::nudge(NodeId node) {
  watched_[index(node)].nudged = is_looking(node);
  xvm::look(run_, node, *this);
}

// The answer to a call, or its silence.
void Driver::hear(const Pending& pending, const std::optional<Event>& event) {
  if (!pending.asker) return;
  if (pending.asker == Asker::watch) {
    Watched& watched = watched_[index(std::get<Observe>(pending.action).node)];
    const std::int64_t pause_ms = watched.nudged ? 0 : plan_.audit_ms();
    watched = {.nudged = false, .next_look = Clock::now() + milliseconds(pause_ms)};
  }
  const Acted* acted = event ? std::get_if<Acted>(&*event) : nullptr;
  if (acted != nullptr && acted->verb == Verb::resume && acted->outcome != CallOutcome::ok) {
    Clock::time_point& limit = timers_[static_cast<std::size_t>(Timer::settle_limit)];
    if (const auto end_ms = plan_.after_failed_resume(now_ms()))
      limit = std::min(limit, at_ms(*end_ms));
  }
  if (event) xvm::answer(run_, *event, *pending.asker, *this);
}

void Driver::receive(Letter& letter) {
  if (letter.ticket == 0) {
    if (index(letter.nudged) < max_nodes) nudge(letter.nudged);
    return;
  }
  const auto found = pending_.find(letter.ticket);
  if (found == pending_.end()) {
    const auto abandoned = abandoned_.find(letter.ticket);
    if (abandoned != abandoned_.end()) recorder_.late(now_us(), abandoned->second, letter.answer);
    return;
  }
  const Pending pending = std::move(found->second);
  pending_.erase(found);
  const Answer& answer = letter.answer;
  if (!answer.detail.empty() && !answer.is_logged) recorder_.detail(pending.what, answer.detail);
  if (answer.event) recorder_.answered(*answer.event, answer.detail);
  hear(pending, answer.event);
}

void Driver::give_up_on(std::uint64_t ticket) {
  const auto found = pending_.find(ticket);
  const Pending pending = std::move(found->second);
  pending_.erase(found);
  abandoned_.emplace(ticket, pending.what);
  recorder_.gave_up(pending.what, pending.bound_ms);
  if (pending.if_silent) {
    const double bound_s = static_cast<double>(pending.bound_ms) / 1000;
    recorder_.answered(*pending.if_silent, fmt::format("no response in {:.3g} s", bound_s));
  }
  jobs_.gave_up(pending.action);
  hear(pending, pending.if_silent);
}

bool Driver::has_notes_to_write() const {
  return std::any_of(pending_.begin(), pending_.end(),
                     [](const auto& entry) { return !entry.second.if_silent; });
}

Clock::time_point Driver::next_deadline() const {
  // Nothing left to wait for would be a hole in a table: the end of B stays a bound.
  Clock::time_point next = at_ms(plan_.loop_end_ms());
  for (const auto& [ticket, pending] : pending_) next = std::min(next, pending.deadline);
  if (finish_) return next;  // notes alone are waited for
  for (std::size_t i = 0; i < timers_.size(); ++i) {
    if (run_.armed.contains(static_cast<Timer>(i))) next = std::min(next, timers_[i]);
  }
  for (const NodeId node : run_.watched) {
    if (!is_looking(node)) next = std::min(next, watched_[index(node)].next_look);
  }
  return next;
}

void Driver::run_out() {
  const Clock::time_point now = Clock::now();
  if (!finish_ && run_out_first_timer(now)) return;  // the step may have changed what is waited for
  for (const auto& [ticket, pending] : pending_) {
    if (pending.deadline > now) continue;
    give_up_on(ticket);
    return;
  }
  if (finish_) return;
  for (const NodeId node : run_.watched) {
    if (watched_[index(node)].next_look <= now) xvm::look(run_, node, *this);
  }
}

// Several may be over when the process was not scheduled for a while: the tables rely on their
// order.
bool Driver::run_out_first_timer(Clock::time_point now) {
  std::optional<Timer> first;
  for (std::size_t i = 0; i < timers_.size(); ++i) {
    const auto timer = static_cast<Timer>(i);
    if (!run_.armed.contains(timer) || timers_[i] > now) continue;
    if (!first || timers_[i] < timers_[static_cast<std::size_t>(*first)]) first = timer;
  }
  if (first == Timer::graceful && graceful_end_) {
    timers_[static_cast<std::size_t>(Timer::graceful)] = *std::exchange(graceful_end_, {});
    if (!is_in_vain_()) return true;
  }
  if (first) xvm::run_out(run_, *first, *this);
  return first.has_value();
}

}  // namespace xvm::agent
