#include "agent/guest/definitions/delivery.hpp"

#include "agent/guest/definitions/census.hpp"
#include "agent/guest/definitions/cluster_notice.hpp"
#include "agent/guest/definitions/version_secret.hpp"
#include "agent/system/process/background_call.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <fstream>
#include <map>

namespace xvm::agent {
namespace {

using definitions::NoticeState;
using std::chrono::steady_clock;

// How far the last delivery from this node came. Not synced: without it the next one is due.
class DeliveryNote {
 public:
  static constexpr std::string_view begun = "begun";
  static constexpr std::string_view owes_notice = "owes-notice";
  static constexpr std::string_view noticed = "noticed";
  static constexpr std::string_view partly = "partly";
  static constexpr std::string_view complete = "complete";

  explicit DeliveryNote(const DefinitionPlaces& p)
      : path_(p.own().path() + "/delivery"), places_(content_hash(p.admin + p.names.text())) {
    std::string places;
    std::ifstream(path_) >> state >> number.stamp >> number.amendment >> places;
    if (places != places_) number = {};
  }
  void write(std::string_view new_state, const definitions::Number& of) const {
    std::ofstream(path_) << new_state << ' ' << of.stamp << ' ' << of.amendment << ' ' << places_
                         << '\n';
  }
  NoticeState notice() const {
    if (state == owes_notice) return NoticeState::due;
    return state == noticed ? NoticeState::written : NoticeState::not_needed;
  }
  std::time_t age_s() const {
    struct stat st {};
    return ::stat(path_.c_str(), &st) == 0 ? std::abs(std::time(nullptr) - st.st_mtime) : 0;
  }

  std::string state;
  definitions::Number number;

 private:
  std::string path_;
  std::string places_;
};

template <class Call>
FileStatus status_within(std::chrono::milliseconds patience, const std::string& whom, Call call) {
  return answer_within(patience, std::move(call))
      .value_or(FileStatus{FileFault::silent, whom + " is not responding"});
}

Called send_version(const DefinitionPlaces& p, NodeId n, const StoredVersion& stored) {
  if (!p.at(n)) return {CallOutcome::refused, "it is unreachable"};
  // A dead host keeps this thread for minutes, and must not have the lock meanwhile.
  const KeptText any = p.at(n)->kept_text(uuid_of_plain_export(p.resource));
  if (any.outcome == CallOutcome::unknown) return {any.outcome, any.detail};
  // A secret cannot be replaced conditionally.
  const NodeLock lock = NodeLock::take(fmt::format("{}/send.{}.lock", p.own().path(), p.name_of(n)),
                                       static_cast<int>(p.patience.delivery.count()));
  if (lock.status().fault == FileFault::silent) return {CallOutcome::unknown, "no response"};
  return keep_version_secret(*p.at(n), p.resource, p.owner(), stored, p.author());
}

void send_to_nodes(const DefinitionPlaces& p, NodeSet nodes, const StoredVersion& stored,
                   Delivered& d) {
  const auto until = steady_clock::now() + p.patience.delivery;
  std::map<NodeId, std::future<Called>> calls;
  for (const NodeId n : nodes) {
    calls[n] = in_background([p, n, stored] { return send_version(p, n, stored); });
  }
  for (auto& [n, call] : calls) {
    const Called end = answer_by(call, until).value_or(Called{CallOutcome::unknown, "no response"});
    if (end.outcome == CallOutcome::ok) continue;
    d.where.missed = d.where.missed.with(n);
    if (n == p.self || p.has_directory()) continue;
    add_clause(d.trouble,
               fmt::format("{} does not have the definition: {}", p.name_of(n), end.detail));
  }
}

}  // namespace

NodeLock lock_versions(const DefinitionPlaces& p) {
  if (!p.own().create().status) return {};
  return NodeLock::take(p.own().path() + "/versions.lock", lock_patience_ms);
}

Delivered deliver(const DefinitionPlaces& p, const definitions::Census& c,
                  const StoredVersion& stored, bool is_change, NodeLock lock) {
  const definitions::Version& v = stored.version;
  const DeliveryNote note(p);
  const NoticeState before = is_change ? NoticeState::due : note.notice();
  note.write(before == NoticeState::not_needed ? DeliveryNote::begun : DeliveryNote::owes_notice,
             v.number);
  const FileStatus here = p.own().keep(stored, p.author());
  lock = {};
  Delivered d{.where = {.is_here = here.ok()}, .trouble = here.text};
  if (c.directory.answered) {
    const FileStatus shared = status_within(
        p.patience.needed, p.admin, [p, stored] { return p.shared().keep(stored, p.author()); });
    d.where.is_in_directory = shared.ok();
    add_clause(d.trouble, shared.text);
  }
  const NodeSet nodes = recipients(c, v, d.where.is_in_directory);
  send_to_nodes(p, nodes, stored, d);
  // This node's libvirt stands in for a state directory that is full.
  d.where.is_here = d.where.is_here || nodes.without(d.where.missed).contains(p.self);
  FileStatus told;
  const NoticeState state = notice_state(c, v, before, d.where.missed);
  if (state == NoticeState::due) {
    told = status_within(p.patience.needed, "the cluster", [p, notice = notice_of(v, p.self)] {
      return keep_notice(notice, p.owner(), p.cibadmin_program);
    });
    add_clause(d.trouble, told.text);
  }
  d.is_safe = c.has_directory ? d.where.is_in_directory : told.ok();
  const bool is_complete = d.is_safe && d.where.missed.empty();
  // A later delivery may have begun meanwhile.
  if (DeliveryNote(p).number > v.number) return d;
  if (state == NoticeState::not_needed) {
    note.write(is_complete ? DeliveryNote::complete : DeliveryNote::partly, v.number);
  } else {
    note.write(told ? DeliveryNote::noticed : DeliveryNote::owes_notice, v.number);
  }
  return d;
}

bool is_delivered(const DefinitionPlaces& p) {
  return DeliveryNote(p).state == DeliveryNote::complete;
}

bool is_delivery_due(const DefinitionPlaces& p, const definitions::Version& v) {
  constexpr std::time_t retry_s = 15;
  constexpr std::time_t refresh_s = 300;
  const DeliveryNote note(p);
  if (note.number != v.number) return true;
  if (note.state == DeliveryNote::complete) return note.age_s() >= refresh_s;
  const bool waits = note.state == DeliveryNote::partly || note.state == DeliveryNote::noticed;
  return !waits || note.age_s() >= retry_s;
}

}  // namespace xvm::agent
