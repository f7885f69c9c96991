#include "fakes/gds/rtr_file.hpp"

#include "fakes/gds/call.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <set>
#include <sstream>
#include <stdexcept>

namespace xvm::fakes::gds {

// --- tokens --------------------------------------------------------------------------------------

namespace {

bool is_sign(char c) { return std::string_view("{};=,").find(c) != std::string_view::npos; }
bool is_blank(char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\r'; }

}  // namespace

void fail_in_rtr(int line, const std::string& text) {
  throw std::runtime_error(fmt::format("line {}: {}", line, text));
}

RtrTokens::RtrTokens(std::string_view text) : text_(text) {
  int line = 1;
  for (const char c : text) {
    if (c == '\n') ++line;
    if (static_cast<unsigned char>(c) > 0x7f) fail_in_rtr(line, "only ASCII is allowed");
  }
  while (skip_blank(), at_ < text_.size()) all_.push_back(next());
}

const RtrToken& RtrTokens::look() const {
  if (end()) fail_in_rtr(line_, "the file ends too soon");
  return all_[index_];
}

RtrToken RtrTokens::take() {
  RtrToken token = look();
  ++index_;
  return token;
}

bool RtrTokens::looks_at(std::string_view sign) const {
  return !end() && all_[index_].kind == RtrToken::Sort::sign && all_[index_].text == sign;
}

bool RtrTokens::take_if(std::string_view sign) {
  if (!looks_at(sign)) return false;
  ++index_;
  return true;
}

void RtrTokens::want(std::string_view sign) {
  if (!take_if(sign)) {
    fail_in_rtr(look().line, fmt::format("'{}' wanted, not '{}'", sign, look().text));
  }
}

RtrToken RtrTokens::name() {
  RtrToken token = take();
  if (token.kind == RtrToken::Sort::word) return token;
  fail_in_rtr(token.line, fmt::format("a name wanted, not '{}'", token.text));
}

RtrToken RtrTokens::value() {
  RtrToken token = take();
  if (token.kind == RtrToken::Sort::word || token.kind == RtrToken::Sort::quoted) return token;
  fail_in_rtr(token.line, fmt::format("a value wanted, not '{}'", token.text));
}

std::vector<std::string> RtrTokens::values() {
  std::vector<std::string> texts;
  do texts.push_back(value().text);
  while (take_if(","));
  return texts;
}

void RtrTokens::skip_blank() {
  while (at_ < text_.size()) {
    if (text_[at_] == '#' && !text_.substr(at_).starts_with("#$")) {
      at_ = std::min(text_.find('\n', at_), text_.size());
    } else if (is_blank(text_[at_])) {
      if (text_[at_++] == '\n') ++line_;
    } else {
      return;
    }
  }
}

RtrToken RtrTokens::quoted() {
  const auto stop = text_.find('"', at_ + 1);
  if (stop == std::string_view::npos) fail_in_rtr(line_, "a quote is not closed");
  RtrToken token{RtrToken::Sort::quoted, std::string(text_.substr(at_ + 1, stop - at_ - 1)), line_};
  line_ += static_cast<int>(std::count(token.text.begin(), token.text.end(), '\n'));
  at_ = stop + 1;
  return token;
}

RtrToken RtrTokens::next() {
  if (text_[at_] == '"') return quoted();
  if (is_sign(text_[at_])) return {RtrToken::Sort::sign, std::string(1, text_[at_++]), line_};
  RtrToken token{.kind = RtrToken::Sort::word, .text = {}, .line = line_};
  if (text_[at_] == '#') {
    token.kind = RtrToken::Sort::directive;
    while (at_ < text_.size() && text_[at_] != '\n') token.text += text_[at_++];
    return token;
  }
  while (at_ < text_.size() && !is_sign(text_[at_]) && !is_blank(text_[at_]) && text_[at_] != '#' &&
         text_[at_] != '"') {
    token.text += text_[at_++];
  }
  return token;
}

// --- properties ----------------------------------------------------------------------------------

namespace {

constexpr std::array methods{"START",    "STOP",          "PRENET_START", "POSTNET_STOP",
                             "VALIDATE", "UPDATE",        "INIT",         "FINI",
                             "BOOT",     "MONITOR_START", "MONITOR_STOP", "MONITOR_CHECK"};

const std::map<std::string, RtrValue>& type_properties() {
  static const std::map<std::string, RtrValue> all{
      {"RESOURCE_TYPE", RtrValue::text},    {"VENDOR_ID", RtrValue::text},
      {"RT_DESCRIPTION", RtrValue::text},   {"RT_VERSION", RtrValue::text},
      {"API_VERSION", RtrValue::number},    {"FAILOVER", RtrValue::boolean},
      {"RT_BASEDIR", RtrValue::path},       {"PKGLIST", RtrValue::list},
      {"INIT_NODES", RtrValue::init_nodes}, {"SINGLE_INSTANCE", RtrValue::boolean},
      {"GLOBAL_ZONE", RtrValue::boolean},   {"RT_SYSTEM", RtrValue::boolean}};
  return all;
}

const std::map<std::string, std::string>& system_properties() {
  static const std::map<std::string, std::string> all{
      {"AFFINITY_TIMEOUT", "INT"},
      {"CHEAP_PROBE_INTERVAL", "INT"},
      {"FAILOVER_MODE", "ENUM"},
      {"LOAD_BALANCING_POLICY", "STRING"},
      {"LOAD_BALANCING_WEIGHTS", "STRINGARRAY"},
      {"NETWORK_RESOURCES_USED", "STRINGARRAY"},
      {"PORT_LIST", "STRINGARRAY"},
      {"PRE_EVICT", "BOOLEAN"},
      {"R_DESCRIPTION", "STRING"},
      {"RESOURCE_DEPENDENCIES", "STRINGARRAY"},
      {"RESOURCE_DEPENDENCIES_OFFLINE_RESTART", "STRINGARRAY"},
      {"RESOURCE_DEPENDENCIES_RESTART", "STRINGARRAY"},
      {"RESOURCE_DEPENDENCIES_WEAK", "STRINGARRAY"},
      {"RESOURCE_PROJECT_NAME", "STRING"},
      {"RETRY_COUNT", "INT"},
      {"RETRY_INTERVAL", "INT"},
      {"SCALABLE", "BOOLEAN"},
      {"THOROUGH_PROBE_INTERVAL", "INT"},
      {"UDP_AFFINITY", "BOOLEAN"},
      {"WEAK_AFFINITY", "BOOLEAN"}};
  return all;
}

}  // namespace

std::optional<RtrValue> type_property(std::string_view name) {
  const std::string wanted = upper(name);
  for (const char* method : methods) {
    if (wanted == method) return RtrValue::method;
  }
  const auto found = type_properties().find(wanted);
  return found == type_properties().end() ? std::nullopt : std::optional(found->second);
}

std::string system_property_type(std::string_view name) {
  if (!method_of_timeout(name).empty()) return "INT";
  const auto found = system_properties().find(upper(name));
  return found == system_properties().end() ? "" : found->second;
}

std::string method_of_timeout(std::string_view name) {
  for (const char* method : methods) {
    if (upper(name) == std::string(method) + "_TIMEOUT") return method;
  }
  return "";
}

// --- entry ---------------------------------------------------------------------------------------

namespace {

// Texts as they stand, by attribute in capitals; a bare attribute has an empty list.
struct Attributes {
  std::map<std::string, std::vector<std::string>> given;
  std::string type;
  std::vector<std::string> words;  // of ENUM
  bool has(const char* key) const { return given.count(key) != 0; }
  const std::string& text(const char* key) const { return given.at(key).front(); }
};

class Paragraph {
 public:
  explicit Paragraph(RtrTokens& tokens) : tokens_(tokens), line_(tokens.look().line) {}

