// A trace as people look at it: who took part, what lasted from when to when (bars), what happened
// when (one happening for each entry), what crossed from node to node, and which invariant was
// broken. Every view is made from this value.
//
//   const Timeline t = timeline_of(entries);
//   t.bars[0].begin_us;  t.happenings[7].text;  t.violations.empty();
#pragma once

#include "model/trace/trace.hpp"
#include "sim/scenario/parse.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <unordered_map>
#include <vector>

namespace xvm::sim::view {

// --- timeline ------------------------------------------------------------------------------------

inline constexpr int nobody = -1;  // no node, or no domain, of its own

// What a bar tells about. Of a node: host. Of a domain on a node: copy, group, method, phase. Of a
// domain: claim, migration. Of the cluster: admin.
enum class Track : std::uint8_t { host, copy, group, method, phase, claim, migration, admin };

struct Bar {
  Track track = Track::host;
  int node = nobody;
  int domain = nobody;
  int about = nobody;    // the node that a claim names as the owner
  std::string state;     // one of few words: it chooses the colour
  std::string text;      // for people
  bool is_bad = false;   // a method that failed, was killed or never ended
  bool is_open = false;  // it still is so when the trace ends
  std::uint64_t begin_us = 0;
  std::uint64_t end_us = 0;
  std::size_t first = 0;  // the happenings that began and ended it
  std::size_t last = 0;
};

enum class Topic : std::uint8_t {
  run,
  call,
  step,
  claim,
  copy,
  group,
  method,
  migration,
  host,
  fault,
  command,  // an administrator's, also by hand
  repair,
  late,
  note,
  violation,
};

struct Happening {
  std::uint64_t at_us = 0;  // since the trace began
  int node = nobody;
  int domain = nobody;
  Topic kind = Topic::note;
  bool is_key = false;  // part of the story; the others are questions, answers and routine
  std::string method;
  std::string text;
};

// A migration's memory on its way.
struct Crossing {
  int domain = nobody;
  int source = nobody;
  int target = nobody;
  std::uint64_t begin_us = 0;
  std::uint64_t end_us = 0;
  std::size_t first = 0;
};

struct Origin {
  std::string program;
  std::string version;
  std::string engine;
  std::string started;
  std::string name;
  std::string repeat;  // the command that repeats the run
  std::string drawn;   // its options
  std::string result;  // "ok", what failed, or empty: the trace does not say
};

struct Timeline {
  Origin origin;
  std::vector<std::string> nodes;
  std::vector<std::string> domains;
  std::vector<trace::Entry> entries;  // as written, by time; happenings[i] is what entries[i] says
  std::vector<Happening> happenings;
  std::vector<Bar> bars;
  std::vector<Crossing> crossings;
  std::vector<std::size_t> violations;  // happenings
  std::uint64_t end_us = 0;
};

// Makes the timeline of a trace, whoever wrote it. A trace with facts of the world (the
// simulator's, docs/developers/views.md) shows what was; one of control_xvm shows what its methods
// observed.
//
//   const Timeline t = timeline_of(std::move(entries));

// Bars under construction: for each track of a node and domain the one that is open. What is told
// again changes nothing; another state ends the bar and opens the next.
//
//   Bars bars;
//   bars.open({.track = Track::claim, .domain = 0, .state = "held", .begin_us = 5, .first = 3});
//   bars.close({Track::claim, nobody, 0}, 900, 7);
//   std::vector<Bar> all = bars.finish(end_us);
struct BarKey {
  Track track = Track::host;
  int node = nobody;
  int domain = nobody;
  std::string method{};  // of method and phase: a probe may run beside a start
  friend bool operator<(const BarKey& a, const BarKey& b) {
    return std::tie(a.track, a.node, a.domain, a.method) <
           std::tie(b.track, b.node, b.domain, b.method);
  }
};

class Bars {
 public:
  // Ends what was open under the key. Nothing happens when state and text are the same.
  void open(const Bar& bar, const std::string& method = {});
  // nullptr: nothing was open. The bar may be changed until the next call.
  Bar* close(const BarKey& key, std::uint64_t at_us, std::size_t happening);
  Bar* find(const BarKey& key);
  // By track, node, domain and time.
  std::vector<Bar> finish(std::uint64_t end_us);

