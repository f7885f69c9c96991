// Keeps the TPM state and UEFI variables that people put on this node for guests that run elsewhere
// (foreign_firmware.hpp). Any thread. Has one of its own for the life of the process, which libvirt
// may block.
#pragma once

#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <set>
#include <string>

namespace xvm::agent {

class ForeignFileWatcher {
 public:
  ForeignFileWatcher(std::string state_base, std::function<void(const std::string&)> warn);

  // These have been written, or their guest has left.
  void examine_soon(const std::set<std::string>& paths);

 private:
  struct Queue {
    std::mutex mutex;
    std::condition_variable bell;
    std::set<std::string> paths;
  };
  std::shared_ptr<Queue> queue_ = std::make_shared<Queue>();
};

}  // namespace xvm::agent
