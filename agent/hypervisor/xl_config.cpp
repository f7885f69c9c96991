#include "agent/hypervisor/xl_config.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <initializer_list>
#include <optional>

namespace xvm::agent {
namespace {

bool is_word(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_'; }

class XlParser {
 public:
  explicit XlParser(std::string_view text) : text_(text) {}

  Checked<XlConfig, std::string> run() {
    if (text_.starts_with("\xef\xbb\xbf") || text_.starts_with("\xff\xfe") ||
        text_.starts_with("\xfe\xff")) {
      fail("xl cannot read a byte order mark: save the file as UTF-8 without one");
    }
    if (text_.find('\n') == std::string_view::npos && text_.find('\r') != std::string_view::npos) {
      fail("lines end with CR: save the file with Unix line endings");
    }
    for (skip_gaps(); error_.empty() && at_ < text_.size(); skip_gaps()) pair();
    if (!error_.empty()) return error_;
    return std::move(config_);
  }

 private:
  // Blanks, comments, and with `lines` what separates pairs.
  void skip(bool lines, bool semicolons) {
    for (; at_ < text_.size(); ++at_) {
      const char c = text_[at_];
      if (c == '#') {
        while (at_ + 1 < text_.size() && text_[at_ + 1] != '\n') ++at_;
      } else if (c == '\n') {
        if (!lines) return;
        ++line_;
      } else if (c != ' ' && c != '\t' && c != '\r' && !(c == ';' && semicolons)) {
        return;
      }
    }
  }
  void skip_gaps() { skip(true, true); }

  void pair() {
    const std::string key(take_word());
    if (key.empty() || std::isdigit(static_cast<unsigned char>(key.front())) != 0) {
      return fail("expected a key");
    }
    skip(false, false);
    const bool appends = at_ < text_.size() && text_[at_] == '+';
    if (appends) ++at_;
    if (at_ >= text_.size() || text_[at_] != '=')
      return fail(fmt::format("expected '=' after {}", key));
    ++at_;
    skip(false, false);
    XlValue value = take_value(0);
    if (!error_.empty()) return;
    skip(false, false);
    const bool ends = at_ >= text_.size() || text_[at_] == '\n' || text_[at_] == ';';
    if (!ends) return fail(fmt::format("unexpected text after the value of {}", key));
    if (appends && config_.values.contains(key)) return append(key, value);
    config_.values[key] = std::move(value);
  }

  // A number is a string to xl: 1 += 2 is 12.
  void append(const std::string& key, const XlValue& more) {
    XlValue& value = config_.values.at(key);
    if (value.is_list != more.is_list) {
      return fail(fmt::format("expected a {} after {} +=", value.is_list ? "list" : "string", key));
    }
    value.text += more.text;
    value.items.insert(value.items.end(), more.items.begin(), more.items.end());
  }

  std::string_view take_word() {
    const std::size_t begin = at_;
    while (at_ < text_.size() && is_word(text_[at_])) ++at_;
    return text_.substr(begin, at_ - begin);
  }

  XlValue take_value(unsigned depth) {
    const char c = at_ < text_.size() ? text_[at_] : '\n';
    if (c == '"' || c == '\'') return take_string(c);
    if (c == '[') return take_list(depth);
    const std::string word(take_word());
    if (word.empty() || std::isdigit(static_cast<unsigned char>(word.front())) == 0) {
      fail("expected a quoted string, a number or a list");
    }
    return {word, {}, false};
  }

  XlValue take_string(char quote) {
    XlValue value;
    for (++at_; at_ < text_.size() && text_[at_] != quote && text_[at_] != '\n'; ++at_) {
      if (text_[at_] == '\\' && at_ + 1 < text_.size()) ++at_;
      value.text += text_[at_];
    }
    if (at_ >= text_.size() || text_[at_] != quote) fail("unterminated string");
    ++at_;
    return value;
  }

  XlValue take_list(unsigned depth) {
    XlValue list{{}, {}, true};
    constexpr unsigned deepest = 8;  // xl knows no list that is nested more than twice
    if (depth == deepest) return fail("lists are nested too deeply"), list;
    ++at_;
    for (skip(true, false); error_.empty(); skip(true, false)) {
      if (at_ >= text_.size()) return fail("unterminated list"), list;
      if (text_[at_] == ']') return ++at_, list;
      list.items.push_back(take_value(depth + 1).text);
      skip(true, false);
      const char next = at_ < text_.size() ? text_[at_] : ']';
      if (next == ',') ++at_;
      if (next != ',' && next != ']') fail("expected ',' or ']' in a list");
    }
    return list;
  }

  void fail(std::string what) {
    if (error_.empty()) error_ = fmt::format("line {}: {}", line_, what);
  }

  std::string_view text_;
  std::size_t at_ = 0;
  unsigned line_ = 1;
  XlConfig config_;
  std::string error_;
};

// A parameter without a name is the first of target, format, vdev and access that is still open.
class XlDiskParser {
 public:
  XlDisk run(std::string_view spec) {
    while (!spec.empty()) {
      spec.remove_prefix(std::min(spec.find_first_not_of(" \t\n"), spec.size()));
      if (spec.starts_with("target=")) {  // takes all the rest, commas included
        if (spec.ends_with(',')) spec.remove_suffix(1);
        target_ = spec.substr(spec.find('=') + 1);
        break;
      }
      const std::string_view parameter = spec.substr(0, spec.find(','));
      if (!spec.empty()) take(parameter);
      spec.remove_prefix(std::min(parameter.size() + 1, spec.size()));
    }
    XlDisk disk{.is_writable = !is_cdrom_ && !is_one_of(access_, {"r", "ro"})};
    if (target_ && target_->starts_with('/') && !is_elsewhere_) disk.path = *target_;
    if (format_ && !format_->empty()) disk.format = *format_;
    return disk;
  }

 private:
  static bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
    return std::find(words.begin(), words.end(), word) != words.end();
  }

  void take(std::string_view parameter) {
    const std::size_t equals = parameter.find('=');
    if (equals < parameter.find('/')) {
      take_named(parameter.substr(0, equals), parameter.substr(equals + 1));
    } else if (parameter == "cdrom") {
      is_cdrom_ = true;
    } else if (!is_one_of(parameter, {"direct-io-safe", "discard", "no-discard", "colo", "no-colo",
                                      "trusted", "untrusted"})) {
      take_positional(parameter);
    }
  }

  void take_named(std::string_view name, std::string_view value) {
    if (name == "format") format_ = value;
    if (name == "vdev") has_vdev_ = true;
    if (name == "access") access_ = value;
    if (name == "devtype") is_cdrom_ = value == "cdrom";
    if (name == "backend") is_elsewhere_ = !is_one_of(value, {"", "0", "Domain-0"});
  }

  void take_positional(std::string_view value) {
    if (!target_) {
      target_ = without_prefixes(value);
    } else if (!format_ && value.find(':') == std::string_view::npos) {
      format_ = value;
    } else if (!has_vdev_) {
      has_vdev_ = true;
      format_ = format_.value_or("");
      if (value.ends_with(":cdrom")) is_cdrom_ = true;
      if (value.ends_with(":disk")) is_cdrom_ = false;
    } else {
      access_ = value;
    }
  }

  // xm's "tap:qcow2:/a,xvda,w" has the format among its prefixes, or none at all.
  std::string_view without_prefixes(std::string_view target) {
    for (;;) {
      const std::size_t end = target.find_first_of(":/");
      if (end == std::string_view::npos || target[end] == '/') return target;
      const std::string_view prefix = target.substr(0, end);
      format_ = is_one_of(prefix, {"qcow", "qcow2", "vhd"}) ? prefix : format_.value_or("");
      if (is_one_of(prefix, {"iscsi", "nbd", "enbd", "drbd"})) is_elsewhere_ = true;
      target.remove_prefix(end + 1);
    }
  }

  std::optional<std::string_view> target_;
  std::optional<std::string_view> format_;
  std::string_view access_;
  bool has_vdev_ = false;
  bool is_cdrom_ = false;
  bool is_elsewhere_ = false;  // in a driver domain, or on the network
};

}  // namespace

std::string XlConfig::text(const std::string& key, const char* otherwise) const {
  const auto found = values.find(key);
  return found == values.end() || found->second.is_list ? otherwise : found->second.text;
}

std::vector<std::string> XlConfig::items(const std::string& key) const {
  const auto found = values.find(key);
  return found == values.end() ? std::vector<std::string>() : found->second.items;
}

Checked<XlConfig, std::string> parse_xl_config(std::string_view text) {
  return XlParser(text).run();
}

XlDisk parse_xl_disk(std::string_view spec) { return XlDiskParser().run(spec); }

std::vector<XlDisk> writable_disks(const XlConfig& config) {
  std::vector<XlDisk> disks;
  for (const std::string& spec : config.items("disk")) {
    XlDisk disk = parse_xl_disk(spec);
    if (disk.is_writable && !disk.path.empty()) disks.push_back(std::move(disk));
  }
  return disks;
}

}  // namespace xvm::agent
