#include "agent/system/files/node_lock.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <thread>

namespace xvm::agent {

namespace {

// Always of one size, written over the line before: a full disk has room for it.
constexpr std::size_t line_size = 256;

bool write_line(int file, std::string line) {
  if (line.size() >= line_size) return false;
  line.resize(line_size, '\n');
  return ::pwrite(file, line.data(), line.size(), 0) == static_cast<ssize_t>(line.size());
}

Descriptor open_lock(const std::string& path) {
  constexpr int always = O_NOFOLLOW | O_CLOEXEC | O_NONBLOCK;
  Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | always, 0600));
  if (file.valid() || errno != EROFS) return file;
  return Descriptor(::open(path.c_str(), O_RDONLY | always));
}

// Of /proc/<pid>/fdinfo/<n>: "lock:  1: FLOCK  ADVISORY  WRITE 1234 fe:01:5678 0 EOF" for a lock
// that was taken through this descriptor.
bool tells_of_lock(const std::string& fdinfo) {
  std::ifstream file(fdinfo);
  for (std::string line; std::getline(file, line);) {
    const bool locked = line.starts_with("lock:") && line.find(" WRITE ") != std::string::npos;
    if (locked && line.find(" FLOCK ") != std::string::npos) return true;
  }
  return false;
}

bool is_same_file(const std::string& one, const std::string& other) {
  struct stat a {};
  struct stat b {};
  return ::stat(one.c_str(), &a) == 0 && ::stat(other.c_str(), &b) == 0 && a.st_dev == b.st_dev &&
         a.st_ino == b.st_ino;
}

}  // namespace

NodeLock NodeLock::take(const std::string& path, int patience_ms) {
  using std::chrono::steady_clock;
  const auto deadline = steady_clock::now() + std::chrono::milliseconds(patience_ms);
  NodeLock lock;
  lock.file_ = open_lock(path);
  if (!lock.file_.valid()) {
    lock.status_ = failed_status("open lock", path, errno);
    return lock;
  }
  while (::flock(lock.file_.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK && errno != EINTR) {
      lock.status_ = failed_status("lock", path, errno);
      return lock;
    }
    if (steady_clock::now() >= deadline) {
      lock.status_ = {FileFault::silent,
                      fmt::format("{} was held by another process for {} ms", path, patience_ms)};
      return lock;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  return lock;
}

NodeLock::~NodeLock() {
  if (signed_ && held()) static_cast<void>(write_line(file_.get(), ""));
}

bool NodeLock::sign(const std::string& line) {
  signed_ = held() && write_line(file_.get(), line);
  return signed_;
}

bool NodeLock::leave(const std::string& line) {
  const bool written = sign(line);
  signed_ = false;
  return written;
}

std::string NodeLock::signature(const std::string& path) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC | O_NONBLOCK));
  std::array<char, line_size> text{};
  const ssize_t size = file.valid() ? ::read(file.get(), text.data(), text.size()) : -1;
  if (size <= 0) return {};
  const std::string all(text.data(), static_cast<std::size_t>(size));
  return all.substr(0, all.find('\n'));
}

// A descriptor of another name is not even looked at: its file system may be one that hangs.
bool NodeLock::is_held_by(std::int32_t pid, const std::string& path) {
  namespace fs = std::filesystem;
  const fs::path process = fs::path("/proc") / std::to_string(pid);
  std::error_code unreadable;
  fs::directory_iterator at(process / "fd", unreadable);
  for (; !unreadable && at != fs::directory_iterator(); at.increment(unreadable)) {
    std::error_code closed;
    const fs::path target = fs::read_symlink(at->path(), closed);
    if (closed || target.filename() != fs::path(path).filename()) continue;
    const fs::path fdinfo = process / "fdinfo" / at->path().filename();
    if (is_same_file(at->path(), path) && tells_of_lock(fdinfo)) return true;
  }
  return false;
}

}  // namespace xvm::agent
