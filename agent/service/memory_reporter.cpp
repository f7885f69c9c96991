#include "agent/service/memory_reporter.hpp"

#include "agent/cluster/ocf/memory_report.hpp"
#include "agent/cluster/ocf/own_name.hpp"
#include "agent/cluster/placement/node_memory.hpp"
#include "agent/guest/control/watch_list.hpp"
#include "agent/guest/definitions/libvirt_files.hpp"

namespace xvm::agent {
namespace {

class MemoryReporter {
 public:
  explicit MemoryReporter(std::string state_folder) : state_folder_(std::move(state_folder)) {}

  // Blocks as long as pacemaker-attrd does.
  void publish();

 private:
  std::string state_folder_;
  std::string self_;
  std::string marks_;
  std::vector<placement::DomainMemory> domains_;
};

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

}  // namespace

Duty report_memory(const std::string& state_folder) {
  return Duty([reporter = MemoryReporter(state_folder)]() mutable {
    reporter.publish();
    return std::chrono::seconds(5);
  });
}

}  // namespace xvm::agent
