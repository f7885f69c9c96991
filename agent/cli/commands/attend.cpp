#include "agent/cli/commands/attend.hpp"

#include "agent/check/node_attributes.hpp"
#include "agent/cli/commands/examine.hpp"
#include "agent/cli/commands/resource_options.hpp"
#include "agent/definitions/firmware_inquiry.hpp"
#include "agent/health/health_monitor.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/jobs/service_loop.hpp"
#include "agent/lifecycle/guests_on_storage.hpp"
#include "agent/operations/guest_access.hpp"
#include "agent/placement/memory_reporter.hpp"
#include "agent/rehearsal/node_examination.hpp"
#include "agent/rehearsal/stand_in_trial.hpp"
#include "agent/report/bug_report.hpp"
#include "agent/service/history_exchange.hpp"
#include "agent/service/history_keeper.hpp"
#include "agent/terminal/terminal.hpp"
#include "agent/xen/domain0_hypervisor.hpp"
#include "model/text/json_parse.hpp"

#include <atomic>
#include <thread>

namespace xvm::agent {
namespace {

// Other nodes may go on sending stand-ins after this node's own rehearsal has ended.
constexpr int sweeps_after_rehearsal = 60;

[[noreturn]] void answer_other_nodes(const std::string& state_folder) {
  std::atomic<int> sweeps = 1;
  std::thread(keep_sweeping, std::ref(sweeps)).detach();
  serve_calls(
      default_uri(), [&](const std::string& topic, const std::string& text) -> ServiceReply {
        if (topic == history_topic) return answer_exchange(HistoryLog::of(state_folder), text);
        if (topic == report_topic) return part_of_report(text);
        if (topic == firmware_topic)
          return answer_about_firmware(make_hypervisor(default_uri(), false), text);
        if (topic != check_topic)
          return Problem{.text = "the service ha-xvm there is of an older version"};
        const auto question = json::parse<NodeQuestion>(text);
        if (!question)
          return Problem{.text = "the service ha-xvm there cannot read the request; upgrade it"};
        if (question->rehearsal) sweeps = sweeps_after_rehearsal;
        return examine_in_child(*question, state_folder);
      });
}

void start_threads(const std::string& state_folder, const CrmClient& crm) {
  std::thread(keep_node_published).detach();
  std::thread([=] { keep_history(state_folder, crm, tell_journal); }).detach();
  std::thread([=] { monitor_health(state_folder, tell_journal); }).detach();
  if (has_libvirt() && is_qemu(default_uri()))
    std::thread([=] {
      for (MemoryReporter r(state_folder);; std::this_thread::sleep_for(std::chrono::seconds(5)))
        r.publish();
    }).detach();
  if (has_libvirt()) std::thread(answer_other_nodes, state_folder).detach();
}

}  // namespace

Subcommand add_attend_command(CLI::App& app) {
  auto locations = std::make_shared<Options>();
  auto rounds = std::make_shared<std::int64_t>(0);
  CLI::App* command =
      add_command(app, "attend",
                  "Retry failed starts and migrations, and clean up, while Pacemaker runs. The\n"
                  "service ha-xvm runs this.",
                  "xvm attend --rounds 1");
  command->add_option("--rounds", *rounds, "Exit after so many rounds (default: never)")
      ->type_name("NUMBER")
      ->check(CLI::Range(std::int64_t{1}, std::int64_t{1'000'000}));
  add_location_options(*command, *locations);
  return {command, [locations, rounds] {
            const CrmClient crm = CrmClient{}.with_live_cib();
            const ControllerSetup setup{{crm}, libvirt_access(), tell_journal, *locations};
            if (*rounds == 0) {
              start_threads(locations->state_folder, crm);
              run_service(setup, storage_loss_finder(locations->state_folder));
            }
            run_rounds(setup, *rounds);
            return all_is_well;
          }};
}

}  // namespace xvm::agent
