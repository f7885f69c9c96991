#include "agent/cluster/rehearsal/stand_in_trial.hpp"

#include "agent/cluster/rehearsal/stand_in.hpp"
#include "agent/guest/driver/migration_order.hpp"
#include "agent/guest/store/definition_files.hpp"
#include "agent/hypervisor/libvirt_hypervisor.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/stand_in_name.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/process/background_call.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <set>
#include <span>
#include <thread>

namespace xvm::agent {
namespace {

using TrialClock = std::chrono::steady_clock;

constexpr std::chrono::seconds start_timeout{40};
constexpr std::chrono::seconds migration_timeout{30};
constexpr std::chrono::seconds longest_copy{6};
constexpr std::chrono::seconds removal_timeout{15};
constexpr std::time_t longest_life_s = 100;  // of an instance, by the timeouts above

void remove_instance(virDomainPtr domain) {
  if (domain == nullptr || !is_stand_in(virDomainGetName(domain))) return;
  // First: libvirt removes the TPM's state with a transient domain, or with a definition.
  if (virDomainIsActive(domain) == 1) virDomainDestroy(domain);
  if (virDomainIsPersistent(domain) == 1) virDomainUndefineFlags(domain, VIR_DOMAIN_UNDEFINE_NVRAM);
}

void remove_instance(const std::string& uri, const DomainKey& key) {
  (void)answer_within(removal_timeout, [uri, key] {
    const ConnectionLease there = LibvirtConnection({uri}).open().lease;
    if (!there) return false;
    remove_instance(DomainHandle(virDomainLookupByUUIDString(there.get(), key.uuid.c_str())).get());
    return true;
  });
}

// Each returns why it failed.
std::string start_instance(const std::string& uri, const StandIn& stand_in, const DomainKey& key) {
  const auto start = [=]() -> std::string {
    const LibvirtConnection::Opened own = LibvirtConnection({uri}).open();
    if (!own.lease) return own.error.message;
    const std::string xml =
        instance_of(stand_in, key.name, key.uuid, ::access(stand_in.nvram.c_str(), R_OK) == 0);
    // Defined, as a guest is when it migrates.
    const DomainHandle domain(virDomainDefineXML(own.lease.get(), xml.c_str()));
    if (domain && virDomainCreateWithFlags(domain.get(), VIR_DOMAIN_START_PAUSED) == 0) return {};
    return in_short(take_error().text());
  };
  return answer_within(start_timeout, start)
      .value_or(fmt::format("libvirt did not start it within {} s", start_timeout.count()));
}

std::string migrate_instance(const std::string& uri, const MigrationOrder& order,
                             const DomainKey& key, TrialClock::duration start_took) {
  const auto migrate = [=]() -> std::string {
    const auto began = TrialClock::now();
    const Called end = LibvirtHypervisor({uri}).migrate(key, order);
    if (end.outcome != CallOutcome::ok) return in_short(end.detail);
    // Its start tells how busy the node is.
    const auto took = std::chrono::round<std::chrono::seconds>(TrialClock::now() - began);
    if (took <= longest_copy + 4 * start_took) return {};
    return fmt::format(
        "its empty memory took {} s, so a guest's would not arrive in time; check "
        "the speed of the migration network",
        took.count());
  };
  return answer_within(migration_timeout, migrate)
      .value_or(fmt::format("its memory did not arrive within {} s; check the firewall for TCP "
                            "ports 49152 to 49215, and the MTU",
                            migration_timeout.count()));
}

void remove_files_of_former(const std::set<std::string>& present) {
  for (const char* directory : {"/var/log/libvirt/qemu", "/var/log/swtpm/libvirt/qemu",
                                "/var/lib/libvirt/qemu/nvram", "/var/lib/libvirt/qemu/varstore"}) {
    const OpenedFolder opened = open_followed_folder(directory);
    if (!opened.status) continue;
    for (const std::string& file : opened.folder.list().names) {
      const auto owns_it = [&file](const std::string& name) { return file.starts_with(name); };
      if (is_stand_in(file) && std::ranges::none_of(present, owns_it))
        (void)opened.folder.remove(file);
    }
  }
}

}  // namespace

DomainKey new_instance() {
  const std::string nonce = random_nonce();
  return {made_uuid(nonce),
          fmt::format("{}{}-{}", stand_in_prefix, std::time(nullptr), nonce.substr(0, 6))};
}

std::string without_name(std::string failure, const DomainKey& key) {
  for (std::size_t at = 0; (at = failure.find(key.name)) != std::string::npos;) {
    failure.replace(at, key.name.size(), "STAND-IN");
  }
  return failure;
}

std::vector<Trial> try_stand_in(const std::string& uri, const StandIn& stand_in) {
  const Config config = parse(stand_in.settings, "settings").config;
  std::vector<Trial> trials{{.type = TrialType::start, .subject = stand_in.kind}};
  for (std::size_t i = 0; i < std::max<std::size_t>(stand_in.targets.size(), 1); ++i) {
    const DomainKey key = new_instance();
    const auto began = TrialClock::now();
    trials.front().failure = without_name(start_instance(uri, stand_in, key), key);
    const auto took = TrialClock::now() - began;
    const bool runs = trials.front().failure.empty();
    if (runs && i < stand_in.targets.size()) {
      const std::string& target = stand_in.targets[i];
      const MigrationOrder order =
          migration_order(config, target, config.failover == FailoverType::migrate_live);
      trials.push_back({TrialType::migration, stand_in.kind, target,
                        without_name(migrate_instance(uri, order, key, took), key)});
      remove_instance(order.target_uri, key);
    }
    remove_instance(uri, key);
    if (!runs) break;
  }
  return trials;
}

bool sweep_stand_ins(const std::string& uri) {
  const ConnectionLease own = LibvirtConnection({uri}).open().lease;
  virDomainPtr* list = nullptr;
  const int count = own ? virConnectListAllDomains(own.get(), &list, 0) : -1;
  if (count < 0) return true;
  const std::unique_ptr<virDomainPtr, FreeWith<std::free>> owner(list);
  std::set<std::string> present;
  for (virDomainPtr one : std::span(list, static_cast<std::size_t>(count))) {
    const DomainHandle domain(one);
    const std::string name = virDomainGetName(one);
    if (!is_stand_in(name)) continue;
    present.insert(name);
    const std::time_t born = std::strtoll(name.c_str() + stand_in_prefix.size(), nullptr, 10);
    if (std::abs(std::time(nullptr) - born) > longest_life_s) remove_instance(one);
  }
  remove_files_of_former(present);
  return !present.empty();
}

}  // namespace xvm::agent
