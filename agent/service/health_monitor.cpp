#include "agent/service/health_monitor.hpp"

#include "agent/cluster/node/cluster_health.hpp"
#include "agent/guest/control/watch_list.hpp"
#include "agent/guest/definitions/libvirt_files.hpp"
#include "agent/guest/history/history_log.hpp"
#include "agent/guest/storage/storage_report.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/service/libvirt_monitor.hpp"
#include "agent/service/loose_ports.hpp"
#include "agent/service/uplinks.hpp"
#include "agent/system/files/wall_time.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/process/deadline.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

namespace xvm::agent {
namespace {

using node::NodeFault;

constexpr auto health_every = std::chrono::seconds(3);
// Pacemaker forgets private attributes when its daemons restart.
constexpr std::int64_t publish_again_s = 60;
// By then the guest's next node reports its networks.
constexpr std::int64_t remember_user_s = 30;

HistoryRecord event_of(const WatchedGuest& guest, HistoryRecord record) {
  record.node = guest.node;
  record.resource = guest.resource;
  return record;
}

void append_to_history(const std::string& state_folder, std::vector<HistoryRecord> records) {
  (void)in_background([state_folder, records = std::move(records)] {
    for (const HistoryRecord& record : records) (void)HistoryLog::of(state_folder).append(record);
    return true;
  });
}

struct StateDirectory {
  std::string error{};
  std::string list_mark{};
  std::map<std::string, WatchedGuest> guests{};  // by UUID
  StorageReport storage{};
};

// Nothing is synced, so the disk is not kept busy.
std::string try_to_write(const std::string& directory) {
  const std::string path = directory + "/.health";
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600));
  const int error = file.valid() && ::write(file.get(), "\n", 1) == 1 ? 0 : errno;
  (void)::unlink(path.c_str());
  if (error == 0 || error == ENOENT) return {};
  return "ha-xvm " + failed_status("write to", directory, error).text;
}

StateDirectory read_state_directory(const std::string& path, StateDirectory known) {
  known.error = try_to_write(path);
  known.storage = read_storage_report(path);
  const WatchList list(path);
  const std::string mark = change_mark_of(list.path());
  if (std::exchange(known.list_mark, mark) == mark) return known;
  known.guests.clear();
  for (const std::string& uuid : list.uuids()) {
    if (auto guest = list.find(uuid)) known.guests[uuid] = std::move(*guest);
  }
  return known;
}

class HealthMonitor {
 public:
  HealthMonitor(const std::string& state_folder, Tell tell)
      : state_folder_(state_folder), tell_(std::move(tell)) {
    if (!has_libvirt()) return;
    libvirt_.emplace(default_uri(), [=](const std::string& uuid, const std::string& action) {
      if (const auto guest = WatchList(state_folder).find(uuid)) {
        const HistoryRecord fired{
            .type = EventType::watchdog, .at_ms = unix_time_ms(), .text = action};
        append_to_history(state_folder, {event_of(*guest, fired)});
      }
    });
  }

  void look() {
    look_at_state_directory();
    if (changes_.happened() || !loose_.empty()) {
      uplinks_ = read_uplinks(uplinks_);
      networks_ = networks_in_use();
      attach_loose_ports();
    }
    std::set<std::string> uuids;
    for (const auto& [uuid, guest] : state_.guests) {
      if (networks_.contains(uuid)) uuids.insert(uuid);
    }
    const LibvirtHealth libvirt = libvirt_ ? libvirt_->look(uuids) : LibvirtHealth{};
    std::erase_if(noted_, [&](const auto& one) { return !uuids.contains(one.first); });
    for (const std::string& uuid : uuids) note_availability(uuid, libvirt);
    if (!reading_.valid() && !unwritten_.empty())
      append_to_history(state_folder_, std::exchange(unwritten_, {}));
    publish({faults(libvirt), networks(uuids)});
  }

 private:
  // Only those that the last look found too: libvirt may be moving a port to another bridge.
  void attach_loose_ports() {
    const std::vector<LoosePort> before = std::exchange(loose_, find_loose_ports());
    std::erase_if(loose_, [&](const LoosePort& one) { return !state_.guests.contains(one.uuid); });
    stranded_.clear();
    for (const LoosePort& one : loose_) {
      if (std::ranges::count(before, one) == 0) continue;
      if (!one.is_plain || !attach_to_bridge(one)) {
        stranded_.push_back(one);
        continue;
      }
      tell_(fmt::format("{}: its port {} had left the bridge {}, and was put back",
                        state_.guests[one.uuid].resource, one.port, one.bridge));
    }
  }

  void add_port_faults(std::vector<ReportedFault>& all) {
    std::erase_if(port_faults_, [](const auto& one) {
      const auto& [port, since_s] = one.second;
      return !node::misses_bridge(has_link(port.bridge), uptime_s() - since_s);
    });
    for (const LoosePort& one : stranded_) {
      if (const auto guest = state_.guests.find(one.uuid); guest != state_.guests.end())
        port_faults_[guest->second.resource] = {one, uptime_s()};
    }
    for (const auto& [resource, fault] : port_faults_) {
      all.push_back(
          {NodeFault::uplink,
           fmt::format("the port {} of {} has left the bridge {}: restore that bridge, or "
                       "migrate the guest",
                       fault.first.port, resource, fault.first.bridge),
           resource});
    }
  }

  void look_at_state_directory() {
    if (!reading_.valid()) {
      reading_ = in_background(
          [path = state_folder_, known = state_] { return read_state_directory(path, known); });
      reading_s_ = uptime_s();
    }
    if (auto state = answer_by(reading_, std::chrono::steady_clock::now() + health_every / 3)) {
      state_ = std::move(*state);
    } else if (uptime_s() - reading_s_ >= node::unresponsive_after_s) {
      state_.error = state_folder_ + " hangs";
    }
  }

