// The metadata of a domain's snapshots and checkpoints. Nothing here reads or writes an image.
// Implements part of libvirt_hypervisor.hpp.
#include "agent/hypervisor/libvirt_hypervisor.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <map>
#include <utility>

namespace xvm::agent {
namespace {

// libvirt has each call twice.
struct SnapshotCalls {
  using Handle = std::unique_ptr<virDomainSnapshot, FreeWith<virDomainSnapshotFree>>;
  static constexpr bool is_checkpoint = false;
  static constexpr const char* noun = "snapshot";
  static constexpr auto name = virDomainSnapshotGetName;
  static int list(virDomainPtr domain, virDomainSnapshotPtr** all) {
    return virDomainListAllSnapshots(domain, all, VIR_DOMAIN_SNAPSHOT_LIST_TOPOLOGICAL);
  }
  static char* xml(virDomainSnapshotPtr one) {
    return virDomainSnapshotGetXMLDesc(one, VIR_DOMAIN_SNAPSHOT_XML_SECURE);
  }
  static int is_current(virDomainSnapshotPtr one) { return virDomainSnapshotIsCurrent(one, 0); }
  static Handle redefine(virDomainPtr domain, const Snapshot& one) {
    unsigned flags = VIR_DOMAIN_SNAPSHOT_CREATE_REDEFINE;
    if (one.is_current) flags |= VIR_DOMAIN_SNAPSHOT_CREATE_CURRENT;
    return Handle(virDomainSnapshotCreateXML(domain, one.xml.c_str(), flags));
  }
  static int forget(virDomainSnapshotPtr one) {
    if (virDomainSnapshotDelete(one, VIR_DOMAIN_SNAPSHOT_DELETE_METADATA_ONLY) == 0) return 0;
    // The test driver has nothing but metadata, and does not know the flag.
    return virGetLastErrorDomain() == VIR_FROM_TEST ? virDomainSnapshotDelete(one, 0) : -1;
  }
};

struct CheckpointCalls {
  using Handle = std::unique_ptr<virDomainCheckpoint, FreeWith<virDomainCheckpointFree>>;
  static constexpr bool is_checkpoint = true;
  static constexpr const char* noun = "checkpoint";
  static constexpr auto name = virDomainCheckpointGetName;
  static int list(virDomainPtr domain, virDomainCheckpointPtr** all) {
    return virDomainListAllCheckpoints(domain, all, VIR_DOMAIN_CHECKPOINT_LIST_TOPOLOGICAL);
  }
  static char* xml(virDomainCheckpointPtr one) {
    return virDomainCheckpointGetXMLDesc(one, VIR_DOMAIN_CHECKPOINT_XML_SECURE);
  }
  static int is_current(virDomainCheckpointPtr) { return 0; }  // libvirt takes the chain's end
  // Not validated, which needs a running guest: a backup checks the bitmaps that it uses.
  static Handle redefine(virDomainPtr domain, const Snapshot& one) {
    return Handle(virDomainCheckpointCreateXML(domain, one.xml.c_str(),
                                               VIR_DOMAIN_CHECKPOINT_CREATE_REDEFINE));
  }
  static int forget(virDomainCheckpointPtr one) {
    return virDomainCheckpointDelete(one, VIR_DOMAIN_CHECKPOINT_DELETE_METADATA_ONLY);
  }
};

// The metadata of one domain. Goes on after a failure where that helps, and keeps the first.
class SnapshotMetadata {
 public:
  SnapshotMetadata(virDomainPtr domain, const LibvirtConnection& link)
      : domain_(domain), link_(link) {}

  const Called& end() const { return end_; }
  bool is_cut_off() const { return end_.outcome == CallOutcome::unknown; }

  // By depth, then by name: libvirt's order among siblings is that of a hash table.
  template <class Calls>
  void read(std::vector<Snapshot>& all) {
    std::map<std::string, int> depths;
    std::map<std::pair<int, std::string>, Snapshot> sorted;
    for (const auto& one : list<Calls>()) {
      const std::string name = Calls::name(one.get());
      const CText xml(Calls::xml(one.get()));
      const int is_current = xml ? Calls::is_current(one.get()) : -1;
      if (is_current < 0) return fail<Calls>("read", name);
      pugi::xml_document document;
      (void)document.load_string(xml.get());
      const int depth = depths[document.first_child().child("parent").child_value("name")] + 1;
      depths[name] = depth;
      sorted[{depth, name}] = {Calls::is_checkpoint, name, xml.get(), is_current == 1};
    }
    for (auto& entry : sorted) all.push_back(std::move(entry.second));
  }

  template <class Calls>
  void redefine(const std::vector<Snapshot>& wanted) {
    const auto present = list<Calls>();
    const auto any = [&](auto is) { return std::any_of(present.begin(), present.end(), is); };
    // A snapshot that was taken here meanwhile stays the current one.
    const bool has_newer = any([&](const auto& p) {
      return std::none_of(wanted.begin(), wanted.end(), [&](const Snapshot& one) {
        return one.is_checkpoint == Calls::is_checkpoint && one.name == Calls::name(p.get());
      });
    });
    for (Snapshot one : wanted) {
      if (one.is_checkpoint != Calls::is_checkpoint) continue;
      if (any([&](const auto& p) { return one.name == Calls::name(p.get()); })) continue;
      if (!may_change<Calls>()) return;
      one.is_current = one.is_current && !has_newer;
      if (!Calls::redefine(domain_, one)) fail<Calls>("redefine", one.name);
    }
  }

