#include "agent/cluster/report/redaction.hpp"

#include "agent/cluster/ocf/parameters.hpp"
#include "agent/cluster/report/harmless_settings.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/system/config/value_checks.hpp"
#include "model/text/typed_values.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <sstream>

namespace xvm::agent {
namespace {

constexpr const char* hidden = "(hidden)";
constexpr const char* decimal_digits = "0123456789";

bool is_listed(std::string_view list, std::string_view name) {
  return name.find(' ') == std::string_view::npos &&
         list.find(fmt::format(" {} ", name)) != std::string_view::npos;
}

bool has_form(const std::string& text, const char* pattern) {
  return ::fnmatch(pattern, text.c_str(), 0) == 0;
}

bool is_our_mark(std::string_view name) {
  return name.starts_with("xvm-") || name.starts_with("ha-xvm-");
}

bool is_harmless_pair(pugi::xml_node configuration, pugi::xml_node pair) {
  const std::string_view name = pair.attribute("name").value();
  if (is_listed(harmless::pacemaker_options, name)) return true;
  if (!pacemaker::is_our_guest(configuration, pair.parent().parent()) &&
      std::string_view(pair.parent().parent().attribute("provider").value()) != "ha-xvm") {
    return is_listed(harmless::agent_parameters, name);
  }
  return std::ranges::count(pacemaker::parameters(), name, &pacemaker::Parameter::name) > 0;
}

// Enough for a process ID; a longer one may be a key.
bool is_small_number(std::string_view word) {
  constexpr std::size_t most_digits = 7;
  const std::size_t digits = std::min(word.find_first_not_of(decimal_digits), word.size());
  return digits > 0 && digits <= most_digits &&
         (digits == word.size() ||
          is_listed(" us ms s m min h d k kib mib g gib t x ", word.substr(digits)));
}

bool is_timestamp(const std::string& field) {
  return has_form(field, "20[0-9][0-9]-[01][0-9]-[0-3][0-9]T[0-2][0-9]:*") && field.size() < 36 &&
         field.find_first_not_of("0123456789-+:.TZ") == std::string::npos;
}

// What stands between spaces, quotes and brackets is kept or hidden as a whole.
bool is_harmless_field(const std::string& field, const Words& known) {
  const std::string inner = field.substr(0, field.find_last_not_of("!?") + 1);
  if (inner.find_first_of("@!?$&^~\\") != std::string::npos && inner.size() > 1) return false;
  return is_timestamp(field) ||
         std::ranges::all_of(words_of_text(field), [&](const std::string& word) {
           return is_small_number(word) || known.contains(word);
         });
}

// What follows is not a program's own text, however ordinary its words are.
bool introduces_foreign_text(const std::string& field) {
  const std::string word = in_lower_case(field);
  return word == "plugin:" || has_form(word, "*passw*") || has_form(word, "*passphrase*");
}

std::string harmless_part(const std::string& line, const Words& known) {
  constexpr const char* separators = " \t\r=,;()[]{}<>\"'`|";
  std::string kept;
  for (std::size_t at = 0; at < line.size();) {
    const std::size_t begin = std::min(line.find_first_not_of(separators, at), line.size());
    const std::size_t end = std::min(line.find_first_of(separators, begin), line.size());
    const std::string field = line.substr(begin, end - begin);
    kept += line.substr(at, begin - at) + (is_harmless_field(field, known) ? field : hidden);
    if (introduces_foreign_text(field) && end < line.size()) return kept + " " + hidden;
    at = end;
  }
  return kept;
}

}  // namespace

void Redaction::allow_name(std::string_view name) {
  names_.emplace(name);
  for (std::string& word : words_of_text(name)) name_words_.insert(std::move(word));
}

void Redaction::allow_names_of_domain(const std::string& xml) {
  pugi::xml_document document;
  (void)document.load_string(xml.c_str());
  for (const pugi::xpath_node& found : document.select_nodes(harmless::domain_names))
    allow_name(found.attribute() ? found.attribute().value() : found.node().child_value());
}

// Of an address, only the host and the path.
std::string Redaction::allowed(const std::string& value) {
  const std::size_t at = value.rfind('@');
  const std::size_t slashes = value.find("//");
  const std::size_t user = slashes < at && at != std::string::npos ? slashes + 2 : 0;
  const std::size_t host = at == std::string::npos ? 0 : at;
  const std::size_t query = std::min(value.find('?', host), value.size());
  std::string kept = value.substr(0, user);
  allow_name(kept);
  if (host > user) {
    const std::string login = value.substr(user, host - user);
    if (login.find(':') != std::string::npos) withheld(login.substr(login.find(':') + 1));
    kept += hidden;
  }
  allow_name(value.substr(host, query - host));
  kept += value.substr(host, query - host);
  return query == value.size() ? kept : kept + "?" + withheld(value.substr(query + 1));
}

std::string Redaction::withheld(const std::string& value) {
  // Shorter ones would be found in every other word.
  if (value.size() >= 4 && !text::parse_boolean(value)) withheld_.insert(value);
  return hidden;
}

std::string Redaction::of_command(const std::string& command) {
  std::istringstream words(command);
  std::string program;
  words >> program;
  bool has_arguments = false;
  for (std::string word; words >> word; has_arguments = true) {
    std::erase_if(word, [](char c) { return c == '"' || c == '\''; });
    withheld(word.substr(word.find('=') + 1));
  }
  return (program.starts_with('/') ? allowed(program) : withheld(program)) +
         (has_arguments ? fmt::format(" {}", hidden) : "");
}

std::string Redaction::of_configuration(const std::string& xml) {
  pugi::xml_document document;
  (void)document.load_string(xml.c_str());
  const pugi::xml_node configuration = document.select_node("//configuration").node();
  for (const pugi::xpath_node& text : configuration.select_nodes(".//text()"))
    text.node().set_value(withheld(text.node().value()).c_str());
  std::vector<pugi::xml_attribute> marks;
  for (const pugi::xpath_node& found : configuration.select_nodes(".//@*")) {
    const pugi::xml_node element = found.parent();
    const std::string value = found.attribute().value();
    const std::string_view kind = element.name();
    const std::string_view name =
        element.attribute(kind == "expression" ? "attribute" : "name").value();
    bool is_harmless = is_listed(harmless::cib_attributes, found.attribute().name());
    if (std::string_view(found.attribute().name()) == "value") {
      if (is_our_mark(name)) {
        marks.push_back(found.attribute());
        continue;
      }
      if (name == "plugin_probe") {
        found.attribute().set_value(of_command(value).c_str());
        continue;
      }
      is_harmless =
          kind == "nvpair" ? is_harmless_pair(configuration, element) : name.starts_with('#');
    }
    found.attribute().set_value((is_harmless ? allowed(value) : withheld(value)).c_str());
  }
  // They can quote what somebody has typed.
  std::string values;
  for (const pugi::xml_attribute mark : marks) values += text::one_line(mark.value()) + "\n";
  std::istringstream lines(of_text(values));
  for (pugi::xml_attribute mark : marks) {
    std::string line;
    std::getline(lines, line);
    mark.set_value(line.c_str());
  }
  std::ostringstream out;
  configuration.print(out, "  ");
  return out.str();
}

std::string Redaction::of_corosync(const std::string& text) {
  std::string kept;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t indent = line.find_first_not_of(" \t\r");
    if (indent == std::string::npos || line[indent] == '#') continue;
    const std::size_t sign = std::min(line.find_first_of(":{}"), line.size() - 1);
    std::string key;
    std::string value;
    std::istringstream(line.substr(0, sign)) >> key;
    std::istringstream(line.substr(sign + 1)) >> value;
    kept += line.substr(0, indent);
    if (line[sign] == '}') {
      kept += "}\n";
    } else if (line[sign] == '{') {
      kept += (is_listed(harmless::corosync_sections, key) ? key : hidden) + " {\n";
    } else if (line[sign] == ':' &&
               (is_listed(harmless::corosync_keys, key) || has_form(key, "ring[0-7]_addr"))) {
      kept += fmt::format("{}: {}\n", key, allowed(value));
    } else {
      kept += withheld(value) + "\n";
    }
  }
  return kept;
}

std::string Redaction::without_withheld(std::string text) const {
  for (const std::string& value : withheld_) {
    // The report shows it anyway, as the name of a guest in its health check, for one.
    if (names_.contains(value)) continue;
    for (std::size_t at = 0; (at = text.find(value, at)) != std::string::npos;
         at += std::string_view(hidden).size())
      text.replace(at, value.size(), hidden);
  }
  return text;
}

std::string Redaction::of_text(std::string_view text) const {
  const std::string rest = without_withheld(std::string(text));
  Words unknown;
  for (std::string& word : words_of_text(rest)) {
    if (!is_small_number(word) && !name_words_.contains(word)) unknown.insert(std::move(word));
  }
  Words known = vocabulary_(unknown);
  known.insert(name_words_.begin(), name_words_.end());
  known.emplace("hidden");
  std::string kept;
  std::istringstream lines(rest);
  for (std::string line; std::getline(lines, line);) kept += harmless_part(line, known) + "\n";
  return kept;
}

}  // namespace xvm::agent
