#include "model/jobs/hold_edit.hpp"

#include "model/node/leave.hpp"
#include "model/node/left_behind.hpp"

#include <utility>

namespace xvm::jobs {

HoldGraph* HoldEdit::graph() {
  if (s_.has_dependency_holds && !std::exchange(has_asked_, true)) {
    graph_ = s_.hold_graph(leaving_);
    // Pacemaker's history shows nothing of a job's failure until the refresh that the job asks for.
    for (Resource r = 0; graph_ && r < s_.resources.size(); ++r)
      graph_->resources[r].is_settled &= !s_.configuration.resources[r].job.is_ahead();
  }
  return graph_ ? &*graph_ : nullptr;
}

bool HoldEdit::is_known() { return !s_.has_dependency_holds || graph() != nullptr; }

std::vector<HoldChange> HoldEdit::revise(std::optional<Resource> released) {
  const HoldGraph* before = graph();
  if (before == nullptr) return {};
  HoldGraph after = *before;
  if (released) node::end_hold(after.view(), *released);
  node::revise_holds(after.view());
  std::vector<HoldChange> changes;
  for (std::size_t i = 0; i < after.resources.size(); ++i) {
    if (after.resources[i].hold != before->resources[i].hold)
      changes.push_back({i, after.resources[i].hold});
  }
  return changes;
}

std::vector<HoldChange> HoldEdit::revision() { return revise(std::nullopt); }

std::vector<HoldChange> HoldEdit::release(Resource guest) {
  if (s_.has_dependency_holds) return revise(guest);
  return {{guest, node::Hold::none}};
}

bool HoldEdit::needs_reboot(Resource guest) {
  HoldGraph* holds = graph();
  return holds != nullptr && node::needs_reboot(holds->view(), guest);
}

std::optional<std::size_t> HoldEdit::dependency_left_behind() {
  const HoldGraph* holds = graph();
  if (holds == nullptr) return std::nullopt;
  const std::vector<HoldChange> changes = s_.is_quorate ? revision() : std::vector<HoldChange>{};
  for (std::size_t i = 0; i < holds->resources.size(); ++i) {
    const node::ClusterResource& r = holds->resources[i];
    const bool is_added = std::ranges::count(changes, HoldChange{i, node::Hold::dependency}) != 0;
    if (node::delays_leave(
            {.hold = r.hold, .is_held_after_revision = is_added, .is_here = r.node_will_stop}))
      return i;
  }
  return std::nullopt;
}

}  // namespace xvm::jobs
