#include "sim/flaws/planted_bugs.hpp"

#include "model/machine/testing/walk.hpp"
#include "sim/replay/shrink.hpp"
#include "sim/scenario/parse.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <iterator>
#include <stdexcept>

namespace xvm::sim {

// --- told timeline -------------------------------------------------------------------------------

namespace {

constexpr std::string_view nothing = "-";

// What the diary says of a copy, and the word for it in a narrow column; nullopt: of another thing.
struct CopyWords {
  std::string_view told;
  std::string_view word;
};
constexpr std::array copies{CopyWords{"runs", "runs"}, CopyWords{"is off", nothing},
                            CopyWords{"is paused", "paused"}, CopyWords{"is incomplete", "half"},
                            CopyWords{"is crashed", "crashed"}};

// Where the guest runs when the statements begin.
std::size_t first_place(const Scenario& s) {
  for (const Option& o : s.domains.front().options) {
    const bool names_first = o.word == OptionWord::prefer || o.word == OptionWord::only_on;
    if (names_first && !o.nodes.empty()) return index(o.nodes.front());
  }
  return 0;
}

}  // namespace

ToldTimeline::ToldTimeline(const Scenario& scenario)
    : scenario_(scenario), doing_(scenario.nodes.size(), std::string(nothing)) {
  if (!scenario.cold) doing_[first_place(scenario)] = "runs";
  text_ = " seconds";
  for (const std::string& node : scenario.nodes) text_ += fmt::format("  {:<7}", node);
  text_ += "  what happens\n";
}

void ToldTimeline::add(std::int64_t at_us, std::string_view what) {
  if (began_us_ < 0) began_us_ = at_us;
  text_ += fmt::format("{:>8.1f}", static_cast<double>(at_us - began_us_) / 1e6);
  for (const std::string& doing : doing_) text_ += fmt::format("  {:<7}", doing);
  text_ += fmt::format("  {}\n", what);
}

std::string ToldTimeline::where() const {
  std::string text;
  for (std::size_t n = 0; n < doing_.size(); ++n) {
    if (doing_[n] == nothing) continue;
    text += fmt::format("{}{} on {}", text.empty() ? "" : ", ", doing_[n], scenario_.nodes[n]);
  }
  return text.empty() ? "it runs nowhere" : "it " + text;
}

// "n1  web runs": what the diary says of the first domain's copy there.
void ToldTimeline::note_copy(const std::string& node, std::string_view what) {
  const std::string& domain = scenario_.domains.front().name;
  if (!what.starts_with(domain + " ")) return;
  what.remove_prefix(domain.size() + 1);
  const auto copy = std::find_if(copies.begin(), copies.end(),
                                 [&](const CopyWords& c) { return c.told == what; });
  if (copy == copies.end()) return;
  for (std::size_t n = 0; n < doing_.size(); ++n) {
    if (scenario_.nodes[n] == node) doing_[n] = copy->word;
  }
}

void ToldTimeline::hear(std::int64_t at_us, const std::string& line) {
  const std::string node = line.substr(0, line.find(' '));
  const std::string what = line.substr(line.find_first_not_of(' ', node.size()));
  note_copy(node, what);
  add(at_us, node == "-" ? what : node + ": " + what);
}

// --- stories -------------------------------------------------------------------------------------

namespace {

constexpr std::array list{
    Story{
        "The last answer of a migration is lost",
        R"(The 2008 design migrates with the hypervisor's own protocol and acts on what the call returns (section 5). In the last step the target sets the guest going and
tells the source, which then ends its copy. Here that one answer is lost. The source waits, gives up and takes its guest back, as it must when it knows nothing.
Now the guest runs twice and writes to one disk from two memories. The shipped machine lets the copy arrive paused (R7): who runs on is written down first and
carried out afterwards.)",
        "migration/finish-reply-lost.scn"},
    Story{
        "An administrator changes his mind",
        R"(A guest migrates to another node, and before it is there the administrator switches it back home. The stop on the source ends well, because the guest has left.
The start at home finds no guest on its node, defines it and boots it: section 4 asks for no look at any other node. The first guest was never told to stop. The
shipped machine asks every node before it boots anything, and fetches what it finds (R3).)",
        "threads/move-is-taken-back-in-mid-copy.scn"},
    Story{
        "A start that does nothing, where nothing runs",
        R"(After a migration the start on the target shall do nothing: a flag in the administrative file system says so (sections 4 and 7). Between the stop and that start
the guest dies on its new node. The flag knows nothing of it. The start reports success, and the cluster believes a resource online that runs nowhere. In the
shipped machine the flag is a claim, which is believed only where the guest is seen (R5).)",
        "rules/no-op-start-looks-first.scn"},
    Story{
        "No answer is taken for a stopped guest",
        R"(The hypervisor's daemon dies, its guests live on. A stop asks for the state of the domain, gets no state, and finds nothing that it would have to stop. It reports
success, and the cluster manager is free to boot the guest elsewhere while the first one still runs. The shipped machine says so only on proof: when the
daemon is silent it asks for the emulator's process, and ends that (R1, R2).)",
        "faults/stop-with-a-silent-daemon.scn"},
    Story{
        "The only definition dies with its node",
        R"(The definition is exported once the guest has successfully started (section 4). The node loses power right in the first start, so that there is no export yet. The
other nodes have no idea how to build the guest: it is lost until somebody repairs the dead node.
The shipped machine exports before it creates (R8).)",
        "rules/definition-is-exported-before-the-first-boot.scn"},
    Story{
        "A dead node comes back with its definition",
        R"(Section 5 wants a domain defined on one node at any time, and leaves it to the stop to see to it. A node that freezes or loses power calls no
stop. The guest is started elsewhere, the node returns, and the domain is defined twice. Whoever starts it by hand there, or has it start with the host, runs it
twice. The shipped machine retires such definitions when it starts a guest, and a node that rejoins
sweeps what it does not hold (R9, R13).)",
        "cluster/node-death-is-fenced-before-the-start.scn"},
    Story{
        "Old memory over a newer disk",
        R"(The copy arrives paused now, and the last answer of the migration is lost again. The source takes its guest back and runs on; then its host dies. The guest's
disk is newer than the memory that waits on the target. Whoever goes on from that copy writes old memory over new data: it takes no second guest to lose
everything. The shipped machine condemns the copy, because nobody can prove that the source had not run on.
The guest boots anew.)",
        "rules/a-copy-that-was-run-past-is-condemned.scn", "stale-copy-committed"},
    Story{
        "Tidying up destroys the evidence",
        R"(A source that has neither a guest nor a definition any more is how a finished migration looks. Here the source had taken its guest back, and the guest powered off
later. ADMIN cannot be written, so the migration stays unsettled, and a stop tidies up: it removes the definition of a guest that is off. Now all looks as if the
migration had succeeded. The next start resumes a copy that is older than the disk. The shipped machine leaves that definition alone as long as the claim is
moving from there (R8).)",
        "rules/evidence-is-not-undefined.scn", "undefines-while-moving"},
    Story{
        "A call that nobody waits for any more",
        R"(A start is killed while its create waits in a libvirtd that hangs. The stop that follows finds nothing running and says so, which is true at that moment. The
guest boots on another node. Then the daemon goes on, finds the old call in its queue and carries it out. The shipped machine does not say stopped as long as a
call of its own may still take effect (R14).)",
        "rules/a-create-that-waits-is-not-forgotten.scn", "stragglers-forgotten"}};

}  // namespace

