#include "agent/command/check/node_inquiry.hpp"

#include "agent/command/check/certificate_expiry.hpp"
#include "agent/command/check/tls_review.hpp"
#include "agent/hypervisor/migration_stream.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/system/config/node_names.hpp"
#include "agent/system/process/command_run.hpp"
#include "model/methods/migration_judgement.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <iterator>
#include <set>

namespace xvm::agent {
namespace {

bool is_provided(const std::string& name, const GuestSetting& setting) {
  return std::ranges::any_of(setting.provided, [&name](const std::string& provided) {
    return !provided.empty() &&
           (name + "/").starts_with(provided.ends_with('/') ? provided : provided + "/");
  });
}

bool is_known_as(DiskSharing::Kind kind, const std::string& path, const InquiredGuest& guest) {
  return std::ranges::any_of(
      guest.disks, [&](const DiskSharing& disk) { return disk.path == path && disk.kind == kind; });
}

std::string move_to_shared_storage(const std::string& path, const InquiredGuest& guest,
                                   const GuestSetting& setting) {
  const NodeAccess home = guest.home();
  if (setting.shared_directory.empty() || home.uri.empty()) return {};
  const std::string copy = setting.shared_directory + path.substr(path.rfind('/'));
  // libvirt would overwrite it.
  if (::access(copy.c_str(), F_OK) == 0) return {};
  return home.virsh(fmt::format("blockcopy {} {} {} --transient-job --wait --pivot",
                                text::shell_word(guest.guest.name), text::shell_word(path),
                                text::shell_word(copy)));
}

std::vector<CheckFinding> review_autostarts(NodeProbe& probe, const NodeAccess& node,
                                            const std::vector<InquiredGuest>& guests) {
  std::set<std::pair<HostNeed::Kind, std::string>> used;
  for (const InquiredGuest& guest : guests) {
    for (const HostNeed& need : guest.needs) {
      if (need.kind == HostNeed::Kind::network || need.kind == HostNeed::Kind::pool)
        used.emplace(need.kind, need.name);
    }
  }
  std::vector<CheckFinding> findings;
  for (const auto& [kind, name] : used) {
    if (!probe.lacks_autostart(kind, name)) continue;
    const bool is_network = kind == HostNeed::Kind::network;
    findings.push_back(
        {Severity::note, "", node.name,
         fmt::format(
             "{} {} has no autostart, so its guests cannot start there after the node reboots",
             is_network ? "network" : "storage pool", name),
         node.virsh(
             fmt::format("{}-autostart {}", is_network ? "net" : "pool", text::shell_word(name)))});
  }
  return findings;
}

// systemd keeps a control group for each running service; the second path is that of version 1.
bool lacks_our_service(NodeProbe& probe) {
  for (const std::string root : {"/sys/fs/cgroup", "/sys/fs/cgroup/systemd"}) {
    if (probe.has(root + "/system.slice/pacemaker.service") != There::yes) continue;
    return probe.has(root + "/system.slice/ha-xvm.service") == There::no &&
           probe.has("/usr/lib/systemd/system/ha-xvm.service") == There::yes;
  }
  return false;
}

}  // namespace

NodeInquiry::NodeInquiry(NodeAccess node, std::string migration_fault)
    : node_(std::move(node)),
      migration_fault_(std::move(migration_fault)),
      hypervisor_(make_hypervisor(node_.uri, !node_.is_self)) {
  if (is_toolstack(node_.uri)) return;
  lease_ = LibvirtConnection({node_.uri}).open().lease;
  if (lease_) probe_.emplace(lease_.get(), node_.is_self ? "" : host_of_uri(node_.uri));
}

void NodeInquiry::take_answers(const std::vector<HostNeed>& needs,
                               const std::vector<UnmetNeed>& answers) {
  for (std::size_t i = 0; probe_ && i < std::min(needs.size(), answers.size()); ++i)
    probe_->take_answer(needs[i], answers[i]);
}

NodeOverview NodeInquiry::about_itself(const std::vector<InquiredGuest>& guests) {
  if (!probe_) return {};
  NodeOverview overview{.node = {.memory = probe_->memory(), .host_uuid = probe_->host_uuid()},
                        .domains = probe_->domains(),
                        .running = probe_->running()};
  bool uses_tls = false;
  for (const InquiredGuest& one : guests) {
    uses_tls = uses_tls || std::ranges::any_of(one.nodes, uses_tls_files, &NodeAccess::uri);
    const std::optional<std::string>& size = one.guest.huge_page_kib;
    if (size && !overview.node.free_huge_kib.contains(*size)) {
      overview.node.free_huge_kib[*size] = probe_->free_huge_kib(*size);
    }
  }
  overview.findings = review_autostarts(*probe_, node_, guests);
  if (lacks_our_service(*probe_)) {
    overview.findings.push_back(
        {Severity::warning, "", node_.name,
         "ha-xvm.service is not running, so hung storage is not detected and failed starts are "
         "not retried there",
         node_.shell("systemctl start ha-xvm.service")});
  }
  if (!uses_tls) return overview;
  std::string dates = node_.is_self ? certificate_dates() : "";
  for (const NodeValue& published : certificate_attribute().read().all) {
    if (!node_.is_self && same_node(published.node, node_.name)) dates = published.value;
  }
  std::ranges::move(review_certificates(node_.name, dates, std::time(nullptr)),
                    std::back_inserter(overview.findings));
  for (const std::string& path : tls_files()) {
    // A server's files may be elsewhere, and it has answered.
    if (path.find("/server") != std::string::npos || probe_->has(path) != There::no) continue;
    overview.findings.push_back(
        {Severity::warning, "", node_.name,
         fmt::format("no {}, so it cannot connect to the other nodes", path), "xvm certificates"});
  }
  return overview;
}

void NodeInquiry::add(const InquiredGuest& guest, Severity severity, std::string text,
                      std::string cure) {
  found_.push_back({severity, guest.guest.resource, node_.name, std::move(text), std::move(cure)});
}

void NodeInquiry::review_needs(const InquiredGuest& guest, const GuestSetting& setting) {
  const std::vector<UnmetNeed> all = probe_->unmet(guest.needs, guest.guest.uuid);
  for (const UnmetNeed& unmet : all) {
    const std::string& name = unmet.need.name;
    if (is_provided(name, setting)) continue;
    // To mount something would not bring a disk that is on this node alone.
    if (!node_.is_self && is_known_as(DiskSharing::Kind::local, name, guest)) continue;
    const auto secret = guest.secret_uuids.find(name);
    found_.push_back(finding_of(unmet, {guest.guest.resource, guest.guest.name, node_, guest.home(),
                                        secret == guest.secret_uuids.end() ? "" : secret->second}));
    const bool is_of_permissions = unmet.local_cure.starts_with("ch");
    if (is_of_permissions && is_known_as(DiskSharing::Kind::shared, name, guest))
      found_.back().node.clear();
  }
  // libvirt would only repeat one of them.
  if (!all.empty() || node_.name == guest.guest.home) return;
  const auto [verdict, is_new] = verdicts_.try_emplace(guest.make);
  if (is_new) verdict->second = hypervisor_->check_definition(guest.definition);
  const auto& [outcome, detail] = verdict->second;
  if (outcome == CallOutcome::unknown)
    add(guest, Severity::unknown,
        "libvirt did not check the definition: " + without_numbers(detail));
  if (outcome != CallOutcome::refused) return;
  add(guest, Severity::error, "libvirt rejects the definition: " + detail,
      "xvm edit " + text::shell_word(guest.guest.resource));
}

void NodeInquiry::review_live_needs(const InquiredGuest& guest) {
  if (node_.name == guest.guest.home) return;
  for (const UnmetNeed& unmet : probe_->unmet(guest.live_needs, guest.guest.uuid)) {
    if (unmet.how == Shortfall::unknown) continue;
    found_.push_back(
        finding_of(unmet, {guest.guest.resource, guest.guest.name, node_, guest.home()}));
    found_.back().severity = Severity::note;
    found_.back().text.insert(0, "no live migration: ");
    found_.back().bars_migration = true;
  }
}

void NodeInquiry::review_certificates_of_qemu(const InquiredGuest& guest) {
  const std::string missing = missing_migration_certificate(
      [this](const std::string& path) { return probe_->has(path) == There::no; });
  std::string lack =
      migration_fault_.empty() ? "" : fmt::format("on {}, {}", node_.name, migration_fault_);
  if (!missing.empty()) lack = fmt::format("{} has no {}", node_.name, missing);
  unsigned long version = 0;
  if (guest.config.migration.post_copy) (void)virConnectGetVersion(lease_.get(), &version);
  std::ranges::move(review_encryption(guest, node_, lack, version), std::back_inserter(found_));
}

void NodeInquiry::review_agent(const InquiredGuest& guest, const GuestSetting& setting) {
  const auto lacks = [this](const std::string& path) {
    return path.starts_with('/') && probe_->has(path) == There::no;
  };
  if (lacks(setting.agent_program)) {
    add(guest, Severity::error,
        fmt::format("no {}: install the package there; a failover to that node can get it fenced",
                    setting.agent_program));
  }
  if (lacks(guest.config_file)) {
    const std::string file = text::shell_word(guest.config_file);
    add(guest, Severity::error, "no " + guest.config_file,
        fmt::format("scp -p {} {}:{}", file, text::shell_word(node_.name), file));
  }
  const std::string records = guest.config.admin + "/" + guest.guest.resource;
  if (lacks(records)) {
    const bool is_mounted = !lacks(guest.config.admin) && ::access(records.c_str(), F_OK) != 0 &&
                            guest.guest.home.empty();
    add(guest, Severity::error,
        fmt::format("no {}: the ADMIN directory must be shared by all nodes", records),
        node_.shell(is_mounted ? "mkdir -m 0700 " + text::shell_word(records) : "mount -a"));
  }
  const std::vector<std::string> plugin = split_words(guest.config.plugin_probe).words;
  if (node_.is_self || plugin.empty() || !lacks(plugin.front())) return;
  const UnmetNeed unmet{Shortfall::missing,
                        "no plugin probe " + plugin.front(),
                        {},
                        {HostNeed::Kind::image, plugin.front()}};
  found_.push_back(
      finding_of(unmet, {guest.guest.resource, guest.guest.name, node_, guest.home()}));
}

void NodeInquiry::review_sharing(const InquiredGuest& guest, const GuestSetting& setting) {
  const auto self = std::ranges::find(guest.nodes, true, &NodeAccess::is_self);
  if (node_.is_self || self == guest.nodes.end()) return;
  for (const DiskSharing& disk : guest.disks) {
    if (is_provided(disk.path, setting) || disk.kind == DiskSharing::Kind::unseen) continue;
    const bool is_there = probe_->has(disk.path) == There::yes;
    // Where the guest runs, its disk is the right one: then it is this node that has a copy.
    const std::string& wrong = node_.name == guest.guest.home ? self->name : node_.name;
    const auto add_there = [&](Severity severity, std::string text, std::string cure) {
      found_.push_back({severity, guest.guest.resource, wrong, std::move(text), std::move(cure)});
    };
    if (disk.kind == DiskSharing::Kind::local) {
      const bool is_own = guest.guest.home == self->name;
      add_there(is_there ? Severity::data_loss : Severity::error,
                fmt::format("{} is on a local file system of {}{}: {}", disk.path, self->name,
                            is_there ? ", so the nodes have separate copies" : "",
                            is_own ? "move it to shared storage"
                                   : "mount the shared storage there, or move the disk to it"),
                is_own ? move_to_shared_storage(disk.path, guest, setting) : "mount -a");
    } else if (is_there && disk.kind == DiskSharing::Kind::unidentified) {
      add_there(Severity::unknown,
                fmt::format("cannot tell whether {} is the same device on all nodes: "
                            "refer to it by its name in /dev/disk/by-id",
                            disk.path),
                "");
    }
    const auto absent = std::ranges::find_if(disk.witnesses, [&](const std::string& path) {
      return is_there && probe_->has(path) == There::no && ::access(path.c_str(), F_OK) == 0;
    });
    if (absent == disk.witnesses.end()) continue;
    add_there(Severity::data_loss,
              fmt::format("{} is not the same disk on {} and {}, which has no {}: use the same "
                          "shared storage on both",
                          disk.path, self->name, node_.name, *absent),
              disk.path.starts_with("/dev/") ? "" : node_.shell("mount -a"));
  }
}

void NodeInquiry::review_domains(const InquiredGuest& guest) {
  const ObservedGuest& g = guest.guest;
  for (const ProbedDomain& other : probe_->domains()) {
    const std::string uuid = other.uuid;
    if (other.name == g.name && uuid != g.uuid) {
      add(guest, Severity::error,
          fmt::format("another domain there has its name (UUID {}): {}rename that", uuid,
                      other.is_active ? "shut down and " : ""),
          other.is_active
              ? ""
              : node_.virsh(fmt::format("domrename {} {}", uuid,
                                        text::shell_word(g.name + "-" + uuid.substr(0, 8)))));
    }
    if (uuid != g.uuid) continue;
    if (other.name != g.name && !other.is_active) {
      add(guest, Severity::error, fmt::format("domain {} there has its UUID", other.name),
          node_.virsh(fmt::format("domrename {} {}", uuid, text::shell_word(g.name))));
    }
    const PolicyAnswer policy = hypervisor_->inspect_policy({uuid, other.name});
    if (policy.autostart) {
      add(guest, Severity::warning,
          "it has autostart there, which ha-xvm turns off when that node boots",
          node_.virsh("autostart --disable " + uuid));
    }
    if (policy.managed_save) {
      add(guest, Severity::error,
          "it has a managed save image there: start it manually to keep that memory, or remove the "
          "image",
          node_.virsh("managedsave-remove " + uuid));
    }
  }
}

void NodeInquiry::review_storage_health(const InquiredGuest& guest) {
  if (!storage_) storage_ = ask_storage_report(*hypervisor_);
  for (const StorageTrouble& trouble : storage_->of(guest.guest.resource)) {
    add(guest, Severity::warning, trouble.text);
    for (const std::string& unfit : trouble.unfit_nodes) {
      found_.push_back({Severity::error, guest.guest.resource, unfit, trouble.text});
    }
  }
}

std::vector<CheckFinding> NodeInquiry::about(const InquiredGuest& guest,
                                             const GuestSetting& setting) {
  if (guest.definition.empty()) return {};
  if (probe_) {
    review_needs(guest, setting);
    review_live_needs(guest);
    review_certificates_of_qemu(guest);
    review_agent(guest, setting);
    review_sharing(guest, setting);
    review_domains(guest);
    review_storage_health(guest);
  } else if (node_.name != guest.guest.home) {
    const TargetNeeds needs{{guest.guest.uuid, guest.guest.name},
                            read_any_definition(guest.definition).value_or({})};
    const TargetAnswer checked = hypervisor_->check_target(needs);
    if (!home_of(checked).could_boot) add(guest, Severity::error, checked.detail);
    if (checked.report.has(TargetFault::no_answer)) add(guest, Severity::unknown, checked.detail);
  }
  return std::exchange(found_, {});
}

std::optional<std::string> obstacle_to_migration(const InquiredGuest& guest) {
  if (guest.config.peer_uri == no_peer_uri) return "peer_uri is none";
  const NodeAccess home = guest.home();
  if (home.uri.empty()) return std::nullopt;
  const MigrationVerdict verdict =
      judge_migration(make_hypervisor(home.uri, !home.is_self)
                          ->migration_facts({guest.guest.uuid, guest.guest.name}),
                      guest.config.failover);
  if (verdict.passage == Passage::unknown) return std::nullopt;
  return verdict.passage == Passage::running ? "" : verdict.why;
}

}  // namespace xvm::agent
