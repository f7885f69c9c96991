#include "agent/guest/control/last_decision.hpp"

#include "agent/guest/control/action_history.hpp"
#include "agent/guest/control/cluster.hpp"
#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/history/history_log.hpp"
#include "agent/guest/store/definition_files.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/hypervisor/xen/toolstack_hypervisor.hpp"
#include "agent/system/config/config.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/records/record_text.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <exception>
#include <fstream>
#include <sstream>
#include <tuple>

namespace xvm::agent {

namespace {

constexpr const char* tally_file = "decision.tally";
constexpr std::size_t most_kinds = 500;  // of ends; there are about a hundred

}  // namespace

Tally with(Tally tally, const Decision& ended, const std::optional<Move>& move) {
  const auto is_it = [&](const MethodCount& c) {
    return c.method == ended.method && c.result == ended.result && c.reason == ended.reason;
  };
  auto count = std::find_if(tally.methods.begin(), tally.methods.end(), is_it);
  if (count == tally.methods.end()) {
    if (tally.methods.size() >= most_kinds) return tally;
    tally.methods.push_back({ended.method, ended.result, ended.reason, 0, 0});
    count = std::prev(tally.methods.end());
  }
  ++count->times;
  count->took_ms += ended.took_ms;
  if (!move) return tally;
  MoveCount& moves = tally.moves;
  ++moves.times;
  moves.took_ms += move->took_ms;
  moves.pauses += move->paused_ms ? 1 : 0;
  moves.paused_ms += move->paused_ms.value_or(0);
  moves.last_took_ms = move->took_ms;
  moves.last_paused_ms = move->paused_ms;
  return tally;
}

Tally read_tally(const std::string& folder) {
  const OpenedFolder opened = open_folder(folder);
  if (!opened.status) return {};
  const FileContent content = opened.folder.read(tally_file);
  if (!content.status) return {};
  auto tally = records::parse_record<Tally>(content.text);
  return tally ? std::move(*tally) : Tally{};
}

// Not synced: a method that ends does not wait for the disk because of a number.
void add_to_tally(const std::string& folder, const Decision& ended,
                  const std::optional<Move>& move) {
  const auto text = records::print_record(with(read_tally(folder), ended, move));
  if (!text) return;
  const std::string path = fmt::format("{}/{}", folder, tally_file);
  const std::string temporary = fmt::format("{}.{}", path, ::getpid());
  std::ofstream file(temporary, std::ios::binary | std::ios::trunc);
  file << *text;
  file.close();
  if (!file || std::rename(temporary.c_str(), path.c_str()) != 0) {
    (void)std::remove(temporary.c_str());
  }
}

namespace {

constexpr std::string_view decision_prefix = "decision.";
constexpr std::string_view because_mark = "because: ";
constexpr std::int64_t admin_patience_ms = 1'000;

std::string decision_file(const Decision& d) {
  return fmt::format("{}{}.{}", decision_prefix, d.node, to_text(d.method));
}

std::optional<Decision> read_decision(const Folder& folder, const std::string& name) {
  const FileContent content = folder.read(name);
  if (!content.status) return std::nullopt;
  const auto decision = records::parse_record<Decision>(content.text);
  return decision ? std::optional(*decision) : std::nullopt;
}

// Where no service copies it to the other nodes, ADMIN has it for them.
void add_to_history(const Options& o, const Prepared& p, const Decision& d, const CallTime& time,
                    const std::optional<Move>& move) {
  const Config& config = p.resource->config;
  std::optional<HistoryRecord> record = record_of(d, move);
  // Such a guest is moved by a migration that fails.
  if (!record || (d.method == Method::hand_over && config.failover == FailoverType::normal)) return;
  // A first probe reports a guest that has crashed as off, too.
  if (o.first_look && record->type == EventType::powered_off) {
    record->type = EventType::failed;
    record->text = "it was not running";
  }
  const auto facts = read_any_definition(p.definition);
  record->guest = facts ? facts->name : p.resource->key.name;
  record->at_ms = unix_time_ms();
  record->since_ms = record->at_ms - d.took_ms;
  record->booted_ms = p.booted_ms;
  record->waited_ms = *p.waited_ms;
  if (record->subject.empty()) record->subject = o.migrate_target;
  const HistoryLog log = HistoryLog::of(p.state->folder().base());
  const bool has_service = cluster_of(o)->engine() == Engine::pacemaker &&
                           config.peer_uri != no_peer_uri && !is_toolstack(config.peer_uri);
  if (!log.append(*record) || has_service || is_in_cluster(config.admin)) return;
  (void)bounded(time.bound_ms(admin_patience_ms / 2), [log, admin = config.admin] {
    // Not below an empty mount point.
    if (::access((admin + "/.guests").c_str(), F_OK) == 0)
      log.copy_own_to(HistoryLog::in_admin(admin));
    return true;
  });
}

void write(const Options& o, const Prepared& p, Decision d, const CallTime& time,
           const std::optional<Move>& move) {
  d.resource = p.resource->name;
  d.node = p.resource->node_name(p.resource->self);
  d.method = o.method;
  d.ended = wall_time_text();
  const OpenedFolder own = open_folder(p.state->folder().path());
  if (!own.status) return;
  const std::string configuration = to_file_text(settings_to_keep(p));
  if (own.folder.read(kept_configuration).text != configuration) {
    (void)own.folder.replace(kept_configuration, configuration);
  }
  const std::string name = decision_file(d);
  if (o.method == Method::probe) {
    const auto before = read_decision(own.folder, name);
    if (before && says_the_same(*before, d)) {
      (void)::utimensat(AT_FDCWD, (own.folder.path() + "/" + name).c_str(), nullptr,
                        AT_SYMLINK_NOFOLLOW);
      return;
    }
  }
  add_to_history(o, p, d, time, move);
  add_to_tally(own.folder.path(), d, move);
  d.owed = p.state->read().debts;
  const auto text = records::print_record(d);
  if (!text) return;
  (void)own.folder.replace(name, *text);
  const std::int64_t patience_ms = time.bound_ms(admin_patience_ms);
  if (patience_ms <= 0) return;
  if (is_in_cluster(p.resource->config.admin)) {
    (void)bounded(patience_ms, [own = make_hypervisor(p.resource->uri, false),
                                folder = p.state->folder().path(), resource = p.resource->name] {
      share_decisions(*own, folder, resource);
      return true;
    });
    return;
  }
  const std::string shared = AdminFolder(p.resource->config.admin, p.resource->name).path();
  (void)bounded(patience_ms, [shared, name, text = *text] {
    const OpenedFolder admin = open_folder(shared);
    return admin.status.ok() && admin.folder.replace(name, text).ok();
  });
}

std::string time_of(const std::string& path) {
  struct stat st {};
  if (::stat(path.c_str(), &st) != 0) return {};
  return wall_time_text(st.st_mtime);
}

}  // namespace

Config settings_to_keep(const Prepared& p) {
  Config config = p.resource->config;
  config.rs = p.resource->name;
  config.rg = p.resource->group;
  config.nodelist = p.resource->nodes;
  config.uri = p.resource->uri;
  return config;
}

void tell_because(std::vector<std::string>& story, const std::string& because) {
  if (!because.empty()) story.push_back(fmt::format("{}{}", because_mark, because));
}

std::string because_of(const Decision& d) {
  const bool is_told = !d.story.empty() && d.story.back().starts_with(because_mark);
  return is_told ? d.story.back().substr(because_mark.size()) : d.refusal;
}

bool was_cancelled(const Decision& d) {
  const std::string because = because_of(d);
  return d.reason == Reason::called_off || because.starts_with(to_text(Reason::called_off)) ||
         (because.starts_with("libvirt ") && tells_of_abort(because));
}

bool says_the_same(const Decision& a, const Decision& b) {
  const auto verdict = [](const Decision& d) {
    return std::make_tuple(d.result, d.reason, d.subject, d.plugin, because_of(d));
  };
  return verdict(a) == verdict(b);
}

void leave_decision(const Options& options, const Prepared& prepared, Decision decision,
                    const CallTime& time, const std::optional<Move>& move) {
  if (options.method == Method::validate) return;  // it changes nothing
  // Not even a thread that is not to be had changes what the method found.
  try {
    write(options, prepared, std::move(decision), time, move);
  } catch (const std::exception&) {
    return;
  }
}

void leave_refusal(const Options& options, const Prepared& prepared, const std::string& why,
                   const CallTime& time, Reason silence) {
  Decision refused;
  refused.reason = silence;
  refused.refusal = why;
  leave_decision(options, prepared, std::move(refused), time);
}

std::vector<KeptDecision> read_decisions(const std::string& folder) {
  std::vector<KeptDecision> found;
  const OpenedFolder opened = open_folder(folder);
  if (!opened.status) return found;
  for (const std::string& name : opened.folder.list().names) {
    if (name.rfind(decision_prefix, 0) != 0) continue;
    auto decision = read_decision(opened.folder, name);
    if (decision) found.push_back({std::move(*decision), time_of(folder + "/" + name)});
  }
  std::stable_sort(found.begin(), found.end(), [](const KeptDecision& a, const KeptDecision& b) {
    return a.decision.ended > b.decision.ended;
  });
  return found;
}

namespace {

// The same for each resource on every node.
std::string uuid_of_decisions(const std::string& resource) {
  return made_uuid("decisions of resource " + resource);
}

}  // namespace

node::LocalHistory history_of(std::vector<KeptDecision> decisions) {
  const std::string node = decisions.empty() ? "" : decisions.front().decision.node;
  // A verdict that a monitor repeats is not written again.
  const auto when = [](const KeptDecision& kept) {
    const bool is_probe = kept.decision.method == Method::probe;
    return std::pair(is_probe ? kept.seen : kept.decision.ended, is_probe);
  };
  std::ranges::reverse(decisions);
  std::ranges::stable_sort(decisions, {}, when);
  node::LocalHistory history;
  for (const KeptDecision& kept : decisions) {
    const Decision& d = kept.decision;
    if (d.node != node) continue;
    history.note(d.method, d.result, d.reason);
    if (d.method == Method::hand_over) history.was_cancelled = was_cancelled(d);
  }
  return history;
}

bool may_have_failed(const std::string& folder) {
  struct statvfs disk {};
  const bool records = ::statvfs(folder.c_str(), &disk) == 0 && (disk.f_flag & ST_RDONLY) == 0 &&
                       disk.f_bfree > 0 && (disk.f_files == 0 || disk.f_ffree > 0);
  return history_of(read_decisions(folder)).may_have_failed(records);
}

// A line for each, the newest first, as many as a node keeps.
void share_decisions(Hypervisor& own, const std::string& folder, const std::string& resource) {
  constexpr std::size_t most_bytes = 60'000;
  std::string text;
  for (const KeptDecision& kept : read_decisions(folder)) {
    const auto record = records::print_record(kept.decision);
    std::string line = record ? *record : std::string();
    std::replace(line.begin(), line.end(), '\n', ' ');
    if (!line.empty() && text.size() + line.size() < most_bytes) text += line + "\n";
  }
  (void)own.keep_text(uuid_of_decisions(resource), "ha-xvm: last decisions about " + resource,
                      text);
}

std::vector<KeptDecision> decisions_of(Hypervisor& there, const std::string& resource) {
  std::vector<KeptDecision> found;
  std::istringstream lines(there.kept_text(uuid_of_decisions(resource)).text);
  for (std::string line; std::getline(lines, line);) {
    auto decision = records::parse_record<Decision>(line + "\n");
    if (decision) found.push_back({*decision, decision->ended});
  }
  return found;
}

}  // namespace xvm::agent

template xvm::Checked<std::string> xvm::records::print_record(const xvm::agent::Decision&);
