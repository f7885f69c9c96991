#include "sim/coverage/coverage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace xvm::sim {

// --- endings -------------------------------------------------------------------------------------

namespace {

using R = Reason;

constexpr std::array validate{R::valid, R::invalid_host, R::invalid_domain, R::invalid_admin,
                              R::invalid_policy};
constexpr std::array start{R::started,
                           R::already_running,
                           R::migrated_here,
                           R::paused_tolerated,
                           R::admin_unreadable,
                           R::admin_unwritable,
                           R::peer_not_proven,
                           R::online_elsewhere,
                           R::self_unknown,
                           R::no_definition,
                           R::export_failed,
                           R::not_executing,
                           R::managed_save,
                           R::overlap,
                           R::unsettled,
                           R::still_active,
                           R::looked_too_often,
                           R::definition_outdated,
                           R::change_unconfirmed,
                           R::disk_in_doubt,
                           R::disk_locked,
                           R::storage_unavailable,
                           R::mirror_in_use,
                           R::mirror_behind};
constexpr std::array take_over{R::migrated_here, R::nothing_arrived};
constexpr std::array stop{R::stopped,          R::not_here,     R::migrated_away,   R::still_active,
                          R::job_busy,         R::stayed_put,   R::unsettled,       R::self_unknown,
                          R::looked_too_often, R::nowhere_else, R::admin_unreadable};
constexpr std::array hand_over{R::migrated_away, R::migration_failed, R::nowhere,
                               R::self_unknown,  R::nowhere_else,     R::admin_unreadable};
constexpr std::array probe{R::healthy,          R::plugin_said,       R::still_booting,
                           R::method_running,   R::healthy_paused,    R::unknown_within_grace,
                           R::unknown_too_long, R::emulator_alive,    R::emulator_gone,
                           R::shut_off,         R::guest_crashed,     R::absent_here,
                           R::powered_off,      R::claimed_elsewhere, R::plugin_timed_out,
                           R::plugin_broken,    R::unsettled,         R::swept};
constexpr std::array reconcile{R::nothing_to_do,     R::method_running,   R::overlap,
                               R::claimed_elsewhere, R::debts_left,       R::unsettled,
                               R::self_unknown,      R::admin_unreadable, R::looked_too_often};

constexpr std::array endings{
    EndingsOf{Method::validate, validate},   EndingsOf{Method::start, start},
    EndingsOf{Method::take_over, take_over}, EndingsOf{Method::stop, stop},
    EndingsOf{Method::hand_over, hand_over}, EndingsOf{Method::probe, probe},
    EndingsOf{Method::reconcile, reconcile}};

}  // namespace

std::span<const EndingsOf> expected_endings() { return endings; }

// --- unreachable ---------------------------------------------------------------------------------

namespace {

constexpr std::string_view looks = "the world would have to change at 40 looks: model_machine_test";
constexpr std::string_view one_timer = "no other timer is armed in that state";
constexpr std::string_view debt =
    "a leftover elsewhere, and a job or a change here between two looks: start_pays_debts_test";
constexpr std::string_view resumed =
    "a copy resumed by hand, and a claim refused at that moment: walk_test";
constexpr std::string_view no_xen = "simulated guests reboot without a gap: reboot_gap_test";
constexpr std::string_view sound = "simulated configurations are sound: findings_test";

// clang-format off
constexpr std::array list{
    Unreachable{"start.ReadingClaim: ClaimRead [is readable and has no looks left] -> Done", looks},
    Unreachable{"no: stop.ReadingClaim: ClaimRead [has looks left] -> Observing", looks},
    Unreachable{"stop.ReadingClaim: ClaimRead [has no looks left] -> Done", looks},
    Unreachable{"reconcile.ReadingClaim: ClaimRead [is readable and has no looks left] -> Done", looks},
    Unreachable{"start ends: looked-too-often", looks},
    Unreachable{"stop ends: looked-too-often", looks},
    Unreachable{"reconcile ends: looked-too-often", looks},
    Unreachable{"no: start.Pausing: Expired [is repeat] -> ReadingClaim", one_timer},
    Unreachable{"no: probe.Retrying: Expired [is repeat] -> Confirming", one_timer},
    Unreachable{"no: migration.Copying: Expired [is migration limit] -> Aborting", one_timer},
    Unreachable{"no: migration.Aborting: Expired [is migration limit] -> stays", one_timer},
    Unreachable{"no: start.Confirming: Observed [is seen executing] -> Clearing", debt},
    Unreachable{"start.Confirming: Observed [is not seen executing] -> Surveying", debt},
    Unreachable{"no: start.Clearing: Returned [is not overtaken] -> Surveying", debt},
    Unreachable{"start.Clearing: Returned [overtaken] -> ReadingClaim", debt},
    Unreachable{"stop.LastLook: Judged [fail] -> Done", looks},
    Unreachable{"probe.Observing: Judged [look-again] -> Waiting", no_xen},
    Unreachable{"probe.Waiting: Expired [is reboot gap] -> Observing", no_xen},
    Unreachable{"no: probe.Waiting: Expired [is reboot gap] -> Observing", no_xen},
    Unreachable{"probe ends: unknown-too-long",
                "the second witness always answers for the emulator of its own node: health_test"},
    Unreachable{"settling.Holding: JobAborted -> stays",
                "the answer to an abort would have to outlast two looks at both sides"},
    Unreachable{"settling.Calming: JobIdle [is busy and out of time] -> Done",
                "a late request, and a copy that outlasts every abort: late_migration_test"},
    Unreachable{"no: settling.Swapping: ClaimLinked [link is won] -> Enforcing", resumed},
    Unreachable{"settling.Swapping: ClaimLinked [link is doubtful] -> Done", resumed},
    Unreachable{"settling.Swapping: ClaimLinked [link is failed] -> Done", resumed},
    Unreachable{"validate ends: invalid-domain", sound},
    Unreachable{"validate ends: invalid-admin", sound},
    Unreachable{"validate ends: invalid-policy", sound}};
// clang-format on

}  // namespace

