// Which guest a resource means. A guest is its UUID, and the newest claim ties a resource to one.
// Names, files and what a node remembers only lead to it (docs/manual/disks.md).
//
//   Naming n = identify(evidence);
//   while (n.question != Question::none) { add the answer to evidence; n = identify(evidence); }
#pragma once

#include "model/vocabulary/method.hpp"
#include "model/vocabulary/observation.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace xvm::identity {

using Uuid = std::string;  // empty: no guest

// The guest that the resource last brought up on this node.
struct Memory {
  Uuid guest{};
  bool fits = false;   // DOMAIN was what it is now
  bool holds = false;  // the newest claim seen here gives it to this node
  bool runs = false;   // the emulator that was started for it is alive
};

// This node's hypervisor.
struct Here {
  bool answered = false;
  Uuid namesake{};  // has the name that DOMAIN gives
  Seen remembered = Seen::unknown;
};

// What the claim says of its guest.
enum class Service : std::uint8_t {
  unknown,     // the claim cannot be read
  continues,   // it runs, or was stopped under the resource as it is today
  questioned,  // stopped, and the resource may have been deleted and created again since
  ended,       // the resource was deleted, the guest has another one, or there is no claim
};

struct Records {
  Service service = Service::unknown;
  Uuid claimed{};
  bool is_held = false;  // by some node
  bool fits = false;     // DOMAIN may mean the claimed guest: no record gives it another name
  Uuid stored{};         // of the newest stored definition that fits DOMAIN
  // Signs of a claim that was rolled back.
  bool stored_later = false;  // than the claim was written
  bool was_replaced = false;  // the claimed guest has made way for another before
  bool file_is_new = false;   // DOMAIN's file was written after the resource's last guest ended
  bool needs_file = false;  // that cannot be read here, and the stored guest's resource was deleted
};

// All hypervisors.
struct Everywhere {
  std::vector<Uuid> namesakes{};  // each once
  Uuid active{};                  // one of them
  bool member_is_silent = false;
};

struct Evidence {
  Method method = Method::start;
  bool first_look = false;  // a probe that does not follow a start
  Uuid stated{};            // by DOMAIN or in its file
  Uuid made{};              // from a file without a UUID
  Memory memory{};
  std::optional<Here> here{};
  std::optional<Records> records{};
  std::optional<Everywhere> everywhere{};
};

enum class Question : std::uint8_t { none, here, records, everywhere };

enum class Doubt : std::uint8_t {
  none,
  nobody,          // knows such a guest
  silent_member,   // may have a new guest of that name
  two_defined,     // and no claim chooses
  claim_disputed,  // `guest` is claimed, and `rival` has its name
};

struct Naming {
  Uuid guest{};  // not to be touched if there is a doubt
  Doubt doubt = Doubt::none;
  Uuid rival{};
  Question question = Question::none;
  friend bool operator==(const Naming&, const Naming&) = default;
};

// A stop and a probe never ask other nodes, and need no records for a guest that runs here (R1).
Naming identify(const Evidence& evidence);

}  // namespace xvm::identity
