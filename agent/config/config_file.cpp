#include "agent/config/config_file.hpp"

#include "agent/config/config.hpp"

#include "agent/config/value_checks.hpp"
#include "model/text/foreign_text.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <map>
#include <optional>

namespace xvm::agent {

// --- config file ---------------------------------------------------------------------------------

// --- key value lines -----------------------------------------------------------------------------

namespace {

constexpr bool is_blank(char c) { return c == ' ' || c == '\t'; }
constexpr bool is_control(char c) {
  return (static_cast<unsigned char>(c) < 0x20 && c != '\t') || c == 0x7f;
}
constexpr bool is_key_char(char c) {
  return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
}

// What a shell would expand inside double quotes or without quotes.
constexpr std::string_view expanded = "$`\\";
// What a shell would take apart without quotes.
constexpr std::string_view taken_apart = ";&|<>()'\"";

std::string_view without_blanks(std::string_view s) {
  while (!s.empty() && is_blank(s.front())) s.remove_prefix(1);
  while (!s.empty() && is_blank(s.back())) s.remove_suffix(1);
  return s;
}

struct Problem {
  std::string problem;
  std::string remedy;
};

// One line at a time: either an entry, a problem, or nothing (blank, comment).
class LineCutter {
 public:
  explicit LineCutter(std::string_view line) : rest_(without_blanks(line)) {}

  std::optional<Problem> cut(Assignment& entry) {
    const auto control = std::find_if(rest_.begin(), rest_.end(), is_control);
    if (control != rest_.end()) {
      return Problem{fmt::format("control character in {}", in_quotes(rest_)),
                     "a configuration file is plain text"};
    }
    const auto equals = rest_.find('=');
    if (equals == std::string_view::npos) {
      return Problem{fmt::format("{} is no KEY=VALUE", in_quotes(rest_)),
                     "write KEY=VALUE or # comment"};
    }
    if (auto bad = take_key(rest_.substr(0, equals), entry)) return bad;
    rest_.remove_prefix(equals + 1);
    return take_value(entry);
  }

 private:
  static std::optional<Problem> take_key(std::string_view key, Assignment& entry) {
    const bool well_formed = !key.empty() && !(key[0] >= '0' && key[0] <= '9') &&
                             std::all_of(key.begin(), key.end(), is_key_char);
    if (!well_formed) {
      return Problem{fmt::format("{} is no key", in_quotes(key)),
                     "a key is letters, digits and '_', glued to '='"};
    }
    entry.key = key;
    return std::nullopt;
  }

  std::optional<Problem> take_value(Assignment& entry) {
    if (!rest_.empty() && is_blank(rest_[0])) {
      const std::string_view after = without_blanks(rest_);
      if (after[0] == '#') return std::nullopt;  // KEY= # comment: an empty value
      return Problem{"blank after '='", "write KEY=VALUE without blanks around '='"};
    }
    if (rest_.empty()) return std::nullopt;
    return rest_[0] == '\'' || rest_[0] == '"' ? take_quoted(entry) : take_bare(entry);
  }

  std::optional<Problem> take_quoted(Assignment& entry) {
    const char quote = rest_[0];
    const auto end = rest_.find(quote, 1);
    if (end == std::string_view::npos) {
      return Problem{fmt::format("no closing {} in {}", quote, in_quotes(rest_)),
                     "a value ends on the line where it begins"};
    }
    const std::string_view value = rest_.substr(1, end - 1);
    const std::string_view after = rest_.substr(end + 1);
    if (!after.empty() && (!is_blank(after[0]) || without_blanks(after)[0] != '#')) {
      return Problem{fmt::format("{} follows the closing quote", in_quotes(without_blanks(after))),
                     "only a comment may follow: quote the whole value"};
    }
    if (quote == '"' && value.find_first_of(expanded) != std::string_view::npos)
      return expansion(value);
    entry.value = value;
    return std::nullopt;
  }

