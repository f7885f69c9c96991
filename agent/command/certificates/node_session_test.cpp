#include "agent/command/certificates/node_session.hpp"

#include <gmock/gmock.h>

namespace xvm::agent::certificates {
namespace {

Reply reply_of_script(const std::string& script) {
  return NodeSession({"sh", "-c", script}).ask({.action = "inspect"});
}

TEST(NodeSession, OutputOfLoginScriptsIsSkipped) {
  const std::string line = std::string(reply_mark) + json::dump(Reply{.clock = 7});
  EXPECT_EQ(reply_of_script("echo Welcome; read -r x; echo " + shell_quoted(line)).clock, 7U);
}

TEST(NodeSession, AnEarlyEndIsExplained) {
  using testing::HasSubstr;
  EXPECT_THAT(reply_of_script("exit 255").error, HasSubstr("ssh failed"));
  EXPECT_THAT(reply_of_script("exit 97").error, HasSubstr("not installed"));
  EXPECT_THAT(reply_of_script("echo xvm-certificates-1 {").error, HasSubstr("invalid reply"));
  EXPECT_FALSE(reply_of_script("exit 96").has_libvirt);
  EXPECT_THAT(NodeSession({"/no/such/ssh"}).ask({}).error, HasSubstr("cannot run /no/such/ssh"));
}

TEST(NodeSession, TheWaitForAReplyIsBounded) {
  NodeSession session({"sh", "-c", "while read -r x; do :; done"}, std::chrono::milliseconds(20));
  EXPECT_THAT(session.ask({}).error, testing::HasSubstr("no reply"));
}

}  // namespace
}  // namespace xvm::agent::certificates
