#include "agent/cluster/controller/guest_supervisor.hpp"

#include "agent/cluster/ocf/new_hold.hpp"
#include "agent/guest/driver/reason_words.hpp"
#include "agent/system/process/background_call.hpp"

#include <fmt/format.h>

namespace xvm::agent {
namespace {

using jobs::Call;
using jobs::ReviewEnd;

std::string trouble_of(ReviewEnd end, const std::string& failure) {
  switch (end) {
    case ReviewEnd::failed:
      return failure.empty() ? "Pacemaker's scheduler gives no answer" : failure;
    case ReviewEnd::busy: return "Pacemaker is still busy with it";
    case ReviewEnd::no_quorum: return "the cluster has no quorum";
    case ReviewEnd::not_probed: return "Pacemaker has not finished probing it";
    default: return {};
  }
}

}  // namespace

bool GuestSupervisor::collect_ended() {
  bool has_ended = false;
  for (auto& [resource, guest] : guests_) {
    if (!guest.call.valid() ||
        guest.call.wait_for(std::chrono::seconds(0)) != std::future_status::ready)
      continue;
    const GuestCallResult result =
        answer_by(guest.call, {})
            .value_or(GuestCallResult{{.ok = false}, "out of memory or threads"});
    guest.ended = result.end;
    guest.failure = result.end.ok ? "" : result.text;
    tell_result(resource, guest, result);
    has_ended = true;
  }
  return has_ended;
}

bool GuestSupervisor::is_at_work() const {
  return std::ranges::any_of(guests_, [](const auto& one) {
    const Guest& guest = one.second;
    return guest.call.valid() || guest.ended.call != Call::none || guest.memory.is_alert();
  });
}

Options GuestSupervisor::options_of(const CibSnapshot& s, const std::string& resource) const {
  Options options = setup_.locations;
  options.resource = resource;
  if (const auto own = s.state_folders().find(resource); own != s.state_folders().end())
    options.state_folder = own->second;
  return options;
}

void GuestSupervisor::observe(const CibSnapshot& s, const CrmStatus& failures, jobs::Host& host) {
  std::erase_if(guests_,
                [&](const auto& one) { return !s.find(one.first) && !one.second.call.valid(); });
  if (!setup_.self.empty()) {
    for (auto& [resource, guest] : guests_) guest.known = {};
    for (KnownGuest& known : remembered_guests(setup_.locations.state_folder, s.state_folders()))
      guests_[known.resource].known = known;
  }
  for (jobs::Resource r = 0; r < s.resources.size(); ++r) {
    const std::string id = s.id_of(r);
    const Guest& guest = guests_[id];
    host.guests.push_back(
        {guest.memory, guest.call.valid(), guest.ended, guest.known.history,
         failures.has_failed(id, setup_.self),
         s.resources[r].kind == jobs::ResourceKind::guest && failures.is_banned(id, setup_.self)});
  }
}

void GuestSupervisor::execute(const CibSnapshot& s, const jobs::Host& host,
                              const jobs::Decision& decision) {
  for (jobs::Resource r = 0; r < s.resources.size(); ++r) {
    const jobs::GuestStep& step = decision.guests[r];
    Guest& guest = guests_[s.id_of(r)];
    guest.memory = host.guests[r].memory;
    guest.ended = {};
    if (step.end != ReviewEnd::none) tell_end(s.id_of(r), step.end, host.leave.has_value());
    if (step.call != Call::none) begin_call(s, r, step);
  }
}

void GuestSupervisor::begin_call(const CibSnapshot& s, jobs::Resource r,
                                 const jobs::GuestStep& step) {
  const std::string resource = s.id_of(r);
  if (step.call == Call::send_shutdown) announce_shutdown(s, resource);
  if (step.call == Call::abort_migration && !setup_.self.empty())
    setup_.tell(resource + ": cancelling its migration, " +
                (step.on == jobs::no_node ? "which delays a recovery" : "as requested"));
  GuestCallOrder order{step,          options_of(s, resource), setup_.self,       setup_.programs,
                       setup_.access, s.schedule().status,     s.name_of(step.on)};
  if (step.call == Call::forget_node) order.cib = s.text();
  if (step.asks_targets) order.targets = s.boot_targets(r);
  guests_[resource].call = in_worker([order] { return carry_out(order); }, wake_);
}

void GuestSupervisor::announce_shutdown(const CibSnapshot& s, const std::string& resource) {
  const std::string why =
      "Pacemaker has exited there, and it lacks its ticket or keeps another resource down";
  for (const std::string& node : s.schedule().status.active_on(resource)) {
    if (tell_once(guests_[resource],
                  fmt::format("{0}: shutting it down on {1}: {2}. If it ignores the request, start "
                              "Pacemaker on {1}",
                              resource, node, why)))
      pacemaker::record_not_held(setup_.locations.state_folder, resource, node, why);
  }
}

void GuestSupervisor::tell_result(const std::string& resource, Guest& guest,
                                  const GuestCallResult& result) {
  const Call call = result.end.call;
  if (call == Call::reconcile && !result.text.empty()) tell_once(guest, result.text);
  if (call == Call::adopt && !result.text.empty()) setup_.tell(result.text);
  if ((call == Call::write_utilization || call == Call::check_boot) && !result.text.empty())
    setup_.tell(resource + ": " + result.text);
  const bool allows_start =
      (call == Call::clear_fail_count || call == Call::refresh) && !guest.memory.review.is_open();
  if (!allows_start) return;
  const std::string outcome = result.end.ok ? "Pacemaker may try again" : result.text;
  setup_.tell(guest.known.history.start_failed
                  ? fmt::format("{}: its last start here failed: {}. {}", resource,
                                words_of(guest.known.start_reason).means, outcome)
                  : fmt::format("{}: clearing its fail count. {}", resource, outcome));
}

void GuestSupervisor::tell_end(const std::string& resource, ReviewEnd end, bool leaves) {
  Guest& guest = guests_[resource];
  guest.trouble = trouble_of(end, guest.failure);
  if (setup_.self.empty()) return;
  if (end == ReviewEnd::released) {
    guest.told.clear();
    setup_.tell(resource + ": Pacemaker manages it again" +
                (leaves ? ", because it stops on this node" : ""));
  }
  if (!guest.trouble.empty() && !leaves)
    tell_once(guest, fmt::format("{}: it stays unmanaged: {}", resource, guest.trouble));
}

// Returns whether it was news.
bool GuestSupervisor::tell_once(Guest& guest, const std::string& text) const {
  const bool is_news = std::exchange(guest.told, text) != text;
  if (is_news) setup_.tell(text);
  return is_news;
}

}  // namespace xvm::agent
