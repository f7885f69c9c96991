#include "fakes/gds/commands.hpp"

#include "fakes/gds/call.hpp"
#include "fakes/gds/rtr_file.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

namespace xvm::fakes::gds {

// --- words ---------------------------------------------------------------------------------------

namespace {

void add_letter(CLI::App& app, ClWords& w, std::vector<std::string>& assignments, char letter) {
  switch (letter) {
    case 'n': app.add_option("-n,--node,--nodelist", w.nodes, "node, or nodes with commas"); break;
    case 'p':
      app.add_option("-p,-x,-y,--property", assignments, "NAME=VALUE")->allow_extra_args(false);
      break;
    case 't': app.add_option("-t,--type", w.type, "resource type"); break;
    case 'g': app.add_option("-g,--group", w.group, "resource group"); break;
    case 'f': app.add_option("-f", w.file, "registration file; error flag"); break;
    case 'T': app.add_option("-T,--time", w.seconds, "seconds"); break;
    case 'k': app.add_flag("-k,--kill", w.kill, "kill running methods"); break;
    case 'F': app.add_flag("-F,--force", w.force, "even if it is in use"); break;
    case 'd': app.add_flag("-d,--disable", w.disabled, "create it disabled"); break;
    case 'M': app.add_flag("-M", w.manage, "manage the group"); break;
    case 'e': app.add_flag("-e", w.enable, "enable its resources"); break;
    case 'm': app.add_flag("-m", w.monitor, "monitor its resources"); break;
    default: break;
  }
}

const char* option_of(char letter) {
  switch (letter) {
    case 'n': return "-n";
    case 't': return "-t";
    case 'g': return "-g";
    case 'f': return "-f";
    default: return "-p";
  }
}

std::string known(const std::map<std::string, std::string>& letters) {
  std::string words;
  for (const auto& [word, ignored] : letters) words += (words.empty() ? "" : ", ") + word;
  return words;
}

}  // namespace

std::optional<int> ClWords::read(Invocation& call,
                                 const std::map<std::string, std::string>& letters) {
  const auto found = call.words.empty() ? letters.end() : letters.find(call.words[0]);
  if (found == letters.end()) {
    return call.refuse(exit_code(SchaError::inval), "use one of: " + known(letters));
  }
  subcommand = call.words[0];
  CLI::App app(call.name + " " + subcommand);
  std::vector<std::string> assignments;
  for (const char letter : found->second) add_letter(app, *this, assignments, letter);
  for (std::size_t i = 1; i < found->second.size(); ++i) {
    if (found->second[i] == '!') app.get_option(option_of(found->second[i - 1]))->required();
  }
  app.add_flag("-v,--verbose", verbose, "more words");
  app.add_option("operands", operands, "names, or + for all");
  Invocation rest = call;
  rest.words.erase(rest.words.begin());
  const auto code = parse_words(app, rest);
  call.out = rest.out;
  call.err = rest.err;
  if (code) return code;
  for (const std::string& text : assignments) {
    const auto equals = text.find('=');
    if (equals == std::string::npos) {
      return call.refuse(exit_code(SchaError::inval), "a property is NAME=VALUE, not " + text);
    }
    properties.emplace_back(text.substr(0, equals), text.substr(equals + 1));
  }
  return std::nullopt;
}

Json ClWords::json() const {
  return {{"subcommand", subcommand},
          {"operands", operands},
          {"nodes", nodes},
          {"properties", properties},
          {"type", type},
          {"group", group},
          {"file", file},
          {"seconds", seconds},
          {"kill", kill},
          {"force", force},
          {"disabled", disabled},
          {"manage", manage},
          {"enable", enable},
          {"monitor", monitor}};
}

// --- show ----------------------------------------------------------------------------------------

namespace {

// A value on one line: lists with blanks between, as "clrg show" prints them.
std::string one_line(const Json& value) {
  std::string text = value_lines(value);
  if (!text.empty()) text.pop_back();
  for (char& c : text) {
    if (c == '\n') c = ' ';
  }
  return text.empty() ? "<NULL>" : text;
}

void show(Invocation& call, const Json& object, bool group) {
  call.out += fmt::format("\n{:<40}{}\n",
                          group ? "Resource Group:" : "Resource:", object.value("name", ""));
  if (!group) {
    call.out += fmt::format("  {:<38}{}\n", "Type:", object.value("type", ""));
    call.out += fmt::format("  {:<38}{}\n", "Group:", object.value("group", ""));
    call.out += fmt::format("  {:<38}{}\n",
                            "Enabled:", object.value("on_off", "") == "ENABLED" ? "True" : "False");
    call.out +=
        fmt::format("  {:<38}{}\n",
                    "Monitored:", object.value("monitored", "") == "ENABLED" ? "True" : "False");
  }
  for (const char* kind : {"properties", "extensions"}) {
    for (const auto& [name, value] : part(object, kind).items()) {
      call.out += fmt::format("  {:<38}{}\n", name + ":", one_line(value));
    }
  }
}

void status(Invocation& call, const Json& object, const Snapshot& cluster, bool group) {
  for (const std::string& node : cluster.names("nodes")) {
    const std::string state = node_text(object, "state", node, "");
    if (state.empty()) continue;
    const Json status_of = part(object, "status").value(node, Json::object());
    const std::string last = group ? (object.value("suspended", false) ? "Yes" : "No")
                                   : fmt::format("{} - {}", status_of.value("status", ""),
                                                 status_of.value("message", ""));
    call.out += fmt::format("{:<20}{:<16}{:<22}{}\n", object.value("name", ""), node, state, last);
  }
}

}  // namespace

int show_objects(Invocation& call, const ClWords& words, const char* list) {
  const auto cluster = Snapshot::read(call.folder);
  if (!cluster) return call.refuse(static_cast<int>(ClError::internal), "no cluster runs here");
  const bool group = std::string_view(list) == "groups";
  std::vector<std::string> names = words.operands;
  if (names.empty() || names[0] == "+") names = cluster->names(list);
  if (words.subcommand == "status") {
    call.out += group
                    ? "Group Name          Node Name       Status                Suspended\n"
                    : "Resource Name       Node Name       State                 Status Message\n";
  }
  for (const std::string& name : names) {
    const Json* object = group ? cluster->group(name) : cluster->resource(name);
    if (object == nullptr)
      return call.refuse(static_cast<int>(ClError::noent), name + ": there is none");
    if (words.subcommand == "list")
      call.out += name + "\n";
    else if (words.subcommand == "show")
      show(call, *object, group);
    else
      status(call, *object, *cluster, group);
  }
  return 0;
}

// --- cl commands ---------------------------------------------------------------------------------

namespace {

bool only_reads(const std::string& subcommand) {
  return subcommand == "list" || subcommand == "show" || subcommand == "status";
}

int ask(Invocation& call, const ClWords& words, const char* what) {
  if (words.operands.empty()) {
    return call.refuse(static_cast<int>(ClError::inval), words.subcommand + " wants a name");
  }
  Json request = words.json();
  request["do"] = what;
  return ask_rgm(call, request);
}

// Reads the registration here: the file is seen by the node of the caller.
int register_type(Invocation& call, const ClWords& words) {
  for (const std::string& name : words.operands) {
    const auto text = words.file.empty() ? std::nullopt : read_text(words.file);
    const char* known = builtin_rtr(name);
    if (!words.file.empty() && !text) {
      return call.refuse(static_cast<int>(ClError::noent), "cannot read " + words.file);
    }
    if (!text && known == nullptr) {
      return call.refuse(static_cast<int>(ClError::noent),
                         name + ": no registration file is known; name one with -f");
    }
    const RtrResult rtr = read_rtr(text ? *text : known);
    if (!rtr.problem.empty()) {
      return call.refuse(static_cast<int>(ClError::inval), words.file + ": " + rtr.problem);
    }
    if (rtr.type.value("name", "") != name.substr(0, name.find(':'))) {
      return call.refuse(
          static_cast<int>(ClError::inval),
          fmt::format("the file registers {}, not {}", rtr.type.value("name", ""), name));
    }
    if (const int code = ask_rgm(call, {{"do", "type-register"}, {"type", rtr.type}}); code != 0)
      return code;
  }
  return 0;
}

int show_types(Invocation& call, const ClWords& words) {
  const auto cluster = Snapshot::read(call.folder);
  if (!cluster) return call.refuse(static_cast<int>(ClError::internal), "no cluster runs here");
  const Json types = part(cluster->all(), "types");
  for (const std::string& name : words.operands) {
    if (name != "+" && cluster->type(name) == nullptr) {
      return call.refuse(static_cast<int>(ClError::noent), name + ": there is no such type");
    }
  }
  for (const auto& [name, type] : types.items()) {
    const std::string full = name + ":" + type.value("version", "");
    const bool wanted = words.operands.empty() || words.operands[0] == "+" ||
                        words.operands[0] == name || words.operands[0] == full;
    if (!wanted) continue;
    call.out += full + "\n";
    if (words.subcommand == "list") continue;
    for (const auto& [property, value] : type.at("properties").items()) {
      call.out += fmt::format("  {:<30}{}", property + ":", value_lines(value));
    }
  }
  return 0;
}

}  // namespace

int clrg(Invocation& call) {
  static const std::map<std::string, std::string> letters{
      {"create", "np"},   {"set", "np!"},      {"manage", ""},   {"unmanage", ""},
      {"online", "nMem"}, {"switch", "n!Mem"}, {"offline", "n"}, {"remaster", ""},
      {"restart", "n"},   {"evacuate", "n!T"}, {"quiesce", "k"}, {"suspend", "k"},
      {"resume", ""},     {"delete", "F"},     {"status", "n"},  {"show", "n"},
      {"list", "n"}};
  ClWords words;
  if (const auto code = words.read(call, letters)) return *code;
  if (only_reads(words.subcommand)) return show_objects(call, words, "groups");
  if (words.subcommand == "evacuate" && words.operands.empty()) words.operands = {"+"};
  return ask(call, words, "group");
}

int clrs(Invocation& call) {
  static const std::map<std::string, std::string> letters{
      {"create", "t!g!pd"}, {"set", "p!"},    {"enable", "n"},    {"disable", "n"},
      {"clear", "f!n"},     {"monitor", "n"}, {"unmonitor", "n"}, {"delete", "F"},
      {"status", "n"},      {"show", "n"},    {"list", "n"}};
  ClWords words;
  if (const auto code = words.read(call, letters)) return *code;
  if (only_reads(words.subcommand)) return show_objects(call, words, "resources");
  return ask(call, words, "resource");
}

int clresourcetype(Invocation& call) {
  static const std::map<std::string, std::string> letters{
      {"register", "f"}, {"unregister", ""}, {"list", ""}, {"show", ""}};
  ClWords words;
  if (const auto code = words.read(call, letters)) return *code;
  if (only_reads(words.subcommand)) return show_types(call, words);
  if (words.operands.empty()) {
    return call.refuse(static_cast<int>(ClError::inval), words.subcommand + " wants a type");
  }
  if (words.subcommand == "register") return register_type(call, words);
  for (const std::string& name : words.operands) {
    if (const int code = ask_rgm(call, {{"do", "type-unregister"}, {"name", name}}); code != 0)
      return code;
  }
  return 0;
}

int clnode(Invocation& call) {
  ClWords words;
  if (const auto code = words.read(call, {{"evacuate", "T"}})) return *code;
  if (words.operands.size() != 1)
    return call.refuse(static_cast<int>(ClError::inval), "evacuate wants one node");
  words.nodes = words.operands[0];
  words.operands = {"+"};
  return ask(call, words, "group");
}

// Not a command of the cluster: tells fake-rgm what no command can.
int fake_rgm_ctl(Invocation& call) {
  const std::string what = call.words.empty() ? "" : call.words[0];
  const std::vector<std::string> rest(
      call.words.empty() ? call.words.end() : call.words.begin() + 1, call.words.end());
  if (what == "fault" && !rest.empty()) {
    const std::string wrong = add_fault(call.folder, fmt::format("{}", fmt::join(rest, " ")));
    return wrong.empty() ? 0 : call.refuse(2, wrong);
  }
  if (what == "node-died" && (rest.size() == 1 || rest.size() == 2)) {
    return ask_rgm(
        call, {{"do", what}, {"name", rest[0]}, {"how", rest.size() == 2 ? rest[1] : "fenced"}});
  }
  if (what == "node-joined" && !rest.empty()) return ask_rgm(call, {{"do", what}, {"names", rest}});
  if (what == "wait-idle" && rest.empty()) return ask_rgm(call, {{"do", what}});
  return call.refuse(
      2,
      "use: node-died NODE [fenced|failfast|shutdown], node-joined NODE..., wait-idle, "
      "fault COMMAND|* [optag=TAG] [node=N] [count=N|always] [delay_ms=N] "
      "[answer=NAME|NUMBER] [hang]");
}

}  // namespace xvm::fakes::gds
