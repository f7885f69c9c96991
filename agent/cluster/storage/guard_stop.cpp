#include "agent/cluster/storage/guard_stop.hpp"

#include "agent/cluster/node/known_guests.hpp"
#include "agent/cluster/ocf/own_name.hpp"
#include "agent/cluster/storage/guests_on_storage.hpp"
#include "agent/cluster/storage/managed_guests.hpp"
#include "agent/guest/control/method_lock.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/job_mark.hpp"
#include "agent/pacemaker/resource_history.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/jobs/storage_guard.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <thread>

namespace xvm::agent {
namespace {

using jobs::GuardMove;

// No guest is recovered while this stop runs, so a libvirt that hangs is not waited for.
constexpr std::chrono::seconds libvirt_timeout{10};

bool has_action(const LocalFolder& folder) {
  const std::string running = running_method(folder);
  return std::ranges::any_of(std::array{Method::start, Method::stop, Method::take_over},
                             [&](Method m) { return running.starts_with(to_text(m)); });
}

// The CIB names a guest by its UUID or by its name.
bool has_emulator(const DomainKey& key) {
  const std::string folder = qemu_pid_folder(default_uri());
  return key.uuid.empty() ? emulator_started_ms(key, folder) != 0
                          : find_emulator(key, folder).has_value();
}

struct GuardFinding {
  std::string resource;
  std::string node;
  LocalFolder folder;
  GuardMove move;
};

// Only the guests that the guard cannot pass. Nothing: Pacemaker does not answer.
std::optional<std::vector<GuardFinding>> find_unknown_guests(const CrmClient& crm) {
  const auto hypervisor = make_hypervisor(default_uri(), false);
  const auto list = [hypervisor] { return all_guests(default_uri(), *hypervisor); };
  const auto listing = answer_within(libvirt_timeout, list);
  const bool is_complete = listing && listing->is_complete;
  const std::vector<RunningGuest> running = listing ? listing->guests : std::vector<RunningGuest>();
  std::vector<GuardFinding> findings;
  if (is_complete && running.empty()) return findings;
  // Without this node's name, no history is found, and every guest would count as listed.
  const std::string self = pacemaker::own_name({}, 5'000);
  if (self.empty()) return std::nullopt;
  const CommandRun read = crm.within(10'000).cib().query();
  pugi::xml_document document;
  if (!read.succeeded() || !pacemaker::load_cib(document, read.output)) return std::nullopt;
  const pugi::xml_node cib = document.child("cib");
  const auto marks = pacemaker::jobs_in(cib.child("configuration"));
  StateFolders folders = state_folders_of(configured_guests(cib.child("configuration")));
  for (const ManagedGuest& guest : guests_among(running, read.output)) {
    const auto domain = std::ranges::find_if(running, [&](const auto& g) { return guest.is(g); });
    const bool is_active = domain != running.end();
    if (!guest.other_agent.empty() || (is_complete && !is_active)) continue;
    const std::string& id = guest.resource;
    const LocalFolder folder(folders.emplace(id, default_state_folder).first->second, id);
    const auto mark = marks.find(id);
    jobs::GuardedGuest view{
        .here = is_active ? Seen::executing : Seen::unknown,
        .has_emulator = is_active || has_emulator(guest.key),
        .is_listed = !pacemaker::is_off_on(cib, id, self),
        .has_action = has_action(folder),
        .has_reservation = mark != marks.end() && mark->second.target == self &&
                           mark->second.job.state == jobs::JobState::migrating &&
                           !pacemaker::has_expired_reservation(crm, self)};
    // It may still be arriving.
    if (guard_move(view) == GuardMove::probe) {
      const auto observe = [hypervisor, key = DomainKey{domain->uuid, domain->name}] {
        return classify(hypervisor->observe(key).seen);
      };
      view.here = answer_within(libvirt_timeout, observe).value_or(view.here);
    }
    if (guard_move(view) != GuardMove::pass)
      findings.push_back({id, self, folder, guard_move(view)});
  }
  return findings;
}

}  // namespace

bool stop_guard(const CrmClient& crm, Deadline deadline, const Tell& tell) {
  using namespace std::chrono_literals;
  // Each look confirms that the last one's probes are due, so the transition is aborted by then.
  while (!has_passed(deadline)) {
    const auto findings = find_unknown_guests(crm);
    if (findings && findings->empty()) return true;
    for (const GuardFinding& guest : findings.value_or(std::vector<GuardFinding>())) {
      if (guest.move != GuardMove::probe) continue;
      const std::string error = crm.within(20'000).refresh_on(guest.resource, guest.node).note;
      tell(fmt::format("{}: runs here although Pacemaker lists it as stopped; {}", guest.resource,
                       error.empty() ? "it is probed before its storage stops" : error));
    }
    const auto is_at_work = [](const GuardFinding& guest) { return has_action(guest.folder); };
    do {
      std::this_thread::sleep_for(200ms);
    } while (findings && !findings->empty() && std::ranges::all_of(*findings, is_at_work) &&
             !has_passed(deadline));
  }
  tell("timed out: Pacemaker may now stop the storage under a guest; see xvm status");
  return false;
}

}  // namespace xvm::agent
