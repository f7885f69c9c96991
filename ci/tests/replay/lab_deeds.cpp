// What happens to the real cluster: the choices that deeds and repairs of scenarios are.
#include "ci/tests/replay/lab_cluster.hpp"
#include "fakes/pacemaker/event.hpp"

#include <fmt/format.h>
#include <signal.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace xvm::lab {
namespace {

using enum sim::Kind;

std::string virsh_words(fakes::Ask ask) {
  switch (ask) {
    case fakes::Ask::start: return "start";
    case fakes::Ask::destroy: return "destroy";
    case fakes::Ask::send_shutdown: return "shutdown";
    case fakes::Ask::suspend: return "suspend";
    case fakes::Ask::resume: return "resume";
    case fakes::Ask::undefine: return "undefine";
    case fakes::Ask::managed_save: return "managedsave";
    case fakes::Ask::managed_save_remove: return "managedsave-remove";
    case fakes::Ask::abort_job: return "domjobabort";
    default: return {};
  }
}

// As a rule of ci/node names them: a port or some, and whether only what comes from it is lost.
std::string_view words_of(sim::Ports ports) {
  switch (ports) {
    case sim::Ports::libvirtd: return "16509 both";
    case sim::Ports::answers: return "16509 replies";
    case sim::Ports::copies: return "49152-49215 both";
    case sim::Ports::all: break;
  }
  return {};
}

}  // namespace

void LabCluster::do_now(const Ran& ran) {
  if (ran.code != 0 && trouble_.empty()) trouble_ = ran.out;
}

void LabCluster::happen(const sim::Choice& c) {
  switch (c.kind) {
    case sim::Kind::command: command(c); break;
    case crash_host:
    case boot_host:
    case freeze_host:
    case thaw_host:
    case kill_daemon:
    case start_daemon:
    case freeze_daemon:
    case thaw_daemon:
    case fencing_fails:
    case fencing_works:
    case kill_corosync:
    case respawn: on_host(c); break;
    case cut:
    case heal:
    case isolate: on_network(c); break;
    case sim::Kind::admin:
    case admin_back:
    case admin_emptied: on_admin(c); break;
    default: on_domain(c);
  }
  note_change();
  look();
  sim::Deeds deeds;
  deeds.touch_all();
  tell(c, deeds);
}

// Real commands return when all is done; the story goes on meanwhile.
void LabCluster::command(const sim::Choice& c) {
  const std::string line = manager_.line_for(c);
  commands_.emplace_back(
      c.domain, std::async(std::launch::async, [line] { return real_cluster::run(line, 600); }));
  // Until the manager has taken it up, or refused.
  const std::string before = picture();
  for (int i = 0; i < 40 && picture() == before; ++i) {
    if (commands_.empty()) return;
    std::this_thread::sleep_for(std::chrono::milliseconds(25));
    look();
  }
}

void LabCluster::on_host(const sim::Choice& c) {
  const std::string node = name(c.node);
  switch (c.kind) {
    case crash_host: return do_now(place_.node("power-off " + node));
    case boot_host: return do_now(place_.lab("boot " + node));
    case freeze_host: return do_now(place_.node("freeze " + node));
    case thaw_host: return do_now(place_.node("thaw " + node));
    case kill_daemon: return do_now(place_.node("daemon " + node + " kill"));
    case start_daemon: return do_now(place_.node("daemon " + node + " start"));
    case freeze_daemon: return do_now(place_.node("daemon " + node + " freeze"));
    case thaw_daemon: return do_now(place_.node("daemon " + node + " thaw"));
    case kill_corosync: return kill_on(node, "corosync");
    case respawn:
      return kill_on(node, static_cast<fakes::pacemaker::Daemon>(c.detail) ==
                                   fakes::pacemaker::Daemon::controld
                               ? "pacemaker-controld"
                               : "pacemakerd");
    case fencing_fails: unfenceable_.insert(c.node); break;
    default: unfenceable_.erase(c.node); break;
  }
  do_now(
      place_.lab(fmt::format("fencing {} {}", node, c.kind == fencing_fails ? "fails" : "works")));
}

// A node sees its own processes alone.
void LabCluster::kill_on(const std::string& node, const std::string& program) {
  do_now(place_.node(fmt::format("exec {} sh -c 'kill -9 $(pidof {})'", node, program)));
}

// A storm does not wait for its moment: the process may have ended since the last look.
void LabCluster::kill_process(const std::string& node, int pid) {
  const std::string or_gone = s_.storm ? fmt::format(" || test ! -e /proc/{}", pid) : "";
  do_now(place_.node(fmt::format("exec {} sh -c 'kill -9 {}{}'", node, pid, or_gone)));
}