std::span<const Story> stories() { return list; }

// --- counterexamples -----------------------------------------------------------------------------

namespace {

Scenario read(const std::string& file) {
  std::ifstream stream(file, std::ios::binary);
  const Parsed parsed = parse(std::string{std::istreambuf_iterator<char>(stream), {}});
  if (!stream) throw std::runtime_error(file + ": cannot be read");
  if (!parsed) throw std::runtime_error(text_of(file, parsed.error()));
  return *parsed;
}

constexpr std::string_view head = R"(# Counterexamples

This page is printed by `xvm-flaws page` and held to its output by a test: nothing on it is written by hand but the sentences.

The agent that this project started from is described in [a design of 2008](design-2008.md). Built as it stands there, it loses data. Below are its failures as
a simulated cluster shows them: the same cluster, the same faults and the same scenario files that the shipped machine passes, with the missing rules planted as
flaws (`xvm-flaws --plant design-2008`). The columns say what the guest does on each node after the event: `runs`, `paused`, `half` of a migration, `crashed`,
`-` nothing. Claims stand for the flags of 2008. An invariant that breaks ends the story; [the rules](rules.md#invariants) list them.
The last three stories are of machines that lack a single rule.
)";

constexpr std::string_view table_head = R"(
## All planted bugs

Each is one mistake in an otherwise shipped machine. The invariants have to find it, by every engine that claims to; `xvm-flaws check` proves each claim
(`ci/test --long` does), and `xvm-flaws check NAME` repeats one. The shipped programs contain none of this: the mistakes are a layer in `sim/flaws/`
in front of the same tables, and with none planted the same seeds give the same events and the same searches the same numbers of states
(`sim/flaws/no_flaws_test.sh`).

| engine | looks at |
|---|---|
| seeds | random runs of a cluster on a virtual clock |
| a scenario | one written story, which the shipped machine passes |
| search | every course of a small cluster within bounds ([verification](verification.md)) |
| walks | one method alone, told whatever the ports allow, held against the rules of conduct (`model/machine/testing/walk.hpp`) |
| properties | schedules of at least 500 steps that RapidCheck draws (`proptests/cluster_test.cpp`) |

| bug | a machine that ... | rule | seeds find | a scenario finds | a search finds | walks find | properties find |
|---|---|---|---|---|---|---|---|
)";

