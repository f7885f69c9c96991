// The checks of a guest. Implements part of inspection.hpp.
#include "agent/guest/inspection/competing_services.hpp"
#include "agent/guest/inspection/inspection.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/hypervisor/definition_facts.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/system/process/command_run.hpp"
#include "agent/system/process/plugin_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace xvm::agent {

namespace {

struct NamedDomain {
  std::string where;
  std::string uuid;
  std::string name;

  std::string text() const {
    if (uuid.empty()) return fmt::format("{} names '{}'", where, name);
    return fmt::format("{} names {} ('{}')", where, uuid, name);
  }
};

NamedDomain identity_of(const DomainSource& source) {
  return {source.where, source.facts->uuid, source.facts->name};
}

// The UUID decides; names do only where a UUID is missing (a domain can be renamed).
bool disagree(const NamedDomain& a, const NamedDomain& b) {
  if (!a.uuid.empty() && !b.uuid.empty()) return a.uuid != b.uuid;
  return !a.name.empty() && !b.name.empty() && a.name != b.name;
}

// From the one that counts most; the others are compared with it.
std::vector<NamedDomain> identities(const InspectionInput& input, const DomainSources& sources) {
  std::vector<NamedDomain> all;
  if (sources.here.facts) all.push_back(identity_of(sources.here));
  if (sources.file.facts) all.push_back(identity_of(sources.file));
  if (input.domain.naming == DomainNaming::uuid) all.push_back({"DOMAIN", input.domain.text, {}});
  if (input.domain.naming == DomainNaming::name) all.push_back({"DOMAIN", {}, input.domain.text});
  if (sources.exported.facts) all.push_back(identity_of(sources.exported));
  return all;
}

void compare_identities(const InspectionInput& input, const DomainSources& sources,
                        Report& report) {
  const std::vector<NamedDomain> all = identities(input, sources);
  for (std::size_t i = 1; i < all.size(); ++i) {
    if (input.is_identified && (all.front().uuid.empty() || all[i].uuid.empty())) continue;
    if (!disagree(all.front(), all[i])) continue;
    report.add(
        Finding::domain_uuid_mismatch,
        fmt::format("{}, but {}: these are different domains; correct DOMAIN, or remove what "
                    "is out of date",
                    all.front().text(), all[i].text()));
  }
}

void check_malformed(const DomainSource& source, Report& report) {
  if (!source.malformed) return;
  report.add(Finding::domain_malformed,
             fmt::format("{} is malformed: {}", source.where, source.error));
}

// The file defines the guest once; from then on its export does.
void check_file(const DomainSources& sources, Report& report) {
  const DomainSource& file = sources.file;
  if (file.outcome == CallOutcome::unknown && sources.exported.facts) {
    report.remark(
        fmt::format("DOMAIN is not readable: {}; {} is used", file.error, sources.exported.where));
  } else if (file.outcome == CallOutcome::unknown) {
    report.add(
        Finding::domain_unknown,
        fmt::format("DOMAIN is not readable: {}; the first start needs this file", file.error));
  }
  check_malformed(file, report);
  if (file.facts && file.facts->uuid.empty()) {
    report.remark(fmt::format(
        "{} has no UUID: one is generated at the first start; adding one is recommended",
        file.where));
  }
}

// True when every place answered and none has the domain.
bool nobody_knows(const InspectionInput& input, const DomainSources& sources, Report& report) {
  if (sources.file.outcome != CallOutcome::refused) return false;
  for (const DomainSource* source : {&sources.here, &sources.exported}) {
    if (source->outcome == CallOutcome::refused) continue;
    return false;
  }
  bool silent = false;
  for (const PeerQuestion& peer : input.peers) {
    const PolicyAnswer answer = peer.ask();
    if (answer.outcome == CallOutcome::ok) return false;
    if (answer.outcome == CallOutcome::refused) continue;
    silent = true;
    report.remark(
        fmt::format("{} did not report whether it has the domain: {}", peer.node, answer.detail));
  }
  return !silent;
}

void check_known(const InspectionInput& input, const DomainSources& sources, Report& report) {
  for (const DomainSource* source : {&sources.here, &sources.exported}) {
    if (source->outcome != CallOutcome::unknown) continue;
    report.remark(fmt::format("{} could not be checked: {}", source->where, source->error));
  }
  if (!nobody_knows(input, sources, report)) return;
  report.add(Finding::domain_unknown,
             fmt::format("the domain '{}' is not defined on any node or saved in {}: "
                         "define it (virsh define), or correct DOMAIN",
                         input.domain.text, place_of_records(input.admin, input.resource)));
}

void check_failover(const InspectionInput& input, const DefinitionFacts* facts, Report& report) {
  const auto type = from_text<FailoverType>(input.failover);
  if (!type) {
    report.add(
        Finding::failover_type_wrong,
        fmt::format("FAILOVER is '{}': use normal, migrate or \"migrate -live\"", input.failover));
  } else if (*type == FailoverType::migrate_live && facts != nullptr && facts->is_xen_pv()) {
    report.add(
        Finding::live_impossible,
        fmt::format("'{}' is a Xen PV guest, which Xen without shadow paging cannot migrate "
                    "live: it is migrated without -live; use a PVH guest, or FAILOVER=migrate",
                    facts->name));
  }
}

void check_local_state(const InspectionInput& input, const DefinitionFacts* facts, Report& report) {
  if (facts == nullptr || input.node_count < 2 || input.copies_firmware) return;
  for (const auto& [has, what, loss] :
       {std::tuple(facts->nvram, "UEFI variables (NVRAM)", "boots with new ones"),
        std::tuple(facts->tpm, "TPM state", "finds an empty TPM without its keys")}) {
    if (!has) continue;
    report.add(
        Finding::local_nvram,
        fmt::format("'{}' keeps {} on the node where it runs: live migration transfers them; "
                    "after a failover it {}; see COPY_FIRMWARE_STATE",
                    facts->name, what, loss));
  }
}

void check_plugin(const InspectionInput& input, Report& report) {
  if (input.plugin_probe.empty()) return;
  const SplitWords command = split_words(input.plugin_probe);
  const std::string error =
      command.error.empty() ? find_program(command.words.front()).error : command.error;
  if (error.empty()) return;
  report.add(Finding::plugin_not_executable, fmt::format("PLUGIN_PROBE cannot be run: {}", error));
}

}  // namespace

