#include "sim/trace/retrace.hpp"

#include "model/trace/trace.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

namespace xvm::sim {

// --- open calls ----------------------------------------------------------------------------------

namespace {

// One of several calls that are alike stands for all of them.
bool is_repeated(const std::vector<RetracedCall>& calls, std::size_t i) {
  return std::find(calls.begin(), calls.begin() + static_cast<std::ptrdiff_t>(i), calls[i]) !=
         calls.begin() + static_cast<std::ptrdiff_t>(i);
}

// Which calls an entry may belong to: those whose next entry it is by its number, else any that it
// can follow.
std::vector<std::size_t> candidates(const std::vector<RetracedCall>& calls,
                                    const trace::Entry& entry) {
  std::vector<std::size_t> next;
  std::vector<std::size_t> later;
  for (std::size_t i = 0; i < calls.size(); ++i) {
    if (!calls[i].may_continue(entry) || is_repeated(calls, i)) continue;
    (calls[i].is_next(entry) ? next : later).push_back(i);
  }
  return next.empty() ? later : next;
}

}  // namespace

void OpenCalls::begin(const RetracedCall& call) {
  for (Reading& reading : readings_) {
    if (!call.counts_alone()) {
      std::erase_if(reading, [](const RetracedCall& c) { return !c.counts_alone(); });
    }
    reading.push_back(call);
  }
}

void OpenCalls::keep(Reading reading) {
  const bool known = std::find(next_.begin(), next_.end(), reading) != next_.end();
  if (!known && next_.size() < most_readings) next_.push_back(std::move(reading));
}

std::optional<Refusal> OpenCalls::take(const Reading& reading, std::size_t line,
                                       const trace::Entry& entry, const trace::Step& step) {
  std::optional<Refusal> first;
  bool taken = false;
  for (const std::size_t i : candidates(reading, entry)) {
    Reading after = reading;
    std::optional<Refusal> refusal = after[i].take(line, entry, step);
    if (refusal) {
      if (!first) first = std::move(refusal);
      continue;
    }
    taken = true;
    ended_ = after[i].is_over();
    if (ended_) after.erase(after.begin() + static_cast<std::ptrdiff_t>(i));
    keep(std::move(after));
  }
  if (taken) return std::nullopt;
  return first ? first : Refusal{line, 0, name_of(entry), "no call that is open has come so far"};
}

std::optional<Refusal> OpenCalls::take(std::size_t line, const trace::Entry& entry,
                                       const trace::Step& step) {
  next_.clear();
  std::optional<Refusal> first;
  for (const Reading& reading : readings_) {
    std::optional<Refusal> refusal = take(reading, line, entry, step);
    if (refusal && !first) first = std::move(refusal);
  }
  if (next_.empty()) return first;
  readings_.swap(next_);
  return std::nullopt;
}

void OpenCalls::pass(const trace::Entry& entry) {
  next_.clear();
  for (const Reading& reading : readings_) {
    const std::vector<std::size_t> fitting = candidates(reading, entry);
    for (const std::size_t i : fitting) {
      Reading after = reading;
      after[i].pass(entry);
      keep(std::move(after));
    }
    if (fitting.empty()) keep(reading);
  }
  readings_.swap(next_);
}

// --- retrace -------------------------------------------------------------------------------------

namespace {

using trace::Entry;

constexpr std::size_t most_remarks = 20;

struct Key {
  std::string node, domain, resource;
  std::optional<Method> method;
  friend bool operator<(const Key& a, const Key& b) {
    return std::tie(a.node, a.domain, a.resource, a.method) <
           std::tie(b.node, b.domain, b.resource, b.method);
  }
};
Key key_of(const Entry& e) { return {e.node, e.domain, e.resource, e.method}; }

class Retracing {
 public:
  // False: nothing more is to be read.
  bool see(std::size_t line, const Entry& entry) {
    line_ = line;
    std::visit([&](const auto& payload) { see(entry, payload); }, entry.payload);
    return !result_.refusal;
  }
  bool see(const trace::ReadError& error) {
    if (error.why == trace::Unread::torn) {
      result_.notes.push_back(
          {error.line, "the last line is torn, its writer was ended: passed over"});
      return true;
    }
    if (error.why == trace::Unread::headless) {
      is_part_ = true;
      result_.notes.push_back({error.line, "no header: a part of a trace, read from its calls on"});
      return true;
    }
    if (++result_.lines_unread <= most_remarks) {
      result_.unread.push_back({error.line, error.problem.text});
    }
    return error.problem.fault != Fault::newer_format;
  }
  Retraced result() && { return std::move(result_); }

