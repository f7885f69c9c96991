#include "ci/tests/pacemaker/agents.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <regex>
#include <thread>

namespace xvm::pacemaker_agents {
namespace {

namespace fs = std::filesystem;
using real_cluster::run;

constexpr const char* nodes[] = {"A", "B"};

// Where run.sh says the programs are.
std::string setting(const char* variable) {
  const char* value = std::getenv(variable);
  return value != nullptr ? value : "";
}

std::string trimmed(std::string text) {
  while (!text.empty() && text.back() == '\n') text.pop_back();
  return text;
}

std::string fresh_folder() {
  std::string pattern = (fs::temp_directory_path() / "xvm-agents-XXXXXX").string();
  if (::mkdtemp(pattern.data()) == nullptr) throw std::runtime_error("no temporary folder");
  return pattern;
}

}  // namespace

Agents::Agents(Agent agent, GuestOptions options)
    : agent_(agent), options_(std::move(options)), folder_(fresh_folder()) {
  clean();
  admin_ = trimmed(node("admin path").out);
  fs::remove_all(admin_ + "/vm1");
  fs::create_directory(admin_ + "/vm1");
  fs::permissions(admin_ + "/vm1", fs::perms::owner_all);
  fs::create_directory(folder_ + "/conf");
  for (const char* name : nodes) fs::create_directories(folder_ + "/state/" + name);
  std::string xml = node("domain web --tick 100 " + options_.words).out;
  for (const auto& [is, becomes] : options_.edits) {
    xml = std::regex_replace(xml, std::regex(is), becomes);
  }
  std::ofstream(folder_ + "/conf/web.xml") << xml;
  tell_cluster({{"A", Told::online}, {"B", Told::online}});
}

Agents::~Agents() {
  node("heal");
  clean();
  std::error_code ignored;
  fs::remove_all(folder_, ignored);
}

void Agents::clean() const {
  for (const char* name : nodes) {
    const std::string daemon =
        fmt::format("{0} daemon {1} thaw; {0} daemon {1} start; ", setting("XVM_CI_NODE"), name);
    run(fmt::format("{0}{1} exec {2} sh -c \"virsh -c qemu:///system destroy web; "
                    "virsh -c qemu:///system undefine web; umount {3}/conf; "
                    "rm -f /var/log/libvirt/web.console\"",
                    was_hurt_ ? daemon : "", setting("XVM_CI_NODE"), name, folder_),
        90);
  }
}

std::string Agents::program() const {
  return agent_ == Agent::ours ? setting("XVM_PROGRAMS") + "/guest"
                               : "/usr/lib/ocf/resource.d/heartbeat/VirtualDomain";
}

// As recorded of a real cluster (Pacemaker 2.1.5).
std::string Agents::variables(const std::string& name, const std::string& action) const {
  const bool ours = agent_ == Agent::ours;
  const std::string meta = "OCF_RESKEY_CRM_meta_";
  std::string all = fmt::format(
      "OCF_ROOT=/usr/lib/ocf OCF_RA_VERSION_MAJOR=1 OCF_RA_VERSION_MINOR=1 LC_ALL=C "
      "OCF_RESOURCE_INSTANCE=vm1 OCF_RESOURCE_PROVIDER={} OCF_RESOURCE_TYPE={} "
      "OCF_EXIT_REASON_PREFIX=ocf-exit-reason: OCF_RESKEY_crm_feature_set=3.16.1 "
      "{}on_node={} {}timeout=120000 HA_RSCTMP={}/state/{} HA_LOGD=no CIB_file={}/cib.xml",
      ours ? "ha-xvm" : "heartbeat", ours ? "guest" : "VirtualDomain", meta, name, meta, folder_,
      name, folder_);
  if (action == "monitor") all += fmt::format(" {}interval=10000", meta);
  for (const auto& [key, value] : values(name)) {
    all += fmt::format(" OCF_RESKEY_{}=\"{}\"", key, value);
  }
  return all;
}

std::map<std::string, std::string> Agents::values(const std::string& name) const {
  std::map<std::string, std::string> values = options_.values;
  if (agent_ == Agent::ours) {
    values.insert({{"domain", folder_ + "/conf/web.xml"},
                   {"admin", admin_},
                   {"uri", "qemu:///system"},
                   {"peer_uri", "qemu+tcp://%n/system"},
                   {"migrate_stall", "0"},  // a crowded machine is not what is tested
                   {"state_folder", folder_ + "/state/" + name}});
  } else {
    values.insert({{"config", folder_ + "/conf/web.xml"},
                   {"hypervisor", "qemu:///system"},
                   {"migration_transport", "tcp"},
                   {"autoset_utilization_cpu", "false"},
                   {"autoset_utilization_hv_memory", "false"},
                   {"autoset_utilization_host_memory", "false"}});
  }
  return values;
}

Ran Agents::ocf_tester(const std::string& name) const {
  std::string options;
  for (const auto& [key, value] : values(name)) options += fmt::format(" -o {}={}", key, value);
  return run(fmt::format("{} exec {} env CIB_file={}/cib.xml OCF_RESKEY_CRM_meta_on_node={} "
                         "ocf-tester -v -n vm1{} {}",
                         setting("XVM_CI_NODE"), name, folder_, name, options, program()),
             200);
}

Ran Agents::call(const std::string& name, const std::string& action,
                 const std::string& more) const {
  return run(
      fmt::format("{} exec {} env {} {} {} {}", setting("XVM_CI_NODE"), name,
                  variables(name, action), more, program(), action == "probe" ? "monitor" : action),
      150);
}

std::string Agents::move(const std::string& from, const std::string& to) const {
  const std::string ends = fmt::format(
      "OCF_RESKEY_CRM_meta_migrate_source={} OCF_RESKEY_CRM_meta_migrate_target={}", from, to);
  const int left = call(from, "migrate_to", ends).code;
  const int arrived = call(to, "migrate_from", ends).code;
  return fmt::format("{} {} {}", left, arrived, call(from, "stop").code);
}

Ran Agents::node(const std::string& words) const {
  if (words.rfind("daemon", 0) == 0 || words.rfind("power", 0) == 0) was_hurt_ = true;
  return run(setting("XVM_CI_NODE") + " " + words);
}

Ran Agents::virsh(const std::string& name, const std::string& words) const {
  return run(fmt::format("{} virsh {} {}", setting("XVM_CI_NODE"), name, words), 30);
}

void Agents::lose_configuration(const std::string& name) const {
  const Ran lost = node(fmt::format("exec {} mount -t tmpfs none {}/conf", name, folder_));
  EXPECT_EQ(lost.code, 0) << lost.out;
}

void Agents::tell_cluster(const std::map<std::string, Told>& told) const {
  std::string known, states;
  for (const auto& [name, is] : told) {
    const bool online = is == Told::online;
    known += fmt::format("<node id=\"{0}\" uname=\"{0}\"/>", name);
    states += fmt::format(
        "<node_state id=\"{0}\" uname=\"{0}\" in_ccm=\"{1}\" crmd=\"{2}\" join=\"{3}\" "
        "expected=\"{4}\"/>",
        name, online, online ? "online" : "offline", online ? "member" : "down",
        is == Told::fenced ? "down" : "member");
  }
  std::ofstream(folder_ + "/cib.xml") << fmt::format(
      "<cib crm_feature_set=\"3.16.1\" validate-with=\"pacemaker-3.9\" epoch=\"1\" "
      "num_updates=\"0\" admin_epoch=\"0\" have-quorum=\"1\"><configuration><crm_config/>"
      "<nodes>{}</nodes><resources/><constraints/></configuration><status>{}</status></cib>\n",
      known, states);
}

std::string Agents::state(const std::string& name) const {
  const Ran asked =
      run(fmt::format("timeout 30 {} virsh {} domstate web", setting("XVM_CI_NODE"), name), 40);
  if (asked.code == 0) return trimmed(asked.out);
  return asked.out.find("failed to get domain") != std::string::npos ? "absent" : "unknown";
}

std::string Agents::runs_on() const {
  std::string names;
  for (const char* name : nodes) names += state(name) == "running" ? name : "";
  return names;
}

std::string Agents::console(const std::string& name) const {
  return run("cat " + trimmed(node("console " + name + " web").out)).out;
}

std::string Agents::boot_id(const std::string& name) const {
  const std::string said = console(name);
  static const std::regex line(R"(\[web ([0-9a-f]{8}) up=[0-9.]+\] (READY|tick))");
  std::string last;
  for (std::sregex_iterator at(said.begin(), said.end(), line), end; at != end; ++at) {
    last = (*at)[1];
  }
  return last;
}

bool Agents::boots(const std::string& name) const {
  return eventually([&] { return !boot_id(name).empty(); }, 180);
}

bool Agents::eventually(const std::function<bool()>& holds, int seconds) const {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(seconds);
  while (!holds()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
  return true;
}

Running::Running(Agent agent, GuestOptions options) : Agents(agent, std::move(options)) {
  if (const Ran start = call("A", "start"); start.code != 0) {
    throw std::runtime_error("the guest does not start: " + start.out);
  }
}

}  // namespace xvm::pacemaker_agents