  RtrEntry read() {
    read_name();
    while (!tokens_.take_if("}")) read_attribute();
    settle_type();
    rule_ = {{"type", a_.type}, {"extension", a_.has("EXTENSION")}};
    if (!a_.words.empty()) rule_["words"] = a_.words;
    if (a_.has("PER_NODE")) rule_["per_node"] = true;
    take_tunable();
    take_limits();
    take_default();
    check_extension();
    check_method_timeout();
    return {name_, rule_, line_};
  }

 private:
  [[noreturn]] void fail(const std::string& text) const {
    fail_in_rtr(line_, fmt::format("{}: {}", name_, text));
  }

  void read_name() {
    const RtrToken key = tokens_.name();
    if (!same_word(key.text, "PROPERTY")) {
      fail_in_rtr(key.line, "an entry begins with PROPERTY, not with " + key.text);
    }
    tokens_.want("=");
    name_ = tokens_.value().text;
    tokens_.want(";");
  }

  void read_attribute() {
    const RtrToken token = tokens_.name();
    const std::string key = upper(token.text);
    static const std::set<std::string> types{"BOOLEAN", "INT", "STRING", "STRINGARRAY", "ENUM"};
    if (types.count(key) != 0) return read_type(key);
    static const std::set<std::string> bare{"EXTENSION", "PER_NODE"};
    static const std::set<std::string> valued{"DEFAULT",       "MIN",       "MAX",
                                              "MINLENGTH",     "MAXLENGTH", "ARRAY_MINSIZE",
                                              "ARRAY_MAXSIZE", "TUNABLE",   "DESCRIPTION"};
    const bool is_bare = bare.count(key) != 0;
    if (!is_bare && valued.count(key) == 0) fail("unknown attribute " + token.text);
    if (a_.has(key.c_str())) fail(key + " is given twice");
    std::vector<std::string>& texts = a_.given[key];
    if (!is_bare) {
      tokens_.want("=");
      texts = tokens_.values();
      if (key != "DEFAULT" && texts.size() != 1) fail(key + " has one value");
    }
    tokens_.want(";");
  }

