#include "agent/guest/storage/storage_advice.hpp"
#include <filesystem>
#include <fstream>
#include "agent/guest/storage/mounts.hpp"
#include "agent/guest/storage/testing/drbd.hpp"

namespace xvm::agent {
namespace {

using testing::HasSubstr;

class Advice : public DrbdFolder {
 protected:
  std::string on(StorageSetup setup) const {
    setup.root = path_;
    std::string all;
    for (const StorageAdvice& advice : advise_on_storage(setup)) all += advice.text + "\n";
    return all;
  }
  std::string on_driver(const std::string& attributes, OnIoError policy) const {
    return on({.definition = "<domain type='kvm'><devices><disk><driver " + attributes +
                             "/><source file='/a'/><target dev='vda'/></disk></devices></domain>",
               .on_io_error = policy});
  }
  std::string on_mount(const std::string& options) const {
    std::filesystem::create_directories(at("proc"));
    put("proc/mounts", "/dev/sda / ext4 rw 0 0\ns:/x /vms nfs rw," + options + " 0 0\n", 0600);
    return on({.written = {"/vms/a.img", "/vms2/b.img"}});
  }
  std::string on_drbd(const std::string& active, const std::string& written) const {
    script("drbdadm", "cat " + put("dump", written, 0600));
    return on({.written = {drbd_device}, .drbd = drbd({}, active)});
  }
};

TEST_F(Advice, NamesAnErrorPolicyThatKeepsOnIoErrorFromActing) {
  EXPECT_EQ(on_driver("error_policy='report'", OnIoError::leave), "");
  EXPECT_EQ(on_driver("error_policy='stop'", OnIoError::move), "");
  EXPECT_EQ(on_driver("", OnIoError::resume), "");
  EXPECT_THAT(on_driver("", OnIoError::move), HasSubstr("only full storage pauses"));
  EXPECT_THAT(on_driver("error_policy='report'", OnIoError::resume), HasSubstr("no I/O error"));
  EXPECT_THAT(on_driver("cache='unsafe'", OnIoError::leave), HasSubstr("cache='none'"));
}

TEST_F(Advice, NamesMountsThatKeepLocksOrLoseWrites) {
  EXPECT_EQ(on_mount("vers=4.2,hard"), "");
  EXPECT_EQ(on_mount("vers=3,hard,nolock"), "");
  EXPECT_THAT(on_mount("vers=3,hard"), HasSubstr("/vms is mounted with NFS 3"));
  EXPECT_THAT(on_mount("vers=4.2,soft"), HasSubstr("soft mount"));
}

TEST_F(Advice, KnowsTheServerOfAMount) {
  on_mount("vers=4.2,clientaddr=192.0.2.2,addr=192.0.2.1");
  EXPECT_EQ(nfs_server_of("/vms/web.img", at(".")).address, "192.0.2.1");
  std::filesystem::create_directories(at("proc/self"));
  std::ofstream(at("proc/self/mountstats"))
      << "device a:/b mounted on /b with fstype nfs4\n\tnfsv4:\tlease_time=60,lease_expired=0\n"
         "device a:/v mounted on /vms with fstype nfs4\n\tnfsv4:\tlease_time=15,lease_expired=0\n";
  EXPECT_EQ(nfs_server_of("/vms/web.img", at(".")).lease_s, 15);
  EXPECT_EQ(nfs_server_of("/srv/web.img", at(".")).address, "");
}

TEST_F(Advice, NamesWhatADrbdResourceLacks) {
  const std::string whole = "allow-two-primaries yes;\nfence-peer /usr/lib/drbd/x.sh;\n";
  EXPECT_EQ(on_drbd(drbd_fencing, whole), "");
  EXPECT_THAT(on_drbd("resource web {\n", whole), HasSubstr("does not fail over"));
  EXPECT_THAT(on_drbd("protocol A;\n", whole), HasSubstr("use protocol C"));
  EXPECT_THAT(on_drbd(drbd_fencing, "resource web {\n"),
              testing::AllOf(HasSubstr("no fence-peer handler"), HasSubstr("cannot migrate")));
}

TEST_F(Advice, NamesAHookThatAppArmorWouldDeny) {
  std::filesystem::create_directories(at("etc/libvirt/hooks/qemu.d"));
  std::filesystem::create_symlink("/opt/drbd-hook", at("etc/libvirt/hooks/qemu.d/drbd-hook"));
  EXPECT_EQ(on({}), "");
  std::filesystem::create_directories(at("sys/module/apparmor/parameters"));
  put("sys/module/apparmor/parameters/enabled", "Y\n", 0600);
  EXPECT_THAT(on({}), HasSubstr("replace it by a copy"));
}

}  // namespace
}  // namespace xvm::agent
