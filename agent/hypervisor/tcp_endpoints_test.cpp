#include "agent/hypervisor/tcp_endpoints.hpp"

#include "agent/system/files/atomic_file.hpp"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

namespace xvm::agent {
namespace {

TEST(TcpEndpoints, APortAcceptsConnectionsOnceSomebodyListens) {
  const Descriptor server(::socket(AF_INET, SOCK_STREAM, 0));
  sockaddr_in address{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
  socklen_t size = sizeof address;
  ASSERT_EQ(::bind(server.get(), reinterpret_cast<sockaddr*>(&address), size), 0);
  ASSERT_EQ(::getsockname(server.get(), reinterpret_cast<sockaddr*>(&address), &size), 0);
  const std::string port = std::to_string(ntohs(address.sin_port));
  EXPECT_EQ(accepts_connections("127.0.0.1", port), There::no);
  ASSERT_EQ(::listen(server.get(), 1), 0);
  EXPECT_EQ(accepts_connections("127.0.0.1", port), There::yes);
}

TEST(TcpEndpoints, AddressesAreCompared) {
  EXPECT_TRUE(is_own_address("127.0.0.1"));
  EXPECT_TRUE(share_an_address({"127.0.0.3", "127.0.0.1"}, {"127.1"}));
  EXPECT_FALSE(share_an_address({"127.0.0.1"}, {"127.0.0.2"}));
}

}  // namespace
}  // namespace xvm::agent
