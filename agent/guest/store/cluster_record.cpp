#include "agent/guest/store/cluster_record.hpp"

#include "agent/pacemaker/agent_members.hpp"
#include "agent/pacemaker/cibadmin.hpp"
#include "agent/system/files/ascii_json.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <atomic>
#include <charconv>
#include <memory>
#include <mutex>
#include <sstream>
#include <utility>

namespace xvm::agent {

namespace {

// Pacemaker's exit codes (crm_exit_t).
constexpr int no_such_object = 105;  // nothing has that path
constexpr int exists_already = 108;
constexpr int not_connected = 102;
constexpr int no_privilege = 4;

constexpr std::string_view record_prefix = "ha-xvm-";
constexpr std::string_view section = "/configuration/crm_config";
// No configuration is without it. An answer that has not even this is none.
constexpr std::string_view always_there = "/configuration/nodes";

// crmsh cannot parse a dot in the id of a property set, but version 0.1 stored its kinds with one.
std::string prefix_of(std::string_view kind) {
  return fmt::format("{}{}{}", record_prefix, kind, kind == "definition" ? '-' : '.');
}

// Names of elements are NCNames, as the ids of resources are; quotes would end the path early.
bool is_id(std::string_view name) {
  return !name.empty() && name.size() <= 200 &&
         std::all_of(name.begin(), name.end(), [](unsigned char c) {
           return c >= 0x80 || std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.';
         });
}

// For the reason in ascii_json.hpp, paths have no double quotes behind a name.
CommandRun ask(const std::string& program, std::vector<std::string> words) {
  return run_command({.program = program,
                      .words = std::move(words),
                      .timeout_ms = 10'000,
                      .kept_bytes = max_file_bytes});
}

std::string why(const CommandRun& run) {
  const std::string words = run.errors.substr(0, run.errors.find('\n'));
  return words.empty() ? run.note : words;
}

// What it was not asked for in the end, or what it refused, certainly did not happen.
FileFault fault_of(const CommandRun& run) {
  if (run.end == CommandEnd::not_started) return FileFault::missing;
  if (run.end != CommandEnd::exited) return FileFault::silent;
  if (run.number == no_privilege) return FileFault::denied;
  return run.number == not_connected ? FileFault::stale : FileFault::silent;
}

FileStatus failed(const CommandRun& run) {
  return {fault_of(run), fmt::format("cannot query the CIB: {}", why(run))};
}

constexpr const char* without_quorum =
    "this node is not in a partition with quorum, so its records cannot be trusted";

struct Sets {
  FileStatus status;
  pugi::xml_document document;
};

Sets query_result(const CommandRun& run) {
  Sets sets;
  if (run.end == CommandEnd::exited && run.number == no_such_object) {
    sets.status = {FileFault::stale, without_quorum};
  } else if (!run.succeeded()) {
    sets.status = failed(run);
  } else if (!sets.document.load_string(run.output.c_str())) {
    sets.status = {FileFault::io, "cannot parse the CIB"};
  }
  return sets;
}

// The sets that `condition` chooses.
Sets read_sets(const std::string& program, std::string_view condition) {
  return query_result(ask(program, {"--query", "--xpath",
                                    fmt::format("{0}{1}/cluster_property_set[{2}] | {0}{3}",
                                                quorate_cib, section, condition, always_there)}));
}

NumberedText text_of(const pugi::xml_node& set) {
  const std::string_view id = set.attribute("id").value();
  const pugi::xml_node pair = set.child("nvpair");
  const std::string_view number = pair.attribute("id").value();
  NumberedText found;
  // Configuration management drops the properties that it does not know, and leaves their sets.
  if (!pair) return found;
  const bool is_ours = number.size() > id.size() + 1 && number.starts_with(id);
  const char* const from = number.data() + std::min(number.size(), id.size() + 1);
  const char* const to = number.data() + number.size();
  const auto read = std::from_chars(from, to, found.number);
  if (!is_ours || read.ec != std::errc() || read.ptr != to) {
    found.status = {FileFault::io, fmt::format("{} is corrupt in the CIB", id)};
    return found;
  }
  if (found.number > 0) found.text = std::string(pair.attribute("value").value()) + "\n";
  return found;
}

std::atomic<std::uint64_t> caches_made;

struct Cached {
  const std::uint64_t serial = ++caches_made;
  std::once_flag taken;
  Sets sets;

  void take(const std::string& program) {
    std::call_once(taken, [&] {
      sets = read_sets(program, fmt::format(R"(starts-with(@id,"{}"))", record_prefix));
    });
  }
};

std::mutex cache_mutex;
std::shared_ptr<Cached> cache;  // none: each question is asked

NumberedText newest_in(const Sets& sets, const std::string& id) {
  if (!sets.status) return {sets.status, 0, ""};
  const pugi::xpath_node set =
      sets.document.select_node(fmt::format(R"(//cluster_property_set[@id="{}"])", id).c_str());
  return set ? text_of(set.node()) : NumberedText{};
}

}  // namespace

// The configuration keeps no line ends in values. Those of a record, and the blanks behind them,
// are between its parts only, where JSON needs none.
std::string in_one_line(std::string_view text) {
  std::string line;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    line += text.substr(at, end - at);
    at = std::min(text.find_first_not_of(" \n", end), text.size());
  }
  return in_ascii(line);
}

FileStatus check_record_name(const std::string& name) {
  if (is_id(name)) return {};
  return {FileFault::wrong_kind, fmt::format("'{:.60}' is not a valid record name", name)};
}

std::uint64_t RecordCache::serial() {
  const std::scoped_lock lock(cache_mutex);
  return cache ? cache->serial : 0;
}

