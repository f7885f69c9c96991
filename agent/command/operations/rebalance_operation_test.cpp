// xvm rebalance on Pacemaker's own scheduler.
#include "agent/command/operations/rebalance_operation.hpp"

#include "agent/cluster/ocf/memory_report.hpp"
#include "agent/command/operations/testing/operated_cluster.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

// web-rs and db are on n1, and n2 is empty.
class Rebalance : public OperatedCluster {
 protected:
  Rebalance() {
    cluster.add_guest("db", "n1");
    const auto guest = [](const char* name) {
      return placement::DomainMemory{name, name, name, "xvm-memory", 4'096};
    };
    put("memory",
        fmt::format("name=\"m\" host=\"n1\" value=\"{}\"\nname=\"m\" host=\"n2\" value=\"{}\"\n",
                    to_attribute({.total = 16'384, .domains = {guest("web-rs"), guest("db")}}),
                    to_attribute({.total = 16'384})),
        0600);
    cluster.command("attrd_updater", R"(case $2 in
  ha-xvm-memory) cat memory ;;
  ha-xvm-jobs) for n in n1 n2; do echo "name=\"s\" host=\"$n\" value=\"1\""; done ;;
esac)");
    order.is_dry_run = true;
  }
  std::vector<std::string> migrated() const {
    const Outcome outcome = rebalance(order);
    EXPECT_EQ(outcome.error, "");
    std::vector<std::string> guests;
    for (const PlannedAction& one : outcome.planned) {
      EXPECT_EQ(one.action, "migrate");
      guests.push_back(one.resource);
    }
    return guests;
  }
};

TEST_F(Rebalance, MigratesOneOfTwo) { EXPECT_THAT(migrated(), testing::SizeIs(1)); }

TEST_F(Rebalance, LeavesAGuestThatWouldReboot) {
  cluster.run("./crm_resource -r db --meta -p allow-migrate -v false");
  EXPECT_THAT(migrated(), testing::ElementsAre("web-rs"));
  cluster.run("./crm_resource -r web-rs --meta -p allow-migrate -v false");
  EXPECT_THAT(migrated(), testing::IsEmpty());
}

TEST_F(Rebalance, PartsNoGuestsThatMustRunTogether) {
  cluster.add("", R"(<rsc_colocation id="both" rsc="db" with-rsc="web-rs" score="INFINITY"/>)");
  EXPECT_THAT(migrated(), testing::IsEmpty());
}

}  // namespace
}  // namespace xvm::agent
