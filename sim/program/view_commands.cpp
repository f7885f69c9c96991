#include "sim/program/simulator.hpp"

#include "model/text/foreign_text.hpp"
#include "sim/replay/player.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/view/timeline.hpp"
#include "sim/view/views.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

namespace xvm::sim {

// --- seeded trace --------------------------------------------------------------------------------

AboutRun about_seed(const Campaign& c, const RunOptions& options) {
  AboutRun about;
  about.version = XVM_VERSION;
  about.name = fmt::format("seed {}", options.seed);
  about.engine = std::string(to_text(options.formation.engine));
  about.repeat = fmt::format("{} run --seed {} {}", called_as(), options.seed, repeat_words(c));
  about.drawn = text_of(options);
  return about;
}

RunResult trace_first_seed(const Campaign& c, const EntrySink& sink) {
  const RunOptions options = options_for(c, c.first);
  return with_course(
      options, [&](auto& course) { return run_traced(course, about_seed(c, options), sink); });
}

// --- source --------------------------------------------------------------------------------------

void ViewSource::add_to(CLI::App& command) {
  auto* files = command.add_option("FILE", files_,
                                   "a scenario, or traces (NDJSON) of xvm-sim or control_xvm");
  command
      .add_option(
          "--engine", engine_,
          "of a scenario for several: gds, gds-80 or pacemaker; of a seed: gds or pacemaker")
      ->check(CLI::IsMember({"gds", "gds-80", "pacemaker"}));
  auto* seed = command.add_option("--seed", seed_, "run this seed instead");
  seed->excludes(files);
  command.add_option("--setup", engine_, "of the seed: protect, varied or typical")
      ->check(CLI::IsMember({"protect", "varied", "typical", "jobs", "health", "placement"}))
      ->needs(seed)
      ->excludes("--engine");
  command.add_option("--nodes", campaign_.size.nodes, "of the seed: 1 to 16 [3]")
      ->check(CLI::Range(1, 16))
      ->needs(seed);
  command.add_option("--domains", campaign_.size.domains, "of the seed: 1 to 64 [3]")
      ->check(CLI::Range(1, 64))
      ->needs(seed);
  command.add_option("--fault", campaign_.fault, "of the seed: this kind of fault alone, or none")
      ->check(CLI::IsMember(fault_words()))
      ->needs(seed);
}

std::optional<std::vector<trace::Entry>> ViewSource::read_files() const {
  view::TraceFiles read;
  if (files_.size() == 1) {
    InputFile file(files_[0], view::most_trace_bytes);
    if (!file.has_trouble() && !file.holds_trace()) return perform_scenario(file);
    view::read_trace(file, read);
  } else {
    read = view::read_trace_files(files_);
  }
  for (const std::string& remark : read.remarks) fmt::print(stderr, "xvm-sim: {}\n", remark);
  if (read.problem.empty()) return std::move(read.entries);
  fmt::print(stderr, "xvm-sim: {}\n", read.problem);
  return std::nullopt;
}

// The first engine that the scenario names, or the one that was asked for.
std::optional<std::vector<trace::Entry>> ViewSource::perform_scenario(InputFile& input) const {
  const std::string& file = input.name();
  const Parsed parsed = parse(input.text(longest_scenario));
  if (input.has_trouble() || !parsed) {
    const Problem problem = input.has_trouble() ? Problem{0, input.trouble()} : parsed.error();
    fmt::print(stderr, "xvm-sim: {}\n", text_of(file, problem));
    return std::nullopt;
  }
  const Scenario& s = *parsed;
  const EngineWord engine = from_text<EngineWord>(engine_).value_or(s.engines.front());
  std::vector<trace::Entry> entries;
  const AboutRun about{.engine = std::string(to_text(engine)),
                       .version = XVM_VERSION,
                       .name = s.name,
                       .repeat = fmt::format("{} replay --engine {} {}", called_as(),
                                             to_text(engine), text::shell_word(file)),
                       .drawn = s.description};
  const Performance p =
      perform(s, engine, s.seed, {}, {about, [&](const trace::Entry& e) { entries.push_back(e); }});
  if (p.problem) fmt::print(stderr, "xvm-sim: {}\n", text_of(file, *p.problem));
  if (entries.empty()) return std::nullopt;
  return entries;
}

std::optional<std::vector<trace::Entry>> ViewSource::load_entries() const {
  if (!files_.empty()) return read_files();
  if (!seed_) {
    fmt::print(stderr, "xvm-sim: name a scenario or a trace, or a seed with --seed N\n");
    return std::nullopt;
  }
  Campaign campaign = campaign_;
  campaign.first = campaign.last = *seed_;
  if (!engine_.empty()) campaign.setup = from_text<Setup>(engine_).value_or(Setup::gds);
  std::vector<trace::Entry> entries;
  trace_first_seed(campaign, [&](const trace::Entry& e) { entries.push_back(e); });
  return entries;
}

std::optional<view::Timeline> ViewSource::load() const {
  auto entries = load_entries();
  if (!entries) return std::nullopt;
  return view::timeline_of(std::move(*entries));
}

bool write_whole(const std::string& path, const std::string& text) {
  if (path == "-") {
    fmt::print("{}", text);
    return true;
  }
  const std::error_code error = replace_file(path, text);
  if (error) fmt::print(stderr, "xvm-sim: {} cannot be written: {}\n", path, error.message());
  return !error;
}

// --- diagram command -----------------------------------------------------------------------------

namespace {

struct DrawWords {
  ViewSource source;
  std::string format = "text";
  std::string output = "-";
  view::Selection selection{};
  double from_s = 0;
  double to_s = 1e12;
};

// Nothing is drawn of a node or domain that is not there: a misspelt name must not look like quiet.
bool knows(const std::vector<std::string>& names, const std::string& name, const char* option) {
  if (name.empty() || std::find(names.begin(), names.end(), name) != names.end()) return true;
  std::string known;
  for (const std::string& n : names) known += " " + n;
  fmt::print(stderr, "xvm-sim: {}: '{}' is not in the trace; there are:{}\n", option, name, known);
  return false;
}

std::string drawn(const view::Timeline& t, const DrawWords& w) {
  if (w.format == "mermaid") return view::mermaid_of(t, w.selection);
  return w.format == "chrome" ? view::chrome_of(t) : view::columns_of(t, w.selection);
}

int draw(DrawWords& w) {
  const auto timeline = w.source.load();
  if (!timeline) return 2;
  if (!knows(timeline->nodes, w.selection.node, "--node")) return 2;
  if (!knows(timeline->domains, w.selection.domain, "--domain")) return 2;
  w.selection.from_us = static_cast<std::uint64_t>(w.from_s * 1e6);
  w.selection.to_us = static_cast<std::uint64_t>(w.to_s * 1e6);
  return write_whole(w.output, drawn(*timeline, w)) ? 0 : 2;
}

}  // namespace

void add_diagram(CLI::App& app, int& exit_code) {
  const auto words = std::make_shared<DrawWords>();
  CLI::App* diagram = app.add_subcommand("diagram", "Show a run as text or as a diagram");
  words->source.add_to(*diagram);
  diagram->add_option("--format", words->format, "text, mermaid or chrome [text]")
      ->check(CLI::IsMember({"text", "mermaid", "chrome"}));
  diagram->add_option("-o,--output", words->output, "a file [- is standard output]");
  diagram->add_option("--node", words->selection.node, "what concerns this node");
  diagram->add_option("--domain", words->selection.domain, "what concerns this domain");
  diagram->add_option("--from", words->from_s, "seconds")->check(CLI::Range(0.0, 1e12));
  diagram->add_option("--to", words->to_s, "seconds")->check(CLI::Range(0.0, 1e12));
  diagram->add_flag("--story", words->selection.key_only, "without questions, answers and routine");
  diagram->callback([words, &exit_code] { exit_code = draw(*words); });
}

// --- report command ------------------------------------------------------------------------------

namespace {

struct ReportWords {
  ViewSource source;
  std::string output;
};

int write_report(const ReportWords& words) {
  const auto timeline = words.source.load();
  if (!timeline || !write_whole(words.output, view::page_of(*timeline))) return 2;
  if (words.output != "-") {
    fmt::print("{}: {} events of {} nodes{}\n", words.output, timeline->happenings.size(),
               timeline->nodes.size(), timeline->violations.empty() ? "" : "; it did not end well");
  }
  return 0;
}

}  // namespace

void add_report(CLI::App& app, int& exit_code) {
  const auto words = std::make_shared<ReportWords>();
  CLI::App* report = app.add_subcommand("report", "Write a run as one HTML file");
  words->source.add_to(*report);
  report->add_option("-o,--output", words->output, "the HTML file; - is standard output")
      ->required();
  report->callback([words, &exit_code] { exit_code = write_report(*words); });
}

}  // namespace xvm::sim
