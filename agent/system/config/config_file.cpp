#include "agent/system/config/config_file.hpp"

#include "agent/system/config/config.hpp"
#include "agent/system/config/key_value_lines.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <map>
#include <set>

namespace xvm::agent {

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
      const std::string_view near = nearest_key(entry.key);
      misspelled_.emplace(near);
      complain(entry, "unknown key", unknown_key_remedy(near));
      return;
    }
    const auto [first, is_new] = first_line_.emplace(entry.key, entry.line);
    if (!is_new) {
      complain(entry, fmt::format("duplicate key, first set on line {}", first->second),
               "remove one of them");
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
    const std::string remedy = fmt::format("expected {}", key.allowed);
    if (const auto empty = empty_line_.find(name); empty != empty_line_.end()) {
      complain({name, "", empty->second}, "required, but empty", remedy);
    } else if (!first_line_.contains(name) && !misspelled_.contains(name)) {
      complain({name, "", 0}, "required, but missing", remedy);
    }
  }

  void check_own_group() {
    const Config& c = result_.config;
    const bool own =
        !c.rg.empty() && std::any_of(c.affinities.begin(), c.affinities.end(),
                                     [&](const Affinity& a) { return a.group == c.rg; });
    if (own) {
      complain({"AFFINITIES", "", first_line_["AFFINITIES"]},
               fmt::format("{} is the resource's own group", in_quotes(c.rg)),
               "list only other groups");
    }
  }

  static std::vector<std::string_view> key_names() {
    std::vector<std::string_view> names;
    for (const Key& key : config_keys()) names.push_back(key.name);
    return names;
  }

  static std::string_view nearest_key(std::string_view word) {
    const std::vector<std::string_view> names = key_names();
    return text::nearest(word, names);
  }

  static std::string unknown_key_remedy(std::string_view near) {
    return fmt::format("{}allowed: {}", near.empty() ? "" : fmt::format("did you mean {}? ", near),
                       fmt::join(key_names(), ", "));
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
                      "check that this is the right file"});
  }

  std::string_view file_;
  ParseResult result_;
  std::size_t left_out_ = 0;
  std::map<std::string, unsigned> first_line_;
  std::map<std::string, unsigned> empty_line_;
  std::set<std::string> misspelled_;  // keys that an unknown one was probably meant to be
};

}  // namespace

ParseResult parse(std::string_view text, std::string_view file_name) {
  return Parser(file_name).run(text);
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

}  // namespace xvm::agent
