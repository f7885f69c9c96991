// What all records have in common as text: a JSON object that names its kind and its format number
// and ends with a line end. Text to value and back, nothing more: no file is touched here.
//
//   Checked<std::string> text = print_record(hint);
//   Checked<SwitchHint> back = parse_record<SwitchHint>(text);
//
// Reading is strict, because a record that is misread can start a domain twice: unknown, missing or
// repeated keys, wrong types, a missing line end (a torn write) are errors. A format number above
// ours is Fault::newer_format; below, the kind's upgrade functions bring the object up first.
#pragma once

#include "model/text/foreign_text.hpp"
#include "model/text/json.hpp"
#include "model/vocabulary/enum_text.hpp"

#include <fmt/format.h>
#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace xvm::records {

// What a text in a record must look like. Each rule gives the complaint, or an empty text.
//
//   uuid_fault("uuid", "4dea22b3-1d52-d8f3-2516-782e98ab3fa0") == ""

// 36 characters, lower-case hex digits with four hyphens: as libvirt prints it, so that equal
// domains have equal texts.
std::string uuid_fault(std::string_view key, std::string_view text);

// Exactly `digits` lower-case hex digits.
std::string hex_fault(std::string_view key, std::string_view text, std::size_t digits);

// Names of nodes and resources, nonces: 1..255 bytes of printable letters without blanks and '/'.
std::string word_fault(std::string_view key, std::string_view text);

// The first complaint of several.
template <class... Faults>
std::string first_fault(Faults... faults) {
  std::string first;
  ((first.empty() ? void(first = std::move(faults)) : void()), ...);
  return first;
}

// Changes the object of one format into that of the next. False: it does not hold what that format
// must hold. The keys "format" and "record" are not part of the object.
using Upgrade = bool (*)(nlohmann::json& object);

struct Schema {
  std::string_view record;            // the kind's name in the text: "claim"
  std::uint32_t format = 1;           // what this version writes
  std::span<const Upgrade> upgrades;  // [0] from format 1 to 2, ...; exactly format - 1 of them
};

// Specialised for each kind of record:
//   static constexpr Schema schema;
//   static std::string fault_of(const T&);   // what a Shape cannot say; empty: nothing wrong
template <class T>
struct RecordKind;

template <class T>
Checked<std::string> print_record(const T& value);

template <class T>
Checked<T> parse_record(std::string_view text);

// What a kind of record needs once to be printed and parsed. A
// kind that several files use names itself here for the linker.
//
//   template Checked<std::string> print_record(const LocalState&);
//   template Checked<LocalState> parse_record(std::string_view);

// `take` gets the object of `text` in the newest format, without the keys "format" and "record".
std::optional<Problem> read_record(
    std::string_view text, const Schema& schema,
    const std::function<bool(const json::In&, json::Decoding&)>& take);

// Texts that are no UTF-8 are written such that they are read back the same.
std::string write_record(const Schema& schema, const std::function<void(json::Out&)>& write);

template <class T>
Checked<std::string> print_record(const T& value) {
  if (std::string fault = RecordKind<T>::fault_of(value); !fault.empty()) {
    return Problem{Fault::malformed,
                   fmt::format("{} record not written: {}", RecordKind<T>::schema.record, fault)};
  }
  return write_record(RecordKind<T>::schema, [&](json::Out& out) { json::encode(out, value); });
}

template <class T>
Checked<T> parse_record(std::string_view text) {
  constexpr const Schema& schema = RecordKind<T>::schema;
  T value;
  const auto take = [&](const json::In& in, json::Decoding& how) {
    return json::decode(in, value, how);
  };
  if (auto problem = read_record(text, schema, take)) return *std::move(problem);
  if (std::string fault = RecordKind<T>::fault_of(value); !fault.empty()) {
    return Problem{Fault::malformed, fmt::format("{} record: {}", schema.record, fault)};
  }
  return value;
}

}  // namespace xvm::records
