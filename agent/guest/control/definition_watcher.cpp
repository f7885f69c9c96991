#include "agent/guest/control/definition_watcher.hpp"

#include "agent/guest/control/firmware_watcher.hpp"
#include "agent/guest/control/foreign_file_watcher.hpp"
#include "agent/guest/control/last_decision.hpp"
#include "agent/guest/control/newcomer.hpp"
#include "agent/guest/control/shared_definition.hpp"
#include "agent/guest/control/storage_health.hpp"
#include "agent/guest/control/watch_list.hpp"
#include "agent/guest/definitions/firmware_file.hpp"
#include "agent/guest/definitions/keeper.hpp"
#include "agent/guest/definitions/libvirt_files.hpp"
#include "agent/guest/history/history_log.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/stand_in_name.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/hypervisor/xen/toolstack_hypervisor.hpp"
#include "agent/system/files/wall_time.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <map>
#include <mutex>
#include <thread>

namespace xvm::agent {
namespace {

using namespace std::chrono_literals;

std::optional<Prepared> prepare_listed(const std::string& state_base, const std::string& uuid) {
  const auto guest = WatchList(state_base).find(uuid);
  return guest ? prepare_watched(state_base, uuid, *guest) : std::nullopt;
}

DefinitionPlaces places_of_watched(const Prepared& p) {
  DefinitionPlaces places = places_of(p, make_hypervisor);
  // A dead node must not delay the others. Whoever answers later is sent the version all the same.
  places.patience.peers = 100ms;
  places.patience.delivery = 1s;
  return places;
}

LogSettings log_settings() { return {.tag = "ha-xvm", .to_stderr = ::isatty(STDERR_FILENO) != 0}; }

class Watcher : public std::enable_shared_from_this<Watcher> {
 public:
  explicit Watcher(std::string state_base)
      : storage(state_base),
        foreign(state_base, [](const std::string& text) { Log(log_settings()).warning(text); }),
        state_base_(std::move(state_base)) {}

  // One change rewrites several files. A save that waits for a dead node does not delay the next.
  void look_soon(const std::string& uuid) {
    constexpr int most_at_once = 4;
    const std::scoped_lock lock(mutex_);
    Guest& guest = guests_[uuid];
    if (std::exchange(guest.is_due, true) || guest.threads == most_at_once) return;
    ++guest.threads;
    std::thread([self = shared_from_this(), uuid] {
      std::this_thread::sleep_for(10ms);
      while (self->takes_turn(uuid)) self->look(uuid);
    }).detach();
  }

  // Whether a guest is listed or not: the cluster manager may not know that it is here.
  void follow(const FileNews& news) {
    if (!news.has_gaps && news.domains.empty() && news.entries.empty()) return;
    std::set<std::string> names = news.domains;
    std::set<std::string> due = news.entries;
    const std::vector<std::string> listed = WatchList(state_base_).uuids();
    std::erase_if(due,
                  [&](const auto& entry) { return !std::ranges::binary_search(listed, entry); });
    if (news.has_gaps) {
      names.merge(names_of_active_domains());
      due.insert(listed.begin(), listed.end());
    }
    for (const std::string& name : names) {
      std::optional<ActiveDomain> domain = read_active_domain(name);
      const std::scoped_lock lock(mutex_);
      for (auto& [uuid, guest] : guests_) {
        if (!guest.domain || guest.domain->name != name) continue;
        guest.domain.reset();
        due.insert(uuid);
      }
      if (!domain || is_stand_in(name) || !records::uuid_fault("", domain->uuid).empty()) continue;
      due.insert(domain->uuid);
      guests_[domain->uuid].domain = domain;
    }
    for (const std::string& uuid : due) look_soon(uuid);
  }

  Log log{log_settings()};
  StorageWatcher storage;
  FirmwareWatcher firmware;
  ForeignFileWatcher foreign;

 private:
  struct Guest {
    std::optional<ActiveDomain> domain;
    bool is_due = false;
    int threads = 0;
  };

  bool takes_turn(const std::string& uuid) {
    const std::scoped_lock lock(mutex_);
    Guest& guest = guests_[uuid];
    if (std::exchange(guest.is_due, false)) return true;
    if (--guest.threads == 0 && !guest.domain) guests_.erase(uuid);
    return false;
  }

  std::optional<ActiveDomain> active_domain(const std::string& uuid) {
    const std::scoped_lock lock(mutex_);
    const auto guest = guests_.find(uuid);
    return guest == guests_.end() ? std::nullopt : guest->second.domain;
  }

  // No method follows a manual stop or migration. The pause is for the last change of its firmware
  // state, and for Xen, which reboots a guest as a new domain.
  void unlist_soon(const DefinitionPlaces& places) {
    std::thread([self = shared_from_this(), places, ended_ms = unix_time_ms()] {
      std::this_thread::sleep_for(3s);
      const std::string& uuid = places.key.uuid;
      const Seen seen = classify(places.at(places.self)->observe(places.key).seen);
      if (!proves_inactive(seen) || self->active_domain(uuid)) return;
      const WatchList list(self->state_base_);
      if (const std::optional<WatchedGuest> guest = list.find(uuid)) {
        HistoryLog::of(self->state_base_)
            .append({.type = EventType::emulator_ended,
                     .node = guest->node,
                     .resource = guest->resource,
                     .since_ms = ended_ms});
      }
      list.remove(uuid);
      // It may have come back just now.
      if (self->active_domain(uuid)) self->look_soon(uuid);
    }).detach();
  }

