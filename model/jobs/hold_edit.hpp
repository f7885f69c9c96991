// The changes of the holds that follow from one snapshot (model/node/dependency_hold.hpp). The
// scheduler is asked only where a hold has dependencies, and only once.
#pragma once

#include "model/jobs/snapshot.hpp"

#include <optional>
#include <vector>

namespace xvm::jobs {

class HoldEdit {
 public:
  // `leaving`: the node where Pacemaker is about to be stopped.
  explicit HoldEdit(const Snapshot& s, Node leaving = no_node) : s_(s), leaving_(leaving) {}

  // False: the scheduler does not answer, and the other functions find nothing to do.
  bool is_known();
  // Empty: the holds are as they should be.
  std::vector<HoldChange> revision();
  // The same after the end of that guest's hold.
  std::vector<HoldChange> release(Resource guest);
  // See model/node/left_behind.hpp.
  bool needs_reboot(Resource guest);
  // The position of a resource on the leaving node that is held for a guest, now or after the
  // revision.
  std::optional<std::size_t> dependency_left_behind();

 private:
  HoldGraph* graph();
  std::vector<HoldChange> revise(std::optional<Resource> released);

  const Snapshot& s_;
  Node leaving_;
  bool has_asked_ = false;
  std::optional<HoldGraph> graph_;
};

}  // namespace xvm::jobs
