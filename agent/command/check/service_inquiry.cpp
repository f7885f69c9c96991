#include "agent/command/check/service_inquiry.hpp"

#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/service_call.hpp"
#include "model/text/json_parse.hpp"

namespace xvm::agent {

Checked<NodeFacts> ask_service(const std::string& uri, const NodeQuestion& question,
                               std::chrono::milliseconds timeout) {
  const LibvirtConnection::Opened there = LibvirtConnection({uri}).open();
  if (!there.lease) return Problem{.text = there.error.message};
  const CallTimeouts timeouts{.acceptance = std::min(timeout / 2, CallTimeouts().acceptance),
                              .answer = question.rehearsal
                                            ? std::chrono::milliseconds(longest_answer_ms(question))
                                            : timeout};
  const ServiceReply reply =
      call_service(there.lease.get(), check_topic, json::dump(question), timeouts);
  if (!reply) return reply.error();
  auto facts = json::parse<NodeFacts>(*reply);
  if (!facts)
    return Problem{.text = "cannot read the answer of the service ha-xvm; upgrade this node"};
  return std::move(*facts);
}

}  // namespace xvm::agent
