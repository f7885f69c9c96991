// The lease of a job (model/jobs/lease.hpp): the file `job` in the resource's directory on the
// source, and the files `job.*` beside it. Its modification time is that of its last renewal. Any
// thread.
#pragma once

#include "agent/guest/store/local_folder.hpp"
#include "model/jobs/lease.hpp"

#include <cstdint>
#include <string>

namespace xvm::agent {

class JobLease {
 public:
  explicit JobLease(LocalFolder folder) : folder_(std::move(folder)) {}

  // `target`: of a migration; empty for a shutdown. Returns why it failed. If the disk takes no
  // lease, the directory moves into memory, where only a new JobLease finds it.
  std::string begin(const std::string& target) const;
  void renew() const;  // unless it has been ended
  void end() const;

  jobs::LeaseRecord record() const;
  jobs::Lease kind() const { return record().in_force(); }
  std::string target() const;
  bool is_working() const;
  jobs::Copy copy(const std::string& self) const;

  // It outlasts the lease, so that the controller learns why that has ended.
  void note_target(jobs::TargetReport report) const;

  // The method tells that it waits for a backup or block job, and the service that it may cancel
  // that. Both end with the wait.
  void note_waiting(bool is_waiting) const;
  bool is_waiting() const;
  void allow_abort() const;
  bool may_abort() const;

  // Before an action of Pacemaker. `migrate_target`: empty unless that is a migrate_to.
  void await_and_end(const std::string& migrate_target, std::int64_t timeout_ms) const;

 private:
  std::string path() const;
  std::string write(const std::string& target) const;

  LocalFolder folder_;
};

}  // namespace xvm::agent
