#include "agent/command/status/status_watch.hpp"

#include <fmt/format.h>
#include <pthread.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdlib>
#include <mutex>
#include <set>
#include <thread>
#include <utility>

namespace xvm::agent {
namespace {

bool is_remark(const std::string& line) { return line.starts_with("  ! "); }
bool has_remarks(const Block& b) { return std::any_of(b.begin(), b.end(), is_remark); }

// Headline and remarks: what does not change with every look, as ages do.
Block short_form(const Block& block) {
  Block kept;
  for (const std::string& line : block) {
    if (kept.empty() || is_remark(line)) kept.push_back(line);
  }
  return kept;
}

// Resource and line: the same remark may stand below several.
using Told = std::pair<std::string, std::string>;

std::set<Told> told_by(const std::vector<Block>& blocks) {
  std::set<Told> told;
  for (const Block& b : blocks) {
    const std::string resource = b.front().substr(0, b.front().find_first_of(" :"));
    for (const std::string& line : short_form(b)) told.emplace(resource, line);
  }
  return told;
}

std::string summary(const std::vector<Block>& blocks, std::string_view time) {
  const auto is_of_guest = [](const Block& b) { return !b.front().starts_with("Cluster: "); };
  const auto troubled = std::ranges::count_if(
      blocks, [&](const Block& b) { return is_of_guest(b) && has_remarks(b); });
  if (troubled == 0 && std::ranges::any_of(blocks, has_remarks))
    return fmt::format("{}  the cluster needs attention", time);
  return troubled == 0 ? fmt::format("{}  no problems", time)
                       : fmt::format("{}  {} of {} need attention", time, troubled,
                                     std::ranges::count_if(blocks, is_of_guest));
}

std::string time_of_day() {
  const std::time_t now = std::time(nullptr);
  std::tm parts{};
  ::localtime_r(&now, &parts);
  return fmt::format("{:02}:{:02}:{:02}", parts.tm_hour, parts.tm_min, parts.tm_sec);
}

std::size_t rows_of_terminal() {
  constexpr std::size_t usual = 24;
  winsize size{};
  const bool is_told = ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_row > 0;
  return is_told ? size.ws_row : usual;
}

bool is_terminal() {
  const char* kind = std::getenv("TERM");
  return ::isatty(STDOUT_FILENO) != 0 && kind != nullptr && std::string_view(kind) != "dumb";
}

// False: nobody reads any more.
bool write_out(const std::string& text) {
  std::fwrite(text.data(), 1, text.size(), stdout);
  return std::fflush(stdout) == 0;
}

// The terminal itself cuts lines that are too long: it knows how wide letters are.
bool draw(const std::vector<std::string>& lines) {
  constexpr const char* home_without_wrapping = "\x1b[H\x1b[?7l";
  constexpr const char* rest_of_line_empty = "\x1b[K";
  constexpr const char* rest_empty_with_wrapping = "\x1b[J\x1b[?7h";
  std::string text = home_without_wrapping;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    text += fmt::format("{}{}{}", i == 0 ? "" : "\n", lines[i], rest_of_line_empty);
  }
  return write_out(text + rest_empty_with_wrapping);
}

// Ends the process on a signal at once, whatever it waits for, between two pictures.
class Signals {
 public:
  Signals() {
    ::sigemptyset(&asked_);
    for (const int one : {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGWINCH}) ::sigaddset(&asked_, one);
    ::pthread_sigmask(SIG_BLOCK, &asked_, nullptr);
    std::thread([this] { obey(); }).detach();
  }

  std::timed_mutex& drawing() { return drawing_; }

  // Earlier when the terminal has another size.
  void wait(double seconds) {
    std::unique_lock lock(mutex_);
    resized_.wait_for(lock, std::chrono::duration<double>(seconds), [this] { return is_resized_; });
    is_resized_ = false;
  }

 private:
  [[noreturn]] void obey() {
    for (;;) {
      int which = 0;
      ::sigwait(&asked_, &which);
      if (which == SIGWINCH) {
        const std::scoped_lock lock(mutex_);
        is_resized_ = true;
        resized_.notify_all();
        continue;
      }
      // A terminal that stands still never takes the rest of its picture.
      constexpr auto patience = std::chrono::milliseconds(300);
      if (drawing_.try_lock_for(patience) && is_terminal()) (void)write_out("\n");
      ::_exit(0);
    }
  }

  sigset_t asked_{};
  std::timed_mutex drawing_;
  std::mutex mutex_;
  std::condition_variable resized_;
  bool is_resized_ = false;
};

}  // namespace

std::vector<Block> blocks_of(std::string_view text) {
  std::vector<Block> blocks;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string line(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.empty()) continue;
    if (line[0] != ' ' || blocks.empty()) blocks.emplace_back();
    blocks.back().push_back(line);
  }
  return blocks;
}

std::vector<std::string> picture(std::vector<Block> blocks, std::size_t rows,
                                 std::string_view time) {
  std::vector<std::string> lines{summary(blocks, time)};
  std::size_t all = 1;
  for (const Block& b : blocks) all += b.size();
  const bool fits = all <= rows;
  if (!fits) std::stable_partition(blocks.begin(), blocks.end(), has_remarks);
  for (const Block& b : blocks) {
    const Block shown = fits ? b : short_form(b);
    lines.insert(lines.end(), shown.begin(), shown.end());
  }
  if (lines.size() <= rows || rows == 0) return lines;
  const std::size_t left_out = lines.size() - rows + 1;
  lines.resize(rows - 1);
  lines.push_back(fmt::format("... {} more lines", left_out));
  return lines;
}

std::vector<std::string> changes(const std::vector<Block>& before, const std::vector<Block>& now,
                                 std::string_view time) {
  const std::set<Told> known = told_by(before);
  const std::set<Told> there = told_by(now);
  std::vector<std::string> lines;
  for (const Told& told : there) {
    if (known.contains(told)) continue;
    const auto& [resource, line] = told;
    lines.push_back(is_remark(line) ? fmt::format("{} {}: {}", time, resource, line.substr(2))
                                    : fmt::format("{} {}", time, line));
  }
  for (const Told& told : known) {
    const auto& [resource, line] = told;
    if (there.contains(told) || !is_remark(line)) continue;
    lines.push_back(fmt::format("{} {}: no longer: {}", time, resource, line.substr(4)));
  }
  return lines;
}

void watch_status(const std::function<std::string()>& look, double interval_s) {
  // Lives as long as its thread, that is, as long as the process.
  static Signals signals;
  const bool draws = is_terminal();
  if (draws) (void)write_out("\x1b[2J");
  std::vector<Block> before;
  for (;;) {
    const std::vector<Block> now = blocks_of(look());
    const std::string time = time_of_day();
    {
      const std::scoped_lock lock(signals.drawing());
      std::string told;
      for (const std::string& line : changes(before, now, time)) told += line + "\n";
      const bool is_read = draws ? draw(picture(now, rows_of_terminal(), time)) : write_out(told);
      if (!is_read) return;
    }
    before = now;
    signals.wait(interval_s);
  }
}

}  // namespace xvm::agent
