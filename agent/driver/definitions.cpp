#include "agent/driver/production_jobs.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/store/atomic_file.hpp"
#include "model/records/record_text.hpp"
#include "model/records/resource_records.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <ctime>
#include <future>
#include <thread>
#include <tuple>

namespace xvm::agent {

// --- definitions ---------------------------------------------------------------------------------

namespace {

std::string export_metadata(const Tools& t, const std::string& xml, records::DefinitionView view) {
  const records::ExportRecord record{
      .uuid = t.resource->key.uuid,
      .name = t.resource->key.name,
      .view = is_xml(xml) ? view : records::DefinitionView::xl_config,
      .epoch = t.state->last_seen().epoch,
      .writer = t.resource->node_name(t.resource->self),
      .content = mark_of(xml),
      .written = wall_time_text()};
  const auto text = records::print_record(record);
  return text ? *text : std::string();
}

// Intact: read back, and the record beside it is for this very domain and this very text.
bool is_ours(const StoredDefinition& stored, const Tools& t) {
  return check_export(stored, t.resource->key.uuid).ok();
}

// What was dumped must be this domain's: exporting another one would lose ours.
std::string fault_of_dump(const Tools& t, const std::string& xml) {
  const DefinitionReading reading = read_any_definition(xml);
  if (!reading) return reading.error();
  if (reading->uuid == t.resource->key.uuid) return {};
  return fmt::format("the definition is of {}, not of {}", reading->uuid, t.resource->key.uuid);
}

// There is an intact export, and this node has it too, as far as it can: what ADMIN loses between
// this and the undefine is not lost with it.
bool keep_export(const Tools& t) {
  const LocalFolder& folder = t.state->folder();
  const StoredDefinition shared = t.admin->read_export(DefinitionKind::persistent_xml);
  if (!is_ours(shared, t)) return is_ours(folder.read_copy(DefinitionKind::persistent_xml), t);
  folder.write_copy(DefinitionKind::persistent_xml, shared.text, shared.metadata);
  return true;
}

// A stop undefines the guest here if its definition is safe. On this node alone it is not: when the
// node dies, nobody could start the guest.
Answer send_to(const std::vector<CopyKeeper>& others, const Tools& t, NodeId node,
               const StoredDefinition& exported) {
  const DefinitionCopy copy{
      .resource = t.resource->name, .definition = exported.text, .metadata = exported.metadata};
  const SentCopies sent = send_copies(t.state->folder(), others, copy);
  // For when another node runs the guest, and asks whether this one could.
  const std::string self = t.resource->node_name(t.resource->self);
  (void)send_copies(t.state->folder(), {{self, t.make_hypervisor(t.resource->uri, false)}}, copy);
  const bool is_alone = t.resource->nodes.size() < 2;
  if (is_alone || sent.kept_by > 0) return {Exported{node, ExportOutcome::intact}, sent.trouble};
  const bool stays_defined = t.method == Method::stop;
  return {Exported{node, stays_defined ? ExportOutcome::failed : ExportOutcome::local_only},
          sent.trouble.empty() ? "no other node is there to keep a copy" : sent.trouble};
}

}  // namespace

std::string wall_time_text(std::time_t moment) {
  std::tm parts{};
  ::gmtime_r(&moment, &parts);
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%SZ", &parts)};
}

Answer export_definition(Hypervisor* hypervisor, const Tools& t, NodeId node,
                         const std::vector<CopyKeeper>& others) {
  const Event failed = Exported{node, ExportOutcome::failed};
  if (hypervisor == nullptr) return {failed, "no PEER_URI"};
  const Dumped dump = hypervisor->dump_definition(t.resource->key);
  if (dump.outcome != CallOutcome::ok) return {failed, dump.detail};
  if (std::string fault = fault_of_dump(t, dump.definition); !fault.empty()) {
    return {failed, std::move(fault)};
  }
  using records::DefinitionView;
  const std::string metadata = export_metadata(t, dump.definition, DefinitionView::user_xml);
  const StoredDefinition shared =
      t.admin->write_export(DefinitionKind::persistent_xml, dump.definition, metadata);
  if (!dump.live.empty()) {
    t.admin->write_export(DefinitionKind::live_xml, dump.live,
                          export_metadata(t, dump.live, DefinitionView::live_xml));
  }
  const StoredDefinition copy =
      t.state->folder().write_copy(DefinitionKind::persistent_xml, dump.definition, metadata);
  if (is_ours(shared, t) && t.sends_copies) return send_to(others, t, node, shared);
  if (is_ours(shared, t)) return {Exported{node, ExportOutcome::intact}};
  if (is_ours(copy, t)) return {Exported{node, ExportOutcome::local_only}, shared.status.text};
  return {failed, shared.status.text + "; " + copy.status.text};
}

Answer quarantine_definition(Hypervisor* hypervisor, const Tools& t, NodeId node) {
  const Event failed = Quarantined{node, ExportOutcome::failed};
  if (hypervisor == nullptr) return {failed, "no PEER_URI"};
  const Dumped dump = hypervisor->dump_definition(t.resource->key);
  if (dump.outcome != CallOutcome::ok) return {failed, dump.detail};
  // R8: a stale definition goes only if an intact export exists, so that the domain is never lost.
  if (!keep_export(t)) {
    return {failed, "no intact export of this domain: its definition is left alone"};
  }
  const std::string name = t.resource->node_name(node);
  const records::QuarantineRecord record{.uuid = t.resource->key.uuid,
                                         .name = t.resource->key.name,
                                         .resource = t.resource->name,
                                         .node = name,
                                         .epoch = t.state->last_seen().epoch,
                                         .reason = "defined on a node that does not hold it",
                                         .content = mark_of(dump.definition),
                                         .written = wall_time_text()};
  const auto text = records::print_record(record);
  if (!text) return {failed, text.error().text};
  FileStatus shared = t.admin->write_quarantine(name, dump.definition, *text);
  if (shared) return {Quarantined{node, ExportOutcome::intact}};
  FileStatus local = t.state->folder().write_quarantine(name, dump.definition, *text);
  if (local) return {Quarantined{node, ExportOutcome::local_only}, shared.text};
  return {failed, shared.text + "; " + local.text};
}

TextFile read_domain_file(const std::string& path, const AdminFolder& admin) {
  TextFile file = read_text_file(path);
  if (!file.missing) return file;
  FileContent copy = admin.read_file_copy(path);
  return copy.status ? TextFile{std::move(copy.text), std::nullopt, false} : file;
}

void lend_definition(const std::string& path, const AdminFolder& admin) {
  const TextFile file = read_text_file(path);
  const bool is_needed =
      admin.read_export(DefinitionKind::persistent_xml).status.fault == FileFault::missing;
  if (file.error || !is_needed || admin.read_file_copy(path).text == file.text) return;
  (void)admin.write_file_copy(path, file.text);
}

bool was_edited(const std::string& path, const AdminFolder& admin) {
  const TextFile file = read_text_file(path);
  const FileContent copy = admin.read_file_copy(path);
  return !file.error && copy.status && copy.text != file.text &&
         admin.read_export(DefinitionKind::persistent_xml).intact;
}

void take_as_applied(const std::string& path, const AdminFolder& admin) {
  const TextFile file = read_text_file(path);
  if (!file.error) (void)admin.write_file_copy(path, file.text);
}

std::string best_definition(const Tools& t, std::string* why) {
  const auto note = [why](const std::string& where, const std::string& text) {
    if (why != nullptr) *why += fmt::format("{}{}: {}", why->empty() ? "" : "; ", where, text);
  };
  const std::string& uuid = t.resource->key.uuid;
  const StoredDefinition shared = t.admin->read_export(DefinitionKind::persistent_xml);
  const auto exported = check_export(shared, uuid);
  if (exported) return shared.text;
  note("its export", exported.error().text);
  const StoredDefinition copy = t.state->folder().read_copy(DefinitionKind::persistent_xml);
  const auto kept = check_export(copy, uuid);
  if (kept) return copy.text;
  note("the copy of this node", kept.error().text);
  const std::string& path = t.resource->config.domain.text;
  if (t.resource->config.domain.naming != DomainNaming::file) return {};
  const TextFile file = read_domain_file(path, *t.admin);
  std::string text = with_uuid(file.text, uuid);
  const std::string fault = file.error ? to_line(*file.error) : fault_of_dump(t, text);
  if (fault.empty()) return text;
  note(path, fault);
  return {};
}

// --- definition copies ---------------------------------------------------------------------------

namespace {

// Metadata in one line, then the definition as it is.
std::string packed(const DefinitionCopy& copy) {
  std::string text(copy.metadata);
  std::replace(text.begin(), text.end(), '\n', ' ');
  return fmt::format("{}\n{}", text, copy.definition);
}

struct Unpacked {
  std::string metadata;
  std::string definition;
};

Unpacked unpacked(const std::string& text) {
  const std::size_t end = std::min(text.find('\n'), text.size());
  return {text.substr(0, end) + "\n", text.substr(std::min(end + 1, text.size()))};
}

// The same for each resource on every node.
std::string uuid_for(const std::string& resource) {
  return made_uuid("definition of resource " + resource);
}

std::string sent_to(const std::string& node) { return "sent." + node; }

// A node may have lost its disk since, so it is told again every hour.
bool has_it(const Folder& own, const std::string& node, const std::string& mark) {
  constexpr std::time_t believed_s = 3'600;
  struct stat st {};
  const std::string path = own.path() + "/" + sent_to(node);
  return own.read(sent_to(node)).text == mark && ::stat(path.c_str(), &st) == 0 &&
         std::time(nullptr) - st.st_mtime < believed_s;
}

// A copy belongs to a claim; within one, only its owner writes.
bool is_newer(const records::ExportRecord& one, const records::ExportRecord& other) {
  return std::tie(one.epoch, one.written) > std::tie(other.epoch, other.written);
}

}  // namespace

SentCopies send_copies(const LocalFolder& folder, const std::vector<CopyKeeper>& others,
                       const DefinitionCopy& copy, std::chrono::milliseconds patience) {
  const OpenedFolder own = open_folder(folder.path());
  const std::string mark = content_hash(copy.definition);
  const std::string text = packed(copy);
  const auto until = std::chrono::steady_clock::now() + patience;
  SentCopies sent;
  std::vector<std::pair<std::string, std::future<Called>>> calls;
  for (const CopyKeeper& other : others) {
    if (own.status.ok() && has_it(own.folder, other.node, mark)) {
      ++sent.kept_by;
      continue;
    }
    // A node that hangs keeps its thread, not us.
    std::packaged_task<Called()> call([there = other.hypervisor, text,
                                       uuid = uuid_for(copy.resource),
                                       about = "ha-xvm: definition of " + copy.resource] {
      return there ? there->keep_text(uuid, about, text)
                   : Called{CallOutcome::refused, "no PEER_URI"};
    });
    calls.emplace_back(other.node, call.get_future());
    std::thread(std::move(call)).detach();
  }
  for (auto& [node, call] : calls) {
    const bool answered = call.wait_until(until) == std::future_status::ready;
    const Called end = answered ? call.get() : Called{CallOutcome::unknown, "no answer"};
    if (end.outcome == CallOutcome::ok) {
      ++sent.kept_by;
      if (own.status) (void)own.folder.replace(sent_to(node), mark);
    } else {
      sent.trouble += fmt::format("{}{} does not have the definition: {}",
                                  sent.trouble.empty() ? "" : "; ", node, end.detail);
    }
  }
  return sent;
}

bool nobody_lacks(const LocalFolder& folder, const std::vector<CopyKeeper>& others,
                  std::string_view definition) {
  const OpenedFolder own = open_folder(folder.path());
  const std::string mark = content_hash(definition);
  return own.status.ok() && std::all_of(others.begin(), others.end(), [&](const CopyKeeper& o) {
           return has_it(own.folder, o.node, mark);
         });
}

std::string take_copy(Hypervisor& own, const LocalFolder& folder, const std::string& resource) {
  const KeptText kept = own.kept_text(uuid_for(resource));
  if (kept.outcome == CallOutcome::refused) return {};  // nobody sent one
  if (kept.outcome != CallOutcome::ok) return "the definition that was sent here: " + kept.detail;
  const Unpacked copy = unpacked(kept.text);
  const auto record = records::parse_record<records::ExportRecord>(copy.metadata);
  if (!record) return "the definition that was sent here: " + record.error().text;
  const StoredDefinition before = folder.read_copy(DefinitionKind::persistent_xml);
  const auto known = before.intact ? records::parse_record<records::ExportRecord>(before.metadata)
                                   : Checked<records::ExportRecord>(Problem{});
  if (known && !is_newer(*record, *known)) return {};
  const FileStatus made = folder.create();
  if (!made) return made.text;
  return folder.write_copy(DefinitionKind::persistent_xml, copy.definition, copy.metadata)
      .status.text;
}

std::string fault_of_copy(Hypervisor& there, const std::string& resource,
                          std::string_view definition) {
  const KeptText kept = there.kept_text(uuid_for(resource));
  if (kept.outcome == CallOutcome::refused) return "it has none";
  if (kept.outcome != CallOutcome::ok) return kept.detail;
  return unpacked(kept.text).definition == definition ? "" : "it has an older one";
}

}  // namespace xvm::agent
