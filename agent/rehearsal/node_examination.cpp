#include "agent/rehearsal/node_examination.hpp"

#include "agent/config/text_file.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/pacemaker/meta_data.hpp"
#include "agent/rehearsal/fence_trial.hpp"
#include "agent/rehearsal/guest_hooks.hpp"
#include "agent/rehearsal/stand_in_trial.hpp"
#include "agent/rehearsal/storage_markers.hpp"
#include "agent/store/atomic_file.hpp"
#include "model/text/json_parse.hpp"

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
    trials.push_back({TrialType::dependency, resource, "", crm.validate(resource)});
  }
  return trials;
}

std::vector<Trial> rehearse(const std::string& uri, const RehearsalOrder& order) {
  auto of_cluster = std::async(std::launch::async, try_cluster, std::cref(order));
  std::vector<Trial> trials = look_for_markers(order.markers);
  for (const StandIn& stand_in : order.stand_ins) {
    std::ranges::move(try_stand_in(uri, stand_in), std::back_inserter(trials));
  }
  std::ranges::move(of_cluster.get(), std::back_inserter(trials));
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

}  // namespace

bool is_better_asked_there(const HostNeed& need) {
  using enum HostNeed::Kind;
  return need.kind == image || need.kind == pool || need.kind == server ||
         need.kind == listen_address || need.kind == port || need.gets_a_file ||
         (need.kind == file && need.element == "disk");
}

std::int64_t longest_answer_ms(const NodeQuestion& question) {
  const RehearsalOrder order = question.rehearsal.value_or(RehearsalOrder{});
  std::size_t trials = order.fence_targets.size() + order.dependencies.size();
  for (const StandIn& stand_in : order.stand_ins) trials += 1 + stand_in.targets.size();
  return 60'000 + 100'000 * static_cast<std::int64_t>(trials);
}

NodeFacts examine_node(const NodeQuestion& question, const std::string& state_folder) {
  NodeFacts facts{.trials = stored_trials(state_folder), .limits = host_limits(state_folder)};
  facts.limits.unopened_images =
      unopened_images(question.open_images, qemu_pid_folder(question.uri));
  facts.limits.file_sizes = file_sizes(question.read_images);
  facts.limits.guest_hooks = hooks_of(question.guests);
  if (::access(pacemaker::installed_agent, F_OK) == 0) {
    facts.limits.agent_failure =
        run_command(
            {.program = pacemaker::installed_agent, .words = {"--version"}, .timeout_ms = 10'000})
            .note;
  }
  if (const auto& order = question.rehearsal) {
    if (order->is_complete) facts.trials.clear();
    facts.trials = with_earlier(rehearse(question.uri, *order), std::move(facts.trials));
    (void)open_folder(state_folder).folder.replace(trials_file, json::dump(facts.trials));
  }
  if (question.needs.empty()) return facts;
  const ConnectionLease own = LibvirtConnection({question.uri}).open().lease;
  if (!own) return facts;
  NodeProbe probe(own.get(), "");
  for (const HostNeed& need : question.needs) facts.needs.push_back(probe.answer_to(need));
  return facts;
}

}  // namespace xvm::agent
