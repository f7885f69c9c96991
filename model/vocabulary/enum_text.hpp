// One spelling for each enumerator, used by logs, traces, scenarios, records and diagrams: its own
// name, with hyphens.
//
//   enum class Colour : std::uint8_t { red, light_green };
//   to_text(Colour::light_green) == "light-green";  from_text<Colour>("red") == Colour::red;
//
// An enumeration that others spell differently has a table of its own beside it:
//
//   template <> struct EnumText<Colour> { static constexpr std::array text{"RED"sv, "PINK"sv}; };
//
// Either kind must start at 0 and have no gaps.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>

namespace xvm {

using namespace std::string_view_literals;

namespace detail {

struct Spelling {
  char letters[40] = {};
  std::size_t size = 0;
};

// Both compilers end a signature with "value = xvm::Colour::red]", or with "7]" for a number that
// is no enumerator, which gives an empty name. Bare loops: most files evaluate this hundreds of
// times, and string_view is slow at compile time.
consteval Spelling last_name_in(const char* signature, std::size_t size) {
  const char* const end = signature + size - sizeof "]";
  const char* at = end;
  while (at[-1] != ':' && at[-1] != ')' && at[-1] != ' ') --at;
  Spelling name;
  if (*at >= '0' && *at <= '9') return name;
  for (; at != end; ++at) name.letters[name.size++] = *at == '_' ? '-' : *at;
  return name;
}

template <auto value>
consteval Spelling spell() {
  return last_name_in(__PRETTY_FUNCTION__, sizeof __PRETTY_FUNCTION__);
}

template <auto value>
inline constexpr Spelling spelling = spell<value>();

template <class E, std::size_t from = 0>
consteval std::size_t count_enumerators() {
  if constexpr (spelling<static_cast<E>(from)>.size == 0) {
    return from;
  } else {
    return count_enumerators<E, from + 1>();
  }
}

template <class E, std::size_t... i>
consteval std::array<std::string_view, sizeof...(i)> spellings(std::index_sequence<i...>) {
  return {
      std::string_view(spelling<static_cast<E>(i)>.letters, spelling<static_cast<E>(i)>.size)...};
}

}  // namespace detail

template <class E>
requires std::is_enum_v<E>
struct EnumText {
  static constexpr auto text =
      detail::spellings<E>(std::make_index_sequence<detail::count_enumerators<E>()>{});
};

// How many enumerators E has; enumeration tests walk 0 .. enum_count<E>-1.
template <class E>
inline constexpr std::size_t enum_count = std::tuple_size_v<decltype(EnumText<E>::text)>;

template <class E>
constexpr std::string_view to_text(E value) {
  const auto index = static_cast<std::size_t>(value);
  return index < enum_count<E> ? EnumText<E>::text[index] : "?"sv;
}

template <class E>
constexpr std::optional<E> from_text(std::string_view text) {
  for (std::size_t i = 0; i < enum_count<E>; ++i) {
    if (EnumText<E>::text[i] == text) return static_cast<E>(i);
  }
  return std::nullopt;
}

}  // namespace xvm
