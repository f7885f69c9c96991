#include "agent/guest/storage/store_watch.hpp"

#include "agent/hypervisor/rbd_image.hpp"
#include "agent/system/process/background_call.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {

storage::Reach reach_in(const std::vector<StorageTrouble>& troubles) {
  if (troubles.empty()) return storage::Reach::readable;
  // Another node is no better if it lacks one of the disks, or its side of a mirror is behind.
  return std::ranges::all_of(troubles, &StorageTrouble::is_local) ? storage::Reach::lost_here
                                                                  : storage::Reach::lost;
}

// True: there is a new answer.
template <class Answer, class Call>
bool StoreWatch::follow(Question<Answer>& question, std::int64_t now_ms, Call call) const {
  if (question.is_due(now_ms)) {
    question.answer = in_background(std::move(call));
    question.asked_ms = now_ms;
  }
  if (!question.answer.valid()) return false;
  auto answer = answer_by(question.answer, std::chrono::steady_clock::now() + senses_.patience);
  if (!answer) return false;
  question.last = std::move(answer);
  return true;
}

// To ask for a file's file system could hang too. Until a read has told, its directory stands in.
std::string StoreWatch::store_of(const std::string& path) const {
  if (path.starts_with("/dev/")) return path;
  const auto known = file_systems_.find(path);
  if (known != file_systems_.end()) return std::to_string(known->second);
  const std::string name = name_of_image(path);
  return name.substr(0, name.rfind('/') + 1);
}

void StoreWatch::read(Store& store, std::int64_t now_ms) {
  if (store.read.is_due(now_ms)) store.path = store.disks[store.turn % store.disks.size()].path;
  // A process and a login for each read.
  if (is_rbd_address(store.path)) store.read.every_ms = 2 * storage::read_every_ms;
  const auto call = [read = senses_.read, path = store.path] { return read(path); };
  if (follow(store.read, now_ms, call)) {
    const DirectRead answer = store.read.last.value_or(DirectRead{});
    if (!answer.is_conclusive) ++store.turn;
    if (answer.file_system != 0) file_systems_[store.path] = answer.file_system;
    store.trouble = answer.error;
  } else if (store.read.hangs(now_ms)) {
    store.trouble = no_answer;
  }
  if (store.trouble.empty()) store.outage = {};
}

void StoreWatch::ask_others(Store& store, std::int64_t now_ms) const {
  bool is_read = false;
  bool is_open = false;
  for (const std::string& node : store.mover->other_nodes) {
    Question<bool>& question = store.elsewhere[node];
    follow(question, now_ms, [reads = store.mover->reads_elsewhere, node, path = store.path] {
      return reads(node, path);
    });
    if (question.hangs(now_ms)) question.last = false;
    is_read = is_read || question.last == true;
    is_open = is_open || !question.last;
  }
  if (is_read || !is_open) storage::note_elsewhere(store.outage, is_read, now_ms);
}

void StoreWatch::ask_guests(Store& store, std::int64_t now_ms) const {
  for (const auto& [guest, path] : store.disks) {
    if (!guest->completed_requests) continue;
    Question<RequestCount>& question = store.requests[guest->resource + " " + path];
    const RequestCount before = question.last.value_or(std::nullopt);
    follow(question, now_ms, std::bind_front(guest->completed_requests, path));
    if (before && question.last.value_or(std::nullopt) > before) {
      storage::note_guest_io(store.outage);
    }
  }
}

void StoreWatch::add_mirrors(const std::vector<StoreUser>& guests, std::int64_t now_ms,
                             StorageReport& report) {
  std::vector<std::string> paths;
  for (const StoreUser& guest : guests)
    paths.insert(paths.end(), guest.paths.begin(), guest.paths.end());
  const std::vector<std::string> resources = drbd_resources_of(paths);
  if (resources.empty()) return;
  follow(mirrors_, now_ms, [look = senses_.mirrors, resources] { return look(resources); });
  for (const storage::Mirror& m : mirrors_.last.value_or(MirrorSight{}).mirrors) {
    if (!storage::is_degraded(m)) continue;
    for (const StoreUser& guest : guests) {
      const auto path = std::ranges::find(guest.paths, m.resource, drbd_resource_of);
      if (path == guest.paths.end()) continue;
      StorageTrouble trouble{guest.resource, Reason::mirror_degraded, *path, describe(m)};
      for (const std::string& node : guest.other_nodes) {
        if (!storage::is_fit_target(m, node)) trouble.unfit_nodes.push_back(node);
      }
      report.troubles.push_back(std::move(trouble));
    }
  }
}

StorageReport StoreWatch::look(const std::vector<StoreUser>& guests, std::int64_t now_ms) {
  std::map<std::string, std::uint64_t> still_used;
  for (auto& [name, store] : stores_) {
    store.disks.clear();
    store.mover = nullptr;
  }
  for (const StoreUser& guest : guests) {
    for (const std::string& path : guest.paths) {
      Store& store = stores_[store_of(path)];
      store.disks.push_back({&guest, path});
      if (guest.reads_elsewhere) store.mover = &guest;
      if (file_systems_.contains(path)) still_used[path] = file_systems_[path];
    }
  }
  file_systems_ = std::move(still_used);
  for (auto& [name, store] : stores_) {
    // One that nobody uses any more is kept while its read hangs, for the next guest that does.
    if (store.disks.empty()) {
      if (store.read.answer.valid()) answer_by(store.read.answer, std::chrono::steady_clock::now());
      continue;
    }
    read(store, now_ms);
    if (store.trouble.empty()) {
      for (auto& [node, question] : store.elsewhere) question.last.reset();
      store.requests.clear();
    } else if (store.mover != nullptr) {
      ask_others(store, now_ms);
      if (store.outage.read_elsewhere_since_ms) ask_guests(store, now_ms);
    }
  }
  std::erase_if(stores_, [](const auto& named) {
    return named.second.disks.empty() && !named.second.read.answer.valid();
  });
  StorageReport report;
  for (const StoreUser& guest : guests) {
    for (const std::string& path : guest.paths) {
      const auto store = stores_.find(store_of(path));
      if (store == stores_.end() || store->second.trouble.empty()) continue;
      const std::string name = name_of_image(path);
      report.troubles.push_back({guest.resource, Reason::storage_unavailable, name,
                                 fmt::format("{} {}", name, store->second.trouble),
                                 storage::is_local(store->second.outage, now_ms)});
    }
  }
  add_mirrors(guests, now_ms, report);
  return report;
}

bool StoreWatch::has_hanging_read() const {
  return std::ranges::any_of(stores_, [](const auto& named) {
    const Store& store = named.second;
    return store.read.answer.valid() && !store.trouble.empty() && !is_rbd_address(store.path);
  });
}

}  // namespace xvm::agent
