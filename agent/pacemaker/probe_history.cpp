#include "agent/pacemaker/probe_history.hpp"

#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_change.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/marked_attribute.hpp"
#include "agent/pacemaker/resource_history.hpp"
#include "model/node/probe_record.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <thread>

namespace xvm::agent::pacemaker {

namespace {

using node::RecordMove;

constexpr int no_such_object = 105;
constexpr const char* reload_parameter = "xvm_reload";
constexpr const char* reload_mark = ".xvm-reload";
constexpr const char* reload_count = "#xvm_reload_0";

// These paths have no double quotes and no "<": Pacemaker 2.1.5 does not escape them behind an
// umlaut. Pacemaker 2.1.7 has the feature set 3.19.0.
constexpr const char* erasable_cib =
    "/cib[starts-with(@crm_feature_set, '3.') and 19 > substring(@crm_feature_set, 3, 2)]";
constexpr const char* guest_histories = "status//lrm_resource[@provider='ha-xvm']";
// From an <lrm_resource>: one that has found the guest, unless a later action has replaced it.
constexpr const char* current_probe =
    "lrm_rsc_op[@operation='monitor'][@interval=0][@rc-code=0][not(../lrm_rsc_op[@interval=0]"
    "[@operation!='monitor']/@call-id > @call-id)]";
constexpr const char* as_failure = "[contains(@id, '_last_failure_0')]";
constexpr const char* running_probe =
    "lrm_rsc_op[@operation='monitor'][@interval=0][@op-status=-1]";

// A query is answered by this node alone, and spares most calls the scheduler.
bool may_need_step(const CrmClient& crm) {
  const std::string path = fmt::format(
      "/cib/{0}/{1}{2} | /cib/{0}/{3} | //nvpair[@name='{4}' or contains(@name, '{5}')]",
      guest_histories, current_probe, as_failure, running_probe, reload_parameter, reload_count);
  return crm.cib().has(path);
}

bool is_reload(const ScheduledAction& a) { return a.action.starts_with("reload"); }

pugi::xml_node reload_pair_in(pugi::xml_node owner) {
  const std::string path = fmt::format("instance_attributes/nvpair[@name='{}']", reload_parameter);
  return owner.select_node(path.c_str()).node();
}

// With its set, unless a tool has put more into that.
void remove_reload_pair(pugi::xml_node owner) {
  pugi::xml_node set = reload_pair_in(owner).parent();
  set.remove_child(reload_pair_in(owner));
  if (!set.first_child()) owner.remove_child(set);
}

void set_reload_pair(pugi::xml_node owner, int value) {
  set_pair(owner, "instance_attributes", std::string(attribute_of(owner, "id")) + reload_mark,
           reload_parameter, std::to_string(value));
}

pugi::xml_node recurring_monitor_in(pugi::xml_node owner) {
  return owner.child("operations").find_child([](pugi::xml_node op) {
    return attribute_of(op, "name") == "monitor" && attribute_of(op, "role") != "Stopped" &&
           std::strpbrk(op.attribute("interval").value(), "123456789") != nullptr &&
           is_true(op.attribute("enabled").as_string("true"));
  });
}

// One reading of the cluster.
class ProbeRecords {
 public:
  explicit ProbeRecords(const CrmClient& crm) : crm_(crm), schedule_(crm.read()) {
    if (!schedule_.trouble.empty() || !load_cib(document_, schedule_.cib)) return;
    const bool is_calm = schedule_.is_futile && may_act(cib()) && !is_forming(cib()) &&
                         pending_actions(cib(), schedule_.status).empty() &&
                         std::ranges::all_of(schedule_.actions, &ScheduledAction::is_of_resource);
    for (const CrmResource& guest : schedule_.status.resources) {
      if (guest.is_guest() && !guest.deleted) views_.emplace(guest.id, view_of(guest, is_calm));
    }
  }

  // Returns the guests for which more may follow.
  std::set<std::string> take_step() {
    const std::string before = to_raw_xml(configuration_of(document_));
    std::set<std::string> unfinished;
    std::map<RecordMove, std::set<std::string>> due;
    for (const auto& [id, view] : views_) {
      const RecordMove move = judge_probe_record(view);
      due[move].insert(id);
      // Its probe may still find it.
      if (move != RecordMove::none || is_busy(cib(), schedule_, id)) unfinished.insert(id);
    }
    if (!due[RecordMove::erase].empty()) erase_duplicates();
    for (const std::string& id : due[RecordMove::set_fail_count])
      change_fail_count(id, schedule_.status.resource(id)->nodes.front(), "--update=-1");
    for (const std::string& id : due[RecordMove::remove_fail_count])
      change_fail_count(id, node_with_fail_count(id), "--delete");
    for (const std::string& id : due[RecordMove::mark_monitor]) mark_monitor(id);
    for (const std::string& id : due[RecordMove::probe_or_unmark]) {
      if (!probe_quietly(id)) due[RecordMove::unmark].insert(id);
    }
    for (const std::string& id : due[RecordMove::unmark]) {
      unmark_monitor(id);
      remove_reload_pair(find_primitive(cib(), id));
    }
    for (const std::string& id : mark_for_reload(due[RecordMove::reload])) unfinished.erase(id);
    if (to_raw_xml(configuration_of(document_)) != before) {
      (void)change_cib(crm_, [&] {
        return NextCib{.configuration = next_epoch(document_), .present = schedule_.cib};
      });
    }
    for (const std::string& id : due[RecordMove::probe_if_changed]) unfinished.erase(id);
    unfinished.merge(probe_changed(due[RecordMove::probe_if_changed]));
    return unfinished;
  }