  std::vector<ReportedFault> faults(const LibvirtHealth& libvirt) {
    std::vector<ReportedFault> all;
    const auto& troubles = state_.storage.troubles;
    const auto hung =
        std::ranges::find(troubles, Reason::storage_unavailable, &StorageTrouble::reason);
    if (hung != troubles.end())
      all.push_back({NodeFault::storage, "storage is unavailable: " + hung->text});
    if (!libvirt.error.empty()) {
      all.push_back({NodeFault::hypervisor,
                     fmt::format("libvirt does not answer ({}): restart libvirtd or virtqemud, "
                                 "which does not disturb the guests",
                                 libvirt.error)});
    }
    if (!state_.error.empty())
      all.push_back({NodeFault::state_directory, state_.error + "; repair that file system"});
    add_port_faults(all);
    for (const auto& [uuid, seconds] : libvirt.frozen) {
      const std::string& resource = state_.guests[uuid].resource;
      // Its storage is the first cause, and a restart would not help.
      if (std::ranges::count(troubles, resource, &StorageTrouble::resource) > 0) continue;
      all.push_back({NodeFault::emulator,
                     fmt::format("the QEMU process of {0} is frozen: its monitor does not answer. "
                                 "To end it and boot the guest: xvm restart --force {0}",
                                 resource),
                     resource});
    }
    return all;
  }

  std::vector<ReportedNetwork> networks(const std::set<std::string>& uuids) {
    for (const std::string& uuid : uuids)
      users_[state_.guests[uuid].resource] = {uptime_s(), networks_[uuid]};
    std::erase_if(users_,
                  [](const auto& one) { return uptime_s() - one.second.first > remember_user_s; });
    std::map<std::string, ReportedNetwork> by_name;
    for (const auto& [name, uplink] : uplinks_) by_name[name].uplink = uplink;
    for (const auto& [resource, use] : users_) {
      for (const std::string& name : use.second) by_name[name].users.push_back(resource);
    }
    std::vector<ReportedNetwork> all;
    all.reserve(by_name.size());
    for (auto& [name, one] : by_name) all.push_back({name, one.uplink, std::move(one.users)});
    return all;
  }

  // Also of a guest that is well at first sight: the service may have been restarted in an outage.
  void note_availability(const std::string& uuid, const LibvirtHealth& libvirt) {
    const std::set<std::string>& networks = networks_[uuid];
    const auto is_down = [this](const std::string& name) {
      return uplinks_.contains(name) && uplinks_[name] == node::Uplink::down;
    };
    const auto is_hung = [&](const StorageTrouble& one) {
      return one.reason == Reason::storage_unavailable &&
             one.resource == state_.guests[uuid].resource;
    };
    HistoryRecord now{.type = EventType::recovered, .at_ms = unix_time_ms()};
    if (const auto frozen = libvirt.frozen.find(uuid); frozen != libvirt.frozen.end()) {
      now.type = EventType::frozen;
      now.text = "its QEMU process did not answer";
      now.since_ms = now.at_ms - static_cast<std::uint64_t>(frozen->second) * 1'000;
    } else if (std::ranges::any_of(state_.storage.troubles, is_hung)) {
      now.type = EventType::cut_off;
      now.text = "its storage was unavailable";
    } else if (const auto ports = std::ranges::count(stranded_, uuid, &LoosePort::uuid);
               ports > 0 && ports >= std::ssize(networks)) {
      now.type = EventType::cut_off;
      now.text = "its port had left its bridge";
    } else if (!networks.empty() && std::ranges::all_of(networks, is_down)) {
      now.type = EventType::cut_off;
      now.text = fmt::format("the uplink of {} was down", fmt::join(networks, " and "));
    }
    const auto [noted, is_new] = noted_.try_emplace(uuid, EventType::recovered);
    if (std::exchange(noted->second, now.type) != now.type || (is_new && published_.empty()))
      unwritten_.push_back(event_of(state_.guests[uuid], std::move(now)));
  }

  void publish(const HealthReport& report) {
    for (const ReportedFault& fault : report.faults) {
      if (std::ranges::count(told_, fault) == 0) tell_(fault.text);
    }
    told_ = report.faults;
    const std::string value = to_attribute(report);
    if (value == published_ && uptime_s() - published_s_ < publish_again_s) return;
    if (!health_attribute({}).write(value)) return;
    published_ = value;
    published_s_ = uptime_s();
  }

  const std::string state_folder_;
  const Tell tell_;
  std::optional<LibvirtMonitor> libvirt_;
  StateDirectory state_;
  std::future<StateDirectory> reading_;
  std::int64_t reading_s_ = 0;
  LinkChanges changes_;
  Uplinks uplinks_;
  std::vector<LoosePort> loose_;
  std::vector<LoosePort> stranded_;  // those that cannot be put back
  std::map<std::string, std::pair<LoosePort, std::int64_t>>
      port_faults_;                                        // by resource: as seen last
  std::map<std::string, std::set<std::string>> networks_;  // by UUID
  // By resource: when it last ran here, and on which networks.
  std::map<std::string, std::pair<std::int64_t, std::set<std::string>>> users_;
  std::map<std::string, EventType> noted_;  // by UUID
  std::vector<HistoryRecord> unwritten_;    // while the state directory hangs
  std::vector<ReportedFault> told_;
  std::string published_;
  std::int64_t published_s_ = 0;
};

}  // namespace

Duty monitor_health(const std::string& state_folder, const Tell& tell) {
  return Duty([monitor = std::make_shared<HealthMonitor>(state_folder, tell)] {
    monitor->look();
    return health_every;
  });
}

}  // namespace xvm::agent