std::string anchor(std::string_view title) {
  std::string text;
  for (const char c : title) {
    if (c == ' ') text += '-';
    if (std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-') {
      text += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    }
  }
  return text;
}

// The claim is the beginning of the rule's text.
std::string_view rule_of_walks(const PlantedBug& bug) {
  const std::string_view trips = bug.finds.walks.trips;
  for (std::size_t i = 0; !trips.empty() && i < enum_count<ConductRule>; ++i) {
    const std::string_view text = to_text(static_cast<ConductRule>(i));
    if (text.starts_with(trips)) return text;
  }
  return {};
}

std::string story_text(const Story& story, const std::string& scenarios) {
  const std::string file = scenarios + "/" + std::string(story.file);
  const Told wrong = told_by(find_bug(story.bug)->flaws, file);
  const Told shipped = told_by({}, file);
  return fmt::format(
      "\n## {}\n\n{}\n\n```\n{}```\n\nThe shipped machine, with the same file "
      "([{}](../../scenarios/{})): {}.\n",
      story.title, story.text, wrong.text, story.file, story.file,
      shipped.kind.empty() ? "all is as expected, and in the end " + shipped.where
                           : "FAILED, " + shipped.kind);
}

constexpr std::string_view harmless_head = R"(
## Rules that stand behind others

In a whole cluster these mistakes do no harm alone, because another rule makes up for them. They are found by walks, where nothing stands behind the method; and a search
over every course of two nodes shows that they break nothing there with every single fault, nor with an order of an administrator and a killed agent, a killed
daemon, a lost call, a crashed guest, or one node that loses ADMIN. `xvm-flaws --plant NAME,OTHER run` plants them together with others.

| bug | a machine that ... | rule | walks find | why it does no harm in a cluster |
|---|---|---|---|---|
)";

std::string harmless_row(const PlantedBug& bug) {
  return fmt::format("| `{}` | {} | {} | {} | {} |\n", bug.name, bug.mistake, bug.rule,
                     rule_of_walks(bug), bug.behind);
}

std::string bug_row(const PlantedBug& bug) {
  const Finds& f = bug.finds;
  const std::string scenario =
      f.scenario.file.empty()
          ? std::string()
          : fmt::format("{}: [{}](../../scenarios/{})", f.scenario.trips,
                        f.scenario.file.substr(f.scenario.file.find('/') + 1), f.scenario.file);
  return fmt::format("| `{}` | {} | {} | {} | {} | {} | {} | {} |\n", bug.name, bug.mistake,
                     bug.rule, f.seeds.trips, scenario, f.search.trips, rule_of_walks(bug),
                     f.properties.trips);
}

}  // namespace

Told told_by(FlawSet flaws, const std::string& file) {
  const Scenario scenario = read(file);
  ToldTimeline timeline(scenario);
  plant(flaws);
  const Performance p =
      perform(scenario, scenario.engines.front(), scenario.seed, timeline.teller());
  const std::string kind = failure_of(scenario).kind;
  plant({});
  if (!kind.empty()) timeline.add(p.simulated_us, "!! " + kind);
  return {timeline.text(), kind, timeline.where()};
}

std::string counterexamples_page(const std::string& scenarios) {
  std::string text(head);
  text += "\n";
  for (const Story& s : stories()) text += fmt::format("- [{}](#{})\n", s.title, anchor(s.title));
  text += "- [All planted bugs](#all-planted-bugs)\n";
  text += "- [Rules that stand behind others](#rules-that-stand-behind-others)\n";
  for (const Story& s : stories()) text += story_text(s, scenarios);
  text += table_head;
  for (const PlantedBug& bug : planted_bugs()) {
    if (bug.behind.empty()) text += bug_row(bug);
  }
  text += harmless_head;
  for (const PlantedBug& bug : planted_bugs()) {
    if (!bug.behind.empty()) text += harmless_row(bug);
  }
  return text;
}

}  // namespace xvm::sim