  void prepare_end_of_hold() const {
    std::set<std::string> unmanaged;
    for (const auto& [id, view] : views_) {
      if (next_record_move(view) == RecordMove::erase) return erase_duplicates();
      if (next_record_move(view) == RecordMove::probe_if_changed) unmanaged.insert(id);
    }
    if (!probe_changed(unmanaged).empty()) (void)crm_.await_idle();
  }

 private:
  void erase_duplicates() const {
    (void)crm_.cib().run(
        {"--delete-all", "--force", "--xpath",
         fmt::format("{}/{}/{}{}", erasable_cib, guest_histories, current_probe, as_failure)});
  }
  static std::string fail_count_of(const std::string& id) {
    return "fail-count-" + id + reload_count;
  }

  pugi::xml_node cib() const { return document_.child("cib"); }
  void change_fail_count(const std::string& id, const std::string& node, const char* how) const {
    (void)run_command(
        {.program = crm_.directory + "/crm_attribute",
         .words = {"--node", node, "--lifetime", "reboot", "--name", fail_count_of(id), how},
         .timeout_ms = crm_.bound_ms,
         .environment = own_environment()});
  }
  std::string node_with_fail_count(const std::string& id) const {
    const std::string path = fmt::format(
        "status/node_state[transient_attributes/*/nvpair[@name='{}']]", fail_count_of(id));
    return cib().select_node(path.c_str()).node().attribute("uname").value();
  }
  pugi::xml_node monitor_of(pugi::xml_node primitive) const {
    const pugi::xml_node own = recurring_monitor_in(primitive);
    return own ? own : recurring_monitor_in(agent_of(configuration_of(document_), primitive));
  }

  node::ActionRecord record_of(const CrmResource& guest) const {
    for (const pugi::xpath_node& found : cib().select_nodes(path_of_histories(guest.id).c_str())) {
      const pugi::xml_node history = found.node();
      const std::string node = node_of_history(history);
      if (!guest.is_on(node) || !schedule_.status.is_member(node)) continue;
      if (history.select_node((std::string(current_probe) + as_failure).c_str()))
        return node::ActionRecord::doubled_probe;
      if (history.select_node(current_probe)) return node::ActionRecord::probe;
      if (!history.select_node("lrm_rsc_op[@interval=0]")) return node::ActionRecord::lost;
    }
    return node::ActionRecord::other;
  }

  node::RecordView view_of(const CrmResource& guest, bool is_calm) const {
    const pugi::xml_node primitive = find_primitive(cib(), guest.id);
    const pugi::xml_node own_monitor = recurring_monitor_in(primitive);
    return {.record = record_of(guest),
            .is_calm = is_calm,
            .can_erase = !cib().select_node(erasable_cib).node().empty(),
            .is_managed = guest.managed && !guest.maintenance,
            .is_well = guest.nodes.size() == 1 && !guest.failed && !guest.blocked,
            .has_monitor = !monitor_of(primitive).empty(),
            .has_fail_count = !node_with_fail_count(guest.id).empty(),
            .monitor_marks = reload_pair_in(own_monitor).attribute("value").as_int(),
            .has_parameter_mark = !reload_pair_in(primitive).empty()};
  }

  // A template's monitor is that of other guests too, so the guest gets one of its own meanwhile.
  void mark_monitor(const std::string& id) {
    pugi::xml_node primitive = find_primitive(cib(), id);
    if (!recurring_monitor_in(primitive)) {
      const pugi::xml_node shared = monitor_of(primitive);
      if (!primitive.child("operations")) primitive.append_child("operations");
      pugi::xml_node own = primitive.child("operations").append_copy(shared);
      own.remove_children();
      set_attribute(own, "id", id + "-shared-monitor" + reload_mark);
    }
    set_reload_pair(recurring_monitor_in(primitive), views_.at(id).monitor_marks + 1);
  }

  void unmark_monitor(const std::string& id) {
    pugi::xml_node primitive = find_primitive(cib(), id);
    const pugi::xml_node monitor = recurring_monitor_in(primitive);
    remove_reload_pair(monitor);
    if (attribute_of(monitor, "id").ends_with(reload_mark)) {
      pugi::xml_node operations = monitor.parent();
      operations.remove_child(monitor);
      if (!operations.first_child()) primitive.remove_child(operations);
    }
  }

