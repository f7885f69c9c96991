#include "model/text/command_line.hpp"

#include <CLI/CLI.hpp>

#include <cstdint>
#include <optional>

namespace xvm::CLI {

// --- values --------------------------------------------------------------------------------------

namespace {

::CLI::Option& real(void* option) { return *static_cast<::CLI::Option*>(option); }

Validator wrapped(const ::CLI::Validator& validator) {
  return {[validator](void* option) { real(option).check(validator); }};
}

}  // namespace

Validator Range(int least, int most) { return wrapped(::CLI::Range(least, most)); }
Validator Range(std::int64_t least, std::int64_t most) {
  return wrapped(::CLI::Range(least, most));
}
Validator Range(double least, double most) { return wrapped(::CLI::Range(least, most)); }
Validator IsMember(std::vector<std::string> words) {
  return wrapped(::CLI::IsMember(std::move(words)));
}
Validator PositiveNumber() { return wrapped(::CLI::PositiveNumber); }

Option* Option::required() { return real(inside_).required(), this; }
Option* Option::check(const Validator& validator) { return validator.join(inside_), this; }
Option* Option::check(const Check& check) { return real(inside_).check(check), this; }
Option* Option::transform(const Transform& transform) {
  return real(inside_).transform(::CLI::Validator(transform, "")), this;
}
Option* Option::capture_default_str() { return real(inside_).capture_default_str(), this; }
Option* Option::needs(Option* other) { return real(inside_).needs(&real(other->inside_)), this; }
Option* Option::excludes(Option* other) {
  return real(inside_).excludes(&real(other->inside_)), this;
}
Option* Option::excludes(const std::string& other) {
  return real(inside_).excludes<::CLI::App>(other), this;
}
Option* Option::allow_extra_args(bool allows) {
  return real(inside_).allow_extra_args(allows), this;
}
Option* Option::delimiter(char sign) { return real(inside_).delimiter(sign), this; }
Option* Option::type_name(const std::string& name) { return real(inside_).option_text(name), this; }
Option::operator bool() const { return real(inside_).count() > 0; }

// --- programs and their commands -----------------------------------------------------------------

struct App::Inside {
  std::unique_ptr<::CLI::App> owned;  // of a program
  ::CLI::App* app;
  std::vector<std::unique_ptr<Option>> options{};
  std::vector<std::unique_ptr<App>> subcommands{};
};

App::App(const std::string& about, const std::string& name)
    : inside_(new Inside{std::make_unique<::CLI::App>(about, name), nullptr}) {
  inside_->app = inside_->owned.get();
}
App::App(std::unique_ptr<Inside> inside) : inside_(std::move(inside)) {}
App::~App() = default;

Option* App::keep(void* option) {
  return inside_->options.emplace_back(std::make_unique<Option>(option)).get();
}

template <class T>
Option* App::add_option(const std::string& names, T& into, const std::string& about) {
  return keep(inside_->app->add_option(names, into, about));
}
Option* App::add_option_function(const std::string& names,
                                 const std::function<void(const std::vector<std::string>&)>& take,
                                 const std::string& about) {
  return keep(inside_->app->add_option_function<std::vector<std::string>>(names, take, about));
}
Option* App::add_flag(const std::string& names, bool& into, const std::string& about) {
  return keep(inside_->app->add_flag(names, into, about));
}

App* App::add_subcommand(const std::string& name, const std::string& about) {
  ::CLI::App* command = inside_->app->add_subcommand(name, about);
  std::unique_ptr<App> app(new App(std::unique_ptr<Inside>(new Inside{nullptr, command})));
  return inside_->subcommands.emplace_back(std::move(app)).get();
}
void App::callback(const std::function<void()>& then) { inside_->app->callback(then); }
void App::require_subcommand(int number) { inside_->app->require_subcommand(number); }
void App::alias(const std::string& name) { inside_->app->alias(name); }
void App::group(const std::string& heading) { inside_->app->group(heading); }
void App::set_version_flag(const std::string& text) {
  inside_->app->set_version_flag("--version", text);
}
void App::footer(const std::string& text) { inside_->app->footer(text); }
void App::failure_message(const std::function<std::string(const std::string& what)>& text) {
  inside_->app->failure_message(
      [text](const ::CLI::App*, const ::CLI::Error& e) { return text(e.what()); });
}

void App::parse(int argc, const char* const* argv) {
  try {
    inside_->app->parse(argc, argv);
  } catch (const ::CLI::CallForHelp& e) {
    throw CallForHelp(e.what(), std::current_exception());
  } catch (const ::CLI::CallForVersion& e) {
    throw CallForVersion(e.what(), std::current_exception());
  } catch (const ::CLI::ParseError& e) {
    throw ParseError(e.what(), std::current_exception());
  }
}
int App::exit(const ParseError& e) const {
  try {
    std::rethrow_exception(e.cause);
  } catch (const ::CLI::Error& error) {
    return inside_->app->exit(error);
  }
}

std::string App::help() const { return inside_->app->help(); }
const std::string& App::get_name() const { return inside_->app->get_name(); }
std::string App::get_description() const { return inside_->app->get_description(); }
std::string App::get_group() const { return inside_->app->get_group(); }
std::vector<std::string> App::get_aliases() const { return inside_->app->get_aliases(); }
std::size_t App::count(const std::string& option) const { return inside_->app->count(option); }

std::vector<App*> App::all_subcommands() const {
  std::vector<App*> all;
  for (const auto& command : inside_->subcommands) all.push_back(command.get());
  return all;
}
std::vector<App*> App::get_subcommands() const {
  std::vector<App*> called = all_subcommands();
  std::erase_if(called, [](const App* command) { return command->inside_->app->count() == 0; });
  return called;
}
std::vector<std::string> App::long_names() const {
  std::vector<std::string> names;
  for (const ::CLI::Option* option : inside_->app->get_options()) {
    for (const std::string& name : option->get_lnames()) names.push_back(name);
  }
  return names;
}

template Option* App::add_option(const std::string&, std::string&, const std::string&);
template Option* App::add_option(const std::string&, std::vector<std::string>&, const std::string&);
template Option* App::add_option(const std::string&, int&, const std::string&);
template Option* App::add_option(const std::string&, std::uint16_t&, const std::string&);
template Option* App::add_option(const std::string&, unsigned&, const std::string&);
template Option* App::add_option(const std::string&, std::int64_t&, const std::string&);
template Option* App::add_option(const std::string&, std::uint64_t&, const std::string&);
template Option* App::add_option(const std::string&, double&, const std::string&);
template Option* App::add_option(const std::string&, std::optional<std::uint64_t>&,
                                 const std::string&);
template Option* App::add_option(const std::string&, std::optional<std::int64_t>&,
                                 const std::string&);

}  // namespace xvm::CLI
