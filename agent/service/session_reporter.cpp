#include "agent/service/session_reporter.hpp"

#include "agent/cluster/locks/ceph_sessions.hpp"
#include "agent/cluster/locks/lock_report.hpp"
#include "agent/cluster/locks/nfs_sessions.hpp"
#include "agent/cluster/ocf/own_name.hpp"
#include "agent/cluster/storage/guests_on_storage.hpp"
#include "agent/guest/definitions/libvirt_files.hpp"
#include "agent/guest/store/cluster_record.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/rbd_image.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/live_cib.hpp"
#include "agent/system/process/deadline.hpp"

#include <algorithm>

namespace xvm::agent {
namespace {

// A server that has restarted gives its clients new ids.
constexpr std::int64_t ask_again_s = 300;
constexpr std::int64_t after_trouble_s = 30;

class SessionReporter {
 public:
  SessionReporter(const std::string& state_folder, const CrmClient& crm)
      : crm_(crm.within(10'000)), nfs_(state_folder) {}

  void step() {
    (void)watch_.await(CibPart::configuration, in_seconds(settings_.is_on() ? 2 : 3'600));
    const std::shared_ptr<const CibCopy> copy = crm_.live->read(in_seconds(10)).copy;
    if (!copy) return;
    const LockSettings before = std::exchange(
        settings_, read_lock_settings(copy->document.child("cib").child("configuration")));
    if (!settings_.is_on()) {
      if (before.is_on()) (void)lock_attribute().write("");
      return;
    }
    const std::vector<std::string> requests = requested_rehearsals();
    // A request goes with its node, which must not cause work during a failover.
    const bool rehearses = !std::ranges::includes(report_.rehearsals, requests);
    // A guest may have come with a new mount.
    const std::set<std::string> guests = executing_guests();
    const LockReports published = read_lock_reports();
    std::set<std::string> clusters;
    for (const auto& [node, report] : published) {
      for (const auto& [store, ids] : report.sessions()) {
        if (is_rbd_address(store)) clusters.insert(store);
      }
    }
    if (rehearses || settings_ != before || guests != guests_ || clusters != ceph_clusters_ ||
        has_passed(next_)) {
      guests_ = guests;
      ceph_clusters_ = clusters;
      renew(copy->document.child("cib").child("configuration"), requests, rehearses);
    }
    if (self_.empty()) self_ = pacemaker::own_name({}, 5'000);
    // Pacemaker forgets private attributes when its daemons restart.
    if (!published.contains(self_) || json::dump(published.at(self_)) != json::dump(report_))
      (void)lock_attribute().write(in_one_line(json::dump(report_)));
  }

 private:
  // Differs for a guest that was restarted.
  static std::string run_of(const std::string& guest) {
    return fmt::format("{} {}", guest,
                       emulator_started_ms({"", guest}, qemu_pid_folder(default_uri())));
  }
  // One that is starting or arriving may not have opened its disks yet.
  static std::set<std::string> executing_guests() {
    std::set<std::string> runs;
    for (const std::string& name : names_of_active_domains()) {
      if (read_active_domain(name).value_or(ActiveDomain{}).seen == Seen::executing)
        runs.insert(run_of(name));
    }
    return runs;
  }

  void renew(pugi::xml_node configuration, const std::vector<std::string>& requests,
             bool rehearses) {
    LockReport next{nfs_.public_key(), requests};
    for (const std::string& device : crm_.fence_devices("")) {
      if (!pacemaker::with_id(configuration.child("resources"), device))
        next.unlisted_device = device;
    }
    nfs_.trust(settings_);
    const storage::Sessions known = report_.sessions();
    for (const auto& [address, server] : settings_.nfs_servers) {
      const std::string store = nfs_store(address);
      SessionAnswer answer = nfs_.own(address);
      // They are still of this boot.
      if (!answer.trouble.empty() && known.contains(store)) answer.sessions = known.at(store);
      if (answer.trouble.empty() && rehearses) answer.trouble = nfs_.release(address, {"0x0"});
      add(next, store, answer);
    }
    for (auto& [cluster, answer] : ceph_answers()) {
      if (std::string lack = lack_for_ceph_release(cluster); !lack.empty()) {
        answer.trouble = std::move(lack);
      } else if (rehearses || !refusals_[cluster].empty()) {
        refusals_[cluster] = rehearse_ceph_release(cluster);
      }
      if (answer.trouble.empty()) answer.trouble = refusals_[cluster];
      add(next, cluster, answer);
    }
    const bool is_well =
        next.unlisted_device.empty() &&
        std::ranges::all_of(next.stores, [](const auto& one) { return one.trouble.empty(); });
    next_ = in_seconds(is_well ? ask_again_s : after_trouble_s);
    report_ = std::move(next);
  }

  static void add(LockReport& report, const std::string& store, const SessionAnswer& answer) {
    report.stores.push_back(
        {store, {answer.sessions.begin(), answer.sessions.end()}, answer.trouble});
  }

  // A process keeps its session, so Ceph is asked once for each.
  std::map<std::string, SessionAnswer> ceph_answers() {
    std::map<std::string, SessionAnswer> answers;
    for (const std::string& cluster : ceph_clusters_) answers[cluster];
    const auto before = std::exchange(watchers_, {});
    const auto hypervisor = make_hypervisor(default_uri(), false);
    for (const RunningGuest& guest : all_guests(default_uri(), *hypervisor).guests) {
      for (const std::string& image : rbd_images_written_by(guest.live_xml)) {
        const std::string key = run_of(guest.name) + image;
        if (!before.contains(key) && !guests_.contains(run_of(guest.name))) continue;
        SessionAnswer& all = answers[ceph_cluster_of(image)];
        const SessionAnswer one =
            before.contains(key) ? SessionAnswer{before.at(key)} : own_ceph_sessions(image);
        if (one.trouble.empty()) watchers_[key] = one.sessions;
        if (!one.trouble.empty()) all.trouble = one.trouble;
        all.sessions.insert(one.sessions.begin(), one.sessions.end());
      }
    }
    return answers;
  }

  const CrmClient crm_;
  const NfsSessions nfs_;
  CibWatch watch_{crm_};
  std::string self_;
  LockSettings settings_;
  std::set<std::string> guests_;
  std::set<std::string> ceph_clusters_;                    // that any node has sessions in
  std::map<std::string, std::set<std::string>> watchers_;  // by a guest's run and image
  std::map<std::string, std::string> refusals_;            // of the last rehearsal, by cluster
  LockReport report_;
  Deadline next_{};
};

}  // namespace

Duty report_sessions(const std::string& state_folder, const CrmClient& crm) {
  return Duty([reporter = std::make_shared<SessionReporter>(state_folder, crm)] {
    reporter->step();
    return std::chrono::milliseconds(200);
  });
}

}  // namespace xvm::agent
