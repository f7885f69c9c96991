#include "agent/jobs/service_presence.hpp"

#include "agent/service/testing/file_cluster.hpp"
#include "agent/store/testing/real_folder.hpp"

namespace xvm::agent {
namespace {

using jobs::Service;

using PresenceOfService = RealFolder;

TEST_F(PresenceOfService, EndsWhenANodeWithWorkFallsSilent) {
  const FileCluster cluster(path_);
  cluster.command("attrd_updater", R"(say() { echo "name=\"$1\" host=\"$2\" value=\"$3\""; }
case "$*" in
  *ha-xvm-jobs*) say ha-xvm-jobs n1 `cat beat`; say ha-xvm-jobs n2 7; say ha-xvm-jobs n3 off ;;
  *) for n in n1 n2 n3 n4; do say ha-xvm-version $n 1.1.0; done ;;
esac)");
  ServicePresence presence(cluster.programs().crm);
  const auto n1_at = [&](int now_s, int beat) {
    cluster.run(fmt::format("echo {} >beat", beat));
    presence.read({"n1"}, now_s);
    return presence.of("n1");
  };
  EXPECT_EQ(n1_at(100, 1), Service::running);
  EXPECT_EQ(n1_at(120, 1), Service::running);
  EXPECT_EQ(n1_at(140, 1), Service::absent);
  EXPECT_EQ(n1_at(141, 2), Service::running);
  EXPECT_EQ(presence.of("n2"), Service::running);
  EXPECT_EQ(presence.of("n3"), Service::absent);
  EXPECT_EQ(presence.of("n4"), Service::older);
  EXPECT_EQ(presence.of("n5"), Service::absent);
}

}  // namespace
}  // namespace xvm::agent
