#include "agent/service/history_keeper.hpp"

#include "agent/cluster/node/cluster_peers.hpp"
#include "agent/cluster/node/marks.hpp"
#include "agent/guest/history/event_hooks.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/pacemaker/host_presence.hpp"
#include "agent/pacemaker/live_cib.hpp"
#include "agent/service/cluster_changes.hpp"
#include "agent/service/peer_link.hpp"
#include "agent/system/config/node_names.hpp"
#include "agent/system/config/text_file.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/files/wall_time.hpp"
#include "agent/system/process/deadline.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <future>

namespace xvm::agent {
namespace {

constexpr std::uint64_t shortest_pause_ms = 2'000;  // between two looks
constexpr std::uint64_t after_news_ms = 30'000;
// A short migration is over by then.
constexpr std::uint64_t news_age_ms = 10'000;
constexpr std::uint64_t rare_ms = 60'000;
constexpr std::uint64_t sign_of_life_ms = 5'000;
// Corosync has dropped a dead node by then.
constexpr std::uint64_t membership_lag_ms = 90'000;
// The other nodes' records of an event have arrived by then.
constexpr std::uint64_t hook_delay_ms = 5'000;

class HistoryKeeper {
 public:
  HistoryKeeper(std::string state_folder, const CrmClient& crm, Tell tell)
      : state_folder_(std::move(state_folder)),
        crm_(crm.within(10'000)),
        tell_(std::move(tell)),
        log_(HistoryLog::of(state_folder_)) {}

  void tick() {
    const std::uint64_t now_ms = unix_time_ms();
    const std::uint64_t size = log_.own_size();
    const bool has_news = std::exchange(size_, size) != size;
    if (has_news) {
      for (auto& [node, link] : links_) link.send_history();
      if (news_ms_ <= looked_ms_) first_news_ms_ = now_ms;
      news_ms_ = now_ms;
    }
    if (cib_.has_new_configuration() || has_news) {
      const std::string settings = noticeable_settings(crm_.cib().query().output);
      is_due_ |= std::exchange(settings_, settings) != settings || settings.empty();
    }
    note_losses(now_ms);
    if (now_ms - looked_ms_ >= pause_ms(now_ms)) look();
    if (self_.empty()) return;
    if (now_ms - touched_ms_ >= sign_of_life_ms) {
      (void)::utimensat(AT_FDCWD, boot_file().c_str(), nullptr, 0);
      touched_ms_ = now_ms;
    }
    run_hooks(now_ms);
  }

 private:
  std::uint64_t pause_ms(std::uint64_t now_ms) const {
    if (is_due_) return failures_ < 30 ? shortest_pause_ms : rare_ms;
    std::uint64_t pause = std::numeric_limits<std::uint64_t>::max();
    // The CIB has shown no cause for them, and each look slows migrations down.
    if (news_ms_ > looked_ms_ && now_ms - first_news_ms_ >= news_age_ms) pause = after_news_ms;
    for (const auto& [node, link] : links_) {
      const std::uint64_t silence_ms = link.signs().silence_ms(now_ms);
      if (silence_ms > 0)
        pause = std::min(pause, silence_ms < membership_lag_ms ? shortest_pause_ms : rare_ms);
    }
    return pause;
  }

  void look() {
    looked_ms_ = unix_time_ms();
    if (self_.empty() || looked_ms_ - linked_ms_ >= rare_ms) link_peers();
    std::optional<CrmStatus> now = self_.empty() ? std::nullopt : crm_.status();
    is_due_ = !now || !now->is_member(name_in(*now, self_));
    failures_ = is_due_ ? failures_ + 1 : 0;
    if (!now || is_due_) return;
    // During an election nobody tells.
    is_due_ = !now->is_quorate.has_value();
    if (is_due_ && status_) now->is_quorate = status_->is_quorate;
    for (HistoryRecord& record : changes_between(status_, *now, name_in(*now, self_))) {
      // `xvm restart` disables it for a moment.
      if (record.type == EventType::disabled &&
          read_marks(crm_).value_or(Marks{}).restarts.contains(record.resource))
        continue;
      // Until its probes, Pacemaker may list what ran here before the boot.
      if (record.type == EventType::running && alive_before_boot_ms_ != 0) continue;
      record.at_ms = looked_ms_;
      note(std::move(record));
    }
    note_fencings(*now);
    for (const auto& [node, link] : links_) {
      if (now->is_member(name_in(*now, node))) was_member_ms_[node] = looked_ms_;
    }
    if (status_ && status_->nodes.size() != now->nodes.size()) linked_ms_ = 0;
    status_ = std::move(now);
  }

  static std::string name_in(const CrmStatus& status, const std::string& node) {
    for (const CrmNode& n : status.nodes) {
      if (same_node(n.name, node)) return n.name;
    }
    return node;
  }

  // The controller writes a lost node's state to the CIB at once, also before it has a DC.
  void note_losses(std::uint64_t now_ms) {
    const auto is_silent = [&](const auto& link) {
      return link.second.signs().silence_ms(now_ms) > 0;
    };
    if ((noticed_ms_.empty() && std::ranges::none_of(links_, is_silent)) || !crm_.live) return;
    const auto copy = crm_.live->read(in_seconds(1)).copy;
    if (!copy) return;
    for (const auto& [node, presence] : presence_of_hosts(copy->document.child("cib"))) {
      if (presence == storage::HostPresence::member) {
        noticed_ms_.erase(node);
      } else {
        noticed_ms_.try_emplace(node, now_ms);
      }
    }
  }

  void link_peers() {
    ClusterPeers peers = find_peers(state_folder_);
    if (peers.self.empty())
      peers = find_peers(state_folder_, read_marks(crm_).value_or(Marks{}).state_folders);
    if (peers.self.empty()) return;
    if (std::exchange(self_, peers.self).empty()) note_boot();
    std::erase_if(links_,
                  [&](const auto& link) { return peers.uris[link.first] != link.second.uri(); });
    for (const auto& [node, uri] : peers.uris) {
      if (!uri.empty()) links_.try_emplace(node, uri, log_);
    }
    linked_ms_ = looked_ms_;
  }

  void note(HistoryRecord record) const {
    record.node = self_;
    log_.append(std::move(record));
  }

  std::string boot_file() const { return log_.directory() + "/boot"; }

  // The file names the boot in which it was written, and is touched as a sign of life. A boot is
  // the start of init, since a node in a container keeps its kernel.
  void note_boot() {
    const Emulator init = identify(1).value_or(Emulator{});
    const std::string boot = init.boot_id + " " + std::to_string(init.start_ticks);
    const std::string former = read_text_file(boot_file()).text;
    if (former == boot) return;
    struct stat touched {};
    timespec uptime{};
    ::clock_gettime(CLOCK_BOOTTIME, &uptime);
    if (!former.empty() && ::stat(boot_file().c_str(), &touched) == 0) {
      // A second less, because the uptime is cut to whole seconds.
      const std::uint64_t booted_ms =
          unix_time_ms() - static_cast<std::uint64_t>(uptime.tv_sec) * 1'000 +
          init.start_ticks * 1'000 / static_cast<std::uint64_t>(::sysconf(_SC_CLK_TCK)) - 1'000;
      const std::uint64_t alive_ms = static_cast<std::uint64_t>(touched.st_mtime) * 1'000;
      alive_before_boot_ms_ = alive_ms;
      note({.type = EventType::booted,
            .at_ms = std::max(booted_ms, alive_ms),
            .since_ms = std::max(alive_ms, std::min(alive_ms + sign_of_life_ms / 2, booted_ms))});
    }
    (void)make_folder(log_.directory());
    (void)open_folder(log_.directory()).folder.replace("boot", boot);
  }

  void note_fencings(const CrmStatus& status) {
    std::vector<Fencing> fencings = crm_.fence_history();
    // A device that answers after the timeout is listed as a success, but Pacemaker ignores it.
    const auto is_unaccepted = [&](const Fencing& f) {
      const CrmNode* target = status.node(f.target);
      return target != nullptr && target->unclean == true && std::ranges::count(fencings_, f) == 0;
    };
    if (std::erase_if(fencings, is_unaccepted) > 0) is_due_ = true;
    if (fencings == fencings_) return;
    const std::vector<HistoryRecord> known = log_.read();
    for (const Fencing& f : fencings_ = fencings) {
      HistoryRecord record{
          .type = EventType::fenced,
          .at_ms = static_cast<std::uint64_t>(f.completed_s) * 1'000,
          .subject = f.target,
          .actor = f.executioner,
          .noticed_ms = noticed_ms_.contains(f.target) ? noticed_ms_[f.target] : 0};
      if (same_node(self_, f.target)) record.subject = self_;
      for (const auto& [node, link] : links_) {
        if (!same_node(node, f.target)) continue;
        record.subject = node;
        const std::uint64_t died_ms = link.signs().death_before(record.at_ms);
        // Otherwise only its libvirt was silent.
        const std::uint64_t member_ms = std::min(was_member_ms_[node], record.at_ms);
        if (member_ms < died_ms + membership_lag_ms) record.since_ms = died_ms;
        // A blackout: it has not been seen since this node went down. Its own boot corrects that.
        if (was_member_ms_[node] == 0 && link.signs().last_ms == 0 &&
            alive_before_boot_ms_ < record.at_ms)
          record.since_ms = alive_before_boot_ms_;
      }
      if (is_new_fencing(record, known)) note(std::move(record));
    }
  }

  void run_hooks(std::uint64_t now_ms) {
    using namespace std::chrono_literals;
    if (hooks_.valid() && hooks_.wait_for(0s) != std::future_status::ready) return;
    if (hooks_.valid()) std::ranges::for_each(hooks_.get(), tell_);
    if (now_ms < notified_ms_) notified_ms_ = 0;  // the clock was set back
    if (news_ms_ <= notified_ms_ || now_ms < notified_ms_ + 2 * hook_delay_ms) return;
    notified_ms_ = now_ms - hook_delay_ms;
    hooks_ = std::async(std::launch::async, [hooks = EventHooks{log_, self_},
                                             until = notified_ms_] { return hooks.run(until); });
  }

  const std::string state_folder_;
  const CrmClient crm_;
  CibWatch cib_{crm_};
  const Tell tell_;
  const HistoryLog log_;
  std::string self_;
  std::string settings_;
  std::map<std::string, PeerLink> links_;
  std::optional<CrmStatus> status_;
  std::vector<Fencing> fencings_;
  std::map<std::string, std::uint64_t> was_member_ms_;
  std::map<std::string, std::uint64_t> noticed_ms_;  // by lost node
  bool is_due_ = true;                               // a look
  int failures_ = 0;                                 // of looks, in a row
  std::uint64_t alive_before_boot_ms_ = 0;
  std::uint64_t size_ = 0;
  std::uint64_t looked_ms_ = 0;
  std::uint64_t linked_ms_ = 0;
  std::uint64_t touched_ms_ = 0;
  std::uint64_t news_ms_ = 0;
  std::uint64_t first_news_ms_ = 0;  // since the last look
  std::uint64_t notified_ms_ = 0;
  std::future<std::vector<std::string>> hooks_;
};

}  // namespace

Duty keep_history(const std::string& state_folder, const CrmClient& crm, const Tell& tell) {
  return Duty([=, keeper = std::shared_ptr<HistoryKeeper>()]() mutable {
    if (!keeper) {
      (void)make_folder(state_folder);
      (void)make_folder(HistoryLog::of(state_folder).directory());
      keeper = std::make_shared<HistoryKeeper>(state_folder, crm, tell);
    }
    keeper->tick();
    return std::chrono::seconds(1);
  });
}

}  // namespace xvm::agent
