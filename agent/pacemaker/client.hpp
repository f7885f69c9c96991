// The client of Pacemaker: nothing outside this directory runs its tools. Any thread; each call
// blocks until its bound.
//
//   const CrmClient crm;
//   if (const auto status = crm.status()) ...
//   crm.refresh("web").succeeded()
#pragma once

#include "agent/pacemaker/cibadmin.hpp"
#include "agent/pacemaker/crm_mon.hpp"
#include "agent/pacemaker/schedule.hpp"
#include "model/storage/lock_release.hpp"

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

inline constexpr const char* attrd_updater = "/usr/sbin/attrd_updater";

enum class AttributeKind : std::uint8_t { parameter, utilization };

struct Fencing {
  std::string target{};
  std::string executioner{};  // empty: an administrator has confirmed it
  std::int64_t completed_s = 0;
  friend bool operator==(const Fencing&, const Fencing&) = default;
};

// The successful ones in the XML of stonith_admin --history, run with TZ=UTC.
std::vector<Fencing> read_fence_history(const std::string& xml);

// All attempts there to switch a node off. Nothing: that is no such list.
std::optional<std::vector<storage::FencingAttempt>> read_fencing_attempts(const std::string& xml);

// The nodes there that no device has fenced since an attempt failed.
std::vector<std::string> read_failed_fencings(const std::string& xml);

// Of the CIB's node_state elements. Nothing, unless each node has joined and is not leaving.
std::optional<CrmStatus> read_full_membership(const std::string& xml);

class ScheduleCache;

struct CrmClient {
  std::string directory = "/usr/sbin";  // of the tools
  std::uint32_t bound_ms = 60'000;
  std::shared_ptr<LiveCib> live{};
  std::shared_ptr<ScheduleCache> schedules{};

  CrmClient within(std::int64_t ms) const {
    return {directory, static_cast<std::uint32_t>(ms), live, schedules};
  }
  // It and its copies read the CIB by one subscription (live_cib.hpp), and share the scheduler's
  // answers (schedule_cache.hpp). Only in the program xvm.
  CrmClient with_live_cib() const;
  bool is_installed() const;
  // Why one of the tools that the agent needs does not run; empty: all do.
  std::string try_tools() const;

  Cibadmin cib() const;
  CrmMonAnswer ask_status() const;
  // The status may then have only the nodes, which is much cheaper while all are members.
  CrmMonAnswer ask_members() const;
  std::optional<CrmStatus> status() const;  // none: no cluster answers
  std::optional<CrmStatus> status_with_all_fail_counts() const;
  // Differs after what makes Pacemaker plan anew: a change of the configuration, the members or a
  // node attribute, or a failure. It has the ids of all is-managed attributes. Empty: no answer.
  std::string circumstances() const;
  CommandRun ask_node_name() const;  // as the cluster calls this node

  // The cluster as it is now, and what it is about to do.
  Schedule read(ScheduleDetail detail = ScheduleDetail::actions) const;
  // What the scheduler makes of that CIB. The cluster is not asked.
  Schedule schedule(const std::string& cib, ScheduleDetail detail = ScheduleDetail::actions) const;
  // ... once the actions of that schedule have all succeeded.
  Schedule schedule_after(const std::string& cib) const;

  // Puts `next` in the place of `present`, unless the configuration has changed since that was
  // read. Returns why it was not done, or may not have been. For cib_change.hpp alone.
  std::string commit(const std::string& present, const std::string& next) const;

  // Until the cluster has nothing to do. False: it still has.
  bool await_idle() const;

  // Pacemaker forgets the resource's history, and probes it anew.
  CommandRun refresh(const std::string& resource) const;
  CommandRun refresh_on(const std::string& resource, const std::string& node) const;
  // The same, if the resource has failed there.
  CommandRun clean_up(const std::string& resource, const std::string& node) const;
  // Only the fail count: without its records of a migration Pacemaker would restart a guest.
  CommandRun clear_fail_count(const std::string& resource, const std::string& node) const;
  // That of crm_standby --lifetime reboot.
  CommandRun clear_transient_standby(const std::string& node) const;

  std::vector<Fencing> fence_history() const;
  std::optional<std::vector<storage::FencingAttempt>> fencing_attempts() const;
  std::vector<std::string> failed_fencings() const;
  // Those that this node could use against that one; without a name, all that it has.
  std::vector<std::string> fence_devices(const std::string& node) const;
  CommandRun monitor_fence_device(const std::string& device) const;
  // The agent's validate-all, on this node. Returns what is wrong.
  std::string validate(const std::string& resource) const;

  // None: it is not set, or nobody answers.
  std::optional<std::string> get(const std::string& resource, AttributeKind kind,
                                 const std::string& name) const;
  // An empty value deletes it.
  CommandRun set(const std::string& resource, AttributeKind kind, const std::string& name,
                 const std::string& value) const;
};

// `program`: attrd_updater, or what stands in for it.
CommandRun run_attrd_updater(const std::string& program, std::vector<std::string> words,
                             std::uint32_t bound_ms, std::vector<std::string> environment);

}  // namespace xvm::agent
