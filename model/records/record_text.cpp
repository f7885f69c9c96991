#include "model/records/record_text.hpp"

#include "model/text/foreign_text.hpp"
#include "model/text/json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace xvm::records {

// --- text rules ----------------------------------------------------------------------------------

namespace {

bool is_hex(char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'); }

std::string fault(std::string_view key, std::string_view expected) {
  return fmt::format("{}: expected {}", key, expected);
}

}  // namespace

std::string uuid_fault(std::string_view key, std::string_view text) {
  constexpr std::string_view pattern = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
  const auto fits = [](char c, char p) { return p == '-' ? c == '-' : is_hex(c); };
  const bool good = std::equal(text.begin(), text.end(), pattern.begin(), pattern.end(), fits);
  return good ? "" : fault(key, "a lower-case UUID with hyphens");
}

std::string hex_fault(std::string_view key, std::string_view text, std::size_t digits) {
  const bool good = text.size() == digits && std::all_of(text.begin(), text.end(), is_hex);
  return good ? "" : fault(key, fmt::format("{} lower-case hex digits", digits));
}

std::string word_fault(std::string_view key, std::string_view text) {
  const auto fits = [](char c) { return c != ' ' && c != '/'; };
  const bool good = !text.empty() && text.size() <= 255 && text::one_line(text) == text &&
                    std::all_of(text.begin(), text.end(), fits);
  return good ? "" : fault(key, "1..255 characters without spaces or '/'");
}

// --- record text ---------------------------------------------------------------------------------

namespace {

Problem malformed(const Schema& schema, std::string_view what) {
  return {Fault::malformed, fmt::format("{} record: {}", schema.record, what)};
}

// Reads a key that says what the object is, and takes it out.
template <class T>
bool take_key(nlohmann::json& object, const char* key, T& value, json::Decoding& how) {
  if (!json::decode_member(object, key, value, how)) return false;
  json::remove_member(object, key);
  return true;
}

Checked<std::shared_ptr<json::In>> open_record(std::string_view text, const Schema& schema) {
  if (!text.ends_with('\n')) return malformed(schema, "truncated: the last line is incomplete");
  auto parsed = json::parse_strict(text);
  if (!parsed) {
    Problem problem = malformed(schema, parsed.error().text);
    problem.column = parsed.error().column;
    return problem;
  }
  json::In& object = **parsed;
  json::Decoding how;
  std::string record;
  std::uint64_t format = 0;
  if (!take_key(object, "record", record, how) || !take_key(object, "format", format, how)) {
    return malformed(schema, how.text());
  }
  if (record != schema.record) {
    return malformed(schema, fmt::format("this is a record of kind \"{:.40}\"", record));
  }
  if (format == 0) return malformed(schema, "format: expected 1 or more, found 0");
  if (format > schema.format) {
    return Problem{Fault::newer_format,
                   fmt::format("{} record of format {} was written by a newer version; this one "
                               "reads up to format {}: upgrade this node",
                               schema.record, format, schema.format)};
  }
  for (std::uint64_t from = format; from < schema.format; ++from) {
    if (schema.upgrades[from - 1](object)) continue;
    return malformed(schema, fmt::format("lacks fields that format {} requires", from));
  }
  json::unpack_texts(object);
  return parsed;
}

}  // namespace

std::optional<Problem> read_record(
    std::string_view text, const Schema& schema,
    const std::function<bool(const json::In&, json::Decoding&)>& take) {
  const auto object = open_record(text, schema);
  if (!object) return object.error();
  json::Decoding how{.unknown_keys = json::UnknownKeys::refused, .path = {}, .expected = {}};
  if (!take(**object, how)) return malformed(schema, how.text());
  return std::nullopt;
}

std::string write_record(const Schema& schema, const std::function<void(json::Out&)>& write) {
  return json::lines_of([&](json::Out& out) {
    json::encode_member(out, "record", std::string(schema.record));
    json::encode_member(out, "format", schema.format);
    write(out);
    json::pack_texts(out);
  });
}

}  // namespace xvm::records
