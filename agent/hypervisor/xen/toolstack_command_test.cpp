#include "agent/hypervisor/xen/toolstack_command.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

ToolstackAddress address(const std::string& uri) {
  const AddressReading reading = read_toolstack_uri(uri);
  EXPECT_TRUE(reading) << uri;
  return *reading;
}
std::string error(const std::string& uri) {
  const AddressReading reading = read_toolstack_uri(uri);
  return reading ? "" : reading.error();
}

TEST(ToolstackUri, OfThisNodeNamesTheTool) {
  EXPECT_EQ(address("xl:///").paths.tool, Tool::xl);
  EXPECT_EQ(address("xm:///").paths.tool, Tool::xm);
  EXPECT_FALSE(address("xl:///").is_remote());
}

TEST(ToolstackUri, OfAPeerNamesItsHost) {
  const ToolstackAddress a = address("xl+ssh://root@node2:2222/?keyfile=/root/.ssh/ha");
  EXPECT_EQ(a.host, "root@node2");
  EXPECT_THAT(ssh_command_line(a), StartsWith("/usr/bin/ssh -T -o BatchMode=yes"));
  EXPECT_THAT(ssh_command_line(a), HasSubstr(" -i /root/.ssh/ha -p 2222"));
  EXPECT_EQ(address("xm+ssh://node2").host, "node2");
}

TEST(ToolstackUri, TakesPathsFromItsQuery) {
  const ToolstackAddress a =
      address("xl:///?command=/opt/xl&definitions=/d&logs=/l&ssh=/s&program=/p");
  EXPECT_EQ(a.paths.command, "/opt/xl");
  EXPECT_EQ(a.paths.definitions, "/d");
  EXPECT_EQ(a.paths.logs, "/l");
  EXPECT_EQ(a.ssh, "/s");
  EXPECT_EQ(a.program, "/p");
}

TEST(ToolstackUri, ThatAShellCouldExpandIsRefused) {
  for (const char* uri :
       {"xl+ssh://root@n2;reboot/", "xl+ssh://$(reboot)/", "xl+ssh://n2/?command=/x|y",
        "xl+ssh://-oProxyCommand=x/", "xl+ssh://root@-n2/", "xl+ssh://n2/?ssh=/a`b`",
        "xl+ssh://n2/?definitions=/a*", "xl+ssh://n2/?logs=/a'b", "xl+ssh://n2/?program=/../x"}) {
    EXPECT_NE(error(uri), "") << uri;
  }
}

TEST(ToolstackUri, ThatIsMalformedIsOneLineThatSaysWhy) {
  EXPECT_THAT(error("xl://node2/"), HasSubstr("a host requires the scheme xl+ssh"));
  EXPECT_THAT(error("xl+ssh:///"), HasSubstr("the host is missing"));
  EXPECT_THAT(error("xl:"), HasSubstr("'//' is missing"));
  EXPECT_THAT(error("xl:///system"), HasSubstr("a path is not allowed"));
  EXPECT_THAT(error("xl:///?socket=/x"), HasSubstr("unknown parameter 'socket'"));
  EXPECT_THAT(error("xl:///?logs=x"), HasSubstr("logs must be an absolute path"));
  EXPECT_THAT(error("xl+ssh://n2:ssh/"), HasSubstr("invalid port number"));
  EXPECT_THAT(error("xen:///system"), HasSubstr("expected xl:///"));
}

TEST(ToolstackUri, IsToldFromLibvirts) {
  EXPECT_TRUE(is_toolstack_uri("xl+ssh://n2/"));
  EXPECT_FALSE(is_toolstack_uri("xen+ssh://n2/"));
  EXPECT_FALSE(is_toolstack_uri("xlx:///"));
}

}  // namespace

}  // namespace xvm::agent
