// Values to JSON and back, type by type: numbers with their range, texts, enumerations by their one
// spelling, lists, and every struct that has a Shape.
//
//   nlohmann::ordered_json out = encode(point);
//   Point back; Decoding how; bool ok = decode(in, back, how);   // else how.path, how.expected
//
// Another type joins by specialising Codec<T>.
#pragma once

#include "model/vocabulary/enum_text.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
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

// A flag that came after texts without it were stored: written only when set, false when missing.
template <class T>
struct LaterFlag : Field<T, bool> {
  constexpr LaterFlag(std::string_view flag_name, bool T::*flag)
      : Field<T, bool>(flag_name, flag) {}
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
Out encode(const T& value) {
  return Codec<T>::encode(value);
}
template <class T>
bool decode(const In& in, T& value, Decoding& how) {
  return Codec<T>::decode(in, value, how);
}

// A few characters of what stands there instead.
std::string found(const In& in);

inline bool refuse(Decoding& how, const In& in, std::string_view expected) {
  how.expected = fmt::format("expected {}, found {}", expected, found(in));
  return false;
}
// Call while returning from a failed part, innermost first.
inline bool at_key(Decoding& how, std::string_view key) {
  how.path = how.path.empty() ? std::string(key) : fmt::format("{}.{}", key, how.path);
  return false;
}

// Names, paths and definitions of users may be in any encoding, and JSON knows one: every text in
// it is written such that it is read back as it was.
void pack_texts(Out& json);
void unpack_texts(In& json);

// The member `key` of the object `in`; null when it is missing (and `how` says so).
const In* member(const In& in, std::string_view key, Decoding& how);

template <class T>
bool decode_member(const In& in, std::string_view key, T& value, Decoding& how) {
  const In* part = member(in, key, how);
  return part != nullptr && (decode(*part, value, how) || at_key(how, key));
}

template <>
struct Codec<bool> {
  static Out encode(bool value) { return value; }
  static bool decode(const In& in, bool& value, Decoding& how) {
    if (!in.is_boolean()) return refuse(how, in, "true or false");
    value = in.get<bool>();
    return true;
  }
};

template <std::unsigned_integral T>
struct Codec<T> {
  static Out encode(T value) { return value; }
  static bool decode(const In& in, T& value, Decoding& how) {
    constexpr std::uint64_t most = std::numeric_limits<T>::max();
    if (!in.is_number_unsigned() || in.get<std::uint64_t>() > most) {
      return refuse(how, in, fmt::format("a whole number 0..{}", most));
    }
    value = static_cast<T>(in.get<std::uint64_t>());
    return true;
  }
};

template <>
struct Codec<std::string> {
  static Out encode(const std::string& value) { return value; }
  static bool decode(const In& in, std::string& value, Decoding& how) {
    if (!in.is_string()) return refuse(how, in, "a text");
    value = in.get_ref<const std::string&>();
    return true;
  }
};

template <class E>
requires requires { EnumText<E>::text; }
struct Codec<E> {
  static Out encode(E value) { return std::string(to_text(value)); }
  static bool decode(const In& in, E& value, Decoding& how) {
    const auto read =
        in.is_string() ? from_text<E>(in.get_ref<const std::string&>()) : std::nullopt;
    if (!read) return refuse(how, in, fmt::format("one of {}", fmt::join(EnumText<E>::text, "|")));
    value = *read;
    return true;
  }
};

template <class T>
struct Codec<std::vector<T>> {
  static Out encode(const std::vector<T>& values) {
    Out list = Out::array();
    for (const T& value : values) list.push_back(json::encode(value));
    return list;
  }
  static bool decode(const In& in, std::vector<T>& values, Decoding& how) {
    if (!in.is_array()) return refuse(how, in, "a list");
    values.clear();
    for (std::size_t i = 0; i < in.size(); ++i) {
      if (!json::decode(in[i], values.emplace_back(), how)) {
        return at_key(how, fmt::format("{}", i));
      }
    }
    return true;
  }
};

// Written as null: a key that may be missing could hide a torn or misspelt one.
template <class T>
struct Codec<std::optional<T>> {
  static Out encode(const std::optional<T>& value) {
    return value ? json::encode(*value) : Out(nullptr);
  }
  static bool decode(const In& in, std::optional<T>& value, Decoding& how) {
    value.reset();
    if (in.is_null()) return true;
    T item{};
    if (!json::decode(in, item, how)) return false;
    value = std::move(item);
    return true;
  }
};

template <>
struct Codec<std::map<std::string, std::string>> {
  using Texts = std::map<std::string, std::string>;
  static Out encode(const Texts& value);
  static bool decode(const In& in, Texts& value, Decoding& how);
};

template <Shaped T>
struct Codec<T> {
  static Out encode(const T& value) {
    Out object = Out::object();
    add_fields(object, value);
    return object;
  }
  static void add_fields(Out& object, const T& value) {
    for_each_field<T>([&]<class F>(const F& field) {
      if constexpr (std::is_same_v<F, LaterFlag<T>>) {
        if (!(value.*field.member)) return true;
      }
      object[std::string(field.name)] = json::encode(value.*field.member);
      return true;
    });
  }
  static bool decode(const In& in, T& value, Decoding& how) {
    if (!in.is_object()) return refuse(how, in, "an object");
    const bool read = for_each_field<T>([&]<class F>(const F& field) {
      if constexpr (std::is_same_v<F, LaterFlag<T>>) {
        value.*field.member = false;
        if (!in.contains(field.name)) return true;
      }
      return decode_member(in, field.name, value.*field.member, how);
    });
    return read && (how.unknown_keys == UnknownKeys::tolerated || knows_all_keys(in, how));
  }

 private:
  static bool knows_all_keys(const In& in, Decoding& how) {
    for (const auto& entry : in.items()) {
      const std::string_view key = entry.key();
      const bool unknown = for_each_field<T>([&](const auto& field) { return field.name != key; });
      if (unknown) {
        how.expected = "unknown key";
        return at_key(how, key.substr(0, 40));
      }
    }
    return true;
  }
};

}  // namespace xvm::json