  void read_type(const std::string& type) {
    if (!a_.type.empty()) fail("more than one type");
    a_.type = type;
    if (type == "ENUM") {
      tokens_.want("{");
      a_.words = tokens_.values();
      tokens_.want("}");
    }
    tokens_.want(";");
  }

  void settle_type() {
    if (a_.has("EXTENSION")) {
      if (a_.type.empty()) fail("an extension property has a type");
      return;
    }
    const std::string type = system_property_type(name_);
    if (type.empty()) fail("is no system property; is EXTENSION missing?");
    if (!a_.type.empty() && a_.type != type) fail("its type is " + type);
    a_.type = type;
  }

  void take_tunable() {
    if (!a_.has("TUNABLE")) return;
    const std::string word = upper(a_.text("TUNABLE"));
    static const std::map<std::string, std::string> meanings{{"NONE", "NONE"},
                                                             {"FALSE", "NONE"},
                                                             {"TRUE", "ANYTIME"},
                                                             {"ANYTIME", "ANYTIME"},
                                                             {"AT_CREATION", "AT_CREATION"},
                                                             {"WHEN_DISABLED", "WHEN_DISABLED"}};
    const auto found = meanings.find(word);
    if (found == meanings.end()) fail("TUNABLE is no such word: " + word);
    rule_["tunable"] = found->second;
  }

  std::optional<int> number(const char* key) const {
    if (!a_.has(key)) return std::nullopt;
    const std::string& text = a_.text(key);
    int value = 0;
    const auto [end, fault] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (fault != std::errc{} || end != text.data() + text.size()) {
      fail(fmt::format("{} = {} is no whole number", key, text));
    }
    return value;
  }

  // Two limits, each for some types only.
  void limits(const char* least, const char* most, const std::vector<std::string>& types) {
    const auto low = number(least);
    const auto high = number(most);
    if (!low && !high) return;
    if (std::find(types.begin(), types.end(), a_.type) == types.end()) {
      fail(fmt::format("{} is not for {}", low ? least : most, a_.type));
    }
    if (low && high && *low > *high) fail(fmt::format("{} is above {}", least, most));
  }

  void take_limits() {
    limits("MIN", "MAX", {"INT"});
    limits("MINLENGTH", "MAXLENGTH", {"STRING", "STRINGARRAY"});
    limits("ARRAY_MINSIZE", "ARRAY_MAXSIZE", {"STRINGARRAY"});
    if (const auto low = number("MIN")) rule_["min"] = *low;
    if (const auto high = number("MAX")) rule_["max"] = *high;
  }

