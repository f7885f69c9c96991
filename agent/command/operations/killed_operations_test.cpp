// Each operation is killed after each call of a tool of Pacemaker, one run for each.
#include "agent/command/operations/guest_operations.hpp"
#include "agent/command/operations/node_operations.hpp"
#include "agent/command/operations/testing/operated_cluster.hpp"
#include "agent/guest/control/last_decision.hpp"
#include "agent/service/service_loop.hpp"
#include "model/records/record_text.hpp"

#include <gmock/gmock.h>
#include <sys/wait.h>

namespace xvm::agent {
namespace {

using testing::ContainsRegex;
using testing::Not;

using Operation = std::function<Outcome(const OperationOrder&)>;

class KilledOperation : public OperatedCluster {
 protected:
  KilledOperation() {
    common_.state_folder = at("state");
    EXPECT_TRUE(LocalFolder(at("state"), "web-rs").create());
    const Decision start{
        .resource = "web-rs", .node = "n1", .method = Method::start, .result = Result::success};
    put("state/web-rs/decision.n1.start", *records::print_record(start), 0600);
    std::filesystem::create_directory(at("fatal"));
    for (const char* tool :
         {"cibadmin", "crm_attribute", "crm_diff", "crm_resource", "crm_simulate"}) {
      cluster.command(std::string("fatal/") + tool,
                      fmt::format(R"sh(./{} "$@"; code=$?; echo >>calls
[ "$(wc -l <calls)" != "$(cat last)" ] || kill -9 $PPID; exit $code)sh",
                                  tool));
    }
  }

  // The service leaves it undone or done, and a repetition does it.
  void kill_everywhere(const Operation& operation) {
    const std::string undone = state();
    cluster.run("cp cib before");
    ASSERT_EQ(operation(order).error, "");
    const std::string done = state();
    int last = 1;
    for (; is_killed(operation, last); ++last) {
      SCOPED_TRACE(fmt::format("killed after call {}", last));
      serve();
      serve();
      EXPECT_THAT(state(), testing::AnyOf(undone, done));
      EXPECT_THAT(cluster.configuration(), Not(ContainsRegex("cli-prefer|xvm-restart")));
      EXPECT_EQ(operation(order).error, "");
      EXPECT_EQ(state(), done);
    }
    EXPECT_GT(last, 3);
  }

  static Outcome drain(const OperationOrder& o) { return drain_node({.node = "n1"}, o); }

 private:
  std::string state() const {
    return cluster.run("./crm_mon -1 --inactive | sed -n '/Node List/,$p'");
  }

  bool is_killed(const Operation& operation, int last) const {
    cluster.run(fmt::format("cp before cib && : >calls && echo {} >last", last));
    const pid_t child = ::fork();
    if (child == 0) {
      (void)operation({.crm = {at("fatal")}});
      ::_exit(0);
    }
    int end = 0;
    return ::waitpid(child, &end, 0) == child && WIFSIGNALED(end);
  }

  void serve() const {
    HostPrograms programs = cluster.programs();
    programs.xvm = "/bin/true";
    run_rounds({.programs = programs, .access = libvirt_access(), .locations = common_}, 1);
  }

  Options common_;
};

TEST_F(KilledOperation, StopAndStartOfAll) {
  kill_everywhere([](const auto& o) { return stop_guests({}, o); });
  kill_everywhere([](const auto& o) { return start_guests({}, o); });
}

TEST_F(KilledOperation, Restart) {
  kill_everywhere([](const auto& o) { return restart_guest("web-rs", "", o); });
}

TEST_F(KilledOperation, Maintenance) {
  kill_everywhere([](const auto& o) { return set_maintenance("web-rs", true, o); });
  kill_everywhere([](const auto& o) { return set_maintenance("web-rs", false, o); });
}

TEST_F(KilledOperation, DrainAndUndrain) {
  kill_everywhere(drain);
  kill_everywhere([](const auto& o) { return undrain_node("n1", false, o); });
}

}  // namespace
}  // namespace xvm::agent
