#include "agent/guest/control/foreign_file_watcher.hpp"

#include "agent/guest/definitions/foreign_firmware.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"

#include <chrono>
#include <map>
#include <thread>
#include <utility>

namespace xvm::agent {

ForeignFileWatcher::ForeignFileWatcher(std::string state_base,
                                       std::function<void(const std::string&)> warn) {
  std::thread([queue = queue_, base = std::move(state_base), warn = std::move(warn)] {
    constexpr std::chrono::seconds retry(15);
    std::map<std::string, std::string> pending;  // with what the log has said of each
    for (auto retry_at = std::chrono::steady_clock::now() + retry;;) {
      std::unique_lock lock(queue->mutex);
      queue->bell.wait_until(lock, retry_at, [&] { return !queue->paths.empty(); });
      if (const auto now = std::chrono::steady_clock::now(); now >= retry_at) {
        retry_at = now + retry;
        for (const auto& [path, told] : pending) queue->paths.insert(path);
      }
      const std::set<std::string> paths = std::exchange(queue->paths, {});
      lock.unlock();
      const auto own = paths.empty() ? nullptr : make_hypervisor(default_uri(), false);
      for (const std::string& path : paths) {
        const ChangedFile end = examine_changed_file(own, path, base);
        if (std::exchange(pending[path], end.warning) != end.warning && !end.warning.empty())
          warn(end.warning);
        if (!end.is_pending) pending.erase(path);
      }
    }
  }).detach();
}

void ForeignFileWatcher::examine_soon(const std::set<std::string>& paths) {
  if (paths.empty()) return;
  const std::scoped_lock lock(queue_->mutex);
  queue_->paths.insert(paths.begin(), paths.end());
  queue_->bell.notify_one();
}

}  // namespace xvm::agent
