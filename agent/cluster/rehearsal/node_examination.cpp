#include "agent/cluster/rehearsal/node_examination.hpp"

#include "agent/cluster/ocf/meta_data.hpp"
#include "agent/cluster/rehearsal/dependency_trial.hpp"
#include "agent/cluster/rehearsal/disk_trial.hpp"
#include "agent/cluster/rehearsal/fence_trial.hpp"
#include "agent/cluster/rehearsal/fingerprints.hpp"
#include "agent/cluster/rehearsal/guest_hooks.hpp"
#include "agent/cluster/rehearsal/network_trial.hpp"
#include "agent/cluster/rehearsal/stand_in_trial.hpp"
#include "agent/cluster/rehearsal/storage_markers.hpp"
#include "agent/guest/history/history_log.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/tcp_endpoints.hpp"
#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/system/config/text_file.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/files/wall_time.hpp"
#include "model/text/json_parse.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <ctime>
#include <future>
#include <iterator>

namespace xvm::agent {
namespace {

constexpr const char* trials_file = ".rehearsal";

std::vector<Trial> try_cluster(const RehearsalOrder& order) {
  if (order.fence_targets.empty() && order.dependencies.empty()) return {};
  const CrmClient crm;
  pugi::xml_document cib;
  (void)cib.load_string(crm.cib().query("configuration").output.c_str());
  std::vector<Trial> trials;
  for (const std::string& node : order.fence_targets) {
    std::ranges::move(try_fence_devices(crm, cib.child("configuration"), node),
                      std::back_inserter(trials));
  }
  for (const std::string& resource : order.dependencies) {
    const pugi::xml_node primitive =
        pacemaker::with_id(cib.child("configuration").child("resources"), resource);
    trials.push_back({TrialType::dependency, resource, "", try_dependency(crm, primitive)});
  }
  return trials;
}

std::vector<Trial> rehearse(const std::string& uri, const std::string& self,
                            const RehearsalOrder& order) {
  std::vector<std::future<std::vector<Trial>>> beside;
  beside.push_back(std::async(std::launch::async, try_cluster, std::cref(order)));
  for (const SharedNetwork& network : order.networks)
    beside.push_back(
        std::async(std::launch::async, [&] { return try_network(uri, network, self); }));
  std::vector<Trial> trials = look_for_markers(order.markers);
  trials.insert(trials.end(), order.results.begin(), order.results.end());
  for (const TriedDisk& disk : order.disks) trials.push_back(try_disk(uri, disk));
  if (!order.stand_ins.empty())
    trials.push_back({TrialType::tools, "", "", CrmClient{.bound_ms = 10'000}.try_tools()});
  for (const StandIn& stand_in : order.stand_ins) {
    std::ranges::move(try_stand_in(uri, stand_in), std::back_inserter(trials));
  }
  for (auto& more : beside) std::ranges::move(more.get(), std::back_inserter(trials));
  for (Trial& trial : trials) trial.time_s = static_cast<std::uint64_t>(std::time(nullptr));
  sweep_stand_ins(uri);
  return trials;
}

std::vector<Trial> with_earlier(std::vector<Trial> trials, std::vector<Trial> earlier) {
  std::erase_if(earlier, [&](const Trial& old) {
    return std::ranges::count(trials, old.subject, &Trial::subject) > 0;
  });
  std::ranges::move(earlier, std::back_inserter(trials));
  return trials;
}

std::vector<Trial> stored_trials(const std::string& state_folder) {
  return json::parse<std::vector<Trial>>(read_text_file(state_folder + "/" + trials_file).text)
      .value_or(std::vector<Trial>());
}

// A node without the agent has a finding of its own.
std::string try_agent() {
  if (::access(pacemaker::installed_agent, F_OK) != 0) return {};
  const CommandRun run = run_command(
      {.program = pacemaker::installed_agent, .words = {"--version"}, .timeout_ms = 10'000});
  if (!run.succeeded()) return run.note;
  return run.output.find("ha-xvm") == std::string::npos ? "another program is in its place" : "";
}

std::string fault_of_writing(const ExaminedGuest& guest, const std::string& state_folder) {
  std::string why = fault_of_directory(state_folder);
  for (const std::string& directory : guest.directories) {
    if (why.empty()) why = fault_of_directory(directory);
  }
  // libvirt names these after the domain, so a stand-in has others.
  for (const auto& [directory, suffix] :
       {std::pair("/var/log/libvirt/qemu", "log"), std::pair("/etc/libvirt/qemu", "xml")}) {
    if (why.empty())
      why = fault_of_creation(directory, fmt::format("{}/{}.{}", directory, guest.name, suffix));
  }
  return why;
}

void examine_hooks(const NodeQuestion& question, const std::string& state_folder,
                   HostLimits& limits) {
  const HookFiles hooks;
  std::optional<std::vector<HistoryRecord>> history;
  const auto are_untried = [&](const MatchingHooks& found, const std::string& resource) {
    if (found.hash.empty()) return false;
    if (!history) history = HistoryLog::of(state_folder).read();
    return last_arrival_ms(*history, question.node, resource) < found.changed_ms;
  };
  const bool has_untried_disk_hook = are_untried(hooks.with({"disk"}), "");
  for (const ExaminedGuest& guest : question.guests) {
    const MatchingHooks own = hooks.with({guest.name, guest.uuid});
    if (!own.hash.empty()) limits.guest_hooks[guest.resource] = own.hash;
    if (has_untried_disk_hook || are_untried(own, guest.resource))
      limits.with_untried_hooks.push_back(guest.resource);
  }
}

HostLimits examine_host(const NodeQuestion& question, const std::string& state_folder) {
  auto agent_failure = std::async(std::launch::async, try_agent);
  const std::string pid_folder = qemu_pid_folder(question.uri);
  HostLimits limits = host_limits();
  limits.clock_s = unix_time_ms() / 1'000;
  limits.cpu_flags = cpu_flags();
  limits.unopened_images = unopened_images(question.open_images, pid_folder);
  limits.locked_images = locked_images(question.foreign_images);
  std::ranges::copy_if(question.servers, std::back_inserter(limits.own_servers), is_own_address);
  examine_hooks(question, state_folder, limits);
  for (const ExaminedGuest& guest : question.guests) {
    if (std::string why = fault_of_writing(guest, state_folder); !why.empty())
      limits.unwritable[guest.resource] = std::move(why);
    const std::uint64_t started_ms = emulator_started_ms({guest.uuid, guest.name}, pid_folder);
    if (started_ms == 0) continue;
    for (const std::string& file : guest.boot_files) {
      if (started_ms < modified_ms(file)) limits.changed_boot_files[guest.resource] = file;
    }
    const auto emulator = find_emulator({guest.uuid, guest.name}, pid_folder);
    if (emulator && lacks_descriptors(emulator->pid))
      limits.out_of_descriptors.push_back(guest.resource);
  }
  limits.agent_failure = agent_failure.get();
  return limits;
}

}  // namespace

bool is_better_asked_there(const HostNeed& need) {
  using enum HostNeed::Kind;
  return need.kind == image || need.kind == pool || need.kind == server ||
         need.kind == listen_address || need.kind == port || need.gets_a_file ||
         (need.kind == file && need.element == "disk");
}

std::int64_t longest_answer_ms(const NodeQuestion& question) {
  const RehearsalOrder order = question.rehearsal.value_or(RehearsalOrder{});
  std::size_t trials = order.fence_targets.size() + order.dependencies.size() + order.disks.size();
  for (const StandIn& stand_in : order.stand_ins) trials += 1 + stand_in.targets.size();
  return 60'000 + 100'000 * static_cast<std::int64_t>(trials);
}

NodeFacts examine_node(const NodeQuestion& question, const std::string& state_folder) {
  NodeFacts facts{.trials = stored_trials(state_folder)};
  if (!question.guests.empty()) facts.limits = examine_host(question, state_folder);
  if (const auto& order = question.rehearsal) {
    if (order->is_complete) facts.trials.clear();
    facts.trials =
        with_earlier(rehearse(question.uri, question.node, *order), std::move(facts.trials));
    (void)open_folder(state_folder).folder.replace(trials_file, json::dump(facts.trials));
  }
  if (question.needs.empty() && question.compared.empty()) return facts;
  const ConnectionLease own = LibvirtConnection({question.uri}).open().lease;
  if (!own) return facts;
  NodeProbe probe(own.get(), "");
  for (const HostNeed& need : question.needs) facts.needs.push_back(probe.answer_to(need));
  for (const HostNeed& need : question.compared) {
    if (std::string words = fingerprint_of(need, own.get()); !words.empty())
      facts.limits.fingerprints[question_of(need)] = std::move(words);
  }
  return facts;
}

}  // namespace xvm::agent
