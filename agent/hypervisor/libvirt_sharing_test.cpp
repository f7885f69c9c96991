// How many connections are opened to a node, counted at a socket that hangs up on each.
#include "agent/hypervisor/libvirt_hypervisor.hpp"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <future>
#include <thread>

namespace xvm::agent {
namespace {

class NodeThatHangsUp : public testing::Test {
 protected:
  NodeThatHangsUp() {
    sockaddr_un place{};
    place.sun_family = AF_UNIX;
    path.copy(static_cast<char*>(place.sun_path), sizeof place.sun_path - 1);
    EXPECT_EQ(::bind(listener, reinterpret_cast<const sockaddr*>(&place), sizeof place), 0);
    EXPECT_EQ(::listen(listener, 64), 0);
    doorman = std::thread([this] {
      for (int client = 0; (client = ::accept(listener, nullptr, nullptr)) >= 0; ::close(client)) {
        ++connections;
      }
    });
  }
  ~NodeThatHangsUp() override {
    ::shutdown(listener, SHUT_RDWR);
    doorman.join();
    ::close(listener);
    ::unlink(path.c_str());
  }

  const std::string path = testing::TempDir() + "xvm-rude-" + std::to_string(::getpid());
  const LibvirtAddress address{"qemu+unix:///system?socket=" + path};
  const int listener = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  std::atomic<int> connections = 0;
  std::thread doorman;
};

TEST_F(NodeThatHangsUp, IsTriedOnceMore) {
  EXPECT_FALSE(LibvirtConnection(address).open().lease);
  EXPECT_EQ(connections, 2);
}

TEST_F(NodeThatHangsUp, IsTriedForAllWhoShareTheConnection) {
  const SharedConnections one_for_each_node;
  std::vector<std::future<Looked>> asked;
  asked.reserve(20);
  for (int i = 0; i < 20; ++i) {
    asked.push_back(std::async(std::launch::async, [this] {
      return LibvirtHypervisor(address).observe({"6695eb01-f6a4-8304-79aa-97f2502e193f", "test"});
    }));
  }
  for (std::future<Looked>& answer : asked) EXPECT_NE(answer.get().detail, "");
  EXPECT_EQ(connections, 2);
}

TEST(SharedConnection, ServesCallsAtTheSameTimeUntilItsEnd) {
  const LibvirtAddress address{"test:///default"};
  {
    const SharedConnections one_for_each_node;
    const auto first = LibvirtConnection(address).open();
    ASSERT_TRUE(first.lease);
    EXPECT_EQ(LibvirtConnection(address).open().lease.get(), first.lease.get());
  }
  LibvirtConnection link(address);
  const auto first = link.open();
  EXPECT_NE(link.open().lease.get(), first.lease.get());
}

TEST(ReusedConnection, PassesToTheNextUserUnlessOneHasBroken) {
  const LibvirtAddress address{"test:///default"};
  const ReusedConnections for_this_action;
  {
    const auto first = LibvirtConnection(address).open();
    const auto second = LibvirtConnection(address).open();
    EXPECT_TRUE(first.fresh && second.fresh) << "calls at the same time have one each";
  }
  auto reused = LibvirtConnection(address).open();
  EXPECT_FALSE(reused.fresh);
  reused.lease.forget();
  EXPECT_TRUE(LibvirtConnection(address).open().fresh);
}

}  // namespace
}  // namespace xvm::agent
