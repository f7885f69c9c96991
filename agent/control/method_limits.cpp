#include "agent/control/method_limits.hpp"
#include "agent/control/cluster.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/store/atomic_file.hpp"
#include "agent/store/local_folder.hpp"
#include "model/methods/time_plan.hpp"
#include "model/records/record_text.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <limits>
#include <optional>
#include <string_view>

namespace xvm::agent {

// --- known timeouts ------------------------------------------------------------------------------

namespace {

constexpr const char* timeouts_file = "timeouts";

}  // namespace

KnownTimeouts read_timeouts(const LocalFolder& folder) {
  const OpenedFolder opened = open_folder(folder.path());
  if (!opened.status) return {};
  const FileContent content = opened.folder.read(timeouts_file);
  if (!content.status) return {};
  const auto known = records::parse_record<KnownTimeouts>(content.text);
  return known ? *known : KnownTimeouts{};
}

std::string write_timeouts(const LocalFolder& folder, const KnownTimeouts& known) {
  const auto text = records::print_record(known);
  if (!text) return text.error().text;
  const OpenedFolder opened = open_folder(folder.path());
  if (!opened.status) return opened.status.text;
  const FileStatus status = opened.folder.replace(timeouts_file, *text);
  return status ? std::string() : status.text;
}

// --- method budget -------------------------------------------------------------------------------

namespace {

constexpr std::int64_t gds_timeout_s = 300;      // GDS's own default of both
constexpr std::int64_t design_stop_s = 600;      // 2008 design, section 5
constexpr std::uint32_t question_ms = 1'500;     // and half a second to end a command that hangs
constexpr std::int64_t question_end_ms = 2'000;  // even one that cannot be killed

bool is_stop(Method method) { return method == Method::stop || method == Method::hand_over; }
bool is_start(Method method) { return method == Method::start || method == Method::take_over; }

const std::optional<std::int64_t>& given_timeout(const Options& o) {
  return is_stop(o.method) ? o.stop_timeout_s : o.start_timeout_s;
}

TimeoutQuestion question_for(const Options& o) {
  TimeoutQuestion question{.resource = o.resource, .group = o.group};
  if (!given_timeout(o)) question.tag = is_stop(o.method) ? "STOP_TIMEOUT" : "START_TIMEOUT";
  question.type = is_stop(o.method) && o.type.empty() && !o.through_sunw_gds;
  return question;
}

TimeoutAnswer ask(const Options& o) {
  const TimeoutQuestion question = question_for(o);
  if (question.tag.empty() && !question.type) return {};
  const auto answer = bounded(question_end_ms, [question, folder = o.cluster_commands] {
    return ask_timeout(ClusterCommands({.folder = folder}, question_ms), question);
  });
  return answer.value_or(TimeoutAnswer{std::nullopt, {}, "the cluster's commands hang"});
}

struct Timeout {
  std::int64_t s;
  std::string from;  // how it came to be known; empty: the cluster told
};
Timeout timeout_of(const Options& o, bool has_cluster, const TimeoutAnswer& told,
                   std::uint32_t known_s) {
  const bool stop = is_stop(o.method);
  if (const auto& given = given_timeout(o)) {
    return {*given, stop ? " by --stop-timeout" : " by --start-timeout"};
  }
  if (told.timeout_s) return {*told.timeout_s, ""};
  if (!has_cluster) return {stop ? design_stop_s : gds_timeout_s, " assumed, no cluster is here"};
  if (known_s != 0) return {known_s, " as last told"};
  return {gds_timeout_s, " assumed"};
}

struct Share {
  bool all;
  std::string why;
};
Share share_of(const Options& o, bool has_cluster, const TimeoutAnswer& told,
               const std::string& known_type) {
  if (is_start(o.method)) return {true, ""};
  if (o.through_sunw_gds) return {false, ", 80 % through SUNW.gds"};
  const bool last = o.type.empty() && told.type.empty();
  const std::string& type = !o.type.empty() ? o.type : last ? known_type : told.type;
  if (type.empty() && !has_cluster) return {true, ""};
  if (type.empty()) return {false, ", 80 % as through SUNW.gds, the type is not known"};
  if (stop_has_all(type)) return {true, last ? fmt::format(", under {} as last told", type) : ""};
  const bool plain = type == "SUNW.gds" || type.rfind("SUNW.gds:", 0) == 0;
  return {false, plain ? ", 80 % through SUNW.gds"
                       : fmt::format(", 80 % as through SUNW.gds, the type is {}", type)};
}

void learn(MethodBudget& budget, const Options& o, const TimeoutAnswer& told) {
  const KnownTimeouts before = budget.known;
  if (told.timeout_s && *told.timeout_s <= std::numeric_limits<std::uint32_t>::max()) {
    auto& place = is_stop(o.method) ? budget.known.stop_timeout_s : budget.known.start_timeout_s;
    place = static_cast<std::uint32_t>(*told.timeout_s);
  }
  if (!told.type.empty()) budget.known.type = told.type;
  budget.is_news = budget.known != before;
}

}  // namespace

MethodBudget judge_budget(const Options& o, bool has_cluster, const TimeoutAnswer& told,
                          const KnownTimeouts& known) {
  MethodBudget budget;
  budget.known = known;
  if (o.method == Method::probe) {
    budget.ms = o.probe_timeout_s * 1000;
    return budget;
  }
  if (!is_start(o.method) && !is_stop(o.method)) {
    budget.ms = o.start_timeout_s.value_or(gds_timeout_s) * 1000;
    return budget;
  }
  const bool stop = is_stop(o.method);
  const Timeout timeout =
      timeout_of(o, has_cluster, told, stop ? known.stop_timeout_s : known.start_timeout_s);
  const Share share = share_of(o, has_cluster, told, known.type);
  budget.ms = stop_budget_ms(timeout.s * 1000, !share.all);
  budget.assumed = has_cluster && !told.note.empty();
  budget.line = fmt::format("budget {} s ({} {} s{}{}{}{})", static_cast<double>(budget.ms) / 1000,
                            stop ? "Stop_timeout" : "Start_timeout", timeout.s, timeout.from,
                            share.why, told.note.empty() ? "" : "; ", told.note);
  learn(budget, o, told);
  return budget;
}

MethodBudget method_budget(const Options& o) {
  if (!o.budget_ms) return cluster_of(o)->budget(o);
  MethodBudget told;
  told.ms = *o.budget_ms;
  return told;
}

MethodBudget ask_budget(const Options& o) {
  const bool asks = is_start(o.method) || is_stop(o.method);
  // A name that is no name is refused a moment later; nobody is asked about it.
  if (!asks || !check_plain_name(o.resource)) return judge_budget(o, false, {}, {});
  const LocalFolder folder(o.state_folder, o.resource);
  return judge_budget(o, true, ask(o), read_timeouts(folder));
}

// --- method lock ---------------------------------------------------------------------------------

namespace {

constexpr std::int64_t usual_patience_ms = 5'000;
constexpr std::string_view failed_start = "failed-start";

bool needs_lock(Method method) { return method != Method::probe && method != Method::validate; }

// "start 1234 567890 <boot id> <pid namespace>": the identity that an emulator is known by serves
// for any process.
struct Holder {
  std::string method;
  Emulator process;
};

std::string signature_of(Method method) {
  const auto self = identify(::getpid());
  return self ? fmt::format("{} {}", to_text(method), self->to_text()) : std::string();
}

std::optional<Holder> read_holder(const std::string& signature) {
  const auto gap = signature.find(' ');
  if (gap == std::string::npos) return std::nullopt;
  const auto process = Emulator::from_text(std::string_view(signature).substr(gap + 1));
  return process ? std::optional(Holder{signature.substr(0, gap), *process}) : std::nullopt;
}

// The process that holds the lock now, and of which method. The signature alone proves nothing: its
// writer may be gone, its pid another's. So the process must be the one that signed (pid and start
// time), the kernel must say that it holds this very file, and nobody may have signed meanwhile.
std::optional<Holder> proven_holder(const LocalFolder& folder) {
  const std::string signature = folder.method_lock_signature();
  const auto holder = read_holder(signature);
  const bool proven = holder && holder->process.pid != ::getpid() &&
                      witness(holder->process) == Witness::alive &&
                      folder.method_lock_is_held_by(holder->process.pid) &&
                      folder.method_lock_signature() == signature;
  return proven ? holder : std::nullopt;
}

// A sweep may be waiting for the very node whose death this start is to make up for.
bool gives_way(const Holder& holder, Method to) {
  if (holder.method == to_text(Method::reconcile)) return to != Method::reconcile;
  return holder.method == to_text(Method::start) && to == Method::stop;
}

// Only that process. What it has begun, a call to a daemon or a command of the toolstack, goes on
// and is waited for like that of any method that was killed (R14).
std::string end(const Holder& holder, Method by, std::int64_t patience_ms) {
  const Called ended = end_emulator(holder.process, std::chrono::milliseconds(patience_ms));
  std::string how = "could not be ended: " + ended.detail;
  if (ended.outcome == CallOutcome::ok) how = fmt::format("was ended for this {}", to_text(by));
  if (ended.outcome == CallOutcome::unknown) {
    how = fmt::format("was killed for this {}, but is still there", to_text(by));
  }
  return fmt::format("the {} that still ran here (pid {}) {}", holder.method, holder.process.pid,
                     how);
}

bool is_held_by_another(const NodeLock& lock) { return lock.status().fault == FileFault::silent; }

std::string why_not_held(const NodeLock& lock) {
  return fmt::format("{}: {}",
                     is_held_by_another(lock)
                         ? "another method of this resource runs on this node"
                         : "the lock of this resource on this node cannot be taken",
                     lock.status().text);
}

}  // namespace

MethodLock take_method_lock(const LocalFolder& folder, Method method, const CallTime& time) {
  MethodLock taken;
  if (!needs_lock(method)) return taken;
  const auto wait = [&](std::int64_t patience_ms) {
    taken.lock = folder.take_method_lock(static_cast<int>(patience_ms));
  };
  wait(method == Method::reconcile ? 0 : time.bound_ms(usual_patience_ms));
  const auto holder = is_held_by_another(taken.lock) ? proven_holder(folder) : std::nullopt;
  if (holder && gives_way(*holder, method)) {
    taken.note = end(*holder, method, time.bound_ms(usual_patience_ms));
    wait(time.bound_ms(usual_patience_ms));
  }
  // R20: one that was killed keeps the lock for as long as storage that hangs keeps a thread of it.
  const auto signer = read_holder(folder.method_lock_signature());
  const bool is_dying =
      holder ? gives_way(*holder, method) : signer && witness(signer->process) == Witness::gone;
  if (method == Method::start && is_dying && is_held_by_another(taken.lock))
    wait(time.left_ms() / 2);
  if (!taken.lock.held()) {
    taken.trouble = why_not_held(taken.lock);
  } else if (!taken.lock.sign(signature_of(method)) && method != Method::stop) {
    taken.note = "the lock could not be signed: a stop cannot end this method";
  }
  return taken;
}

void MethodLock::leave_failed_start() {
  const auto self = identify(::getpid());
  if (self) lock.leave(fmt::format("{} {}", failed_start, self->to_text()));
}

bool start_is_not_over(const LocalFolder& folder) {
  const auto left = read_holder(folder.method_lock_signature());
  if (left && left->method == failed_start) {
    const auto self = identify(::getpid());
    return self && self->boot_id == left->process.boot_id;
  }
  const auto holder = proven_holder(folder);
  return holder && holder->method == to_text(Method::start);
}

std::string running_method(const LocalFolder& folder) {
  const auto holder = proven_holder(folder);
  return holder ? fmt::format("{} (pid {})", holder->method, holder->process.pid) : std::string();
}

}  // namespace xvm::agent