 private:
  std::map<BarKey, std::size_t> open_;
  std::vector<Bar> bars_;
};

Timeline timeline_of(std::vector<trace::Entry> entries);

// --- trace files ---------------------------------------------------------------------------------

// Reads the traces that people name on the command line, one or several of one cluster.
//
//   const TraceFiles read = read_trace_files({"n1.ndjson", "n2.ndjson"});
//   if (!read.problem.empty()) ...                 // "n1.ndjson: line 7: ..."

// Who takes part in a trace: node and domain names, and which position of a resource's node list is
// which node. A trace of the simulator says so in its second line; one of control_xvm is searched
// for it, and a node that never wrote itself is called by its position.
//
//   const Cast cast(entries);
//   cast.nodes();                          // {"n1", "n2"}
//   cast.positions_of("web-rs")[1];        // "n2"

// Names in the order in which they came first, each once.
class NameList {
 public:
  void add(const std::string& name);
  int place_of(const std::string& name) const;  // nobody: it was never added
  const std::vector<std::string>& all() const { return names_; }

 private:
  std::vector<std::string> names_;
  std::unordered_map<std::string, int> places_;
};

class Cast {
 public:
  explicit Cast(const std::vector<trace::Entry>& entries);

  const std::vector<std::string>& nodes() const { return nodes_.all(); }
  const std::vector<std::string>& domains() const { return domains_.all(); }
  int node(const std::string& name) const { return nodes_.place_of(name); }
  int domain(const std::string& name) const { return domains_.place_of(name); }
  int at(const std::string& resource, NodeId position) const;
  const trace::NodeNames& positions_of(const std::string& resource) const;

 private:
  void note(const trace::Entry& entry);
  void name_the_rest();

  NameList nodes_;
  NameList domains_;
  trace::NodeNames all_;                               // of a simulated cluster
  std::map<std::string, trace::NodeNames> positions_;  // by resource
};

// One clock for a whole trace. A simulated run has one already. control_xvm counts from the begin
// of each method call and its header says, to the second, when that was; so calls are set apart by
// their headers, also those of several files.
//
//   const std::vector<std::uint64_t> moments = put_on_one_clock(entries);   // entries are sorted

// Seconds since 1970 of "2026-11-23T05:39:18Z"; nullopt for any other text.
std::optional<std::int64_t> wall_seconds(const std::string& text);

// Sorts the entries and returns the moment of each in microseconds since the trace began; at_us
// stays as it was written. Entries of one moment keep their order. A header without a readable time
// follows what is before it.
std::vector<std::uint64_t> put_on_one_clock(std::vector<trace::Entry>& entries);

struct TraceFiles {
  std::vector<trace::Entry> entries;
  std::vector<std::string> remarks;  // a part of a trace; a last line that was cut off
  std::string problem;               // empty: all was read; else one line
};

TraceFiles read_trace_files(const std::vector<std::string>& paths);
void read_trace(InputFile& file, TraceFiles& all);

// Of one file: a browser shows no more.
inline constexpr std::uint64_t most_trace_bytes = std::uint64_t{64} << 20;

// --- fact text -----------------------------------------------------------------------------------

// A fact in words, and what kind of happening it is. Facts that this program does not know are
// shown with all their fields.
//
//   text_of(Fact{"fault", {{"what", "crash-host"}}}) == "fault: crash-host"

// Everything that the facts say of a host, gathered into one word and one text.
//
//   HostWords host;  host.tell("daemon", {{"state", "frozen"}});
//   host.state();   // "impaired"
//   host.text();    // "up, member, daemon frozen"
class HostWords {
 public:
  // The facts host, daemon, member, network and admin; others say nothing about a host.
  bool tell(const std::string& fact, const std::map<std::string, std::string>& fields);

  std::string state() const;  // down, frozen, apart (no member), impaired, up
  std::string text() const;

 private:
  std::string host_ = "up";
  std::string daemon_ = "up";
  std::string member_ = "yes";
  std::string admin_ = "served";
  std::set<std::string> cut_;
};

std::string field_of(const trace::Fact& fact, const std::string& name);  // empty: it has none
Topic kind_of(const trace::Fact& fact);
std::string text_of(const trace::Fact& fact);
// "claim 4: moving from n1 to n2"
std::string claim_text(const trace::Fact& claim);
// "paused (user)", "shut off", "nothing here"
std::string copy_text(const trace::Fact& domain);

}  // namespace xvm::sim::view
