#include "agent/pacemaker/guest_hold.hpp"

#include "agent/control/cluster.hpp"
#include "agent/pacemaker/held_guest.hpp"

#include <strings.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <thread>

namespace xvm::agent::pacemaker {
namespace {

using node::Hold;

bool says_managed(const std::string& value) {
  constexpr std::array words{"true", "on", "yes", "y", "1", "default"};
  return std::ranges::any_of(words,
                             [&](const char* w) { return ::strcasecmp(w, value.c_str()) == 0; });
}

MarkedAttribute is_managed_of(pugi::xml_node primitive) { return {primitive, "is-managed", "Off"}; }

std::string mark_of(Hold hold) {
  if (!is_ours(hold)) return {};
  return hold == Hold::stay ? "stay" : "retry";
}

}  // namespace

Hold hold_of(pugi::xml_node primitive) {
  const MarkedAttribute managed = is_managed_of(primitive);
  if (!managed.mark().empty()) return managed.mark() == "stay" ? Hold::stay : Hold::retry;
  return managed.value().empty() || says_managed(managed.value()) ? Hold::none : Hold::foreign;
}

bool names_hold(const std::string& ids, Hold kind) {
  return ids.find(std::string(mark_prefix) + mark_of(kind)) != std::string::npos;
}

void lift_hold_in_place(pugi::xml_node primitive) { is_managed_of(primitive).unmark_in_place(); }

std::string take_hold(const Cibadmin& cibadmin, const std::string& resource, Hold kind) {
  const CommandRun read = cibadmin.query("resources");
  if (!read.succeeded()) return read.note;
  pugi::xml_document resources;
  (void)resources.load_string(read.output.c_str());
  const pugi::xml_node primitive = find_primitive(resources, resource);
  if (!primitive) return "Pacemaker has no resource " + resource;
  if (hold_of(primitive) != Hold::none) return {};
  return is_managed_of(primitive).add_mark(cibadmin, mark_of(kind));
}

std::string change_hold(const Cibadmin& cibadmin, pugi::xml_node primitive, Hold to) {
  MarkedAttribute managed = is_managed_of(primitive);
  if (hold_of(primitive) == Hold::foreign) managed.forget_value();
  return managed.change_mark(cibadmin, mark_of(to));
}

std::string hold_after_migration(const Cibadmin& cibadmin, const std::string& resource,
                                 node::MigrationEnd end, std::int64_t timeout_ms,
                                 const std::string& systemctl) {
  using namespace std::chrono;
  if (!takes_hold(end)) return {};
  end.node_stops = host_goes_down(systemctl) || pacemaker_stops(systemctl);
  if (!takes_hold(end)) return "Pacemaker stops on this node, so it will shut the guest down";
  // The CIB takes no change while a new DC is elected, as after the death of the target.
  const auto until = steady_clock::now() + milliseconds(timeout_ms);
  std::string trouble = take_hold(cibadmin, resource);
  while (!trouble.empty() && steady_clock::now() < until) {
    std::this_thread::sleep_for(milliseconds(500));
    trouble = take_hold(cibadmin, resource);
  }
  if (!trouble.empty()) return "Pacemaker will shut the guest down: " + trouble;
  return "the guest keeps running; it is unmanaged until the service ha-xvm has cleared the "
         "failure";
}

}  // namespace xvm::agent::pacemaker
