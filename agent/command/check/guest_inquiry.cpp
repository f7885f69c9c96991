#include "agent/command/check/guest_inquiry.hpp"

#include "agent/cluster/locks/lock_report.hpp"
#include "agent/cluster/ocf/barred_nodes.hpp"
#include "agent/cluster/rehearsal/disk_trial.hpp"
#include "agent/cluster/rehearsal/stand_in.hpp"
#include "agent/cluster/storage/cluster_storage.hpp"
#include "agent/command/check/unnoticed_failures.hpp"
#include "agent/guest/control/inspection_jobs.hpp"
#include "agent/guest/definitions/backing_chain.hpp"
#include "agent/guest/definitions/boot_veto.hpp"
#include "agent/guest/definitions/domain_file.hpp"
#include "agent/guest/definitions/firmware_keeper.hpp"
#include "agent/guest/driver/definition_jobs.hpp"
#include "agent/guest/storage/guest_storage.hpp"
#include "agent/guest/storage/mounts.hpp"
#include "agent/guest/storage/storage_advice.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/pending_changes.hpp"
#include "agent/hypervisor/rbd_image.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"

#include <fmt/format.h>
#include <unistd.h>
#include <pugixml.hpp>

#include <algorithm>
#include <filesystem>

namespace xvm::agent {
namespace {

class GuestInquiry {
 public:
  explicit GuestInquiry(const GuestQuestion& question)
      : q_(question), r_(*question.prepared.resource), a_(unanswered(question)) {}

  InquiredGuest run() {
    find_places();
    if (!identify()) return std::move(a_);
    TakenCensus taken =
        take_census(*places_, definitions::Occasion::boot, r_.self, Scope::every_node);
    const NodeId home = find_home(taken);
    if (home == NodeId::none) {
      review_boot(taken);
    } else {
      a_.definition = taken.looks[index(home)].definition;
      review_versions(taken, home);
      review_firmware(taken, home);
    }
    for (const auto& [node, lack] : review_tpm_format(*places_, taken, a_.definition)) {
      const bool may_boot = lack.refusal.empty();
      add(may_boot ? Severity::warning : Severity::error, r_.node_name(node),
          may_boot ? lack.warning : lack.refusal);
    }
    review_silent_members();
    review_health();
    if (!a_.definition.empty()) describe(home == NodeId::none ? "" : taken.looks[index(home)].live);
    return std::move(a_);
  }

 private:
  void add(Severity severity, const std::string& node, std::string text, std::string cure = {}) {
    a_.findings.push_back({severity, r_.name, node, std::move(text), std::move(cure)});
  }

  bool answers(NodeId node) const {
    const std::string& uri = q_.nodes[index(node)].uri;
    return !uri.empty() && !q_.silent.contains(uri);
  }

  void find_places() {
    NodeSet asked;
    for (const NodeId node : r_.node_set()) {
      if (answers(node)) asked = asked.with(node);
    }
    Hypervisors hypervisors(r_, make_hypervisor);
    places_ = places_of(r_, *q_.prepared.state, hypervisors, asked);
    places_->patience.peers = places_->patience.needed;
  }

  bool identify() {
    DefinitionPlaces& p = *places_;
    const NewestClaimFile newest = p.exports().read_newest_claim();
    if (!newest.status)
      add(Severity::unknown, "", "its owner cannot be read: " + newest.status.text);
    if (p.has_directory() && is_read_only(p.admin)) {
      add(Severity::error, "", fmt::format("ADMIN {} is read-only: mount it for writing", p.admin));
    }
    const auto record = records::parse_claim(newest.text, newest.epoch, p.names);
    if (record) {
      p.claim = record->claim;
      p.key.uuid = record->uuid;
    } else if (newest.status && newest.epoch > 0) {
      add(Severity::unknown, "", "its ownership record is invalid: " + record.error().text);
    }
    if (p.key.uuid.empty()) p.key = key_by_configuration();
    a_.guest.uuid = p.key.uuid;
    if (!p.key.uuid.empty()) return true;
    add(Severity::unknown, "",
        fmt::format("domain {} was not found on any node that answers", r_.config.domain.text));
    return false;
  }