  // Returns those that are left as they are, because Pacemaker would do more than reload them: its
  // probe may have lacked the agent's meta-data.
  std::set<std::string> mark_for_reload(const std::set<std::string>& guests) {
    if (guests.empty()) return {};
    const auto toggle = [&](pugi::xml_node root, const std::string& id) {
      const pugi::xml_node primitive = find_primitive(root, id);
      if (views_.at(id).has_parameter_mark) return remove_reload_pair(primitive);
      set_reload_pair(primitive, 1);
    };
    pugi::xml_document copy;
    const pugi::xml_node trial = copy.append_copy(cib());
    for (const std::string& id : guests) toggle(trial, id);
    const Schedule next = crm_.schedule(to_raw_xml(trial));
    if (!next.trouble.empty()) return {};
    std::set<std::string> left;
    for (const std::string& id : guests) {
      const ScheduledAction* action = next.action_on(id);
      unmark_monitor(id);
      if (action != nullptr && is_reload(*action)) {
        toggle(cib(), id);
      } else {
        left.insert(id);
      }
    }
    return left;
  }

  // Those whose reloadable parameters have changed, and no others: a probe would hide a change that
  // needs a restart.
  std::set<std::string> changed_among(const std::set<std::string>& guests) const {
    pugi::xml_document copy;
    const pugi::xml_node trial = copy.append_copy(cib());
    const std::string in_the_way = fmt::format(
        "{}/{}{} | configuration/constraints/* | configuration//nvpair[@name='is-managed' or "
        "@name='maintenance' or @name='maintenance-mode' or @name='standby']",
        guest_histories, current_probe, as_failure);
    for (const pugi::xpath_node& found : trial.select_nodes(in_the_way.c_str()))
      found.parent().remove_child(found.node());
    for (const auto& [id, view] : views_)
      set_meta(find_primitive(trial, id), "resource-stickiness", "INFINITY");
    const Schedule next = crm_.schedule(to_raw_xml(trial));
    std::set<std::string> changed;
    for (const ScheduledAction& a : next.actions) {
      if (is_reload(a) && guests.contains(a.subject)) changed.insert(a.subject);
    }
    return changed;
  }

  // Until its probe has ended, a guest counts as stopped, and what depends on it may be moved.
  bool probe_quietly(const std::string& id) const {
    const Schedule next = crm_.schedule(without_history(schedule_.cib, {{id, {}}}));
    std::map<std::string, std::string> actions = next.runnable();
    actions.erase(id);
    return next.trouble.empty() && actions == schedule_.runnable() && crm_.refresh(id).succeeded();
  }

  std::set<std::string> probe_changed(const std::set<std::string>& guests) const {
    std::set<std::string> probed;
    if (guests.empty()) return probed;
    for (const std::string& id : changed_among(guests)) {
      if (probe_quietly(id)) probed.insert(id);
    }
    return probed;
  }

  const CrmClient& crm_;
  Schedule schedule_;
  pugi::xml_document document_;
  std::map<std::string, node::RecordView> views_;  // by resource
};

std::set<std::string> take_record_step(const CrmClient& crm) {
  return may_need_step(crm) ? ProbeRecords(crm).take_step() : std::set<std::string>{};
}

}  // namespace

bool advance_probe_records(const CrmClient& crm) { return !take_record_step(crm).empty(); }

void allow_reloads(const CrmClient& crm, std::chrono::seconds timeout,
                   const std::string& resource) {
  const auto until = std::chrono::steady_clock::now() + timeout;
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(300))) {
    const std::set<std::string> unfinished = take_record_step(crm);
    const bool is_done = resource.empty() ? unfinished.empty() : !unfinished.contains(resource);
    if (is_done || std::chrono::steady_clock::now() >= until) return;
  }
}

void prepare_end_of_hold(const CrmClient& crm) {
  if (may_need_step(crm)) ProbeRecords(crm).prepare_end_of_hold();
}

std::optional<bool> restarts_for_parameter(const CrmClient& crm, const std::string& resource,
                                           const std::string& parameter) {
  allow_reloads(crm, std::chrono::minutes(1), resource);
  // What came before a node's last start or stop no longer counts.
  const CommandRun found =
      crm.cib().run({"--query", "--xpath",
                     fmt::format("//lrm_resource[@id='{}']/lrm_rsc_op[@operation='start' or "
                                 "@operation='migrate_from' or @operation='monitor'][@rc-code='0']"
                                 "[contains(@op-force-restart,' {} ')]"
                                 "[not(../lrm_rsc_op[@operation='start' or @operation='stop']"
                                 "[@rc-code='0']/@call-id > @call-id)]",
                                 resource, parameter)});
  if (found.end == CommandEnd::exited && found.number == no_such_object) return false;
  return found.succeeded() ? std::optional(true) : std::nullopt;
}

}  // namespace xvm::agent::pacemaker
