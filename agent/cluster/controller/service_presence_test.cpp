#include "agent/cluster/controller/service_presence.hpp"

#include "agent/cluster/node/testing/file_cluster.hpp"
#include "agent/system/files/testing/real_folder.hpp"

namespace xvm::agent {
namespace {

using jobs::Service;

using PresenceOfService = RealFolder;

TEST_F(PresenceOfService, EndsWhenANodeWithWorkFallsSilent) {
  const FileCluster cluster(path_);
  cluster.command("attrd_updater", R"(say() { echo "name=\"$1\" host=\"$2\" value=\"$3\""; }
say ha-xvm-jobs n1 `cat a`; say ha-xvm-jobs n2 `cat b`; say ha-xvm-jobs n3 off)");
  ServicePresence presence(cluster.programs().crm);
  const auto n1_at = [&](int now_s, int beat, int beat_of_n2) {
    cluster.run(fmt::format("echo {} >a; echo {} >b", beat, beat_of_n2));
    presence.read({"n1"}, now_s);
    return presence.of("n1");
  };
  EXPECT_EQ(n1_at(100, 1, 1), Service::running);
  EXPECT_EQ(n1_at(160, 1, 1), Service::running) << "Corosync delivers nothing";
  EXPECT_EQ(n1_at(161, 1, 2), Service::running);
  EXPECT_EQ(n1_at(171, 1, 3), Service::running);
  EXPECT_EQ(n1_at(181, 1, 4), Service::absent);
  EXPECT_EQ(n1_at(182, 2, 4), Service::running);
  EXPECT_EQ(n1_at(400, 2, 4), Service::absent);
  EXPECT_EQ(presence.of("n2"), Service::running);
  EXPECT_EQ(presence.of("n3"), Service::absent);
  EXPECT_EQ(presence.of("n4"), Service::absent);
}

}  // namespace
}  // namespace xvm::agent
