// xvm-parameters writes what people read about the settings of a guest from the two tables that
// check them (agent/system/config/config.cpp, agent/cluster/ocf/parameters.cpp), or tells which
// file is stale: the manual, two manual pages, and the configuration file to copy from. It also
// writes the manual's table of reasons.
//
//   xvm-parameters --write FOLDER   0: written                     2: wrong use or cannot write
//   xvm-parameters --check FOLDER   0: current   1: a stale file   2: wrong use
#include "agent/cluster/ocf/parameters.hpp"
#include "agent/guest/driver/reason_words.hpp"
#include "agent/system/config/config.hpp"
#include "model/vocabulary/enum_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <fstream>
#include <iostream>
#include <set>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace {

namespace fs = std::filesystem;
using xvm::agent::config_keys;
using xvm::agent::Key;
using xvm::agent::pacemaker::Parameter;
using xvm::agent::pacemaker::parameters;

// Words on lines of `width` columns; `first` begins the first line, `next` each other one.
std::string wrapped(const std::string& text, std::size_t width, const std::string& first,
                    const std::string& next) {
  std::istringstream words(text);
  std::string out;
  std::string line = first;
  bool is_empty = true;
  for (std::string word; words >> word; is_empty = false) {
    if (!is_empty && line.size() + 1 + word.size() > width) {
      out += line + "\n";
      line = next + word;
    } else {
      line += (is_empty ? "" : " ") + word;
    }
  }
  return out + line + "\n";
}

std::string allowed_and_default(const Key& key) {
  return fmt::format("Allowed: {}. {}", key.allowed,
                     key.mandatory ? "Required." : fmt::format("Default: {}.", key.default_value));
}

std::string default_of(const Parameter& p) {
  if (p.required) return " Required.";
  return p.default_value.empty() ? "" : fmt::format(" Default: {}.", p.default_value);
}

std::string restart_of(const Parameter& p) {
  return is_reloadable(p) ? "" : " A change restarts the guest.";
}

// --- docs/manual/parameters.md -------------------------------------------------------------------

std::string entry_of_the_manual(std::string_view name, const std::string& text) {
  return wrapped(fmt::format("`{}`: {}", name, text), 160, "- ", "  ");
}

std::string parameters_of_the_manual() {
  std::string out;
  for (const Parameter& p : parameters()) {
    out += entry_of_the_manual(p.name, text_of(p) + default_of(p) + restart_of(p));
  }
  return out;
}

// --- docs/manual/messages.md ---------------------------------------------------------------------

std::string reasons_of_the_manual() {
  std::set<std::string> rows;
  for (std::size_t i = 0; i < xvm::enum_count<xvm::Reason>; ++i) {
    const auto reason = static_cast<xvm::Reason>(i);
    const xvm::agent::ReasonWords& words = xvm::agent::words_of(reason);
    rows.insert(fmt::format("| `{}` | {} | {} |\n", xvm::to_text(reason), words.means,
                            words.remedy_under(/*pacemaker=*/true)));
  }
  return fmt::format("\n| reason | means | do |\n|---|---|---|\n{}\n", fmt::join(rows, ""));
}

// --- manual pages --------------------------------------------------------------------------------

// Each sentence begins a line; a dash is one that can be typed.
std::string entry_of_a_page(std::string_view name, const std::string& text) {
  std::string out = fmt::format(".TP\n.B {}\n", name);
  std::size_t begin = 0;
  while (begin < text.size()) {
    std::size_t end = text.find(". ", begin);
    end = end == std::string::npos ? text.size() : end + 1;
    std::string sentence;
    for (const char c : text.substr(begin, end - begin)) {
      sentence += c == '-' ? "\\-" : c == '"' ? "\\(dq" : std::string(1, c);
    }
    out += wrapped(sentence, 100, "", "");
    begin = end + 1;
  }
  return out;
}

std::string parameters_of_the_page() {
  std::string out;
  for (const Parameter& p : parameters()) {
    out += entry_of_a_page(p.name, text_of(p) + default_of(p) + restart_of(p));
  }
  return out;
}

