#include "agent/command/lifecycle/forget_command.hpp"

#include "agent/cluster/ocf/cleanup_order.hpp"
#include "agent/cluster/survey/survey.hpp"
#include "agent/command/lifecycle/idle_change.hpp"
#include "agent/command/lifecycle/node_cleanup.hpp"
#include "agent/guest/control/newcomer.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/control/stored_guests.hpp"
#include "agent/guest/definitions/firmware_hand_over.hpp"
#include "agent/guest/definitions/firmware_keeper.hpp"
#include "agent/guest/definitions/version_secret.hpp"
#include "agent/guest/driver/definition_jobs.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/storage/storage_report.hpp"
#include "agent/guest/store/former_guests.hpp"
#include "agent/hypervisor/job_wait.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/hypervisor/xen/toolstack_hypervisor.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/process/command_run.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <set>
#include <thread>

namespace xvm::agent {
namespace {

using Failures = std::vector<std::string>;

constexpr std::int64_t removal_ms = 20'000;

void remove_tree(const std::string& path, Failures& failures) {
  std::error_code error;
  std::filesystem::remove_all(path, error);
  if (error) failures.push_back(fmt::format("cannot remove {}: {}", path, error.message()));
}

std::vector<std::string> entries_of(const std::string& directory) {
  const OpenedFolder opened = open_followed_folder(directory);
  return opened.status ? opened.folder.list().names : std::vector<std::string>();
}

bool is_written_by_agent(const std::string& name) {
  constexpr std::array starts{"claim.",
                              "definition.xml",
                              "definition.previous.xml",
                              "live.xml",
                              "live.previous.xml",
                              "quarantine.",
                              "decision.",
                              "lacks.",
                              ".tmp."};
  const bool is_file_copy = name.starts_with("file.") &&
                            name.find_first_not_of("0123456789abcdef", 5) == std::string::npos;
  return is_file_copy || name == "hint" || name.starts_with(former_prefix) ||
         std::ranges::any_of(starts, [&](const char* start) { return name.starts_with(start); });
}

// People make the directories in ADMIN, and may keep a guest's XML or even its disks there.
void remove_shared(const std::string& directory, Failures& failures) {
  for (const std::string& name : entries_of(directory)) {
    if (is_written_by_agent(name)) remove_tree(directory + "/" + name, failures);
  }
  (void)::rmdir(directory.c_str());
}

// The resource's own directory goes last: it leads a second call to the rest.
Failures remove_below(const std::string& base, const DefinitionPlaces& p, bool with_guest) {
  constexpr std::size_t nonce_letters = 8;
  Failures failures;
  if (const FileStatus there = open_followed_folder(base).status; !there) return {there.text};
  if (with_guest) remove_tree(VersionDirectory(base, p.resource, p.owner()).path(), failures);
  const auto remove_directory = base == p.state_base ? remove_tree : remove_shared;
  const std::string owners = base + "/.guests/";
  for (const std::string& name : entries_of(owners)) {
    if (with_guest && name.starts_with(p.key.uuid + ".")) remove_tree(owners + name, failures);
  }
  const std::string retired = ".old." + p.resource + ".";
  for (const std::string& name : entries_of(base)) {
    const bool is_retired = name.starts_with(retired) &&
                            name.size() == retired.size() + nonce_letters &&
                            name.rfind('.') + 1 == retired.size();
    if (is_retired) remove_directory(base + "/" + name, failures);
  }
  if (failures.empty()) remove_directory(base + "/" + p.resource, failures);
  return failures;
}

std::string remove_secrets(Hypervisor& node, const DefinitionPlaces& p, bool with_guest) {
  std::vector<std::string> uuids{uuid_of_plain_export(p.resource),
                                 made_uuid("decisions of resource " + p.resource)};
  if (with_guest) {
    Called end = forget_firmware(node, p);
    if (end.outcome == CallOutcome::ok) end = forget_version_secret(node, p.owner());
    if (end.outcome != CallOutcome::ok) return end.detail;
    uuids.push_back(made_uuid("edit of guest " + p.key.uuid));
    uuids.push_back(uuid_of_sent_settings(p.key.uuid));
    uuids.push_back(cancel_request_uuid(p.key));
  }
  (void)publish_storage_report(node, {}, p.resource);
  for (const std::string& uuid : uuids) {
    const Called end = node.forget_text(uuid);
    if (end.outcome != CallOutcome::ok) return end.detail;
  }
  return {};
}

// The records of the cluster hold no definition, but would speak of one that is gone.
std::string remove_records(const DefinitionPlaces& p, bool has_heir) {
  if (p.has_directory()) return {};
  FileStatus status = p.exports().retire();
  if (has_heir || p.key.uuid.empty()) return status.text;
  if (status) status = record_in(p.admin, "guest", p.key.uuid).remove();
  if (status) status = ClusterRecord("definition", p.key.uuid).remove();
  return status.text;
}

// VirtualDomain may have been given the agent's copy of libvirt's file.
bool is_named_by_a_resource(const std::string& directory) {
  const CommandRun run = CrmClient{}.within(20'000).cib().query("resources");
  return !run.succeeded() || run.output.find(directory + "/") != std::string::npos;
}

struct KeptFirmware {
  std::string node{};
  FirmwareHandOver end{};
};

// The disks stay, and may be useless without the TPM. So one copy of the firmware stays too: on the
// guest's last node if that answers.
KeptFirmware keep_firmware(const DefinitionPlaces& p) {
  const TakenCensus t = take_census(p, definitions::Occasion::boot, p.self, Scope::every_node);
  const NodeId last = t.newest.version.home;
  const bool answers = last != NodeId::none && t.looks[index(last)].seen != Seen::unknown;
  const NodeId keeper = answers ? last : p.self;
  KeptFirmware kept{p.name_of(keeper),
                    hand_over_firmware(p, t, t.newest.content.definition, keeper, true)};
  for (const FirmwareFile& file : kept.end.spare)
    kept.end.notes.push_back(
        fmt::format("left: its {} on {}: {}", file.name(), kept.node, file.path));
  return kept;
}

// Each node's service then cleans up, also that of a node which is down now. The write needs a new
// epoch: Pacemaker 2.1.5 gives none to a new property set, and so does not save it to the file that
// the services watch.
bool order_cleanup(LivePacemaker& cluster, const Situation& s, const DefinitionPlaces& p,
                   const Resource& r, const KeptFirmware& firmware, bool has_heir) {
  pacemaker::CleanupOrder order{.resource = p.resource,
                                .uuid = has_heir ? "" : p.key.uuid,
                                .state_directory = p.state_base,
                                .admin = p.has_directory() ? p.admin : "",
                                .uri = r.uri};
  if (!firmware.end.spare.empty() && !p.is_unconnected) {
    order.home = firmware.node;
    order.home_uri = uri_for_node(r.config.peer_uri, order.home);
    order_removal(order, firmware.end.spare);
  }
  for (const NodeSituation& n : s.nodes) order.nodes.insert(n.node);
  const auto with_order = [&](const std::string& cib, const Schedule&) -> NextCib {
    pugi::xml_document document;
    if (!pacemaker::load_cib(document, cib)) return {.refusal = "cannot parse the CIB"};
    const pugi::xml_node configuration = pacemaker::configuration_of(document);
    const std::string before = pacemaker::to_raw_xml(configuration);
    pacemaker::CleanupOrder next = order;
    // A repeated command no longer knows what the first has left for a node that is down.
    for (const pacemaker::CleanupOrder& given : pacemaker::cleanup_orders(configuration)) {
      if (given.resource != order.resource || has_heir || !order.home.empty() || given.home.empty())
        continue;
      next = given;
      next.nodes = order.nodes;
    }
    pacemaker::put_cleanup_order(configuration, next);
    if (pacemaker::to_raw_xml(configuration) == before) return {};
    return {.configuration = pacemaker::next_epoch(document)};
  };
  return change_when_idle(cluster, with_order, 20).empty();
}

// A resource of the same name, created at once, would boot what a node still has. Returns the
// nodes that have not cleaned up.
std::set<std::string> await_cleanup(const LivePacemaker& cluster, const Situation& s) {
  std::set<std::string> pending;
  for (const NodeSituation& n : s.nodes) pending.insert(n.node);
  const auto is_awaited = [&pending](const NodeSituation& n) {
    return n.member == true && pending.contains(n.node);
  };
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  for (;; std::this_thread::sleep_for(std::chrono::seconds(1))) {
    pugi::xml_document cib;
    if (!cib.load_string(CrmClient{}.within(10'000).cib().query("configuration").output.c_str()))
      return pending;
    pending.clear();
    for (const auto& order : pacemaker::cleanup_orders(cib.child("configuration"))) {
      if (order.resource == s.resource) pending.insert(order.nodes.begin(), order.nodes.end());
    }
    if (std::ranges::none_of(s.nodes, is_awaited) || cluster.is_told_to_end() ||
        std::chrono::steady_clock::now() >= until)
      return pending;
  }
}

// A guest that has never run under the cluster has no claim that would tell.
std::string uuid_sent_to_this_node(const Resource& r) {
  const auto sent = bounded(removal_ms, [uri = r.uri, resource = r.name] {
    return sent_to_node(*make_hypervisor(uri, false), resource);
  });
  return sent && !sent->empty() ? sent->front().key.uuid : "";
}

std::vector<Options> with_all_others(const Options& o) {
  std::vector<Options> all{o};
  for (const std::string& name : known_resources(o.state_folder)) {
    Options other;
    other.resource = name;
    other.state_folder = o.state_folder;
    other.cluster_commands = o.cluster_commands;
    if (name != o.resource && complete(other).empty()) all.push_back(std::move(other));
  }
  return all;
}

std::string what_stays(const Situation& s, const DefinitionPlaces& p, const std::string& heir) {
  std::string text;
  if (!heir.empty()) text += fmt::format("  kept: the guest's definition, which {} uses\n", heir);
  for (const NodeSituation& n : s.nodes) {
    if (!n.seen.defined || !heir.empty()) continue;
    text +=
        fmt::format("  left: libvirt's own definition on {}: virsh undefine {}\n", n.node, s.uuid);
  }
  for (const std::string& name : entries_of(p.state_base + "/" + p.resource)) {
    if (!name.starts_with(former_prefix)) continue;
    text += fmt::format("  left: .definitions/{}, of an earlier guest of this resource\n",
                        name.substr(former_prefix.size()));
  }
  if (!p.file.empty()) text += fmt::format("  left: your file {}, and the disks\n", p.file);
  return text;
}

std::string about_unchecked_peers(const Situation& s) {
  std::vector<std::string> peers;
  for (const NodeSituation& n : s.nodes) {
    if (n.node != s.asked_on) peers.push_back(n.node);
  }
  if (peers.empty()) return {};
  return fmt::format("  not checked: the state directory on {}: run xvm forget {} there\n",
                     fmt::join(peers, ", "), shell_quoted(s.resource));
}

std::string about_pending_nodes(const std::set<std::string>& nodes) {
  if (nodes.empty()) return {};
  return fmt::format("  pending on {}: the ha-xvm service cleans up there when it runs\n",
                     fmt::join(nodes, ", "));
}

}  // namespace

std::string heir_of(const Situation& deleted, const std::vector<Situation>& others) {
  const auto heir = std::ranges::find_if(others, [&](const Situation& other) {
    const bool is_same =
        other.domain == deleted.domain || (!other.uuid.empty() && other.uuid == deleted.uuid);
    return other.resource != deleted.resource && other.order != Order::deleted && is_same;
  });
  return heir == others.end() ? deleted.new_owner : heir->resource;
}

std::string obstacle_to_forgetting(const Situation& s, bool has_heir) {
  if (!s.errors.empty()) return s.errors.front();
  if (s.cluster.empty())
    return "no cluster manager is reachable to confirm that the resource is deleted";
  if (s.order != Order::deleted)
    return "the cluster still has this resource: delete it first, or use xvm release";
  if (!s.running.empty()) return "one of its actions is running on this node: " + s.running;
  for (const NodeSituation& n : has_heir ? std::vector<NodeSituation>() : s.nodes) {
    if (is_active(classify(n.seen))) {
      return fmt::format("its guest is active on {}: shut it down first", n.node);
    }
    const bool holds = s.claim.claim.state != ClaimState::released &&
                       s.claim.claim.owner == n.node && n.member != false;
    if (classify(n.seen) == Seen::unknown && (holds || n.node == s.asked_on)) {
      return fmt::format("its guest may be active on {}: {}", n.node, n.trouble);
    }
  }
  return {};
}

Failures remove_stored(const DefinitionPlaces& p, bool has_heir) {
  const bool with_guest = !has_heir && !p.key.uuid.empty();
  const auto until = std::chrono::steady_clock::now() + std::chrono::milliseconds(removal_ms);
  std::vector<std::pair<NodeId, std::future<std::string>>> asked;
  for (const NodeId n : p.nodes) {
    if (!p.at(n)) continue;
    asked.emplace_back(
        n, in_background([p, n, with_guest] { return remove_secrets(*p.at(n), p, with_guest); }));
  }
  Failures failures;
  if (p.has_directory()) {
    failures = bounded(removal_ms, [p, with_guest] {
                 return remove_below(p.admin, p, with_guest);
               }).value_or(Failures{p.admin + " is unresponsive"});
  }
  bool must_repeat = !failures.empty();
  for (auto& [n, answer] : asked) {
    const std::string why = answer_by(answer, until).value_or("timed out");
    if (why.empty()) continue;
    failures.push_back(fmt::format("cannot remove the secrets on {}: {}", p.name_of(n), why));
    must_repeat = must_repeat || n == p.self;
  }
  if (must_repeat) {
    failures.push_back("this node's state directory stays until the command is repeated");
    return failures;
  }
  const Failures own = remove_below(p.state_base, p, with_guest);
  failures.insert(failures.end(), own.begin(), own.end());
  return failures;
}

HandEnd forget_resource(const Options& o, std::int64_t patience_ms, bool is_dry_run) {
  const auto refuse = [&](const std::string& why) {
    return HandEnd{refused_or_failed,
                   fmt::format("{}: {}; nothing was removed\n", o.resource, why)};
  };
  std::vector<Situation> all = survey(with_all_others(o), patience_ms);
  Situation& s = all.front();
  const Prepared p = prepare_resource(o);
  if (!p.errors.empty()) return refuse(p.errors.front());
  if (s.uuid.empty()) s.uuid = uuid_sent_to_this_node(*p.resource);
  const std::string heir = heir_of(s, all);
  if (const std::string why = obstacle_to_forgetting(s, !heir.empty()); !why.empty()) {
    return refuse(why);
  }
  if (s.cluster == "Pacemaker" && is_named_by_a_resource(p.state->folder().path())) {
    return refuse("another resource may use a file in " + p.state->folder().path());
  }
  if (is_dry_run) return dry_run_of(o, "remove its stored definitions and records");
  p.resource->key = {s.uuid, s.domain};
  Hypervisors hypervisors(*p.resource, make_hypervisor);
  const DefinitionPlaces places =
      places_of(*p.resource, *p.state, hypervisors, p.resource->node_set());
  const KeptFirmware firmware =
      heir.empty() && !s.uuid.empty() ? keep_firmware(places) : KeptFirmware{};
  if (firmware.end.has_copies && !firmware.end.refusal.empty()) return refuse(firmware.end.refusal);
  std::string stays = what_stays(s, places, heir);
  for (const std::string& note : firmware.end.notes) stays += "  " + note + "\n";
  if (const std::string why = remove_records(places, !heir.empty()); !why.empty()) {
    return refuse(why);
  }
  note_change();
  const Failures failures = remove_stored(places, !heir.empty());
  std::string text = fmt::format("{}: its stored definitions and records are {}removed\n",
                                 o.resource, failures.empty() ? "" : "partly ");
  for (const std::string& line : failures) text += "  ! " + line + "\n";
  LivePacemaker cluster({});
  const bool is_ordered = s.cluster == "Pacemaker" &&
                          order_cleanup(cluster, s, places, *p.resource, firmware, !heir.empty());
  text += is_ordered ? about_pending_nodes(await_cleanup(cluster, s)) : about_unchecked_peers(s);
  return {failures.empty() ? all_is_well : somebody_should_look, text + stays};
}

}  // namespace xvm::agent
