// The scheduler's last answers. Most steps of a job change only its mark and the version of the
// CIB, which the scheduler does not read. Any thread.
#pragma once

#include "agent/pacemaker/schedule.hpp"

#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

namespace xvm::agent {

// Failures expire and rules begin to apply without a change of the CIB.
bool depends_on_time(std::string_view cib);

class ScheduleCache {
 public:
  // `run` asks the scheduler about that CIB. Its failures are not kept.
  Schedule answer(const std::string& cib, ScheduleDetail detail,
                  const std::function<Schedule()>& run);

 private:
  std::mutex mutex_;
  std::deque<std::pair<std::string, Schedule>> answers_;  // the newest first
};

}  // namespace xvm::agent
