#include "agent/guest/control/heartbeat.hpp"

#include "agent/system/files/atomic_file.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/records/record_text.hpp"

#include <fmt/format.h>

#include <memory>

namespace xvm::agent {

namespace {

constexpr const char* pulse_file = "pulse";

node::AgentReply reply_of(GuestAgent agent) {
  if (agent == GuestAgent::answers) return node::AgentReply::answers;
  return agent == GuestAgent::silent ? node::AgentReply::silent : node::AgentReply::absent;
}

HeartbeatNote read_note(const Folder& folder) {
  const FileContent content = folder.read(pulse_file);
  const auto note = content.status ? records::parse_record<HeartbeatNote>(content.text)
                                   : Checked<HeartbeatNote>(Problem{});
  return note ? *note : HeartbeatNote{};
}

}  // namespace

std::string judge_heartbeat(const Prepared& p, const Hypervisors::Make& make,
                            const CallTime& time) {
  const std::uint32_t heartbeat_s = p.resource->config.heartbeat_s;
  if (heartbeat_s == 0) return {};
  const std::shared_ptr<Hypervisor> h = make(p.resource->uri, false);
  const auto deeds =
      bounded(time.bound_ms(3'000), [h, key = p.resource->key] { return h->count_deeds(key); });
  const OpenedFolder own = open_folder(p.state->folder().path());
  if (!deeds || !*deeds || !own.status) return {};
  // The agent has 5 s. libvirt, which answered just now, waits longer if somebody asked it before.
  const auto agent =
      bounded(time.bound_ms(8'000), [h, key = p.resource->key] { return h->ask_guest_agent(key); });
  const node::Heartbeat beat{reply_of(agent.value_or(GuestAgent::silent)), **deeds};
  const records::Stamp now = stamp_now();
  const HeartbeatNote before = read_note(own.folder);
  const HeartbeatNote note = note_heartbeat(before, p.state->read().started, beat, now);
  if (needs_saving(note, before, beat.reply)) {
    const auto text = records::print_record(note);
    if (text) own.folder.replace(pulse_file, *text);
  }
  if (!is_lifeless(note, now, heartbeat_s)) return {};
  return fmt::format("no reply from the guest agent and no disk or network activity for {} s",
                     (now.at_ms - note.silent_since->at_ms) / 1'000);
}

bool was_found_lifeless(const Prepared& p) {
  const std::uint32_t heartbeat_s = p.resource->config.heartbeat_s;
  if (heartbeat_s == 0) return false;
  const OpenedFolder own = open_folder(p.state->folder().path());
  return own.status && is_lifeless(read_note(own.folder), stamp_now(), heartbeat_s);
}

}  // namespace xvm::agent
