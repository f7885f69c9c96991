// Reads a resource type registration file (rt_reg(4)) into the shape that cluster.json has for
// types: {name, version, properties: {...}, rules: {Property: {...}}}.
//
//   RtrResult r = read_rtr(text);
//   if (!r.problem.empty()) refuse(r.problem);       // "line 12: PROPERTY has no name"
#pragma once

#include "fakes/gds/call.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace xvm::fakes::gds {

// --- rtr file ------------------------------------------------------------------------------------

// Takes a resource type registration file apart (rt_reg(4)): words, quoted texts, the signs { } ; =
// , and the directives that begin with #$. Every other comment is dropped.
//
//   RtrTokens tokens("Resource_type = xvm;");
//   tokens.name().text == "Resource_type";  tokens.want("=");  tokens.value().text == "xvm";
struct RtrToken {
  enum class Sort { word, quoted, sign, directive };
  Sort kind = Sort::word;
  std::string text;  // of a directive: the line from "#$" on
  int line = 1;
};

// Throws std::runtime_error "line N: TEXT".
[[noreturn]] void fail_in_rtr(int line, const std::string& text);

class RtrTokens {
 public:
  // Throws what fail_in_rtr throws; so do all that follow.
  explicit RtrTokens(std::string_view text);

  bool end() const { return index_ >= all_.size(); }
  const RtrToken& look() const;
  RtrToken take();
  bool looks_at(std::string_view sign) const;
  bool take_if(std::string_view sign);
  void want(std::string_view sign);
  RtrToken name();                    // a word without quotes
  RtrToken value();                   // a word or a quoted text
  std::vector<std::string> values();  // one or more, with commas between

 private:
  void skip_blank();
  RtrToken next();
  RtrToken quoted();

  std::string_view text_;
  std::size_t at_ = 0;
  int line_ = 1;
  std::vector<RtrToken> all_;
  std::size_t index_ = 0;
};

// Which names a resource type registration file may use without EXTENSION, and of which type each
// is (rt_reg(4), r_properties(5)).
//
//   type_property("API_version") == RtrValue::number
//   system_property_type("Retry_count") == "INT";   method_of_timeout("Stop_timeout") == "STOP"
enum class RtrValue { text, path, number, boolean, list, init_nodes, method };

// Part 1; case does not matter. nullopt: there is none of that name.
std::optional<RtrValue> type_property(std::string_view name);

// Part 2: BOOLEAN, INT, STRING, STRINGARRAY or ENUM; "": no system property has that name.
std::string system_property_type(std::string_view name);

// The method, in capitals, whose timeout this is; "": it is none of a method.
std::string method_of_timeout(std::string_view name);

// One entry of the second part of a registration file, "{ PROPERTY = name; ... }", as the rule that
// cluster.json keeps: {type, extension, default, tunable, min, max, words, per_node}.
//
//   RtrEntry e = read_rtr_entry(tokens);   // "{" was taken already; e.name == "Stop_timeout"
struct RtrEntry {
  std::string name;
  Json rule;
  int line = 1;
};

// Throws what fail_in_rtr throws. Whether the method of a timeout is declared is not looked at.
RtrEntry read_rtr_entry(RtrTokens& tokens);

struct RtrResult {
  Json type;
  std::string problem;  // empty: good
};

RtrResult read_rtr(std::string_view text);

// The text of SUNW.gds or ORCL.gds as far as its properties are documented; nullptr: none.
const char* builtin_rtr(std::string_view type);

// --- property check ------------------------------------------------------------------------------

// Turns the texts of "-p NAME=VALUE" into typed properties and refuses what the type's registration
// does not allow: unknown names, values of a wrong type or out of range, properties that may not be
// changed now.
//
//   std::string wrong = set_resource_property(type, resource, {"Stop_timeout", "600"},
//   Moment::create);

enum class Moment { create, disabled, enabled };
using Assignment = std::pair<std::string, std::string>;

// All return what is wrong, empty: done.
std::string set_resource_property(const Json& type, Json& resource, const Assignment& assignment,
                                  Moment moment);
std::string set_group_property(Json& group, const Assignment& assignment);
// Fills defaults; names a required property that has no value.
std::string complete_resource(const Json& type, Json& resource);
Json default_group_properties();

}  // namespace xvm::fakes::gds
