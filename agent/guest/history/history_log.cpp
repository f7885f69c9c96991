#include "agent/guest/history/history_log.hpp"

#include "agent/guest/store/local_folder.hpp"
#include "agent/system/files/wall_time.hpp"
#include "model/text/json_parse.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstdio>

namespace xvm::agent {
namespace {

constexpr const char* history_directory = "/.history";
constexpr std::size_t name_length = 16;
constexpr std::size_t batch_bytes = std::size_t{256} * 1024;
constexpr std::size_t longest_line = 16'384;
constexpr int lock_timeout_ms = 200;

bool is_log_name(std::string_view name) {
  return name.size() == name_length &&
         name.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

std::uint64_t serial_of(std::string_view text) {
  std::uint64_t serial = 0;
  std::from_chars(text.data(), text.data() + text.size(), serial);
  return serial;
}

// A power loss can leave a last line without its end, or one of zeros.
template <class Use>
void for_each_log_line(std::string_view text, const Use& use) {
  for (std::size_t end = 0; (end = text.find('\n')) != std::string_view::npos;
       text.remove_prefix(end + 1)) {
    const std::string_view line = text.substr(0, end + 1);
    if (serial_of(line) != 0 && line.ends_with("}\n") && line.size() <= longest_line) use(line);
  }
}

std::string tail_of_file(const std::string& path, std::size_t bytes) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK));
  struct stat found {};
  if (!file.valid() || ::fstat(file.get(), &found) != 0) return {};
  std::string text(std::min(bytes, static_cast<std::size_t>(found.st_size)), '\0');
  const ssize_t got =
      ::pread(file.get(), text.data(), text.size(), found.st_size - std::ssize(text));
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
  // It may begin in the middle of a line.
  if (std::ssize(text) < found.st_size) text.erase(0, text.find('\n'));
  return text;
}

std::uint64_t size_of_file(const std::string& path) {
  struct stat found {};
  return ::stat(path.c_str(), &found) == 0 ? static_cast<std::uint64_t>(found.st_size) : 0;
}

NodeLock lock_directory(const std::string& directory) {
  (void)::mkdir(directory.c_str(), 0700);
  return NodeLock::take(directory + "/lock", lock_timeout_ms);
}

}  // namespace

HistoryLog HistoryLog::of(const std::string& state_folder) {
  const std::string usual = std::string(default_state_folder) + history_directory;
  if (::access(usual.c_str(), W_OK) != 0 && errno != EROFS)
    return HistoryLog(state_folder + history_directory);
  return HistoryLog(usual, "/run/ha-xvm-history");
}

HistoryLog HistoryLog::in_admin(const std::string& admin) {
  return HistoryLog(admin + history_directory);
}

// Not the node's name: a node that was installed anew gets its former log back as a copy.
std::string HistoryLog::own_name() const {
  char name[name_length + 1] = {};
  const ssize_t got = ::readlink((directory_ + "/own").c_str(), name, name_length);
  return got > 0 && is_log_name(name) ? name : "";
}

// The overflow has one log, which passes for that of another node.
std::string HistoryLog::path_of(const std::string& name) const {
  const bool overflows = !overflow_.empty() && name == HistoryLog(overflow_).own_name();
  return fmt::format("{}/{}.log", overflows && !name.empty() ? overflow_ : directory_, name);
}

std::vector<std::string> HistoryLog::names() const {
  std::vector<std::string> all;
  const OpenedFolder opened = open_folder(directory_);
  if (!opened.status) return all;
  for (const std::string& file : opened.folder.list().names) {
    std::string name = file.substr(0, file.find(".log"));
    if (is_log_name(name) && (all.empty() || all.back() != name)) all.push_back(std::move(name));
  }
  const std::string overflown = overflow_.empty() ? "" : HistoryLog(overflow_).own_name();
  if (!overflown.empty() && std::ranges::count(all, overflown) == 0) all.push_back(overflown);
  return all;
}

std::string HistoryLog::text_of(const std::string& name) const {
  return tail_of_file(path_of(name) + ".old", 2 * file_bytes) + "\n" +
         tail_of_file(path_of(name), 2 * file_bytes);
}

std::uint64_t HistoryLog::last_serial(const std::string& name) const {
  std::uint64_t last = 0;
  const auto note = [&last](std::string_view line) { last = serial_of(line); };
  for_each_log_line(tail_of_file(path_of(name), 2 * longest_line), note);
  if (last == 0) for_each_log_line(text_of(name), note);
  return last;
}