 private:
  // A method that writes a header of its own counts its own entries (control_xvm).
  void see(const Entry& entry, const trace::Header&) {
    if (entry.method) ++headers_[{entry.resource, *entry.method}];
  }
  void see(const Entry& entry, const trace::MethodCall& call) {
    ++result_.calls;
    if (std::string fault = fault_of(call.setting); !fault.empty()) {
      return refuse(entry, "no executor begins a call so: " + fault);
    }
    if (entry.method && *entry.method != call.setting.method) {
      return refuse(entry, fmt::format("setting.method: is {}", to_text(call.setting.method)));
    }
    calls_[key_of(entry)].begin(RetracedCall(line_, entry, call.setting, has_own_header(entry)));
  }
  void see(const Entry& entry, const trace::Step& step) {
    const auto found = calls_.find(key_of(entry));
    if (found == calls_.end() || !found->second.any()) {
      const bool cut_away = is_part_ && found == calls_.end();
      if (!cut_away) refuse(entry, "no such call is under way here: its line is missing");
      return;
    }
    result_.refusal = found->second.take(line_, entry, step);
    if (result_.refusal) return;
    ++result_.steps;
    if (found->second.ended()) ++result_.finished;
  }
  template <class Told>
  void see(const Entry& entry, const Told&) {
    pass(entry);
  }

  void pass(const Entry& entry) {
    const auto found = calls_.find(key_of(entry));
    if (found != calls_.end()) found->second.pass(entry);
  }

  void refuse(const Entry& entry, std::string why) {
    result_.refusal = Refusal{line_, 0, name_of(entry), std::move(why)};
  }
  bool has_own_header(const Entry& entry) {
    if (!entry.method || entry.sequence != 1) return false;
    const auto header = headers_.find({entry.resource, *entry.method});
    if (header == headers_.end() || header->second == 0) return false;
    --header->second;
    return true;
  }

  Retraced result_;
  std::size_t line_ = 0;
  bool is_part_ = false;
  std::map<Key, OpenCalls> calls_;
  std::map<std::pair<std::string, Method>, std::uint64_t> headers_;  // without their call yet
};

}  // namespace

Retraced retrace(std::istream& stream) {
  trace::Reader reader(stream);
  Retracing retracing;
  for (bool goes_on = true; goes_on;) {
    const trace::ReadResult result = reader.next();
    if (std::holds_alternative<trace::EndOfTrace>(result)) break;
    if (const auto* error = std::get_if<trace::ReadError>(&result)) {
      goes_on = retracing.see(*error);
    } else {
      goes_on = retracing.see(reader.line(), std::get<Entry>(result));
    }
  }
  return std::move(retracing).result();
}

// --- report --------------------------------------------------------------------------------------

namespace {

std::string lines_of(const std::vector<Remark>& remarks, const std::string& file) {
  std::string text;
  for (const Remark& r : remarks) text += fmt::format("{}:{}: {}\n", file, r.line, r.text);
  return text;
}

std::string total(const Retraced& r) {
  std::string text = fmt::format("{} calls, {} steps", r.calls, r.steps);
  const std::uint64_t open = r.calls - r.finished;
  if (open != 0 && !r.refusal) text += fmt::format(", {} calls did not come to their end", open);
  return text;
}

}  // namespace

RetraceReport report_of(const Retraced& r, const std::string& file) {
  RetraceReport report;
  report.text = lines_of(r.notes, file) + lines_of(r.unread, file);
  if (r.lines_unread > r.unread.size()) {
    report.text += fmt::format("{}: {} further lines cannot be read\n", file,
                               r.lines_unread - r.unread.size());
  }
  if (r.refusal) {
    report.text += r.refusal->text(file);
    report.exit_code = 1;
  } else if (r.lines_unread != 0) {
    report.text += fmt::format(
        "{}: not checked whole; of what could be read, the model makes "
        "every step: {}\n",
        file, total(r));
    report.exit_code = 2;
  } else if (r.calls == 0) {
    report.text += fmt::format(
        "{}: holds no call of a method: is this a trace of control_xvm "
        "(--trace FILE or --debug)?\n",
        file);
    report.exit_code = 2;
  } else {
    report.text += fmt::format("{}: the model makes every step: {}\n", file, total(r));
  }
  return report;
}

RetraceReport retrace_file(InputFile& file) {
  const Retraced retraced = file.has_trouble() ? Retraced{} : retrace(file.stream());
  if (!file.has_trouble()) return report_of(retraced, file.name());
  return {fmt::format("{}: {}\n", file.name(), file.trouble()), 2};
}

RetraceReport retrace_file(const std::string& path) {
  InputFile file(path, most_trace_bytes);
  return retrace_file(file);
}

}  // namespace xvm::sim
