#include "agent/cluster/node/adoption_jobs.hpp"

#include "model/node/permission.hpp"

namespace xvm::agent {
namespace {

class AdoptionJobs final : public JobMaker {
 public:
  explicit AdoptionJobs(JobMaker& production) : production_(production) {}

  Job job_for(const Action& action) override {
    if (const auto event = node::refusal_in_adoption(action)) return refusal(*event);
    return production_.job_for(action);
  }
  void gave_up(const Action& action) override { production_.gave_up(action); }
  void watch(NodeId node, std::function<void()> nudge) override {
    production_.watch(node, std::move(nudge));
  }
  void unwatch(NodeId node) override { production_.unwatch(node); }

 private:
  static Job refusal(const Event& event) {
    return {"adopt", [event] { return Answer{event, "an adoption only takes a running guest"}; }};
  }

  JobMaker& production_;
};

}  // namespace

std::unique_ptr<JobMaker> adoption_jobs(JobMaker& production) {
  return std::make_unique<AdoptionJobs>(production);
}

}  // namespace xvm::agent
