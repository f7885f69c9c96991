#include "agent/cli/attendance.hpp"

#include "agent/cli/cluster_sight.hpp"
#include "agent/cli/former_claim_sets.hpp"
#include "agent/cli/manual_actions.hpp"
#include "agent/cli/situation.hpp"
#include "agent/cli/survey.hpp"
#include "agent/cli/take_over.hpp"
#include "agent/control/last_decision.hpp"
#include "agent/crm/cibadmin.hpp"
#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cleanup_order.hpp"
#include "agent/pacemaker/guest_attribute.hpp"
#include "agent/pacemaker/guest_hold.hpp"
#include "agent/pacemaker/held_guest.hpp"
#include "agent/pacemaker/own_name.hpp"
#include "agent/pacemaker/utilization_note.hpp"
#include "model/definitions/ruling.hpp"
#include "model/storage/hindrance.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <thread>

namespace xvm::agent {

namespace {

using attendance::Errand;
using attendance::HoldPurpose;

constexpr std::int64_t look_every_s = 10;
constexpr std::int64_t ask_every = 6;  // looks, while nothing waits
constexpr int chores_each_look = 4;
constexpr std::int64_t oldest_sight_s = 3;
constexpr std::int64_t errand_bound_ms = 120'000;

// It may be over by now, and nobody has to mend anything on this node first.
bool may_pass(Reason reason) {
  return reason == Reason::admin_unreadable || reason == Reason::admin_unwritable ||
         reason == Reason::export_failed || reason == Reason::peer_not_proven ||
         reason == Reason::self_unknown || reason == Reason::method_running ||
         definitions::is_veto(reason) || storage::is_hindrance(reason);
}

Deadline in_seconds(std::int64_t s) {
  return std::chrono::steady_clock::now() + std::chrono::seconds(s);
}

std::int64_t uptime_s() {
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::seconds>(now).count() + 1;
}

// Only a hint to ask sooner: a remote node has no such file.
std::filesystem::file_time_type configuration_written() {
  std::error_code missing;
  return std::filesystem::last_write_time("/var/lib/pacemaker/cib/cib.xml", missing);
}

// Runs `xvm release --resume` while the cluster has a cleanup order for this node, or for one that
// it no longer has. A node needs no guest for that.
class CleanupWatch {
 public:
  void look(const HostPrograms& programs, const Tell& tell) {
    const auto written = configuration_written();
    if (std::exchange(written_, written) == written && --quiet_ > 0) return;
    const CommandRun read = Cibadmin{programs.cibadmin}.query("configuration");
    pugi::xml_document cib;
    quiet_ = read.succeeded() && cib.load_string(read.output.c_str()) ? ask_every : 0;
    if (!is_due(cib.child("configuration"))) return;
    std::string said;
    const int code = run_errand(programs.xvm, {"release", "--resume"}, errand_bound_ms,
                                [&](const std::string& line) { said += line; });
    if (std::exchange(told_, said) != said && !said.empty()) tell(said);
    failures_ = code == all_is_well ? 0 : failures_ + 1;
    quiet_ = std::min(failures_, ask_every);
  }

 private:
  bool is_due(pugi::xml_node configuration) {
    for (const pacemaker::CleanupOrder& order : pacemaker::cleanup_orders(configuration)) {
      if (self_.empty()) self_ = pacemaker::own_name({}, 5'000);
      const auto is_removed = [&](const std::string& node) {
        return !configuration.child("nodes").find_child_by_attribute("uname", node.c_str()) &&
               !pacemaker::with_id(configuration.child("resources"), node);
      };
      if (order.nodes.contains(self_) || std::ranges::any_of(order.nodes, is_removed)) return true;
    }
    return false;
  }

  std::filesystem::file_time_type written_;
  std::int64_t quiet_ = 0;  // looks until Pacemaker is asked again
  std::int64_t failures_ = 0;
  std::string self_;
  std::string told_;
};

class Attendant {
 public:
  Attendant(const Options& common, const HostPrograms& programs, const Tell& tell)
      : common_(common), programs_(programs), tell_(tell) {}

