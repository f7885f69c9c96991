#include "agent/guest/driver/method_recorder.hpp"

#include "agent/guest/driver/log.hpp"
#include "agent/guest/driver/log_sentences.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>

namespace xvm::agent {

namespace {

// With none, the last place.
std::size_t column(NodeId node) { return std::min<std::size_t>(index(node), max_nodes); }

// Subjects are as few as nodes: each has a column.
NodeId column_of(Subject subject) { return static_cast<NodeId>(subject); }

std::string of_copy(const Observation& seen) {
  return is_active(classify(seen))
             ? "it reports that the guest is " + std::string(to_text(seen.activity))
             : std::string();
}

}  // namespace

Refusals::Place Refusals::place_of(const Event& event) {
  const auto none = NodeId::none;
  if (std::holds_alternative<ClaimRead>(event)) return {Topic::claim_read, none};
  if (std::holds_alternative<ClaimLinked>(event)) return {Topic::claim_linked, none};
  if (const auto* e = std::get_if<Exported>(&event)) return {Topic::exported, e->node};
  if (const auto* e = std::get_if<Observed>(&event)) return {Topic::observed, e->node};
  if (const auto* e = std::get_if<Defined>(&event)) return {Topic::defined, e->node};
  if (const auto* e = std::get_if<Acted>(&event)) {
    if (e->verb == Verb::resume) return {Topic::resumed, e->node};
    return {e->verb == Verb::create ? Topic::created : Topic::acted, e->node};
  }
  if (std::holds_alternative<Migrated>(event)) return {Topic::moved, none};
  // Whose target is refused is not moved: one answer to one question.
  if (std::holds_alternative<TargetChecked>(event)) return {Topic::moved, none};
  if (std::holds_alternative<ElsewhereTold>(event)) return {Topic::elsewhere, none};
  if (const auto* e = std::get_if<JobIdle>(&event)) return {Topic::idle, e->node};
  if (std::holds_alternative<PluginReturned>(event)) return {Topic::plugin, none};
  if (std::holds_alternative<StopRefused>(event)) return {Topic::stop_refused, none};
  if (const auto* e = std::get_if<Inspected>(&event)) {
    return {Topic::inspected, column_of(e->subject)};
  }
  return {Topic::other, none};
}

void Refusals::note(const Event& event, std::string_view words) {
  const Place place = place_of(event);
  std::string text = text::one_line(words);
  const auto* observed = std::get_if<Observed>(&event);
  if (text.empty() && observed != nullptr) text = of_copy(observed->seen);
  Said& said = said_[static_cast<std::size_t>(place.topic)][column(place.node)];
  said = {text.empty() ? 0 : ++turn_, std::move(text)};
}

const Refusals::Said& Refusals::at(Topic topic, NodeId node) const {
  return said_[static_cast<std::size_t>(topic)][column(node)];
}

const Refusals::Said& Refusals::newest(Topic topic) const {
  const auto& row = said_[static_cast<std::size_t>(topic)];
  return *std::max_element(row.begin(), row.end(),
                           [](const Said& a, const Said& b) { return a.turn < b.turn; });
}

std::string Refusals::behind(const Finish& finish) const {
  const auto newest_of = [this](std::initializer_list<Topic> asked) {
    const Said* found = &newest(*asked.begin());
    for (const Topic topic : asked) {
      if (newest(topic).turn > found->turn) found = &newest(topic);
    }
    return found->words;
  };
  switch (finish.reason) {
    case Reason::admin_unreadable: return newest(Topic::claim_read).words;
    case Reason::admin_unwritable: return newest(Topic::claim_linked).words;
    case Reason::peer_not_proven:
    case Reason::self_unknown:
    case Reason::unknown_within_grace:
    case Reason::unknown_too_long:
    case Reason::emulator_alive:
    case Reason::emulator_gone: return at(Topic::observed, finish.node).words;
    case Reason::definition_outdated:
    case Reason::change_unconfirmed:
    case Reason::disk_in_doubt:
    case Reason::tpm_unavailable:
    case Reason::no_definition: return newest_of({Topic::defined, Topic::exported});
    case Reason::export_failed: return newest(Topic::exported).words;
    case Reason::disk_locked:
    case Reason::storage_unavailable:
    case Reason::mirror_in_use:
    case Reason::mirror_behind:
    case Reason::not_executing: return newest(Topic::created).words;
    case Reason::still_active: return newest(Topic::acted).words;
    case Reason::job_busy: return newest(Topic::idle).words;
    case Reason::migration_failed:
    case Reason::stayed_put: return newest(Topic::moved).words;
    case Reason::nowhere_else: return newest(Topic::elsewhere).words;
    case Reason::unsettled:
      // That the guest is still paused is only the consequence.
      if (newest(Topic::resumed).turn != 0)
        return "libvirt cannot resume it: " + without_numbers(newest(Topic::resumed).words);
      return newest_of({Topic::observed, Topic::acted, Topic::idle, Topic::claim_read,
                        Topic::claim_linked, Topic::exported});
    case Reason::debts_left: {
      // That the guest runs, and where, is no reason of a debt.
      std::string words = newest_of(
          {Topic::acted, Topic::idle, Topic::claim_read, Topic::claim_linked, Topic::exported});
      return words.empty() ? at(Topic::observed, finish.node).words : words;
    }
    case Reason::plugin_broken:
    case Reason::plugin_timed_out: return newest(Topic::plugin).words;
    case Reason::stop_refused: return newest(Topic::stop_refused).words;
    case Reason::invalid_host: return at(Topic::inspected, column_of(Subject::host)).words;
    case Reason::invalid_domain: return at(Topic::inspected, column_of(Subject::domain)).words;
    case Reason::invalid_admin: return at(Topic::inspected, column_of(Subject::admin)).words;
    case Reason::invalid_policy: return at(Topic::inspected, column_of(Subject::policy)).words;
    default: return {};
  }
}

using trace::place_of;
using trace::text_of;

namespace {

void log_verdict(Log& log, const Finish& finish, const std::string& sentence) {
  // GDS probes while a start is still running, and a cancelled migration is what was asked for.
  const bool is_expected = finish.reason == Reason::method_running ||
                           finish.reason == Reason::called_off ||
                           finish.reason == Reason::stop_refused;
  if (finish.result == Result::failed && !is_expected) {
    log.error(sentence);
  } else if (finish.result == Result::unhealthy || finish.reason == Reason::stop_refused) {
    log.warning(sentence);
  } else if (finish.result == Result::success &&
             (finish.reason == Reason::healthy || finish.reason == Reason::plugin_said)) {
    log.routine(sentence);
  } else {
    log.info(sentence);
  }
}

// An answer without an outcome of its own is one all the same.
CallOutcome outcome_of(const Answer& answer) {
  if (!answer.event) return CallOutcome::ok;
  return std::visit(
      [](const auto& e) -> CallOutcome {
        if constexpr (requires {
                        { e.outcome } -> std::same_as<const CallOutcome&>;
                      }) {
          return e.outcome;
        } else {
          return CallOutcome::ok;
        }
      },
      *answer.event);
}

}  // namespace

MethodRecorder::MethodRecorder(Log& log, trace::NodeNames names, Identity identity,
                               trace::Writer* trace)
    : log_(log), names_(std::move(names)), identity_(std::move(identity)), trace_(trace) {}

void MethodRecorder::begun(const Setting& setting) {
  method_ = setting.method;
  self_ = setting.self;
  write(0, trace::MethodCall{setting});
}

void PowerCut::feed(std::int64_t at_us, const Event& event, const Outbox& actions) {
  const auto* observed = std::get_if<Observed>(&event);
  if (observed != nullptr && index(observed->node) < max_nodes)
    seen_[index(observed->node)] = observed->seen;
  const auto is_request = [](const Action& a) { return std::holds_alternative<SendShutdown>(a); };
  if (!asked_us_ && std::any_of(actions.begin(), actions.end(), is_request)) asked_us_ = at_us;
  const auto* acted = std::get_if<Acted>(&event);
  // Only a guest that may be alive is asked first. A refusal means that it has just shut down.
  if (acted == nullptr || acted->verb != Verb::destroy || acted->outcome == CallOutcome::refused ||
      !asked_us_ || !why_.empty() || index(acted->node) >= max_nodes)
    return;
  const Seen seen = classify(seen_[index(acted->node)]);
  if (seen == Seen::dead || seen == Seen::incomplete) return;
  why_ = seen == Seen::paused
             ? "it was paused, and could not shut down"
             : fmt::format("it had not shut down after {} s", (at_us - *asked_us_) / 1'000'000);
}

void MethodRecorder::stepped(std::int64_t at_us, const Machine& before, const Event& event,
                             Taken taken, const Outbox& actions, const Machine& after) {
  move_times_.feed(at_us, event, actions);
  power_cut_.feed(at_us, event, actions);
  std::string follows;
  for (const Action& action : actions) {
    follows += fmt::format("{}{}", follows.empty() ? "" : ", ", text_of(action, names_));
  }
  const std::string what = text_of(event, names_);
  story_.tell(follows.empty() ? what : what + " -> " + follows);
  const std::string line =
      fmt::format("{} -> {} [{} to {}]", what, follows.empty() ? to_text(taken) : follows,
                  place_of(before), place_of(after));
  if (taken == Taken::impossible) {
    log_.error("internal error, unexpected event: " + line);
  } else {
    log_.debug(line);
  }
  if (const std::string step = step_sentence(event, actions, names_); !step.empty())
    log_.info(step);
  for (const Action& action : actions) {
    if (const auto* report = std::get_if<Report>(&action)) {
      log_.warning(report_sentence(*report, names_));
    } else if (const auto* finish = std::get_if<Finish>(&action)) {
      log_verdict(log_, *finish, verdict_sentence(*finish, because(*finish), names_));
    }
  }
  write(at_us,
        trace::Step{event, {actions.begin(), actions.end()}, place_of(before), place_of(after)});
}

void MethodRecorder::detail(std::string_view what, std::string_view text) {
  // A daemon that is down says so at every look; once is enough.
  const std::string line = fmt::format("{}: {}", what, text);
  story_.tell(line);
  if (last_details_[std::string(what)] == text) {
    log_.debug(line);
  } else {
    log_.info(line);
  }
  last_details_[std::string(what)] = text;
}

void MethodRecorder::answered(const Event& event, std::string_view words) {
  refusals_.note(event, words);
  const auto* observed = std::get_if<Observed>(&event);
  if (observed != nullptr && observed->node == self_) seen_here_ = observed->seen;
}

void MethodRecorder::gave_up(std::string_view what, std::int64_t bound_ms) {
  const std::string line = fmt::format(
      "{}: no response within {} ms; the outcome is unknown and the call may still complete", what,
      bound_ms);
  story_.tell(line);
  log_.warning(line);
}

void MethodRecorder::late(std::int64_t at_us, std::string_view what, const Answer& answer) {
  const std::string said = answer.event ? text_of(*answer.event, names_) : answer.detail;
  log_.warning(fmt::format("{}: response arrived after the timeout: {}", what, said));
  write(at_us, trace::Late{std::string(what), outcome_of(answer),
                           answer.detail.empty() ? said : answer.detail});
}

void MethodRecorder::write(std::int64_t at_us, trace::Payload payload) {
  if (trace_ == nullptr) return;
  trace_->write({.at_us = static_cast<std::uint64_t>(at_us),
                 .sequence = ++sequence_,
                 .node = identity_.node,
                 .domain = identity_.domain,
                 .resource = identity_.resource,
                 .method = method_,
                 .payload = std::move(payload)});
}

}  // namespace xvm::agent
