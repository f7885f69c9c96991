// Hears when libvirt rewrites a file of a domain. It raises no event for a disk-only snapshot, but
// whatever changes a definition, a disk chain or snapshot metadata shows here at once. The
// steps of a switch-over are left out: a look at each of them would prolong the downtime.
//
//   LibvirtFiles files(list_directory);
//   for (const std::string& name : files.await(2s).domains) ...
#pragma once

#include "agent/system/files/atomic_file.hpp"
#include "model/vocabulary/observation.hpp"

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace xvm::agent {

struct FileNews {
  std::set<std::string> domains{};   // by name
  std::set<std::string> entries{};   // files of the caller's own directory
  std::set<std::string> firmware{};  // paths of TPM state and UEFI variables, written by anybody
  bool has_gaps = false;             // anything may have changed unheard
};

class LibvirtFiles {
 public:
  // `own_directory` is heard as well. `root` is put before libvirt's paths.
  explicit LibvirtFiles(std::string own_directory, std::string root = {});

  // False: the kernel has no inotify instance left.
  bool hears() const { return queue_.valid(); }

  // Returns at the first news.
  FileNews await(std::chrono::milliseconds patience);

 private:
  enum class Holds : std::uint8_t { entries, domains, directories, metadata, firmware };
  struct Directory {
    Holds holds = Holds::domains;
    std::string path{};
  };

  bool add(Holds holds, const std::string& path);
  bool add_missing();
  void add_firmware(const std::string& path, FileNews& news);
  void take(const Directory& directory, const std::string& name, std::uint32_t mask,
            FileNews& news);

  std::string own_directory_;
  std::string root_;
  Descriptor queue_;
  std::map<int, Directory> directories_;
};

// What libvirt's status file says of a domain. It is there while libvirtd is down, too.
struct ActiveDomain {
  std::string name{};
  std::string uuid{};
  Seen seen = Seen::unknown;     // executing, paused or incomplete
  bool was_booted_here = false;  // false also where that is not known
  bool has_firmware_state = false;
};
std::optional<ActiveDomain> read_active_domain(const std::string& name,
                                               const std::string& root = {});
std::set<std::string> names_of_active_domains(const std::string& root = {});

// Differs whenever one of those files has changed. Empty: libvirt runs no such domain here.
std::string state_of_libvirts_files(const std::string& name, const std::string& root = {});

// The same for any one file or directory. Empty: there is none.
std::string change_mark_of(const std::string& path);

}  // namespace xvm::agent
