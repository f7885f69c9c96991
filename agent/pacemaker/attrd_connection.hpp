// Requests to Pacemaker's attribute manager from this process, through the public IPC functions of
// libcrmcommon. To start attrd_updater costs far more than its request, and a live migration makes
// 16 of them. The library is loaded at run time, because its name changes with Pacemaker's major
// version. The messages are those that Pacemaker Remote nodes of other versions send, so they stay
// compatible.
//
// Any thread; blocks until the deadline.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace xvm::agent {

struct AttrdReply {
  enum class End : std::uint8_t {
    answered,
    unusable,  // no known library, or no connection; the request may have been carried out
    timed_out,
  };
  End end = End::unusable;
  std::string xml{};
};

AttrdReply ask_attrd(const std::string& request_xml, std::chrono::milliseconds patience);

}  // namespace xvm::agent
