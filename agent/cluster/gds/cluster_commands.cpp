#include "agent/cluster/gds/cluster_commands.hpp"

#include "agent/cluster/gds/resource_status.hpp"
#include "agent/guest/driver/driver.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <system_error>
#include <thread>

namespace xvm::agent {

namespace {

std::string_view without_trailing_blanks(std::string_view line) {
  const std::size_t last = line.find_last_not_of(" \t\r");
  return last == std::string_view::npos ? std::string_view{} : line.substr(0, last + 1);
}

// The only line of the answer; empty when it has none or more.
std::string_view only_line(const AnswerLines& answer) {
  return answer.size() == 1 ? std::string_view(answer.front()) : std::string_view{};
}

template <std::size_t n>
bool is_one_of(std::string_view word, const std::array<std::string_view, n>& words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

constexpr std::array absent{"OFFLINE"sv, "UNMANAGED"sv};
constexpr std::array present{"ONLINE"sv, "ONLINE_FAULTED"sv, "ERROR_STOP_FAILED"sv,
                             "PENDING_ONLINE_BLOCKED"sv};
constexpr std::array passing{"PENDING_ONLINE"sv, "PENDING_OFFLINE"sv};
constexpr std::array good_status{"OK"sv, "UNKNOWN"sv, "OFFLINE"sv};

}  // namespace

AnswerLines lines_of(std::string_view output) {
  AnswerLines lines;
  while (!output.empty()) {
    const std::size_t end = std::min(output.find('\n'), output.size());
    lines.emplace_back(without_trailing_blanks(output.substr(0, end)));
    output.remove_prefix(std::min(end + 1, output.size()));
  }
  return lines;
}

OnOffSwitch on_off_of(const AnswerLines& answer) {
  const std::string_view word = only_line(answer);
  if (word == "ENABLED") return OnOffSwitch::enabled;
  if (word == "DISABLED") return OnOffSwitch::disabled;
  return OnOffSwitch::unreadable;
}

RgState rg_state_of(const AnswerLines& answer) {
  const std::string_view word = only_line(answer);
  if (word == "ONLINE") return RgState::online;
  if (word == "PENDING_OFFLINE") return RgState::pending_offline;
  return presence_of(answer) == Presence::unreadable ? RgState::unreadable : RgState::other;
}

std::optional<bool> is_up(const AnswerLines& answer) {
  const std::string_view word = only_line(answer);
  if (word == "UP") return true;
  if (word == "DOWN") return false;
  return std::nullopt;
}

Presence presence_of(const AnswerLines& answer) {
  const std::string_view word = only_line(answer);
  if (is_one_of(word, absent)) return Presence::offline;
  if (is_one_of(word, present)) return Presence::online;
  return is_one_of(word, passing) ? Presence::in_passage : Presence::unreadable;
}

bool status_is_ok(const AnswerLines& answer) {
  return !answer.empty() && is_one_of(answer.front(), good_status);
}

std::optional<bool> boolean_extension(const AnswerLines& answer) {
  if (answer.size() != 2 || answer[0] != "BOOLEAN") return std::nullopt;
  if (answer[1] == "TRUE") return true;
  if (answer[1] == "FALSE") return false;
  return std::nullopt;
}

std::vector<std::string> names_of(const AnswerLines& answer) {
  std::vector<std::string> names;
  std::copy_if(answer.begin(), answer.end(), std::back_inserter(names),
               [](const std::string& line) { return !line.empty(); });
  return names;
}

namespace {

using Clock = std::chrono::steady_clock;

constexpr std::size_t asked_side_by_side = 8;
constexpr std::int64_t seqid_pause_ms = 1'000;
constexpr std::int64_t first_reconf_pause_ms = 100;
constexpr std::int64_t longest_reconf_pause_ms = 2'000;

bool says(const CommandRun& run, int code, const char* name) {
  if (run.end != CommandEnd::exited || run.number == 0) return false;
  return run.number == code || run.errors.find(name) != std::string::npos;
}

ClusterAnswer answer_of(const CommandRun& run) {
  ClusterAnswer answer{.end = AnswerEnd::none,
                       .started = run.end != CommandEnd::not_started,
                       .lines = {},
                       .note = run.note};
  if (run.end != CommandEnd::exited) return answer;
  answer.end = run.number == 0 ? AnswerEnd::given : AnswerEnd::refused;
  if (run.number == 0) answer.lines = lines_of(run.output);
  return answer;
}

}  // namespace

ClusterCommands::ClusterCommands(ClusterCommandSettings settings, std::uint32_t bound_ms)
    : settings_(std::move(settings)),
      environment_(own_environment()),
      deadline_(Clock::now() + std::chrono::milliseconds(bound_ms)) {}

std::int64_t ClusterCommands::left_ms() const {
  return std::chrono::ceil<std::chrono::milliseconds>(deadline_ - Clock::now()).count();
}

std::int64_t ClusterCommands::pause_ms(const CommandRun& run, int times_asked) const {
  if (says(run, settings_.seqid_code, "SCHA_ERR_SEQID")) return seqid_pause_ms;
  if (says(run, settings_.reconf_code, "SCHA_ERR_RECONF") ||
      says(run, settings_.state_code, "SCHA_ERR_STATE")) {
    return std::min(first_reconf_pause_ms << std::min(times_asked - 1, 10),
                    longest_reconf_pause_ms);
  }
  return 0;
}

ClusterAnswer ClusterCommands::ask(const ClusterQuestion& question) const {
  CommandOrder order{.program = settings_.folder + "/" + question.program,
                     .words = question.words,
                     .environment = environment_};
  for (int asked = 1;; ++asked) {
    const std::int64_t left = left_ms();
    if (left <= 0) {
      return {.end = AnswerEnd::none,
              .started = false,
              .lines = {},
              .note = fmt::format("{} was not run: no time left", order.program)};
    }
    order.timeout_ms = static_cast<std::uint32_t>(left);
    const CommandRun run = run_command(order);
    ClusterAnswer answer = answer_of(run);
    // The numbers are those of scha_*; pmfadm has its own.
    const bool is_scha = question.program.rfind("scha_", 0) == 0;
    const std::int64_t pause = is_scha ? pause_ms(run, asked) : 0;
    if (pause == 0) return answer;
    if (pause >= left_ms()) {
      answer.end = AnswerEnd::none;
      answer.note += fmt::format("; tried {} times", asked);
      return answer;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(pause));
  }
}

std::vector<ClusterAnswer> ClusterCommands::ask_all(
    const std::vector<ClusterQuestion>& questions) const {
  std::vector<ClusterAnswer> answers(questions.size());
  std::atomic<std::size_t> next{0};
  const auto work = [&] {
    for (std::size_t i = next++; i < questions.size(); i = next++) answers[i] = ask(questions[i]);
  };
  std::vector<std::thread> others;
  while (others.size() + 1 < std::min(questions.size(), asked_side_by_side)) {
    try {
      others.emplace_back(work);
    } catch (const std::system_error&) {
      break;  // no more threads to be had: fewer side by side then
    }
  }
  work();
  for (std::thread& other : others) other.join();
  return answers;
}

bool cluster_commands_present(const std::string& folder) {
  struct stat found {};
  if (::stat(folder.c_str(), &found) == 0) return S_ISDIR(found.st_mode);
  return errno != ENOENT && errno != ENOTDIR;
}

namespace {

// SUNW.gds has no such property and refuses the question: its services are always under PMF.
bool is_pmf_managed(const ClusterCommands& cluster, const std::string& resource,
                    const std::string& group) {
  const ClusterAnswer answer = cluster.ask(
      {"scha_resource_get", {"-O", "EXTENSION", "-R", resource, "-G", group, "PMF_managed"}});
  return boolean_extension(answer.lines).value_or(true);
}

ProcessMonitorEnd not_silenced(const ClusterAnswer& answer) {
  const bool may_be_done = answer.started && answer.end == AnswerEnd::none;
  return {may_be_done ? CallOutcome::unknown : CallOutcome::refused, answer.note};
}

}  // namespace

ProcessMonitorEnd silence_pmf(const ClusterCommands& cluster, const std::string& resource,
                              const std::string& group) {
  if (!is_pmf_managed(cluster, resource, group)) return {CallOutcome::ok, {}};
  const std::string tag = group + "," + resource + ",0.svc";
  const auto is_gone = [&](const ClusterAnswer& query) { return query.end == AnswerEnd::refused; };
  const ClusterAnswer query = cluster.ask({"pmfadm", {"-q", tag}});
  if (is_gone(query)) return {CallOutcome::ok, {}};
  if (query.end != AnswerEnd::given) return not_silenced(query);
  const ClusterAnswer silenced = cluster.ask({"pmfadm", {"-s", tag}});
  if (silenced.end == AnswerEnd::given) return {CallOutcome::ok, {}};
  // The tag may have gone between the two, and a killed pmfadm may have done its work.
  if (is_gone(cluster.ask({"pmfadm", {"-q", tag}}))) return {CallOutcome::ok, {}};
  return not_silenced(silenced);
}

}  // namespace xvm::agent
