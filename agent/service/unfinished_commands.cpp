#include "agent/service/unfinished_commands.hpp"

#include "agent/cluster/node/take_over_lock.hpp"
#include "agent/cluster/ocf/cleanup_order.hpp"
#include "agent/cluster/ocf/take_over_plan.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "model/jobs/controller.hpp"

#include <algorithm>

namespace xvm::agent {
namespace {

constexpr std::int64_t idle_looks = jobs::idle_look_s / jobs::waiting_look_s;

}  // namespace

void UnfinishedCommands::look() {
  if (was_take_over_killed(state_folder_)) finish_take_over();
  pause_ = cib_.has_new_configuration() ? 0 : pause_ - 1;
  pugi::xml_document cib;
  (void)cib.load_string(programs_.crm.within(10'000).cib().query("configuration").output.c_str());
  if (has_orphaned_take_over(cib.child("configuration"))) finish_take_over();
  if (pause_ <= 0 && has_cleanup_order(cib.child("configuration"))) clean_up();
}

// For this node, or for one that the cluster no longer has.
bool UnfinishedCommands::has_cleanup_order(pugi::xml_node configuration) {
  const auto is_removed = [&](const std::string& node) {
    return !configuration.child("nodes").find_child_by_attribute("uname", node.c_str()) &&
           !pacemaker::with_id(configuration.child("resources"), node);
  };
  return std::ranges::any_of(pacemaker::cleanup_orders(configuration), [&](const auto& order) {
    return order.nodes.contains(self()) || std::ranges::any_of(order.nodes, is_removed);
  });
}

// The first member takes it on.
bool UnfinishedCommands::has_orphaned_take_over(pugi::xml_node configuration) {
  const auto left = pacemaker::unfinished_in(configuration);
  if (!left || left->node.empty()) return false;
  const CrmStatus status = programs_.crm.within(10'000).status().value_or(CrmStatus{});
  const auto first = std::ranges::find_if(status.nodes, &CrmNode::is_member);
  return !status.is_member(left->node) && first != status.nodes.end() && first->name == self();
}

void UnfinishedCommands::clean_up() {
  std::string said;
  const int code = run_and_tell_output(
      programs_.xvm, {"release", "--resume"}, 120'000,
      [&](const std::string& line) { said += (said.empty() ? "" : "\n") + line; });
  if (std::exchange(told_, said) != said && !said.empty()) tell_(said);
  failures_ = code == 0 ? 0 : failures_ + 1;
  pause_ = std::min(failures_, idle_looks);
}

// It has left the cluster in maintenance mode, where no guest is recovered.
void UnfinishedCommands::finish_take_over() const {
  pugi::xml_document cib;
  (void)cib.load_string(programs_.crm.within(10'000).cib().query().output.c_str());
  if (!pacemaker::may_act(cib.child("cib"))) return;
  (void)run_and_tell_output(
      programs_.xvm,
      {"take-over", "--from", "VirtualDomain", "--resume", "--state-folder", state_folder_},
      600'000, tell_);
}

const std::string& UnfinishedCommands::self() {
  if (!self_.empty()) return self_;
  const CommandRun run = programs_.crm.within(5'000).ask_node_name();
  if (run.succeeded()) self_ = run.output.substr(0, run.output.find('\n'));
  return self_;
}

}  // namespace xvm::agent
