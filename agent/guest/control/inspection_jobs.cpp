#include "agent/guest/control/inspection_jobs.hpp"

#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/definitions/domain_file.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/guest/store/definition_files.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/hypervisor/libvirt_observe.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/pacemaker/dependencies.hpp"
#include "agent/system/config/node_names.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/process/plugin_run.hpp"
#include "model/ports/inspection.hpp"
#include "model/records/claim_record.hpp"
#include "model/records/record_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <optional>

namespace xvm::agent {

namespace {

constexpr std::string_view lacks_prefix = "lacks.";
constexpr std::int64_t patience_ms = 3'000;

// Nothing: nobody can tell at the moment, and what was found before still counts.
std::optional<std::vector<std::string>> look(const AdminFolder& admin, const std::string& uri,
                                             const std::string& uuid, const std::string& unsaved) {
  const StoredDefinition exported = admin.read_export(DefinitionKind::persistent_xml);
  if (!check_export(exported, uuid)) return lacks_here(uri, {unsaved});
  const StoredDefinition live = admin.read_export(DefinitionKind::live_xml);
  return lacks_here(uri, {exported.text, check_export(live, uuid) ? live.text : std::string()});
}

bool awaits_storage(const std::string& resource, const std::string& node) {
  const CrmClient crm = CrmClient{}.within(patience_ms);
  const std::optional<CrmStatus> status = crm.is_installed() ? crm.status() : std::nullopt;
  pugi::xml_document cib;
  if (!status || !cib.load_string(crm.cib().query("configuration").output.c_str())) return false;
  return std::ranges::any_of(status->nodes, [&](const CrmNode& n) {
    return same_node(n.name, node) &&
           read_dependencies(cib.document_element()).awaits_clone(resource, n.name, *status);
  });
}

std::optional<KeptLacks> read(const Folder& folder, const std::string& name) {
  const FileContent content = folder.read(name);
  if (!content.status) return std::nullopt;
  const auto kept = records::parse_record<KeptLacks>(content.text);
  return kept ? std::optional(*kept) : std::nullopt;
}

// A node that never lacked anything leaves no file.
void keep(const std::string& path, const KeptLacks& now) {
  const OpenedFolder opened = open_folder(path);
  if (!opened.status) return;
  const std::string name = fmt::format("{}{}", lacks_prefix, now.node);
  const auto before = read(opened.folder, name);
  if (now.lacks == (before ? before->lacks : std::vector<std::string>())) return;
  if (const auto text = records::print_record(now)) (void)opened.folder.replace(name, *text);
}

}  // namespace

std::vector<std::string> keep_lacks(const Prepared& p, const CallTime& time) {
  const Resource& r = *p.resource;
  // Xen's own toolstack is asked by nobody but the migration itself.
  if (r.nodes.size() < 2 || is_toolstack(r.uri)) return {};
  const auto look_and_keep = [admin = AdminFolder(r.config.admin, r.name), uri = r.uri,
                              uuid = r.key.uuid, resource = r.name, node = r.node_name(r.self),
                              found = p.definition, domain = r.config.domain] {
    // Before its first start a guest is defined by its file.
    const bool reads_file = found.empty() && domain.naming == DomainNaming::file;
    const std::string unsaved = reads_file ? read_domain_file(domain.text, admin).text : found;
    auto lacks = look(admin, uri, uuid, unsaved);
    // What Pacemaker has yet to mount is not missing, and it may have done so since the first look.
    if (lacks && !lacks->empty())
      lacks = awaits_storage(resource, node) ? std::nullopt : look(admin, uri, uuid, unsaved);
    if (!lacks) return std::vector<std::string>();
    keep(admin.path(),
         {.resource = resource, .node = node, .lacks = *lacks, .looked = wall_time_text()});
    return *lacks;
  };
  try {
    return bounded(time.bound_ms(patience_ms), look_and_keep).value_or(std::vector<std::string>());
  } catch (const std::exception&) {
    return {};
  }
}

std::map<std::string, std::vector<std::string>> read_lacks(const std::string& folder) {
  std::map<std::string, std::vector<std::string>> found;
  const OpenedFolder opened = open_folder(folder);
  if (!opened.status) return found;
  for (const std::string& name : opened.folder.list().names) {
    if (!name.starts_with(lacks_prefix)) continue;
    auto kept = read(opened.folder, name);
    if (kept && !kept->lacks.empty()) found[kept->node] = std::move(kept->lacks);
  }
  return found;
}

namespace {

// The export of a former guest is none. `found`: what is stored of this one elsewhere.
Export read_export(const AdminFolder& admin, const std::string& uuid, const std::string& found) {
  const StoredDefinition stored = admin.read_export(DefinitionKind::persistent_xml);
  if (stored.intact && (uuid.empty() || check_export(stored, uuid)))
    return {CallOutcome::ok, stored.text, ""};
  if (!found.empty()) return {CallOutcome::ok, found, ""};
  const bool none = stored.intact || stored.status.fault == FileFault::missing;
  return {none ? CallOutcome::refused : CallOutcome::unknown, "", stored.status.text};
}

// Only a record of a newer version matters: its number is at least one above ours.
std::optional<RecordFormats> read_formats(const AdminFolder& admin,
                                          const records::NodeNames& names) {
  constexpr std::uint32_t known = 1;
  const NewestClaimFile newest = admin.read_newest_claim();
  if (!newest.status) return std::nullopt;
  if (newest.epoch == 0) return RecordFormats{known, known};
  const auto record = records::parse_claim(newest.text, newest.epoch, names);
  const bool newer = !record && record.error().fault == Fault::newer_format;
  return RecordFormats{newer ? known + 1 : known, known};
}

}  // namespace

InspectionInput inspection_input(const Prepared& p, const Hypervisors::Make& make) {
  const Config& config = p.resource->config;
  const auto admin = std::make_shared<AdminFolder>(config.admin, p.resource->name);
  const std::string uri = p.resource->uri;
  InspectionInput in;
  in.resource = p.resource->name;
  in.uri = uri;
  in.domain = config.domain;
  in.is_identified = !p.resource->key.uuid.empty();
  in.failover = std::string(to_text(config.failover));
  in.plugin_probe = config.plugin_probe;
  in.admin = config.admin;
  in.copies_firmware = p.resource->copies_firmware();
  in.node_count = p.resource->nodes.size();
  // Any answer will do: a domain of that name need not exist for the hypervisor to be there.
  in.ask_host = [make, uri]() -> Called {
    const Resolved answer = make(uri, false)->resolve("ha-xvm-validate");
    return {answer.outcome, answer.detail};
  };
  in.ask_domain = [make, uri, key = p.resource->key]() -> PolicyAnswer {
    if (key.uuid.empty()) {
      PolicyAnswer none;
      // Of two guests with that name nobody can say that they are not there.
      none.outcome = key.name.empty() ? CallOutcome::refused : CallOutcome::unknown;
      none.detail = "more than one guest is called " + key.name;
      return none;
    }
    return make(uri, false)->inspect_policy(key);
  };
  if (!config.peer_uri.empty() && config.peer_uri != no_peer_uri && !p.resource->key.uuid.empty()) {
    for (const std::string& node : p.resource->nodes) {
      if (node == p.resource->node_name(p.resource->self)) continue;
      in.peers.push_back(
          {node, [make, peer = uri_for_node(config.peer_uri, node), key = p.resource->key] {
             return make(peer, true)->inspect_policy(key);
           }});
    }
  }
  in.read_export = [admin, uuid = p.resource->key.uuid, found = p.definition] {
    return read_export(*admin, uuid, found);
  };
  in.read_file = [admin, path = config.domain.text] { return read_domain_file(path, *admin); };
  in.read_formats = [admin, names = *p.names] { return read_formats(*admin, names); };
  return in;
}

namespace {

// Its end takes time, too: SIGTERM, SIGKILL, and a moment to tell the loop.
std::uint32_t longest_plugin_ms(const PluginOrder& order, const CallTime& time) {
  constexpr std::int64_t least_ms = 100;
  constexpr std::int64_t moment_ms = 200;
  const std::int64_t end_ms = std::int64_t{order.term_grace_ms} + order.kill_wait_ms + moment_ms;
  return static_cast<std::uint32_t>(std::max(least_ms, time.left_ms() - end_ms));
}

}  // namespace

std::function<Answer(Subject)> inspection_for(InspectionInput input,
                                              const std::shared_ptr<Log>& log) {
  return [in = std::move(input), log](Subject subject) -> Answer {
    const Inspection found = inspect(subject, in);
    for (const std::string& line : found.lines) log->warning(line);
    for (const std::string& remark : found.remarks) log->info(remark);
    const bool is_refused = !errors_of(found.inspected.findings).empty();
    return {found.inspected, is_refused ? found.lines.front() : std::string(), true};
  };
}

std::function<Answer(Subject)> admission_for(InspectionInput input) {
  return [in = std::move(input)](Subject subject) -> Answer {
    const Inspection found = inspect(subject, in);
    if (errors_of(found.inspected.findings).empty()) return {found.inspected};
    return {found.inspected, fmt::format("{}", fmt::join(found.lines, "; ")), true};
  };
}

std::function<Answer()> plugin_for(const Prepared& p, const Setting& setting,
                                   const std::shared_ptr<Log>& log, const CallTime& time) {
  PluginOrder order;
  order.command_line = p.resource->config.plugin_probe;
  order.timeout_ms = p.resource->config.plugin_timeout_s * 1000u;
  order.environment = plugin_environment({.domain = p.resource->key.name,
                                          .uuid = p.resource->key.uuid,
                                          .resource = p.resource->name,
                                          .group = p.resource->group,
                                          .node = p.resource->node_name(p.resource->self)});
  return [order, setting, log, time, state = p.state]() mutable -> Answer {
    order.timeout_ms = std::min(order.timeout_ms, longest_plugin_ms(order, time));
    PluginRun run = run_plugin(order);
    for (const std::string& line : run.output_lines) log->info("plugin: " + line);
    const PluginNote note = note_plugin(setting, run.returned);
    if (note.failures > setting.plugin_failures) {
      log->warning(
          fmt::format("the health check has failed; that is {} of {} failures in a row "
                      "that restart the guest",
                      note.failures, setting.plugin_retries + 1));
    }
    state->remember_plugin(note);
    return {run.returned, std::move(run.note)};
  };
}

}  // namespace xvm::agent
