#include "agent/system/config/value_checks.hpp"

#include "agent/system/config/config.hpp"
#include "model/text/foreign_text.hpp"
#include "model/text/typed_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>

namespace xvm::agent {

namespace {

constexpr bool is_digit(char c) { return c >= '0' && c <= '9'; }
constexpr bool is_lower(char c) { return c >= 'a' && c <= 'z'; }
constexpr bool is_letter(char c) { return is_lower(c) || (c >= 'A' && c <= 'Z'); }
constexpr char lower(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }
constexpr bool is_hex(char c) { return is_digit(c) || (lower(c) >= 'a' && lower(c) <= 'f'); }
constexpr bool is_separator(char c) { return c == ',' || c == ' ' || c == '\t'; }

bool is_uuid(std::string_view s) {
  if (s.size() != 36) return false;
  for (std::size_t i = 0; i < s.size(); ++i) {
    const bool dash = i == 8 || i == 13 || i == 18 || i == 23;
    if (dash ? s[i] != '-' : !is_hex(s[i])) return false;
  }
  return true;
}

bool is_host_name(std::string_view s) {
  return !s.empty() && s.size() <= 255 && (is_letter(s[0]) || is_digit(s[0])) &&
         std::all_of(s.begin(), s.end(), [](char c) {
           return is_letter(c) || is_digit(c) || c == '-' || c == '.' || c == '_';
         });
}

// Items between commas and blanks; "a,,b" has an empty item, "a, b" has none.
std::vector<std::string_view> split_list(std::string_view s) {
  std::vector<std::string_view> items;
  std::size_t begin = 0;
  bool after_comma = false;
  for (std::size_t i = 0; i <= s.size(); ++i) {
    if (i < s.size() && !is_separator(s[i])) continue;
    const bool comma = i < s.size() && s[i] == ',';
    if (i > begin) {
      items.push_back(s.substr(begin, i - begin));
      after_comma = comma;
    } else if (comma) {
      if (after_comma || items.empty()) items.push_back({});
      after_comma = true;
    }
    begin = i + 1;
  }
  if (after_comma) items.push_back({});
  return items;
}

std::string name_problem(std::string_view value) {
  if (value.size() > 200) return fmt::format("{} is longer than 200 bytes", in_quotes(value));
  if (value[0] == '-') return fmt::format("{} starts with '-'", in_quotes(value));
  if (value.find('/') != std::string_view::npos) {
    return fmt::format("{} is a relative path", in_quotes(value));
  }
  if (std::any_of(value.begin(), value.end(), is_separator)) {
    return fmt::format("{} contains a space or a comma", in_quotes(value));
  }
  if (std::all_of(value.begin(), value.end(), is_digit)) {
    return fmt::format("{} would be mistaken for a domain ID; use the UUID", in_quotes(value));
  }
  return "";
}

std::optional<Affinity> parse_affinity(std::string_view item) {
  const auto length = std::min(item.find_first_not_of("+-"), item.size());
  const auto kind = from_text<AffinityKind>(item.substr(0, length));
  std::string group;
  if (!kind || length == item.size()) return std::nullopt;
  if (!check_resource_name(item.substr(length), group).empty()) return std::nullopt;
  return Affinity{*kind, std::move(group)};
}

// %n, or a percent-encoded byte.
bool well_formed_percents(std::string_view s) {
  for (std::size_t i = s.find('%'); i != std::string_view::npos; i = s.find('%', i + 1)) {
    const std::string_view next = s.substr(i + 1, 2);
    const bool node = !next.empty() && next[0] == 'n';
    const bool encoded = next.size() == 2 && is_hex(next[0]) && is_hex(next[1]);
    if (!node && !encoded) return false;
  }
  return true;
}

// Stops growing far above any limit, so that it cannot overflow.
std::uint64_t number_of_digits(std::string_view digits) {
  std::uint64_t number = 0;
  for (const char c : digits) {
    number = std::min<std::uint64_t>(number * 10 + static_cast<std::uint64_t>(c - '0'),
                                     std::uint64_t{1'000'000'000'000});
  }
  return number;
}

std::string check_range(std::string_view value, std::uint64_t number, std::uint32_t lowest,
                        std::uint32_t highest, std::uint32_t& out) {
  if (number < lowest || number > highest) {
    return fmt::format("{} is out of range", in_quotes(value));
  }
  out = static_cast<std::uint32_t>(number);
  return "";
}

}  // namespace

std::string in_lower_case(std::string_view s) {
  std::string out(s);
  std::transform(out.begin(), out.end(), out.begin(), lower);
  return out;
}

std::string check_domain(std::string_view value, DomainRef& out) {
  if (value[0] == '/') {
    std::string path;
    if (value.back() == '/') return fmt::format("{} is a directory, not a file", in_quotes(value));
    if (std::string bad = check_absolute_path(value, path); !bad.empty()) return bad;
    out = {DomainNaming::file, std::move(path)};
    return "";
  }
  if (is_uuid(value)) {
    out = {DomainNaming::uuid, in_lower_case(value)};
    return "";
  }
  if (std::string bad = name_problem(value); !bad.empty()) return bad;
  out = {DomainNaming::name, std::string(value)};
  return "";
}

std::string check_absolute_path(std::string_view value, std::string& out) {
  const std::string_view whole = value;
  if (value[0] != '/') return fmt::format("{} is not an absolute path", in_quotes(whole));
  if (value.size() > 4000) return fmt::format("{} is longer than 4000 bytes", in_quotes(whole));
  while (value.size() > 1 && value.back() == '/') value.remove_suffix(1);
  if (value == "/") return fmt::format("{} is the root directory", in_quotes(whole));
  for (std::size_t begin = 1; begin <= value.size();) {
    const auto end = std::min(value.find('/', begin), value.size());
    const std::string_view part = value.substr(begin, end - begin);
    if (part == "." || part == "..") return fmt::format("{} contains '{}'", in_quotes(whole), part);
    begin = end + 1;
  }
  out = value;
  return "";
}

// Pacemaker takes the letters of every language (an XML name).
std::string check_resource_name(std::string_view value, std::string& out) {
  const auto is_foreign = [](char c) { return static_cast<unsigned char>(c) >= 0x80; };
  const bool begins_well = is_letter(value[0]) || value[0] == '_' || is_foreign(value[0]);
  const bool well_formed =
      value.size() <= 200 && begins_well && text::one_line(value) == value &&
      std::all_of(value.begin(), value.end(), [&](char c) {
        return is_letter(c) || is_digit(c) || c == '_' || c == '-' || c == '.' || is_foreign(c);
      });
  if (!well_formed)
    return fmt::format("{} is not a valid resource or group name", in_quotes(value));
  out = value;
  return "";
}

std::string check_nodelist(std::string_view value, std::vector<std::string>& out) {
  out.clear();
  for (const std::string_view item : split_list(value)) {
    if (!is_host_name(item)) return fmt::format("{} is not a valid node name", in_quotes(item));
    const bool twice = std::any_of(out.begin(), out.end(), [&](const std::string& n) {
      return in_lower_case(n) == in_lower_case(item);
    });
    if (twice) return fmt::format("node {} is listed twice", in_quotes(item));
    out.emplace_back(item);
  }
  if (out.empty()) return "the list is empty";
  if (out.size() > max_nodes) return fmt::format("too many nodes ({})", out.size());
  return "";
}

std::string check_affinities(std::string_view value, std::vector<Affinity>& out) {
  out.clear();
  for (const std::string_view item : split_list(value)) {
    auto affinity = parse_affinity(item);
    if (!affinity) return fmt::format("{} is not a valid affinity", in_quotes(item));
    const bool twice = std::any_of(out.begin(), out.end(),
                                   [&](const Affinity& a) { return a.group == affinity->group; });
    if (twice) return fmt::format("group {} is listed twice", in_quotes(affinity->group));
    out.push_back(std::move(*affinity));
  }
  return out.empty() ? "the list is empty" : "";
}

std::string check_uri(std::string_view value, bool per_node, std::string& out) {
  if (per_node && value == no_peer_uri) {
    out = value;
    return "";
  }
  const auto colon = value.find(':');
  const std::string_view scheme = value.substr(0, std::min(colon, value.size()));
  const bool has_scheme = colon != std::string_view::npos && colon + 1 < value.size() &&
                          !scheme.empty() && is_lower(scheme[0]) &&
                          std::all_of(scheme.begin(), scheme.end(), [](char c) {
                            return is_lower(c) || is_digit(c) || c == '+' || c == '-' || c == '.';
                          });
  if (!has_scheme) return fmt::format("{} is not a valid URI", in_quotes(value));
  if (value.find_first_of(" \t") != std::string_view::npos) {
    return fmt::format("{} contains a space", in_quotes(value));
  }
  if (!well_formed_percents(value)) {
    return fmt::format("{} contains a '%' that is not followed by n or two hex digits",
                       in_quotes(value));
  }
  const bool names_node = value.find("%n") != std::string_view::npos;
  if (per_node && !names_node) {
    return fmt::format("{} lacks %n for the node name", in_quotes(value));
  }
  if (!per_node && names_node) {
    return fmt::format("{} contains %n, but must be a local URI", in_quotes(value));
  }
  out = value;
  return "";
}

std::string check_number(std::string_view value, std::uint32_t lowest, std::uint32_t highest,
                         std::uint32_t& out) {
  if (!std::all_of(value.begin(), value.end(), is_digit)) {
    return fmt::format("{} is not a whole number", in_quotes(value));
  }
  return check_range(value, number_of_digits(value), lowest, highest, out);
}

std::string check_duration(std::string_view value, TimeUnit unit, std::uint32_t lowest,
                           std::uint32_t highest, std::uint32_t& out) {
  const std::uint64_t unit_ms = unit == TimeUnit::seconds ? 1'000 : 1;
  const text::Amount ms = text::parse_duration_ms(value, unit_ms);
  if (!ms) return ms.error();
  if (*ms % unit_ms != 0)
    return fmt::format("{} is not a whole number of seconds", in_quotes(value));
  return check_range(value, *ms / unit_ms, lowest, highest, out);
}

std::string check_size(std::string_view value, std::uint32_t highest_mib, std::uint32_t& out) {
  const text::Amount mib = text::parse_size_mib(value);
  return mib ? check_range(value, *mib, 0, highest_mib, out) : mib.error();
}

}  // namespace xvm::agent
