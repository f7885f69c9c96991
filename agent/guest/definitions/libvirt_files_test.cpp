#include "agent/guest/definitions/libvirt_files.hpp"

#include "agent/system/files/testing/real_folder.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

class Files : public RealFolder {
 protected:
  void rewrite(const std::string& name, const std::string& text = "<x/>") const {
    put(name + ".new", text);
    std::filesystem::rename(path_ + "/" + name + ".new", path_ + "/" + name);
  }
  FileNews news() { return files.await(std::chrono::milliseconds(0)); }
  LibvirtFiles files{path_, path_};
};

TEST_F(Files, NameTheDomainThatChanged) {
  EXPECT_TRUE(news().has_gaps);
  std::filesystem::create_directories(path_ + "/etc/libvirt/qemu");
  std::filesystem::create_directories(path_ + "/var/lib/libvirt/qemu/snapshot/db");
  EXPECT_TRUE(news().has_gaps);  // libvirt has started meanwhile
  EXPECT_FALSE(news().has_gaps);
  rewrite("etc/libvirt/qemu/web.1.xml");
  rewrite("var/lib/libvirt/qemu/snapshot/db/monday.xml");
  std::filesystem::create_directory(path_ + "/var/lib/libvirt/qemu/snapshot/mail");
  EXPECT_THAT(news().domains, testing::ElementsAre("db", "mail", "web.1"));
  rewrite("var/lib/libvirt/qemu/snapshot/mail/monday.xml");
  rewrite("entry");
  const FileNews last = news();
  EXPECT_THAT(last.domains, testing::ElementsAre("mail"));
  EXPECT_THAT(last.entries, testing::ElementsAre("entry"));
}

TEST_F(Files, NameFirmwareThatWasWrittenOrCameWithItsDirectory) {
  const std::string tpm = "/var/lib/libvirt/swtpm/u/tpm2/tpm2-00.permall";
  std::filesystem::create_directories(path_ + "/var/lib/libvirt/swtpm");
  EXPECT_THAT(news().firmware, testing::IsEmpty());
  std::filesystem::create_directories(path_ + "/backup/tpm2");
  put("backup/tpm2/tpm2-00.permall", "old");
  std::filesystem::rename(path_ + "/backup", path_ + "/var/lib/libvirt/swtpm/u");
  EXPECT_THAT(news().firmware, testing::ElementsAre(tpm));
  EXPECT_THAT(news().firmware, testing::IsEmpty());
  put(tpm.substr(1), "older");
  EXPECT_THAT(news().firmware, testing::ElementsAre(tpm));
}

TEST_F(Files, AreSilentUntilASwitchOverHasEnded) {
  std::filesystem::create_directories(path_ + "/run/libvirt/qemu");
  news();
  const auto news_of = [this](const std::string& state) {
    rewrite("run/libvirt/qemu/web.xml", "<!--\n-->\n\n<domstatus " + state + " pid='7'>\n");
    return news().domains;
  };
  EXPECT_THAT(news_of("state='paused' reason='migration'"), testing::IsEmpty());
  EXPECT_THAT(news_of("state='running' reason='migration canceled'"), testing::ElementsAre("web"));
  EXPECT_THAT(news_of("state='paused' reason='snapshot'"), testing::ElementsAre("web"));
}

TEST_F(Files, TellHowADomainCameToRunHere) {
  std::filesystem::create_directories(path_ + "/run/libvirt/qemu");
  std::filesystem::create_directories(path_ + "/proc/7");
  const auto read = [this](const std::string& state, const std::string& word) {
    put("proc/7/cmdline", std::string("qemu") + '\0' + word + '\0');
    rewrite("run/libvirt/qemu/web.1.xml",
            "<domstatus " + state +
                " pid='7'><domain type='kvm'><uuid>u</uuid><os><nvram>"
                "/vars</nvram></os></domain></domstatus>");
    return read_active_domain("web.1", path_).value_or(ActiveDomain{});
  };
  EXPECT_EQ(read("state='paused' reason='migration'", "-incoming").seen, Seen::incomplete);
  EXPECT_EQ(read("state='paused' reason='user'", "-incoming").seen, Seen::paused);
  EXPECT_FALSE(read("state='running' reason='unpaused'", "-incoming").was_booted_here);
  const ActiveDomain booted = read("state='running' reason='unpaused'", "-S");
  EXPECT_TRUE(booted.was_booted_here && booted.has_firmware_state);
  EXPECT_EQ(booted.uuid, "u");
  EXPECT_THAT(names_of_active_domains(path_), testing::ElementsAre("web.1"));
  EXPECT_FALSE(read_active_domain("db", path_));
}

TEST_F(Files, HaveAnotherStateAfterAChange) {
  std::filesystem::create_directories(path_ + "/etc/libvirt/qemu");
  std::filesystem::create_directories(path_ + "/run/libvirt/qemu");
  rewrite("etc/libvirt/qemu/web.xml");
  EXPECT_EQ(state_of_libvirts_files("web", path_), "");
  rewrite("run/libvirt/qemu/web.xml");
  const std::string before = state_of_libvirts_files("web", path_);
  EXPECT_EQ(state_of_libvirts_files("web", path_), before);
  rewrite("etc/libvirt/qemu/web.xml");
  EXPECT_NE(state_of_libvirts_files("web", path_), before);
}

}  // namespace
}  // namespace xvm::agent
