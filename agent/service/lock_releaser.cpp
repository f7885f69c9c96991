#include "agent/service/lock_releaser.hpp"

#include "agent/cluster/locks/ceph_sessions.hpp"
#include "agent/cluster/locks/lock_report.hpp"
#include "agent/cluster/locks/nfs_sessions.hpp"
#include "agent/hypervisor/rbd_image.hpp"
#include "agent/pacemaker/host_presence.hpp"
#include "agent/pacemaker/live_cib.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/process/deadline.hpp"

#include <ctime>

namespace xvm::agent {
namespace {

class LockReleaser {
 public:
  LockReleaser(const std::string& state_folder, const CrmClient& crm, Tell tell)
      : crm_(crm.within(10'000)), tell_(std::move(tell)), nfs_(state_folder) {}

  void step() {
    (void)watch_.await(is_on_ ? CibPart::whole : CibPart::configuration,
                       in_seconds(!is_on_                ? 3'600
                                  : release_.is_urgent() ? 1
                                                         : 5));
    const LockReports reports = is_on_ ? read_lock_reports() : LockReports{};
    const std::shared_ptr<const CibCopy> copy = crm_.live->read(in_seconds(10)).copy;
    const pugi::xml_node cib = copy ? copy->document.child("cib") : pugi::xml_node();
    // What has happened to the fence devices meanwhile is not known.
    if (!copy) release_ = {};
    if (!copy) return;
    const LockSettings settings = read_lock_settings(cib.child("configuration"));
    is_on_ = settings.is_on();
    if (!is_on_) release_ = {};
    if (!is_on_) return;
    collect_answers();
    for (const storage::Release& due : release_.look(observe(cib, reports))) begin(due);
    for (const std::string& host : release_.take_kept()) {
      tell_(
          fmt::format("the locks of {} have stayed: no fence device has confirmed that its power "
                      "was off; see xvm lock-release",
                      host));
    }
  }

 private:
  struct Call {
    storage::Release release;
    std::future<std::string> trouble;
  };

  storage::LockSight observe(pugi::xml_node cib, const LockReports& reports) {
    std::string version =
        fmt::format("{}.{}", cib.attribute("admin_epoch").value(), cib.attribute("epoch").value());
    for (const auto& [name, report] : reports) version += report.unlisted_device;
    if (std::exchange(version_, version) != version) cuts_power_.clear();
    storage::LockSight sight;
    for (const auto& [name, presence] : presence_of_hosts(cib)) {
      if (!cuts_power_.contains(name)) {
        cuts_power_[name] = doubt_of_fencing(cib.child("configuration"), reports, name).empty();
      }
      sight.hosts[name] = {
          presence, cuts_power_[name],
          reports.contains(name) ? reports.at(name).sessions() : storage::Sessions{}};
    }
    sight.uptime_s = uptime_s();
    if (release_.needs_fencings(sight)) sight.fencings = crm_.fencing_attempts();
    sight.wall_s = std::time(nullptr);
    return sight;
  }

  // Each on a thread of its own, so that a server which hangs holds up no other.
  void begin(const storage::Release& due) {
    if (std::ranges::count(calls_, due, &Call::release) > 0) return;
    calls_.push_back({due, in_background([due, nfs = nfs_] {
                        return is_rbd_address(due.store)
                                   ? release_ceph_sessions(due.store, due.sessions)
                                   : nfs.release(due.store.substr(nfs_store("").size()),
                                                 due.sessions);
                      })});
  }

  void collect_answers() {
    std::erase_if(calls_, [this](Call& call) {
      const std::optional<std::string> trouble = answer_by(call.trouble, in_seconds(0));
      if (!trouble) return !call.trouble.valid();
      const std::string locks = fmt::format("the locks of the fenced node {} on {}",
                                            call.release.host, name_of_image(call.release.store));
      if (trouble->empty()) {
        release_.confirm(call.release);
        told_.erase(locks);
        tell_("released " + locks);
      } else if (std::exchange(told_[locks], *trouble) != *trouble) {
        tell_(fmt::format("cannot release {}, so its guests may wait for the lease: {}", locks,
                          *trouble));
      }
      return true;
    });
  }

  const CrmClient crm_;
  const Tell tell_;
  const NfsSessions nfs_;
  CibWatch watch_{crm_};
  bool is_on_ = false;
  storage::LockRelease release_;
  std::string version_;
  std::map<std::string, bool> cuts_power_;  // by node, for that version of the devices
  std::vector<Call> calls_;
  std::map<std::string, std::string> told_;
};

}  // namespace

Duty release_locks(const std::string& state_folder, const CrmClient& crm, const Tell& tell) {
  return Duty([releaser = std::make_shared<LockReleaser>(state_folder, crm, tell)] {
    releaser->step();
    return std::chrono::milliseconds(50);
  });
}

}  // namespace xvm::agent
