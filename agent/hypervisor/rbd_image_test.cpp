#include "agent/hypervisor/rbd_image.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

std::vector<std::string> rbd_images_of_test_guest() {
  return rbd_images_written_by(R"(<domain><devices>
    <disk type='network'><auth username='libvirt'><secret type='ceph' usage='vms'/></auth>
      <source protocol='rbd' name='vms/a,b'><host name='m1' port='6789'/><host name='m2'/></source>
    </disk>
    <disk type='network'><source protocol='rbd' name='vms/tenant/c'/></disk>
    <disk type='network' device='cdrom'><source protocol='rbd' name='iso/tools'/></disk>
    <disk type='network'><source protocol='nbd' name='d'/></disk></devices></domain>)");
}

TEST(RbdImages, AreThoseThatTheGuestWritesTo) {
  const std::vector<std::string> images = rbd_images_of_test_guest();
  ASSERT_EQ(images.size(), 2u);
  EXPECT_EQ(name_of_image(images[0]), "rbd://m1/vms/a,b");
  EXPECT_EQ(name_of_image("/vms/two\nlines"), "/vms/two\nlines");
}

TEST(RbdImages, AreOpenedAsTheGuestOpensThem) {
  const std::vector<std::string> images = rbd_images_of_test_guest();
  EXPECT_EQ(qemu_options_for(images.at(0)),
            "driver=rbd,pool=vms,image=a,,b,user=libvirt,key-secret=key,"
            "server.0.host=m1,server.0.port=6789,server.1.host=m2,server.1.port=0");
  EXPECT_EQ(qemu_options_for(images.at(1)), "driver=rbd,pool=vms,namespace=tenant,image=c");
  EXPECT_THAT(probe_pool_for(images.at(0)),
              testing::HasSubstr(R"(<source><name>vms</name><host name="m1" port="6789"/>)"
                                 R"(<host name="m2"/><auth username="libvirt" type="ceph">)"
                                 R"(<secret usage="vms"/></auth></source>)"));
}

}  // namespace
}  // namespace xvm::agent
