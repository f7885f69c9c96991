// `xvm jobs`: the jobs, drains and other requests in a configuration, and who has asked for them.
#pragma once

#include "agent/pacemaker/client.hpp"
#include "model/text/json.hpp"

#include <pugixml.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

struct ListedJob {
  std::uint64_t id = 0;    // 0: it was submitted by version 1.2.0
  std::string resource{};  // empty: a drain
  std::string goal{};
  std::string state{};
  std::string from{};
  std::string to{};
  std::string user{};  // empty: the service has begun it by itself
  std::string typed_on{};
  std::uint64_t time_ms = 0;
  std::string reason{};
};

struct JobList {
  std::vector<ListedJob> jobs{};  // the oldest first
};

JobList list_jobs(pugi::xml_node cib);
// Nothing: Pacemaker does not answer.
std::optional<JobList> ask_jobs(const CrmClient& crm);

std::string to_text(const JobList& list);

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::ListedJob> {
  using T = agent::ListedJob;
  static constexpr std::tuple fields{
      Field{"id"sv, &T::id},           Field{"resource"sv, &T::resource},
      Field{"goal"sv, &T::goal},       Field{"state"sv, &T::state},
      Field{"from"sv, &T::from},       Field{"to"sv, &T::to},
      Field{"user"sv, &T::user},       Field{"typed_on"sv, &T::typed_on},
      Field{"time_ms"sv, &T::time_ms}, Field{"reason"sv, &T::reason}};
};
template <>
struct xvm::json::Shape<xvm::agent::JobList> {
  static constexpr std::tuple fields{Field{"jobs"sv, &agent::JobList::jobs}};
};
