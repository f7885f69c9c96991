#include "ci/tests/rooms/rules.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <fstream>
#include <map>
#include <optional>
#include <regex>
#include <set>
#include <sstream>

namespace xvm::rooms {

// --- source file ---------------------------------------------------------------------------------

namespace {

namespace fs = std::filesystem;

bool is_skipped(const std::string& path) {
  return path == ".git" || path == "build" || path == "ci/cache";
}

std::string read(const fs::path& path) {
  std::ostringstream text;
  text << std::ifstream(path, std::ios::binary).rdbuf();
  return text.str();
}

// Blanks everything but line ends.
class Blanker {
 public:
  explicit Blanker(std::string text) : text_(std::move(text)) {}

  std::string run() {
    while (at_ < text_.size()) step();
    return std::move(text_);
  }

 private:
  void step() {
    if (text_.compare(at_, 2, "//") == 0) {
      blank_to(text_.find('\n', at_));
    } else if (text_.compare(at_, 2, "/*") == 0) {
      blank_past(text_.find("*/", at_ + 2), 2);
    } else if (text_.compare(at_, 2, "R\"") == 0) {
      const std::size_t open = text_.find('(', at_);
      const std::string mark = text_.substr(at_ + 2, open - at_ - 2);
      blank_past(text_.find(")" + mark + "\"", at_), mark.size() + 2);
    } else if (text_[at_] == '"' || (text_[at_] == '\'' && !in_number())) {
      blank_quoted(text_[at_]);
    } else {
      ++at_;
    }
  }
  bool in_number() const {
    return at_ > 0 && std::isalnum(static_cast<unsigned char>(text_[at_ - 1])) != 0;
  }
  void blank_quoted(char quote) {
    for (++at_; at_ < text_.size() && text_[at_] != quote && text_[at_] != '\n'; ++at_) {
      if (text_[at_] == '\\') text_[at_++] = ' ';
      if (at_ < text_.size() && text_[at_] != '\n') text_[at_] = ' ';
    }
    ++at_;
  }
  void blank_past(std::size_t end, std::size_t length) {
    blank_to(end == std::string::npos ? end : end + length);
  }
  void blank_to(std::size_t end) {
    for (end = std::min(end, text_.size()); at_ < end; ++at_) {
      if (text_[at_] != '\n') text_[at_] = ' ';
    }
  }

  std::string text_;
  std::size_t at_ = 0;
};

std::string stem_of(const SourceFile& file) { return fs::path(file.path).stem().string(); }

bool has_ending(const SourceFile& file, std::initializer_list<std::string_view> endings) {
  return std::any_of(endings.begin(), endings.end(),
                     [&](std::string_view end) { return ends_with(file.path, end); });
}

}  // namespace

std::vector<SourceFile> read_tree(const fs::path& root) {
  std::vector<SourceFile> files;
  for (auto at = fs::recursive_directory_iterator(root); at != fs::end(at); ++at) {
    const std::string path = at->path().lexically_relative(root).generic_string();
    if (is_skipped(path)) at.disable_recursion_pending();
    if (is_skipped(path) || !at->is_regular_file() || at->is_symlink()) continue;
    SourceFile file{path, read(at->path())};
    const bool is_binary = file.text.find('\0') != std::string::npos;
    if (!is_binary) files.push_back(std::move(file));
  }
  std::sort(files.begin(), files.end(),
            [](const SourceFile& a, const SourceFile& b) { return a.path < b.path; });
  return files;
}

std::vector<std::string> parts_of(std::string_view path, char between) {
  std::vector<std::string> parts(1);
  for (char c : path) {
    if (c == between) {
      parts.emplace_back();
    } else {
      parts.back() += c;
    }
  }
  return parts;
}

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines = parts_of(text, '\n');
  if (lines.back().empty()) lines.pop_back();
  return lines;
}

std::string code_of(const std::string& text) { return Blanker(text).run(); }

bool ends_with(std::string_view text, std::string_view end) {
  return text.size() >= end.size() && text.substr(text.size() - end.size()) == end;
}

