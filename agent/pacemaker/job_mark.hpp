// Jobs, requests for guests and drains (model/jobs/job.hpp) as the CIB stores them: meta attributes
// of the resource, and an attribute of the node. What cannot be parsed counts as absent.
//
//   <nvpair name="xvm-job" value="migrate migrating n1 n2 cancelled id=412"/>
//   <nvpair name="xvm-drain" value="blocked allow-reboot id=398"/>
//   <nvpair name="xvm-request" value="..."/>        beside either, if a command has submitted it
//   <nvpair name="xvm-guest-request" value="evacuate n1 - allow-reboot id=415"/>
//   <nvpair name="xvm-requester" value="..."/>      the same beside that
#pragma once

#include "agent/pacemaker/client.hpp"
#include "model/jobs/job.hpp"

#include <pugixml.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace xvm::agent::pacemaker {

// The positions in `job` are not set.
struct JobMark {
  jobs::Job job{};
  std::string source{};
  std::string target{};
  std::string request{};  // as agent/guest/history/request.hpp writes it
};

JobMark read_job_mark(const std::string& text);
JobMark job_of(pugi::xml_node primitive);
void set_job(pugi::xml_node primitive, const JobMark& mark);
void erase_job_marks(pugi::xml_node configuration);
// Pacemaker passes no meta attribute of ours to the agent. Nothing: it does not answer.
std::optional<JobMark> ask_job(const std::string& resource, std::int64_t timeout_ms);
// It is configured for this node, but has stopped. False also if that is unknown.
bool has_expired_reservation(const CrmClient& crm, const std::string& self);
// By resource.
std::map<std::string, JobMark> jobs_in(pugi::xml_node configuration);

// The positions in `request` are not set.
struct RequestMark {
  jobs::GuestRequest request{};
  std::string source{};
  std::string target{};
  std::string requester{};  // as JobMark::request
};

RequestMark request_of(pugi::xml_node primitive);
void set_request(pugi::xml_node primitive, const RequestMark& mark);
// By resource.
std::map<std::string, RequestMark> requests_in(pugi::xml_node configuration);

// By node.
std::map<std::string, jobs::Drain> drains_in(pugi::xml_node configuration);
// Returns why not: the cluster has no such node.
std::string set_drain(pugi::xml_node cib, const std::string& node, const jobs::Drain& drain,
                      const std::string& request = {});
std::string request_of_drain(pugi::xml_node configuration, const std::string& node);

// The constraints of model/jobs/health_bans.hpp: their nodes, by resource.
std::multimap<std::string, std::string> health_bans_in(pugi::xml_node configuration);
// For a forecast. Returns whether there were any.
bool lift_health_bans(pugi::xml_node configuration);

}  // namespace xvm::agent::pacemaker