void LabCluster::on_network(const sim::Choice& c) {
  const auto ports = static_cast<sim::Ports>(c.detail);
  if (ports != sim::Ports::all) {
    if (c.kind == cut) {
      closed_.insert({c.node, ports});
    } else {
      closed_.erase({c.node, ports});
      if (ports == sim::Ports::libvirtd) closed_.erase({c.node, sim::Ports::answers});
    }
    return put_cuts();
  }
  const NodeId to = sim::node_at(c.slot);
  if (c.kind == cut) cuts_.insert({c.node, to});
  if (c.kind == heal) cuts_.erase({c.node, to});
  for (unsigned n = 0; c.kind == isolate && n < node_count(); ++n) {
    if (sim::node_at(n) == c.node) continue;
    cuts_.insert({c.node, sim::node_at(n)});
    cuts_.insert({sim::node_at(n), c.node});
  }
  put_cuts();
}

// All faults of the network at once, so that the end of one does not touch the others.
void LabCluster::put_cuts() {
  std::string lines;
  for (const auto& [from, to] : cuts_) lines += fmt::format("cut {} {}\\n", name(from), name(to));
  const auto close = [&lines](const std::string& node, sim::Ports ports) {
    lines += fmt::format("port {} {}\\n", node, words_of(ports));
  };
  for (const auto& [node, ports] : closed_) close(name(node), ports);
  for (const std::string& node : s_.nodes) {
    if (!stream_cut_.empty()) close(node, sim::Ports::copies);
  }
  do_now(real_cluster::run(fmt::format("printf '{}' | XVM_LAB={} {} rules", lines, place_.folder,
                                       place_.nodes_program())));
}

void LabCluster::recall_faults() {
  const auto node_called = [this](const std::string& name) {
    const auto at = std::find(s_.nodes.begin(), s_.nodes.end(), name);
    return at == s_.nodes.end() ? NodeId::none
                                : sim::node_at(static_cast<std::size_t>(at - s_.nodes.begin()));
  };
  std::ifstream rules(place_.folder + "/rules");
  for (std::string line; std::getline(rules, line);) {
    std::istringstream words(line);
    std::string kind;
    std::string from;
    std::string to;
    words >> kind >> from >> to;
    if (kind == "cut") cuts_.insert({node_called(from), node_called(to)});
    for (const auto ports : {sim::Ports::libvirtd, sim::Ports::answers, sim::Ports::copies}) {
      if (line == fmt::format("port {} {}", from, words_of(ports))) {
        closed_.insert({node_called(from), ports});
      }
    }
  }
  // Those of all nodes at once are the stream of a migration.
  const auto is_of_copies = [](const auto& c) { return c.second == sim::Ports::copies; };
  if (std::count_if(closed_.begin(), closed_.end(), is_of_copies) == node_count()) {
    std::erase_if(closed_, is_of_copies);
    stream_cut_.insert(0);
  }
  const std::string admin = place_.node("admin state").out;
  for (const auto how : {sim::Admin::read_only, sim::Admin::full, sim::Admin::gone}) {
    if (admin.starts_with(to_text(how))) admin_ = how;
  }
}

void LabCluster::on_admin(const sim::Choice& c) {
  if (c.kind == admin_emptied) {
    std::error_code error;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(place_.admin(), error)) {
      if (entry.is_regular_file()) std::filesystem::remove(entry, error);
    }
    return;
  }
  admin_ = c.kind == admin_back ? sim::Admin::served : static_cast<sim::Admin>(c.detail);
  switch (admin_) {
    case sim::Admin::read_only: return do_now(place_.node("admin read-only"));
    case sim::Admin::full: return do_now(place_.node("admin full"));
    case sim::Admin::gone: return do_now(place_.node("admin gone"));
    default: return do_now(place_.node("admin back"));
  }
}

void LabCluster::by_hand(const sim::Choice& c) {
  const std::string& domain = s_.domains[c.domain].name;
  const auto ask = static_cast<fakes::Ask>(c.detail);
  const std::string file = place_.cluster() + "/guests/" + domain + ".xml";
  std::string words = virsh_words(ask) + " " + domain;
  if (ask == fakes::Ask::define) words = "define " + file;
  if (ask == fakes::Ask::create_transient) words = "create " + file;
  // What libvirt refuses to an administrator is no failure.
  place_.node(fmt::format("virsh {} {}", name(c.node), words));
}

void LabCluster::end_agent(const sim::Choice& c) {
  const Method& m = domains_[c.domain].places[index(c.node)].methods[c.probe];
  kill_process(name(c.node), m.pid);
}

void LabCluster::lose_answer(const sim::Choice& c) {
  Method& m = domains_[c.domain].places[index(c.node)].methods[c.probe];
  if (c.slot >= m.held.size()) return;
  const std::string go = place_.stage() + "/" + go_name(m.held[c.slot]);
  std::ofstream(go + ".new") << "lose\n";
  std::filesystem::rename(go + ".new", go);
  m.held.erase(m.held.begin() + c.slot);
  m.calls.erase(m.calls.begin() + c.slot);
}

