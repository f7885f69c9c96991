#include "agent/cluster/rehearsal/lock_trial.hpp"

#include "agent/cluster/rehearsal/stand_in_trial.hpp"
#include "agent/cluster/rehearsal/storage_markers.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/pacemaker/cib_edit.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <pugixml.hpp>

#include <optional>

namespace xvm::agent {
namespace {

class LockHolder {
 public:
  LockHolder(const std::string& uri, const TriedDisk& like, const std::string& path) {
    pugi::xml_document document;
    (void)document.load_string(like.xml.c_str());
    const pugi::xml_node domain = document.child("domain");
    const DomainKey key = new_instance();
    domain.child("name").text() = key.name.c_str();
    domain.child("devices").remove_child("disk");
    pugi::xml_node disk = domain.child("devices").append_child("disk");
    disk.append_child("source").append_attribute("file") = path.c_str();
    pacemaker::with_attributes(disk.append_child("target"), {{"dev", "vda"}, {"bus", "virtio"}});
    LibvirtConnection::Opened opened = LibvirtConnection({uri}).open();
    node_ = std::move(opened.lease);
    failure = opened.error.message;
    if (!node_) return;
    domain_.reset(virDomainCreateXML(node_.get(), pacemaker::to_raw_xml(domain).c_str(),
                                     VIR_DOMAIN_START_AUTODESTROY));
    if (!domain_) failure = without_name(in_short(take_error().text()), key);
  }
  LockHolder(const LockHolder&) = delete;
  LockHolder& operator=(const LockHolder&) = delete;
  ~LockHolder() {
    if (domain_) (void)virDomainDestroy(domain_.get());
  }

  std::string failure;  // empty: it runs

 private:
  ConnectionLease node_;
  DomainHandle domain_;
};

// Where libvirt may not change owners, QEMU still has to open it. It holds nothing.
bool make_scratch_disk(const std::string& path) {
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_NOFOLLOW | O_CLOEXEC));
  return file.valid() && ::ftruncate(file.get(), 4'096) == 0 && ::fchmod(file.get(), 0666) == 0;
}

}  // namespace

std::map<std::string, std::vector<Trial>> try_locks(const std::map<std::string, std::string>& uris,
                                                    const TriedDisk& like,
                                                    const StorageMarker& scratch) {
  const std::string directory = directory_of_disk(scratch.disk);
  const std::string path = directory + "/" + scratch.name;
  std::map<std::string, std::vector<Trial>> trials;
  if (!make_scratch_disk(path)) return trials;
  std::vector<std::string> working;
  for (const auto& [node, uri] : uris) {
    const LockHolder alone(uri, like, path);
    trials[node].push_back(
        {TrialType::storage, std::string(first_lock) + directory, "", alone.failure});
    if (alone.failure.empty()) working.push_back(node);
  }
  std::optional<LockHolder> first;
  if (working.size() > 1) first.emplace(uris.at(working.front()), like, path);
  for (const auto& [node, uri] : uris) {
    Trial& second = trials[node].emplace_back(
        Trial{TrialType::storage, std::string(second_lock) + directory, not_tried});
    if (!first || !first->failure.empty() || node == working.front() ||
        std::ranges::count(working, node) == 0)
      continue;
    second.target = working.front();
    if (LockHolder(uri, like, path).failure.empty()) second.failure = "it has started";
  }
  return trials;
}

}  // namespace xvm::agent