  void look() {
    const std::vector<KnownGuest> guests = remembered_guests(common_.state_folder);
    if (guests.empty() || !is_time_to_ask(guests)) return;
    remember_joined(guests, JoinedNodes(ask()));
    if (!sight_) return;
    chores_ = 0;
    // The chores go round, so that no guest's turn is always taken by another.
    const std::size_t first = after_chore_;
    for (std::size_t i = first; i < first + guests.size() && sight_; ++i) {
      const int before = chores_;
      attend_to(guests[i % guests.size()]);
      if (chores_ != before) after_chore_ = (i + 1) % guests.size();
      if (uptime_s() - asked_s_ > oldest_sight_s) ask();
    }
    const bool is_settled = sight_ && sight_->members.contains(guests.front().node) &&
                            marks_.holds.empty() && marks_.wishes.empty() && chores_ == 0;
    quiet_ = is_settled ? ask_every : 0;
  }

 private:
  bool is_time_to_ask(const std::vector<KnownGuest>& guests) {
    const auto written = configuration_written();
    const bool has_changed = std::exchange(written_, written) != written;
    return --quiet_ <= 0 || has_changed || std::ranges::any_of(guests, [](const KnownGuest& g) {
      return g.was_found || g.has_hold_note || g.has_utilization_note ||
             (g.failed_start && may_pass(*g.failed_start));
    });
  }

  std::string ask() {
    std::string told = CrmMon(crm_mon_bound_ms, programs_.crm_mon).text();
    sight_ = read_sight(told);
    marks_ = sight_ ? read_marks(programs_).value_or(Marks{}) : Marks{};
    asked_s_ = uptime_s();
    return told;
  }

  void remember_joined(const std::vector<KnownGuest>& guests, const JoinedNodes& joined) const {
    for (const KnownGuest& guest : guests) joined.remember(options_of(guest));
  }

  Options options_of(const KnownGuest& guest) const {
    Options o = common_;
    o.resource = guest.resource;
    return o;
  }
  LocalFolder folder_of(const KnownGuest& guest) const {
    return {common_.state_folder, guest.resource};
  }

  void attend_to(const KnownGuest& guest) {
    auto view = sight_ ? view_of(guest, *sight_, marks_) : std::nullopt;
    if (!view) return;
    if (guest.has_utilization_note && !view->is_here && !view->is_pending) {
      pacemaker::forget_utilization(folder_of(guest));
    }
    view->is_calm = view->is_calm && chores_ < chores_each_look;
    attendance::GuestMemory& memory = memories_[guest.resource];
    switch (next_errand(*view, memory, uptime_s())) {
      case Errand::none: break;
      case Errand::convert_hold: convert(guest); break;
      case Errand::tend_hold: tend(guest, HoldPurpose::attend, memory); break;
      case Errand::rescue: tend(guest, HoldPurpose::rescue, memory); break;
      case Errand::tend_wish: (void)tend_wish(guest.resource, programs_, in_seconds(0)); break;
      case Errand::adopt: run_xvm("adopt", guest, tell_); break;
      case Errand::allow_start: allow_start(guest); break;
      case Errand::write_utilization: write_utilization(guest); break;
      case Errand::sweep: sweep(guest, memory); break;
    }
  }

  int run_xvm(const char* command, const KnownGuest& guest, const Tell& tell) const {
    return run_errand(programs_.xvm,
                      {command, guest.resource, "--state-folder", common_.state_folder},
                      errand_bound_ms, tell);
  }

  void tell_once(const KnownGuest& guest, const std::string& text) {
    if (std::exchange(told_[guest.resource], text) != text) tell_(text);
  }

  void convert(const KnownGuest& guest) const {
    if (convert_hold(guest.resource, programs_)) pacemaker::forget_hold(folder_of(guest));
  }

