#include "agent/command/lifecycle/record_place.hpp"

#include "agent/command/operations/manual_actions.hpp"
#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/control/shared_definition.hpp"
#include "agent/guest/control/succession.hpp"
#include "agent/guest/definitions/keeper.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/guest/store/former_guests.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/hypervisor/xen/toolstack_hypervisor.hpp"
#include "agent/pacemaker/cibadmin.hpp"
#include "agent/pacemaker/probe_history.hpp"
#include "agent/system/config/config.hpp"
#include "agent/system/config/node_names.hpp"
#include "agent/system/config/value_checks.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/process/command_run.hpp"
#include "agent/system/terminal/terminal.hpp"
#include "model/identity/succession.hpp"
#include "model/records/claim_record.hpp"

#include <fmt/format.h>

#include <chrono>
#include <filesystem>
#include <thread>

namespace xvm::agent {

namespace {

HandEnd refuse_to_move(const std::string& why) { return {refused_or_failed, why + "\n"}; }

// Pacemaker goes by the meta-data that it had when the guest started on its node or migrated
// there, and an older agent could not reload `admin`. Each node caches the meta-data until it
// starts a guest or Pacemaker restarts; a migration does not refresh it. Empty: no restart.
std::string why_restarted(const std::string& resource, const HostPrograms& programs) {
  const auto restarts = pacemaker::restarts_for_parameter(programs.crm, resource, "admin");
  if (!restarts) return "cannot tell whether Pacemaker would restart the guest";
  if (!*restarts) return {};
  return fmt::format(
      "Pacemaker would restart {0}, because it still has an older agent's meta-data. Restart "
      "Pacemaker on another node, run xvm migrate {0} THAT_NODE, and try again",
      resource);
}

// The nodes that do not see it. One that does not see "/" either is down, or cannot be asked.
std::vector<std::string> nodes_without(const Resource& r, const std::string& directory) {
  std::vector<std::string> blind;
  Hypervisors hypervisors(r, make_hypervisor);
  for (const NodeId node : r.node_set().without(r.self)) {
    const auto lacks = [there = hypervisors.at(node), directory] {
      return there && there->could_boot({}, "/").could_boot &&
             !there->could_boot({}, directory).could_boot;
    };
    if (bounded(10'000, lacks).value_or(false)) blind.push_back(r.node_name(node));
  }
  return blind;
}

// Also by another path: what is moved there would be put aside as what was there before.
bool is_same_place(const AdminFolder& one, const AdminFolder& other) {
  std::error_code ignored;
  return std::filesystem::equivalent(one.path(), other.path(), ignored);
}

std::string why_unsettled(const NewestClaimFile& newest) {
  if (!newest.status) return newest.status.text;
  if (newest.epoch == 0) return {};
  const auto claim = records::parse_named_claim(newest.text);
  if (!claim) return newest.name + " cannot be read: " + claim.error().text;
  const bool settled =
      !is_migration(claim->state) && claim->state != ClaimState::condemned && !claim->resume_owed;
  return settled ? std::string() : "a migration is not finished: run xvm reconcile";
}

std::string await_settled(const AdminFolder& admin) {
  using namespace std::chrono_literals;
  const auto until = std::chrono::steady_clock::now() + 10min;
  for (;; std::this_thread::sleep_for(1s)) {
    const NewestClaimFile newest = admin.read_newest_claim();
    std::string why = why_unsettled(newest);
    if (why.empty() || !newest.status || std::chrono::steady_clock::now() >= until) return why;
  }
}

std::string move_definition(const Prepared& p, const std::string& after) {
  DefinitionPlaces from = places_of(p, make_hypervisor);
  from.key.uuid = claimed_guest(from.admin, from.resource).uuid;
  if (from.key.uuid.empty()) return {};
  for (const StoredGuest& guest : exported_in(from.exports().path())) from.key.name = guest.alias;
  DefinitionPlaces to = from;
  to.admin = after;
  return move_version(from, to);
}

}  // namespace

HandEnd move_records(const Options& o, const std::string& to, const HostPrograms& programs,
                     bool is_dry_run) {
  const bool to_cluster = to == "cluster";
  std::string folder;
  if (!to_cluster) {
    if (const std::string wrong = check_absolute_path(to, folder); !wrong.empty()) {
      return refuse_to_move(
          fmt::format("--in: {}; specify cluster, or a directory that all nodes share", wrong));
    }
  }
  const Prepared p = prepare_resource(o);
  if (!p.errors.empty()) return refuse_to_move(p.errors.front());
  const std::string& before = p.resource->config.admin;
  const std::string after = to_cluster ? admin_in_cluster(o.state_folder) : folder;
  const AdminFolder from(before, o.resource);
  const AdminFolder place(after, o.resource);
  const bool are_files = !to_cluster && !is_in_cluster(before);
  if (before == after || (are_files && is_same_place(from, place))) {
    return {all_is_well, fmt::format("{}: its records are already in {}\n", o.resource,
                                     place_of_records(after, o.resource))};
  }
  if (const std::string why = why_unsettled(from.read_newest_claim()); !why.empty()) {
    return refuse_to_move(why + "; nothing was done");
  }
  if (const std::string why = why_restarted(o.resource, programs); !why.empty()) {
    return refuse_to_move(why + "; nothing was done");
  }
  if (is_dry_run)
    return dry_run_of(o, "move its records to " + place_of_records(after, o.resource));
  const NewestClaimFile moved = place.take_over(from);
  if (!moved.status) return refuse_to_move(moved.status.text + "; the records were not moved");
  if (const auto blind =
          to_cluster ? std::vector<std::string>() : nodes_without(*p.resource, place.path());
      !blind.empty()) {
    return refuse_to_move(fmt::format(
        "{} is not visible on {}: use a directory that all nodes share; the records were not moved",
        place.path(), fmt::join(blind, ", ")));
  }
  if (const std::string why = move_definition(p, after); !why.empty()) {
    return refuse_to_move(why + "; the records were not moved");
  }
  const CommandRun set = programs.crm.set(o.resource, AttributeKind::parameter, "admin", folder);
  if (!set.succeeded()) {
    return refuse_to_move(
        fmt::format("cannot change the parameter admin: {}; the records were not moved", set.note));
  }
  note_change();
  // A method that began before may have claimed the guest in the old place, and still needs it.
  if (const std::string why = await_settled(from); !why.empty()) {
    return {somebody_should_look,
            fmt::format("{}: its records are in {} now; the old ones are left: {}\n", o.resource,
                        place_of_records(after, o.resource), why)};
  }
  const NewestClaimFile last = from.read_newest_claim();
  if (last.status.ok() && last.epoch > moved.epoch) {
    const NewestClaimFile again = place.take_over(from);
    if (!again.status) return refuse_to_move(again.status.text + "; run this again");
  }
  const FileStatus retired = from.retire();
  return {retired.ok() ? all_is_well : somebody_should_look,
          fmt::format(
              "{}: its records are in {} now{}\n", o.resource, place_of_records(after, o.resource),
              retired.ok() ? std::string() : "; remove those that are left: " + retired.text)};
}

HandEnd reset_records(const Options& o, bool is_dry_run) {
  const Prepared p = prepare_resource(o);
  if (!p.errors.empty()) return refuse_to_move(p.errors.front());
  const Resource& r = *p.resource;
  const ClaimedGuest claimed = claimed_guest(r.config.admin, r.name);
  const NodeSet members = members_now(o, p, CallTime(30'000));
  Hypervisors hypervisors(r, make_hypervisor);
  for (const std::string& name : nodes_in(claimed.claim).to_prove) {
    const NodeId node = node_called(name, r.nodes);
    const auto look = [there = hypervisors.at(node), key = DomainKey{claimed.uuid, claimed.uuid}] {
      return there ? classify(there->observe(key).seen) : Seen::unknown;
    };
    if (!identity::lets_go(bounded(10'000, look).value_or(Seen::unknown), members.contains(node))) {
      return refuse_to_move(fmt::format(
          "{} may still run on {}: shut it down there; nothing was done", claimed.uuid, name));
    }
  }
  const AdminFolder admin(r.config.admin, r.name);
  if (is_dry_run) return dry_run_of(o, "remove its claim");
  const NewestClaimFile newest = admin.read_newest_claim();
  const std::string former = claimed.uuid.empty() ? "damaged" : claimed.uuid;
  FileStatus removed =
      is_in_cluster(r.config.admin) ? admin.retire() : set_exports_aside(admin.path(), "");
  if (removed && !is_in_cluster(r.config.admin)) removed = set_claims_aside(admin.path(), former);
  if (!removed) return refuse_to_move(removed.text);
  if (!newest.status || newest.epoch != 0) note_change();
  return {all_is_well,
          fmt::format("{}: its claim is removed; its next start asks every node\n", r.name)};
}

}  // namespace xvm::agent
