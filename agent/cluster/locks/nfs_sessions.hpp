// A session on a Linux NFS server is a client id, which a host gets anew when it mounts. The node
// asks over SSH, with a key of its own that can only run agent/package/bin/nfs-locks there.
#pragma once

#include "agent/cluster/locks/lock_settings.hpp"
#include "agent/cluster/locks/session_answer.hpp"

namespace xvm::agent {

class NfsSessions {
 public:
  explicit NfsSessions(const std::string& state_folder)
      : folder_(state_folder + "/.lock-release") {}

  // It creates the key if need be. Empty: that has failed.
  std::string public_key() const;
  // Before these servers are asked.
  void trust(const LockSettings& settings) const;

  SessionAnswer own(const std::string& address) const;
  // Returns what went wrong.
  std::string release(const std::string& address, const std::set<std::string>& sessions) const;

 private:
  CommandRun ask(const std::string& address, const std::string& request) const;

  std::string folder_;
};

}  // namespace xvm::agent
