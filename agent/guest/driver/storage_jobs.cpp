// The request that boots a guest, with what its storage has to say (R20).
// Implements part of production_jobs.hpp.
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/storage/boot_attempt.hpp"
#include "agent/guest/storage/storage_report.hpp"
#include "agent/system/process/background_call.hpp"

namespace xvm::agent {
namespace {

// For `xvm status` on any node. The claim tells it from the note of a start that was killed.
void tell_of_wait(const Tools& t, const std::shared_ptr<Hypervisor>& own, const Hindrance& h) {
  StorageReport report{.epoch = t.state->last_seen().epoch};
  if (h.reason != Reason::none) {
    t.say("waiting for storage: " + h.text);
    report.troubles = {{t.resource->name, h.reason, h.path, h.text}};
  }
  bounded(500, [own, report, name = t.resource->name] {
    return publish_storage_report(*own, report, name);
  });
}

}  // namespace

Job ProductionJobs::boot_when_ready(const Act& a, Job create) {
  const Resource& r = *tools_.resource;
  if (!boot_attempts_) boot_attempts_ = std::make_shared<BootAttempts>();
  BootOrder order{.own = hypervisors_.at(a.node),
                  .key = r.key,
                  .patience = std::chrono::milliseconds(tools_.bounds.question_ms / 2)};
  for (const NodeId n : r.node_set().without(r.self)) {
    const bool answers = last_facts_->members.contains(n) && !(*silent_)[index(n)];
    if (answers && hypervisors_.at(n)) order.peers.push_back(hypervisors_.at(n));
  }
  order.tell = [t = tools_, own = order.own](const Hindrance& h) { tell_of_wait(t, own, h); };
  order.create = [call = std::move(create.call)] {
    Answer answer = call();
    const Event event = answer.event.value_or(Acted{Verb::create, {}, CallOutcome::unknown});
    return Called{std::get<Acted>(event).outcome, std::move(answer.detail)};
  };
  create.call = [attempts = boot_attempts_, order = std::move(order), a,
                 waited_ms = tools_.waited_ms]() -> Answer {
    *waited_ms = static_cast<std::uint64_t>(attempts->hindered_for().count());
    BootEnd end = attempts->boot(order);
    return {Acted{a.verb, a.node, end.called.outcome, end.hindrance, end.spares_another},
            std::move(end.called.detail)};
  };
  return create;
}

}  // namespace xvm::agent
