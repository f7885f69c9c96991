#include "agent/service/uplinks.hpp"

#include "agent/system/files/testing/real_folder.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using node::Uplink;

class Links : public RealFolder {
 protected:
  void file(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories(std::filesystem::path(path_ + "/" + name).parent_path());
    put(name, text);
  }
  void device(const std::string& name, const char* carrier,
              std::initializer_list<const char*> more) {
    file("sys/class/net/" + name + "/carrier", carrier);
    for (const char* entry : more) file("sys/class/net/" + name + "/" + entry, "");
  }
  void port(const std::string& name, const char* driver, int index) {
    device(name, "1", {"master"});
    file("sys/class/net/" + name + "/ifindex", std::to_string(index));
    device("br0", "1", {"bridge", ("lower_" + name).c_str()});
    drivers_[name] = driver;
  }
  Uplink uplink(const std::string& name) {
    all_ = read_uplinks(all_, path_, [this](const std::string& link) { return drivers_[link]; });
    return all_.contains(name) ? all_[name] : Uplink::none;
  }

 private:
  Uplinks all_;
  std::map<std::string, std::string> drivers_;
};

TEST_F(Links, OfABridgeAreFollowedThroughAVlanAndABond) {
  device("br0", "1", {"bridge", "lower_bond0.7", "lower_vnet0"});
  device("vnet0", "1", {"tun_flags", "master"});
  device("bond0.7", "1", {"lower_bond0", "master"});
  device("bond0", "1", {"lower_eth0", "lower_eth1"});
  device("eth0", "0", {"master"});
  device("eth1", "1", {"master"});
  file("run/libvirt/network/lan.xml",
       "<networkstatus><network><name>lan</name><forward mode='bridge'/><bridge name='br0'/>"
       "</network></networkstatus>");
  EXPECT_EQ(uplink("bridge br0"), Uplink::up);
  device("eth1", "", {});
  for (const char* name : {"bridge br0", "network lan", "interface bond0"})
    EXPECT_EQ(uplink(name), Uplink::down) << name;
}

TEST_F(Links, AreMissedOnlyByABridgeThatHadOne) {
  device("br0", "0", {"bridge"});
  EXPECT_EQ(uplink("bridge br0"), Uplink::none);
  device("br0", "1", {"lower_eth0"});
  device("eth0", "1", {});
  EXPECT_EQ(uplink("bridge br0"), Uplink::up);
  std::filesystem::remove(path_ + "/sys/class/net/br0/lower_eth0");
  EXPECT_EQ(uplink("bridge br0"), Uplink::down);
}

TEST_F(Links, AreNotReplacedByContainersOrDummies) {
  port("veth0", "veth", 2);
  port("dummy0", "dummy", 3);
  device("eth0", "1", {"device"});
  EXPECT_EQ(uplink("bridge br0"), Uplink::none);
  port("eth0", "igb", 4);
  EXPECT_EQ(uplink("bridge br0"), Uplink::up);
  device("eth0", "0", {});
  EXPECT_EQ(uplink("bridge br0"), Uplink::down);
  std::filesystem::remove(path_ + "/sys/class/net/br0/lower_eth0");
  EXPECT_EQ(uplink("bridge br0"), Uplink::down);
}

TEST_F(Links, OfAHostWithoutAdaptersAreItsOldestVeths) {
  port("own", "veth", 9);
  port("container", "veth", 10);
  device("container", "0", {});
  EXPECT_EQ(uplink("bridge br0"), Uplink::up);
  device("container", "1", {});
  device("own", "0", {});
  EXPECT_EQ(uplink("bridge br0"), Uplink::down);
}

TEST_F(Links, AreNotUsedByACardThatIsUnplugged) {
  file("run/libvirt/qemu/web.xml",
       "<domstatus><domain><uuid>u</uuid><devices>"
       "<interface><source network='lan' bridge='br0'/></interface>"
       "<interface><source dev='eth1'/></interface>"
       "<interface><source bridge='br1'/><link state='down'/></interface>"
       "</devices></domain></domstatus>");
  EXPECT_THAT(networks_in_use(path_)["u"], testing::ElementsAre("interface eth1", "network lan"));
}

}  // namespace
}  // namespace xvm::agent