std::string keys_of_the_page() {
  std::string out;
  for (const Key& key : config_keys()) {
    std::string group;
    for (const char c : key.group) group += static_cast<char>(std::toupper(c));
    if (!group.empty()) out += fmt::format(".SH {} KEYS\n", group);
    out += entry_of_a_page(key.name, fmt::format("{} {}", key.meaning, allowed_and_default(key)));
  }
  return out;
}

// --- xvm_config ----------------------------------------------------------------------------------

std::string keys_to_fill_in() {
  std::string out;
  for (const Key& key : config_keys()) {
    if (!key.group.empty()) {
      const std::string line = fmt::format("# --- {} ", key.group);
      out += line + std::string(100 - line.size(), '-') + "\n\n";
    }
    const std::string text = fmt::format("{} {}{}", key.meaning, allowed_and_default(key),
                                         key.example.empty() ? "" : " Example:");
    out += wrapped(text, 100, "# ", "# ");
    out += fmt::format("{}{}={}\n\n", key.mandatory ? "" : "#", key.name,
                       key.example.empty() ? key.default_value : key.example);
  }
  out.pop_back();
  return out;
}

// --- files ---------------------------------------------------------------------------------------

// What stands between two lines of a file, which stay: the first that begins so, and the next that
// begins with `end`, or the end of the file.
struct Part {
  std::string path;
  std::string begin;
  std::string end;
  std::string text;
};

std::vector<Part> parts() {
  const std::string man = "agent/package/man/";
  return {{"docs/manual/parameters.md", "<!-- parameters", "<!-- end", parameters_of_the_manual()},
          {"docs/manual/messages.md", "<!-- reasons", "<!-- end", reasons_of_the_manual()},
          {man + "ocf_ha-xvm_guest.7", ".SH PARAMETERS", ".SH ACTIONS", parameters_of_the_page()},
          {man + "xvm_config.5", ".\\\" keys", ".SH EXAMPLE", keys_of_the_page()},
          {"agent/package/xvm_config", "# with its default", "", "\n" + keys_to_fill_in()}};
}

std::string text_of_file(const fs::path& path) {
  std::ostringstream text;
  text << std::ifstream(path, std::ios::binary).rdbuf();
  return text.str();
}

std::string renewed(const std::string& file, const Part& part) {
  const std::size_t mark = file.find("\n" + part.begin);
  if (mark == std::string::npos) {
    throw std::runtime_error(fmt::format("{} has no line '{}...'", part.path, part.begin));
  }
  const std::size_t begin = file.find('\n', mark + 1) + 1;
  const std::size_t end = part.end.empty() ? file.size() : file.find("\n" + part.end, begin - 1);
  if (end == std::string::npos) {
    throw std::runtime_error(fmt::format("{} has no line '{}...'", part.path, part.end));
  }
  return file.substr(0, begin) + part.text + file.substr(std::min(end + 1, file.size()));
}

int write(const fs::path& folder) {
  for (const Part& part : parts()) {
    const std::string text = renewed(text_of_file(folder / part.path), part);
    std::ofstream file(folder / part.path, std::ios::binary | std::ios::trunc);
    file << text;
    file.close();
    if (!file) throw std::runtime_error("cannot write " + part.path + ": check folder and rights");
  }
  return 0;
}

int check(const fs::path& folder) {
  int result = 0;
  for (const Part& part : parts()) {
    const std::string text = text_of_file(folder / part.path);
    if (renewed(text, part) == text) continue;
    std::cerr << part.path << " is stale: renew it with: xvm-parameters --write " << folder.string()
              << '\n';
    result = 1;
  }
  return result;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc == 2 && std::string_view(argv[1]) == "--version") {
    std::cout << "xvm-parameters (ha-xvm) " XVM_VERSION "\n";
    return 0;
  }
  const std::string_view mode = argc == 3 ? argv[1] : "";
  try {
    if (mode == "--write") return write(argv[2]);
    if (mode == "--check") return check(argv[2]);
  } catch (const std::exception& e) {
    std::cerr << "xvm-parameters: " << e.what() << '\n';
    return 2;
  }
  std::cerr << "usage: xvm-parameters --write FOLDER | --check FOLDER   (FOLDER: the project's)\n";
  return 2;
}