  void take_default() {
    if (!a_.has("DEFAULT")) return;
    const std::vector<std::string>& texts = a_.given.at("DEFAULT");
    if (a_.type == "STRINGARRAY") {
      rule_["default"] = texts == std::vector<std::string>{""} ? Json::array() : Json(texts);
      return;
    }
    if (texts.size() != 1) fail("DEFAULT has one value");
    const std::string& text = texts.front();
    if (text.empty() && a_.type != "STRING") fail("an empty DEFAULT is for texts only");
    if (a_.type == "INT")
      default_number();
    else if (a_.type == "BOOLEAN")
      default_boolean(text);
    else
      default_text(text);
  }

  void default_number() {
    const int value = *number("DEFAULT");
    if (value < rule_.value("min", value) || value > rule_.value("max", value)) {
      fail("DEFAULT is out of range");
    }
    rule_["default"] = value;
  }

  void default_boolean(const std::string& text) {
    if (!same_word(text, "TRUE") && !same_word(text, "FALSE")) fail("DEFAULT is TRUE or FALSE");
    rule_["default"] = same_word(text, "TRUE");
  }

  void default_text(const std::string& text) {
    const bool known =
        a_.words.empty() || std::find(a_.words.begin(), a_.words.end(), text) != a_.words.end();
    if (!known) fail("DEFAULT is none of its words");
    rule_["default"] = text;
  }

  void check_extension() {
    if (!a_.has("EXTENSION") && a_.has("DESCRIPTION")) fail("DESCRIPTION is for extensions only");
    if (a_.has("PER_NODE") && !a_.has("DEFAULT")) fail("PER_NODE needs a DEFAULT");
    if (a_.has("EXTENSION") && a_.type == "BOOLEAN" && !a_.has("DEFAULT")) {
      fail("a BOOLEAN needs a DEFAULT");
    }
  }

  void check_method_timeout() {
    if (a_.has("EXTENSION") || method_of_timeout(name_).empty()) return;
    if (a_.has("MAX")) fail("a method's timeout has no MAX");
    if (rule_.value("min", 1) == 0) fail("a method's timeout has no MIN of 0");
  }

  RtrTokens& tokens_;
  int line_;
  std::string name_;
  Attributes a_;
  Json rule_;
};

}  // namespace

RtrEntry read_rtr_entry(RtrTokens& tokens) { return Paragraph(tokens).read(); }

// --- rtr file ------------------------------------------------------------------------------------

namespace {

std::vector<std::string> words_between_blanks(const std::string& text) {
  std::istringstream in(text);
  std::vector<std::string> words;
  for (std::string word; in >> word;) words.push_back(word);
  return words;
}

// In their order: properties of the type, directives, entries of the parameter table.
class TypeFile {
 public:
  explicit TypeFile(std::string_view text) : tokens_(text) {}

  Json read() {
    while (!tokens_.end() && tokens_.look().kind == RtrToken::Sort::word) read_property();
    while (!tokens_.end() && tokens_.look().kind == RtrToken::Sort::directive) read_directive();
    for (const char* needed : {"RESOURCE_TYPE", "START", "STOP"}) {
      if (!properties_.contains(needed)) fail_in_rtr(1, std::string("no ") + needed);
    }
    while (!tokens_.end()) read_entry();
    if (upgradeable_ && !properties_.contains("RT_VERSION")) {
      fail_in_rtr(1, "#$upgrade needs an RT_version");
    }
    const std::string vendor = properties_.value("VENDOR_ID", "");
    const std::string name = properties_.at("RESOURCE_TYPE");
    return {{"name", vendor.empty() ? name : vendor + "." + name},
            {"version", properties_.value("RT_VERSION", "")},
            {"properties", properties_},
            {"upgrade_from", upgrade_from_},
            {"rules", rules_}};
  }

 private:
  void read_property() {
    const RtrToken key = tokens_.name();
    if (properties_.empty() && !same_word(key.text, "RESOURCE_TYPE")) {
      fail_in_rtr(key.line, "the first property must be Resource_type");
    }
    const auto kind = type_property(key.text);
    if (!kind) fail_in_rtr(key.line, key.text + " is no property of a resource type");
    if (properties_.contains(upper(key.text))) fail_in_rtr(key.line, key.text + " is given twice");
    std::vector<std::string> texts;
    if (tokens_.take_if("=")) texts = tokens_.values();
    tokens_.want(";");
    const std::string wrong = put(upper(key.text), *kind, texts);
    if (!wrong.empty()) fail_in_rtr(key.line, key.text + " " + wrong);
  }

