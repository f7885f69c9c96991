#include "agent/hypervisor/emulator.hpp"

#include "agent/system/files/atomic_file.hpp"
#include "model/records/resource_records.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <sstream>
#include <string>

namespace xvm::agent {

std::optional<ProcStat> parse_proc_stat(std::string_view text) {
  const std::size_t name_end = text.rfind(')');
  if (name_end == std::string_view::npos) return std::nullopt;
  std::istringstream fields{std::string(text.substr(name_end + 1))};
  ProcStat stat;
  std::string skipped;
  fields >> stat.state;
  for (int field = 4; field < 20; ++field) fields >> skipped;
  fields >> stat.threads >> skipped >> stat.start_ticks;
  return fields ? std::optional(stat) : std::nullopt;
}

// Not std::ifstream: a process that ends between open and read makes its iterators throw.
std::optional<std::string> read_proc_file(const std::string& path) {
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return std::nullopt;
  std::string text;
  char part[4096];
  ssize_t size = 0;
  while ((size = ::read(file, part, sizeof part)) > 0 || (size < 0 && errno == EINTR)) {
    if (size > 0) text.append(part, static_cast<std::size_t>(size));
  }
  ::close(file);
  return size == 0 ? std::optional(text) : std::nullopt;
}

std::optional<ProcStat> read_proc_stat(std::int32_t pid) {
  const auto text = read_proc_file(fmt::format("/proc/{}/stat", pid));
  return text ? parse_proc_stat(*text) : std::nullopt;
}

}  // namespace xvm::agent

extern "C" {
#include <sys/pidfd.h>  // glibc 2.36 forgot the linkage
}

namespace xvm::agent {
namespace {

std::string first_line(const std::string& path) {
  const std::string text = read_proc_file(path).value_or("");
  return text.substr(0, text.find('\n'));
}

std::string boot_id() { return first_line("/proc/sys/kernel/random/boot_id"); }

std::string pid_namespace() {
  char target[64];
  const ssize_t size = ::readlink("/proc/self/ns/pid", target, sizeof target);
  return size > 0 ? std::string(target, static_cast<std::size_t>(size)) : std::string();
}

// /proc/<pid>/cmdline holds the arguments, each with a NUL behind it. This one any emulator has.
const std::string of_any_domain("\0-uuid\0", 7);
std::string of_domain(const std::string& uuid) { return of_any_domain + uuid + '\0'; }

bool has_arguments(std::int32_t pid, const std::string& wanted) {
  const auto arguments = read_proc_file(fmt::format("/proc/{}/cmdline", pid));
  return arguments && arguments->find(wanted) != std::string::npos;
}

bool runs_domain(std::int32_t pid, const std::string& uuid) {
  return has_arguments(pid, of_domain(uuid));
}

std::optional<std::int32_t> number(std::string_view text) {
  std::int32_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size() || value <= 0) return std::nullopt;
  return value;
}

struct CloseDirectory {
  void operator()(DIR* folder) const { ::closedir(folder); }
};
using Directory = std::unique_ptr<DIR, CloseDirectory>;

std::optional<std::int32_t> walk_proc(const std::string& uuid) {
  const Directory proc(::opendir("/proc"));
  if (!proc) return std::nullopt;
  while (const dirent* entry = ::readdir(proc.get())) {
    const auto pid = number(static_cast<const char*>(entry->d_name));
    if (pid && runs_domain(*pid, uuid)) return pid;
  }
  return std::nullopt;
}

// A process that is there although /proc/<pid> is not: hidden from this user.
bool exists(std::int32_t pid) { return ::kill(pid, 0) == 0 || errno != ESRCH; }

enum class Presence { none, some, unknown };

Presence among_processes(const std::string& arguments) {
  const Directory proc(::opendir("/proc"));
  // Others than root may be shown a part only (hidepid).
  if (!proc || ::geteuid() != 0) return Presence::unknown;
  errno = 0;
  while (const dirent* entry = ::readdir(proc.get())) {
    const auto pid = number(static_cast<const char*>(entry->d_name));
    if (pid && has_arguments(*pid, arguments)) return Presence::some;
    if (pid && !read_proc_file(fmt::format("/proc/{}/cmdline", *pid)) && exists(*pid)) {
      return Presence::unknown;
    }
    errno = 0;
  }
  return errno == 0 ? Presence::none : Presence::unknown;
}

Presence among_status_files(const std::string& uuid, const std::string& path) {
  const Directory folder(::opendir(path.c_str()));
  if (!folder) return Presence::unknown;
  errno = 0;
  while (const dirent* entry = ::readdir(folder.get())) {
    const std::string name = static_cast<const char*>(entry->d_name);
    if (!name.ends_with(".xml")) continue;
    const auto status = read_proc_file(path + "/" + name);
    if (!status) return Presence::unknown;  // perhaps removed a moment ago: ask again later
    if (status->find(uuid) != std::string::npos) return Presence::some;
    errno = 0;
  }
  return errno == 0 ? Presence::none : Presence::unknown;
}

// Every process of the node is seen in its first pid namespace only (PROC_PID_INIT_INO).
bool sees_every_process() { return pid_namespace() == "pid:[4026531836]"; }

Called conclude(CallOutcome outcome, std::string detail) { return {outcome, std::move(detail)}; }

bool has_ended(int pidfd, std::chrono::milliseconds patience) {
  const auto end = std::chrono::steady_clock::now() + patience;
  for (;;) {
    const auto left =
        std::chrono::ceil<std::chrono::milliseconds>(end - std::chrono::steady_clock::now());
    pollfd wait{pidfd, POLLIN, 0};
    const int ready = ::poll(&wait, 1, left.count() > 0 ? static_cast<int>(left.count()) : 0);
    if (ready > 0) return true;
    if (ready == 0 || errno != EINTR) return false;
  }
}

}  // namespace

