#include "sim/view/timeline.hpp"

#include "model/text/foreign_text.hpp"
#include "model/trace/trace.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <chrono>
#include <cstdio>
#include <numeric>
#include <optional>
#include <sstream>

namespace xvm::sim::view {

// --- cast ----------------------------------------------------------------------------------------

namespace {

std::vector<std::string> words_of(const trace::Fact& fact, const std::string& field) {
  const auto found = fact.fields.find(field);
  if (found == fact.fields.end()) return {};
  std::istringstream stream(found->second);
  std::vector<std::string> words;
  for (std::string word; stream >> word;) words.push_back(word);
  return words;
}

}  // namespace

void NameList::add(const std::string& name) {
  if (name.empty() || name == "-") return;
  if (places_.emplace(name, static_cast<int>(names_.size())).second) names_.push_back(name);
}

int NameList::place_of(const std::string& name) const {
  const auto found = places_.find(name);
  return found == places_.end() ? nobody : found->second;
}

Cast::Cast(const std::vector<trace::Entry>& entries) {
  for (const trace::Entry& e : entries) note(e);
  name_the_rest();
  for (const auto& [resource, names] : positions_) {
    for (const std::string& name : names) nodes_.add(name);
  }
  for (const trace::Entry& e : entries) {
    nodes_.add(e.node);
    domains_.add(e.domain);
  }
}

void Cast::note(const trace::Entry& e) {
  const auto* fact = std::get_if<trace::Fact>(&e.payload);
  if (fact != nullptr && fact->name == "cluster") {
    all_ = words_of(*fact, "nodes");
    for (const std::string& name : all_) nodes_.add(name);
    for (const std::string& name : words_of(*fact, "domains")) domains_.add(name);
  }
  const auto* call = std::get_if<trace::MethodCall>(&e.payload);
  if (call == nullptr || !all_.empty()) return;
  trace::NodeNames& names = positions_[e.resource];
  const auto room = static_cast<std::size_t>(std::bit_width(call->setting.nodes.bits()));
  if (names.size() < room) names.resize(room);
  if (index(call->setting.self) < names.size()) names[index(call->setting.self)] = e.node;
}

void Cast::name_the_rest() {
  for (auto& [resource, names] : positions_) {
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (names[i].empty()) names[i] = fmt::format("node {}", i);
    }
  }
}

int Cast::at(const std::string& resource, NodeId position) const {
  const trace::NodeNames& names = positions_of(resource);
  return index(position) < names.size() ? node(names[index(position)]) : nobody;
}

const trace::NodeNames& Cast::positions_of(const std::string& resource) const {
  const auto found = positions_.find(resource);
  return found == positions_.end() ? all_ : found->second;
}

// --- moments -------------------------------------------------------------------------------------

namespace {

const trace::Header* header_of(const trace::Entry& e) {
  return std::get_if<trace::Header>(&e.payload);
}

std::optional<std::int64_t> first_wall_second(const std::vector<trace::Entry>& entries) {
  std::optional<std::int64_t> first;
  for (const trace::Entry& e : entries) {
    const auto wall = header_of(e) == nullptr ? std::nullopt : wall_seconds(header_of(e)->started);
    if (wall) first = std::min(first.value_or(*wall), *wall);
  }
  return first;
}

// A header says the second; that all lines above it in its file were written before says more.
std::uint64_t begin_of(std::int64_t wall_s, std::int64_t first_s, std::uint64_t last_us) {
  constexpr std::uint64_t second_us = 1'000'000;
  const std::uint64_t least = static_cast<std::uint64_t>(wall_s - first_s) * second_us;
  return last_us >= least && last_us - least < second_us ? last_us : least;
}

std::vector<std::uint64_t> moments_of(const std::vector<trace::Entry>& entries) {
  const std::optional<std::int64_t> first = first_wall_second(entries);
  std::vector<std::uint64_t> moments;
  std::uint64_t base_us = 0;
  std::uint64_t last_us = 0;
  for (const trace::Entry& e : entries) {
    if (const trace::Header* header = header_of(e)) {
      const auto wall = wall_seconds(header->started);
      base_us = wall ? begin_of(*wall, *first, last_us) : last_us;
    }
    moments.push_back(base_us + e.at_us);
    last_us = std::max(last_us, moments.back());
  }
  return moments;
}

}  // namespace