  std::optional<Problem> take_bare(Assignment& entry) {
    const auto end = std::find_if(rest_.begin(), rest_.end(), is_blank);
    const auto length = static_cast<std::size_t>(end - rest_.begin());
    const std::string_view value = rest_.substr(0, length);
    const std::string_view after = without_blanks(rest_.substr(length));
    if (value.find_first_of(expanded) != std::string_view::npos) return expansion(value);
    if (value.find_first_of(taken_apart) != std::string_view::npos) {
      return Problem{fmt::format("{} holds shell characters", in_quotes(value)),
                     "put the value in single quotes"};
    }
    if (!after.empty() && after[0] != '#') {
      return Problem{fmt::format("{} has blanks", in_quotes(rest_)), "put the value in quotes"};
    }
    entry.value = value;
    return std::nullopt;
  }

  static Problem expansion(std::string_view value) {
    return {fmt::format("{} holds $, ` or \\, and nothing is expanded here", in_quotes(value)),
            "put the value in single quotes if it is meant literally"};
  }

  std::string_view rest_;
};

}  // namespace

Lines cut_lines(std::string_view text, std::string_view file_name) {
  Lines lines;
  text = text::without_mark(text);
  const char line_end = text::line_end_of(text);
  for (unsigned number = 1; !text.empty(); ++number) {
    const auto end = text.find(line_end);
    std::string_view line = text.substr(0, end);
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
    if (!line.empty() && line.back() == '\r') line.remove_suffix(1);
    const std::string_view content = without_blanks(line);
    if (content.empty() || content[0] == '#') continue;
    Assignment entry{"", "", number};
    if (auto bad = LineCutter(content).cut(entry)) {
      if (lines.errors.size() == max_errors) {
        ++lines.left_out;
        continue;
      }
      lines.errors.push_back({std::string(file_name), number, std::move(entry.key),
                              std::move(bad->problem), std::move(bad->remedy)});
      continue;
    }
    lines.entries.push_back(std::move(entry));
  }
  return lines;
}

// --- parser --------------------------------------------------------------------------------------

namespace {

class Parser {
 public:
  explicit Parser(std::string_view file) : file_(file) {}

  ParseResult run(std::string_view text) {
    Lines lines = cut_lines(text, file_);
    // A key whose value could not be read was given all the same.
    for (const ConfigError& e : lines.errors) {
      if (!e.key.empty()) first_line_.emplace(e.key, e.line);
    }
    result_.errors = std::move(lines.errors);
    left_out_ = lines.left_out;
    for (const Assignment& entry : lines.entries) take(entry);
    for (const Key& key : config_keys()) {
      if (key.mandatory) require(key);
    }
    check_own_group();
    put_in_order();
    return std::move(result_);
  }

 private:
  void take(const Assignment& entry) {
    const auto keys = config_keys();
    const auto key =
        std::find_if(keys.begin(), keys.end(), [&](const Key& k) { return k.name == entry.key; });
    if (key == keys.end()) {
      complain(entry, "unknown key", unknown_key_remedy(entry.key));
      return;
    }
    const auto [first, is_new] = first_line_.emplace(entry.key, entry.line);
    if (!is_new) {
      complain(entry, fmt::format("given again; line {} gave it first", first->second),
               "give it once");
      return;
    }
    if (entry.value.empty()) {
      empty_line_.emplace(entry.key, entry.line);
      return;
    }
    if (std::string bad = key->take(entry.value, result_.config); !bad.empty()) {
      complain(entry, std::move(bad), value_remedy(*key, entry.value));
    }
  }

  void require(const Key& key) {
    const std::string name(key.name);
    const std::string remedy = fmt::format("give {}", key.allowed);
    if (const auto empty = empty_line_.find(name); empty != empty_line_.end()) {
      complain({name, "", empty->second}, "mandatory, but empty", remedy);
    } else if (!first_line_.contains(name)) {
      complain({name, "", 0}, "mandatory, but missing", remedy);
    }
  }

