// R29: a request is carried out once. Jobs, drains and the requests for guests are stored in the
// configuration, so restoring a saved one brings back those that were under way then. Each
// therefore has an id: the version of the configuration in which it first appears. Every service
// notes which ids it has seen end, and removes such a request instead of working on it.
#pragma once

#include "model/jobs/snapshot.hpp"

#include <vector>

namespace xvm::jobs {

// Up to which id the requests have ended. A service that starts knows of none.
struct EndedRequests {
  std::vector<RequestId> jobs{};    // by resource
  std::vector<RequestId> drains{};  // by node
  std::vector<RequestId> guests{};  // by resource

  void note(const Snapshot& s);
  // Once Pacemaker is told, the configuration itself asks for the move or the stop. The job is then
  // needed to take that back.
  bool has_job(const Snapshot& s, Resource r) const;
  bool has_request(const Snapshot& s, Resource r) const;
  bool has_drain(const Snapshot& s, Node n) const;
};

// Gives the new jobs, drains and requests in `next` their ids.
void number_requests(const Snapshot& s, Configuration& next);

}  // namespace xvm::jobs
