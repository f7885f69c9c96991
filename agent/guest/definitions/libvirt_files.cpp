#include "agent/guest/definitions/libvirt_files.hpp"

#include "agent/guest/definitions/firmware_file.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/inotify.h>
#include <sys/stat.h>

#include <array>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <pugixml.hpp>
#include <sstream>

namespace xvm::agent {
namespace {

constexpr std::array running_domains{"/run/libvirt/qemu", "/run/libvirt/libxl"};
constexpr std::array defined_domains{"/etc/libvirt/qemu", "/etc/libvirt/libxl"};
constexpr std::array metadata_of_domains{"/var/lib/libvirt/qemu/snapshot",
                                         "/var/lib/libvirt/qemu/checkpoint"};
constexpr std::array firmware_of_domains{"/var/lib/libvirt/swtpm", "/var/lib/libvirt/qemu/nvram",
                                         "/var/lib/libvirt/qemu/varstore"};

// libvirt rewrites the status when that pause ends. If it words the status differently, the news
// only comes sooner.
bool is_paused_for_migration(const std::string& status_file) {
  std::ifstream status(status_file);
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with("<dom"))
      return line.starts_with("<domstatus state='paused' reason='migration'");
  }
  return false;
}

bool was_booted(int emulator, const std::string& root) {
  std::ifstream words(fmt::format("{}/proc/{}/cmdline", root, emulator));
  bool has_words = false;
  for (std::string word; std::getline(words, word, '\0'); has_words = true) {
    if (word == "-incoming") return false;
  }
  return has_words;
}

Seen seen_in(pugi::xml_node status) {
  const std::string_view reason = status.attribute("reason").value();
  if (std::string_view(status.attribute("state").value()) == "running") return Seen::executing;
  const bool is_half =
      reason == "migration" || reason == "starting up" || reason.starts_with("post-copy");
  return is_half ? Seen::incomplete : Seen::paused;
}

}  // namespace

std::optional<ActiveDomain> read_active_domain(const std::string& name, const std::string& root) {
  for (const char* directory : running_domains) {
    pugi::xml_document file;
    if (!file.load_file(fmt::format("{}{}/{}.xml", root, directory, name).c_str())) continue;
    const pugi::xml_node status = file.child("domstatus");
    const pugi::xml_node domain = status.child("domain");
    if (!domain) continue;
    std::ostringstream definition;
    domain.print(definition);
    const bool is_xen = std::string_view(domain.attribute("type").value()) == "xen";
    return ActiveDomain{name, domain.child_value("uuid"), seen_in(status),
                        !is_xen && was_booted(status.attribute("pid").as_int(), root),
                        !firmware_files(definition.str()).empty()};
  }
  return std::nullopt;
}

std::set<std::string> names_of_active_domains(const std::string& root) {
  std::set<std::string> names;
  for (const char* directory : running_domains) {
    std::error_code missing;
    for (std::filesystem::directory_iterator at(root + directory, missing), end;
         !missing && at != end; at.increment(missing)) {
      if (at->path().extension() == ".xml") names.insert(at->path().stem());
    }
  }
  return names;
}

std::string state_of_libvirts_files(const std::string& name, const std::string& root) {
  std::string state;
  const auto add = [&](const auto& directories, const char* suffix) {
    for (const char* directory : directories) {
      struct stat st {};
      if (::stat(fmt::format("{}{}/{}{}", root, directory, name, suffix).c_str(), &st) != 0)
        continue;
      state += fmt::format("{}.{}.{},", st.st_ino, st.st_ctim.tv_sec, st.st_ctim.tv_nsec);
    }
  };
  add(running_domains, ".xml");
  if (state.empty()) return state;
  add(defined_domains, ".xml");
  add(metadata_of_domains, "");
  return state;
}

// A second write within the same tick of the clock leaves the time as it is.
std::string change_mark_of(const std::string& path) {
  struct stat found {};
  if (::stat(path.c_str(), &found) != 0) return {};
  return fmt::format("{}.{}.{}.{},", found.st_ino, found.st_mtim.tv_sec, found.st_mtim.tv_nsec,
                     std::time(nullptr) > found.st_mtim.tv_sec + 1);
}

LibvirtFiles::LibvirtFiles(std::string own_directory, std::string root)
    : own_directory_(std::move(own_directory)),
      root_(std::move(root)),
      queue_(::inotify_init1(IN_CLOEXEC | IN_NONBLOCK)) {}

