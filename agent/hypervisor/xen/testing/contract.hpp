// For tests that run on a real Domain-0 ('ci/xen-lab test'): the node behind libvirt, as production
// asks it, and the same node behind xl, both for contract_test.cpp. One test at a time: every guest
// of the node is ended in between.
//
//   XVM_DOMAIN0_GUEST     a folder with guest.xml and guest.cfg: the same guest for libvirt and xl.
//                         It powers off when asked, and is preserved when it panics
//   XVM_DOMAIN0_PEER      name of another Domain-0 that takes us in by ssh and by libvirt's TCP
//   XVM_DOMAIN0_NOBODY    an address of the nodes' network that nobody has
//   XVM_DOMAIN0_PROGRAM   xvm_toolstack there; without it the package's
#pragma once

#include "agent/hypervisor/testing/contract.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/hypervisor/xen/testing/fake_xen.hpp"
#include "agent/hypervisor/xen/toolstack_hypervisor.hpp"
#include "agent/system/process/command_run.hpp"

namespace xvm::agent {

// For tests: the command-line toolstack for agent/hypervisor/contract_test.cpp: over the fake xl,
// over the fake xm, and over the fake xl of a peer, by the fake ssh and xvm_toolstack.
// testing/contract.hpp has the real one.
//
//   XlNode node;  node.define();  node.act(Verb::create);

// Whoever answers as xl or xm: production code asks, administrators type.
class NodeBehindToolstack {
 public:
  static constexpr bool can_crash = true;
  static constexpr bool is_libvirt_proper = true;
  static constexpr bool has_a_peer = true;
  static constexpr bool locks_images = false;
  static constexpr bool has_managed_saves = false;
  static constexpr bool refuses_a_needless_resume = true;

  NodeBehindToolstack(DomainKey domain, std::string definition)
      : key(std::move(domain)), config(std::move(definition)) {}
  virtual ~NodeBehindToolstack() = default;

  // An idle guest of Xen waits for its next event, and a fresh one for a processor.
  Observation observe() {
    Looked looked = asked->observe(key);
    detail = looked.detail;
    const bool idle =
        looked.seen.activity == Activity::blocked || looked.seen.activity == Activity::no_state;
    if (idle) looked.seen.activity = Activity::running;
    return looked.seen;
  }
  CallOutcome define() { return told(asked->define(key, config)); }
  CallOutcome send_shutdown() { return told(asked->send_shutdown(key, ShutdownBy::either)); }
  CallOutcome act(Verb verb) { return told(asked->act(verb, key)); }
  CallOutcome abort_job() { return told(asked->abort_job(key)); }
  CallOutcome job_idle() { return told(asked->job_idle(key)); }

  void suspend() { type({"pause", key.name}); }
  void save() {}
  void start_by_hand() {}
  void start_transient() { create_by_hand(config); }
  void take_the_name() {
    std::string other = config;
    const std::string other_uuid = "99999999-2222-4333-8444-555555555555";
    create_by_hand(other.replace(other.find(key.uuid), key.uuid.size(), other_uuid));
  }
  bool be_locked_out() { return true; }
  void pass_time() { std::this_thread::sleep_for(std::chrono::milliseconds(20)); }

  DomainKey key;
  std::string config;
  std::string detail;  // of the last call
  std::shared_ptr<Hypervisor> asked;

 protected:
  // As an administrator in a shell of that node.
  virtual void type(const std::vector<std::string>& words) = 0;
  virtual std::string folder() const = 0;

 private:
  CallOutcome told(const Called& called) {
    detail = called.detail;
    return called.outcome;
  }
  void create_by_hand(const std::string& text) {
    std::ofstream(folder() + "/by-hand.cfg") << text;
    type({"create", folder() + "/by-hand.cfg"});
  }
};

template <Tool tool, bool is_peer>
class ToolstackContractNode : public NodeBehindToolstack {
 public:
  static std::string unavailable() { return {}; }

  ToolstackContractNode() : NodeBehindToolstack(web, definition_of_web()) {
    if (is_peer) {
      asked = xen_.peer_of("n2", "n1");
    } else {
      asked = xen_.hypervisor("n1");
    }
  }
  void crash() { xen_.happens("n1", fakes::Ask::guest_crashes); }
  void lose_the_daemon() { xen_.fault("n1", "* down"); }
  void lose_the_host() {
    xen_.mark("n1", "unreachable");
    asked = xen_.peer_of("n2", "n1");
  }

 private:
  void type(const std::vector<std::string>& words) override { xen_.type("n1", words); }
  std::string folder() const override { return xen_.at("n1"); }

  FakeXen xen_{tool};
};

class XlNode : public ToolstackContractNode<Tool::xl, false> {
 public:
  static constexpr const char* name = "Xl";
};
class XmNode : public ToolstackContractNode<Tool::xm, false> {
 public:
  static constexpr const char* name = "Xm";
};
class XlPeerNode : public ToolstackContractNode<Tool::xl, true> {
 public:
  static constexpr const char* name = "XlPeer";
};
static_assert(ContractNode<XlNode> && ContractNode<XmNode> && ContractNode<XlPeerNode>);

// Each look starts processes, on the one processor that the guest waits for.
constexpr std::chrono::milliseconds between_looks{700};

// This Domain-0 as an administrator uses it.
struct Domain0 {
  static std::string setting(const char* variable) {
    const char* value = std::getenv(variable);
    return value != nullptr ? value : "";
  }
  static std::string unavailable() {
    if (!setting("XVM_DOMAIN0_GUEST").empty()) return {};
    return "no real Domain-0: 'ci/xen-lab test' sets XVM_DOMAIN0_GUEST";
  }
  static std::string text_of(const std::string& file) {
    std::ifstream stream(setting("XVM_DOMAIN0_GUEST") + "/" + file);
    return {std::istreambuf_iterator<char>(stream), {}};
  }
  static DomainKey guest() {
    const DefinitionFacts facts = *read_definition(text_of("guest.xml"));
    return {facts.uuid, facts.name};
  }
  static std::string peer() { return setting("XVM_DOMAIN0_PEER"); }
  static std::string libvirt_peer() { return "xen+tcp://" + peer() + "/system"; }
  static std::string xl_peer(const std::string& host) {
    const std::string program = setting("XVM_DOMAIN0_PROGRAM");
    return "xl+ssh://root@" + host + "/" + (program.empty() ? "" : "?program=" + program);
  }