  void check_own_group() {
    const Config& c = result_.config;
    const bool own =
        !c.rg.empty() && std::any_of(c.affinities.begin(), c.affinities.end(),
                                     [&](const Affinity& a) { return a.group == c.rg; });
    if (own) {
      complain({"AFFINITIES", "", first_line_["AFFINITIES"]},
               fmt::format("{} is the group itself", in_quotes(c.rg)), "name other groups");
    }
  }

  static std::string unknown_key_remedy(std::string_view word) {
    std::vector<std::string_view> names;
    for (const Key& key : config_keys()) names.push_back(key.name);
    const std::string_view near = text::nearest(word, names);
    return fmt::format("{}allowed: {}", near.empty() ? "" : fmt::format("did you mean {}? ", near),
                       fmt::join(names, ", "));
  }

  static std::string value_remedy(const Key& key, std::string_view value) {
    const std::string_view near = text::nearest(value, key.words);
    return fmt::format("{}allowed: {}",
                       near.empty() ? "" : fmt::format("did you mean '{}'? ", near), key.allowed);
  }

  void complain(const Assignment& entry, std::string problem, std::string remedy) {
    if (result_.errors.size() == max_errors) {
      ++left_out_;
      return;
    }
    result_.errors.push_back(
        {std::string(file_), entry.line, entry.key, std::move(problem), std::move(remedy)});
  }

  void put_in_order() {
    auto& errors = result_.errors;
    std::stable_sort(errors.begin(), errors.end(),
                     [](const ConfigError& a, const ConfigError& b) { return a.line < b.line; });
    if (left_out_ == 0) return;
    errors.push_back({std::string(file_), 0, "", fmt::format("{} more errors", left_out_),
                      "is this a configuration file at all?"});
  }

  std::string_view file_;
  ParseResult result_;
  std::size_t left_out_ = 0;
  std::map<std::string, unsigned> first_line_;
  std::map<std::string, unsigned> empty_line_;
};

}  // namespace

std::string to_line(const ConfigError& e) {
  std::string line = e.file;
  if (e.line != 0) line += fmt::format(":{}", e.line);
  if (!e.key.empty()) line += fmt::format(": {:.60}", e.key);
  line += fmt::format(": {}", e.problem);
  if (!e.remedy.empty()) line += fmt::format("; {}", e.remedy);
  return line;
}

ParseResult parse(std::string_view text, std::string_view file_name) {
  return Parser(file_name).run(text);
}

// --- config file ---------------------------------------------------------------------------------

namespace {

class Descriptor {
 public:
  explicit Descriptor(int fd) : fd_(fd) {}
  ~Descriptor() {
    if (fd_ >= 0) ::close(fd_);
  }
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;
  int get() const { return fd_; }

 private:
  int fd_;
};

TextFile failed(const std::string& path, std::string problem, std::string remedy) {
  return {"", ConfigError{path, 0, "", std::move(problem), std::move(remedy)}, false};
}

TextFile failed_by_errno(const std::string& path, int error) {
  TextFile f = failed(path, std::string("cannot be read: ") + std::strerror(error),
                      "name a readable configuration file");
  f.missing = error == ENOENT || error == ENOTDIR;
  return f;
}

}  // namespace

TextFile read_text_file(const std::string& path) {
  // O_NONBLOCK: opening a FIFO must not wait for a writer.
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY));
  if (file.get() < 0) return failed_by_errno(path, errno);
  struct stat st {};
  if (::fstat(file.get(), &st) != 0) return failed_by_errno(path, errno);
  if (S_ISDIR(st.st_mode)) return failed(path, "is a folder", "name the file in it");
  if (!S_ISREG(st.st_mode)) return failed(path, "is not a regular file", "name a plain text file");
  std::string text(max_config_bytes + 1, '\0');
  std::size_t size = 0;
  while (size < text.size()) {
    const ssize_t got = ::read(file.get(), text.data() + size, text.size() - size);
    if (got < 0) return failed_by_errno(path, errno);
    if (got == 0) break;
    size += static_cast<std::size_t>(got);
  }
  text.resize(size);
  if (size > max_config_bytes) {
    return failed(path, "is larger than 1 MiB", "is this a configuration file at all?");
  }
  if (const std::string form = text::foreign_form(text); !form.empty()) {
    const std::size_t cut = form.find("; ");
    return failed(path, form.substr(0, cut), form.substr(cut + 2));
  }
  if (text.find('\0') != std::string::npos) {
    return failed(path, "holds NUL bytes", "a configuration file is plain text");
  }
  return {std::move(text), std::nullopt, false};
}

