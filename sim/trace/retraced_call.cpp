#include "sim/trace/retrace.hpp"

#include "model/machine/step.hpp"
#include "model/trace/trace.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::sim {

// --- plausible -----------------------------------------------------------------------------------

namespace {

std::string node_fault(std::string_view key, NodeId node, NodeSet nodes) {
  if (nodes.contains(node)) return {};
  if (node == NodeId::none) return fmt::format("{}: missing", key);
  return fmt::format("{}: node {} is not in setting.nodes", key, index(node));
}

// As records::claim_fault, with positions instead of names.
std::string claim_fault(const Claim& c, NodeSet nodes) {
  if (c.state == ClaimState::none) {
    return c == Claim{} ? "" : "claim.state: none has no epoch and no nodes";
  }
  if (c.epoch == 0) return "claim.epoch: expected 1 or more, found 0";
  if (std::string fault = node_fault("claim.owner", c.owner, nodes); !fault.empty()) return fault;
  const bool has_other = c.other != NodeId::none;
  const bool may_have = c.is_moving() || c.state == ClaimState::held;
  if (has_other && !may_have) return "claim.other: only held and moving claims have one";
  if (has_other || c.is_moving()) {
    if (std::string fault = node_fault("claim.other", c.other, nodes); !fault.empty()) return fault;
  }
  if (has_other && c.other == c.owner) return "claim.other: is the owner";
  const bool may_owe = c.state == ClaimState::held && has_other;
  return c.resume_owed && !may_owe
             ? "claim.resume_owed: only a claim held after a migration owes one"
             : "";
}

}  // namespace

std::string fault_of(const Setting& s) {
  if (std::string fault = node_fault("setting.self", s.self, s.nodes); !fault.empty()) return fault;
  std::string fault = claim_fault(s.last_seen, s.nodes);
  return fault.empty() ? fault : "setting.last_seen: " + fault;
}

std::string fault_of(const Event& event, const Setting& setting) {
  const auto* read = std::get_if<ClaimRead>(&event);
  return read == nullptr ? std::string() : claim_fault(read->newest, setting.nodes);
}

// --- open requests -------------------------------------------------------------------------------

namespace {

// Is the event the answer to the request? An answer names the node of its request.
struct Answers {
  bool operator()(const ReadFacts&, const FactsRead&) const { return true; }
  bool operator()(const SilenceProcessMonitor&, const ProcessMonitorSilenced&) const {
    return true;
  }
  bool operator()(const ReadClaim&, const ClaimRead&) const { return true; }
  bool operator()(const LinkClaim& a, const ClaimLinked& e) const { return a.next == e.claim; }
  bool operator()(const Export& a, const Exported& e) const { return a.node == e.node; }
  bool operator()(const Quarantine& a, const Quarantined& e) const { return a.node == e.node; }
  bool operator()(const Observe& a, const Observed& e) const { return a.node == e.node; }
  bool operator()(const AskWitness& a, const Witnessed& e) const { return a.node == e.node; }
  bool operator()(const Define& a, const Defined& e) const { return a.node == e.node; }
  bool operator()(const SendShutdown& a, const ShutdownSent& e) const { return a.node == e.node; }
  bool operator()(const Act& a, const Acted& e) const {
    return a.verb == e.verb && a.node == e.node;
  }
  bool operator()(const StartMigration&, const Migrated&) const { return true; }
  bool operator()(const AbortJob&, const JobAborted&) const { return true; }
  bool operator()(const AwaitIdle& a, const JobIdle& e) const { return a.node == e.node; }
  bool operator()(const CheckTarget& a, const TargetChecked& e) const { return a.target == e.node; }
  bool operator()(const AskElsewhere&, const ElsewhereTold&) const { return true; }
  bool operator()(const RefuseStop&, const StopRefused&) const { return true; }
  bool operator()(const RunPlugin&, const PluginReturned&) const { return true; }
  bool operator()(const Examine&, const Examined&) const { return true; }
  bool operator()(const Inspect& a, const Inspected& e) const { return a.subject == e.subject; }
  template <class Request, class Told>
  bool operator()(const Request&, const Told&) const {
    return false;
  }
};

bool is_answered(const Action& a) {
  return !std::holds_alternative<RecordDebt>(a) && !std::holds_alternative<SettleDebts>(a) &&
         !std::holds_alternative<Report>(a) && !std::holds_alternative<Finish>(a);
}

}  // namespace

std::size_t OpenRequests::answered_by(const Event& event) const {
  const auto found = std::find_if(requests_.begin(), requests_.end(), [&](const Action& request) {
    return std::visit(Answers{}, request, event);
  });
  return static_cast<std::size_t>(found - requests_.begin());
}

bool OpenRequests::is_watched(const Event& event) const {
  const auto* observed = std::get_if<Observed>(&event);
  return observed != nullptr && watched_.contains(observed->node);
}

bool OpenRequests::allows(const Event& event) const {
  if (std::holds_alternative<Begin>(event) || !begun_) {
    return std::holds_alternative<Begin>(event) && !begun_;
  }
  if (const auto* e = std::get_if<Expired>(&event)) return armed_.contains(e->timer);
  return is_watched(event) || answered_by(event) < requests_.size();
}

