#include "agent/pacemaker/schedule_cache.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/job_mark.hpp"
#include "agent/system/files/content_hash.hpp"

#include <pugixml.hpp>

#include <algorithm>

namespace xvm::agent {
namespace {

// One look at a drain has a snapshot and a few forecasts.
constexpr std::size_t most_kept_schedules = 8;

// Empty: the answer is not to be kept.
std::string digest_of_question(const std::string& cib, ScheduleDetail detail) {
  pugi::xml_document document;
  if (depends_on_time(cib) || !document.load_buffer(cib.data(), cib.size())) return {};
  pugi::xml_node root = document.child("cib");
  for (const char* name : {"epoch", "num_updates", "cib-last-written", "update-origin",
                           "update-client", "update-user"})
    root.remove_attribute(name);
  pacemaker::erase_job_marks(root.child("configuration"));
  return content_hash(pacemaker::to_raw_xml(document)) + std::to_string(static_cast<int>(detail));
}

}  // namespace

bool depends_on_time(std::string_view cib) {
  return cib.find("fail-count-") != std::string_view::npos ||
         cib.find("<date_expression") != std::string_view::npos ||
         cib.find("shutdown-lock-limit") != std::string_view::npos;  // a lock expires too
}

Schedule ScheduleCache::answer(const std::string& cib, ScheduleDetail detail,
                               const std::function<Schedule()>& run) {
  const std::string digest = digest_of_question(cib, detail);
  std::unique_lock lock(mutex_);
  const auto known = std::ranges::find(answers_, digest, &decltype(answers_)::value_type::first);
  if (known != answers_.end()) return known->second;
  lock.unlock();
  Schedule schedule = run();
  if (digest.empty() || !schedule.trouble.empty()) return schedule;
  lock.lock();
  answers_.emplace_front(digest, schedule);
  if (answers_.size() > most_kept_schedules) answers_.pop_back();
  return schedule;
}

}  // namespace xvm::agent
