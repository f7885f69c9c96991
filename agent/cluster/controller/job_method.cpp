#include "agent/cluster/controller/job_method.hpp"

#include "agent/pacemaker/cib_values.hpp"
#include "model/settings/recommended_settings.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {

CommandOrder method_of_job(const CibSnapshot& s, jobs::Resource guest, jobs::Work work) {
  const jobs::Job& job = s.configuration.resources[guest].job;
  const bool stops = work == jobs::Work::shut_down;
  const pacemaker::CibValues values(s.cib().child("configuration"), s.primitive(guest));
  const std::int64_t stop_timeout_s = std::min<std::int64_t>(
      jobs::migration_timeout_s, pacemaker::seconds_of(values.operation("stop").timeout)
                                     .value_or(settings::default_timeout_s));
  const std::int64_t timeout_ms = 1'000 * (stops ? stop_timeout_s : jobs::migration_timeout_s);
  std::map<std::string, std::string> parameters = values.parameters();
  parameters["CRM_meta_timeout"] = std::to_string(timeout_ms);
  parameters["CRM_meta_on_node"] = s.name_of(job.source);
  // Without a target, migrate_to only settles.
  if (work == jobs::Work::migrate) parameters["CRM_meta_migrate_target"] = s.name_of(job.target);
  CommandOrder order{.program = "/usr/lib/ocf/resource.d/ha-xvm/guest",
                     .words = {stops ? "stop" : "migrate_to"},
                     .timeout_ms = static_cast<std::uint32_t>(timeout_ms + 5'000),
                     .environment = own_environment()};
  order.environment.emplace_back("XVM_JOB=1");
  order.environment.push_back("OCF_RESOURCE_INSTANCE=" + s.id_of(guest));
  for (const auto& [name, value] : parameters)
    order.environment.push_back(fmt::format("OCF_RESKEY_{}={}", name, value));
  return order;
}

}  // namespace xvm::agent