std::string Emulator::to_text() const {
  return fmt::format("{} {} {} {}", pid, start_ticks, boot_id, pid_namespace);
}

std::optional<Emulator> Emulator::from_text(std::string_view text) {
  std::istringstream words{std::string(text)};
  Emulator read;
  std::string rest;
  words >> read.pid >> read.start_ticks >> read.boot_id >> read.pid_namespace;
  if (!words || words >> rest || read.pid <= 0) return std::nullopt;
  return read;
}

std::string qemu_pid_folder(std::string_view uri) {
  if (uri.rfind("qemu", 0) != 0) return {};
  if (uri.find("/session") == std::string_view::npos) return "/run/libvirt/qemu";
  const char* runtime = std::getenv("XDG_RUNTIME_DIR");
  return runtime != nullptr ? fmt::format("{}/libvirt/qemu/run", runtime) : std::string();
}

std::optional<Emulator> identify(std::int32_t pid) {
  const auto stat = read_proc_stat(pid);
  if (!stat || stat->is_over()) return std::nullopt;
  return Emulator{pid, stat->start_ticks, boot_id(), pid_namespace()};
}

std::optional<Emulator> find_emulator(const DomainKey& key, const std::string& pid_folder) {
  std::optional<std::int32_t> pid;
  if (!pid_folder.empty()) pid = number(first_line(fmt::format("{}/{}.pid", pid_folder, key.name)));
  if (!pid || !runs_domain(*pid, key.uuid)) pid = walk_proc(key.uuid);
  return pid ? identify(*pid) : std::nullopt;
}