  Seen observe(const KnownGuest& guest, const std::string& node) const {
    Options o = options_of(guest);
    if (!complete(o).empty()) return Seen::unknown;
    for (const Situation& s : survey({o}, 5'000)) {
      const auto there = std::ranges::find(s.nodes, node, &NodeSituation::node);
      if (there != s.nodes.end()) return classify(there->seen);
    }
    return Seen::unknown;
  }

  void tend(const KnownGuest& guest, HoldPurpose purpose, const attendance::GuestMemory& memory) {
    const HoldErrand errand{
        .purpose = purpose,
        .is_overdue = memory.is_overdue(uptime_s()),
        .observe = [&](const std::string& node) { return observe(guest, node); }};
    const Tended end = tend_hold(guest.resource, errand, programs_, in_seconds(30));
    if (!end.trouble.empty()) {
      tell_once(guest, fmt::format("{}: it stays unmanaged: {}", guest.resource, end.trouble));
    } else if (!end.remains) {
      tell_(guest.resource + ": Pacemaker manages it again");
    }
  }

  // The count of failures is all that bans a node. The history of the resource stays as it is:
  // without its records of a live migration Pacemaker would restart a guest that is well.
  void allow_start(const KnownGuest& guest) const {
    constexpr std::int64_t bound_ms = 20'000;
    tell_(fmt::format("{}: its last start here failed: {}. Pacemaker may try again", guest.resource,
                      words_of(guest.failed_start.value_or(Reason::none)).means));
    for (const char* count : {"last-failure", "fail-count"}) {
      run_errand(programs_.crm_attribute,
                 {"--node", guest.node, "--lifetime", "reboot", "--name",
                  fmt::format("{}-{}#start_0", count, guest.resource), "--delete", "--quiet"},
                 bound_ms, tell_);
    }
  }

  void write_utilization(const KnownGuest& guest) {
    ++chores_;
    const auto noted = pacemaker::noted_utilization(folder_of(guest));
    const bool is_idle = run_errand(programs_.crm_resource, {"--wait", "--timeout=2s"}, 10'000,
                                    [](const std::string&) {}) == 0;
    if (!noted || !is_idle) return;
    const std::string trouble = pacemaker::write_utilization(guest.resource, *noted, 40'000);
    if (!trouble.empty()) tell_(guest.resource + ": " + trouble);
    pacemaker::forget_utilization(folder_of(guest));
  }

  void sweep(const KnownGuest& guest, attendance::GuestMemory& memory) {
    ++chores_;
    std::string said;
    const int code = run_xvm("reconcile", guest, [&](const std::string& line) {
      said += (said.empty() ? "" : "\n") + line;
    });
    tell_once(guest, said);
    if (code != all_is_well && code != somebody_should_look) memory.sweep_failed(uptime_s());
  }

  const Options& common_;
  const HostPrograms& programs_;
  const Tell& tell_;
  std::optional<PacemakerSight> sight_;
  Marks marks_;
  std::int64_t asked_s_ = 0;
  std::int64_t quiet_ = 0;  // looks until Pacemaker is asked again
  std::filesystem::file_time_type written_;
  int chores_ = 0;
  std::size_t after_chore_ = 0;
  std::map<std::string, attendance::GuestMemory> memories_;
  std::map<std::string, std::string> told_;
};

}  // namespace

std::optional<attendance::GuestView> view_of(const KnownGuest& guest, const PacemakerSight& sight,
                                             const Marks& marks) {
  const auto found = sight.guests.find(guest.resource);
  const bool takes_part = sight.members.contains(guest.node) && !sight.leaving.contains(guest.node);
  if (found == sight.guests.end() || found->second.given_back || !takes_part) return std::nullopt;
  const GuestSight& seen = found->second;
  const auto hold = marks.holds.find(guest.resource);
  const bool is_here = seen.nodes.contains(guest.node);
  return attendance::GuestView{
      .place = place_of(seen, sight),
      .nodes = std::hash<std::string>{}(fmt::format("{}", fmt::join(seen.nodes, " "))),
      .members = sight.members.size(),
      .is_here = is_here,
      .is_elsewhere = seen.nodes.size() > (is_here ? 1U : 0U),
      .is_managed = seen.managed,
      .is_blocked = seen.blocked,
      .is_pending = seen.pending,
      .is_banned_here = seen.banned.contains(guest.node),
      .hold = hold == marks.holds.end() ? attendance::Hold::none : hold->second,
      .has_wish = marks.wishes.contains(guest.resource),
      .was_found = guest.was_found,
      .was_here = guest.was_here,
      .start_failed = guest.failed_start.has_value(),
      .failure_may_pass = guest.failed_start && may_pass(*guest.failed_start),
      .has_hold_note = guest.has_hold_note,
      .has_utilization_note = guest.has_utilization_note,
      .is_calm =
          std::ranges::none_of(sight.guests, [](const auto& g) { return g.second.pending; })};
}

std::vector<KnownGuest> remembered_guests(const std::string& state_folder) {
  std::vector<KnownGuest> guests;
  for (const std::string& name : local_resources(state_folder)) {
    const auto decisions = read_decisions(state_folder + "/" + name);
    if (decisions.empty()) continue;  // no method ever ran here
    const LocalFolder folder(state_folder, name);
    KnownGuest guest{.resource = name,
                     .node = decisions.front().decision.node,
                     .has_hold_note = pacemaker::is_held(folder),
                     .has_utilization_note = pacemaker::noted_utilization(folder).has_value()};
    const auto last = [&](Method method) {
      return std::find_if(decisions.begin(), decisions.end(), [&](const KeptDecision& kept) {
        return kept.decision.method == method && kept.decision.node == guest.node;
      });
    };
    const auto start = last(Method::start);
    if (start != decisions.end() && start->decision.result == Result::failed) {
      guest.failed_start = start->decision.reason;
    }
    const auto went_well = [&](Method method) {
      const auto end = last(method);
      if (end == decisions.end()) return false;
      const Result result = end->decision.result;
      return result == Result::success || result == Result::degraded;
    };
    guest.was_found =
        went_well(Method::probe) && !went_well(Method::start) && !went_well(Method::take_over);
    for (const Method method : {Method::start, Method::take_over, Method::stop}) {
      guest.was_here = guest.was_here || last(method) != decisions.end();
    }
    guests.push_back(std::move(guest));
  }
  return guests;
}

void attend(const Options& common, const HostPrograms& programs, std::int64_t rounds,
            const Tell& tell) {
  Attendant attendant(common, programs, tell);
  FormerClaimSets former(common.state_folder);
  CleanupWatch cleanup;
  for (std::int64_t round = 1;; ++round) {
    attendant.look();
    cleanup.look(programs, tell);
    if (const std::string news = former.attend(uptime_s()); !news.empty()) tell(news);
    if (round == rounds) return;
    std::this_thread::sleep_for(std::chrono::seconds(look_every_s));
  }
}

void release_holds(const Options& common, const HostPrograms& programs, std::int64_t timeout_s,
                   const Tell& tell) {
  const Deadline deadline = in_seconds(timeout_s);
  const Marks marks = read_marks(programs).value_or(Marks{});
  if (marks.holds.empty()) return;
  PacemakerSight sight = look_at_pacemaker(programs).value_or(PacemakerSight{});
  for (const KnownGuest& guest : remembered_guests(common.state_folder)) {
    const bool is_here = sight.guests[guest.resource].nodes.contains(guest.node);
    if (!is_here || !marks.holds.contains(guest.resource)) continue;
    const Tended end =
        tend_hold(guest.resource, {.purpose = HoldPurpose::let_move}, programs, deadline);
    tell(guest.resource + (end.trouble.empty()
                               ? ": Pacemaker manages it again, because it stops on this node"
                               : ": it stays unmanaged: " + end.trouble));
  }
}

}  // namespace xvm::agent
