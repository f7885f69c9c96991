#include "agent/cluster/ocf/agent_call.hpp"

#include "agent/guest/control/status_report.hpp"
#include "model/definitions/ruling.hpp"
#include "model/text/foreign_text.hpp"
#include "model/vocabulary/method.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace xvm::agent::pacemaker {

namespace {

// What is so, and what to do about it where nobody else said why.
struct Sentence {
  std::string what;  // empty: the reason has no sentence here
  std::string_view advice = {};
};

Sentence about(Reason reason, const std::string& node) {
  switch (reason) {
    case Reason::admin_unreadable:
      return {"cannot read the guest's ownership record",
              "check that admin is mounted and has a directory for this resource"};
    case Reason::admin_unwritable:
      return {"cannot record this node as the guest's owner", "admin is not writable"};
    case Reason::peer_not_proven:
      return {node + " has not confirmed that the guest is off",
              "check libvirt there, peer_uri and nodelist, or fence it"};
    case Reason::online_elsewhere: return {"the guest is running on " + node};
    case Reason::self_unknown: return {"cannot query the local hypervisor"};
    case Reason::no_definition:
      return {"cannot define the guest on this node",
              "no node has its definition: set domain to its XML file"};
    case Reason::export_failed: return {"cannot save the guest's definition"};
    case Reason::not_executing: return {"the guest failed to start"};
    case Reason::nothing_arrived: return {"no migrated guest arrived on this node"};
    case Reason::managed_save:
      return {node + " has a managed save image of the guest",
              "start it there manually, or run virsh managedsave-remove"};
    case Reason::definition_outdated: return {"the definition here is outdated", "see xvm status"};
    case Reason::change_unconfirmed: return {"a disk change was interrupted", "see xvm status"};
    case Reason::tpm_unavailable: return {"its TPM or UEFI state is in doubt", "see xvm status"};
    case Reason::disk_in_doubt: return {"another image may be newer", "see xvm status"};
    case Reason::disk_locked: return {"a disk is still locked"};
    case Reason::storage_unavailable: return {"storage is unavailable"};
    case Reason::mirror_in_use: return {"the DRBD mirror is still in use"};
    case Reason::mirror_behind: return {"the local DRBD replica may be outdated"};
    case Reason::still_active: return {"cannot stop the guest"};
    case Reason::stop_refused:
      return {"no monitor has found the guest failed, so it is not stopped"};
    case Reason::job_busy: return {"a job for this guest is still running"};
    case Reason::unsettled: return {"the outcome of a migration is still unknown"};
    case Reason::migration_failed: return {"the migration to " + node + " failed"};
    case Reason::nowhere_else: return {"no other node could boot the guest"};
    case Reason::nowhere: return {"the guest stopped or crashed, on the source or on arrival"};
    case Reason::overlap:
      return {"the guest is running both here and on " + node,
              "choose the instance to keep and destroy the other"};
    default: return {};
  }
}

}  // namespace

int exit_code(const Finish& finish, bool first_look) {
  return first_look ? ocf_probe_exit_code(finish.result, finish.reason, finish.plugin)
                    : ocf_monitor_exit_code(finish.result, finish.reason, finish.plugin);
}

std::string exit_reason(const Finish& finish, const std::vector<std::string>& nodes,
                        std::string_view because) {
  const std::string node =
      index(finish.node) < nodes.size() ? nodes[index(finish.node)] : "another node";
  const Sentence sentence = about(finish.reason, node);
  if (sentence.what.empty()) return report_status(finish, because).message;
  // What is said of a veto is too long for Pacemaker, and cut it would advise wrongly.
  const std::string_view why =
      because.empty() || definitions::is_veto(finish.reason) ? sentence.advice : because;
  const std::string reason =
      why.empty() ? sentence.what : fmt::format("{}: {}", sentence.what, why);
  // The usual cause in a new cluster is a node that only votes. The hint must not push it out.
  constexpr std::string_view hint = " (see xvm check)";
  const bool is_hinted = finish.reason == Reason::peer_not_proven && !because.empty() &&
                         reason.size() + hint.size() <= longest_reason;
  return is_hinted ? reason + std::string(hint) : reason;
}

// The end of a foreign sentence says why, ours begin with what is so.
std::string fitted(std::string_view reason) {
  if (reason.size() <= longest_reason) return std::string(reason);
  const std::size_t colon = reason.find(": ");
  const std::size_t kept = colon == std::string_view::npos ? 0 : colon + 2;
  constexpr std::size_t least_room = 60;
  if (kept == 0 || kept + least_room > longest_reason) {
    return text::shortened(reason, longest_reason);
  }
  return fmt::format("{}{}", reason.substr(0, kept),
                     text::shortened(reason.substr(kept), longest_reason - kept));
}

namespace {

std::optional<std::int64_t> number(std::string_view text) {
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size() || value < 0) return std::nullopt;
  return value;
}

void take_meta(AgentCall& call, std::string_view name, std::string_view value) {
  if (name == "on_node") call.node = value;
  if (name == "migrate_source") call.migrate_source = value;
  if (name == "migrate_target") call.migrate_target = value;
  if (name == "on_fail") call.on_fail = value;
  if (name == "timeout") call.timeout_ms = number(value);
  if (name == "interval") call.interval_ms = number(value).value_or(0);
}

}  // namespace

AgentCall read_call(std::string_view action, const std::vector<std::string>& environment) {
  constexpr std::string_view parameter = "OCF_RESKEY_";
  constexpr std::string_view meta = "OCF_RESKEY_CRM_meta_";
  AgentCall call;
  call.action = action;
  for (const std::string& entry : environment) {
    const std::string_view whole = entry;
    const auto at = whole.find('=');
    if (at == std::string_view::npos) continue;
    const std::string_view name = whole.substr(0, at);
    const std::string_view value = whole.substr(at + 1);
    if (name.starts_with(meta)) {
      take_meta(call, name.substr(meta.size()), value);
    } else if (name.starts_with(parameter)) {
      call.values.emplace(name.substr(parameter.size()), value);
    }
    if (name == "OCF_RESOURCE_INSTANCE") call.resource = value;
    if (name == "XVM_JOB") call.by_job = true;
    if (name == "OCF_CHECK_LEVEL") call.check_level = static_cast<int>(number(value).value_or(10));
    if (name == "OCF_EXIT_REASON_PREFIX" && !value.empty()) call.reason_prefix = value;
  }
  const auto trace = call.values.find("trace_ra");
  call.wants_trace = trace != call.values.end() && trace->second == "1";
  call.by_cluster = call.values.contains("crm_feature_set");
  return call;
}

}  // namespace xvm::agent::pacemaker
