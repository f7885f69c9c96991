#include "agent/system/process/plugin_run.hpp"

#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

namespace xvm::agent {

namespace {

std::vector<std::string_view> split(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    const std::size_t end = text.find('\n');
    lines.push_back(text.substr(0, end));
    text = end == std::string_view::npos ? std::string_view{} : text.substr(end + 1);
  }
  return lines;
}

std::string cleaned(std::string_view line) {
  if (!line.empty() && line.back() == '\r') line.remove_suffix(1);
  std::string out(line.substr(0, plugin_output_line_bytes));
  for (char& c : out) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '\t')
      c = ' ';
    else if (byte < 0x20 || byte == 0x7f)
      c = '?';
  }
  return out;
}

}  // namespace

void PluginOutput::add(std::string_view bytes) {
  const std::size_t room = plugin_output_kept_bytes - kept_.size();
  const std::size_t taken = std::min(room, bytes.size());
  kept_.append(bytes.substr(0, taken));
  dropped_ += bytes.size() - taken;
}

std::vector<std::string> PluginOutput::lines() const {
  std::vector<std::string> lines;
  for (const std::string_view line : split(kept_)) {
    if (lines.size() == plugin_output_kept_lines) break;
    lines.push_back(cleaned(line));
  }
  return lines;
}

bool PluginOutput::is_cut() const {
  const std::vector<std::string_view> all = split(kept_);
  return dropped_ > 0 || all.size() > plugin_output_kept_lines ||
         std::any_of(all.begin(), all.end(),
                     [](std::string_view line) { return line.size() > plugin_output_line_bytes; });
}

namespace {

// Empty when the file can be executed.
std::string refusal_of(const std::string& path) {
  struct stat st {};
  if (::stat(path.c_str(), &st) != 0) return fmt::format("{}: {}", path, std::strerror(errno));
  if (S_ISDIR(st.st_mode)) return fmt::format("{} is a directory, not a program", path);
  if (!S_ISREG(st.st_mode)) return fmt::format("{} is not a regular file", path);
  if (::access(path.c_str(), X_OK) != 0) {
    return fmt::format("{} is not executable: chmod +x", path);
  }
  return {};
}

ProgramFile look_up(const std::string& name) {
  std::string_view rest = plugin_path;
  while (!rest.empty()) {
    const std::size_t end = rest.find(':');
    std::string path = fmt::format("{}/{}", rest.substr(0, end), name);
    if (refusal_of(path).empty()) return {std::move(path), {}};
    rest = end == std::string_view::npos ? std::string_view{} : rest.substr(end + 1);
  }
  return {{},
          fmt::format("program '{}' not found in {}: use its absolute path", name, plugin_path)};
}

}  // namespace

ProgramFile find_program(const std::string& word) {
  if (word.empty()) return {{}, "the program name is empty"};
  if (word.find('/') == std::string::npos) return look_up(word);
  if (word.front() != '/') {
    return {{}, fmt::format("'{}' is a relative path: use an absolute path", word)};
  }
  std::string error = refusal_of(word);
  if (!error.empty()) return {{}, std::move(error)};
  return {word, {}};
}

namespace {

constexpr std::uint8_t complete_failure = 100;

void add_to(std::string& note, const std::string& text) {
  if (!note.empty()) note += "; ";
  note += text;
}

PluginRun report(const PluginOrder& order, const RunEnd& end, pid_t pid,
                 const PluginOutput& output) {
  PluginRun run;
  run.output_lines = output.lines();
  if (!end.in_time) {
    run.returned = {PluginEnd::timed_out, 0};
    run.note = fmt::format("timed out after {} ms; its process group was killed", order.timeout_ms);
  } else if (!end.how.known || end.how.by_signal) {
    run.returned = {PluginEnd::exited, complete_failure};
    run.note = end.how.known ? fmt::format("killed by signal {} ({})", end.how.number,
                                           signal_text(end.how.number))
                             : "its exit status was lost: this program ignores SIGCHLD";
  } else {
    run.returned = {PluginEnd::exited, static_cast<std::uint8_t>(end.how.number)};
  }
  if (!end.gone) {
    add_to(run.note, fmt::format("process {} is still running after SIGKILL", pid));
  }
  if (output.is_cut()) {
    add_to(run.note, fmt::format("output truncated to {} lines of {} bytes",
                                 plugin_output_kept_lines, plugin_output_line_bytes));
  }
  return run;
}

PluginRun not_started(std::string why) { return {{PluginEnd::not_started, 0}, {}, std::move(why)}; }

std::string refused_start(const std::string& program, int error) {
  if (error == ENOEXEC) {
    return fmt::format("{} is neither a program nor a script that starts with #!", program);
  }
  if (error == ENOENT) return fmt::format("the interpreter of {} does not exist", program);
  return fmt::format("cannot start {}: {}", program, std::strerror(error));
}

std::vector<std::string> environment_lines(const Environment& environment) {
  std::vector<std::string> lines;
  const auto given = [&](std::string_view name) {
    return std::any_of(environment.begin(), environment.end(),
                       [&](const auto& entry) { return entry.first == name; });
  };
  if (!given("PATH")) lines.push_back(fmt::format("PATH={}", plugin_path));
  if (!given("LC_ALL")) lines.emplace_back("LC_ALL=C");
  for (const auto& [name, value] : environment) lines.push_back(name + "=" + value);
  return lines;
}

}  // namespace

PluginRun run_plugin(const PluginOrder& order) {
  const SplitWords command = split_words(order.command_line);
  if (!command.error.empty()) return not_started(command.error);
  const ProgramFile program = find_program(command.words.front());
  if (!program.error.empty()) return not_started(program.error);
  OutputPipe pipe = make_output_pipe();
  if (!pipe.read_end.valid()) {
    return not_started(
        fmt::format("cannot create a pipe for its output: {}", std::strerror(errno)));
  }
  // One pipe for both streams: the order of writing is kept.
  ChildProcess child =
      ChildProcess::start(program.path, command.words, environment_lines(order.environment),
                          {pipe.write_end.get(), pipe.write_end.get()});
  pipe.write_end = Descriptor();
  if (child.error() != 0) return not_started(refused_start(program.path, child.error()));
  PluginOutput output;
  std::vector<ChildOutput> outputs;
  outputs.push_back({std::move(pipe.read_end), [&](std::string_view bytes) { output.add(bytes); }});
  const RunEnd end = follow(child, outputs,
                            {.timeout_ms = order.timeout_ms,
                             .term_grace_ms = order.term_grace_ms,
                             .kill_wait_ms = order.kill_wait_ms});
  return report(order, end, child.pid(), output);
}

Environment plugin_environment(const PluginSubject& subject) {
  return {{"XVM_DOMAIN", subject.domain},
          {"XVM_UUID", subject.uuid},
          {"XVM_RESOURCE", subject.resource},
          {"XVM_GROUP", subject.group},
          {"XVM_NODE", subject.node}};
}

}  // namespace xvm::agent
