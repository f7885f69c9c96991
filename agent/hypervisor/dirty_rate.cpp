// Also implements part of libvirt_hypervisor.hpp.
#include "agent/hypervisor/dirty_rate.hpp"

#include "agent/hypervisor/libvirt_hypervisor.hpp"

#include <pugixml.hpp>

#include <array>

namespace xvm::agent {

bool may_sample_memory(const std::string& xml) {
  // Less is copied in about that second.
  constexpr unsigned long long least_kib = 128ULL * 1024;
  pugi::xml_document document;
  (void)document.load_string(xml.c_str());
  const pugi::xml_node domain = document.child("domain");
  // Unlike a migration, it also reads what virtio-mem has unplugged. If that needs a huge page and
  // the host has none left, QEMU dies.
  return domain.child("memory").text().as_ullong() >= least_kib &&
         !domain.select_node("devices/memory[@model!='dimm']");
}

bool LibvirtHypervisor::begin_dirty_rate(const DomainKey& key) {
  const Located located = locate(key);
  virDomainPtr domain = located.domain.get();
  const CText xml(domain != nullptr ? virDomainGetXMLDesc(domain, 0) : nullptr);
  const bool has_begun =
      xml && may_sample_memory(xml.get()) && virDomainStartDirtyRateCalc(domain, 1, 0) == 0;
  virResetLastError();
  return has_begun;
}

std::optional<std::uint32_t> LibvirtHypervisor::dirty_rate(const DomainKey& key) {
  const Located located = locate(key);
  std::array<virDomainPtr, 2> domains{located.domain.get(), nullptr};
  virDomainStatsRecordPtr* records = nullptr;
  int status = VIR_DOMAIN_DIRTYRATE_UNSTARTED;
  long long mib_s = 0;
  if (located.domain && virDomainListGetStats(domains.data(), VIR_DOMAIN_STATS_DIRTYRATE, &records,
                                              VIR_CONNECT_GET_ALL_DOMAINS_STATS_NOWAIT) == 1) {
    const virDomainStatsRecord& stats = **records;
    virTypedParamsGetInt(stats.params, stats.nparams, "dirtyrate.calc_status", &status);
    virTypedParamsGetLLong(stats.params, stats.nparams, "dirtyrate.megabytes_per_second", &mib_s);
  }
  virDomainStatsRecordListFree(records);
  virResetLastError();
  if (status != VIR_DOMAIN_DIRTYRATE_MEASURED) return std::nullopt;
  return static_cast<std::uint32_t>(mib_s);
}

}  // namespace xvm::agent
