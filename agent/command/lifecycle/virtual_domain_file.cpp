#include "agent/command/lifecycle/virtual_domain_file.hpp"

#include "agent/guest/definitions/disk_images.hpp"
#include "agent/guest/definitions/domain_file.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace xvm::agent {
namespace {

std::string fault_on_peer(const std::string& node, const std::string& uri, const std::string& probe,
                          bool is_chosen) {
  const LibvirtConnection::Opened opened = LibvirtConnection({uri}).open();
  if (!opened.lease) return fmt::format("cannot reach {}: {}", node, opened.error.message);
  const There there = file_there(opened.lease.get(), probe, false);
  if (there == There::yes || (there == There::cannot_tell && is_chosen)) return {};
  return fmt::format("{} is not shared with {}",
                     std::filesystem::path(probe).parent_path().string(), node);
}

}  // namespace

std::vector<std::string> config_candidates(const std::string& resource,
                                           const std::string& domain_file,
                                           const std::string& definition) {
  std::vector<std::string> paths;
  if (!domain_file.empty() && guest_of_libvirts_file(domain_file).empty()) {
    paths.push_back(domain_file);
  }
  for (const WritableDisk& disk : disks_written_by(definition)) {
    if (disk.image.path.empty() || disk.image.path.starts_with("/dev/")) continue;
    std::string path = std::filesystem::path(disk.image.path).replace_filename(resource + ".xml");
    if (std::ranges::count(paths, path) == 0) paths.push_back(std::move(path));
  }
  return paths;
}

std::string fault_of_config(const std::string& path, const DomainKey& key,
                            const std::map<std::string, std::string>& peers, bool is_chosen) {
  if (path.find_first_of(" \t\n*?[") != std::string::npos) {
    return fmt::format("VirtualDomain cannot handle the path '{}'", path);
  }
  if (const TextFile file = read_text_file(path); !file.missing) {
    const DefinitionFacts facts = read_any_definition(file.text).value_or({});
    if (facts.uuid.empty() ? facts.name != key.name : facts.uuid != key.uuid) {
      return path + " exists and does not define this guest";
    }
  }
  const OpenedFolder opened = open_followed_folder(std::filesystem::path(path).parent_path());
  if (!opened.status) return opened.status.text;
  const std::string probe = ".xvm-release-" + random_nonce();
  std::string fault = opened.folder.replace(probe, "").text;
  for (const auto& [node, uri] : peers) {
    if (fault.empty())
      fault = fault_on_peer(node, uri, opened.folder.path() + "/" + probe, is_chosen);
  }
  (void)opened.folder.remove(probe);
  return fault;
}

std::string write_config(const std::string& path, const std::string& definition) {
  const TextFile before = read_text_file(path);
  if (before.text == definition) return {};
  const OpenedFolder opened = open_followed_folder(std::filesystem::path(path).parent_path());
  const std::string name = std::filesystem::path(path).filename();
  FileStatus status = opened.status;
  if (status && !before.missing)
    status = opened.folder.replace(name + ".before-release", before.text);
  return status ? opened.folder.replace(name, definition).text : status.text;
}

}  // namespace xvm::agent