void inspect_domain(const InspectionInput& input, Report& report) {
  const DomainSources sources = look_for_domain(input);
  check_file(sources, report);
  check_malformed(sources.exported, report);
  check_known(input, sources, report);
  compare_identities(input, sources, report);
  check_failover(input, sources.best(), report);
  check_local_state(input, sources.best(), report);
  check_plugin(input, report);
}

namespace {

void check_lock_manager(const InspectionInput& input, Report& report) {
  DiskLock lock = disk_lock(input.uri, input.root);
  if (!lock.trouble.empty()) report.remark(std::move(lock.trouble));
  if (!lock.missing.empty()) report.add(Finding::lock_manager_none, std::move(lock.missing));
}

void check_autostart(const DomainSources& sources, Report& report) {
  if (!sources.autostart) return;
  report.add(Finding::autostart,
             fmt::format("libvirt autostarts '{}' outside the cluster's control: virsh autostart "
                         "--disable {}",
                         sources.here.facts->name, sources.here.facts->uuid));
}

template <std::size_t N>
bool is_one_of(const std::string& text, const std::array<std::string_view, N>& accepted) {
  return std::find(accepted.begin(), accepted.end(), text) != accepted.end();
}

// A crash must end in a state that the probe sees (shut off or crashed): an action that restarts
// hides it, so that a domain that crashes for ever is never moved. coredump-destroy ends shut off.
void check_on_crash(const DefinitionFacts& facts, Report& report) {
  constexpr std::array<std::string_view, 3> seen_by_the_probe{"destroy", "preserve",
                                                              "coredump-destroy"};
  if (is_one_of(facts.on_crash, seen_by_the_probe)) return;
  report.add(Finding::on_crash,
             fmt::format("on_crash of '{}' is '{}': a crash would be hidden from the cluster; use "
                         "destroy or preserve",
                         facts.name, facts.on_crash));
}

// restart: the guest reboots and stays the same domain. destroy: a reboot ends as shut off and the
// cluster starts the domain again, which costs a restart of its count but is a fair choice. The
// others leave a dead domain in place or continue it under a name that nobody watches.
void check_on_reboot(const DefinitionFacts& facts, Report& report) {
  constexpr std::array<std::string_view, 2> good{"restart", "destroy"};
  if (is_one_of(facts.on_reboot, good)) return;
  report.add(Finding::on_reboot,
             fmt::format("on_reboot of '{}' is '{}': the cluster would lose track of it after a "
                         "reboot; use restart",
                         facts.name, facts.on_reboot));
}

}  // namespace

void inspect_policy(const InspectionInput& input, Report& report) {
  const DomainSources sources = look_for_domain(input);
  check_autostart(sources, report);
  check_libvirt_guests(input, report);
  check_auto_shutdown(input, report);
  if (is_xen(input.uri)) check_xendomains(input, sources.best(), report);
  check_lock_manager(input, report);
  if (input.inspect_storage) input.inspect_storage(report);
  if (sources.here.outcome == CallOutcome::unknown) {
    report.remark(
        fmt::format("{} could not be checked: {}", sources.here.where, sources.here.error));
  }
  if (const DefinitionFacts* facts = sources.best()) {
    check_on_crash(*facts, report);
    check_on_reboot(*facts, report);
  }
}

}  // namespace xvm::agent
