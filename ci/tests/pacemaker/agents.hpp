// For tests: one guest on real nodes (ci/node: libvirtd and QEMU in namespaces) under
// ocf:ha-xvm:guest or under Debian's ocf:heartbeat:VirtualDomain, each called with the environment
// that Pacemaker gives it.
//
//   Agents a(Agent::ours);
//   EXPECT_EQ(a.call("A", "start").code, 0);
//   EXPECT_EQ(a.runs_on(), "A");
#pragma once

#include "ci/tests/real_cluster/real_cluster.hpp"

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace xvm::pacemaker_agents {

using real_cluster::Ran;

enum class Agent { ours, virtual_domain };

struct GuestOptions {
  std::string words{};                          // further words for `ci/node domain`
  std::map<std::string, std::string> values{};  // further parameters of the agent
  // Of the guest's definition: what a regular expression finds, and what it becomes.
  std::vector<std::pair<std::string, std::string>> edits{};
};

class Agents {
 public:
  explicit Agents(Agent agent, GuestOptions options = {});
  ~Agents();
  Agents(const Agents&) = delete;
  Agents& operator=(const Agents&) = delete;

  // ACTION as Pacemaker calls it on `node`; "monitor" is the repeated one, "probe" the first look.
  // `more`: "NAME=value NAME=value", after all others.
  Ran call(const std::string& node, const std::string& action, const std::string& more = {}) const;
  // ocf-tester of resource-agents, run on `node`.
  Ran ocf_tester(const std::string& node) const;
  // migrate_to, migrate_from and stop, as a live move goes; the exit codes as "0 0 0".
  std::string move(const std::string& from, const std::string& to) const;

  Ran node(const std::string& words) const;
  Ran virsh(const std::string& node, const std::string& words) const;

  // The folder of the guest's file is gone on this node alone, as a file system that is not
  // mounted.
  void lose_configuration(const std::string& node) const;
  // What crm_mon tells on every node from now on. `lost`: silent and not fenced yet.
  enum class Told { online, lost, fenced };
  void tell_cluster(const std::map<std::string, Told>& nodes) const;

  std::string state(const std::string& node) const;    // virsh's word; "absent", "unknown"
  std::string runs_on() const;                         // "A", "B", "AB", ""
  std::string console(const std::string& node) const;  // all that the guest said there
  std::string boot_id(const std::string& node) const;
  bool boots(const std::string& node) const;  // waits until the guest says READY
  bool eventually(const std::function<bool()>& holds, int seconds = 60) const;

  const std::string& folder() const { return folder_; }
  std::string program() const;

 private:
  std::string variables(const std::string& node, const std::string& action) const;
  std::map<std::string, std::string> values(const std::string& node) const;
  void clean() const;

  Agent agent_;
  GuestOptions options_;
  std::string folder_;
  std::string admin_;
  mutable bool was_hurt_ = false;  // a daemon or a node was: it is started again at the end
};

// The guest runs on A.
class Running : public Agents {
 public:
  explicit Running(Agent agent, GuestOptions options = {});
};

}  // namespace xvm::pacemaker_agents