// An observation of a watched node may be the watch's or the answer to a request: the request stays
// open, for nobody can tell.
void OpenRequests::hears(const Event& event) {
  begun_ = true;
  if (const auto* e = std::get_if<Expired>(&event)) return armed_.erase(e->timer);
  if (is_watched(event)) return;
  const std::size_t answered = answered_by(event);
  if (answered == requests_.size()) return;
  requests_.erase(requests_.begin() + static_cast<std::ptrdiff_t>(answered));
}

void OpenRequests::note_requests(const Outbox& out) {
  for (const Action& action : out) note_requests(action);
}

void OpenRequests::note_requests(const Action& action) {
  if (const auto* a = std::get_if<ArmTimer>(&action)) return armed_.insert(a->timer);
  if (std::holds_alternative<DisarmTimers>(action)) return armed_.clear();
  if (const auto* a = std::get_if<Watch>(&action)) {
    watched_ = watched_.with(a->node);
  } else if (const auto* b = std::get_if<Unwatch>(&action)) {
    watched_ = watched_.without(b->node);
  } else if (is_answered(action)) {
    requests_.push_back(action);
  }
}

// --- retraced call -------------------------------------------------------------------------------

namespace {

std::string text_of(const trace::Step& s) {
  return fmt::format("{} to {}, {}", s.before, s.after, json::dump(s.actions));
}

// The first difference, in words; empty: there is none.
std::string difference(const trace::Step& recorded, const trace::Step& made) {
  if (recorded.before != made.before) {
    return fmt::format("it stood in {}, not in {}", made.before, recorded.before);
  }
  const std::size_t both = std::min(recorded.actions.size(), made.actions.size());
  for (std::size_t i = 0; i < both; ++i) {
    if (recorded.actions[i] != made.actions[i]) return fmt::format("action {} differs", i + 1);
  }
  if (recorded.actions.size() < made.actions.size()) {
    return fmt::format("action {} is missing", both + 1);
  }
  if (recorded.actions.size() > made.actions.size()) {
    return fmt::format("action {} is not the model's", both + 1);
  }
  if (recorded.after == made.after) return {};
  return fmt::format("it went to {}, not to {}", made.after, recorded.after);
}

}  // namespace

std::string name_of(const trace::Entry& e) {
  std::string text(e.method ? to_text(*e.method) : "a step");
  if (!e.resource.empty()) text += " of " + e.resource;
  if (!e.domain.empty()) text += fmt::format(" (domain {})", e.domain);
  if (!e.node.empty()) text += " on " + e.node;
  return text + fmt::format(", step {}", e.sequence);
}

std::string Refusal::text(const std::string& file) const {
  std::string all = fmt::format("{}:{}: {}: {}\n", file, line, step, why);
  if (!event.empty()) all += fmt::format("  event     {}\n", event);
  if (!recorded.empty()) all += fmt::format("  recorded  {}\n", recorded);
  if (!expected.empty()) all += fmt::format("  expected  {}\n", expected);
  if (call_line != 0) all += fmt::format("  the call began in line {}\n", call_line);
  return all;
}

RetracedCall::RetracedCall(std::size_t line, const trace::Entry& entry, const Setting& setting,
                           bool counts_alone)
    : machine_(begin_method(setting)),
      line_(line),
      at_us_(entry.at_us),
      sequence_(entry.sequence),
      counts_alone_(counts_alone) {}

bool RetracedCall::may_continue(const trace::Entry& entry) const {
  return !is_over() && entry.at_us >= at_us_ && entry.sequence > sequence_;
}

std::string RetracedCall::gap_before(const trace::Entry& entry) const {
  if (!counts_alone_ || is_next(entry)) return {};
  return entry.sequence == sequence_ + 2
             ? fmt::format("the line of step {} is missing", sequence_ + 1)
             : fmt::format("the lines of the steps {} to {} are missing", sequence_ + 1,
                           entry.sequence - 1);
}

std::optional<Refusal> RetracedCall::take(std::size_t line, const trace::Entry& entry,
                                          const trace::Step& step) {
  Refusal refusal{line, line_, name_of(entry), {}, json::dump(step.event)};
  const auto refused = [&](std::string why) {
    refusal.why = std::move(why);
    return refusal;
  };
  if (std::string gap = gap_before(entry); !gap.empty()) return refused(std::move(gap));
  const Setting& setting = machine_.context.setting;
  if (std::string fault = fault_of(step.event, setting); !fault.empty()) {
    return refused("no executor says this: event." + fault);
  }
  refusal.recorded = text_of(step);
  if (!open_.allows(step.event)) {
    return refused("the model never asked for this event in " + trace::place_of(machine_));
  }
  Outbox out;
  Machine after = machine_;
  const Taken taken = xvm::step(after, step.event, out);
  if (taken == Taken::impossible) {
    return refused("no row of the table takes this event in " + trace::place_of(machine_));
  }
  const trace::Step made{
      step.event, {out.begin(), out.end()}, trace::place_of(machine_), trace::place_of(after)};
  if (const std::string what = difference(step, made); !what.empty()) {
    refusal.expected = text_of(made);
    return refused("the model would not have made this step: " + what);
  }
  machine_ = after;
  open_.hears(step.event);
  open_.note_requests(out);
  pass(entry);
  return std::nullopt;
}

void RetracedCall::pass(const trace::Entry& entry) {
  at_us_ = entry.at_us;
  sequence_ = entry.sequence;
}

}  // namespace xvm::sim
