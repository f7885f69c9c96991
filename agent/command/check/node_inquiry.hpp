// The second round of `xvm check`, for one node: whether it has what each guest needs. Changes
// nothing, and blocks as long as the node's libvirt does. One thread at a time.
#pragma once

#include "agent/command/check/guest_inquiry.hpp"
#include "agent/guest/storage/disk_writers.hpp"
#include "agent/guest/storage/storage_report.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

struct NodeOverview {
  ObservedNode node{};
  std::vector<ProbedDomain> domains{};
  std::vector<RunningGuest> running{};
  std::vector<CheckFinding> findings{};
};

struct GuestSetting {
  std::string agent_program{};          // that each node must have; empty: not known
  std::string shared_directory{};       // where other guests have their disks
  std::vector<std::string> provided{};  // see provided_by_cluster()
};

class NodeInquiry {
 public:
  NodeInquiry(NodeAccess node, std::string migration_fault);  // see TlsFacts

  void take_answers(const std::vector<HostNeed>& needs, const std::vector<UnmetNeed>& answers);
  NodeOverview about_itself(const std::vector<InquiredGuest>& guests);
  std::vector<CheckFinding> about(const InquiredGuest& guest, const GuestSetting& setting);

 private:
  void add(const InquiredGuest& guest, Severity severity, std::string text, std::string cure = {});
  void review_needs(const InquiredGuest& guest, const GuestSetting& setting);
  void review_live_needs(const InquiredGuest& guest);
  void review_certificates_of_qemu(const InquiredGuest& guest);
  void review_agent(const InquiredGuest& guest, const GuestSetting& setting);
  void review_sharing(const InquiredGuest& guest, const GuestSetting& setting);
  void review_domains(const InquiredGuest& guest);
  void review_storage_health(const InquiredGuest& guest);

  NodeAccess node_;
  std::string migration_fault_;
  std::shared_ptr<Hypervisor> hypervisor_;
  ConnectionLease lease_;
  std::optional<NodeProbe> probe_;  // none: Xen's toolstack
  std::optional<StorageReport> storage_;
  std::map<std::string, Called> verdicts_;  // of libvirt, by InquiredGuest::make
  std::vector<CheckFinding> found_;
};

// Why the guest, which runs, could not migrate live; empty: it could. Nothing: not known.
std::optional<std::string> obstacle_to_migration(const InquiredGuest& guest);

}  // namespace xvm::agent