  // What it printed. A shell's line, as people type it.
  static std::string type(const std::string& line, bool may_fail = false) {
    const CommandRun run = run_command({.program = "/bin/sh",
                                        .words = {"-c", line},
                                        .timeout_ms = 180'000,
                                        .environment = own_environment(),
                                        .leaves_daemon = true});
    EXPECT_TRUE(may_fail || run.succeeded()) << line << ": " << run.note << run.errors;
    return run.output;
  }
  // No guest and no definition, here or on another node. libvirtd may need a new life for that: a
  // migration that failed can leave a job behind that never ends.
  static void clear(const std::string& host = "") {
    const std::string shell = host.empty() ? "sh" : "ssh " + host + " sh";
    type(shell + R"shell( <<'X'
xl list | awk 'NR > 2 { print $2 }' | while read -r id; do xl destroy "$id"; done
rm -rf /var/lib/ha-xvm/toolstack /var/log/xen/xl-*.log*
defined() { (cd /etc/libvirt/libxl && ls -- *.xml 2>/dev/null | sed 's/\.xml$//'); }
for domain in $(defined); do timeout 20 virsh -q undefine --managed-save "$domain"; done
[ -z "$(defined)" ] || systemctl restart libvirtd
for domain in $(defined); do virsh -q undefine --managed-save "$domain"; done
[ -z "$(defined)" ]
X
)shell");
  }
  // The kernel listens only after a while, and forgets what came before.
  template <class Condition>
  static void panic(const std::string& name, Condition has_crashed) {
    EXPECT_TRUE(comes_true(
        [&] {
          if (has_crashed()) return true;
          type("xl sysrq " + name + " c", true);
          return false;
        },
        between_looks));
  }
};

class Domain0LibvirtNode : public NodeBehindLibvirt {
 public:
  static constexpr const char* name = "Domain0Libvirt";
  static constexpr bool can_crash = true;
  static constexpr bool is_libvirt_proper = true;
  static constexpr bool has_a_peer = true;
  static constexpr bool locks_images = false;
  static constexpr bool has_managed_saves = true;
  static constexpr bool refuses_a_needless_resume = false;  // libvirt's Xen driver says ok
  static std::string unavailable() { return Domain0::unavailable(); }

  Domain0LibvirtNode()
      : NodeBehindLibvirt("xen:///system", Domain0::text_of("guest.xml"),
                          std::make_shared<Domain0Hypervisor>(std::make_shared<LibvirtHypervisor>(
                              LibvirtAddress{"xen:///system"}))) {
    Domain0::clear();
  }
  void crash() {
    Domain0::panic(key.name, [this] { return observe().activity == Activity::crashed; });
  }
  // A PV guest takes part in it, so its kernel must have begun.
  void save() {
    EXPECT_TRUE(
        comes_true([this] { return virDomainManagedSave(domain().get(), 0) == 0; }, between_looks))
        << take_error().text();
  }
  bool be_locked_out() { return true; }
  void pass_time() { std::this_thread::sleep_for(between_looks / 2); }
  void lose_the_daemon() { ask_at("xen+tcp://127.0.0.1:1/system"); }
  // No node has this number.
  void lose_the_host() {
    ask_at("xen+tcp://" + Domain0::setting("XVM_DOMAIN0_NOBODY") + "/system");
  }
};

class Domain0XlNode : public NodeBehindToolstack {
 public:
  static constexpr const char* name = "Domain0Xl";
  static std::string unavailable() { return Domain0::unavailable(); }

  Domain0XlNode() : NodeBehindToolstack(Domain0::guest(), Domain0::text_of("guest.cfg")) {
    Domain0::clear();
    asked = std::make_shared<ToolstackHypervisor>(ToolstackSettings{});
  }
  void crash() {
    Domain0::panic(key.name, [this] { return observe().activity == Activity::crashed; });
  }
  void pass_time() { std::this_thread::sleep_for(between_looks / 2); }
  // The real xl where it finds no xenstored.
  void lose_the_daemon() {
    const std::string lonely = folder() + "/xl-without-daemon";
    std::ofstream(lonely) << "#!/bin/sh\nexec unshare --mount sh -c 'mount -t tmpfs none "
                             "/run/xenstored; mount --bind /dev/null /dev/xen/xenbus; "
                             "exec /usr/sbin/xl \"$@\"' xl \"$@\"\n";
    Domain0::type("chmod +x " + lonely);
    asked = std::make_shared<ToolstackHypervisor>(ToolstackSettings{.paths = {.command = lonely}});
  }
  void lose_the_host() {
    const std::string uri = Domain0::xl_peer(Domain0::setting("XVM_DOMAIN0_NOBODY"));
    asked = std::make_shared<RemoteToolstack>(*read_toolstack_uri(uri));
  }

 private:
  void type(const std::vector<std::string>& words) override {
    std::string line = "xl";
    for (const std::string& word : words) line += " " + word;
    Domain0::type(line);
  }
  std::string folder() const override { return "/run"; }
};
static_assert(ContractNode<Domain0LibvirtNode> && ContractNode<Domain0XlNode>);

}  // namespace xvm::agent
