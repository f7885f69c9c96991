#include "agent/report/redaction.hpp"

#include "agent/crm/cib_edit.hpp"

#include <algorithm>
#include <array>
#include <sstream>

namespace xvm::agent {
namespace {

constexpr std::string_view hidden = "(hidden)";

// Where the first word that suggests one ends.
std::size_t end_of_secret_name(std::string text) {
  constexpr std::array words{"passw",   "passphrase", "_pass",         "pwd",    "secret",
                             "token",   "credential", "_key",          "-key",   "apikey",
                             "authkey", "community",  "authorization", "cookie", "hexadecimal_kg"};
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  // Corosync's token is no secret, and tells why a node was lost.
  const std::size_t begin = std::min(text.find_first_not_of(" \t"), text.size());
  const bool is_timeout = text.compare(begin, 5, "token") == 0 &&
                          text.find_last_not_of("0123456789 ") == text.find(':') &&
                          text.size() - text.find(':') < 9;
  if (is_timeout || text.find("[totem ]") != std::string::npos) return std::string::npos;
  std::size_t first = std::string::npos;
  for (const char* word : words) first = std::min(first, text.find(word));
  if (first == std::string::npos) return first;
  return std::min(text.find_first_not_of("abcdefghijklmnopqrstuvwxyz_-", first), text.size());
}

bool is_harmless(std::string_view name) {
  constexpr std::array names{"ip",         "ipaddr",        "cidr_netmask", "nic",
                             "device",     "directory",     "fstype",       "config",
                             "hypervisor", "drbd_resource", "vgname",       "force_unmount"};
  return name.starts_with("pcmk_") || std::ranges::count(names, name) > 0;
}

}  // namespace

// Shorter ones would be found in every other word.
void Redaction::remember(const std::string& secret) {
  if (secret.size() >= 4 && secret != "true" && secret != "false") secrets_.insert(secret);
}

std::string Redaction::of_configuration(const std::string& xml) {
  pugi::xml_document document;
  (void)document.load_string(xml.c_str());
  pugi::xml_node configuration = document.select_node("//configuration").node();
  for (const pugi::xpath_node& found : configuration.select_nodes(".//nvpair | .//recipient")) {
    const std::string name = found.node().attribute("name").value();
    const std::string value = found.node().attribute("value").value();
    const bool is_secret =
        end_of_secret_name(name + " " + value) != std::string::npos || name.empty();
    const bool is_foreign =
        found.node().select_node("parent::instance_attributes[not(parent::node)]") &&
        !pacemaker::is_our_guest(configuration, found.parent().parent()) && !is_harmless(name);
    if (is_secret) remember(value);
    std::istringstream arguments(name == "plugin_probe" ? value : "");
    for (std::string word; arguments >> word;) {
      std::erase_if(word, [](char c) { return c == '"' || c == '\''; });
      if (!word.starts_with('/')) remember(word);
    }
    if (is_secret || is_foreign || name == "plugin_probe")
      pacemaker::set_attribute(found.node(), "value", hidden);
  }
  for (const pugi::xpath_node& found :
       configuration.select_nodes(".//@value | .//@description | .//@options"))
    found.attribute().set_value(of_line(found.attribute().value()).c_str());
  std::ostringstream out;
  configuration.print(out, "  ");
  return out.str();
}

std::string Redaction::of_line(std::string line) const {
  for (const std::string& secret : secrets_) {
    for (std::size_t at = 0; (at = line.find(secret, at)) != std::string::npos; at += hidden.size())
      line.replace(at, secret.size(), hidden);
  }
  for (std::size_t at = 0; (at = line.find("://", at)) != std::string::npos;) {
    at += 3;
    const std::string_view host =
        std::string_view(line).substr(at, line.find_first_of("/ ", at) - at);
    const std::size_t colon = host.find(':');
    const std::size_t end = host.rfind('@');
    if (end != std::string::npos && colon < end)
      line.replace(at + colon + 1, end - colon - 1, hidden);
  }
  const std::size_t end = end_of_secret_name(line);
  if (end < line.size()) line.replace(end + 1, std::string::npos, hidden);
  return line;
}

std::string Redaction::of_text(std::string_view text) const {
  std::string kept;
  bool is_in_key = false;
  std::istringstream lines{std::string(text)};
  for (std::string line; std::getline(lines, line);) {
    is_in_key |= line.find("-----BEGIN") != std::string::npos;
    kept += (is_in_key ? std::string(hidden) : of_line(line)) + "\n";
    is_in_key &= line.find("-----END") == std::string::npos;
  }
  return kept;
}

}  // namespace xvm::agent