std::uint64_t emulator_started_ms(const DomainKey& key, const std::string& pid_folder) {
  struct stat file {};
  const std::string path = fmt::format("{}/{}.pid", pid_folder, key.name);
  if (pid_folder.empty() || ::stat(path.c_str(), &file) != 0) return 0;
  return static_cast<std::uint64_t>(file.st_mtim.tv_sec * 1'000 + file.st_mtim.tv_nsec / 1'000'000);
}

bool proves_no_emulator(const std::string& uuid, const std::string& status_folder) {
  if (status_folder.empty() || uuid.empty()) return false;
  const bool folder_is_away = ::access(status_folder.c_str(), F_OK) != 0 && errno == ENOENT;
  if (folder_is_away) {
    return sees_every_process() && among_processes(of_domain(uuid)) == Presence::none;
  }
  // The status file is there before the emulator is: it is looked for last.
  return among_processes(of_domain(uuid)) == Presence::none &&
         among_status_files(uuid, status_folder) == Presence::none;
}

bool proves_no_emulators(const std::string& status_folder) {
  if (status_folder.empty() || among_processes(of_any_domain) != Presence::none) return false;
  const Directory folder(::opendir(status_folder.c_str()));
  if (!folder) return errno == ENOENT && sees_every_process();
  errno = 0;
  while (const dirent* entry = ::readdir(folder.get())) {
    if (std::string_view(static_cast<const char*>(entry->d_name)).ends_with(".xml")) return false;
    errno = 0;
  }
  return errno == 0;
}

bool sees_emulators() { return among_processes(of_any_domain) != Presence::none; }

Witness witness(const Emulator& recorded) {
  const std::string boot = boot_id();
  if (recorded.pid <= 0 || boot.empty()) return Witness::unknown;
  if (recorded.boot_id != boot) return Witness::gone;
  if (recorded.pid_namespace != pid_namespace()) return Witness::unknown;
  const auto stat = read_proc_stat(recorded.pid);
  if (!stat) return exists(recorded.pid) ? Witness::unknown : Witness::gone;
  if (stat->start_ticks != recorded.start_ticks || stat->is_over()) return Witness::gone;
  return Witness::alive;
}

EmulatorLog::EmulatorLog(std::string_view uri, const std::string& domain,
                         const std::string& folder) {
  if (qemu_pid_folder(uri).empty()) return;
  path_ = folder + "/" + domain + ".log";
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(path_, error);
  if (!error) begun_at_ = size;
}

std::string EmulatorLog::since_migration() const {
  std::ifstream log(path_, std::ios::binary);
  log.seekg(static_cast<std::streamoff>(begun_at_));
  const std::string said{std::istreambuf_iterator<char>(log), {}};
  constexpr std::string_view why = ": shutting down, reason=";
  const std::size_t at = said.rfind(why);
  const std::string rest = at == std::string::npos ? "" : said.substr(at + why.size());
  return rest.starts_with("migrated\n") ? rest : "";
}

bool EmulatorLog::says_migrated() const { return !since_migration().empty(); }

bool EmulatorLog::says_terminating() const {
  return since_migration().find(": terminating on signal 15 from pid ") != std::string::npos;
}

int EmulatorLog::watch() const {
  Descriptor changes(::inotify_init1(IN_CLOEXEC | IN_NONBLOCK));
  return ::inotify_add_watch(changes.get(), path_.c_str(), IN_MODIFY) < 0 ? -1 : changes.release();
}

int watch_emulator(const Emulator& recorded) {
  Descriptor process(recorded.pid > 0 ? ::pidfd_open(recorded.pid, 0) : -1);
  return witness(recorded) == Witness::alive ? process.release() : -1;
}

// The pidfd pins the process before its start time is compared: from then on the pid cannot pass to
// another one between the check and the signal.
Called end_emulator(const Emulator& recorded, std::chrono::milliseconds patience) {
  const Descriptor process(recorded.pid > 0 ? ::pidfd_open(recorded.pid, 0) : -1);
  const int open_error = errno;
  switch (witness(recorded)) {
    case Witness::gone: return conclude(CallOutcome::ok, "the emulator has exited");
    case Witness::unknown:
      return conclude(CallOutcome::refused,
                      "cannot confirm that the process is the guest's emulator");
    case Witness::alive: break;
  }
  if (process.get() < 0) return conclude(CallOutcome::refused, std::strerror(open_error));
  if (::pidfd_send_signal(process.get(), SIGKILL, nullptr, 0) != 0 && errno != ESRCH) {
    return conclude(CallOutcome::refused, std::strerror(errno));
  }
  if (has_ended(process.get(), patience))
    return conclude(CallOutcome::ok, "the emulator was killed");
  return conclude(CallOutcome::unknown, "the emulator was killed but has not exited yet");
}

}  // namespace xvm::agent
