// For tests only: a FileCluster, and the controller of a command that stands in for its services.
#pragma once

#include "agent/cluster/controller/node_controller.hpp"
#include "agent/cluster/node/marks.hpp"
#include "agent/cluster/node/testing/file_cluster.hpp"
#include "agent/system/process/testing/command_folder.hpp"

namespace xvm::agent {

class ControlledCluster : public CommandFolder {
 protected:
  bool fulfils(const std::string& request, std::int64_t timeout_s = 180) {
    cluster.run("./crm_resource -r web-rs --meta -p xvm-guest-request -v '" + request + "'");
    NodeController controller(setup());
    return looks_until(controller, timeout_s, [&] {
      return !controller.snapshot().configuration.resources.front().request.exists();
    });
  }
  // Returns the trouble with which that review of the hold has ended.
  std::string review(node::HoldPurpose purpose, std::int64_t timeout_s = 180) {
    NodeController controller(setup());
    GuestSupervisor::Guest& guest = controller.guest("web-rs");
    guest.memory.attempts = 1;
    guest.memory.review = {
        .stage = jobs::ReviewStage::hold, .purpose = purpose, .until_s = uptime_s() + timeout_s};
    EXPECT_TRUE(looks_until(controller, 200, [&] { return !guest.memory.review.is_open(); }));
    return guest.trouble;
  }
  Marks marks() const { return read_marks(crm).value_or(Marks{}); }

  FileCluster cluster{path_};
  CrmClient crm = cluster.programs().crm;
  GuestAccess access{.observe = [](auto&&...) { return Seen::unknown; },
                     .abort_migration = [](auto&&...) { return jobs::CallEnd{}; }};

 private:
  ControllerSetup setup() const {
    ControllerSetup made{.programs = cluster.programs(), .access = access, .runs_jobs = false};
    made.locations.state_folder = path_;
    return made;
  }
  static bool looks_until(NodeController& controller, std::int64_t timeout_s,
                          const std::function<bool()>& is_over) {
    for (const Deadline end = in_seconds(timeout_s);; controller.await_news(end)) {
      EXPECT_EQ(controller.read(), "");
      (void)controller.look();
      if (is_over() || has_passed(end)) return is_over();
    }
  }
};

}  // namespace xvm::agent
