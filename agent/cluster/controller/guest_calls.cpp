#include "agent/cluster/controller/guest_calls.hpp"

#include "agent/cluster/ocf/new_hold.hpp"
#include "agent/cluster/ocf/utilization_note.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/refusal_mark.hpp"
#include "agent/pacemaker/resource_history.hpp"

#include <algorithm>

namespace xvm::agent {
namespace {

using jobs::Call;

GuestCallResult unless_failed(std::string error) {
  return {{.ok = error.empty()}, std::move(error)};
}

node::Place place_of(const std::string& node, const CrmStatus& status) {
  return pacemaker::facts_of({.nodes = {node}}, status).place();
}

GuestCallResult observe_copies(const GuestCallOrder& o) {
  const std::vector<std::string> nodes = o.status.active_on(o.guest.resource);
  node::Copies copies;
  for (const std::string& node : nodes)
    copies.add(place_of(node, o.status), o.access.observe(o.guest, node));
  const auto could_boot = [&](const std::string& target) {
    return o.access.could_boot(o.guest, nodes.front(), target);
  };
  return {{.seen = copies.seen(),
           .stale = copies.stale(),
           .could_boot = !nodes.empty() && std::ranges::any_of(o.targets, could_boot)}};
}

std::string shut_down_copies(const GuestCallOrder& o) {
  std::string errors;
  for (const std::string& node : o.status.active_on(o.guest.resource))
    errors += o.access.send_shutdown(o.guest, node);
  return errors;
}

std::string forget_left_node(const GuestCallOrder& o) {
  pugi::xml_document document;
  if (!pacemaker::load_cib(document, o.cib)) return "cannot parse the CIB";
  const pugi::xml_node cib = document.child("cib");
  pacemaker::record_stops_on_left_nodes(cib, o.status, o.guest.resource);
  for (const std::string& node : o.status.active_on(o.guest.resource)) {
    if (place_of(node, o.status) != node::Place::left) continue;
    const std::string path = pacemaker::path_of_history_on_left_node(o.guest.resource, node);
    const std::string history = pacemaker::to_raw_xml(cib.select_node(path.c_str()).node());
    const CrmClient crm = o.programs.crm.within(10'000);
    return crm.cib().run({"--replace", "--xpath", path, "--xml-text", history}).note;
  }
  return {};
}

// The command of the same name.
GuestCallResult run_xvm(const GuestCallOrder& o) {
  constexpr int degraded = 3;
  std::string said;
  const int code = run_and_tell_output(
      o.programs.xvm,
      {std::string(to_text(o.step.call)), o.guest.resource, "--state-folder", o.guest.state_folder},
      timeout_s(o.step.call) * 1'000,
      [&](const std::string& line) { said += (said.empty() ? "" : "\n") + line; });
  return {{.ok = code == 0 || code == degraded}, said};
}

GuestCallResult write_noted_utilization(const GuestCallOrder& o) {
  const LocalFolder folder(o.guest.state_folder, o.guest.resource);
  const auto noted = pacemaker::noted_utilization(folder);
  if (!noted || !o.programs.crm.within(2'000).await_idle()) return {{.ok = false}};
  std::string error =
      pacemaker::write_utilization(o.guest.resource, *noted, o.programs.crm.within(10'000));
  pacemaker::forget_utilization(folder);
  return unless_failed(std::move(error));
}

GuestCallResult result_of(const GuestCallOrder& o) {
  const std::string& resource = o.guest.resource;
  const CrmClient& crm = o.programs.crm;
  switch (o.step.call) {
    case Call::none: break;
    case Call::observe: return observe_copies(o);
    case Call::observe_here: return {{.seen = o.access.observe(o.guest, o.self)}};
    case Call::check_boot: {
      const std::string obstacle = o.access.obstacle(o.guest, o.node);
      return {{.could_boot = obstacle.empty()},
              obstacle.empty() ? "" : "it cannot boot on " + o.node + ": " + obstacle};
    }
    case Call::hold:
      return unless_failed(
          pacemaker::take_hold(crm.within(10'000), {resource, o.step.cause}).error);
    case Call::abort_migration: {
      const jobs::CallEnd end =
          o.access.abort_migration(o.guest, o.node, in_seconds(timeout_s(o.step.call)));
      return {end, end.ok ? "" : "its migration could not be aborted"};
    }
    case Call::send_shutdown: return unless_failed(shut_down_copies(o));
    case Call::refresh: return unless_failed(crm.refresh(resource).note);
    case Call::probe_here: return unless_failed(crm.refresh_on(resource, o.self).note);
    case Call::forget_node: return unless_failed(forget_left_node(o));
    case Call::restore_on_fail:
      return unless_failed(pacemaker::restore_on_fail(crm.within(10'000).cib(), resource));
    case Call::clear_fail_count:
      return unless_failed(crm.within(20'000).clear_fail_count(resource, o.self).note);
    case Call::adopt:
    case Call::reconcile: return run_xvm(o);
    case Call::write_utilization: return write_noted_utilization(o);
    case Call::forget_utilization: pacemaker::forget_utilization({o.guest.state_folder, resource});
  }
  return {};
}

}  // namespace

GuestCallResult carry_out(const GuestCallOrder& order) {
  GuestCallResult result = result_of(order);
  result.end.call = order.step.call;
  return result;
}

}  // namespace xvm::agent
