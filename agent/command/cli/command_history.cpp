#include "agent/command/cli/command_history.hpp"

#include "agent/cluster/node/cluster_peers.hpp"
#include "agent/cluster/node/host_programs.hpp"
#include "agent/cluster/ocf/own_name.hpp"
#include "agent/guest/history/history_log.hpp"
#include "agent/guest/history/request.hpp"
#include "agent/guest/store/local_folder.hpp"
#include "agent/system/files/wall_time.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>

namespace xvm::agent {
namespace {

constexpr std::array changing{"protect",   "release", "start",  "stop",      "restart",
                              "migrate",   "switch",  "drain",  "undrain",   "take-over",
                              "edit",      "change",  "forget", "shutdown",  "maintenance",
                              "rebalance", "records", "adopt",  "reconcile", "certificates"};

// The user who has logged in, also after su or sudo.
std::string user_name() {
  if (const char* name = std::getenv("SUDO_USER")) return name;
  std::array<char, 4096> text{};
  if (::getlogin_r(text.data(), text.size()) == 0) return text.data();
  passwd entry{};
  passwd* found = nullptr;
  ::getpwuid_r(::getuid(), &entry, text.data(), text.size(), &found);
  return found != nullptr ? entry.pw_name : "user " + std::to_string(::getuid());
}

// Without such a word, these commands only show.
bool configures(const std::vector<std::string>& words) {
  return std::any_of(words.begin() + 1, words.end(), [&](const std::string& word) {
    if (words.front() == "definition")
      return word.starts_with("--use") || word.starts_with("--accept") ||
             word.starts_with("--discard");
    if (word.starts_with('-') || *(&word - 1) == "--reason") return false;
    if (words.front() == "set") return word.find('=') != std::string::npos;
    return words.front() == "capacity" || words.front() == "lock-release" ||
           (words.front() == "rule" && std::ranges::count(words, "list") == 0);
  });
}

}  // namespace

bool can_change(const std::string& name) {
  return std::ranges::count(changing, name) != 0 || name == "set" || name == "rule" ||
         name == "capacity" || name == "lock-release" || name == "definition";
}

std::vector<std::string> noted_words(std::vector<std::string> words) {
  if (words.empty() || (std::ranges::count(changing, words.front()) == 0 && !configures(words)))
    return {};
  // What it runs may hold passwords.
  if (words.front() == "change") {
    const auto end = std::ranges::find(words, "--");
    words.resize(end == words.end() ? std::min<std::size_t>(words.size(), 2)
                                    : static_cast<std::size_t>(end - words.begin()));
  }
  for (std::string& word : words) {
    if (word.starts_with("plugin_probe=") || word.starts_with("plugin-probe="))
      word = "plugin_probe=...";
  }
  for (const char* option : {"--dry-run", "--resume", "--with-host", "--serve"}) {
    if (std::ranges::count(words, option) > 0) return {};
  }
  // Its --ssh may hold a password.
  if (words.front() == "certificates") words.resize(1);
  return words;
}

int run_with_history(const std::vector<std::string>& words, const std::string& reason,
                     const std::function<int()>& command) {
  const HistoryLog log = HistoryLog::of(default_state_folder);
  HistoryRecord typed{
      .type = EventType::command, .at_ms = unix_time_ms(), .words = noted_words(words)};
  const bool is_typed = !typed.words.empty() && std::getenv(run_by_xvm) == nullptr;
  if (!is_typed || (::access(log.directory().c_str(), W_OK) != 0 && errno != EROFS))
    return command();
  typed.node = find_peers(default_state_folder).self;
  if (typed.node.empty()) typed.node = pacemaker::own_name({}, 2'000);
  typed.actor = user_name();
  log.append(typed);
  own_request() = {.user = typed.actor, .node = typed.node, .at_ms = typed.at_ms, .reason = reason};
  note_requested({});
  const int code = command();
  // xvm protect ends with a check, whose findings are no failure of its own.
  const bool went_well =
      code == all_is_well || (code == somebody_should_look && words.front() == "protect");
  log.append({.type = went_well ? EventType::command_succeeded : EventType::command_failed,
              .node = typed.node,
              .text = has_stopped_waiting()          ? std::string(stopped_waiting)
                      : code == somebody_should_look ? "ended with a warning"
                                                     : "",
              .since_ms = typed.at_ms});
  return code;
}

}  // namespace xvm::agent
