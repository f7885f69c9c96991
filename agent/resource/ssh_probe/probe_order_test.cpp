#include "agent/resource/ssh_probe/probe_order.hpp"
#include "agent/resource/ssh_probe/guest_probe.hpp"
#include "agent/system/files/testing/real_folder.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <vector>

namespace xvm::agent {

namespace {

using testing::ElementsAre;
using testing::HasSubstr;

std::string fault(CheckKind kind, const std::string& name) { return fault_of({kind, name}); }

TEST(GuestCheck, TakesTheNamesOfTheField) {
  for (const char* level : {"0", "3", "6", "S", "s"}) {
    EXPECT_EQ(fault(CheckKind::runlevel, level), "");
  }
  EXPECT_EQ(fault(CheckKind::target, "multi-user.target"), "");
  for (const char* unit : {"nginx", "sshd.service", "getty@tty1.service", "a:b_c-d.mount"}) {
    EXPECT_EQ(fault(CheckKind::unit, unit), "");
  }
  for (const char* fmri :
       {"svc:/network/ssh:default", "network/http:apache24", "lrc:/etc/rc3_d/S1"}) {
    EXPECT_EQ(fault(CheckKind::smf, fmri), "");
  }
}

TEST(GuestCheck, SaysWhichNameIsWrongAndWhatIsAllowed) {
  EXPECT_EQ(fault(CheckKind::runlevel, "7"),
            "--runlevel '7' is not a runlevel: use 0 to 6, S or s");
  EXPECT_THAT(fault(CheckKind::target, "multi-user"),
              HasSubstr("a name such as multi-user.target"));
  EXPECT_THAT(fault(CheckKind::unit, std::string(256, 'a')), HasSubstr("not a systemd unit"));
}

class EveryKind : public testing::TestWithParam<CheckKind> {};
TEST_P(EveryKind, RefusesEveryByteThatSomeShellExpands) {
  const std::string end = GetParam() == CheckKind::target ? ".target" : "";
  for (const char c : std::string(" \t\n\r\0;&|<>()$`\\\"'*?[]{}~#!%^=\x7f\xc3", 31)) {
    EXPECT_NE(fault(GetParam(), std::string("a") + c + "b" + end), "") << static_cast<int>(c);
  }
}
TEST_P(EveryKind, RefusesWhatLooksLikeAnOptionOrIsEmpty) {
  for (const char* name : {"", "-H", "--help", "-a.target", "."}) {
    EXPECT_NE(fault(GetParam(), name), "") << name;
  }
}
INSTANTIATE_TEST_SUITE_P(Kinds, EveryKind,
                         testing::Values(CheckKind::runlevel, CheckKind::target, CheckKind::unit,
                                         CheckKind::smf));

TEST(RemoteCommand, IsWhatEachKindOfGuestUnderstands) {
  EXPECT_THAT(remote_commands({CheckKind::runlevel, "3"}),
              ElementsAre("env LC_ALL=C who -r", "runlevel"));
  EXPECT_THAT(remote_commands({CheckKind::target, "x.target"}),
              ElementsAre("systemctl is-active x.target"));
  EXPECT_THAT(remote_commands({CheckKind::unit, "x"}), ElementsAre("systemctl is-active x"));
  EXPECT_THAT(remote_commands({CheckKind::smf, "svc:/x:y"}),
              ElementsAre("svcs -H -o state svc:/x:y"));
}

// /bin/true stands for ssh: what is checked here is checked before any call.
class Order : public RealFolder {
 protected:
  Order() {
    put("key", "secret");
    std::filesystem::permissions(path_ + "/key", std::filesystem::perms(0600));
    order.key = path_ + "/key";
  }
  ProbeOrder order{
      .host = "web1", .check = {CheckKind::target, "multi-user.target"}, .ssh = "/bin/true"};
};

TEST_F(Order, TakesNamesAndAddresses) {
  for (const char* host : {"web1", "web-1.example.org", "10.0.0.7", "fe80::1", "under_score"}) {
    order.host = host;
    EXPECT_EQ(fault_of(order), "");
  }
}

TEST_F(Order, RefusesAHostThatIsNoneOrAnOption) {
  for (const char* host : {"", "-oProxyCommand=x", "a b", "a/b", "$x", "ssh://a"}) {
    order.host = host;
    EXPECT_THAT(fault_of(order), HasSubstr("neither a host name nor an IP address")) << host;
  }
  order.host = "root@web1";
  EXPECT_THAT(fault_of(order), HasSubstr("specify the user with -u"));
}

TEST_F(Order, RefusesAUserThatIsNone) {
  for (const char* user : {"", "-l", "a b", "$x", "ro;ot"}) {
    order.user = user;
    EXPECT_THAT(fault_of(order), HasSubstr("is not a valid user name")) << user;
  }
}

TEST_F(Order, RefusesPathsThatSshWouldReadDifferently) {
  for (const char* path : {"key", "~/key", "/a b", "/%h", "/${HOME}/k"}) {
    order.key = path;
    EXPECT_THAT(fault_of(order), HasSubstr("must be an absolute path")) << path;
  }
}

TEST_F(Order, SaysHowToMakeAKeyThatIsMissing) {
  order.key = path_ + "/none";
  EXPECT_EQ(fault_of(order), "-i " + order.key +
                                 ": No such file or directory; create a key: ssh-keygen -t ed25519 "
                                 "-N '' -f " +
                                 order.key);
}

TEST_F(Order, RefusesAKeyThatOthersMayRead) {
  std::filesystem::permissions(order.key, std::filesystem::perms(0640));
  EXPECT_THAT(fault_of(order), HasSubstr("(mode 0640): chmod 0600 " + order.key));
}

TEST_F(Order, RefusesAFolderForAKeyAndAMissingKnownHosts) {
  order.known_hosts = path_ + "/none";
  EXPECT_THAT(fault_of(order), HasSubstr("--known-hosts " + order.known_hosts + ": No such file"));
  order.key = path_;
  EXPECT_THAT(fault_of(order), HasSubstr("not a regular file"));
}

TEST_F(Order, SaysThatTheClientIsMissing) {
  order.ssh = path_ + "/ssh";
  EXPECT_THAT(fault_of(order), HasSubstr("install the OpenSSH client"));
}

using Arguments = std::vector<const char*>;

SshProbeWords read(Arguments words) {
  words.insert(words.begin(), "ppkssh");
  return read_ssh_probe_options(static_cast<int>(words.size()), words.data());
}

TEST(PpksshOptions, HaveDefaultsThatRestartNoHealthyGuest) {
  const SshProbeWords said = read({"web1", "--runlevel", "3"});
  ASSERT_TRUE(said.options) << said.error;
  const ProbeOrder& o = said.options->order;
  EXPECT_EQ(o.host + o.user + o.key + o.known_hosts, "web1root");
  EXPECT_EQ(o.port, 22);
  EXPECT_EQ(o.timeout_s, 10);
  EXPECT_EQ(o.weights.down, 100);
  EXPECT_EQ(o.weights.unreachable, 50);
  EXPECT_EQ(o.weights.set_up, 1);
}

TEST(PpksshOptions, AreAllTaken) {
  const SshProbeWords said = read({"-u",
                                   "probe",
                                   "-i",
                                   "/k",
                                   "-p",
                                   "2222",
                                   "--known-hosts",
                                   "/h",
                                   "--timeout",
                                   "5",
                                   "--weight",
                                   "30",
                                   "--unreachable-weight",
                                   "20",
                                   "--setup-weight",
                                   "0",
                                   "-v",
                                   "web1",
                                   "--smf",
                                   "svc:/a:b"});
  ASSERT_TRUE(said.options) << said.error;
  const ProbeOrder& o = said.options->order;
  EXPECT_EQ(o.host + o.user + o.key + o.known_hosts, "web1probe/k/h");
  EXPECT_EQ(o.port + o.timeout_s, 2227);
  EXPECT_EQ(o.weights.down + o.weights.unreachable + o.weights.set_up, 50);
  EXPECT_EQ(o.check.name, "svc:/a:b");
  EXPECT_TRUE(said.options->verbose);
}

struct Mistake {
  std::string name;
  Arguments words;
  std::string named;
};
class WrongPpksshOption : public testing::TestWithParam<Mistake> {};
TEST_P(WrongPpksshOption, IsOneLineThatNamesItAndRestartsNoGuest) {
  Arguments words = GetParam().words;
  words.insert(words.begin(), "ppkssh");
  testing::internal::CaptureStderr();
  EXPECT_EQ(run_ppkssh(static_cast<int>(words.size()), words.data()), 1);
  const std::string said = testing::internal::GetCapturedStderr();
  EXPECT_THAT(said, testing::StartsWith("ppkssh: "));
  EXPECT_THAT(said, HasSubstr(GetParam().named));
  EXPECT_EQ(std::count(said.begin(), said.end(), '\n'), 1) << said;
}
INSTANTIATE_TEST_SUITE_P(
    Mistakes, WrongPpksshOption,
    testing::Values(Mistake{"Nothing", {}, "HOST"}, Mistake{"NoHost", {"--runlevel", "3"}, "HOST"},
                    Mistake{"NoCheck", {"web1"}, "exactly one of --runlevel"},
                    Mistake{
                        "TwoChecks", {"web1", "--runlevel", "3", "--unit", "x"}, "exactly one of"},
                    Mistake{"TwoHosts", {"web1", "web2", "--runlevel", "3"}, "web2"},
                    Mistake{"NoPort", {"web1", "--runlevel", "3", "-p", "0"}, "port"},
                    Mistake{"PortInWords", {"web1", "--runlevel", "3", "-p", "ssh"}, "port"},
                    Mistake{"NoTime", {"web1", "--runlevel", "3", "--timeout", "0"}, "--timeout"},
                    Mistake{"NoWeight", {"web1", "--runlevel", "3", "--weight", "0"}, "--weight"},
                    Mistake{"TooHeavy", {"web1", "--runlevel", "3", "--weight", "101"}, "--weight"},
                    Mistake{"Unknown", {"web1", "--runlevel", "3", "--force"}, "--force"},
                    Mistake{"BadName", {"web1", "--runlevel", "9"}, "not a runlevel"},
                    Mistake{"EmptyName", {"web1", "--unit", ""}, "not a systemd unit"}),
    [](const auto& one) { return one.param.name; });

TEST(PpksshOptions, HelpGoesToStandardOutputAndIsNoError) {
  testing::internal::CaptureStdout();
  const SshProbeWords said = read({"--help"});
  EXPECT_THAT(testing::internal::GetCapturedStdout(), HasSubstr("--known-hosts"));
  EXPECT_FALSE(said.options);
  EXPECT_EQ(said.error, "");
}

}  // namespace

}  // namespace xvm::agent
