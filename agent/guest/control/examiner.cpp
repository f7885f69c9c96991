#include "agent/guest/control/examiner.hpp"

#include "agent/guest/control/guest_care.hpp"
#include "agent/guest/control/heartbeat.hpp"
#include "agent/guest/control/storage_health.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <utility>

namespace xvm::agent {
namespace {

// In the state directory while the paused guest waits for storage that no node reads.
constexpr const char* outage_note = "outage";

bool may_reboot(OnIoError policy) {
  return policy == OnIoError::restart || policy == OnIoError::move;
}

}  // namespace

Examiner::Examiner(Prepared prepared, Hypervisors::Make make, const CallTime& time,
                   std::optional<node::Care> care)
    : prepared_(std::move(prepared)), make_(std::move(make)), time_(time), care_(care) {}

Examined Examiner::examine(const Examine& asked) {
  return asked.waits_for_disk ? examine_paused() : examine_running(asked.asks_guest);
}

Examined Examiner::examine_running(bool asks_guest) {
  forget_outage();
  const std::vector<StorageTrouble> troubles = storage_troubles(prepared_);
  Examined found{.reach = reach_in(troubles)};
  if (!troubles.empty()) {
    found.trouble = troubles.front().reason;
    note(troubles.front().text);
  }
  if (!asks_guest || found.trouble == Reason::storage_unavailable) return found;
  std::string silence = judge_heartbeat(prepared_, make_, time_);
  found.is_lifeless = !silence.empty();
  if (found.is_lifeless) note(std::move(silence));
  return found;
}

Examined Examiner::examine_paused() {
  note("paused by an I/O error on its disk");
  const OnIoError policy = prepared_.resource->config.on_io_error;
  Examined found;
  if (policy == OnIoError::leave) return found;
  std::string sequel;
  if (may_reboot(policy)) {
    found.reach = reach_of_storage(prepared_, make_(prepared_.resource->uri, false), time_);
    const OpenedFolder notes = open_folder(prepared_.state->folder().path());
    found.has_waited = notes.status && notes.folder.read(outage_note).status;
    if (found.reach == storage::Reach::lost) {
      if (notes.status && !found.has_waited) (void)notes.folder.replace(outage_note, "");
      sequel = "it stays paused until a node can read its storage";
    }
  }
  if (sequel.empty()) {
    const std::string obstacle = lock_for_resume();
    found.may_resume = obstacle.empty();
    sequel = "not resumed" + (obstacle.empty() ? "" : ": " + obstacle);
  }
  const std::scoped_lock guard(mutex_);
  sequel_ = std::move(sequel);
  return found;
}

std::string Examiner::lock_for_resume() {
  const node::Care care =
      care_ ? *care_
            : ask_care(prepared_.resource->name, CrmClient{}.within(time_.bound_ms(5'000)));
  if (care == node::Care::silent) return "crm_mon does not answer";
  if (!may_resume(care)) return "it is unmanaged";
  // A reconcile waits for nobody, and a stop ends it.
  lock_ = take_method_lock(prepared_.state->folder(), Method::reconcile, time_);
  return lock_.lock.held() ? "" : "another action is in progress";
}

void Examiner::note_resume() {
  forget_outage();  // it explains one error only
  const std::scoped_lock guard(mutex_);
  sequel_ = "the error persists";
}

void Examiner::note(std::string finding) {
  const std::scoped_lock guard(mutex_);
  finding_ = std::move(finding);
}

void Examiner::forget_outage() const {
  if (!may_reboot(prepared_.resource->config.on_io_error)) return;
  const OpenedFolder notes = open_folder(prepared_.state->folder().path());
  if (notes.status) (void)notes.folder.remove(outage_note);
}

std::string Examiner::explain(const Finish& finish) const {
  const std::scoped_lock guard(mutex_);
  if (finding_.empty() || finish.result == Result::success) return {};
  if (finish.plugin == wants_another_node) return finding_ + "; failing over to another node";
  if (finish.reason != Reason::healthy_paused) return finding_;
  if (finish.result == Result::unhealthy) return finding_ + "; restarting it";
  return sequel_.empty() ? finding_ : finding_ + "; " + sequel_;
}

}  // namespace xvm::agent
