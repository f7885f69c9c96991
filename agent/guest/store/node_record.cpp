#include "agent/guest/store/node_record.hpp"

#include "agent/guest/store/local_folder.hpp"
#include "agent/guest/store/node_version.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <filesystem>
#include <map>
#include <mutex>
#include <thread>

namespace xvm::agent {
namespace {

using records::NodeCopy;

constexpr std::string_view records_directory = "/.records";  // no resource can be called so
constexpr const char* migrated_file = ".migrated";

// Pacemaker 3 prints a backslash before each quote, and 2.1.5 does not. The checksum tells which.
std::string without_escapes(std::string_view value) {
  std::string text;
  for (std::size_t i = 0; i < value.size(); ++i) {
    if (!value.substr(i).starts_with("\\\"")) text += value[i];
  }
  return text;
}

std::vector<NodeCopy> copies_in(const NodeValues& values) {
  std::vector<NodeCopy> copies;
  for (const NodeValue& one : values.all) {
    auto copy = parse_copy(one.value);
    if (!copy) copy = parse_copy(without_escapes(one.value));
    if (copy) copies.push_back(std::move(*copy));
  }
  return copies;
}

// The copies, once `own` is among them (or, without `is_wanted`, is not). Nothing: not in time.
std::optional<std::vector<NodeCopy>> await_copy(const PrivateAttribute& attribute,
                                                const NodeCopy& own, bool is_wanted) {
  using namespace std::chrono_literals;
  const auto until = std::chrono::steady_clock::now() + 8s;
  for (auto pause = 2ms;; pause = std::min(pause * 2, 250ms)) {
    const NodeValues values = attribute.read();
    std::vector<NodeCopy> copies = copies_in(values);
    const bool is_there =
        std::ranges::any_of(copies, [&](const auto& c) { return c.is_same(own); });
    if (values.status && is_there == is_wanted) return copies;
    if (std::chrono::steady_clock::now() >= until) return std::nullopt;
    std::this_thread::sleep_for(pause);
  }
}

// Writers on one node share one value. A disk that takes no lock must not keep a guest down.
NodeLock lock_record(const std::string& directory, const std::string& file) {
  (void)make_folder(directory.substr(0, directory.rfind('/')));
  (void)make_folder(directory);
  return NodeLock::take(fmt::format("{}/.{}.lock", directory, file), 10'000);
}

Linking number_is_taken(const std::string& place, std::uint32_t number) {
  return {LinkEnd::taken,
          {FileFault::exists, fmt::format("{} already has number {}", place, number)}};
}

// Those that publish `copy`, and without the flag m.
std::vector<std::string> nodes_with(const NodeCopy& copy, const NodeValues& values) {
  const std::string line = print_copy(copy);
  std::vector<std::string> nodes;
  for (const NodeValue& one : values.all) {
    if (one.value == line || without_escapes(one.value) == line) nodes.push_back(one.node);
  }
  return nodes;
}

// The online nodes that can run guests, if none of them has 0.1.0.
CibNames upgraded_members(const RecordPrograms& programs) {
  CibNames members = agent_members(programs.configuration);
  if (!members.status) return members;
  // This node's service may not run. Its version has to pass through the cluster first.
  (void)publish_own_version(programs.attributes);
  for (int tries = 1;; ++tries) {
    const NodeValues versions = published_versions(programs.attributes);
    if (!versions.status) return {versions.status};
    std::vector<std::string> old = members.names;
    for (const NodeValue& version : versions.all) std::erase(old, version.node);
    if (old.empty()) return members;
    if (tries == 3) {
      // Pacemaker's status cuts out the middle of a long reason.
      return {{FileFault::denied,
               fmt::format("{} has ha-xvm 0.1.0, so claims cannot be migrated from the CIB: "
                           "upgrade it there, and start the service ha-xvm",
                           fmt::join(old, ", "))}};
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

}  // namespace

std::string print_copy(const NodeCopy& copy) {
  const std::string sum = content_hash(fmt::format("{}:{}", copy.number, copy.text));
  return fmt::format("{}:{:.8}:-:{}", copy.number, sum, copy.text);
}

std::optional<NodeCopy> parse_copy(std::string_view line) {
  constexpr std::size_t between = std::string_view(":12345678:-:").size();
  NodeCopy copy;
  const auto number = std::from_chars(line.data(), line.data() + line.size(), copy.number);
  const std::size_t text_at = static_cast<std::size_t>(number.ptr - line.data()) + between;
  if (text_at > line.size()) return std::nullopt;
  copy.text = line.substr(text_at);
  std::string expected = print_copy(copy);
  if (line[text_at - 2] == 'm') expected[expected.size() - copy.text.size() - 2] = 'm';
  return expected == line ? std::optional(copy) : std::nullopt;
}

struct NodeRecord::Reading {
  NodeValues values;
  records::ChosenCopy chosen{};
  bool is_in_cib = false;  // and not migrated yet
  FileStatus cib{};        // not ok: it may be, and cannot be read there
};

NodeRecord::NodeRecord(std::string_view kind, const std::string& name,
                       const std::string& state_folder, const RecordPrograms& programs)
    : programs_(programs),
      attribute_(fmt::format("ha-xvm-{}.{}", kind, name), programs.attributes),
      in_configuration_(kind, name, programs.configuration),
      directory_(state_folder + std::string(records_directory)),
      file_(fmt::format("{}.{}", kind, name)),
      refusal_(check_record_name(name)) {}

std::string NodeRecord::place() const { return "node attribute " + attribute_.name(); }

std::string NodeRecord::read_file() const {
  const OpenedFolder opened = open_folder(directory_);
  return opened.status ? opened.folder.read(file_).text : std::string();
}

// A failure costs only the recall after a cold start, which then asks every member.
void NodeRecord::write_file(const NodeCopy& copy) const {
  const OpenedFolder opened = open_folder(directory_);
  if (!opened.status || read_file() == print_copy(copy)) return;
  if (copy.number == 0 || !opened.folder.replace(file_, print_copy(copy))) {
    (void)opened.folder.remove(file_);
  }
}

NodeRecord::Reading NodeRecord::read() const {
  Reading r{refusal_ ? attribute_.read() : NodeValues{refusal_}};
  if (!r.values.status) return r;
  const std::optional<NodeCopy> published = records::newest_copy(copies_in(r.values));
  const std::string stored = published ? std::string() : read_file();
  r.chosen = records::choose_copy(published, parse_copy(stored));
  // Once the copy was written without the flag m, the CIB counts no more: tools restore old ones.
  if (stored == print_copy(r.chosen.copy) || !nodes_with(r.chosen.copy, r.values).empty()) return r;
  std::error_code missing;
  if (r.chosen.copy.number == 0 &&
      std::filesystem::exists(directory_ + "/" + migrated_file, missing))
    return r;
  const NumberedText set = in_configuration_.newest();
  r.cib = set.status;
  r.is_in_cib = set.status && set.number > 0;
  if (r.is_in_cib && set.number >= r.chosen.copy.number) {
    r.chosen = {{set.number, in_one_line(set.text)}, false};
  } else if (!set.status && r.chosen.copy.number > 0) {
    r.chosen.is_recalled = true;
  }
  return r;
}

// Publishing the copy is the one step that migrates. Before it, every node reads the CIB; after it,
// the same record on the nodes.
FileStatus NodeRecord::migrate(Reading& reading) const {
  if (!reading.values.status) return reading.values.status;
  // Without any copy a start has asked every member, so a first claim does not wait for the CIB.
  if (!reading.is_in_cib) return reading.chosen.copy.number == 0 ? FileStatus{} : reading.cib;
  const CibNames members = upgraded_members(programs_);
  if (!members.status) return members.status;
  const NodeCopy copy = reading.chosen.copy;
  if (!reading.chosen.is_recalled) {
    if (Linking kept = publish(copy, reading); kept.end != LinkEnd::linked) return kept.status;
  }
  write_file(copy);
  reading.values = attribute_.read();
  return reading.values.status;
}

NumberedText NodeRecord::newest() const {
  struct Known {
    std::mutex mutex;
    std::map<std::string, std::pair<std::uint64_t, NumberedText>> texts;
  };
  // Never destroyed: a worker may still be here when its process ends.
  static Known& known = *new Known;
  const std::string key = directory_ + "/" + file_;
  const std::uint64_t cache = RecordCache::serial();
  if (cache != 0) {
    const std::scoped_lock lock(known.mutex);
    if (known.texts[key].first == cache) return known.texts[key].second;
  }
  const Reading r = read();
  const NodeCopy& copy = r.chosen.copy;
  NumberedText text{r.values.status, copy.number, copy.number == 0 ? "" : copy.text + "\n",
                    r.chosen.is_recalled};
  if (cache != 0 && text.status) {
    const std::scoped_lock lock(known.mutex);
    known.texts[key] = {cache, text};
  }
  return text;
}

Linking NodeRecord::publish(const NodeCopy& copy, const Reading& before) const {
  if (FileStatus sent = attribute_.write(print_copy(copy)); !sent) {
    return {surely_not_done(sent.fault) ? LinkEnd::failed : LinkEnd::unknown, std::move(sent)};
  }
  const auto published = await_copy(attribute_, copy, true);
  if (!published) {
    return {LinkEnd::unknown, {FileFault::silent, "the cluster did not confirm " + place()}};
  }
  if (!records::has_rival(copy, *published)) return {LinkEnd::linked, {}};
  const auto former = records::newest_copy(copies_in(before.values));
  if (attribute_.write(former ? print_copy(*former) : "")) await_copy(attribute_, copy, false);
  return number_is_taken(place(), copy.number);
}

Linking NodeRecord::link(std::uint32_t number, std::string_view text,
                         const std::string& deputy) const {
  if (!refusal_) return {LinkEnd::failed, refusal_};
  if (number == 0) return {LinkEnd::failed, {FileFault::wrong_kind, "record numbers start at 1"}};
  RecordCache::forget();
  const NodeLock lock = lock_record(directory_, file_);
  if (lock.status().fault == FileFault::silent) return {LinkEnd::unknown, lock.status()};
  Reading before = read();
  if (FileStatus migrated = migrate(before); !migrated) return {LinkEnd::failed, migrated};
  const NodeCopy copy{number, in_one_line(text)};
  if (records::has_rival(copy, {before.chosen.copy})) {
    return number_is_taken(place(), before.chosen.copy.number);
  }
  Linking linking = publish(copy, before);
  if (linking.end != LinkEnd::linked) return linking;
  if (!deputy.empty()) (void)attribute_.write(print_copy(copy), deputy);
  write_file(copy);
  return linking;
}

FileStatus NodeRecord::keep(bool has_the_guest) const {
  if (!refusal_) return refusal_;
  if (!has_the_guest && attribute_.read().all.empty()) return {};
  const NodeLock lock = lock_record(directory_, file_);
  if (lock.status().fault == FileFault::silent) return lock.status();
  Reading r = read();
  if (FileStatus migrated = migrate(r); !migrated) return migrated;
  const NodeCopy& copy = r.chosen.copy;
  if (r.chosen.is_recalled && !has_the_guest) return {};
  // One of two rivals is about to give way.
  if (records::has_rival(copy, copies_in(r.values))) return {};
  write_file(copy);
  return copy.number == 0 ? FileStatus{} : attribute_.write(print_copy(copy));
}

FileStatus NodeRecord::move_out_of_cib() const {
  // Also of a series that is migrated: a node with 0.1.0 may have come online since.
  CibNames members = upgraded_members(programs_);
  if (!members.status) return members.status;
  const NodeLock lock = lock_record(directory_, file_);
  if (lock.status().fault == FileFault::silent) return lock.status();
  Reading r = read();
  if (FileStatus migrated = migrate(r); !migrated) return migrated;
  if (!r.cib) return r.cib;
  // A second node publishes it, so that it outlasts the first.
  const NodeCopy& copy = r.chosen.copy;
  const std::vector<std::string> keepers = nodes_with(copy, r.values);
  if (keepers.size() == 1 && !records::has_rival(copy, copies_in(r.values))) {
    std::erase(members.names, keepers.front());
    if (!members.names.empty()) (void)attribute_.write(print_copy(copy), members.names.front());
  }
  return in_configuration_.remove();
}

FileStatus NodeRecord::check_not_in_use_in_cib() const {
  return in_configuration_.newest().number == 0 ? FileStatus{} : upgraded_members(programs_).status;
}

FileStatus NodeRecord::remove() const {
  if (!refusal_) return refusal_;
  RecordCache::forget();
  const NodeLock lock = lock_record(directory_, file_);
  const Reading r = read();
  if (!r.values.status) return r.values.status;
  if (r.is_in_cib) {
    if (FileStatus removed = in_configuration_.remove(); !removed) return removed;
  }
  const NodeCopy none{0, random_nonce()};
  for (const NodeValue& one : r.values.all) {
    if (FileStatus sent = attribute_.write(print_copy({}), one.node); !sent) return sent;
  }
  if (FileStatus sent = attribute_.write(print_copy(none)); !sent) return sent;
  write_file(none);
  if (await_copy(attribute_, none, true)) return {};
  return {FileFault::silent, "the cluster did not confirm the removal of " + place()};
}

void NodeRecord::note_cib_has_no_records(const std::string& state_folder, bool is_so) {
  const std::string directory = state_folder + std::string(records_directory);
  (void)make_folder(state_folder);
  (void)make_folder(directory);
  const OpenedFolder opened = open_folder(directory);
  if (!opened.status) return;
  (void)(is_so ? opened.folder.replace(migrated_file, "") : opened.folder.remove(migrated_file));
}

std::vector<NamedText> NodeRecord::known_here(std::string_view kind,
                                              const std::string& state_folder) {
  std::vector<NamedText> all;
  const OpenedFolder opened = open_folder(state_folder + std::string(records_directory));
  if (!opened.status) return all;
  const std::string start = fmt::format("{}.", kind);
  for (const std::string& file : opened.folder.list().names) {
    if (!file.starts_with(start)) continue;
    const auto copy = parse_copy(opened.folder.read(file).text);
    if (copy) all.push_back({file.substr(start.size()), copy->text});
  }
  return all;
}

}  // namespace xvm::agent
