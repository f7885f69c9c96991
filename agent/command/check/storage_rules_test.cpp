#include "agent/cluster/storage/cluster_storage.hpp"

#include "agent/command/check/storage_rules.hpp"
#include "agent/system/files/testing/real_folder.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <filesystem>

namespace xvm::agent {
namespace {

std::string storage_primitive(const std::string& type, const std::string& parameter,
                              const std::string& value, const std::string& more = "") {
  return fmt::format(
      "<primitive id='disks' type='{}'><instance_attributes><nvpair name='{}' value='{}'/>{}"
      "</instance_attributes></primitive>",
      type, parameter, value, more);
}

std::string mounted_images() { return storage_primitive("Filesystem", "directory", "/srv/vm/"); }
std::string cloned_images() { return "<clone id='storage'>" + mounted_images() + "</clone>"; }
constexpr const char* web_primitive = "<primitive id='web' provider='ha-xvm' type='guest'/>";

std::string cib_with_storage(const std::string& resources, const std::string& constraints = "") {
  return fmt::format(
      "<cib><configuration><resources>{}</resources><constraints>{}</constraints>"
      "</configuration></cib>",
      resources, constraints);
}

std::string fix_for_web(const std::string& resources, const std::string& constraints = "",
                        const std::string& path = "/srv/vm/web.qcow2") {
  const auto found = find_missing_storage_rules(cib_with_storage(resources, constraints),
                                                {{.guest = {.resource = "web"}, .paths = {path}}});
  return found.empty() ? "" : found.front().cure;
}

std::string order_of(const std::string& first, const std::string& then) {
  return fmt::format("<rsc_order first='{}' then='{}'/>", first, then);
}
std::string colocation_of(const std::string& resource, const std::string& with,
                          const std::string& score = "INFINITY") {
  return fmt::format("<rsc_colocation rsc='{}' with-rsc='{}' score='{}'/>", resource, with, score);
}

TEST(ClusterStorage, NeedsBothAnOrderAndAColocation) {
  const std::string resources = cloned_images() + web_primitive;
  EXPECT_EQ(fix_for_web(resources),
            "xvm rule add after web storage --must && xvm rule add together web storage --must");
  EXPECT_EQ(fix_for_web(resources, colocation_of("web", "storage")),
            "xvm rule add after web storage --must");
  const std::string order = order_of("storage", "web");
  EXPECT_EQ(fix_for_web(resources, order + colocation_of("web", "storage", "100")),
            "xvm rule add together web storage --must");
  EXPECT_EQ(fix_for_web(resources, order + colocation_of("web", "storage")), "");
}

TEST(ClusterStorage, MayBeTiedByAGroupOrFollowItsGuest) {
  const std::string address = "<primitive id='address' type='IPaddr2'/>";
  EXPECT_EQ(fix_for_web("<group id='g'>" + mounted_images() + address + web_primitive + "</group>"),
            "");
  EXPECT_EQ(fix_for_web(mounted_images() + web_primitive,
                        order_of("disks", "web") + colocation_of("disks", "web")),
            "");
}

TEST(ClusterStorage, MustNotStartAfterItsGuest) {
  for (const std::string& cib :
       {cib_with_storage("<group id='g'>" + (web_primitive + mounted_images()) + "</group>"),
        cib_with_storage(cloned_images() + web_primitive, order_of("web", "storage")),
        cib_with_storage(cloned_images() + web_primitive + "<primitive id='db' provider='ha-xvm'/>",
                         order_of("web", "db") + order_of("db", "storage"))}) {
    EXPECT_THAT(
        find_missing_storage_rules(cib, {{.guest = {.resource = "web"}, .paths = {"/srv/vm/a"}}}),
        testing::ElementsAre(testing::Field(&CheckFinding::severity, Severity::error)));
  }
}

TEST(ClusterStorage, IsNotTiedThroughAnotherGuest) {
  EXPECT_THAT(
      fix_for_web(
          cloned_images() + web_primitive + "<primitive id='db' provider='ha-xvm'/>",
          order_of("storage", "db") + order_of("db", "web") + colocation_of("web", "storage")),
      testing::HasSubstr("after web storage"));
}

TEST(ClusterStorage, DoesNotCountWhileItIsDisabled) {
  EXPECT_EQ(fix_for_web("<clone id='storage'><meta_attributes><nvpair name='target-role' "
                        "value='Stopped'/></meta_attributes>" +
                        mounted_images() + "</clone>" + web_primitive),
            "");
}

TEST(ClusterStorage, ProvidesWhatItsParametersName) {
  const auto provides = [](const std::string& primitive, const std::string& path) {
    return !fix_for_web(primitive + web_primitive, "", path).empty();
  };
  EXPECT_TRUE(provides(mounted_images(), "/srv//vm/a/b.img"));
  EXPECT_TRUE(provides(mounted_images(), "/srv/vm"));
  EXPECT_FALSE(provides(mounted_images(), "/srv/vm2/b.img"));
  EXPECT_FALSE(provides(mounted_images(), "/srv/vm/../b.img"));
  const std::string group = storage_primitive("LVM-activate", "vgname", "san-a");
  EXPECT_TRUE(provides(group, "/dev/san-a/web"));
  EXPECT_TRUE(provides(group, "/dev/mapper/san--a-web"));
  EXPECT_FALSE(provides(group, "/dev/mapper/san--a--b-web"));
  const std::string volume =
      storage_primitive("LVM-activate", "vgname", "san", "<nvpair name='lvname' value='db'/>");
  EXPECT_TRUE(provides(volume, "/dev/mapper/san-db"));
  EXPECT_FALSE(provides(volume, "/dev/san/db2"));
  EXPECT_TRUE(provides(storage_primitive("ZFS", "pool", "tank"), "/dev/zvol/tank/web"));
  EXPECT_TRUE(provides(storage_primitive("Raid1", "raiddev", "/dev/md1 /dev/md2"), "/dev/md2"));
  EXPECT_FALSE(provides(storage_primitive("mdraid", "md_dev", "/dev/md1"), "/dev/md10"));
  EXPECT_TRUE(provides(storage_primitive("crypt", "crypt_dev", "web"), "/dev/mapper/web"));
}

TEST(ClusterStorage, IsStoppedOnlyWhereThePlanSaysSo) {
  Schedule goal{
      .actions = {{.subject = "disks:1", .action = "stop", .from = "n2"}},
      .cib = cib_with_storage(cloned_images() + web_primitive, order_of("storage", "web"))};
  using Names = std::set<std::string>;
  EXPECT_TRUE(storage_stopped_on("n1", goal).empty());
  const std::vector<StoppedStorage> stopped = storage_stopped_on("n2", goal);
  ASSERT_EQ(stopped.size(), 1U);
  EXPECT_EQ(stopped[0].name, "storage");
  EXPECT_TRUE(stopped[0].paths.include_any({"/boot/a", "/srv/vm/a"}));
  EXPECT_FALSE(stopped[0].paths.include_any({"/boot/a"}));
  EXPECT_EQ(stopped[0].waits_for, Names{});
  EXPECT_EQ(stopped[0].ordered_after, Names{"web"});
  goal.actions.push_back({.subject = "web", .action = "migrate", .to = "n1", .from = "n2"});
  EXPECT_EQ(storage_stopped_on("n2", goal).at(0).waits_for, Names{"web"});
  goal.cib = cib_with_storage(cloned_images() + web_primitive);
  EXPECT_EQ(storage_stopped_on("n2", goal).at(0).waits_for, Names{});
}

using PathsInUse = RealFolder;

TEST_F(PathsInUse, IncludeWhereASymbolicLinkLeads) {
  std::filesystem::create_directory(path_ + "/mounted");
  std::filesystem::create_directory_symlink("mounted", path_ + "/images");
  EXPECT_THAT(paths_in_use({{.name = path_ + "/images/a"}, {.name = "br0"}}, {}),
              testing::ElementsAre(path_ + "/images/a", path_ + "/mounted/a"));
}

}  // namespace
}  // namespace xvm::agent
