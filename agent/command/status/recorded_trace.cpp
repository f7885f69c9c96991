#include "agent/command/status/recorded_trace.hpp"

#include "model/trace/trace.hpp"

#include <fmt/format.h>
#include <deque>

namespace xvm::agent {

namespace {

struct LineOf {
  const trace::Entry& entry;
  const std::vector<std::string>& nodes;

  std::string at() const {
    return fmt::format("  {:>9.3f} s  ", static_cast<double>(entry.at_us) / 1e6);
  }
  std::string operator()(const trace::Header&) const { return {}; }
  std::string operator()(const trace::MethodCall&) const { return {}; }
  std::string operator()(const trace::Step& s) const {
    std::string follows;
    for (const Action& action : s.actions) {
      follows += (follows.empty() ? " -> " : ", ") + trace::text_of(action, nodes);
    }
    return fmt::format("{}{}{}  [{}]\n", at(), trace::text_of(s.event, nodes), follows, s.after);
  }
  std::string operator()(const trace::Note& n) const { return at() + n.text + "\n"; }
  std::string operator()(const trace::Late& l) const {
    return fmt::format("{}too late: {}: {}\n", at(), l.call, l.text);
  }
  std::string operator()(const trace::Fact& f) const { return at() + f.name + "\n"; }
};

}  // namespace

std::string last_calls(std::istream& stream, const std::vector<std::string>& nodes,
                       std::size_t count) {
  std::deque<std::string> calls;
  std::string started;
  trace::Reader reader(stream);
  for (;;) {
    const trace::ReadResult next = reader.next();
    if (std::holds_alternative<trace::EndOfTrace>(next)) break;
    const auto* entry = std::get_if<trace::Entry>(&next);
    if (entry == nullptr) {
      if (!calls.empty()) calls.back() += "  " + std::get<trace::ReadError>(next).text() + "\n";
      continue;
    }
    if (const auto* header = std::get_if<trace::Header>(&entry->payload)) started = header->started;
    if (std::holds_alternative<trace::MethodCall>(entry->payload)) {
      calls.push_back(fmt::format("{} of {} on {}, started {}\n",
                                  entry->method ? to_text(*entry->method) : "?"sv, entry->resource,
                                  entry->node, started));
      if (calls.size() > count) calls.pop_front();
    }
    if (!calls.empty()) calls.back() += std::visit(LineOf{*entry, nodes}, entry->payload);
  }
  std::string text;
  for (const std::string& call : calls) text += call;
  return text;
}

}  // namespace xvm::agent
