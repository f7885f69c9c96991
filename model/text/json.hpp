// Values to JSON and back, type by type: numbers with their range, texts, enumerations by their one
// spelling, lists, and every struct that has a Shape.
//
//   std::string line = dump(point);
//   Point back; Decoding how; bool ok = decode(in, back, how);   // else how.path, how.expected
//
// Another type joins by specialising Codec<T>. The library is only declared here: it would cost
// seconds in every source that keeps a record.
#pragma once

#include "model/text/foreign_text.hpp"
#include "model/vocabulary/enum_text.hpp"

#include <fmt/format.h>
#include <nlohmann/json_fwd.hpp>

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace xvm::json {

// A struct's fields listed once, for both directions of its JSON text and for tests that enumerate
// its values. A field that is forgotten, listed twice or named twice does not compile.
//
//   struct Point { int x; int y; };
//   template <> struct Shape<Point> {
//     static constexpr std::tuple fields{Field{"x"sv, &Point::x}, Field{"y"sv, &Point::y}};
//   };
//
// A Shape of an alternative of a std::variant also has `kind`, its name in the text. One that
// leaves members out on purpose says so: `static constexpr bool is_part = true`.
template <class T, class M>
struct Field {
  using Value = M;
  constexpr Field(std::string_view field_name, M T::*field_member)
      : name(field_name), member(field_member) {}
  std::string_view name;
  M T::*member;
};

// A field that came after texts without it were stored: written only when set, zero when missing.
template <class T, class M>
struct LaterField : Field<T, M> {
  constexpr LaterField(std::string_view field_name, M T::*field_member)
      : Field<T, M>(field_name, field_member) {}
};

template <class T>
struct Shape;  // specialised for each struct that is written as a JSON object

template <class T>
concept Shaped = requires {
  Shape<T>::fields;
};

namespace detail {

// Converts to the type of any member: T{AnyValue{}, AnyValue{}} is well-formed exactly as long as T
// has that many members.
struct AnyValue {
  template <class T>
  operator T() const;  // never defined, never called
};

template <class T, class... Given>
consteval std::size_t count_members() {
  if constexpr (requires { T{Given{}..., AnyValue{}}; }) {
    return count_members<T, Given..., AnyValue>();
  } else {
    return sizeof...(Given);
  }
}

template <class A, class B>
constexpr bool same_field(const A& a, const B& b) {
  if (a.name == b.name) return true;
  if constexpr (std::is_same_v<A, B>) {
    return a.member == b.member;
  } else {
    return false;
  }
}

template <class Fields>
constexpr bool all_distinct(const Fields& fields) {
  return std::apply(
      [](const auto&... field) {
        // Every field equals itself and no other one.
        [[maybe_unused]] const auto equals = [&]([[maybe_unused]] const auto& one) {
          return (0 + ... + same_field(one, field));
        };
        return ((equals(field) == 1) && ...);
      },
      fields);
}

}  // namespace detail

template <class T>
inline constexpr std::size_t member_count = detail::count_members<T>();

// Calls visit(field) for each field; stops at the first that returns false.
template <Shaped T, class Visit>
constexpr bool for_each_field(Visit&& visit) {
  using Fields = std::remove_const_t<decltype(Shape<T>::fields)>;
  if constexpr (!requires { Shape<T>::is_part; }) {
    static_assert(std::tuple_size_v<Fields> == member_count<T>,
                  "the Shape of this struct does not list all of its members");
  }
  static_assert(detail::all_distinct(Shape<T>::fields),
                "the Shape of this struct lists a member or a name twice");
  return std::apply([&](const auto&... field) { return (visit(field) && ...); }, Shape<T>::fields);
}

using Out = nlohmann::ordered_json;  // keys stay in the order in which a person reads them
using In = nlohmann::json;

enum class UnknownKeys : std::uint8_t { tolerated, refused };

// How to read, and after a failure what was wrong where.
struct Decoding {
  UnknownKeys unknown_keys = UnknownKeys::tolerated;
  std::string path;      // "event.seen.activity"
  std::string expected;  // "expected true or false, found 7"

  std::string text() const { return path.empty() ? expected : path + ": " + expected; }
};

template <class T>
struct Codec;

template <class T>
void encode(Out& out, const T& value) {
  Codec<T>::encode(out, value);
}
template <class T>
bool decode(const In& in, T& value, Decoding& how) {
  return Codec<T>::decode(in, value, how);
}

// Deepest nesting of arrays and objects that is read; what we write needs five.
inline constexpr std::size_t max_depth = 32;

// Text that others may have torn, edited or forged, read without a crash, a throw or a guess:
// duplicate keys, NUL bytes, deep nesting, numbers out of range and trailing text are errors. They
// name the column (1-based byte of `text`).
Checked<std::shared_ptr<In>> parse_strict(std::string_view text);

// --- what a codec is made of ---------------------------------------------------------------------

// `out` is null at first. A part is valid until the next one is added.
void make_object(Out& out);
void make_list(Out& out);
Out& add_member(Out& object, std::string_view key);
Out& add_item(Out& list);
void encode_number(Out& out, std::uint64_t number);
void encode_text(Out& out, std::string_view text);
// What `write` encodes, without blanks.
std::string line_of(const std::function<void(Out&)>& write);
// ... and indented; `ascii`: with every other letter escaped.
std::string lines_of(const std::function<void(Out&)>& write, bool ascii = false);

// Both are false. at_key: while returning from a failed part, innermost first.
bool refuse(Decoding& how, const In& in, std::string_view expected);
bool at_key(Decoding& how, std::string_view key);

bool is_null(const In& in);
bool is_object(const In& in);
bool has_member(const In& in, std::string_view key);
void remove_member(In& object, std::string_view key);
// The member `key` of the object `in`; null when it is missing (and `how` says so).
const In* member(const In& in, std::string_view key, Decoding& how);
bool decode_number(const In& in, std::uint64_t most, std::uint64_t& number, Decoding& how);
bool decode_word(const In& in, std::span<const std::string_view> words, std::size_t& which,
                 Decoding& how);
bool decode_items(const In& in, const std::function<bool(const In&)>& take, Decoding& how);
bool knows_all_keys(const In& in, std::span<const std::string_view> keys, Decoding& how);

// Names, paths and definitions of users may be in any encoding, and JSON knows one: every text in
// it is written such that it is read back as it was.
void pack_texts(Out& json);
void unpack_texts(In& json);

template <class T>
void encode_member(Out& object, std::string_view key, const T& value) {
  json::encode(add_member(object, key), value);
}
template <class T>
bool decode_member(const In& in, std::string_view key, T& value, Decoding& how) {
  const In* part = member(in, key, how);
  return part != nullptr && (decode(*part, value, how) || at_key(how, key));
}

template <class T>
std::string dump(const T& value) {
  return line_of([&value](Out& out) { json::encode(out, value); });
}

// --- codecs --------------------------------------------------------------------------------------

template <>
struct Codec<bool> {
  static void encode(Out& out, bool value);
  static bool decode(const In& in, bool& value, Decoding& how);
};

template <std::unsigned_integral T>
struct Codec<T> {
  static void encode(Out& out, T value) { encode_number(out, value); }
  static bool decode(const In& in, T& value, Decoding& how) {
    std::uint64_t number = 0;
    if (!decode_number(in, std::numeric_limits<T>::max(), number, how)) return false;
    value = static_cast<T>(number);
    return true;
  }
};

template <>
struct Codec<std::string> {
  static void encode(Out& out, const std::string& value) { encode_text(out, value); }
  static bool decode(const In& in, std::string& value, Decoding& how);
};

template <class E>
requires requires { EnumText<E>::text; }
struct Codec<E> {
  static void encode(Out& out, E value) { encode_text(out, to_text(value)); }
  static bool decode(const In& in, E& value, Decoding& how) {
    std::size_t which = 0;
    if (!decode_word(in, EnumText<E>::text, which, how)) return false;
    value = static_cast<E>(which);
    return true;
  }
};

template <class T>
struct Codec<std::vector<T>> {
  static void encode(Out& out, const std::vector<T>& values) {
    make_list(out);
    for (const T& value : values) json::encode(add_item(out), value);
  }
  static bool decode(const In& in, std::vector<T>& values, Decoding& how) {
    values.clear();
    const auto take = [&](const In& item) {
      return json::decode(item, values.emplace_back(), how);
    };
    return decode_items(in, take, how);
  }
};

// Written as null: a key that may be missing could hide a torn or misspelt one.
template <class T>
struct Codec<std::optional<T>> {
  static void encode(Out& out, const std::optional<T>& value) {
    if (value) json::encode(out, *value);
  }
  static bool decode(const In& in, std::optional<T>& value, Decoding& how) {
    value.reset();
    if (is_null(in)) return true;
    T item{};
    if (!json::decode(in, item, how)) return false;
    value = std::move(item);
    return true;
  }
};

template <>
struct Codec<std::map<std::string, std::string>> {
  using Texts = std::map<std::string, std::string>;
  static void encode(Out& out, const Texts& value);
  static bool decode(const In& in, Texts& value, Decoding& how);
};

// Its fields join those that `out` has already.
template <Shaped T>
struct Codec<T> {
  static void encode(Out& out, const T& value) {
    make_object(out);
    for_each_field<T>([&]<class F>(const F& field) {
      if constexpr (std::is_same_v<F, LaterField<T, typename F::Value>>) {
        if (value.*field.member == typename F::Value{}) return true;
      }
      encode_member(out, field.name, value.*field.member);
      return true;
    });
  }
  static bool decode(const In& in, T& value, Decoding& how) {
    if (!is_object(in)) return refuse(how, in, "an object");
    std::vector<std::string_view> keys;
    const bool read = for_each_field<T>([&]<class F>(const F& field) {
      if (how.unknown_keys == UnknownKeys::refused) keys.push_back(field.name);
      if constexpr (std::is_same_v<F, LaterField<T, typename F::Value>>) {
        value.*field.member = {};
        if (!has_member(in, field.name)) return true;
      }
      return decode_member(in, field.name, value.*field.member, how);
    });
    return read && (how.unknown_keys == UnknownKeys::tolerated || knows_all_keys(in, keys, how));
  }
};

}  // namespace xvm::json
