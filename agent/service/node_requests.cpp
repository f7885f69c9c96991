#include "agent/service/node_requests.hpp"

#include "agent/cluster/node/history_exchange.hpp"
#include "agent/cluster/node/host_programs.hpp"
#include "agent/cluster/rehearsal/node_examination.hpp"
#include "agent/cluster/rehearsal/stand_in_trial.hpp"
#include "agent/cluster/report/bug_report.hpp"
#include "agent/guest/definitions/firmware_inquiry.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/service_call.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "model/text/json_parse.hpp"

#include <atomic>

namespace xvm::agent {
namespace {

// Removes the domains that a rehearsal has left here.
class StandInSweeper {
 public:
  // Other nodes may go on sending stand-ins after this node's own rehearsal has ended.
  void expect_stand_ins() const {
    constexpr int sweeps_after_rehearsal = 60;
    *empty_sweeps_left_ = sweeps_after_rehearsal;
    sweeping_.wake();
  }

 private:
  std::shared_ptr<std::atomic<int>> empty_sweeps_left_ = std::make_shared<std::atomic<int>>(1);
  Duty sweeping_{[left = empty_sweeps_left_]() -> Duty::Pause {
    if (!is_qemu(default_uri()) || (!sweep_stand_ins(default_uri()) && --*left <= 0))
      return Duty::until_woken;
    return std::chrono::seconds(10);
  }};
};

// Storage and libvirt may hang.
ServiceReply examine_in_child(const NodeQuestion& question, const std::string& state_folder) {
  const Descriptor input = text_as_input(json::dump(question));
  CommandRun run =
      run_command({.program = HostPrograms().xvm,
                   .words = {"examine", "--state-dir", state_folder},
                   .timeout_ms = static_cast<std::uint32_t>(longest_answer_ms(question)),
                   .environment = own_environment(),
                   .kept_bytes = std::size_t{8} * 1024 * 1024,
                   .input = input.get()});
  return run.succeeded() ? ServiceReply(std::move(run.output)) : Problem{.text = run.note};
}

}  // namespace

Duty answer_other_nodes(const std::string& state_folder) {
  const auto answer = [state_folder, sweeper = std::make_shared<StandInSweeper>()](
                          const std::string& topic, const std::string& text) -> ServiceReply {
    if (topic == history_topic) return answer_exchange(HistoryLog::of(state_folder), text);
    if (topic == report_topic) return part_of_report(text);
    if (topic == firmware_topic)
      return answer_about_firmware(make_hypervisor(default_uri(), false), text);
    if (topic != check_topic) return Problem{.text = unknown_topic};
    const auto question = json::parse<NodeQuestion>(text);
    if (!question)
      return Problem{.text = "the service ha-xvm there cannot read the request; upgrade it"};
    if (question->rehearsal) sweeper->expect_stand_ins();
    return examine_in_child(*question, state_folder);
  };
  return serve_calls(default_uri(), answer);
}

}  // namespace xvm::agent