  // Returns what is wrong, empty: it was taken.
  std::string put(const std::string& key, RtrValue kind, const std::vector<std::string>& texts) {
    if (kind == RtrValue::list) {
      if (texts.empty()) return "needs a value";
      properties_[key] = texts;
      return {};
    }
    if (texts.size() > 1) return "has one value";
    if (kind == RtrValue::boolean) return put_boolean(key, texts);
    if (texts.empty() || texts.front().empty()) return "needs a value";
    properties_[key] = texts.front();
    return fault_of(key, kind, texts.front());
  }

  std::string put_boolean(const std::string& key, const std::vector<std::string>& texts) {
    const std::string word = texts.empty() ? "TRUE" : upper(texts.front());
    if (word != "TRUE" && word != "FALSE") return "is neither TRUE nor FALSE";
    properties_[key] = word == "TRUE";
    return {};
  }

  static std::string fault_of(const std::string& key, RtrValue kind, const std::string& text) {
    const bool digits = text.find_first_not_of("0123456789") == std::string::npos;
    if (kind == RtrValue::number && !digits) return "is no whole number";
    if (kind == RtrValue::path && text.front() != '/') return "is no absolute path";
    if (kind == RtrValue::init_nodes && text != "RG_PRIMARIES" && text != "RT_INSTALLED_NODES") {
      return "is neither RG_PRIMARIES nor RT_INSTALLED_NODES";
    }
    if (key == "RT_VERSION" && text.find_first_of(" \t/\\*?,;[]") != std::string::npos) {
      return "may not hold blanks or / \\ * ? , ; [ ]";
    }
    return {};
  }

  void read_directive() {
    const RtrToken token = tokens_.take();
    const std::vector<std::string> words = words_between_blanks(token.text);
    if (words == std::vector<std::string>{"#$upgrade"}) {
      upgradeable_ = true;
      return;
    }
    static const std::set<std::string> moments{"ANYTIME",       "WHEN_UNMONITORED", "WHEN_OFFLINE",
                                               "WHEN_DISABLED", "WHEN_UNMANAGED",   "AT_CREATION"};
    const bool good = words.size() == 3 && words[0] == "#$upgrade_from" && words[1].size() >= 2 &&
                      words[1].front() == '"' && words[1].back() == '"' &&
                      moments.count(upper(words[2])) != 0;
    if (!good) fail_in_rtr(token.line, "no directive that is known: " + token.text);
    const std::string version = words[1].substr(1, words[1].size() - 2);
    if (upgrade_from_.contains(version)) fail_in_rtr(token.line, "twice: " + token.text);
    upgrade_from_[version] = upper(words[2]);
  }

  void read_entry() {
    const RtrToken& token = tokens_.look();
    if (token.kind == RtrToken::Sort::directive) {
      fail_in_rtr(token.line, "a directive stands between the two parts only: " + token.text);
    }
    tokens_.want("{");
    RtrEntry entry = read_rtr_entry(tokens_);
    if (member(rules_, entry.name) != nullptr) {
      fail_in_rtr(entry.line, entry.name + " has two entries");
    }
    const std::string method = method_of_timeout(entry.name);
    const bool extension = entry.rule.value("extension", false);
    if (!extension && !method.empty() && !properties_.contains(method)) {
      fail_in_rtr(entry.line, entry.name + ": the type has no method " + method);
    }
    rules_[entry.name] = std::move(entry.rule);
  }

  RtrTokens tokens_;
  Json properties_ = Json::object();
  Json rules_ = Json::object();
  Json upgrade_from_ = Json::object();
  bool upgradeable_ = false;
};

}  // namespace

RtrResult read_rtr(std::string_view text) {
  try {
    return {TypeFile(text).read(), {}};
  } catch (const std::exception& e) {
    return {{}, e.what()};
  }
}

}  // namespace xvm::fakes::gds