std::optional<std::int64_t> wall_seconds(const std::string& text) {
  int year = 0;
  unsigned month = 0;
  unsigned day = 0;
  unsigned hour = 0;
  unsigned minute = 0;
  unsigned second = 0;
  char end = 0;
  const int read = std::sscanf(text.c_str(), "%4d-%2u-%2uT%2u:%2u:%2u%c", &year, &month, &day,
                               &hour, &minute, &second, &end);
  const std::chrono::year_month_day date{std::chrono::year(year), std::chrono::month(month),
                                         std::chrono::day(day)};
  const bool sound =
      read == 7 && end == 'Z' && date.ok() && hour < 24 && minute < 60 && second < 61;
  if (!sound) return std::nullopt;
  const auto days = std::chrono::sys_days(date).time_since_epoch().count();
  return std::int64_t{days} * 86'400 + std::int64_t{hour} * 3600 + std::int64_t{minute} * 60 +
         std::int64_t{second};
}

std::vector<std::uint64_t> put_on_one_clock(std::vector<trace::Entry>& entries) {
  const std::vector<std::uint64_t> moments = moments_of(entries);
  std::vector<std::size_t> order(entries.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::stable_sort(order.begin(), order.end(),
                   [&](std::size_t a, std::size_t b) { return moments[a] < moments[b]; });
  std::vector<trace::Entry> sorted;
  std::vector<std::uint64_t> sorted_moments;
  for (const std::size_t i : order) {
    sorted.push_back(std::move(entries[i]));
    sorted_moments.push_back(moments[i]);
  }
  entries = std::move(sorted);
  return sorted_moments;
}

// --- trace files ---------------------------------------------------------------------------------

namespace {

void read_lines(InputFile& file, TraceFiles& all) {
  const std::string& path = file.name();
  const std::size_t before = all.entries.size();
  trace::Reader reader(file.stream());
  std::optional<trace::ReadError> bad;
  for (;;) {
    trace::ReadResult result = reader.next();
    if (std::holds_alternative<trace::EndOfTrace>(result)) break;
    if (bad) {  // it was not the last line
      all.problem = fmt::format("{}: {}", path, bad->text());
      return;
    }
    if (auto* error = std::get_if<trace::ReadError>(&result)) {
      if (error->why == trace::Unread::headless) {
        all.remarks.push_back(fmt::format("{}: {}", path, error->text()));
      } else {
        bad = std::move(*error);
      }
    } else {
      all.entries.push_back(std::move(std::get<trace::Entry>(result)));
    }
  }
  // The agent that wrote it was killed in the middle of a line.
  if (bad)
    all.remarks.push_back(fmt::format("{}: the last line is left out: {}", path, bad->text()));
  if (all.entries.size() == before) {
    all.problem = fmt::format("{}: no trace: {}", path, bad ? bad->text() : "it has no entry");
  }
}

}  // namespace

void read_trace(InputFile& file, TraceFiles& all) {
  if (!file.has_trouble()) read_lines(file, all);
  if (!file.has_trouble()) return;
  all.problem = fmt::format("{}: {}", file.name(), file.trouble());
  if (!file.is_too_large()) return;
  const std::string name = text::shell_word(file.name());
  all.problem += fmt::format("; look at its end: tail -n 50000 {} >end.ndjson", name);
}

TraceFiles read_trace_files(const std::vector<std::string>& paths) {
  TraceFiles all;
  for (const std::string& path : paths) {
    InputFile file(path, most_trace_bytes);
    read_trace(file, all);
    if (!all.problem.empty()) break;
  }
  return all;
}

}  // namespace xvm::sim::view
