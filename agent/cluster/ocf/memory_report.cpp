#include "agent/cluster/ocf/memory_report.hpp"

#include "agent/guest/store/cluster_record.hpp"
#include "model/text/json_parse.hpp"

#include <algorithm>

namespace xvm::agent {
namespace {

// A pool of huge pages is a domain without a name.
struct MemoryReport {
  std::uint32_t total = 0;
  std::uint32_t limit = 0;
  std::vector<placement::DomainMemory> huge_pages{};
  std::vector<placement::DomainMemory> domains{};
  std::vector<placement::DomainMemory> on_demand{};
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
                                     Field{"domains"sv, &T::domains},
                                     LaterField{"on_demand"sv, &T::on_demand}};
};

namespace xvm::agent {

std::uint32_t as_reported(std::int64_t mib) {
  return static_cast<std::uint32_t>(std::clamp<std::int64_t>(mib, 0, placement::unlimited));
}

PrivateAttribute memory_attribute(const CrmClient& crm) {
  return PrivateAttribute("ha-xvm-memory",
                          crm.directory / std::filesystem::path(attrd_updater).filename());
}

std::string to_attribute(const placement::NodeMemory& memory) {
  MemoryReport report{as_reported(memory.total), as_reported(memory.limit), {}, memory.domains};
  for (const auto& [pool, amount] : memory.huge_pages)
    report.huge_pages.push_back({.pool = pool, .amount = as_reported(amount)});
  for (const auto& [pool, amount] : memory.on_demand)
    report.on_demand.push_back({.pool = pool, .amount = as_reported(amount)});
  return in_one_line(json::dump(report));
}

std::map<std::string, placement::NodeMemory> read_memory_reports(
    const std::vector<NodeValue>& values) {
  std::map<std::string, placement::NodeMemory> all;
  for (const NodeValue& one : values) {
    auto report = json::parse<MemoryReport>(one.value);
    if (!report || report->total == 0) continue;
    placement::NodeMemory& node = all[one.node];
    node = {report->total, report->limit, {}, std::move(report->domains)};
    for (const auto& pool : report->huge_pages) node.huge_pages[pool.pool] = pool.amount;
    for (const auto& pool : report->on_demand) node.on_demand[pool.pool] = pool.amount;
  }
  return all;
}

}  // namespace xvm::agent
