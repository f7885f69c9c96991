// What can be seen of a node of a lab from outside, however it is made: power, standstill, its
// daemon, definitions, guests and their consoles. It asks neither the agent nor the manager.
//
//   const auto node = lab_node(place, "n1");
//   node->look();   if (node->emulator("web")) ...
#pragma once

#include "ci/tests/real_cluster/histories.hpp"
#include "fakes/node/node.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

namespace xvm::lab {

// Where a performance finds the lab, its programs and its guests, and how it calls ci/node and
// ci/lab. For nodes under Xen ci/xen-lab has the words of ci/node.
//
//   place.node("power-off n1");

using real_cluster::Ran;

// What the nodes run their guests with.
enum class Platform : std::uint8_t { qemu, xen };

struct LabPlace {
  std::string folder;    // of the lab
  std::string ci;        // of the checkout
  std::string programs;  // build/release/bin
  Platform platform = Platform::qemu;

  bool is_xen() const { return platform == Platform::xen; }
  std::string cluster() const { return folder + "/cluster"; }
  // Where the nodes find them (ci/cluster/gds.sh).
  std::string node_programs() const { return is_xen() ? "/opt/xen-lab/bin" : programs; }
  // What the agent keeps on the node that the line runs on.
  std::string state() const {
    return is_xen() ? "/var/lib/ha-xvm/performance" : cluster() + "/state/$(uname -n)";
  }
  std::string stage() const { return cluster() + "/stage"; }
  std::string admin() const { return folder + "/shared/admin"; }
  std::string uri() const { return is_xen() ? "xen:///system" : "qemu:///system"; }
  std::string peer_uri(const std::string& node) const {
    return (is_xen() ? "xen+tcp://" : "qemu+tcp://") + node + "/system";
  }
  std::string nodes_program() const { return ci + (is_xen() ? "/xen-lab" : "/node"); }
  Ran node(const std::string& words) const {
    return real_cluster::run("XVM_LAB=" + folder + " " + nodes_program() + " " + words, 200);
  }
  Ran lab(const std::string& words) const {
    return real_cluster::run("XVM_LAB=" + folder + " XVM_PROGRAMS=" + programs +
                                 " XVM_LAB_NODES=" + nodes_program() + " " + ci + "/lab " + words,
                             is_xen() ? 1200 : 400);
  }
};

// What executes a guest: a process, or a domain of Xen.
struct Emulator {
  int pid = 0;         // on the node; of Xen: the domain's id, new at each boot and arrival
  std::string state;   // virDomainState as text: "running", "paused", "crashed" ...
  std::string reason;  // "booted", "migrated", "migration" ...
};

class LabNode {
 public:
  virtual ~LabNode() = default;

  // Sees anew; the others below speak of that moment.
  virtual void look() = 0;
  virtual bool has_power() const = 0;
  virtual bool stands_still() const = 0;
  virtual fakes::Daemon daemon() const = 0;
  virtual bool has_process(int pid) const = 0;
  virtual bool defines(const std::string& domain) const = 0;
  virtual std::optional<Emulator> emulator(const std::string& domain) const = 0;
  virtual std::string console(const std::string& domain) const = 0;  // path
  // The boot id that the guest printed last on this node; empty: none yet.
  std::string last_boot(const std::string& domain) const;
};

std::unique_ptr<LabNode> lab_node(const LabPlace& place, const std::string& name);

// What ci/xen/dom0/watch.c writes about a Domain-0 twice a second, as a value.
//
//   const Dom0Sight sight = dom0_sight("number 17\nlibvirtd up\nprocess 4711\ndefined web\n"
//                                      "guest web 5 running booted\n");
struct Dom0Sight {
  unsigned number = 0;  // counts the sights of one boot; 0: there is none yet
  fakes::Daemon libvirtd = fakes::Daemon::down;
  std::set<int> processes;  // of the agent
  std::set<std::string> defined;
  std::map<std::string, Emulator> guests;
};

// Lines that cannot be understood are as good as none.
Dom0Sight dom0_sight(const std::string& text);

// A Domain-0 of ci/xen-lab from outside: its power is the emulated machine's process, the rest is
// what a watcher on it writes into the folder that it shares with this machine.
//
//   Dom0Node node(place, "n1");   node.look();
//   if (const auto guest = node.emulator("web")) guest->state == "running";
class Dom0Node final : public LabNode {
 public:
  Dom0Node(const LabPlace& place, const std::string& name);

  void look() override;
  bool has_power() const override { return power_; }
  bool stands_still() const override { return still_; }
  fakes::Daemon daemon() const override { return sight_.libvirtd; }
  bool has_process(int pid) const override;
  bool defines(const std::string& domain) const override { return sight_.defined.contains(domain); }
  std::optional<Emulator> emulator(const std::string& domain) const override;
  std::string console(const std::string& domain) const override;

 private:
  std::string machine_;  // record of its process
  std::string folder_;   // what it writes to
  bool power_ = false;
  bool still_ = false;
  Dom0Sight sight_;
  mutable std::map<int, unsigned> asked_;  // process -> number of the sight when first asked for
};

// A node of ci/node, seen without asking anybody on it: its init, its libvirtd, what libvirt noted
// of a domain. A daemon that hangs hides nothing from us.
//
//   NamespaceNode node(lab, "n1");   node.look();
//   if (const auto emulator = node.emulator("web")) emulator->state == "running";
class NamespaceNode final : public LabNode {
 public:
  NamespaceNode(const std::string& lab, const std::string& name);

  void look() override;
  bool has_power() const override { return init_ != 0; }
  int init() const { return init_; }
  bool stands_still() const override { return still_; }
  fakes::Daemon daemon() const override;
  bool has_process(int pid) const override;
  bool defines(const std::string& domain) const override;
  std::optional<Emulator> emulator(const std::string& domain) const override;
  std::string console(const std::string& domain) const override;

 private:
  std::string root() const;

  std::string folder_;
  int init_ = 0;  // pid on this machine; 0: no power
  bool still_ = false;
};

}  // namespace xvm::lab
