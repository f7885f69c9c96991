#include "agent/command/status/job_list.hpp"

#include "agent/command/status/text_table.hpp"
#include "agent/guest/history/history_text.hpp"
#include "agent/guest/history/request.hpp"
#include "agent/pacemaker/job_mark.hpp"
#include "agent/pacemaker/running_migrations.hpp"
#include "model/text/foreign_text.hpp"
#include "model/text/json_parse.hpp"

#include <algorithm>

namespace xvm::agent {
namespace {

// An older version may have left the request of an earlier job behind.
ListedJob with_request(ListedJob job, const std::string& stored, std::uint64_t id) {
  const std::optional<Request> request = json::parse<Request>(stored);
  if (!request || request->id != id) return job;
  job.user = request->user;
  job.typed_on = request->node;
  job.time_ms = request->at_ms;
  job.reason = request->reason;
  return job;
}

// A request has left them to Pacemaker, or there is none, as for a move by pcs.
void add_migrations_of_pacemaker(pugi::xml_node cib, JobList& list) {
  for (const pacemaker::RunningMigration& m : pacemaker::running_migrations(cib)) {
    const auto job = std::ranges::find(list.jobs, m.resource, &ListedJob::resource);
    if (job == list.jobs.end()) {
      list.jobs.push_back({0, m.resource, "migrate", "by-pacemaker", m.source, m.target});
    } else if (job->state == "requested" && job->goal != "cancel" && job->goal != "probe") {
      if (job->goal == "settle") job->goal = "migrate";
      job->state = "by-pacemaker";
      job->from = m.source;
      job->to = m.target;
    }
  }
}

}  // namespace

JobList list_jobs(pugi::xml_node cib) {
  const pugi::xml_node configuration = cib.child("configuration");
  JobList list;
  const std::map<std::string, jobs::Drain> drains = pacemaker::drains_in(configuration);
  for (const auto& [node, drain] : drains) {
    list.jobs.push_back(with_request({drain.id, "", drain.is_for_shutdown ? "leave" : "drain",
                                      std::string(to_text(drain.stage)), node},
                                     pacemaker::request_of_drain(configuration, node), drain.id));
  }
  for (const auto& [resource, mark] : pacemaker::jobs_in(configuration)) {
    const jobs::Job& job = mark.job;
    const std::string state(job.is_cancelled ? "cancelled"
                            : job.is_waiting ? "waiting"
                                             : to_text(job.state));
    const ListedJob listed{job.id, resource,    std::string(to_text(job.goal)),
                           state,  mark.source, mark.target};
    const auto drain = drains.find(mark.source);
    list.jobs.push_back(mark.request.empty() && drain != drains.end()
                            ? with_request(listed,
                                           pacemaker::request_of_drain(configuration, mark.source),
                                           drain->second.id)
                            : with_request(listed, mark.request, job.id));
  }
  for (const auto& [resource, mark] : pacemaker::requests_in(configuration)) {
    const jobs::GuestRequest& request = mark.request;
    // One that was submitted with a job only follows it up.
    const auto is_same = [&, &id = resource](const ListedJob& job) {
      return job.resource == id && job.id == request.id;
    };
    if (std::ranges::any_of(list.jobs, is_same)) continue;
    list.jobs.push_back(with_request({request.id, resource, std::string(to_text(request.goal)),
                                      "requested", mark.source, mark.target},
                                     mark.requester, request.id));
  }
  std::ranges::stable_sort(list.jobs, {}, &ListedJob::id);
  add_migrations_of_pacemaker(cib, list);
  return list;
}

std::optional<JobList> ask_jobs(const CrmClient& crm) {
  const CommandRun answer = crm.cib().query();
  pugi::xml_document document;
  if (!answer.succeeded() || !document.load_string(answer.output.c_str())) return std::nullopt;
  return list_jobs(document.child("cib"));
}

std::string to_text(const JobList& list) {
  if (list.jobs.empty()) return "No job is under way.\n";
  TextRows rows{{"ID", "RESOURCE", "GOAL", "STATE", "FROM", "TO", "REQUESTED", "REASON"}};
  for (const ListedJob& job : list.jobs) {
    std::vector<std::string> row{
        job.id == 0 ? "" : std::to_string(job.id),
        job.resource,
        job.goal,
        job.state,
        job.from,
        job.to,
        job.user.empty() ? ""
                         : local_time_text(job.time_ms) + " by " + job.user + " on " + job.typed_on,
        job.reason};
    for (std::string& cell : row) cell = cell.empty() ? "-" : text::one_line(cell);
    rows.push_back(std::move(row));
  }
  return aligned(rows, "");
}

}  // namespace xvm::agent