  DomainKey key_by_configuration() const {
    const DomainRef& domain = r_.config.domain;
    if (domain.naming == DomainNaming::uuid) return {domain.text, {}};
    std::string name = domain.text;
    if (domain.naming == DomainNaming::file) {
      const auto facts =
          read_any_definition(read_domain_file(domain.text, places_->exports()).text);
      if (!facts || !facts->uuid.empty()) return {facts.value_or({}).uuid, {}};
      name = facts->name;
    }
    for (const NodeId node : r_.node_set()) {
      const Resolved found = answers(node) ? places_->at(node)->resolve(name) : Resolved{};
      if (found.outcome == CallOutcome::ok) return found.key;
    }
    return {};
  }

  // None also where it runs on a node that does not answer.
  NodeId find_home(const TakenCensus& taken) {
    NodeId home = NodeId::none;
    std::vector<std::string> copies;
    for (const NodeId node : r_.node_set()) {
      const DomainLook& look = taken.looks[index(node)];
      if (look.seen == Seen::unknown && answers(node)) {
        add(Severity::unknown, r_.node_name(node),
            "libvirt does not report its state: " + look.trouble);
      }
      if (look.seen == Seen::executing) copies.push_back(r_.node_name(node));
      if (proves_inactive(look.seen) && a_.guest.home == r_.node_name(node)) a_.guest.home.clear();
      if (is_active(look.seen) && (home == NodeId::none || look.seen == Seen::executing))
        home = node;
    }
    if (home != NodeId::none) a_.guest.home = r_.node_name(home);
    if (copies.size() > 1) {
      add(Severity::data_loss, "",
          fmt::format("it runs on {}: see xvm status", fmt::join(copies, " and ")));
    }
    return home;
  }

  void review_boot(TakenCensus& taken) {
    prepare_for_boot(taken, *places_);
    const definitions::Ruling ruling = rule(taken.census);
    a_.definition = definition_of(taken, ruling);
    if (a_.definition.empty()) {
      return add(
          q_.silent.empty() && !places_->is_unconnected ? Severity::error : Severity::unknown, "",
          "no definition of it was found" + (taken.trouble.empty() ? "" : ": " + taken.trouble));
    }
    if (!a_.guest.home.empty()) {
      if (places_->is_unconnected) return;
      return add(
          Severity::unknown, "",
          a_.guest.home +
              " does not answer, so the stored definition was checked instead of the current one");
    }
    const BootVeto veto = veto_of_boot(*places_, taken, ruling);
    if (veto.reason != Reason::none) return add(Severity::error, "", veto.text);
    const std::string lack = review_firmware_boot(*places_, taken, a_.definition).refusal;
    if (!lack.empty()) add(Severity::error, r_.node_name(r_.self), lack);
  }

  // The ruling that each node's start would make without the guest's node.
  void review_versions(const TakenCensus& taken, NodeId home) {
    const definitions::Mark current = taken.census.found[index(home)].mark;
    const std::string cure =
        q_.nodes[index(home)].shell("xvm reconcile " + text::shell_word(r_.name));
    bool is_storage_searched = false;
    for (const NodeId node : taken.census.nodes.without(home)) {
      if (taken.looks[index(node)].seen == Seen::unknown) continue;
      definitions::Census after = taken.census;
      after.self = after.node = node;
      after.kept[index(home)] = {};
      after.found[index(home)] = {};
      const definitions::Ruling ruling = rule(after);
      const std::string name = r_.node_name(node);
      if (ruling.veto == Reason::change_unconfirmed) {
        add(Severity::error, name,
            "xvm change is in progress; until it ends, a failover needs a decision");
      } else if (ruling.veto == Reason::admin_unreadable) {
        add(Severity::error, name, taken.trouble);
      } else if (ruling.veto != Reason::none || ruling.source == definitions::Source::nothing) {
        add(Severity::error, name, "its current definition has not reached that node", cure);
      } else if (ruling.current.mark != current) {
        const bool has_same_disks = ruling.current.mark.disks == current.disks;
        add(has_same_disks ? Severity::warning : Severity::data_loss, name,
            has_same_disks ? "it would boot an older definition"
                           : "it would boot an older definition, with other disks",
            cure);
      } else if (!std::exchange(is_storage_searched, true)) {
        const BootVeto veto = veto_of_boot(*places_, taken, ruling);
        if (veto.reason == Reason::none) continue;
        add(Severity::error, "",
            "a failover would wait for a decision: " + veto.text +
                "; while the guest runs, correct its disks with xvm edit instead",
            "xvm edit " + text::shell_word(r_.name));
      }
    }
  }

