// `xvm follow-cib`: the child process that holds LiveCib's connection to pacemaker-based. libcib
// is not thread-safe, waits without a timeout and aborts on errors, so it gets a process that can
// be killed. It is loaded at run time, because its name changes with Pacemaker's major version.
//
// Each byte on standard input asks for the current CIB. Standard output has these lines:
//
//   subscribed       from now on, changes are announced
//   status           only the status has changed
//   idle             ... and Pacemaker's last action has ended
//   configuration    anything may have changed
//   cib BYTES        followed by the whole CIB
//   current COUNT    answers so many requests: the last CIB was still current after they came
//   unsupported      there is no known libcib, or the environment selects a file or another host
//
// It exits at the first error, so no state outlasts a connection.
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace xvm::agent {

inline constexpr const char* follow_cib_command = "follow-cib";

// Returns the exit code.
int follow_cib();

// Of pacemaker-based's notification of a diff. False also if it is not understood.
bool changes_only_status(std::string_view notification);
bool changes_only_configuration(std::string_view notification);
// It has a digest, by which the result is checked, or only records actions. That excludes a join.
bool is_safe_to_apply(std::string_view notification);

// Follows Pacemaker's actions through such notifications. It only tells when to look: a missed one
// costs time.
class PendingActions {
 public:
  // Returns whether it has ended the last one, and that was not the first half of a migration.
  bool note(std::string_view notification);

 private:
  std::string transition_;
  std::set<std::string> keys_;
};

}  // namespace xvm::agent
