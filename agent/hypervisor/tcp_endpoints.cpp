#include "agent/hypervisor/tcp_endpoints.hpp"

#include "agent/system/files/atomic_file.hpp"

#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <map>

namespace xvm::agent {
namespace {

struct SocketAddress {
  sockaddr_storage storage{};
  socklen_t size = 0;

  const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&storage); }
  Descriptor open() const {
    return Descriptor(::socket(storage.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  }
  bool operator==(const SocketAddress& other) const {
    return size == other.size && std::memcmp(get(), other.get(), size) == 0;
  }
};

std::vector<SocketAddress> addresses_of(const std::string& host, const std::string& port) {
  addrinfo wanted{};
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* list = nullptr;
  if (::getaddrinfo(host.c_str(), port.c_str(), &wanted, &list) != 0) return {};
  std::vector<SocketAddress> all;
  for (const addrinfo* one = list; one != nullptr; one = one->ai_next) {
    all.push_back({.size = one->ai_addrlen});
    std::memcpy(&all.back().storage, one->ai_addr, one->ai_addrlen);
  }
  ::freeaddrinfo(list);
  return all;
}

int errno_of_connect(const SocketAddress& address) {
  const Descriptor socket = address.open();
  if (!socket.valid()) return errno;
  if (::connect(socket.get(), address.get(), address.size) == 0) return 0;
  if (errno != EINPROGRESS) return errno;
  pollfd waiting{socket.get(), POLLOUT, 0};
  int error = ETIMEDOUT;
  socklen_t size = sizeof error;
  if (::poll(&waiting, 1, 1'000) == 1)
    ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size);
  return error;
}

}  // namespace

There accepts_connections(const std::string& host, const std::string& port) {
  const std::map<std::string, std::vector<std::string>> usual{
      {"rbd", {"3300", "6789"}}, {"nbd", {"10809"}}, {"iscsi", {"3260"}}, {"gluster", {"24007"}}};
  There found = There::no;
  for (const std::string& one : usual.contains(port) ? usual.at(port) : std::vector{port}) {
    const std::vector<SocketAddress> addresses = addresses_of(host, one);
    if (addresses.empty()) found = There::cannot_tell;
    for (const SocketAddress& address : addresses) {
      const int error = errno_of_connect(address);
      if (error == 0) return There::yes;
      if (error != ECONNREFUSED && error != ENETUNREACH) found = There::cannot_tell;
    }
  }
  return found;
}

bool is_own_address(const std::string& host) {
  return std::ranges::any_of(addresses_of(host, "0"), [](const SocketAddress& address) {
    return ::bind(address.open().get(), address.get(), address.size) == 0;
  });
}

bool share_an_address(const std::set<std::string>& hosts, const std::set<std::string>& others) {
  std::vector<SocketAddress> theirs;
  for (const std::string& other : others)
    std::ranges::copy(addresses_of(other, "0"), std::back_inserter(theirs));
  return std::ranges::any_of(hosts, [&](const std::string& host) {
    const std::vector<SocketAddress> own = addresses_of(host, "0");
    return std::ranges::find_first_of(own, theirs) != own.end();
  });
}

}  // namespace xvm::agent
