// Ends the copy of a guest that is migrating, from any node. Every call is bounded.
#pragma once

#include "agent/guest/control/resource_setup.hpp"
#include "agent/system/process/command_run.hpp"
#include "agent/system/process/deadline.hpp"
#include "model/jobs/local_guest.hpp"

#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

// One move, from the moment that it was looked for.
class MoveUnderWay {
 public:
  MoveUnderWay(const Prepared& p, Deadline end) : p_(p), end_(end) {}

  const std::string& name() const { return p_.resource->name; }
  std::string node(NodeId n) const { return p_.resource->node_name(n); }

  std::optional<Claim> newest_claim() const;
  // A copy that waits has no job yet: it is left a request, and aborted until its method settled.
  // What libvirt said last, where that did not come in time.
  std::string abort(const Claim& moving) const;
  // Empty: the guest has stayed.
  std::string too_late(const Claim& moving) const;

  // For the time that is left.
  CommandRun run(const std::string& program, std::vector<std::string> words) const;
  // The stop that runs the copy reads it once the copy has failed.
  std::string write_hint(const Claim& moving) const;
  void remove_hint() const;

 private:
  const Prepared& p_;
  Deadline end_;
};

// The call of that name (model/jobs/local_guest.hpp). An empty `source` is this node.
jobs::CallEnd abort_migration(Options resource, const std::string& source, Deadline deadline);

}  // namespace xvm::agent
