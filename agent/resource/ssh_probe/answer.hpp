// What a guest's answer means: the output and exit status of `who -r`, `runlevel`, `systemctl
// is-active` or `svcs`, as ssh brought them. An answer that is cut short, too long or not one of
// the words that these commands print is none, and then says nothing about the service.
//
//   judge_answer(check, {.exit_status = 0, .output = "active\n"}).outcome == Outcome::up
#pragma once

#include "agent/resource/ssh_probe/probe_order.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace xvm::agent {

// What one probe found out, and what that weighs.
//
//   Finding found{Outcome::down, "nginx.service is failed"};
//   exit_status_of(found.outcome, order.weights) == 100
enum class Outcome : std::uint8_t {
  up,
  down,         // the guest itself says that the service is not up
  changing,     // on its way up or down: half of down, so that only lasting change restarts
  unreachable,  // no answer from the guest, or one that shows it in distress
  set_up,       // keys, names, files, arguments: says nothing about the guest
};

struct Finding {
  Outcome outcome = Outcome::set_up;
  std::string text = {};  // one line without the host: what was found, and what to do
};

constexpr int exit_status_of(Outcome outcome, const Weights& weights) {
  switch (outcome) {
    case Outcome::up: return 0;
    case Outcome::down: return weights.down;
    case Outcome::changing: return weights.down / 2;
    case Outcome::unreachable: return weights.unreachable;
    case Outcome::set_up: break;
  }
  return weights.set_up;
}

struct GuestAnswer {
  int exit_status = 0;  // of the command in the guest: 0..254
  std::string output;
  std::string errors = {};
  bool whole = true;  // false: there was more output than anybody keeps
};

Finding judge_answer(const GuestCheck& check, const GuestAnswer& answer);

// Why ssh itself failed (exit 255), from what it printed: the guest does not answer, or the set-up
// is wrong. Only what is known to be silence of the guest counts as such; whatever is not
// understood says nothing about the guest, because unknown restarts nothing.
//
//   judge_ssh_trouble("ssh: connect to host web1 port 22: Connection refused\n").outcome
//     == Outcome::unreachable

// `said`: the standard error of ssh under LC_ALL=C.
Finding judge_ssh_trouble(std::string_view said);

// The last line with text, for a message: bounded, control bytes as '?'.
std::string last_line_of(std::string_view text);

}  // namespace xvm::agent
