#include "agent/hypervisor/xen/tool_output.hpp"

#include "agent/system/files/atomic_file.hpp"
#include "agent/system/process/command_run.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <string>

namespace xvm::agent {

namespace {

constexpr std::uint64_t page_bytes = 4096;
constexpr std::size_t longest_line = 500;

bool is_digit(char c) { return c >= '0' && c <= '9'; }

// The number that ends right before `end`; false: there is none.
bool number_before(std::string_view line, std::size_t end, std::uint64_t& out) {
  std::size_t begin = end;
  while (begin > 0 && is_digit(line[begin - 1])) --begin;
  const auto [stop, error] = std::from_chars(line.data() + begin, line.data() + end, out);
  return error == std::errc() && stop == line.data() + end;
}

bool number_at(std::string_view line, std::size_t begin, std::uint64_t& out) {
  const auto [stop, error] = std::from_chars(line.data() + begin, line.data() + line.size(), out);
  return error == std::errc() && stop != line.data() + begin;
}

}  // namespace

void CopyProgress::begin() {
  const std::scoped_lock lock(mutex_);
  begun_.clear();
  progress_ = {};
}

void CopyProgress::end() { begin(); }

MigrationProgress CopyProgress::now() const {
  const std::scoped_lock lock(mutex_);
  return progress_;
}

void CopyProgress::feed(std::string_view bytes) {
  const std::scoped_lock lock(mutex_);
  for (const char c : bytes) {
    if (c == '\n' || c == '\r') {
      take_line(begun_);
      begun_.clear();
    } else if (begun_.size() < longest_line) {
      begun_ += c;
    }
  }
}

// "DONE/TOTAL  N%": only a line that ends with a percentage speaks of progress.
void CopyProgress::take_line(std::string_view line) {
  const std::size_t percent = line.rfind('%');
  const std::size_t slash = line.rfind('/');
  if (percent == std::string_view::npos || slash == std::string_view::npos) return;
  std::uint64_t done = 0;
  std::uint64_t total = 0;
  if (!number_before(line, slash, done) || !number_at(line, slash + 1, total)) return;
  constexpr std::uint64_t most_pages = std::uint64_t{1} << 40;
  if (total == 0 || total > most_pages || done > total) return;
  progress_.known = true;
  progress_.total_bytes = total * page_bytes;
  progress_.processed_bytes = done * page_bytes;
  progress_.remaining_bytes = (total - done) * page_bytes;
  const std::size_t pass = line.find("iteration ");
  std::uint64_t iteration = 0;
  if (pass != std::string_view::npos && number_at(line, pass + 10, iteration)) {
    progress_.iteration = static_cast<std::uint32_t>(iteration % 1000 + 1);
  }
}

namespace {

std::string_view trimmed(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r");
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(" \t\r") - first + 1);
}

// The digits at the begin; 0 when there are none.
std::uint64_t leading_number(std::string_view text) {
  std::uint64_t value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

}  // namespace

HostFacts read_info(std::string_view text) {
  HostFacts facts;
  std::uint64_t major = 0;
  std::uint64_t minor = 0;
  std::uint64_t release = 0;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    const std::size_t colon = line.find(':');
    if (colon == std::string_view::npos) continue;
    const std::string_view key = trimmed(line.substr(0, colon));
    const std::string_view value = trimmed(line.substr(colon + 1));
    if (key == "xen_major") major = std::min<std::uint64_t>(leading_number(value), 999);
    if (key == "xen_minor") minor = std::min<std::uint64_t>(leading_number(value), 999);
    if (key == "xen_extra" && value.starts_with(".")) {
      release = std::min<std::uint64_t>(leading_number(value.substr(1)), 999);
    }
    if (key == "free_memory") facts.free_mib = leading_number(value);
    if (key == "xen_commandline") {
      facts.memory_is_fixed = value.find("dom0_mem=") != std::string_view::npos;
    }
  }
  if (major != 0) facts.xen_version = major * 1'000'000 + minor * 1'000 + release;
  return facts;
}

namespace {

constexpr std::size_t tail_bytes = std::size_t{64} * 1024;

// xen/include/public/sched.h: SHUTDOWN_*.
OffReason reason_of_code(char code) {
  switch (code) {
    case '0': return OffReason::shutdown;
    case '3':
    case '4': return OffReason::crashed;  // 4: its watchdog ran out
    default: return OffReason::none;      // 1 comes up again, 2 was saved or has moved, 5 goes on
  }
}

// What one line makes of the story so far. "has been destroyed" ends a guest that lived; for one
// that was suspended before, it is the last act of a save or a migration.
void follow(std::string_view line, OffReason& reason, bool& suspended) {
  constexpr std::string_view shut_down = " has shut down, reason code ";
  const std::size_t at = line.find(shut_down);
  if (at != std::string_view::npos && at + shut_down.size() < line.size()) {
    const char code = line[at + shut_down.size()];
    suspended = code == '2';
    reason = reason_of_code(code);
  } else if (line.starts_with("Action for shutdown reason code ") && line.ends_with(" preserve")) {
    reason = OffReason::destroyed;  // nobody watches it any more, and nothing else takes it away
  } else if (line.find(" has been destroyed") != std::string_view::npos) {
    if (reason == OffReason::none && !suspended) reason = OffReason::destroyed;
  } else if (line.starts_with("Waiting for domain ") || line.starts_with("Done. Rebooting now")) {
    reason = OffReason::none;
    suspended = false;
  }
}

struct Tail {
  std::string text;
  timespec changed{};  // last
};

Tail read_tail(const std::string& path) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOFOLLOW));
  struct stat st {};
  if (!file.valid() || ::fstat(file.get(), &st) != 0 || st.st_size <= 0) return {};
  const off_t begin = std::max<off_t>(st.st_size - static_cast<off_t>(tail_bytes), 0);
  Tail tail{std::string(static_cast<std::size_t>(st.st_size - begin), '\0'), st.st_mtim};
  const ssize_t read = ::pread(file.get(), tail.text.data(), tail.text.size(), begin);
  tail.text.resize(read > 0 ? static_cast<std::size_t>(read) : 0);
  return tail;
}

bool is_newer(const timespec& a, const timespec& b) {
  return a.tv_sec != b.tv_sec ? a.tv_sec > b.tv_sec : a.tv_nsec > b.tv_nsec;
}

}  // namespace

OffReason off_reason_in(std::string_view log) {
  OffReason reason = OffReason::none;
  bool suspended = false;
  while (!log.empty()) {
    const std::string_view line = log.substr(0, log.find('\n'));
    follow(line, reason, suspended);
    log.remove_prefix(std::min(line.size() + 1, log.size()));
  }
  return reason;
}

OffReason read_off_reason(const std::string& folder, const std::string& name) {
  if (name.empty() || name.find('/') != std::string::npos) return OffReason::none;
  const Tail begun_here = read_tail(folder + "/xl-" + name + ".log");
  const Tail moved_here = read_tail(folder + "/xl-" + name + "--incoming.log");
  const bool moved = is_newer(moved_here.changed, begun_here.changed);
  return off_reason_in(moved ? moved_here.text : begun_here.text);
}

}  // namespace xvm::agent
