#include "agent/command/certificates/host_network.hpp"

#include <gmock/gmock.h>

namespace xvm::agent::certificates {
namespace {

TEST(HostNetwork, ANodeNameIsNeverAnOptionOrAPath) {
  for (const char* name : {"n1", "N-1.example.org", "2001:db8::1"}) EXPECT_TRUE(is_host_word(name));
  for (const char* name : {"", "-v", "a b", "../a", "a;b", "n1\r"}) {
    EXPECT_FALSE(is_host_word(name)) << name;
  }
}

TEST(HostNetwork, AFailedConnectionNamesItsCause) {
  using End = PortTest::End;
  using testing::HasSubstr;
  const auto cause = [](const PortTest& port, bool listens = true) {
    return explain_connection("n1", {"n2", listens}, port, "bad certificate");
  };
  EXPECT_THAT(cause({End::unresolved}), HasSubstr("n1 cannot resolve the name n2"));
  EXPECT_THAT(cause({End::connected, "127.0.1.1", "", true}), HasSubstr("its own address"));
  EXPECT_THAT(cause({End::unreachable, "192.0.2.2"}), HasSubstr("16514 in the firewall of n2"));
  EXPECT_THAT(cause({End::refused, "192.0.2.2"}), HasSubstr("16514 in the firewall of n2"));
  EXPECT_THAT(cause({End::refused, "192.0.2.2"}, false), HasSubstr("not set up yet"));
  EXPECT_THAT(cause({End::connected, "192.0.2.2"}), HasSubstr("bad certificate"));
}

}  // namespace
}  // namespace xvm::agent::certificates
