#include "agent/guest/storage/boot_attempt.hpp"

#include "agent/guest/definitions/disk_images.hpp"
#include "agent/system/process/background_call.hpp"

#include <thread>
#include <utility>

namespace xvm::agent {
namespace {

Hindrance hindrance_of_guest(const std::string& definition, Hypervisor& own, const Drbd& drbd) {
  const GuestStorage storage = storage_of(definition, own);
  Hindrance found = find_hindrance(storage, drbd);
  if (found.reason != Reason::none || storage.unresolved.empty()) return found;
  TargetNeeds pools;
  pools.definition.volumes = storage.unresolved;
  HomeAnswer home = own.could_boot(pools, {});
  if (home.could_boot) return {};
  return {Reason::storage_unavailable, std::move(home.detail)};
}

}  // namespace

Hindrance BootAttempts::look(const BootOrder& order, const std::string& definition) {
  if (!looking_.valid()) {
    looking_ = in_background([definition, own = order.own, drbd = order.drbd] {
      return hindrance_of_guest(definition, *own, drbd);
    });
  }
  if (auto found = answer_by(looking_, std::chrono::steady_clock::now() + order.patience)) {
    return *found;
  }
  const std::vector<WritableDisk> disks = disks_written_by(definition);
  return {.reason = Reason::storage_unavailable,
          .text = "no answer from " + list_of_disks(disks),
          .forbids_boot = true,
          .path = disks.size() == 1 ? disks.front().image.path : ""};
}

bool BootAttempts::is_read_elsewhere(const BootOrder& order, const std::string& path) {
  if (path.empty()) return false;
  for (std::size_t i = 0; i < order.peers.size(); ++i) {
    if (reading_[i].valid()) continue;
    reading_[i] = in_background([peer = order.peers[i], path] { return peer->can_read(path); });
  }
  const auto end = std::chrono::steady_clock::now() + order.patience / 5;
  bool is_read = false;
  for (auto& [peer, answer] : reading_) {
    if (answer.valid() && answer_by(answer, end).value_or(false)) is_read = true;
  }
  return is_read;
}

void BootAttempts::tell(const BootOrder& order, const Hindrance& now) {
  if (std::exchange(told_, now.text) != now.text && order.tell) order.tell(now);
}

std::chrono::milliseconds BootAttempts::hindered_for() const {
  const auto now = std::chrono::steady_clock::now();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now - hindered_since_.value_or(now));
}

BootEnd BootAttempts::boot(const BootOrder& order) {
  const std::string definition = order.own->dump_definition(order.key).definition;
  const auto began = std::chrono::steady_clock::now();
  auto end = began + order.patience;
  Hindrance found = look(order, definition);
  if (!found.forbids_boot) {
    Called created = order.create();
    if (created.outcome == CallOutcome::refused) {
      end = std::chrono::steady_clock::now() + order.patience;
      // What has passed meanwhile explains it as well.
      if (Hindrance after = look(order, definition); after.reason != Reason::none) found = after;
    }
    if (created.outcome != CallOutcome::refused || found.reason == Reason::none) {
      tell(order, {});
      return {std::move(created)};
    }
  }
  if (!hindered_since_) hindered_since_ = began;
  BootEnd hindered{{CallOutcome::refused, found.text}, found.reason};
  tell(order, found);
  const bool is_spared = (found.reason == Reason::mirror_behind && !order.peers.empty()) ||
                         is_read_elsewhere(order, found.path);
  // Storage that comes back for all may reach another node first.
  while (std::chrono::steady_clock::now() < end) {
    std::this_thread::sleep_for(order.patience / 25);
    if (look(order, definition).text != found.text) return hindered;
  }
  hindered.spares_another = is_spared;
  return hindered;
}

}  // namespace xvm::agent
