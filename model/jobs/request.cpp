#include "model/jobs/request.hpp"

#include <algorithm>

namespace xvm::jobs {
namespace {

// `present`: nothing, or the id of the request that exists.
void note_ended(RequestId& ended, std::optional<RequestId> present, RequestId version) {
  // The versions of a rebuilt cluster begin anew.
  if (ended > version) ended = 0;
  if (!present) ended = version;
  if (present && *present != 0 && *present <= version) ended = std::max(ended, *present - 1);
}

// An id beyond the next version is from another cluster, or from before a rebuild.
bool has_ended(RequestId id, RequestId ended, RequestId version) {
  return id != 0 && (id <= ended || (version != 0 && id > version + 1));
}

}  // namespace

void EndedRequests::note(const Snapshot& s) {
  jobs.resize(s.resources.size());
  guests.resize(s.resources.size());
  drains.resize(s.nodes.size());
  // A minority counts its versions apart, and misses the requests of the majority.
  if (!s.is_quorate) return;
  for (Resource r = 0; r < jobs.size(); ++r) {
    const Job& job = s.configuration.resources[r].job;
    note_ended(jobs[r], job.exists() ? std::optional(job.id) : std::nullopt, s.version);
    const GuestRequest& request = s.configuration.resources[r].request;
    note_ended(guests[r], request.exists() ? std::optional(request.id) : std::nullopt, s.version);
  }
  for (std::size_t n = 0; n < drains.size(); ++n) {
    const Drain& drain = s.configuration.nodes[n].drain;
    note_ended(drains[n], drain.exists() ? std::optional(drain.id) : std::nullopt, s.version);
  }
}

bool EndedRequests::has_job(const Snapshot& s, Resource r) const {
  const Job& job = s.configuration.resources[r].job;
  const bool is_told = job.state == JobState::moving || job.state == JobState::stopping;
  return has_ended(job.id, jobs[r], s.version) && !is_told;
}

bool EndedRequests::has_request(const Snapshot& s, Resource r) const {
  return has_ended(s.configuration.resources[r].request.id, guests[r], s.version);
}

bool EndedRequests::has_drain(const Snapshot& s, Node n) const {
  return has_ended(s.configuration.nodes[n].drain.id, drains[n], s.version);
}

void number_requests(const Snapshot& s, Configuration& next) {
  const RequestId id = s.version == 0 ? 0 : s.version + 1;
  for (Resource r = 0; r < next.resources.size(); ++r) {
    GuestRequest& request = next.resources[r].request;
    if (request.exists() && request.id == 0 && request != s.configuration.resources[r].request)
      request.id = id;
    Job& job = next.resources[r].job;
    const Job& before = s.configuration.resources[r].job;
    if (!job.exists() || job.id != 0 || job == before) continue;
    job.id = id;
    const bool is_new = !before.exists() || before.id != 0 || before.target != job.target;
    if (is_new && job.target != no_node)
      job.keeps_ban = !has(s.resources[r].banned_from, job.target);
  }
  for (std::size_t n = 0; n < next.nodes.size(); ++n) {
    Drain& drain = next.nodes[n].drain;
    if (drain.exists() && drain.id == 0 && drain != s.configuration.nodes[n].drain) drain.id = id;
  }
}

}  // namespace xvm::jobs