std::string room_of(const SourceFile& file) {
  const std::size_t slash = file.path.find('/');
  return slash == std::string::npos ? "" : file.path.substr(0, slash);
}

bool is_cpp(const SourceFile& file) { return has_ending(file, {".cpp", ".hpp", ".c"}); }

bool is_source(const SourceFile& file) {
  const bool script = file.text.rfind("#!", 0) == 0;
  return script || is_cpp(file) || has_ending(file, {".sh", ".py", ".cmake", "CMakeLists.txt"});
}

bool is_test(const SourceFile& file) {
  const std::string stem = stem_of(file);
  return ends_with(stem, "_test") || ends_with(stem, "_fuzz") || ends_with(stem, "_bench") ||
         file.path.find("/testing/") != std::string::npos;
}

bool is_contract(const SourceFile& file) { return file.path.find("contract") != std::string::npos; }

// --- rules ---------------------------------------------------------------------------------------

// --- of rooms ------------------------------------------------------------------------------------

namespace {

using Rooms = std::set<std::string>;

const Rooms all_rooms{"model", "agent", "fakes", "sim", "proptests", "ci", "scenarios"};

// nullopt: everything, or no room of ours.
std::optional<Rooms> allowed_for(const SourceFile& file) {
  static const std::map<std::string, Rooms> allowed{{"model", {"model"}},
                                                    {"fakes", {"model", "fakes"}},
                                                    {"agent", {"model", "agent"}},
                                                    {"sim", {"model", "fakes", "sim"}}};
  const auto found = allowed.find(room_of(file));
  if (found == allowed.end()) return std::nullopt;
  Rooms rooms = found->second;
  if (room_of(file) == "agent" && (is_test(file) || is_contract(file))) rooms.insert("fakes");
  return rooms;
}

// Each cluster manager implements the interface of agent/guest/control, and knows nothing of the
// other.
bool crosses_cluster_managers(const SourceFile& file, const std::string& target) {
  static constexpr std::array managers{"agent/cluster/gds/", "agent/cluster/ocf/"};
  const auto is_in = [](const std::string& path) {
    return [&path](const char* directory) { return path.starts_with(directory); };
  };
  const auto* const own = std::ranges::find_if(managers, is_in(file.path));
  const auto* const included = std::ranges::find_if(managers, is_in(target));
  return included != managers.end() && included != own &&
         (own != managers.end() || file.path.starts_with("agent/guest/control/"));
}

std::string first_part(const std::string& path) { return path.substr(0, path.find('/')); }

}  // namespace

std::string complaint(const SourceFile& file, std::size_t line, const std::string& what) {
  return file.path + ":" + std::to_string(line) + ": " + what;
}

Complaints check_includes(const SourceFile& file) {
  static const std::regex include(R"re(^\s*#\s*include\s*(["<])([^">]+)[">].*)re");
  Complaints found;
  if (!is_cpp(file) || all_rooms.count(room_of(file)) == 0) return found;
  const std::optional<Rooms> allowed = allowed_for(file);
  std::size_t number = 0;
  for (const std::string& line : lines_of(file.text)) {
    ++number;
    std::smatch match;
    if (!std::regex_match(line, match, include)) continue;
    const std::string target = match[2];
    const bool ours =
        all_rooms.count(first_part(target)) != 0 && target.find('/') != std::string::npos;
    if (!ours && match[1] == "\"") {
      found.push_back(
          complaint(file, number, "include " + target + " from the root of the checkout"));
    }
    if (ours && allowed && allowed->count(first_part(target)) == 0) {
      found.push_back(complaint(file, number, room_of(file) + "/ may not include " + target));
    }
    if (crosses_cluster_managers(file, target)) {
      found.push_back(complaint(
          file, number, "do not include " + target + " here: move what is shared below it"));
    }
  }
  return found;
}

