#include "model/jobs/job_table.hpp"

#include "model/machine/loader.hpp"

namespace xvm::jobs {

bool take_event(JobStep& step, const JobEvent& event) {
  boost::msm::back::state_machine<JobTable, ConstantDispatch> machine;
  machine.step = &step;
  StateDoor<true> load(static_cast<int>(step.settings.job.state));
  machine.serialize(load, 0U);
  const auto handled = std::visit([&](const auto& e) { return machine.process_event(e); }, event);
  step.settings.job.state = static_cast<JobState>(machine.current_state()[0]);
  if (!step.settings.job.exists()) step.settings.job = {};
  return handled == boost::msm::back::HANDLED_TRUE;
}

}  // namespace xvm::jobs
