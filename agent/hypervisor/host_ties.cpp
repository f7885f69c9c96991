#include "agent/hypervisor/host_ties.hpp"

#include <mntent.h>
#include <sys/vfs.h>
#include <pugixml.hpp>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string_view>

namespace xvm::agent {
namespace {

struct TieRule {
  HostTie::Kind kind;
  const char* where;  // XPath from <domain>
  const char* name;   // XPath from there
};

// A USB device is plugged in anew at the target, and QEMU unplugs the transient half of a team.
constexpr TieRule tie_rules[] = {
    {HostTie::Kind::host_device, "devices/hostdev[@type!='usb'][not(teaming/@type='transient')]",
     "@type"},
    {HostTie::Kind::host_device,
     "devices/interface[@type='hostdev' or @type='vdpa'][not(teaming/@type='transient')]",
     "mac/@address"},
    {HostTie::Kind::nvme_disk, "devices/disk[@type='nvme'][not(readonly)]", "target/@dev"},
    {HostTie::Kind::transient_disk, "devices/disk[transient]", "target/@dev"},
    {HostTie::Kind::image_format,
     "devices/disk[(driver | .//format)/@type"
     "[.='vmdk' or .='vdi' or .='vpc' or .='vhdx' or .='qcow']]",
     "target/@dev"},
    {HostTie::Kind::shared_memory, "devices/shmem[not(@role='master')]", "@name"},
    {HostTie::Kind::host_directory, "devices/filesystem", "target/@dir"},
    {HostTie::Kind::invariant_tsc,
     "cpu[../@type!='xen'][not(../clock/timer[@name='tsc']/@frequency)]"
     "/feature[@name='invtsc'][@policy='require' or @policy='force']",
     "''"},
    {HostTie::Kind::accelerated_3d, "devices/video/model/acceleration[@accel3d='yes']", "''"},
    {HostTie::Kind::encrypted_memory, "launchSecurity", "''"},
};

bool lies_below(const std::string& path, std::string directory) {
  if (!directory.ends_with('/')) directory += '/';
  return (path + '/').starts_with(directory);
}

bool is_on_shared_fuse(const std::string& path) {
  FILE* mounts = ::setmntent("/proc/mounts", "re");
  if (mounts == nullptr) return false;
  std::string type;
  std::size_t longest = 0;
  mntent mount{};
  std::array<char, 4096> line{};
  while (::getmntent_r(mounts, &mount, line.data(), line.size()) != nullptr) {
    const std::string directory = mount.mnt_dir;
    // A later mount hides an earlier one at the same place.
    if (directory.size() < longest || !lies_below(path, directory)) continue;
    longest = directory.size();
    type = mount.mnt_type;
  }
  ::endmntent(mounts);
  return type == "fuse.glusterfs" || type == "fuse.quobyte";
}

// shared_filesystems = [ "/srv/images", ... ]
bool is_declared_shared(const std::string& path, const std::string& qemu_conf) {
  std::ifstream file(qemu_conf);
  std::string text;
  for (std::string line; std::getline(file, line);) text += line.substr(0, line.find('#'));
  const std::size_t begin = text.find("shared_filesystems");
  if (begin == std::string::npos) return false;
  std::replace(text.begin(), text.end(), '\'', '"');
  std::istringstream list(text.substr(begin, text.find(']', begin) - begin));
  for (std::string word; std::getline(list, word, '"');) {
    if (word.starts_with('/') && lies_below(path, word)) return true;
  }
  return false;
}

}  // namespace

std::vector<HostTie> read_host_ties(const std::string& xml,
                                    const std::function<bool(const ImageSource&)>& is_local) {
  pugi::xml_document document;
  (void)document.load_string(xml.c_str());
  const pugi::xml_node domain = document.child("domain");
  std::vector<HostTie> ties;
  for (const TieRule& rule : tie_rules) {
    for (const pugi::xpath_node& found : domain.select_nodes(rule.where))
      ties.push_back({rule.kind, pugi::xpath_query(rule.name).evaluate_string(found)});
  }
  for (const pugi::xpath_node& disk :
       domain.select_nodes("devices/disk[not(readonly)][source/@file or source/@volume]")) {
    const auto said = [&disk](const char* element, const char* name) {
      return disk.node().child(element).attribute(name).value();
    };
    if (is_local({said("source", "file"), said("source", "pool"), said("source", "volume")}))
      ties.push_back({HostTie::Kind::local_disk, said("target", "dev")});
  }
  return ties;
}

std::optional<bool> is_on_shared_storage(const std::string& path, const std::string& qemu_conf) {
  // NFS, OCFS2, GFS2, AFS, SMB, CIFS, Ceph, GPFS, ACFS, BeeGFS
  constexpr std::array<std::uint32_t, 10> shared{0x6969,     0x7461636f, 0x01161970, 0x6b414653,
                                                 0x517b,     0xff534d42, 0x00c36400, 0x47504653,
                                                 0x61636673, 0x19830326};
  std::error_code error;
  const std::string real = std::filesystem::canonical(path, error).string();
  struct statfs found {};
  if (error || ::statfs(real.c_str(), &found) != 0) return std::nullopt;
  const auto magic = static_cast<std::uint32_t>(found.f_type);
  return std::find(shared.begin(), shared.end(), magic) != shared.end() ||
         is_on_shared_fuse(real) || is_declared_shared(real, qemu_conf);
}

}  // namespace xvm::agent