Complaints check_purity(const SourceFile& file) {
  static const std::regex impure(
      R"(\b(system_clock|steady_clock|high_resolution_clock|clock_gettime|gettimeofday|random_device)"
      R"(|mt19937\w*|getenv|[io]?fstream|fopen|popen|pthread_\w+|jthread)\b)"
      R"(|\b(rand|srand|time|system|usleep|sleep_for|sleep_until)\s*\(|::open\s*\()"
      R"(|<(filesystem|fstream|thread|random|unistd\.h|fcntl\.h|sys/\w+\.h)>)");
  Complaints found;
  if (!is_cpp(file) || room_of(file) != "model" || is_test(file)) return found;
  std::size_t number = 0;
  for (const std::string& line : lines_of(code_of(file.text))) {
    ++number;
    std::smatch match;
    if (!std::regex_search(line, match, impure)) continue;
    found.push_back(complaint(
        file, number, "model/ is pure: " + match.str() + " belongs to the room that executes"));
  }
  return found;
}

namespace {

// The lines of `text` that match, in production code of agent/ outside those paths.
Complaints find_in_agent(const SourceFile& file, std::initializer_list<std::string_view> allowed,
                         const std::string& text, const std::regex& forbidden, const char* advice) {
  const auto is_in = [&](std::string_view path) { return file.path.starts_with(path); };
  Complaints found;
  if (room_of(file) != "agent" || !is_cpp(file) || is_test(file) ||
      std::ranges::any_of(allowed, is_in))
    return found;
  std::size_t number = 0;
  for (const std::string& line : lines_of(text)) {
    ++number;
    std::smatch match;
    if (std::regex_search(line, match, forbidden))
      found.push_back(complaint(file, number, match.str() + advice));
  }
  return found;
}

}  // namespace

Complaints check_pacemaker_tools(const SourceFile& file) {
  static const std::regex tool(
      R"re(["/](cibadmin|crmadmin|attrd_updater|stonith_admin|crm_(?!config|feature|ipc)\w+)")re"
      R"(|\.program = \w*(crm_|cibadmin|attrd)\w*)");
  const auto has = [&](const char* part) { return file.text.find(part) != std::string::npos; };
  if (!has("crm") && !has("admin") && !has("attrd")) return {};  // expressions are slow
  return find_in_agent(file, {"agent/pacemaker/"}, file.text, tool,
                       " is run by agent/pacemaker alone");
}

Complaints check_cib_access(const SourceFile& file) {
  static const std::regex access(R"(lrm_rsc_op|["/:]node_state[^.]|\bCibadmin\b)");
  static const std::regex commit(R"((\.|->)commit\()");
  Complaints found =
      find_in_agent(file, {"agent/pacemaker/"}, file.text, access, " belongs in agent/pacemaker");
  if (!found.empty() || file.text.find("commit(") == std::string::npos) return found;
  return find_in_agent(file, {"agent/pacemaker/cib_change.hpp"}, file.text, commit,
                       ": use change_cib()");
}

namespace {

// Where a path stands in that list of directories of agent/; its size: in none.
std::size_t place_among(const std::vector<std::string>& directories, const std::string& path) {
  const auto has_it = [&](const std::string& one) {
    return path.starts_with("agent/" + one + "/");
  };
  return static_cast<std::size_t>(std::ranges::find_if(directories, has_it) - directories.begin());
}

bool may_include(const std::string& path, const std::string& header) {
  static const std::vector<std::string> layers = parts_of(
      "system/process system/files system/config system/terminal pacemaker hypervisor "
      "guest/store guest/history guest/inspection guest/definitions guest/storage "
      "guest/driver guest/control cluster/gds cluster/ocf cluster/rehearsal cluster/node "
      "cluster/controller cluster/placement cluster/survey cluster/access cluster/storage "
      "cluster/locks "
      "cluster/report resource service command/host command/status command/certificates "
      "command/check command/operations command/nodes command/lifecycle command/cli",
      ' ');
  static const std::vector<std::vector<std::string>> siblings{{"pacemaker", "hypervisor"},
                                                              {"resource", "service", "command"}};
  for (const std::vector<std::string>& row : siblings) {
    const std::size_t own = place_among(row, path);
    const std::size_t included = place_among(row, header);
    if (own < row.size() && included < row.size() && own != included) return false;
  }
  return place_among(layers, header) <= place_among(layers, path);
}

}  // namespace

