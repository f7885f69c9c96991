#include "agent/guest/control/status_report.hpp"

#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {

namespace {

ResourceStatus status_of(const Finish& finish) {
  constexpr std::uint8_t complete_failure = 100;
  switch (finish.result) {
    case Result::success: return ResourceStatus::ok;
    case Result::degraded: return ResourceStatus::degraded;
    case Result::plugin:
      if (finish.plugin == 0) return ResourceStatus::ok;
      return finish.plugin < complete_failure ? ResourceStatus::degraded : ResourceStatus::faulted;
    case Result::failed:
    case Result::unhealthy:
    case Result::not_running: break;
  }
  return ResourceStatus::faulted;
}

std::string message_of(const Finish& finish) {
  switch (finish.reason) {
    case Reason::healthy: return "the domain is running";
    case Reason::healthy_paused: return "the domain is paused";
    case Reason::still_booting: return "the domain is running; the guest is still booting";
    case Reason::unknown_within_grace: return "the hypervisor is not responding; waiting";
    case Reason::unknown_too_long: return "the hypervisor has been unresponsive for too long";
    case Reason::emulator_alive:
      return "the hypervisor is not responding; the emulator is still running";
    case Reason::emulator_gone: return "the hypervisor is not responding; the emulator has exited";
    case Reason::shut_off: return "the domain is shut off";
    case Reason::guest_crashed: return "the guest crashed";
    case Reason::powered_off: return "the guest powered itself off and stays off";
    case Reason::absent_here: return "the domain is not defined on this node";
    case Reason::claimed_elsewhere: return "the domain is running here, but another node owns it";
    case Reason::plugin_said:
      return fmt::format("the plugin probe exited with status {}", finish.plugin);
    case Reason::plugin_timed_out: return "the plugin probe timed out";
    case Reason::storage_unavailable: return "storage is unavailable";
    case Reason::mirror_degraded: return "the mirror is degraded";
    case Reason::plugin_broken: return "the plugin probe cannot be started";
    default: break;
  }
  std::string words(to_text(finish.reason));
  std::replace(words.begin(), words.end(), '-', ' ');
  return words;
}

}  // namespace

StatusReport report_status(const Finish& finish, std::string_view because) {
  constexpr std::size_t most = 400;  // bytes that a terminal shows in a few lines
  std::string message = message_of(finish);
  if (!because.empty()) message += fmt::format(": {}", text::shortened(because, most));
  return {status_of(finish), std::move(message)};
}

}  // namespace xvm::agent
