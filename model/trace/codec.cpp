#include "model/text/foreign_text.hpp"
#include "model/text/json.hpp"
#include "model/trace/shapes.hpp"
#include "model/trace/trace.hpp"
#include "model/trace/vocabulary_json.hpp"

#include <fmt/format.h>

#include <exception>
#include <streambuf>
#include <string>
#include <utility>

namespace xvm::json {

// --- entry ---------------------------------------------------------------------------------------

template <>
struct Shape<trace::Header> {
  static constexpr auto kind = "header"sv;
  static constexpr std::tuple fields{
      Field{"format"sv, &trace::Header::format}, Field{"program"sv, &trace::Header::program},
      Field{"version"sv, &trace::Header::version}, Field{"engine"sv, &trace::Header::engine},
      Field{"started"sv, &trace::Header::started}};
};
template <>
struct Shape<trace::MethodCall> {
  static constexpr auto kind = "call"sv;
  static constexpr std::tuple fields{Field{"setting"sv, &trace::MethodCall::setting}};
};
template <>
struct Shape<trace::Step> {
  static constexpr auto kind = "step"sv;
  static constexpr std::tuple fields{
      Field{"event"sv, &trace::Step::event}, Field{"actions"sv, &trace::Step::actions},
      Field{"before"sv, &trace::Step::before}, Field{"after"sv, &trace::Step::after}};
};
template <>
struct Shape<trace::Note> {
  static constexpr auto kind = "note"sv;
  static constexpr std::tuple fields{Field{"level"sv, &trace::Note::level},
                                     Field{"text"sv, &trace::Note::text}};
};
template <>
struct Shape<trace::Late> {
  static constexpr auto kind = "late"sv;
  static constexpr std::tuple fields{Field{"call"sv, &trace::Late::call},
                                     Field{"outcome"sv, &trace::Late::outcome},
                                     Field{"text"sv, &trace::Late::text}};
};
template <>
struct Shape<trace::Fact> {
  static constexpr auto kind = "fact"sv;
  static constexpr std::tuple fields{Field{"name"sv, &trace::Fact::name},
                                     Field{"fields"sv, &trace::Fact::fields}};
};

}  // namespace xvm::json

namespace xvm::trace {
namespace {

using json::Decoding;
using json::In;
using json::Out;

void add_text(Out& line, const char* key, const std::string& text) {
  if (!text.empty()) json::encode_member(line, key, text);
}

// A key that may be left out: the value stays as it is.
template <class T>
bool decode_if_present(const In& in, const char* key, T& value, Decoding& how) {
  return !json::has_member(in, key) || json::decode_member(in, key, value, how);
}

bool decode_entry(const In& in, Entry& entry, Decoding& how) {
  return json::decode_member(in, "at_us", entry.at_us, how) &&
         json::decode_member(in, "seq", entry.sequence, how) &&
         decode_if_present(in, "node", entry.node, how) &&
         decode_if_present(in, "domain", entry.domain, how) &&
         decode_if_present(in, "resource", entry.resource, how) &&
         decode_if_present(in, "method", entry.method, how) &&
         json::decode_variant(in, entry.payload, "entry", how);
}

// The format of a header, before the rest is looked at: a newer header may have other fields.
std::uint64_t format_of(const In& in) {
  Decoding how;
  std::string kind;
  std::uint64_t format = 0;
  if (json::decode_member(in, "kind", kind, how) && kind == "header")
    json::decode_member(in, "format", format, how);
  return format;
}

}  // namespace

std::string print_line(const Entry& entry) {
  return json::line_of([&entry](Out& line) {
    json::encode_member(line, "at_us", entry.at_us);
    json::encode_member(line, "seq", entry.sequence);
    add_text(line, "node", entry.node);
    add_text(line, "domain", entry.domain);
    add_text(line, "resource", entry.resource);
    if (entry.method) json::encode_member(line, "method", entry.method);
    json::encode_variant(line, entry.payload);
  });
}

Checked<Entry> parse_line(std::string_view line) {
  const auto document = json::parse_strict(line);
  if (!document) return document.error();
  if (const std::uint64_t format = format_of(**document); format > current_format) {
    return Problem{Fault::newer_format,
                   fmt::format("trace format {} was written by a newer version; this one reads up "
                               "to format {}",
                               format, current_format)};
  }
  Checked<Entry> entry{Entry{}};
  Decoding how;
  if (!decode_entry(**document, *entry, how)) return Problem{Fault::malformed, how.text()};
  return entry;
}

}  // namespace xvm::trace

