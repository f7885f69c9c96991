// Requests to the service ha-xvm on any node, through that node's libvirt: no further port, key or
// daemon, and only who may control its guests can ask. A request and its answer are ephemeral
// secrets, which libvirt keeps in memory and announces by an event.
//
//   const ServiceReply reply = call_service(connection, "history", text, {.answer = 5s});
//   const Duty serving = serve_calls("qemu:///system", answer);
#pragma once

#include "agent/system/process/duty.hpp"
#include "model/text/foreign_text.hpp"

#include <libvirt/libvirt.h>

#include <chrono>
#include <functional>
#include <string>

namespace xvm::agent {

using ServiceReply = Checked<std::string, Problem>;

struct CallTimeouts {
  std::chrono::milliseconds acceptance{5'000};  // until a service has taken the request
  std::chrono::milliseconds answer{10'000};
};

// Blocks for the timeouts, and as long as libvirt does.
ServiceReply call_service(virConnectPtr node, const std::string& topic, const std::string& text,
                          const CallTimeouts& timeouts = {});

// The answer of a service that does not know the topic.
inline constexpr const char* unknown_topic = "the service ha-xvm there is of an older version";

// The request has failed because that node has no service for it.
bool is_unserved(const Problem& failure);

using CallHandler = std::function<ServiceReply(const std::string& topic, const std::string& text)>;

// Each request gets a thread. Survives restarts of libvirt, and removes what callers left behind.
// For the life of the process.
Duty serve_calls(const std::string& own_uri, CallHandler handler);

}  // namespace xvm::agent
