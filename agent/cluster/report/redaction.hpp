// Reduces the parts of a bug report to what is known to be harmless: the values of listed settings,
// the names that those contain, small numbers, and the words that programs print by themselves.
// Everything else reads "(hidden)". Show it the configurations before the texts.
#pragma once

#include "agent/cluster/report/vocabulary.hpp"

#include <functional>
#include <set>
#include <string>
#include <string_view>

namespace xvm::agent {

class Redaction {
 public:
  // `vocabulary` returns those of the words that are public.
  explicit Redaction(std::function<Words(const Words&)> vocabulary = words_of_programs)
      : vocabulary_(std::move(vocabulary)) {}

  // Empty: it is no XML.
  std::string of_configuration(const std::string& xml);
  std::string of_corosync(const std::string& text);
  void allow_name(std::string_view name);
  void allow_names_of_domain(const std::string& xml);

  std::string of_text(std::string_view text) const;

 private:
  std::string allowed(const std::string& value);
  std::string withheld(const std::string& value);
  std::string of_command(const std::string& command);
  std::string without_withheld(std::string text) const;

  std::function<Words(const Words&)> vocabulary_;
  Words names_;  // whole
  Words name_words_;
  // A password can be a public word. Each comes before its own beginnings.
  std::set<std::string, std::greater<>> withheld_;
};

}  // namespace xvm::agent