  // Children first: libvirt rebases the images of a deleted snapshot's descendants, even when only
  // its metadata is to go.
  template <class Calls>
  void forget() {
    for (auto all = list<Calls>(); !all.empty(); all.pop_back()) {
      if (end_.outcome != CallOutcome::ok || !may_change<Calls>()) return;
      const std::string name = Calls::name(all.back().get());
      if (Calls::forget(all.back().get()) < 0) fail<Calls>("remove the metadata of", name);
    }
  }

 private:
  // Parents first. Takes no job, so it does not wait for one.
  template <class Calls>
  std::vector<typename Calls::Handle> list() {
    using Pointer = typename Calls::Handle::pointer;
    Pointer* found = nullptr;
    const int count = Calls::list(domain_, &found);
    const std::unique_ptr<Pointer, FreeWith<std::free>> array(found);
    if (count >= 0) return std::vector<typename Calls::Handle>(found, found + count);
    if (const LibvirtError error = take_error(); error.code != VIR_ERR_NO_SUPPORT)
      end_ = {CallOutcome::unknown, fmt::format("cannot list {}s: {}", Calls::noun, error.text())};
    return {};
  }

  // A change of snapshots would wait 30 s for a backup, and then fail. One of checkpoints does not.
  template <class Calls>
  bool may_change() {
    if (is_cut_off()) return false;
    const bool is_given_up = link_.is_withdrawn();
    if (!is_given_up && (Calls::is_checkpoint || !is_being_backed_up(domain_))) return true;
    end_ = {CallOutcome::refused, is_given_up
                                      ? "the call had already timed out"
                                      : "cannot change snapshots while a backup is running"};
    return false;
  }

  template <class Calls>
  void fail(const char* verb, const std::string& name) {
    const LibvirtError error = take_error();
    if (end_.outcome != CallOutcome::ok && !error.is_transport()) return;
    end_ = {error.is_transport() ? CallOutcome::unknown : CallOutcome::refused,
            fmt::format("cannot {} {} '{}': {}", verb, Calls::noun, name, error.text())};
  }

  virDomainPtr domain_;
  const LibvirtConnection& link_;
  Called end_{CallOutcome::ok, {}};
};

}  // namespace

bool is_being_backed_up(virDomainPtr domain) {
  const CText backup(virDomainBackupGetXMLDesc(domain, 0));
  virResetLastError();
  return backup != nullptr;
}

std::string LibvirtHypervisor::describe_backup(const DomainKey& key) {
  const Located located = locate(key);
  const CText backup(located.domain ? virDomainBackupGetXMLDesc(located.domain.get(), 0) : nullptr);
  virResetLastError();
  return backup ? backup.get() : "";
}

ListedSnapshots LibvirtHypervisor::list_snapshots(const DomainKey& key) {
  Located located = locate(key);
  if (!located.domain)
    return {failed_question(located.connection, located.error), {}, located.error.text()};
  SnapshotMetadata metadata(located.domain.get(), *connection_);
  std::vector<Snapshot> all;
  metadata.read<SnapshotCalls>(all);
  metadata.read<CheckpointCalls>(all);
  if (metadata.end().outcome == CallOutcome::ok) return {CallOutcome::ok, std::move(all)};
  if (metadata.is_cut_off()) located.connection.forget();
  return {CallOutcome::unknown, {}, metadata.end().detail};
}

Called LibvirtHypervisor::redefine_snapshots(const DomainKey& key,
                                             const std::vector<Snapshot>& wanted) {
  if (wanted.empty()) return {CallOutcome::ok, {}};
  Located located = locate(key);
  if (Called fit = before_call(located); fit.outcome != CallOutcome::ok) return fit;
  SnapshotMetadata metadata(located.domain.get(), *connection_);
  // In this order: libvirt 9.0 accepts no snapshot for a shut-off domain that has a checkpoint.
  metadata.redefine<SnapshotCalls>(wanted);
  metadata.redefine<CheckpointCalls>(wanted);
  if (metadata.is_cut_off()) located.connection.forget();
  return metadata.end();
}

Called LibvirtHypervisor::forget_snapshots(const DomainKey& key) {
  Located located = locate(key);
  if (!located.domain && located.error.says_no_domain()) return {CallOutcome::ok, {}};
  if (Called fit = before_call(located); fit.outcome != CallOutcome::ok) return fit;
  SnapshotMetadata metadata(located.domain.get(), *connection_);
  metadata.forget<SnapshotCalls>();
  metadata.forget<CheckpointCalls>();
  if (metadata.is_cut_off()) located.connection.forget();
  return metadata.end();
}

}  // namespace xvm::agent