Complaints check_layers(const SourceFile& file) {
  Complaints found;
  if (room_of(file) != "agent" || !is_cpp(file) || is_test(file)) return found;
  std::size_t number = 0;
  for (const std::string& line : lines_of(file.text)) {
    ++number;
    if (line.starts_with("#include \"agent/") && !may_include(file.path, parts_of(line, '"').at(1)))
      found.push_back(complaint(file, number, "includes what is not below it; see may_include()"));
  }
  return found;
}

Complaints check_executors(const SourceFile& file) {
  static const std::regex call(
      R"((\.|->)(act\((?!Verb::undefine)|create\(key|migrate\(|send_shutdown\())"
      R"(|\b(take|add)_hold\()");
  if (room_of(file) != "agent" || !is_cpp(file)) return {};
  return find_in_agent(
      file,
      {"agent/guest/driver/", "agent/cluster/controller/guest_calls.cpp",
       "agent/cluster/controller/node_controller.cpp", "agent/cluster/access/guest_access.cpp",
       "agent/resource/ocf/arrival.cpp", "agent/resource/ocf/stop_refusal.cpp",
       // Its domains are no guests.
       "agent/cluster/rehearsal/stand_in_trial.cpp",
       // What they call.
       "agent/hypervisor/", "agent/pacemaker/guest_hold.", "agent/cluster/ocf/new_hold."},
      code_of(file.text), call, " must be an action of the model");
}

Complaints check_command_line(const SourceFile& file) {
  static const std::regex work(R"(pugi|<libvirt/|sleep_for)");
  if (!file.path.starts_with("agent/command/cli/")) return {};
  return find_in_agent(file, {}, file.text, work, " is more than parsing and printing");
}

Complaints check_rows(const SourceFile& file) {
  static const std::regex source(R"(\b[Ss]ection [0-9]+|\b([RS][0-9]+b?|L[0-9]+)\b)");
  static const std::regex row(R"(^\s*Row<.*)");
  Complaints found;
  if (file.path.rfind("model/", 0) != 0 || !ends_with(file.path, "_table.hpp")) return found;
  bool named = false;
  std::size_t number = 0;
  for (const std::string& line : lines_of(file.text)) {
    ++number;
    const std::size_t text = line.find_first_not_of(' ');
    if (text == std::string::npos) named = false;
    const bool is_comment = text != std::string::npos && line.compare(text, 2, "//") == 0;
    named = named || (is_comment && std::regex_search(line, source));
    if (!named && std::regex_match(line, row)) {
      found.push_back(complaint(file, number,
                                "no comment above this row in its group names a section of the "
                                "2008 design or a rule"));
    }
  }
  return found;
}

// --- of text -------------------------------------------------------------------------------------

namespace {

constexpr std::size_t most_lines = 800;
constexpr std::size_t widest = 100;
constexpr std::size_t widest_row = 200;

std::size_t columns_of(const std::string& line) {
  const auto begins = [](char c) { return (static_cast<unsigned char>(c) & 0xc0u) != 0x80u; };
  return static_cast<std::size_t>(std::count_if(line.begin(), line.end(), begins));
}

// Tables and texts that no line break may cut: unformatted code, raw strings, here-documents.
class Verbatim {
 public:
  explicit Verbatim(const SourceFile& file)
      : cpp_(is_cpp(file)), code_(lines_of(cpp_ ? code_of(file.text) : file.text)) {}

  // Asked once for every line, in their order.
  bool holds(const std::string& line) {
    if (line.find("clang-format off") != std::string::npos) unformatted_ = true;
    if (line.find("clang-format on") != std::string::npos) unformatted_ = false;
    const std::string& code = code_[at_++];
    return unformatted_ || (cpp_ ? is_in_raw_string(line, code) : is_in_here_document(line));
  }

