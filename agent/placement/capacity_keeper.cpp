#include "agent/placement/capacity_keeper.hpp"

#include "agent/control/watch_list.hpp"
#include "agent/crm/cib_edit.hpp"
#include "agent/crm/derived_priority.hpp"
#include "agent/crm/live_cib.hpp"
#include "agent/crm/placement_edits.hpp"
#include "agent/crm/transient_amounts.hpp"
#include "agent/definitions/libvirt_files.hpp"
#include "agent/pacemaker/own_name.hpp"
#include "agent/placement/node_memory.hpp"
#include "agent/placement/priority_edits.hpp"
#include "model/jobs/controller.hpp"
#include "model/jobs/reservation.hpp"
#include "model/jobs/upkeep.hpp"

#include <thread>

namespace xvm::agent {
namespace {

class CapacityKeeper {
 public:
  CapacityKeeper(std::string state_folder, const CrmClient& crm, const Tell& tell)
      : state_folder_(std::move(state_folder)), tell_(tell), crm_(crm.within(30'000)) {}

  void look() {
    if (self_.empty()) self_ = pacemaker::own_name({}, 5'000);
    NodeValues now = memory_attribute(crm_).read();
    if (!now.status || self_.empty()) return;
    // Pacemaker forgets private attributes when its daemons restart.
    if (const NodeValue own{self_, report()}; std::ranges::count(now.all, own) == 0)
      (void)memory_attribute(crm_).write(own.value);
    std::ranges::sort(now.all, {}, &NodeValue::node);
    is_due_ |= cib_.has_new_configuration();
    if (now.all == reports_ && !is_due_) return;
    if (leads(now.all) && !update_utilization(crm_, now.all, tell_)) return;
    reports_ = std::move(now.all);
    is_due_ = false;
  }

 private:
  std::string report() {
    const std::string marks = change_mark_of("/run/libvirt/qemu") +
                              change_mark_of("/etc/libvirt/qemu") +
                              change_mark_of(WatchList(state_folder_).path());
    if (std::exchange(marks_, marks) != marks) domains_ = read_domain_memory(state_folder_);
    placement::NodeMemory memory = read_host_memory();
    memory.domains = domains_;
    return to_attribute(memory);
  }

  bool leads(const std::vector<NodeValue>& reports) const {
    ServicePresence presence(crm_);
    presence.read({}, 1);
    const auto first = std::ranges::find_if(reports, [&](const NodeValue& one) {
      return presence.of(one.node) == jobs::Service::running;
    });
    return first == reports.end() || first->node == self_;
  }

  const std::string state_folder_;
  const Tell& tell_;
  const CrmClient crm_;
  CibWatch cib_{crm_};
  std::string self_;
  std::string marks_;
  std::vector<placement::DomainMemory> domains_;
  std::vector<NodeValue> reports_;
  bool is_due_ = false;
};

}  // namespace

bool update_utilization(const CrmClient& crm, const std::vector<NodeValue>& reports,
                        const Tell& tell) {
  const CommandRun answer = crm.cib().query();
  pugi::xml_document cib;
  if (!answer.succeeded() || !pacemaker::load_cib(cib, answer.output)) return false;
  const placement::Capacity capacity = pacemaker::read_capacity(pacemaker::configuration_of(cib));
  const auto copy_amounts = [&] {
    std::set<std::string> nodes;
    for (const NodeValue& one : reports) nodes.insert(one.node);
    return pacemaker::update_transient_amounts(crm, cib.child("cib"), nodes);
  };
  const auto has = [&](std::string_view mark) {
    return answer.output.find(mark) != std::string::npos;
  };
  // The scheduler is costly.
  if (!capacity.settings && !is_half_removed(capacity) && !has(placement::own_rule_prefix) &&
      !has(pacemaker::derived_priority_mark))
    return copy_amounts();
  const CibSnapshot s(crm, answer.output);
  if (!s.error().empty() || !s.is_quorate || s.is_busy() || !takes_change(s)) return false;
  // A guest that a job restarts must find its room again.
  placement::Edits edits =
      is_quiet(s) ? update_capacity(capacity, memory_facts(s, reports)) : placement::Edits{};
  if (capacity.settings) {
    std::ranges::move(pacemaker::misplaced_options(pacemaker::configuration_of(cib)),
                      std::back_inserter(edits.attributes));
  }
  jobs::Configuration next = with_harmless(s, edits);
  if (next.edits != edits) {
    tell("the capacity is not updated, because Pacemaker would reboot or stop a guest for it");
  } else if (is_half_removed(capacity) && is_quiet(s)) {
    tell(
        "switching capacity off, because the cluster property xvm-memory-overcommit was removed; "
        "xvm capacity on undoes that");
  }
  // By themselves, so that a priority which would stop a guest in vain holds up no amounts.
  if (next == s.configuration && is_quiet(s))
    next = with_harmless(s, with_derived_priorities(s, {}));
  if (next == s.configuration) next = with_start_despite_rules(s, next);
  // After a change, the next look copies the new amounts.
  return s.error().empty() && change_cib(crm, [&] { return s.change_to(next); }).empty() &&
         is_quiet(s) && (next != s.configuration || copy_amounts());
}

void keep_capacity(const std::string& state_folder, const CrmClient& crm, const Tell& tell) {
  CapacityKeeper keeper(state_folder, crm, tell);
  for (;;) {
    const auto began = std::chrono::steady_clock::now();
    keeper.look();
    // In a large and busy cluster, a look takes the scheduler many seconds.
    std::this_thread::sleep_for(std::chrono::seconds(5) +
                                2 * (std::chrono::steady_clock::now() - began));
  }
}

}  // namespace xvm::agent
