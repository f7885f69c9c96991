// What LibvirtHypervisor finds in the way of a migration, and how it cancels a job that is.
// Implements part of libvirt_hypervisor.hpp.
#include "agent/hypervisor/definition_facts.hpp"
#include "agent/hypervisor/host_ties.hpp"
#include "agent/hypervisor/libvirt_hypervisor.hpp"

#include <pugixml.hpp>

namespace xvm::agent {
namespace {

// A driver that does not know a question has no such thing.
void note_unanswered(MigrationFacts& facts) {
  if (take_error().code != VIR_ERR_NO_SUPPORT) facts.is_partly_known = true;
}

void find_domain_job(virDomainPtr domain, MigrationFacts& facts) {
  if (is_being_backed_up(domain)) return facts.jobs.push_back({GuestJob::Kind::backup});
  int type = VIR_DOMAIN_JOB_NONE;
  virTypedParameterPtr stats = nullptr;
  int count = 0;
  if (virDomainGetJobStats(domain, &type, &stats, &count, 0) < 0) return note_unanswered(facts);
  int operation = VIR_DOMAIN_JOB_OPERATION_UNKNOWN;
  if (count > 0) virTypedParamsGetInt(stats, count, VIR_DOMAIN_JOB_OPERATION, &operation);
  virTypedParamsFree(stats, count);
  constexpr int snapshot_delete = 10;  // has a name since libvirt 9.0
  if (operation == VIR_DOMAIN_JOB_OPERATION_SNAPSHOT || operation == snapshot_delete)
    facts.jobs.push_back({GuestJob::Kind::snapshot});
  if (operation == VIR_DOMAIN_JOB_OPERATION_DUMP) facts.jobs.push_back({GuestJob::Kind::dump});
}

// Those of a backup are part of that.
void find_block_jobs(virDomainPtr domain, const char* xml, MigrationFacts& facts) {
  pugi::xml_document document;
  (void)document.load_string(xml);
  for (const pugi::xpath_node& target : document.select_nodes("/domain/devices/disk/target/@dev")) {
    const char* disk = target.attribute().value();
    virDomainBlockJobInfo job{};
    if (virDomainGetBlockJobInfo(domain, disk, &job, 0) < 0) return note_unanswered(facts);
    const auto add = [&](GuestJob::Kind kind) { facts.jobs.push_back({kind, disk}); };
    switch (job.type) {
      case VIR_DOMAIN_BLOCK_JOB_TYPE_PULL: add(GuestJob::Kind::block_pull); break;
      case VIR_DOMAIN_BLOCK_JOB_TYPE_COPY: add(GuestJob::Kind::block_copy); break;
      case VIR_DOMAIN_BLOCK_JOB_TYPE_COMMIT:
      case VIR_DOMAIN_BLOCK_JOB_TYPE_ACTIVE_COMMIT: add(GuestJob::Kind::block_commit); break;
      default: break;
    }
  }
}

// Of a peer's guest too it is this node that is looked at: shared storage is mounted alike on all.
std::optional<bool> is_shared_image(virConnectPtr node, const ImageSource& image) {
  if (!image.path.empty()) return is_on_shared_storage(image.path);
  const PoolHandle pool(virStoragePoolLookupByName(node, image.pool.c_str()));
  const VolumeHandle volume(pool ? virStorageVolLookupByName(pool.get(), image.volume.c_str())
                                 : nullptr);
  virStorageVolInfo info{};
  if (!volume || virStorageVolGetInfo(volume.get(), &info) < 0) return std::nullopt;
  if (info.type != VIR_STORAGE_VOL_FILE) return true;
  const CText path(virStorageVolGetPath(volume.get()));
  return path ? is_on_shared_storage(path.get()) : std::nullopt;
}

}  // namespace

MigrationFacts LibvirtHypervisor::migration_facts(const DomainKey& key) {
  MigrationFacts facts{observe(key).seen};
  if (!is_active(classify(facts.seen))) return facts;
  const Located located = locate(key);
  virDomainPtr domain = located.domain.get();
  const CText xml(domain != nullptr ? virDomainGetXMLDesc(domain, 0) : nullptr);
  if (!xml) return {};
  const DefinitionFacts definition = read_definition(xml.get()).value_or({});
  facts.memory_mib = definition.memory_kib / 1024;
  facts.copies_suspended = definition.is_xen_pv();
  const bool checks_storage = is_qemu(connection_->address().uri);
  facts.ties = read_host_ties(xml.get(), [&](const ImageSource& image) {
    if (!checks_storage) return false;
    const std::optional<bool> is_shared = is_shared_image(located.connection.get(), image);
    if (!is_shared) facts.is_partly_known = true;
    return is_shared == false;
  });
  if (connection_->address().is_xen()) return facts;
  find_domain_job(domain, facts);
  find_block_jobs(domain, xml.get(), facts);
  const auto any = [&facts](int count) {
    if (count < 0) note_unanswered(facts);
    return count > 0;
  };
  facts.has_snapshots = any(virDomainSnapshotNum(domain, 0));
  facts.has_checkpoints = any(virDomainListAllCheckpoints(domain, nullptr, 0));
  return facts;
}

Called LibvirtHypervisor::cancel_job(const DomainKey& key, const GuestJob& job) {
  return make(Change::abort_job, key, [&job](virDomainPtr domain) {
    if (job.disk.empty()) return virDomainAbortJob(domain);
    return virDomainBlockJobAbort(domain, job.disk.c_str(), VIR_DOMAIN_BLOCK_JOB_ABORT_ASYNC);
  });
}

}  // namespace xvm::agent
