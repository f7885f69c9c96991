#include "agent/resource/ocf/departure.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/placement_edits.hpp"
#include "agent/pacemaker/resource_history.hpp"
#include "model/placement/overfill.hpp"

#include <chrono>
#include <thread>

namespace xvm::agent::pacemaker {
namespace {

placement::DepartureMove look_at_target(const CrmClient& crm, placement::Departure departure) {
  pugi::xml_document document;
  (void)load_cib(document, crm.cib().query().output);
  const placement::Capacity capacity = read_capacity(configuration_of(document));
  if (!can_be_overfilled(capacity)) return placement::DepartureMove::migrate;
  const CrmStatus status = crm.status().value_or(CrmStatus{});
  departure.places = status.places();
  for (const auto& [resource, operation, target] : pending_actions(document.child("cib"), status)) {
    if (operation == "migrate_to") departure.places[resource].insert(target);
    if (operation == "stop") departure.stopping.insert(resource);
  }
  return judge_departure(capacity, std::move(departure));
}

}  // namespace

bool await_room(const CrmClient& crm, const std::string& resource, const std::string& target,
                std::int64_t timeout_ms) {
  using namespace std::chrono;
  for (const auto began = steady_clock::now();; std::this_thread::sleep_for(1s)) {
    const placement::DepartureMove move =
        look_at_target(crm, {.guest = resource,
                             .target = target,
                             .waited_ms = (steady_clock::now() - began) / 1ms,
                             .timeout_ms = timeout_ms});
    if (move != placement::DepartureMove::wait) return move == placement::DepartureMove::migrate;
  }
}

}  // namespace xvm::agent::pacemaker
