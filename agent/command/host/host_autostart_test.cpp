#include "agent/command/host/host_autostart.hpp"

#include "agent/system/process/testing/command_folder.hpp"

#include <gmock/gmock.h>

#include <filesystem>

namespace xvm::agent {
namespace {

namespace fs = std::filesystem;

class HostAtBoot : public CommandFolder {
 protected:
  HostAtBoot() {
    write("var/lib/pacemaker/cib/cib.xml", "<cib><configuration><resources>" + primitive("web") +
                                               primitive(upper_uuid) +
                                               "</resources></configuration></cib>");
  }
  static std::string primitive(const std::string& domain) {
    return "<primitive id='r" + domain +
           "' class='ocf' provider='ha-xvm' type='guest'><instance_attributes id='a'>"
           "<nvpair id='b' name='domain' value='" +
           domain + "'/></instance_attributes></primitive>";
  }
  void write(const std::string& file, const std::string& text) const {
    fs::create_directories(fs::path(at(file)).parent_path());
    put(file, text, 0600);
  }
  std::string tick_autostart(const std::string& name, const std::string& uuid) const {
    const std::string definition = "etc/libvirt/qemu/" + name + ".xml";
    write(definition, "<domain><name>" + name + "</name><uuid>" + uuid + "</uuid></domain>");
    fs::create_directories(at("etc/libvirt/qemu/autostart"));
    std::string link = at("etc/libvirt/qemu/autostart/" + name + ".xml");
    fs::create_symlink(at(definition), link);
    return link;
  }
  bool boot() const {
    return disable_autostarts(path_, at("state"), [](const std::string&) {});
  }

  const std::string upper_uuid = "AAAAAAAA-0000-4000-8000-000000000001";
  const std::string protected_uuid = "aaaaaaaa-0000-4000-8000-000000000001";
  const std::string other_uuid = "aaaaaaaa-0000-4000-8000-000000000002";
};

TEST_F(HostAtBoot, KeepsOnlyTheAutostartOfOtherGuests) {
  const std::string by_name = tick_autostart("web", "aaaaaaaa-0000-4000-8000-000000000003");
  const std::string by_uuid = tick_autostart("db", protected_uuid);
  const std::string other = tick_autostart("build", other_uuid);
  EXPECT_TRUE(boot());
  EXPECT_FALSE(fs::exists(by_name));
  EXPECT_FALSE(fs::exists(by_uuid));
  EXPECT_TRUE(fs::exists(other));
  EXPECT_TRUE(fs::exists(at("etc/libvirt/qemu/web.xml")));
}

TEST_F(HostAtBoot, TakesProtectedGuestsFromTheListOfLibvirtGuests) {
  write("var/lib/libvirt/libvirt-guests", "default " + protected_uuid + " " + other_uuid + "\n");
  EXPECT_TRUE(boot());
  EXPECT_EQ(get("var/lib/libvirt/libvirt-guests"), "default " + other_uuid + "\n");
}

TEST_F(HostAtBoot, HidesFromXendomainsWithoutDeleting) {
  write("var/lib/xen/save/web", "memory");
  write("var/lib/xen/save/build", "memory");
  EXPECT_TRUE(boot());
  EXPECT_FALSE(fs::exists(at("var/lib/xen/save/web")));
  EXPECT_EQ(get("var/lib/xen/save/.web"), "memory");
  EXPECT_TRUE(fs::exists(at("var/lib/xen/save/build")));
}

}  // namespace
}  // namespace xvm::agent
