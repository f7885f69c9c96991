#include "agent/placement/node_memory.hpp"

#include "agent/config/config_file.hpp"
#include "agent/control/watch_list.hpp"
#include "agent/crm/cib_edit.hpp"
#include "agent/crm/cib_values.hpp"
#include "agent/crm/rules.hpp"
#include "agent/hypervisor/host_needs.hpp"
#include "agent/hypervisor/stand_in_name.hpp"
#include "agent/rehearsal/host_limits.hpp"
#include "agent/store/cluster_record.hpp"
#include "model/text/json_parse.hpp"

#include <filesystem>
#include <fstream>

namespace xvm::agent {
namespace {

// A pool of huge pages is a domain without a name.
struct MemoryReport {
  std::uint32_t total = 0;
  std::uint32_t limit = 0;
  std::vector<placement::DomainMemory> huge_pages{};
  std::vector<placement::DomainMemory> domains{};
};

}  // namespace
}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::placement::DomainMemory> {
  using T = placement::DomainMemory;
  static constexpr std::tuple fields{LaterField{"uuid"sv, &T::uuid},
                                     LaterField{"name"sv, &T::name},
                                     LaterField{"resource"sv, &T::resource},
                                     Field{"pool"sv, &T::pool},
                                     Field{"mib"sv, &T::amount},
                                     LaterField{"booted_with"sv, &T::booted_with}};
};
template <>
struct xvm::json::Shape<xvm::agent::MemoryReport> {
  using T = agent::MemoryReport;
  static constexpr std::tuple fields{Field{"total"sv, &T::total}, Field{"limit"sv, &T::limit},
                                     Field{"huge_pages"sv, &T::huge_pages},
                                     Field{"domains"sv, &T::domains}};
};

namespace xvm::agent {
namespace {

std::uint32_t as_reported(std::int64_t mib) {
  return static_cast<std::uint32_t>(std::clamp<std::int64_t>(mib, 0, placement::unlimited));
}

// What decides who makes way for whom.
void add_choices(const CibSnapshot& s, placement::MemoryFacts& facts) {
  const pugi::xml_node configuration = s.cib().child("configuration");
  facts.rules = pacemaker::read_rules(configuration);
  for (jobs::Resource r = 0; r < s.resources.size(); ++r) {
    if (s.resources[r].kind != jobs::ResourceKind::guest) continue;
    facts.priorities[s.id_of(r)] = s.resources[r].priority;
    if (!s.resources[r].is_managed) facts.unmanaged_guests.insert(s.id_of(r));
    const pacemaker::CibValues values(configuration, s.primitive(r));
    if (pacemaker::parse_score(values.meta("resource-stickiness")) > placement::partner_score)
      facts.sticky_guests.insert(s.id_of(r));
  }
  // In an opt-in cluster, a preference would also be a permission.
  const std::string symmetry = pacemaker::cluster_option(configuration, "symmetric-cluster");
  if (!symmetry.empty() && !pacemaker::is_true(symmetry)) return;
  for (const auto& [name, report] : facts.reports) {
    if (s.is_open(s.node_called(name))) facts.open_nodes.insert(name);
  }
}

std::int64_t kib_in_meminfo(const std::string& root, std::string_view name) {
  std::ifstream lines(root + "/proc/meminfo");
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(name)) return std::strtoll(line.substr(name.size()).c_str(), nullptr, 10);
  }
  return 0;
}

}  // namespace

placement::NodeMemory read_host_memory(const std::string& root) {
  placement::NodeMemory memory{.total = kib_in_meminfo(root, "MemTotal:") / 1024};
  const std::filesystem::path pools = root + "/sys/kernel/mm/hugepages";
  for (const std::string& name : names_in(pools)) {
    const std::int64_t kib = std::strtoll(name.substr(name.find('-') + 1).c_str(), nullptr, 10);
    std::int64_t pages = 0;
    if (!(std::ifstream(pools / name / "nr_hugepages") >> pages) || pages == 0) continue;
    memory.huge_pages[placement::huge_pages_prefix + std::to_string(kib)] = pages * kib / 1024;
    memory.total -= pages * kib / 1024;
  }
  if (const auto bytes = machine_slice_limit(root + "/sys/fs/cgroup"))
    memory.limit = std::min(memory.limit, static_cast<std::int64_t>(*bytes / 1024 / 1024));
  return memory;
}

placement::Amounts memory_need_of(const std::string& definition, const std::string& root) {
  // A guest can take back what its balloon holds, and one without that driver never gives it up.
  pugi::xml_document document;
  (void)document.load_string(definition.c_str());
  document.child("domain").remove_child("currentMemory");
  const auto facts = read_definition(pacemaker::to_raw_xml(document));
  if (!facts || facts->memory_kib == 0) return {};
  std::string pool = placement::memory_name;
  for (const HostNeed& need : needs_of(definition)) {
    if (need.kind != HostNeed::Kind::huge_pages || need.weight != HostNeed::Weight::required)
      continue;
    pool = placement::huge_pages_prefix +
           (need.name.empty() ? std::to_string(kib_in_meminfo(root, "Hugepagesize:")) : need.name);
  }
  return {{pool, static_cast<std::int64_t>((facts->memory_kib + 1023) / 1024)}};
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

PrivateAttribute memory_attribute(const CrmClient& crm) {
  return PrivateAttribute("ha-xvm-memory",
                          crm.directory / std::filesystem::path(attrd_updater).filename());
}

std::string to_attribute(const placement::NodeMemory& memory) {
  MemoryReport report{as_reported(memory.total), as_reported(memory.limit), {}, memory.domains};
  for (const auto& [pool, amount] : memory.huge_pages)
    report.huge_pages.push_back({.pool = pool, .amount = as_reported(amount)});
  return in_one_line(json::dump(report));
}

placement::MemoryFacts memory_facts(const CibSnapshot& s, const std::vector<NodeValue>& reports) {
  placement::MemoryFacts facts{.places = s.schedule().status.places()};
  // A guest that has just arrived is on no watch list yet.
  std::map<std::string, std::string> by_domain;
  for (const auto& [resource, guest] : s.guests()) {
    if (guest.values.contains("domain")) by_domain[guest.values.at("domain")] = resource;
  }
  for (const NodeValue& one : reports) {
    auto report = json::parse<MemoryReport>(one.value);
    if (!report || report->total == 0) continue;
    placement::NodeMemory& node = facts.reports[one.node];
    node = {report->total, report->limit, {}, std::move(report->domains)};
    for (const auto& pool : report->huge_pages) node.huge_pages[pool.pool] = pool.amount;
    for (placement::DomainMemory& domain : node.domains) {
      if (!s.guests().contains(domain.resource)) domain.resource = by_domain[domain.uuid];
      if (domain.resource.empty()) domain.resource = by_domain[domain.name];
    }
  }
  add_choices(s, facts);
  return facts;
}

}  // namespace xvm::agent