// Under Xen: where the domain does not run there is no memory for it, until there is no obstacle.
void LabCluster::fill_others(const sim::Choice& c) {
  const bool full = static_cast<fakes::Obstacle>(c.detail) == fakes::Obstacle::no_memory;
  for (unsigned n = 0; n < node_count(); ++n) {
    if (!hosts_[n].up || fakes::active(domains_[c.domain].places[n].cell)) continue;
    const char* words = full ? "xen-lab-fill" : "xl destroy filler";
    do_now(place_.node(fmt::format("exec {} {}", s_.nodes[n], words)));
  }
}

void LabCluster::on_domain(const sim::Choice& c) {
  const std::string& domain = s_.domains[c.domain].name;
  const std::string node = c.node == NodeId::none ? "" : name(c.node);
  const auto virsh = [&](const std::string& words) {
    place_.node(fmt::format("virsh {} {}", node, words));
  };
  switch (c.kind) {
    case sim::Kind::by_hand: return by_hand(c);
    case hand_migrate:
      return virsh(fmt::format("migrate {} {} --live --persistent --undefinesource --p2p", domain,
                               place_.peer_uri(name(sim::node_at(c.slot)))));
    case agent_killed: return end_agent(c);
    case lose: return lose_answer(c);
    case data_cut: stream_cut_.insert(c.domain); return put_cuts();
    case data_back: stream_cut_.erase(c.domain); return put_cuts();
    case name_taken:
      do_now(real_cluster::run(fmt::format(
          "{0} domain {1} --uuid 5b7e2f1c-8f0e-4a55-9d6b-0f3f6f1d2a11 >{2}/guests/other.xml",
          place_.nodes_program(), domain, place_.cluster())));
      name_taken_.emplace(c.domain, c.node);
      return virsh("define " + place_.cluster() + "/guests/other.xml");
    case name_freed: name_taken_.erase({c.domain, c.node}); return virsh("undefine " + domain);
    case obstacle: return fill_others(c);
    case life: break;
    default: trouble_ = fmt::format("the lab cannot do '{}'", to_text(c.kind)); return;
  }
  const int emulator = domains_[c.domain].places[index(c.node)].emulator;
  switch (static_cast<fakes::Ask>(c.detail)) {
    case fakes::Ask::guest_crashes:
      if (!place_.is_xen()) return virsh("inject-nmi " + domain);
      return do_now(place_.node(fmt::format("exec {} xl sysrq {} c", node, emulator)));
    case fakes::Ask::guest_powers_off: return virsh("shutdown " + domain);
    case fakes::Ask::guest_reboots: return virsh((place_.is_xen() ? "reboot " : "reset ") + domain);
    default: break;  // kill_emulator
  }
  if (!place_.is_xen()) return kill_process(node, emulator);
  do_now(place_.node(fmt::format("exec {} sh -c 'xl destroy {}'", node, emulator)));
}

// --- at the end ----------------------------------------------------------------------------------

std::vector<sim::Choice> LabCluster::repairs() {
  std::vector<sim::Choice> found;
  look();
  if (admin_ != sim::Admin::served) found.push_back({.kind = admin_back});
  for (const NodeId n : unfenceable_) found.push_back({.kind = fencing_works, .node = n});
  for (const auto& [from, to] : cuts_) {
    found.push_back({.kind = heal, .node = from, .slot = static_cast<std::uint8_t>(index(to))});
  }
  for (const auto& [node, ports] : closed_) {
    found.push_back({.kind = heal, .node = node, .detail = static_cast<std::uint8_t>(ports)});
  }
  for (const unsigned d : stream_cut_) {
    found.push_back({.kind = data_back, .domain = static_cast<std::uint8_t>(d)});
  }
  for (unsigned i = 0; i < node_count(); ++i) {
    const NodeId n = sim::node_at(i);
    if (!hosts_[i].up) {
      if (!is_member(n)) found.push_back({.kind = boot_host, .node = n});
      continue;
    }
    if (stands_still(n)) found.push_back({.kind = thaw_host, .node = n});
    if (stands_still(n)) continue;
    if (hosts_[i].daemon == fakes::Daemon::down) found.push_back({.kind = start_daemon, .node = n});
    if (hosts_[i].daemon == fakes::Daemon::frozen)
      found.push_back({.kind = thaw_daemon, .node = n});
  }
  return found;
}

sim::NoRecovery LabCluster::why_not_running(unsigned domain) {
  for (unsigned i = 0; i < node_count(); ++i) {
    const fakes::DomainCell& cell = domains_[domain].places[i].cell;
    if (cell.activity == Activity::paused) return sim::NoRecovery::paused;
    if (!hosts_[i].up && is_member(sim::node_at(i))) return sim::NoRecovery::not_fenced;
  }
  return manager_.why_not_running(domain);
}

}  // namespace xvm::lab