  void watch_firmware(const std::string& uuid, const std::string& resource,
                      const std::string& definition) {
    FirmwareWatcher::Guest guest;
    for (FirmwareFile& file : firmware_files(definition))
      guest.paths.push_back(std::move(file.path));
    if (guest.paths.empty()) return;
    guest.paths.push_back(fmt::format("{}/{}/{}", state_base_, resource, kept_configuration));
    guest.places = [base = state_base_, uuid] {
      const auto prepared = prepare_listed(base, uuid);
      return prepared ? std::optional(places_of_watched(*prepared)) : std::nullopt;
    };
    guest.warn = [self = shared_from_this(), resource](const std::string& errors) {
      self->log.warning(resource + ": " + errors);
    };
    firmware.watch(uuid, std::move(guest));
  }

  void look(const std::string& uuid) {
    const std::optional<ActiveDomain> domain = active_domain(uuid);
    const bool is_listed = WatchList(state_base_).find(uuid).has_value();
    if (!is_listed &&
        !(domain && list_newcomer(state_base_, *domain, *make_hypervisor(default_uri(), false))))
      return;
    const auto prepared = prepare_listed(state_base_, uuid);
    if (!prepared) return;
    const DefinitionPlaces places = places_of_watched(*prepared);
    if (!domain) unlist_soon(places);
    if (!is_listed) {
      HistoryLog::of(state_base_)
          .append({.type = EventType::emulator_began,
                   .node = prepared->resource->node_name(places.self),
                   .resource = places.resource});
    }
    const auto stored = [&places] { return places.own().read().stored.content.definition; };
    // A save may wait for the very storage that hangs.
    const std::string before = stored();
    storage.note(uuid, *prepared->resource, before);
    for (const FirmwareFile& file : domain ? std::vector<FirmwareFile>() : firmware_files(before))
      foreign.examine_soon({file.path});
    watch_firmware(uuid, places.resource, before);
    if (domain && domain->seen == Seen::incomplete) keep_edit_of_leaving_guest(places);
    bool is_changed = false;
    if (is_save_due(places, definitions::Occasion::watch)) {
      const Saved saved = save_definition(places, definitions::Occasion::watch, places.self);
      is_changed = saved.is_change;
      if (saved.drops_edit) {
        log.warning(places.resource +
                    ": it has arrived without an edit that was made during the migration; see "
                    "xvm status");
      }
      if (saved.is_change && saved.trouble.empty()) {
        log.info(places.resource + ": saved the changed definition");
      } else if (saved.is_change) {
        log.warning(fmt::format("{}: could not fully save the changed definition: {}",
                                places.resource, saved.trouble));
      }
    }
    const std::string definition = stored();
    storage.note(uuid, *prepared->resource, definition);
    // Only the home of a guest saves its firmware, and this node may have just become that.
    watch_firmware(uuid, places.resource, definition);
    const auto facts = read_any_definition(definition);
    if (facts && is_changed && !before.empty() && definition != before) {
      HistoryLog::of(state_base_)
          .append({.type = EventType::edited,
                   .node = prepared->resource->node_name(places.self),
                   .resource = places.resource,
                   .guest = facts->name});
    }
  }

  std::string state_base_;
  std::mutex mutex_;
  std::map<std::string, Guest> guests_;
};

// After an upgrade the new program takes over; after a removal there is none.
bool is_replaced(const std::string& program) {
  std::error_code gone;
  return !std::filesystem::equivalent("/proc/self/exe", program, gone);
}

}  // namespace

bool watch_definitions(const std::string& state_base) {
  const WatchList list(state_base);
  const auto watcher = std::make_shared<Watcher>(state_base);
  std::error_code unknown;
  const std::string program = std::filesystem::read_symlink("/proc/self/exe", unknown);
  LibvirtFiles files(list.path());
  if (!files.hears()) {
    watcher->log.error("cannot watch libvirt's files: increase fs.inotify.max_user_instances");
    return false;
  }
  // A method adds its guest and then tries the lock, so the list is read again without it.
  const auto has_work = [&] { return !list.uuids().empty() || awaits_guests(state_base); };
  while (has_work()) {
    const NodeLock lock = list.take_lock(200);
    if (!lock.held()) return true;
    for (FileNews news{.has_gaps = true}; has_work(); news = files.await(1s)) {
      watcher->foreign.examine_soon(news.firmware);
      const std::vector<std::string> uuids = list.uuids();
      watcher->storage.look(uuids, watcher->log);
      watcher->firmware.keep_only(uuids);
      if (!unknown && is_replaced(program) && !watcher->storage.has_hanging_read()) {
        ::execl(program.c_str(), "xvm", "watch", "--state-folder", state_base.c_str(), nullptr);
        return true;
      }
      watcher->follow(news);
    }
    watcher->storage.end();
  }
  return true;
}

}  // namespace xvm::agent