bool HistoryLog::write(const std::string& name, const std::string& lines) const {
  const std::string path = path_of(name);
  if (size_of_file(path) + lines.size() > file_bytes) {
    (void)std::rename(path.c_str(), (path + ".old").c_str());
  }
  const Descriptor file(
      ::open(path.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC | O_NOFOLLOW, 0600));
  char last = '\n';
  (void)!::pread(file.get(), &last, 1, static_cast<off_t>(size_of_file(path)) - 1);
  const std::string text = last == '\n' ? lines : " \n" + lines;
  return file.valid() && ::write(file.get(), text.data(), text.size()) == std::ssize(text);
}

bool HistoryLog::append(HistoryRecord record) const {
  if (record.at_ms == 0) record.at_ms = unix_time_ms();
  record.text = text::shortened(record.text, 400);
  record.words.resize(std::min<std::size_t>(record.words.size(), 40));
  for (std::string& word : record.words) word = text::shortened(word, 100);
  return append_here(record) || (!overflow_.empty() && HistoryLog(overflow_).append_here(record));
}

bool HistoryLog::append_here(const HistoryRecord& record) const {
  const NodeLock lock = lock_directory(directory_);
  if (!lock.held()) return false;
  if (own_name().empty()) {
    const std::string link = directory_ + "/own";
    (void)::unlink(link.c_str());
    (void)!::symlink(random_nonce().substr(0, name_length).c_str(), link.c_str());
  }
  const std::string name = own_name();
  if (name.empty()) return false;
  // The clock keeps a number from being used twice after lines were lost.
  const std::uint64_t serial = std::max(last_serial(name) + 1, unix_time_ms());
  return write(name, fmt::format("{} {}\n", serial, json::dump(record)));
}

std::vector<HistoryRecord> HistoryLog::read() const {
  std::vector<HistoryRecord> all;
  for (const std::string& name : names()) {
    for_each_log_line(text_of(name), [&all](std::string_view line) {
      auto record = json::parse<HistoryRecord>(line.substr(line.find(' ') + 1));
      if (!record) return;
      record->serial = serial_of(line);
      all.push_back(std::move(*record));
    });
  }
  std::ranges::stable_sort(all, {}, &HistoryRecord::at_ms);
  return all;
}

std::uint64_t HistoryLog::own_size() const {
  return size_of_file(path_of(own_name())) +
         (overflow_.empty() ? 0 : HistoryLog(overflow_).own_size());
}

void HistoryLog::sync_own() const {
  const Descriptor file(::open(path_of(own_name()).c_str(), O_RDONLY | O_CLOEXEC));
  if (file.valid()) (void)::fdatasync(file.get());
}

LogPositions HistoryLog::positions() const {
  LogPositions all;
  for (const std::string& name : names()) all[name] = std::to_string(last_serial(name));
  return all;
}

std::string HistoryLog::lines_after(const std::string& name, std::uint64_t serial) const {
  std::string lines;
  if (last_serial(name) <= serial) return lines;
  for_each_log_line(text_of(name), [&](std::string_view line) {
    if (serial_of(line) > serial && lines.size() < batch_bytes) lines += line;
  });
  return lines;
}

LogLines HistoryLog::lines_after(const LogPositions& known) const {
  LogLines all;
  std::size_t bytes = 0;
  for (const std::string& name : names()) {
    const auto position = known.find(name);
    std::string lines =
        lines_after(name, position == known.end() ? 0 : serial_of(position->second));
    bytes += lines.size();
    if (!lines.empty()) all[name] = std::move(lines);
    if (bytes >= batch_bytes) break;
  }
  return all;
}

bool HistoryLog::merge(const std::string& name, const std::string& lines) const {
  if (!is_log_name(name) || lines.empty()) return false;
  const NodeLock lock = lock_directory(directory_);
  std::uint64_t last = last_serial(name);
  if (!lock.held() || (last == 0 && names().size() >= most_logs)) return false;
  std::string news;
  for_each_log_line(lines, [&](std::string_view line) {
    if (serial_of(line) <= last) return;
    last = serial_of(line);
    news += line;
  });
  return !news.empty() && write(name, news);
}

bool HistoryLog::merge(const LogLines& lines) const {
  bool has_news = false;
  for (const auto& [name, text] : lines) has_news = merge(name, text) || has_news;
  return has_news;
}

void HistoryLog::copy_own_to(const HistoryLog& shared) const {
  const std::string name = own_name();
  while (shared.merge(name, lines_after(name, shared.last_serial(name)))) {
  }
}

}  // namespace xvm::agent
