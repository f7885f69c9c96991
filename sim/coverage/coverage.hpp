// Which rows of the tables, endings and faults the campaigns reach, and the page that says so.
#pragma once

#include "model/tables/catalogue.hpp"
#include "model/vocabulary/method.hpp"
#include "sim/timed/run.hpp"

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::sim {

// --- reached -------------------------------------------------------------------------------------

// What the machines went through while an engine drove them: how often each row of each table was
// taken and how often its guard said no, and how methods ended. The stepper of programs that link
// xvm_coverage is the shipped one, compiled once more so that its feeds are looked at first
// (CMakeLists.txt); the shipped programs pay nothing for it.
//
//   Reached seeds;
//   count_into(&seeds);
//   run->go();
//   seeds.rows[static_cast<std::size_t>(Table::stop)][12].taken;

struct RowCount {
  std::uint64_t taken = 0;
  std::uint64_t rejected = 0;  // asked in its state and for its event, and the guard said no
};

struct Reached {
  std::vector<std::vector<RowCount>> rows;  // by the numbers of the catalogue
  std::array<std::array<std::uint64_t, enum_count<Reason>>, enum_count<Method>> endings{};
  // Stops that brought the guest down where the last one had migrated it (R15).
  std::uint64_t stops_elsewhere = 0;

  Reached();
};

// nullptr: nobody counts.
void count_into(Reached* reached);

// --- campaigns -----------------------------------------------------------------------------------

// What each engine reaches in a bounded campaign: seeded runs and exhaustive searches under both
// cluster managers, and all scenarios.
//
//   const std::vector<Column> columns = run_campaigns({.seeds = 200, .scenarios = "scenarios"});

// What ought to happen sometimes, or a campaign has not seen much. Seeded runs count it.
struct Sometimes {
  std::uint64_t overtaken_acts = 0;    // between the reading of the claim and the act (R4)
  std::uint64_t excused_overlaps = 0;  // made by hand or by a false fencing
  std::uint64_t committed = 0;         // migrations
  std::uint64_t failed_methods = 0;
  std::uint64_t left_alone = 0;  // domains that rightly execute nowhere, and nobody helps
};

struct Column {
  std::string name;
  Reached reached{};
  std::array<std::uint64_t, fault_kinds> faults{};  // of a search: steps that it brings about
  Sometimes sometimes{};
  std::uint64_t runs = 0;
  std::uint64_t events = 0;
};

struct CoverageOptions {
  std::uint64_t seeds = 1200;  // of each cluster manager
  std::string scenarios;       // a folder
};

// What cannot be read is told in `problem`.
std::vector<Column> run_campaigns(const CoverageOptions& options, std::string& problem);

// --- matrix --------------------------------------------------------------------------------------

// The coverage of a campaign as one matrix, and what it lacks: rows never taken, guards that never
// said no, endings and faults never seen. Whatever the campaigns cannot reach stands in
// matrix.cpp with its reason; an entry that was reached after all, or names nothing, is a
// complaint too.
//
//   fmt::print("{}", matrix_text(columns));
//   for (const std::string& complaint : complaints(columns)) ...

// Why each method can end, as docs/developers/methods.md tells people: each of these endings
// must be seen in some campaign.
//
//   for (const EndingsOf& of : expected_endings()) ...
struct EndingsOf {
  Method method;
  std::span<const Reason> reasons;
};
std::span<const EndingsOf> expected_endings();

// What the campaigns do not come to, by how the tables or the simulated world are built.
struct Unreachable {
  std::string_view fact;  // as the matrix spells it
  std::string_view reason;
};
std::span<const Unreachable> unreachable();

// One line of the matrix: how often each column reached the fact.
struct Fact {
  std::string text;
  std::vector<std::uint64_t> counts;
  bool is_reached() const;
};

std::vector<Fact> facts_of(const std::vector<Column>& columns);

std::string matrix_text(const std::vector<Column>& columns);

std::vector<std::string> complaints(const std::vector<Fact>& facts,
                                    std::span<const Unreachable> list);

}  // namespace xvm::sim