// True: it was not heard before.
bool LibvirtFiles::add(Holds holds, const std::string& path) {
  // libvirt writes NAME.xml.new and renames it.
  const std::uint32_t events = holds == Holds::directories ? IN_CREATE : IN_MOVED_TO | IN_DELETE;
  const int number = ::inotify_add_watch(queue_.get(), path.c_str(), events | IN_ONLYDIR);
  if (number < 0 || !directories_.emplace(number, Directory{holds, path}).second) return false;
  std::error_code unreadable;
  for (std::filesystem::directory_iterator at(path, unreadable), end;
       holds == Holds::directories && !unreadable && at != end; at.increment(unreadable)) {
    add(Holds::metadata, at->path());
  }
  return true;
}

// A restore may bring whole directories, and fill them before they are heard.
void LibvirtFiles::add_firmware(const std::string& path, FileNews& news) {
  const int number = ::inotify_add_watch(queue_.get(), path.c_str(),
                                         IN_CREATE | IN_CLOSE_WRITE | IN_MOVED_TO | IN_ONLYDIR);
  if (number < 0) return;
  Directory& directory = directories_[number];
  if (std::exchange(directory, {Holds::firmware, path}).path == path) return;
  std::error_code unreadable;
  for (std::filesystem::directory_iterator at(path, unreadable), end; !unreadable && at != end;
       at.increment(unreadable)) {
    std::error_code gone;
    if (at->is_directory(gone) && !at->is_symlink(gone)) {
      add_firmware(at->path(), news);
    } else {
      news.firmware.insert(at->path().string().substr(root_.size()));
    }
  }
}

// libvirt makes its directories when it starts.
bool LibvirtFiles::add_missing() {
  bool has_added = add(Holds::entries, own_directory_);
  const auto add_all = [&](Holds holds, const auto& paths) {
    for (const char* path : paths) has_added = add(holds, root_ + path) || has_added;
  };
  add_all(Holds::domains, running_domains);
  add_all(Holds::domains, defined_domains);
  add_all(Holds::directories, metadata_of_domains);
  return has_added;
}

void LibvirtFiles::take(const Directory& directory, const std::string& name, std::uint32_t mask,
                        FileNews& news) {
  constexpr std::string_view suffix = ".xml";
  switch (directory.holds) {
    case Holds::entries: news.entries.insert(name); break;
    case Holds::domains:
      if (name.ends_with(suffix) && !is_paused_for_migration(directory.path + "/" + name))
        news.domains.insert(name.substr(0, name.size() - suffix.size()));
      break;
    case Holds::directories:
      add(Holds::metadata, directory.path + "/" + name);
      news.domains.insert(name);
      break;
    case Holds::metadata:
      news.domains.insert(std::filesystem::path(directory.path).filename());
      break;
    case Holds::firmware:
      if ((mask & IN_ISDIR) != 0) {
        add_firmware(directory.path + "/" + name, news);
      } else if ((mask & IN_CREATE) == 0) {
        news.firmware.insert(directory.path.substr(root_.size()) + "/" + name);
      }
      break;
  }
}

FileNews LibvirtFiles::await(std::chrono::milliseconds patience) {
  FileNews news{.has_gaps = add_missing()};
  for (const char* path : firmware_of_domains) add_firmware(root_ + path, news);
  pollfd wanted{queue_.get(), POLLIN, 0};
  (void)::poll(&wanted, 1,
               news.has_gaps || !news.firmware.empty() ? 0 : static_cast<int>(patience.count()));
  std::array<char, 16'384> bytes{};
  const ssize_t size = ::read(queue_.get(), bytes.data(), bytes.size());
  for (std::size_t at = 0; static_cast<ssize_t>(at) < size;) {
    inotify_event event{};
    std::memcpy(&event, &bytes[at], sizeof event);
    at += sizeof event;
    const auto directory = directories_.find(event.wd);
    news.has_gaps = news.has_gaps || (event.mask & IN_Q_OVERFLOW) != 0;
    if (directory != directories_.end() && event.len > 0)
      take(directory->second, &bytes[at], event.mask, news);
    if ((event.mask & IN_Q_OVERFLOW) != 0)
      std::erase_if(directories_,
                    [](const auto& one) { return one.second.holds == Holds::firmware; });
    if ((event.mask & IN_IGNORED) != 0) directories_.erase(event.wd);
    at += event.len;
  }
  return news;
}

}  // namespace xvm::agent
