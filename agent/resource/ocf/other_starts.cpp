#include "agent/resource/ocf/other_starts.hpp"

#include "agent/cluster/ocf/guest_priorities.hpp"
#include "agent/guest/store/local_folder.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "model/placement/start_order.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <ctime>
#include <filesystem>
#include <fstream>
#include <thread>
#include <vector>

namespace xvm::agent::pacemaker {
namespace {

std::vector<std::string> words_of_process(pid_t pid, const char* file) {
  std::ifstream stream(fmt::format("/proc/{}/{}", pid, file));
  std::vector<std::string> words;
  for (std::string word; std::getline(stream, word, '\0');) words.push_back(word);
  return words;
}

// One that has ended is as old as the host.
placement::RunningStart running_start(pid_t pid, const GuestPriorities& priorities) {
  timespec now{};
  ::clock_gettime(CLOCK_BOOTTIME, &now);
  const auto ticks = static_cast<std::int64_t>(identify(pid).value_or(Emulator{}).start_ticks);
  placement::RunningStart start{.age_ms = now.tv_sec * 1'000 + now.tv_nsec / 1'000'000 -
                                          ticks * 1'000 / ::sysconf(_SC_CLK_TCK)};
  constexpr std::string_view name = "OCF_RESOURCE_INSTANCE=";
  for (const std::string& variable : words_of_process(pid, "environ")) {
    if (!variable.starts_with(name)) continue;
    if (const auto noted = priorities.find(variable.substr(name.size())); noted != priorities.end())
      start.priority = noted->second;
  }
  return start;
}

// The name comes first: reading the arguments of an emulator whose storage hangs can block.
std::vector<pid_t> processes_like_this() {
  const std::vector<std::string> name = words_of_process(::getpid(), "comm");
  const std::vector<std::string> command = words_of_process(::getpid(), "cmdline");
  std::vector<pid_t> pids;
  std::error_code error;
  for (std::filesystem::directory_iterator entry("/proc", error), end; !error && entry != end;
       entry.increment(error)) {
    const auto pid = static_cast<pid_t>(std::strtol(entry->path().filename().c_str(), nullptr, 10));
    if (words_of_process(pid, "comm") == name && words_of_process(pid, "cmdline") == command)
      pids.push_back(pid);
  }
  return pids;
}

}  // namespace

void await_more_important_starts(std::int64_t timeout_ms) {
  const GuestPriorities priorities = noted_priorities(default_state_folder);
  if (priorities.empty()) return;
  const auto start_of = [&](pid_t pid) { return running_start(pid, priorities); };
  const std::vector<pid_t> starts = processes_like_this();
  for (std::vector<placement::RunningStart> running(starts.size());;) {
    std::ranges::transform(starts, running.begin(), start_of);
    if (!start_waits(start_of(::getpid()), timeout_ms, running)) return;
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
}

}  // namespace xvm::agent::pacemaker
