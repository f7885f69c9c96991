#include "model/text/typed_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <span>

namespace xvm::text {
namespace {

constexpr std::string_view decimal_digits = "0123456789";
constexpr std::string_view blanks = " \t\r\n";
// Far above any limit, and still exact in a double.
constexpr double largest_amount = 1e15;

struct Unit {
  std::string_view names;  // between blanks
  double factor;
};

constexpr std::array time_units{Unit{" ms msec millisecond milliseconds ", 1},
                                Unit{" s sec secs second seconds ", 1e3},
                                Unit{" m min mins minute minutes ", 60e3},
                                Unit{" h hr hrs hour hours ", 3'600e3},
                                Unit{" d day days ", 86'400e3},
                                Unit{" w week weeks ", 604'800e3}};
constexpr std::array size_units{Unit{" k kb kib ", 1.0 / 1024}, Unit{" m mb mib ", 1},
                                Unit{" g gb gib ", 1024}, Unit{" t tb tib ", 1024 * 1024}};

std::string_view take(std::string_view& text, std::string_view letters) {
  const std::string_view taken = text.substr(0, text.find_first_not_of(letters));
  text.remove_prefix(taken.size());
  return taken;
}

std::string folded(std::string_view typed) {
  take(typed, blanks);
  std::string text(typed.substr(0, typed.find_last_not_of(blanks) + 1));
  for (char& c : text) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return text;
}

double number_in_digits(std::string_view digits) {
  double value = 0;
  for (const char c : digits) value = std::min(value * 10 + (c - '0'), largest_amount);
  return value;
}

struct Term {
  std::optional<double> amount{};  // nothing: it has no number, or an unknown unit
  bool has_unit = false;
  bool may_be_thousands = false;  // "1,500"
};

// Removes a number and its unit from the front.
Term take_term(std::string_view& text, std::span<const Unit> units, double usual_factor) {
  const std::string_view whole = take(text, decimal_digits);
  const std::string_view mark = take(text, ".,");
  const std::string_view fraction = take(text, decimal_digits).substr(0, 9);
  take(text, blanks);
  const std::string name = fmt::format(" {} ", take(text, "abcdefghijklmnopqrstuvwxyz"));
  take(text, blanks);
  Term term{.has_unit = name.size() > 2,
            .may_be_thousands = mark == "," && fraction.size() == 3 && number_in_digits(whole) > 0};
  const auto unit = std::ranges::find_if(
      units, [&](const Unit& one) { return one.names.find(name) != std::string_view::npos; });
  const bool has_number = mark.empty() ? !whole.empty() : mark.size() == 1 && !fraction.empty();
  if (!has_number || (term.has_unit && unit == units.end())) return term;
  const double number =
      number_in_digits(whole) + number_in_digits(fraction) / std::pow(10, fraction.size());
  term.amount = number * (term.has_unit ? unit->factor : usual_factor);
  return term;
}

std::string ambiguous(std::string_view typed, std::string_view why) {
  return fmt::format("{} is ambiguous: {}", in_quotes(typed), why);
}

constexpr std::string_view about_comma = "write a decimal point, or leave the comma out";

std::uint64_t rounded(double amount) {
  return static_cast<std::uint64_t>(std::llround(std::min(amount, largest_amount)));
}

}  // namespace

Amount parse_duration_ms(std::string_view typed, std::uint64_t unit_ms) {
  const std::string lower = folded(typed);
  std::string_view text = lower;
  // ISO 8601, which Pacemaker reads too.
  if (text.starts_with("pt")) text.remove_prefix(2);
  double ms = 0;
  for (bool is_first = true; is_first || !text.empty(); is_first = false) {
    const Term term = take_term(text, time_units, static_cast<double>(unit_ms));
    if (!term.amount)
      return fmt::format("{} is not a duration such as 90, 90s, 15min or 1h30m", in_quotes(typed));
    if (term.may_be_thousands) return ambiguous(typed, about_comma);
    if (!term.has_unit && !(is_first && text.empty()))
      return ambiguous(typed, "give each number a unit, as in 1h30m");
    ms += *term.amount;
  }
  return rounded(ms);
}

Amount parse_size_mib(std::string_view typed) {
  const std::string lower = folded(typed);
  std::string_view text = lower;
  const Term term = take_term(text, size_units, 1);
  if (!term.amount || !text.empty())
    return fmt::format("{} is not a size such as 2048, 512M or 1.5 GiB", in_quotes(typed));
  if (term.may_be_thousands) return ambiguous(typed, about_comma);
  // 0 often means "no limit".
  return rounded(*term.amount > 0 ? std::max(*term.amount, 1.0) : 0);
}

std::optional<bool> parse_boolean(std::string_view typed) {
  constexpr std::array yes{"true", "yes", "on", "y", "1"};
  constexpr std::array no{"false", "no", "off", "n", "0"};
  const std::string word = folded(typed);
  if (std::ranges::count(yes, word) > 0) return true;
  return std::ranges::count(no, word) > 0 ? std::optional(false) : std::nullopt;
}

}  // namespace xvm::text