ParseResult load(const std::string& path) {
  TextFile file = read_text_file(path);
  if (file.error) return {Config{}, {*file.error}};
  return parse(file.text, path);
}

std::string config_path_of(const std::string& resource, const std::string& base) {
  const std::string own = base + "." + resource;
  struct stat st {};
  return ::stat(own.c_str(), &st) == 0 ? own : base;
}

// --- debug selection -----------------------------------------------------------------------------

namespace {

constexpr std::string_view allowed =
    "DEBUG= ALL, NONE or resource names, separated by commas or blanks";

// As people write it elsewhere. No cluster has resources of these names.
constexpr std::array<std::string_view, 5> for_all{"all", "yes", "on", "true", "1"};
constexpr std::array<std::string_view, 5> for_none{"none", "no", "off", "false", "0"};

template <class Words>
bool is_one_of(const Words& words, std::string_view item) {
  return std::any_of(words.begin(), words.end(), [item](std::string_view word) {
    return word.size() == item.size() && ::strncasecmp(word.data(), item.data(), word.size()) == 0;
  });
}

void take(const Assignment& entry, std::string_view file, DebugSelection& out) {
  constexpr std::string_view separators = ", \t";
  std::string_view rest = entry.value;
  while (true) {
    const auto begin = rest.find_first_not_of(separators);
    if (begin == std::string_view::npos) return;
    rest.remove_prefix(begin);
    const std::string_view item = rest.substr(0, rest.find_first_of(separators));
    rest.remove_prefix(item.size());
    std::string name;
    if (is_one_of(for_all, item)) {
      out.all = true;
    } else if (is_one_of(for_none, item)) {
      continue;
    } else if (std::string bad = check_resource_name(item, name); !bad.empty()) {
      out.errors.push_back(
          {std::string(file), entry.line, "DEBUG", std::move(bad), std::string(allowed)});
    } else {
      out.resources.push_back(std::move(name));
    }
  }
}

}  // namespace

bool DebugSelection::selects(std::string_view resource) const {
  return all || std::find(resources.begin(), resources.end(), resource) != resources.end();
}

DebugSelection parse_debug(std::string_view text, std::string_view file_name) {
  DebugSelection out;
  Lines lines = cut_lines(text, file_name);
  out.errors = std::move(lines.errors);
  for (const Assignment& entry : lines.entries) {
    if (entry.key == "DEBUG") {
      take(entry, file_name, out);
    } else {
      out.errors.push_back({std::string(file_name), entry.line, entry.key, "unknown key",
                            "allowed: " + std::string(allowed)});
    }
  }
  return out;
}

DebugSelection load_debug(const std::string& etc_folder) {
  DebugSelection out;
  for (const char* name : {"debug", "config"}) {
    const std::string path = etc_folder + "/" + name;
    const TextFile file = read_text_file(path);
    if (file.error) {
      if (!file.missing) out.errors.push_back(*file.error);
      continue;
    }
    DebugSelection one = parse_debug(file.text, path);
    out.all = out.all || one.all;
    out.resources.insert(out.resources.end(), one.resources.begin(), one.resources.end());
    out.errors.insert(out.errors.end(), one.errors.begin(), one.errors.end());
  }
  return out;
}

}  // namespace xvm::agent
