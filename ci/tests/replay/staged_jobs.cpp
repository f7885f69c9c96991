#include "ci/tests/replay/staged_jobs.hpp"

#include "sim/replay/cluster.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <thread>

namespace xvm::lab {

// --- journal -------------------------------------------------------------------------------------

namespace {

template <class E>
bool read_word(std::istream& in, E& into) {
  std::string word;
  if (!(in >> word)) return false;
  const auto value = from_text<E>(word);
  if (value) into = *value;
  return value.has_value();
}

template <class T>
bool read_number(std::istream& in, T& into) {
  unsigned number = 0;
  if (!(in >> number)) return false;
  into = static_cast<T>(number);
  return true;
}

}  // namespace

std::string line_of(const StageLine& e) {
  std::string line =
      fmt::format("{} {} {} {} {}", to_text(e.moment), e.node, e.domain, to_text(e.work), e.pid);
  if (e.moment == Moment::held) {
    line += fmt::format(" {} {} {} {} {} {}", e.number, static_cast<unsigned>(e.call.asked),
                        static_cast<unsigned>(e.call.stage), static_cast<unsigned>(e.call.node),
                        static_cast<unsigned>(e.call.other), e.call.detail);
  }
  if (e.moment == Moment::end) line += fmt::format(" {} {}", to_text(e.result), to_text(e.reason));
  return line + "\n";
}

std::optional<StageLine> entry_of(const std::string& line) {
  std::istringstream in(line);
  StageLine e;
  const bool known = read_word(in, e.moment) && (in >> e.node >> e.domain) &&
                     read_word(in, e.work) && (in >> e.pid);
  if (!known) return std::nullopt;
  bool whole = true;
  if (e.moment == Moment::held) {
    whole = read_number(in, e.number) && read_number(in, e.call.asked) &&
            read_number(in, e.call.stage) && read_number(in, e.call.node) &&
            read_number(in, e.call.other) && read_number(in, e.call.detail);
  }
  if (e.moment == Moment::end) whole = read_word(in, e.result) && read_word(in, e.reason);
  return whole ? std::optional(e) : std::nullopt;
}

void append(const std::string& file, const StageLine& entry) {
  const int descriptor = ::open(file.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
  if (descriptor < 0) return;
  const std::string line = line_of(entry);
  [[maybe_unused]] const auto written = ::write(descriptor, line.data(), line.size());
  ::close(descriptor);
}

std::vector<StageLine> JournalReader::news() {
  std::vector<StageLine> found;
  std::ifstream file(file_);
  file.seekg(read_);
  for (std::string line; std::getline(file, line) && !file.eof();) {
    read_ = file.tellg();
    if (const auto entry = entry_of(line)) found.push_back(*entry);
  }
  return found;
}

// --- staged jobs ---------------------------------------------------------------------------------

namespace {

namespace files = std::filesystem;

// False: the answer is lost.
bool pass(const Stage& stage, sim::Call call, sim::Stage moment, unsigned number) {
  const bool did = moment == sim::Stage::landed;
  call.stage = moment;
  const StageLine held{.moment = Moment::held,
                       .node = stage.node,
                       .domain = stage.domain,
                       .work = stage.work,
                       .pid = ::getpid(),
                       .number = number,
                       .call = call};
  return wait_for_go(stage, hold_name(stage.work, sim::request_of(call), did), held);
}

[[noreturn]] void never_answer() {
  while (true) ::pause();
}

}  // namespace

std::string journal_of(const std::string& folder) { return folder + "/journal"; }

std::string hold_name(sim::Work work, sim::Request request, bool did) {
  return fmt::format("hold.{}.{}.{}", to_text(work), to_text(request), did ? "did" : "asks");
}

std::string hold_name(sim::Work work) { return fmt::format("hold.{}.begins", to_text(work)); }

std::string go_name(const StageLine& held) {
  const std::string what = held.moment == Moment::begin ? "begin" : fmt::format("{}", held.number);
  return fmt::format("go.{}.{}.{}", held.node, held.pid, what);
}

bool wait_for_go(const Stage& stage, const std::string& hold, const StageLine& held) {
  std::error_code error;
  const files::path order = stage.folder + "/" + hold;
  const bool waits = files::exists(order, error);
  if (waits || held.moment == Moment::begin) append(journal_of(stage.folder), held);
  if (!waits) return true;
  const files::path go = stage.folder + "/" + go_name(held);
  // The order is taken back when the performance is over: nobody is left waiting.
  while (!files::exists(go, error) && files::exists(order, error)) {
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  std::string word;
  std::ifstream(go) >> word;
  files::remove(go, error);
  return word != "lose";
}

agent::Job StagedJobs::job_for(const Action& action) {
  agent::Job job = jobs_.job_for(action);
  const auto call = sim::call_for(action);
  if (!call) return job;
  const unsigned number = numbers_;
  numbers_ += 2;
  job.call = [stage = stage_, call = *call, number, go = std::move(job.call)]() -> agent::Answer {
    if (!pass(stage, call, sim::Stage::asked, number)) never_answer();
    agent::Answer answer = go();
    if (!pass(stage, call, sim::Stage::landed, number + 1)) never_answer();
    return answer;
  };
  return job;
}

// --- method --------------------------------------------------------------------------------------

std::string host_name() {
  char name[256] = "";
  ::gethostname(name, sizeof name - 1);
  return name;
}

StagedMethod::StagedMethod(Stage stage) : stage_(std::move(stage)) {
  entry_.node = stage_.node;
  entry_.domain = stage_.domain;
  entry_.work = stage_.work;
  entry_.pid = ::getpid();
  wait_for_go(stage_, hold_name(stage_.work), entry_);
}

agent::CallResult StagedMethod::carry_out(const agent::Options& options) {
  return agent::call_method(options, [this](agent::JobMaker& jobs) {
    return std::make_unique<StagedJobs>(jobs, stage_);
  });
}

void StagedMethod::end(Result result, Reason reason) {
  entry_.moment = Moment::end;
  entry_.result = result;
  entry_.reason = reason;
  append(journal_of(stage_.folder), entry_);
}

}  // namespace xvm::lab