std::span<const Unreachable> unreachable() { return list; }

// --- matrix --------------------------------------------------------------------------------------

namespace {

std::string guard_text(const RowView& row) {
  std::string text;
  for (const std::string& guard : row.guards) text += (text.empty() ? " [" : " and ") + guard;
  return text.empty() ? text : text + "]";
}

// "stop.Draining: JobIdle [is busy] -> Done"
std::string row_text(const TableView& table, const RowView& row) {
  return fmt::format("{}.{}: {}{} -> {}", table.name, row.source_name, row.event_name,
                     guard_text(row), row.target == RowView::stays ? "stays" : row.target_name);
}

template <class Count>
Fact fact(std::string text, const std::vector<Column>& columns, Count count) {
  Fact f{std::move(text), {}};
  for (const Column& column : columns) f.counts.push_back(count(column));
  return f;
}

void add_rows(const std::vector<Column>& columns, std::vector<Fact>& facts) {
  for (std::size_t t = 0; t < catalogue().size(); ++t) {
    const TableView& table = catalogue()[t];
    for (std::size_t r = 0; r < table.rows.size(); ++r) {
      const std::string text = row_text(table, table.rows[r]);
      facts.push_back(
          fact(text, columns, [&](const Column& c) { return c.reached.rows[t][r].taken; }));
      if (!table.rows[r].has_guard) continue;
      facts.push_back(fact("no: " + text, columns,
                           [&](const Column& c) { return c.reached.rows[t][r].rejected; }));
    }
  }
}

void add_endings(const std::vector<Column>& columns, std::vector<Fact>& facts) {
  for (const EndingsOf& of : expected_endings()) {
    for (const Reason reason : of.reasons) {
      const auto m = static_cast<std::size_t>(of.method);
      const auto r = static_cast<std::size_t>(reason);
      facts.push_back(fact(fmt::format("{} ends: {}", to_text(of.method), to_text(reason)), columns,
                           [&](const Column& c) { return c.reached.endings[m][r]; }));
    }
  }
}

void add_faults(const std::vector<Column>& columns, std::vector<Fact>& facts) {
  for (std::size_t i = 0; i < fault_kinds; ++i) {
    facts.push_back(fact(fmt::format("fault: {}", to_text(static_cast<Fault>(i))), columns,
                         [&](const Column& c) { return c.faults[i]; }));
  }
}

void add_sometimes(const std::vector<Column>& columns, std::vector<Fact>& facts) {
  const auto add = [&](std::string_view text, auto count) {
    facts.push_back(fact(fmt::format("sometimes: {}", text), columns,
                         [&](const Column& c) { return count(c.sometimes); }));
  };
  add("an act is overtaken after its reading", [](const Sometimes& s) { return s.overtaken_acts; });
  add("people make a guest run twice", [](const Sometimes& s) { return s.excused_overlaps; });
  add("a migration is committed", [](const Sometimes& s) { return s.committed; });
  add("a method fails", [](const Sometimes& s) { return s.failed_methods; });
  add("a domain rightly runs nowhere", [](const Sometimes& s) { return s.left_alone; });
  facts.push_back(fact("sometimes: a stop follows the guest to where it migrated", columns,
                       [](const Column& c) { return c.reached.stops_elsewhere; }));
}

}  // namespace

bool Fact::is_reached() const {
  return std::any_of(counts.begin(), counts.end(), [](std::uint64_t n) { return n != 0; });
}

std::vector<Fact> facts_of(const std::vector<Column>& columns) {
  std::vector<Fact> facts;
  add_rows(columns, facts);
  add_endings(columns, facts);
  add_faults(columns, facts);
  add_sometimes(columns, facts);
  return facts;
}

std::string matrix_text(const std::vector<Column>& columns) {
  std::string text;
  for (const Column& c : columns) text += fmt::format("{:>18}", c.name);
  text += "\n";
  for (const Fact& f : facts_of(columns)) {
    for (const std::uint64_t n : f.counts) {
      text += n == 0 ? fmt::format("{:>18}", "-") : fmt::format("{:>18}", n);
    }
    text += "  " + f.text + "\n";
  }
  return text;
}

std::vector<std::string> complaints(const std::vector<Fact>& facts,
                                    std::span<const Unreachable> excused) {
  std::vector<std::string> found;
  const auto listed = [&](const std::string& text) {
    return std::any_of(excused.begin(), excused.end(),
                       [&](const auto& u) { return u.fact == text; });
  };
  for (const Fact& f : facts) {
    if (f.is_reached() && listed(f.text)) {
      found.push_back("reached, but matrix.cpp says that it is not: " + f.text);
    } else if (!f.is_reached() && !listed(f.text)) {
      found.push_back("never reached: " + f.text);
    }
  }
  for (const Unreachable& u : excused) {
    const bool exists =
        std::any_of(facts.begin(), facts.end(), [&](const Fact& f) { return f.text == u.fact; });
    if (!exists) found.push_back(fmt::format("matrix.cpp names what does not exist: {}", u.fact));
  }
  return found;
}

}  // namespace xvm::sim
