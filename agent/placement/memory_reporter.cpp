#include "agent/placement/memory_reporter.hpp"

#include "agent/control/watch_list.hpp"
#include "agent/definitions/libvirt_files.hpp"
#include "agent/pacemaker/own_name.hpp"
#include "agent/placement/node_memory.hpp"

namespace xvm::agent {

void MemoryReporter::publish() {
  if (self_.empty()) self_ = pacemaker::own_name({}, 5'000);
  const PrivateAttribute attribute = memory_attribute({});
  const NodeValues published = attribute.read();
  if (!published.status || self_.empty()) return;
  const std::string marks = change_mark_of("/run/libvirt/qemu") +
                            change_mark_of("/etc/libvirt/qemu") +
                            change_mark_of(WatchList(state_folder_).path());
  if (std::exchange(marks_, marks) != marks) domains_ = read_domain_memory(state_folder_);
  placement::NodeMemory memory = read_host_memory();
  memory.domains = domains_;
  // Pacemaker forgets private attributes when its daemons restart.
  if (const NodeValue own{self_, to_attribute(memory)}; std::ranges::count(published.all, own) == 0)
    (void)attribute.write(own.value);
}

}  // namespace xvm::agent