 private:
  // Neither code nor comment.
  static bool is_in_raw_string(const std::string& line, const std::string& code) {
    const std::size_t text = line.find_first_not_of(' ');
    return text != std::string::npos && line.compare(text, 2, "//") != 0 &&
           code.find_first_not_of(' ') == std::string::npos;
  }
  bool is_in_here_document(const std::string& line) {
    static const std::regex begin(R"re(<<-?\s*['"]?([A-Za-z_]+))re");
    if (line == end_) end_.clear();
    const bool inside = !end_.empty();
    std::smatch match;
    if (!inside && std::regex_search(line, match, begin)) end_ = match[1];
    return inside;
  }

  bool cpp_;
  std::vector<std::string> code_;
  std::size_t at_ = 0;
  bool unformatted_ = false;
  std::string end_;  // the word that ends the here-document
};

// A cluster, lock or resource group manager is a term of the field; a manager of nothing is not.
bool says_nothing(const std::vector<std::string>& words) {
  static constexpr std::array empty{"util", "utils", "helper", "helpers", "common", "misc"};
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (std::find(empty.begin(), empty.end(), words[i]) != empty.end()) return true;
    const std::string before = i > 0 ? words[i - 1] : "";
    const bool of_something = before == "cluster" || before == "lock" || before == "group";
    if ((words[i] == "manager" || words[i] == "managers") && !of_something) return true;
  }
  return false;
}

}  // namespace

Complaints check_length(const SourceFile& file) {
  const std::size_t count = lines_of(file.text).size();
  if (!is_source(file) || count <= most_lines) return {};
  return {complaint(file, count, "more than 800 lines: split it by idea")};
}

Complaints check_width(const SourceFile& file) {
  Complaints found;
  if (!is_source(file)) return found;
  Verbatim verbatim(file);
  std::size_t number = 0;
  for (const std::string& line : lines_of(file.text)) {
    ++number;
    const std::size_t limit = verbatim.holds(line) ? widest_row : widest;
    if (columns_of(line) <= limit) continue;
    found.push_back(complaint(
        file, number,
        std::to_string(columns_of(line)) + " columns, " + std::to_string(limit) + " are allowed"));
  }
  return found;
}

Complaints check_names(const SourceFile& file) {
  for (std::string part : parts_of(file.path, '/')) {
    std::replace_if(
        part.begin(), part.end(), [](char c) { return c == '-' || c == '.'; }, '_');
    if (says_nothing(parts_of(part, '_'))) {
      return {complaint(file, 1, "a name that says nothing: name the idea")};
    }
  }
  return {};
}

Complaints check_leftovers(const SourceFile& file) {
  // In two halves, so that this file does not complain about itself.
  static const std::regex later(
      "\\b(TO"
      "DO|FIX"
      "ME|XX"
      "X)\\b");
  static const std::regex skip(R"(\bGTEST_SKIP\s*\(\s*\)\s*(<<)?)");
  Complaints found;
  if (!is_source(file)) return found;
  // Expressions are slow, and few lines have what they look for.
  const auto has = [](const std::string& text, const char* part) {
    return text.find(part) != std::string::npos;
  };
  std::size_t number = 0;
  for (const std::string& line : lines_of(file.text)) {
    ++number;
    if ((has(line, "ODO") || has(line, "XME") || has(line, "XX")) &&
        std::regex_search(line, later)) {
      found.push_back(complaint(file, number, "something is left to do: do it or drop it"));
    }
  }
  const std::string code = is_cpp(file) && has(file.text, "_SKIP") ? code_of(file.text) : "";
  for (std::sregex_iterator at(code.begin(), code.end(), skip), end; at != end; ++at) {
    if ((*at)[1].matched) continue;
    const auto lines = std::count(code.begin(), code.begin() + at->position(), '\n');
    found.push_back(complaint(file, static_cast<std::size_t>(lines) + 1,
                              "a test is skipped without a reason: GTEST_SKIP() << why"));
  }
  return found;
}

}  // namespace xvm::rooms
