#include "agent/cli/command_history.hpp"

#include "agent/history/history_log.hpp"
#include "agent/pacemaker/own_name.hpp"
#include "agent/service/cluster_peers.hpp"
#include "agent/service/host_programs.hpp"
#include "agent/store/local_folder.hpp"
#include "agent/store/wall_time.hpp"
#include "agent/terminal/terminal.hpp"

#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>

namespace xvm::agent {
namespace {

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

}  // namespace

std::vector<std::string> noted_words(std::vector<std::string> words) {
  constexpr std::array changing{"protect", "release", "start",  "stop",     "restart",
                                "migrate", "switch",  "drain",  "undrain",  "take-over",
                                "edit",    "change",  "forget", "shutdown", "maintenance"};
  if (words.empty() || std::ranges::count(changing, words.front()) == 0) return {};
  // What it runs may hold passwords.
  if (words.front() == "change") words.resize(std::min<std::size_t>(words.size(), 2));
  for (const char* option : {"--dry-run", "--resume", "--with-host"}) {
    if (std::ranges::count(words, option) > 0) return {};
  }
  return words;
}

int run_with_history(const std::vector<std::string>& words, const std::function<int()>& command) {
  const HistoryLog log = HistoryLog::of(default_state_folder);
  HistoryRecord typed{
      .type = EventType::command, .at_ms = unix_time_ms(), .words = noted_words(words)};
  const bool is_typed = !typed.words.empty() && std::getenv(run_by_xvm) == nullptr;
  if (!is_typed || ::access(log.directory().c_str(), W_OK) != 0) return command();
  typed.node = find_peers(default_state_folder).self;
  if (typed.node.empty()) typed.node = pacemaker::own_name({}, 2'000);
  typed.actor = user_name();
  log.append(typed);
  const int code = command();
  log.append(
      {.type = code == all_is_well ? EventType::command_succeeded : EventType::command_failed,
       .node = typed.node,
       .since_ms = typed.at_ms});
  return code;
}

}  // namespace xvm::agent
