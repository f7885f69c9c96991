// What a node has to say of its guests' storage. The watcher keeps it in the state directory for
// the monitors, and in the node's libvirt for other nodes: ADMIN may be on the storage that hangs.
// A node whose storage is well has no report.
#pragma once

#include "agent/hypervisor/hypervisor.hpp"
#include "model/records/record_text.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent {

struct StorageTrouble {
  std::string resource{};
  Reason reason = Reason::none;
  std::string path{};
  std::string text{};
  bool is_local = false;                   // another node has been reading it for a while
  std::vector<std::string> unfit_nodes{};  // as targets, for their side of a mirror
  bool awaits_evacuation = false;          // it will be local when the healthy guests have left
  friend bool operator==(const StorageTrouble&, const StorageTrouble&) = default;
};

struct StorageReport {
  std::vector<StorageTrouble> troubles{};  // the gravest first
  std::uint32_t epoch = 0;                 // of a start that waits: its claim
  friend bool operator==(const StorageReport&, const StorageReport&) = default;

  std::vector<StorageTrouble> of(const std::string& resource) const;
};

StorageReport read_storage_report(const std::string& state_base);
bool write_storage_report(const std::string& state_base, const StorageReport& report);

// With a resource: what its start waits for. Without: the watcher's report.
bool publish_storage_report(Hypervisor& own, const StorageReport& report,
                            const std::string& resource = {});
StorageReport ask_storage_report(Hypervisor& there, const std::string& resource = {});

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::StorageTrouble> {
  using T = agent::StorageTrouble;
  static constexpr std::tuple fields{Field{"resource"sv, &T::resource},
                                     Field{"reason"sv, &T::reason},
                                     Field{"path"sv, &T::path},
                                     Field{"text"sv, &T::text},
                                     Field{"local"sv, &T::is_local},
                                     Field{"unfit_nodes"sv, &T::unfit_nodes},
                                     LaterField{"awaits_evacuation"sv, &T::awaits_evacuation}};
};
template <>
struct xvm::json::Shape<xvm::agent::StorageReport> {
  using T = agent::StorageReport;
  static constexpr std::tuple fields{Field{"troubles"sv, &T::troubles},
                                     Field{"epoch"sv, &T::epoch}};
};
template <>
struct xvm::records::RecordKind<xvm::agent::StorageReport> {
  static constexpr Schema schema{"storage-report", 1, {}};
  static std::string fault_of(const agent::StorageReport&) { return {}; }
};
