#include "agent/cluster/placement/node_memory.hpp"

#include "agent/cluster/placement/guest_memory.hpp"
#include "agent/cluster/rehearsal/host_limits.hpp"
#include "agent/guest/control/watch_list.hpp"
#include "agent/hypervisor/stand_in_name.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/system/config/config_file.hpp"

#include <filesystem>
#include <fstream>

namespace xvm::agent {
namespace {

std::int64_t kib_in_meminfo(const std::string& root, std::string_view name) {
  std::ifstream lines(root + "/proc/meminfo");
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(name)) return std::strtoll(line.substr(name.size()).c_str(), nullptr, 10);
  }
  return 0;
}

bool has_qemu_hook(const std::filesystem::path& hooks) {
  return std::ranges::count(names_in(hooks), "qemu") > 0 ||
         std::ranges::any_of(names_in(hooks / "qemu.d"),
                             [](const std::string& name) { return name != "drbd-hook"; });
}

}  // namespace

placement::NodeMemory read_host_memory(const std::string& root) {
  placement::NodeMemory memory{.total = kib_in_meminfo(root, "MemTotal:") / 1024};
  const std::filesystem::path pools = root + "/sys/kernel/mm/hugepages";
  const bool has_hook = has_qemu_hook(root + "/etc/libvirt/hooks");
  for (const std::string& name : names_in(pools)) {
    const std::int64_t kib = std::strtoll(name.substr(name.find('-') + 1).c_str(), nullptr, 10);
    const auto mib_in = [&](const char* file) {
      std::uint64_t pages = 0;
      std::ifstream(pools / name / file) >> pages;
      return static_cast<std::int64_t>(std::min<std::uint64_t>(pages, 1ULL << 40)) * kib / 1024;
    };
    const std::string pool = placement::huge_pages_prefix + std::to_string(kib);
    const std::int64_t present = mib_in("nr_hugepages");
    if (present > 0) memory.huge_pages[pool] = present;
    memory.total -= present;
    // A hook that makes the pages for each guest leaves none free.
    const std::int64_t more = has_hook && mib_in("free_hugepages") == 0
                                  ? placement::unlimited
                                  : mib_in("nr_overcommit_hugepages") - mib_in("surplus_hugepages");
    if (more > 0) memory.on_demand[pool] = more;
  }
  if (const auto bytes = machine_slice_limit(root + "/sys/fs/cgroup"))
    memory.limit = std::min(memory.limit, static_cast<std::int64_t>(*bytes / 1024 / 1024));
  return memory;
}

placement::Amounts memory_need_of(const std::string& definition, const std::string& root) {
  pugi::xml_document document;
  if (!document.load_string(definition.c_str())) return {};
  return memory_of_domain(document.child("domain"), kib_in_meminfo(root, "Hugepagesize:"));
}

std::vector<placement::DomainMemory> read_domain_memory(const std::string& state_folder,
                                                        const std::string& root) {
  std::vector<placement::DomainMemory> all;
  const std::filesystem::path active = root + "/run/libvirt/qemu";
  const std::filesystem::path defined = root + "/etc/libvirt/qemu";
  for (const std::string& file : names_in(active)) {
    pugi::xml_document status;
    if (!file.ends_with(".xml") || !status.load_file((active / file).c_str())) continue;
    const pugi::xml_node domain = status.child("domstatus").child("domain");
    if (is_stand_in(domain.child_value("name"))) continue;
    placement::Amounts needs = memory_need_of(pacemaker::to_raw_xml(domain), root);
    placement::Amounts booted_with = needs;
    for (const auto& [pool, amount] : memory_need_of(read_text_file(defined / file).text, root))
      needs[pool] = std::max(needs[pool], amount);
    const std::string uuid = domain.child_value("uuid");
    const WatchedGuest guest = WatchList(state_folder).find(uuid).value_or(WatchedGuest{});
    for (const auto& [pool, amount] : needs)
      all.push_back({uuid, domain.child_value("name"), guest.resource, pool, as_reported(amount),
                     as_reported(booted_with[pool])});
  }
  std::ranges::stable_sort(all, {}, &placement::DomainMemory::uuid);
  return all;
}

}  // namespace xvm::agent