  void review_firmware(const TakenCensus& taken, NodeId home) {
    for (const auto& [node, lack] : review_firmware_copies(*places_, taken, home)) {
      const bool boots = lack.refusal.empty();
      add(boots ? Severity::warning : Severity::error, r_.node_name(node),
          boots ? lack.warning : lack.refusal);
      a_.findings.back().is_only_of_failover = true;
    }
  }

  // Before a first start, and with strict_peers, every member must confirm that the guest is off.
  void review_silent_members() {
    const bool is_first = places_->claim.state == ClaimState::none && a_.guest.home.empty();
    if (places_->is_unconnected || !(is_first || r_.config.strict_peers)) return;
    const bool is_pacemaker = q_.cluster.manager == "Pacemaker";
    std::vector<std::string> answering;
    std::vector<std::string> silent;
    for (const NodeId node : r_.node_set()) {
      const bool is_down =
          index(node) < q_.cluster.member.size() && q_.cluster.member[index(node)] == false;
      (answers(node) || is_down || r_.node_name(node) == a_.guest.home ? answering : silent)
          .push_back(r_.node_name(node));
    }
    if (is_pacemaker && !silent.empty()) {
      for (const std::string& node :
           pacemaker::excluded_nodes(pacemaker::ask_constraints(3'000), {r_.name})) {
        std::erase(silent, node);
      }
    }
    if (silent.empty()) return;
    add(Severity::error, "",
        fmt::format(
            "it cannot start while {} cannot confirm that it is off: repair libvirt there, or "
            "leave a node that never runs guests out of the node list",
            fmt::join(silent, " and ")),
        !is_pacemaker
            ? ""
            : fmt::format("xvm set {0} nodelist={1} && xvm start {0}", text::shell_word(r_.name),
                          text::shell_word(fmt::format("{}", fmt::join(answering, ",")))));
  }

  void describe(const std::string& live) {
    const DefinitionFacts facts = read_any_definition(a_.definition).value_or({});
    a_.guest.name = facts.name;
    a_.guest.memory_kib = facts.memory_kib;
    a_.guest.reserves_memory = facts.type == "xen" || reserves_memory(a_.definition);
    a_.needs = is_xml(a_.definition) ? needs_of(a_.definition, live) : needs_of(facts);
    a_.servers = sole_servers(a_.definition);
    a_.make = make_of(a_.definition);
    a_.stand_in = stand_in_of(a_.definition, r_.config);
    a_.tried_disks = disks_to_try(a_.definition);
    if (std::string text = unnoticed_failures(a_.definition, r_.config); !text.empty())
      add(Severity::note, "", std::move(text));
    describe_cpu(live);
    describe_hot_plugs(live);
    describe_edits(live);
    for (const HostNeed& need : a_.needs) {
      if (need.kind == HostNeed::Kind::huge_pages) a_.guest.huge_page_kib = need.name;
      if (need.kind == HostNeed::Kind::secret) find_secret(need);
    }
    if (places_->at(r_.self)) describe_storage(live);
    a_.directories = {q_.prepared.state->folder().path()};
    if (places_->has_directory()) a_.directories.push_back(r_.config.admin + "/" + r_.name);
    validate(facts);
  }

  // That of the running guest: host-model has become a model of its own at the boot.
  void describe_cpu(const std::string& live) {
    pugi::xml_document document;
    (void)document.load_buffer(live.data(), live.size());
    const pugi::xml_node guest = document.select_node("domain[@type='kvm']").node();
    if (!guest || r_.config.failover == FailoverType::normal) return;
    a_.has_host_cpu = guest.select_node("cpu[@mode='host-passthrough' or @mode='maximum']");
    for (HostNeed& need : needs_of(live)) {
      if (need.kind == HostNeed::Kind::cpu_model) a_.live_needs.push_back(std::move(need));
    }
    if (guest.select_node("features/hyperv/reenlightenment[@state='on']") &&
        !guest.select_node("clock/timer[@name='tsc']/@frequency")) {
      add(Severity::warning, "",
          "QEMU refuses to migrate it while it uses Hyper-V re-enlightenment: give its timer 'tsc' "
          "a frequency");
    }
  }

  // The check finds the other kinds of faults itself.
  void review_health() {
    for (const auto& [name, faults] : q_.cluster.faults) {
      for (const ReportedFault& one : faults) {
        const bool concerns_it =
            one.fault == node::NodeFault::state_directory
                ? name == a_.guest.home
                : one.fault == node::NodeFault::uplink || one.fault == node::NodeFault::emulator;
        if (concerns_it) add(Severity::warning, name, one.text);
      }
    }
  }

  void describe_hot_plugs(const std::string& live) {
    for (const std::string& device : hot_plugged_devices(live, a_.definition)) {
      add(Severity::warning, "",
          fmt::format(
              "it would lose its {} in a failover, because only the running guest has that: "
              "add it to the definition, detach it, or run xvm restart if an edit has removed it",
              device),
          "xvm edit " + text::shell_word(r_.name));
    }
    for (HostNeed& need : needs_of(live)) {
      if (need.kind == HostNeed::Kind::image && need.is_written)
        a_.open_images.push_back(need.name);
      const bool is_pluggable = need.element == "disk" || need.element == "interface";
      if (is_pluggable && std::ranges::count(a_.needs, need.name, &HostNeed::name) == 0)
        a_.live_needs.push_back(std::move(need));
    }
  }

  // A stand-in has no disks and does not boot, so only the running guest shows that those work.
  void describe_edits(const std::string& live) {
    std::vector<std::string> untried = untried_changes(live, a_.definition);
    for (const EditedDisk& disk : edited_disks(live, a_.definition)) {
      if (disk.has_other_format) {
        add(Severity::data_loss, "",
            fmt::format("its next start would open the image of disk {} in another format than "
                        "the running guest has: correct the type of its <driver>",
                        disk.target),
            "xvm edit " + text::shell_word(r_.name));
      } else {
        untried.push_back("disk " + disk.target);
      }
    }
    if (untried.empty()) return;
    add(Severity::unknown, "",
        fmt::format("it has never started with its edit ({}): undo that, or try it with xvm "
                    "restart when the guest may be down",
                    fmt::join(untried, ", ")));
  }

  void find_secret(const HostNeed& need) {
    const NodeAccess home = a_.home();
    if (home.uri.empty() || q_.silent.contains(home.uri)) return;
    const LibvirtConnection::Opened opened = LibvirtConnection({home.uri}).open();
    if (opened.lease)
      a_.secret_uuids[need.name] = NodeProbe(opened.lease.get(), home.name).uuid_of_secret(need);
  }

  void describe_storage(const std::string& live) {
    const std::vector<std::string> written =
        storage_of(a_.definition, *places_->at(r_.self)).written;
    for (const std::string& path : written) {
      a_.disks.push_back(sharing_of(path));
      const NfsServer server = nfs_server_of(path);
      if (!server.address.empty()) a_.servers.push_back(server.address);
      if (server.lease_s != 0)
        a_.guest.stores.push_back({nfs_store(server.address), server.lease_s});
      std::error_code error;
      if (std::filesystem::is_regular_file(path, error) &&
          std::filesystem::space(path, error).available == 0)
        add(Severity::warning, "", fmt::format("the file system of {} is full", path));
    }
    constexpr std::uint32_t ceph_watch_timeout_s = 30;  // osd_client_watch_timeout
    for (const std::string& image : rbd_images_written_by(live))
      a_.guest.stores.push_back({ceph_cluster_of(image), ceph_watch_timeout_s});
    const std::vector<WritableDisk> open = disks_written_by(live);
    for (const WritableDisk& disk : disks_written_by(a_.definition)) {
      const bool is_open = std::ranges::count(open, disk.source, &WritableDisk::source) != 0;
      const bool is_unreadable = is_mislabelled(disk.image);
      if (is_unreadable && is_open) {
        add(Severity::data_loss, "",
            fmt::format("{} has no qcow2 header: unless its <driver> was edited, do not stop the "
                        "guest; save the disk with virsh blockcopy",
                        disk.image.path));
      } else if (is_unreadable) {
        add(Severity::error, "",
            fmt::format("{} is not a qcow2 image: correct the type of its <driver>",
                        disk.image.path),
            "xvm edit " + text::shell_word(r_.name));
      }
      // libvirt has found the chains of those.
      if (is_open) continue;
      for (DiskImage& base : backing_chain_of(disk.image)) {
        a_.needs.push_back({.kind = HostNeed::Kind::image,
                            .name = std::move(base.path),
                            .element = "disk",
                            .target = disk.image.disk});
      }
    }
    a_.paths = paths_in_use(a_.needs, written);
    std::ranges::move(paths_in_use(a_.live_needs, {}), std::back_inserter(a_.paths));
    for (StorageAdvice& advice : advise_on_storage({.definition = a_.definition,
                                 .written = written,
                                 .on_io_error = r_.config.on_io_error,
                                 .migrates = r_.config.failover != FailoverType::normal})) {
      add(advice.finding == Finding::storage_unsafe ? Severity::warning : Severity::advice, "",
          std::move(advice.text));
    }
  }

  // What validate finds on this node; its errors are those for which a start refuses.
  void validate(const DefinitionFacts& facts) {
    InspectionInput input = inspection_input(q_.prepared, make_hypervisor);
    input.is_identified = true;
    input.peers.clear();
    input.ask_domain = [facts] { return PolicyAnswer{CallOutcome::ok, facts, false, false, {}}; };
    input.read_export = [this] { return Export{CallOutcome::ok, a_.definition, {}}; };
    for (const Subject subject : {Subject::domain, Subject::policy}) {
      const Inspection found = inspect(subject, input);
      for (std::size_t i = 0; i < found.lines.size(); ++i) {
        const bool loses_keys =
            found.findings_of_lines[i].contains(Finding::local_nvram) && facts.tpm;
        if (!errors_of(found.findings_of_lines[i]).empty()) {
          add(Severity::error, r_.node_name(r_.self), found.lines[i]);
        } else {
          add(loses_keys ? Severity::note : Severity::advice, "", found.lines[i]);
        }
      }
    }
  }

  const GuestQuestion& q_;
  const Resource& r_;
  InquiredGuest a_;
  std::optional<DefinitionPlaces> places_;
};

}  // namespace

NodeAccess InquiredGuest::home() const {
  const auto found = std::ranges::find(nodes, guest.home, &NodeAccess::name);
  return found == nodes.end() ? NodeAccess{} : *found;
}

InquiredGuest unanswered(const GuestQuestion& question) {
  const Resource& r = *question.prepared.resource;
  InquiredGuest answer{
      .guest = {.resource = r.name, .is_disabled = question.cluster.order == Order::disabled},
      .config = r.config,
      .config_file = question.config_file};
  for (const NodeId node : r.node_set().without(r.retired)) {
    const std::size_t i = index(node);
    answer.nodes.push_back(question.nodes[i]);
    answer.guest.nodes.push_back(r.nodes[i]);
    if (i >= question.cluster.member.size()) continue;
    if (question.cluster.member[i] == false)
      answer.guest.excluded[r.nodes[i]] = {"the node is offline"};
    if (question.cluster.banned.contains(r.nodes[i]))
      answer.guest.excluded[r.nodes[i]] = {"it is banned there after a failure",
                                           "xvm start " + text::shell_word(r.name)};
    if (question.cluster.online[i] == true) answer.guest.home = r.nodes[i];
  }
  return answer;
}

InquiredGuest inquire_guest(const GuestQuestion& question) { return GuestInquiry(question).run(); }

}  // namespace xvm::agent
