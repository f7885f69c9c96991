// The words that a program is called with. CLI11 reads them; this is the part of it that our
// programs use, under its own names. CLI11 is all headers, which would take six seconds in each
// source that includes them.
//
//   CLI::App app("Looks after guest domains", "xvm");
//   app.add_option("--timeout", seconds, "for all of it")->check(CLI::Range(1, 60));
//   app.parse(argc, argv);
//
// A type of value that no option had so far joins the list at the end of command_line.cpp.
#pragma once

#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

namespace xvm::CLI {

// Also what is no mistake but ends the program, such as --help.
class ParseError : public std::runtime_error {
 public:
  ParseError(const std::string& what, std::exception_ptr error)
      : std::runtime_error(what), cause(std::move(error)) {}
  std::exception_ptr cause;  // as CLI11 threw it
};
class CallForHelp : public ParseError {
  using ParseError::ParseError;
};
class CallForVersion : public ParseError {
  using ParseError::ParseError;
};

// The complaint about a word; empty: it is right.
using Check = std::function<std::string(const std::string& word)>;

// The same, and it may replace the word. The checks see what it leaves.
using Transform = std::function<std::string(std::string& word)>;

struct Validator {
  std::function<void(void* option)> join;
};
Validator Range(int least, int most);
Validator Range(std::int64_t least, std::int64_t most);
Validator Range(double least, double most);
Validator IsMember(std::vector<std::string> words);
Validator PositiveNumber();

// Owned by its App, as every App is by the one that it is a subcommand of.
class Option {
 public:
  explicit Option(void* inside) : inside_(inside) {}
  Option* required();
  Option* check(const Validator& validator);
  Option* check(const Check& check);
  Option* transform(const Transform& transform);
  Option* capture_default_str();
  Option* needs(Option* other);
  Option* excludes(Option* other);
  Option* excludes(const std::string& other);
  Option* allow_extra_args(bool allows);
  Option* delimiter(char sign);
  Option* type_name(const std::string& name);  // what help shows for the value: SECONDS
  explicit operator bool() const;              // it was given

 private:
  void* inside_;
};

class App {
 public:
  explicit App(const std::string& about, const std::string& name = "");
  ~App();
  App(const App&) = delete;
  App& operator=(const App&) = delete;

  template <class T>
  Option* add_option(const std::string& names, T& into, const std::string& about);
  Option* add_option_function(const std::string& names,
                              const std::function<void(const std::vector<std::string>&)>& take,
                              const std::string& about);
  Option* add_flag(const std::string& names, bool& into, const std::string& about);
  App* add_subcommand(const std::string& name, const std::string& about);
  void callback(const std::function<void()>& then);
  void require_subcommand(int number);
  void alias(const std::string& name);
  void group(const std::string& heading);  // of a subcommand, in the help of its program
  // --version ends parse() by CallForVersion, whose what() is `text`.
  void set_version_flag(const std::string& text);
  void footer(const std::string& text);
  // "program: what was wrong (see ...)", a line.
  void failure_message(const std::function<std::string(const std::string& what)>& text);

  void parse(int argc, const char* const* argv);  // throws ParseError
  int exit(const ParseError& e) const;            // says what is to be said, and with which code

  std::string help() const;
  const std::string& get_name() const;
  std::string get_description() const;
  std::string get_group() const;
  std::vector<std::string> get_aliases() const;
  std::size_t count(const std::string& option) const;
  std::vector<App*> get_subcommands() const;  // those that were called
  std::vector<App*> all_subcommands() const;
  std::vector<std::string> long_names() const;  // of all options: "timeout"

 private:
  struct Inside;
  explicit App(std::unique_ptr<Inside> inside);
  Option* keep(void* option);

  std::unique_ptr<Inside> inside_;
};

}  // namespace xvm::CLI
