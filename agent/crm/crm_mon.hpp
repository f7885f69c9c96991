// The one reader of Pacemaker's status. crm_mon's XML is a documented interface, while the
// libraries behind it change their names with each release. read_crm_status is pure; ask_crm_mon
// blocks until its bound.
//
//   if (const auto status = read_crm_status(ask_crm_mon(5'000).xml)) use(status->nodes);
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

inline constexpr const char* crm_mon_path = "/usr/sbin/crm_mon";

struct CrmMonAnswer {
  bool succeeded = false;
  bool no_cluster = false;  // Pacemaker is not installed, or does not run on this node
  std::string xml{};
  std::string note{};  // one line: why it failed
};

CrmMonAnswer ask_crm_mon(std::uint32_t bound_ms, const std::string& program = crm_mon_path);

struct CrmNode {
  std::string name{};
  // None: crm_mon does not say, which proves nothing.
  std::optional<bool> online{};
  std::optional<bool> unclean{};
  std::optional<bool> pending{};
  bool shutdown = false;
  bool standby = false;
  bool maintenance = false;
  bool can_be_hypervisor = true;  // false: it only votes, or is inside a guest or a bundle
};

struct CrmResource {
  std::string id{};  // the instances of a clone have the same
  std::string agent{};
  std::string role{};
  bool disabled = false;  // target-role=Stopped
  bool managed = true;
  bool maintenance = false;
  bool blocked = false;
  bool failed = false;
  bool deleted = false;               // listed only until it has stopped
  std::vector<std::string> nodes{};   // where it is active
  std::vector<std::string> groups{};  // and clones that it is in, the innermost first
};

// Why a node does not run a resource.
struct CrmHistory {
  std::string node{};
  std::string resource{};
  bool is_banned = false;         // it failed too often there
  bool is_not_installed = false;  // the probe found no agent or no hypervisor
};

struct CrmStatus {
  std::vector<CrmNode> nodes{};
  std::vector<CrmResource> resources{};
  std::vector<CrmHistory> history{};
};

// Also reads crm_simulate's XML. None: it is not XML.
std::optional<CrmStatus> read_crm_status(std::string_view xml);

}  // namespace xvm::agent