namespace xvm::json {

// --- action --------------------------------------------------------------------------------------

void Codec<Action>::encode(Out& out, const Action& action) { encode_variant(out, action); }

bool Codec<Action>::decode(const In& in, Action& action, Decoding& how) {
  return decode_variant(in, action, "action", how);
}

// --- event ---------------------------------------------------------------------------------------

void Codec<Event>::encode(Out& out, const Event& event) { encode_variant(out, event); }

bool Codec<Event>::decode(const In& in, Event& event, Decoding& how) {
  return decode_variant(in, event, "event", how);
}

}  // namespace xvm::json

namespace xvm::trace {

// --- writer --------------------------------------------------------------------------------------

Writer::Writer(std::ostream& stream)
    : sink_([&stream](std::string_view line) {
        stream.write(line.data(), static_cast<std::streamsize>(line.size()));
        return stream.good();
      }) {}

bool Writer::write(const Entry& entry) noexcept {
  bool written = false;
  try {
    std::string line = torn_ ? "\n" : "";
    line += print_line(entry);
    line += '\n';
    written = sink_ && sink_(line);
  } catch (...) {
    // Counted below: a full disk or a lack of memory must not end the method that is traced.
    written = false;
  }
  torn_ = !written;
  if (!written) ++lost_;
  return written;
}

// --- reader --------------------------------------------------------------------------------------

std::string ReadError::text() const {
  return problem.column == 0
             ? fmt::format("line {}: {}", line, problem.text)
             : fmt::format("line {}, column {}: {}", line, problem.column, problem.text);
}

ReadError Reader::error(std::string text, Unread why) const {
  return {line_, Problem{Fault::malformed, std::move(text)}, why};
}

ReadResult Reader::next() noexcept {
  if (failed_) return EndOfTrace{};
  try {
    return read_next();
  } catch (...) {
    // The stream threw or memory ran out: nothing more can be read from here.
    failed_ = true;
    return ReadError{line_, Problem{Fault::malformed, "cannot read on"}};
  }
}

ReadResult Reader::read_next() {
  if (held_) return *std::exchange(held_, std::nullopt);
  for (;;) {
    const Line kind = read_line();
    if (kind == Line::none) return EndOfTrace{};
    ++line_;
    if (kind == Line::too_long) {
      return error(fmt::format("longer than {} bytes: passed over", max_line_bytes_));
    }
    if (text_.find_first_not_of(" \t\r") != text_.npos) return read_entry(kind);
  }
}

ReadResult Reader::read_entry(Line kind) {
  auto entry = parse_line(line_ == 1 ? text::without_mark(text_) : text_);
  if (!entry) {
    Problem problem = entry.error();
    const bool torn = kind == Line::cut_off;
    if (torn) problem.text = "cut off before the line end: " + problem.text;
    return ReadError{line_, std::move(problem), torn ? Unread::torn : Unread::wrong};
  }
  const bool first = !std::exchange(header_seen_, true);
  if (first && !std::holds_alternative<Header>(entry->payload)) {
    held_ = std::move(*entry);
    return error("expected a header entry first: this is a part of a trace", Unread::headless);
  }
  return std::move(*entry);
}

Reader::Line Reader::read_line() {
  constexpr auto end = std::char_traits<char>::eof();
  text_.clear();
  bool too_long = false;
  std::streambuf* const source = stream_.rdbuf();
  for (;;) {
    const auto next = source == nullptr ? end : source->sbumpc();
    if (next == end) {
      if (too_long) return Line::too_long;
      return text_.empty() ? Line::none : Line::cut_off;
    }
    if (next == '\n') return too_long ? Line::too_long : Line::whole;
    if (text_.size() == max_line_bytes_) {
      too_long = true;
    } else {
      text_ += std::char_traits<char>::to_char_type(next);
    }
  }
}

}  // namespace xvm::trace
