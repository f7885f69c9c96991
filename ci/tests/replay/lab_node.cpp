#include "ci/tests/replay/lab_node.hpp"

#include "agent/hypervisor/emulator.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <regex>
#include <sstream>

namespace xvm::lab {

// --- dom0 sight ----------------------------------------------------------------------------------

Dom0Sight dom0_sight(const std::string& text) {
  Dom0Sight sight;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string key;
    std::string name;
    Emulator guest;
    int pid = 0;
    words >> key;
    if (key == "number") {
      words >> sight.number;
    } else if (key == "libvirtd" && words >> name) {
      sight.libvirtd = from_text<fakes::Daemon>(name).value_or(fakes::Daemon::down);
    } else if (key == "process" && words >> pid) {
      sight.processes.insert(pid);
    } else if (key == "defined" && words >> name) {
      sight.defined.insert(name);
    } else if (key == "guest" && words >> name >> guest.pid >> guest.state) {
      std::getline(words >> std::ws, guest.reason);
      sight.guests[name] = guest;
    }
  }
  return sight;
}

// --- lab node ------------------------------------------------------------------------------------

std::string LabNode::last_boot(const std::string& domain) const {
  constexpr std::streamoff enough = 4096;
  std::ifstream file(console(domain), std::ios::binary | std::ios::ate);
  if (!file) return {};
  file.seekg(std::max<std::streamoff>(0, std::streamoff(file.tellg()) - enough));
  const std::string tail{std::istreambuf_iterator<char>(file), {}};
  static const std::regex line(R"(\[\S+ ([0-9a-f]{8}) up=[0-9.]+\] (READY|tick))");
  std::string last;
  for (std::sregex_iterator at(tail.begin(), tail.end(), line), end; at != end; ++at) {
    last = (*at)[1];
  }
  return last;
}

std::unique_ptr<LabNode> lab_node(const LabPlace& place, const std::string& name) {
  if (place.is_xen()) return std::make_unique<Dom0Node>(place, name);
  return std::make_unique<NamespaceNode>(place.folder, name);
}

// --- dom0 node -----------------------------------------------------------------------------------

Dom0Node::Dom0Node(const LabPlace& place, const std::string& name)
    : machine_(place.folder + "/nodes/" + name + "/init"),
      folder_(place.cluster() + "/log/" + name) {}

void Dom0Node::look() {
  std::ifstream record(machine_);
  int pid = 0;
  std::uint64_t start = 0;
  const bool recorded = static_cast<bool>(record >> pid >> start);
  const auto machine = recorded ? agent::read_proc_stat(pid) : std::nullopt;
  power_ = machine && !machine->is_over() && machine->start_ticks == start;
  still_ = power_ && machine->state == 'T';
  if (!power_) {
    sight_ = {};
    asked_.clear();
    return;
  }
  std::ifstream file(folder_ + "/sight");
  const std::string text{std::istreambuf_iterator<char>(file), {}};
  if (!text.empty()) sight_ = dom0_sight(text);
}

// The watcher may have looked before the process began: only a later sight without it counts.
bool Dom0Node::has_process(int pid) const {
  if (!power_) return false;
  constexpr unsigned later = 2;
  const auto [asked, is_new] = asked_.emplace(pid, sight_.number);
  return sight_.processes.contains(pid) || sight_.number < asked->second + later;
}

std::optional<Emulator> Dom0Node::emulator(const std::string& domain) const {
  const auto found = sight_.guests.find(domain);
  return found == sight_.guests.end() ? std::nullopt : std::optional(found->second);
}

std::string Dom0Node::console(const std::string& domain) const {
  return folder_ + "/guest-" + domain + ".log";
}

// --- namespace node ------------------------------------------------------------------------------

namespace {

namespace files = std::filesystem;

struct Process {
  char state = '?';
  std::string start;
};

// The name in parentheses may hold spaces.
std::optional<Process> process(const std::string& proc, int pid) {
  std::ifstream file(fmt::format("{}/{}/stat", proc, pid));
  std::string line;
  if (!std::getline(file, line)) return std::nullopt;
  std::istringstream fields(line.substr(line.rfind(')') + 1));
  Process p;
  fields >> p.state;
  constexpr int start_field = 19;  // after the state, which is the first
  for (int i = 0; i < start_field; ++i) fields >> p.start;
  if (p.state == 'Z' || p.state == 'X') return std::nullopt;
  return p;
}

// The attribute of the first element: libvirt writes <domstatus state='running' ...>.
std::string attribute(const std::string& text, const std::string& name) {
  const auto at = text.find(" " + name + "='");
  if (at == std::string::npos) return {};
  const auto begin = at + name.size() + 3;
  return text.substr(begin, text.find('\'', begin) - begin);
}

}  // namespace

NamespaceNode::NamespaceNode(const std::string& lab, const std::string& name)
    : folder_(lab + "/nodes/" + name) {}

std::string NamespaceNode::root() const { return fmt::format("/proc/{}/root", init_); }

void NamespaceNode::look() {
  init_ = 0;
  still_ = false;
  std::ifstream record(folder_ + "/init");
  int pid = 0;
  std::string start;
  if (!(record >> pid >> start)) return;
  const auto init = process("/proc", pid);
  if (!init || init->start != start) return;
  init_ = pid;
  still_ = init->state == 'T';
}

bool NamespaceNode::has_process(int pid) const {
  return has_power() && process(root() + "/proc", pid).has_value();
}

fakes::Daemon NamespaceNode::daemon() const {
  std::ifstream file(root() + "/run/libvirtd.pid");
  int pid = 0;
  if (!has_power() || !(file >> pid)) return fakes::Daemon::down;
  const auto found = process(root() + "/proc", pid);
  if (!found) return fakes::Daemon::down;
  return found->state == 'T' && !still_ ? fakes::Daemon::frozen : fakes::Daemon::up;
}

bool NamespaceNode::defines(const std::string& domain) const {
  std::error_code error;
  return files::exists(folder_ + "/etc/qemu/" + domain + ".xml", error);
}

std::optional<Emulator> NamespaceNode::emulator(const std::string& domain) const {
  if (!has_power()) return std::nullopt;
  std::ifstream file(root() + "/run/libvirt/qemu/" + domain + ".xml");
  for (std::string line; std::getline(file, line);) {
    if (line.find("<domstatus") == std::string::npos) continue;
    const Emulator e{std::atoi(attribute(line, "pid").c_str()), attribute(line, "state"),
                     attribute(line, "reason")};
    return has_process(e.pid) ? std::optional(e) : std::nullopt;
  }
  return std::nullopt;
}

std::string NamespaceNode::console(const std::string& domain) const {
  return folder_ + "/log/" + domain + ".console";
}

}  // namespace xvm::lab
