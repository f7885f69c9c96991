// Asks one node, through its libvirt, for what definitions need. Changes nothing, asks each
// distinct question once, and blocks as long as the daemon does. One thread at a time.
//
//   NodeProbe probe(connection, "n2");
//   for (const UnmetNeed& unmet : probe.unmet(needs_of(xml), uuid)) say(unmet.text);
#pragma once

#include "agent/hypervisor/emulator_access.hpp"
#include "agent/hypervisor/host_needs.hpp"
#include "agent/hypervisor/node_lacks.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

enum class Shortfall : std::uint8_t {
  none,
  missing,
  inactive,    // a pool or network
  incomplete,  // a pool without the volume, a network without the port group, a secret without
               // value
  in_use,
  unusable,
  unknown,
};

struct UnmetNeed {
  Shortfall how = Shortfall::none;
  std::string text{};        // "no active network lan7"
  std::string local_cure{};  // a command for that node, where only the probe knows one
  HostNeed need{};
};

struct ProbedDomain {
  std::string name{};
  std::string uuid{};
  bool is_active = false;
};

struct RunningGuest {
  std::string name{};
  std::string uuid{};
  std::string live_xml{};
};

struct HostMemory {
  std::uint64_t total_kib = 0;  // 0: not known
  std::uint64_t available_kib = 0;
};

// errno of a lookup of `path` by the node; -1: its driver cannot tell. `reads`: the head of the
// file is read too, which only a regular file allows without harm.
int errno_of_path(virConnectPtr node, const std::string& path, bool is_local, bool reads);

// On this node.
bool is_read_only(const std::string& path);

// Why libvirt could not create or reuse `file` in `directory` on this node. Empty: it can.
std::string fault_of_creation(const std::string& directory, const std::string& file);

class NodeProbe {
 public:
  // `host`: the node's name on the network; empty: it is this node.
  NodeProbe(virConnectPtr node, std::string host) : node_(node), host_(std::move(host)) {}

  // What only one domain can have at a time is not asked for where the domain `uuid` has it.
  std::vector<UnmetNeed> unmet(const std::vector<HostNeed>& needs, const std::string& uuid = {});

  UnmetNeed answer_to(const HostNeed& need);
  // What a probe on that node itself has answered.
  void take_answer(const HostNeed& need, UnmetNeed answer);

  EmulatorUser user_of_emulator() {
    if (!emulator_user_)
      emulator_user_ = emulator_user(capability("host/secmodel[model='dac']/baselabel"));
    return *emulator_user_;
  }
  std::string host_uuid() { return capability("host/uuid"); }
  There has(const std::string& path);
  const std::vector<ProbedDomain>& domains();
  std::vector<RunningGuest> running();
  // A call for those two has failed, so that they may lack a guest or its XML.
  bool has_incomplete_listing() const { return has_incomplete_listing_; }
  // A network or pool that is active now, and will not be after the node reboots.
  bool lacks_autostart(HostNeed::Kind kind, const std::string& name);
  HostMemory memory();
  std::uint64_t free_huge_kib(const std::string& page_kib);
  // Empty: not known.
  std::string uuid_of_secret(const HostNeed& need);

 private:
  UnmetNeed ask(const HostNeed& need);
  UnmetNeed ask_path(const HostNeed& need);
  UnmetNeed ask_pool(const HostNeed& need);
  UnmetNeed ask_network(const HostNeed& need);
  UnmetNeed ask_interface(const std::string& name, const char* what);
  UnmetNeed ask_filter(const HostNeed& need);
  UnmetNeed ask_secret(const HostNeed& need);
  UnmetNeed ask_host_device(const HostNeed& need);
  UnmetNeed ask_usb_device(const HostNeed& need);
  UnmetNeed ask_server(const HostNeed& need);
  UnmetNeed ask_listen_address(const HostNeed& need);
  UnmetNeed ask_port(const HostNeed& need);
  UnmetNeed ask_tap_name(const HostNeed& need);
  UnmetNeed ask_cpus(const HostNeed& need);
  UnmetNeed ask_numa_nodes(const HostNeed& need);
  UnmetNeed ask_huge_pages(const HostNeed& need);
  UnmetNeed ask_platform(const HostNeed& need);
  UnmetNeed ask_cpu_model(const HostNeed& need);
  UnmetNeed ask_security_model(const HostNeed& need);

  bool is_local() const { return host_.empty(); }
  // XPath into the host's capabilities.
  std::string capability(const std::string& query);
  // The running domain that has the same need; empty: none has.
  std::string user_of(const HostNeed& need);

  virConnectPtr node_;
  std::string host_;
  std::map<std::string, UnmetNeed> answers_;
  std::map<std::string, There> paths_;
  std::optional<std::string> capabilities_;
  std::optional<EmulatorUser> emulator_user_;
  std::optional<std::vector<ProbedDomain>> domains_;
  bool has_incomplete_listing_ = false;
  std::optional<std::multimap<std::string, HostNeed>> in_use_;  // by domain name
};

// Needs with the same have the same answer.
std::string question_of(const HostNeed& need);

// "n2" of "qemu+tls://root@n2:16514/system"; empty for this node.
std::string host_of_uri(const std::string& uri);

}  // namespace xvm::agent
