// What a command of xvm asks for, and the one plan that follows from it. A dry run, the consent
// flags and the write all go by that plan. It is committed only on the snapshot that it was made
// for, and made again otherwise.
//
//   const PlannedChange p = plan_change(snapshot, {.command = Command::drain, .node = 0});
#pragma once

#include "model/jobs/submission.hpp"

#include <map>
#include <optional>
#include <vector>

namespace xvm::jobs {

enum class Command : std::uint8_t {
  start,
  stop,
  restart,
  migrate,
  cancel_migration,
  begin_maintenance,
  end_maintenance,
  configure,
  prepare_configuration,  // only the jobs that those edits call for, if there are any
  rebalance,
  drain,
  leave,  // the drain before Pacemaker stops
  cancel_drain,
  undrain,
};

struct Change {
  Command command = Command::start;
  std::vector<Resource> guests{};  // of a start or a stop, none means all
  Node node = no_node;
  node::Consent consent{};
  bool is_forced = false;  // a guest is destroyed; maintenance takes the place of is-managed=false
  bool guests_stay = false;  // of an undrain
  placement::Edits edits{};
  // At the end of a maintenance, before the probe. A person may have moved or started a guest.
  std::map<Resource, Node> found_on{};
  std::map<Resource, Nodes> may_be_on{};  // of one that was not found: the nodes that are silent

  // A host or the whole cluster goes down, so a refusal would save no guest.
  bool is_for_power_off() const {
    return command == Command::leave || (command == Command::stop && guests.empty());
  }
  bool needs_node() const { return command == Command::migrate || command >= Command::drain; }
};

enum class Refusal : std::uint8_t {
  none,
  no_quorum,
  no_resource,
  unmanaged,
  disabled,
  target_offline,
  target_closed,
};

struct GuestShutdown {
  Resource guest = 0;
  bool stays_off = false;
};

struct PlannedChange {
  Configuration goal{};  // when all is done: this is forecast
  Configuration next{};  // to be committed: the goal, or jobs that arrive at it
  Submission submission = Submission::by_pacemaker;
  std::vector<Resource> guests{};   // that the command is about
  std::vector<Resource> staying{};  // after an undrain, for a reboot or a fault of that node
  bool is_repeated = false;         // `next` only gives the same requests new numbers

  // With any of these, `next` changes nothing.
  Refusal refusal = Refusal::none;
  Resource refused_for = 0;
  std::optional<Resource> stopped_under{};  // that guest, which is unmanaged
  Node unhealthy_node = no_node;            // the target, if its health is the reason
  std::vector<GuestShutdown> without_consent{};
  std::optional<std::pair<Resource, Node>> supposed{};  // for those: a case of Change::may_be_on

  bool is_refused() const { return refusal != Refusal::none || !without_consent.empty(); }
};

PlannedChange plan_change(const Snapshot& s, const Change& change);

// Those that the command names, or starts, stops or moves with them. Not those that go down anyway.
std::vector<Resource> requested_guests(const Snapshot& s, const Change& change,
                                       const PlannedChange& plan);

// Whether Pacemaker may be made to start these resources again on a node where they have failed.
// No guest may be shut down for that.
bool may_retry_on(const Snapshot& s, const std::vector<Resource>& failed, Node n);

// Pacemaker alone would leave the guest off, held, or running.
bool needs_controller(const Change& change, const PlannedChange& plan);

// Pacemaker itself would copy that guest or shut it down, and recover nothing meanwhile.
bool is_in_transition(const Snapshot& s, const PlannedChange& plan, const Plan& effects,
                      Resource guest);

}  // namespace xvm::jobs