RecordCache::RecordCache() {
  const std::scoped_lock lock(cache_mutex);
  cache = std::make_shared<Cached>();
}

void RecordCache::forget() {
  const std::scoped_lock lock(cache_mutex);
  cache.reset();
}

RecordCache::~RecordCache() { forget(); }

ClusterRecord::ClusterRecord(std::string_view kind, const std::string& name, std::string program)
    : id_(prefix_of(kind) + name),
      program_(std::move(program)),
      refusal_(check_record_name(name)) {}

std::string ClusterRecord::place() const { return fmt::format("{} in the CIB", id_); }

NumberedText ClusterRecord::newest() const {
  if (!refusal_) return {refusal_, 0, ""};
  std::shared_ptr<Cached> shared;
  {
    const std::scoped_lock lock(cache_mutex);
    shared = cache;
  }
  if (!shared) return newest_in(read_sets(program_, fmt::format("@id='{}'", id_)), id_);
  shared->take(program_);
  return newest_in(shared->sets, id_);
}

std::string ClusterRecord::element(std::uint32_t number, std::string_view text) const {
  pugi::xml_document document;
  pugi::xml_node pair = document.append_child("nvpair");
  pair.append_attribute("id") = fmt::format("{}.{}", id_, number).c_str();
  pair.append_attribute("name") = id_.c_str();
  pair.append_attribute("value") = in_one_line(text).c_str();
  std::ostringstream out;
  document.save(out, "", pugi::format_raw | pugi::format_no_declaration);
  return std::move(out).str();
}

// An empty place for the first one: only what replaces something can have a condition.
FileStatus ClusterRecord::make_place() const {
  const auto create = [&] {
    return ask(program_, {"--create", "--scope", "crm_config", "--xml-text",
                          fmt::format(R"(<cluster_property_set id="{}">{}</cluster_property_set>)",
                                      id_, element(0, ""))});
  };
  const auto was_there = [](const CommandRun& run) {
    return run.end == CommandEnd::exited && run.number == exists_already;
  };
  CommandRun run = create();
  if (was_there(run)) {
    // Only a set that was emptied: one that has a record is somebody's.
    (void)ask(program_, {"--delete", "--xpath",
                         fmt::format("{}{}/cluster_property_set[@id='{}' and not(nvpair)]",
                                     quorate_cib, section, id_)});
    run = create();
  }
  return run.succeeded() || was_there(run) ? FileStatus{} : failed(run);
}

Linking ClusterRecord::link(std::uint32_t number, std::string_view text) const {
  if (!refusal_) return {LinkEnd::failed, refusal_};
  if (number == 0) return {LinkEnd::failed, {FileFault::wrong_kind, "record numbers start at 1"}};
  RecordCache::forget();
  if (number == 1) {
    if (FileStatus made = make_place(); !made) return {LinkEnd::failed, std::move(made)};
  }
  const CommandRun run =
      ask(program_, {"--replace", "--xpath",
                     fmt::format("{}{}/cluster_property_set[@id='{}']/nvpair[@id='{}.{}']",
                                 quorate_cib, section, id_, id_, number - 1),
                     "--xml-text", element(number, text)});
  if (run.succeeded()) return {LinkEnd::linked, {}};
  if (surely_not_done(fault_of(run))) return {LinkEnd::failed, failed(run)};
  // Nothing had that number, or nobody knows what became of it: what is there now decides.
  const NumberedText now = newest();
  if (!now.status) {
    const bool refused = run.end == CommandEnd::exited && run.number == no_such_object;
    return {refused ? LinkEnd::failed : LinkEnd::unknown, now.status};
  }
  if (now.number == number && in_one_line(now.text) == in_one_line(text)) {
    return {LinkEnd::linked, {}};
  }
  const std::string newer = fmt::format("{} already has number {}", place(), now.number);
  if (now.number >= number) return {LinkEnd::taken, {FileFault::exists, newer}};
  if (run.end == CommandEnd::exited && run.number == no_such_object) {
    return {LinkEnd::failed,
            {FileFault::missing,
             fmt::format("{} ends at {}: {} does not follow", place(), now.number, number)}};
  }
  return {LinkEnd::unknown, failed(run)};
}

FileStatus ClusterRecord::remove() const {
  if (!refusal_) return refusal_;
  const CommandRun run = ask(
      program_, {"--delete", "--xpath",
                 fmt::format("{}{}/cluster_property_set[@id='{}']", quorate_cib, section, id_)});
  if (!run.succeeded()) return failed(run);
  // cibadmin also succeeds when nothing matches, as without quorum.
  return read_sets(program_, fmt::format("@id='{}'", id_)).status;
}

CibNames all_of_kind(std::string_view kind, const std::string& program) {
  const std::string start = prefix_of(kind);
  Sets sets = read_sets(program, fmt::format(R"(starts-with(@id,"{}"))", start));
  CibNames found{std::move(sets.status), {}};
  for (const pugi::xpath_node& set : sets.document.select_nodes("//cluster_property_set")) {
    const std::string_view id = set.node().attribute("id").value();
    if (!id.starts_with(start)) continue;
    const NumberedText newest = text_of(set.node());
    if (newest.status && newest.number > 0) found.names.emplace_back(id.substr(start.size()));
  }
  return found;
}

CibNames agent_members(const std::string& program) {
  Sets nodes = query_result(
      ask(program, {"--query", "--no-children", "--xpath",
                    fmt::format("{0}{1} | {0}{2}", quorate_cib, agent_members_path, section)}));
  CibNames found{std::move(nodes.status)};
  for (const pugi::xpath_node& name : nodes.document.select_nodes("//@uname"))
    found.names.emplace_back(name.attribute().value());
  return found;
}

}  // namespace xvm::agent
