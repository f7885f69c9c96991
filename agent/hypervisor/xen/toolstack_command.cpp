#include "agent/hypervisor/xen/toolstack_command.hpp"

#include "agent/hypervisor/emulator.hpp"
#include "agent/hypervisor/xen/listed_domain.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <memory>
#include <optional>
#include <thread>
#include <vector>

namespace xvm::agent {

namespace {

std::string_view scheme_of(std::string_view uri) { return uri.substr(0, uri.find(':')); }

bool is_path(std::string_view word) {
  return is_plain_word(word) && word.front() == '/' && word.find("..") == std::string_view::npos;
}

bool is_user_or_host(std::string_view word) {
  return is_plain_word(word) && word.find_first_of("/:@%") == std::string_view::npos;
}

// "root@node2:22" into host and port. Empty: it was understood.
std::string read_authority(std::string_view text, ToolstackAddress& address) {
  const std::size_t colon = text.find(':');
  const std::string_view host = text.substr(0, colon);
  const std::size_t at = host.find('@');
  const bool has_user = at != std::string_view::npos;
  if (has_user && !is_user_or_host(host.substr(0, at))) return "invalid user name";
  if (!is_user_or_host(has_user ? host.substr(at + 1) : host)) return "invalid host name";
  address.host = host;
  if (colon == std::string_view::npos) return {};
  address.port = text.substr(colon + 1);
  const bool digits = !address.port.empty() && address.port.size() <= 5 &&
                      std::all_of(address.port.begin(), address.port.end(),
                                  [](char c) { return c >= '0' && c <= '9'; });
  return digits ? "" : "invalid port number";
}

std::string* place_of(std::string_view key, ToolstackAddress& address) {
  if (key == "command") return &address.paths.command;
  if (key == "definitions") return &address.paths.definitions;
  if (key == "logs") return &address.paths.logs;
  if (key == "ssh") return &address.ssh;
  if (key == "keyfile") return &address.keyfile;
  if (key == "program") return &address.program;
  return nullptr;
}

// "command=/a&logs=/b". Every value is an absolute path.
std::string read_query(std::string_view text, ToolstackAddress& address) {
  while (!text.empty()) {
    const std::string_view pair = text.substr(0, text.find('&'));
    text.remove_prefix(std::min(pair.size() + 1, text.size()));
    const std::size_t equals = std::min(pair.find('='), pair.size());
    const std::string_view key = pair.substr(0, equals);
    std::string* place = place_of(key, address);
    if (place == nullptr) {
      return fmt::format(
          "unknown parameter '{}'; expected command, definitions, logs, ssh, keyfile or program",
          key);
    }
    const std::string_view value = pair.substr(std::min(equals + 1, pair.size()));
    if (!is_path(value))
      return fmt::format("{} must be an absolute path without special characters", key);
    *place = value;
  }
  return {};
}

std::string read_parts(std::string_view uri, ToolstackAddress& address) {
  const std::string_view scheme = scheme_of(uri);
  if (scheme.starts_with("xm")) address.paths.tool = Tool::xm;
  const bool remote = scheme.ends_with("+ssh");
  std::string_view rest = uri.substr(std::min(scheme.size() + 1, uri.size()));
  if (!rest.starts_with("//")) return "'//' is missing after the scheme";
  rest.remove_prefix(2);
  const std::size_t slash = std::min(rest.find('/'), rest.size());
  const std::string_view authority = rest.substr(0, slash);
  if (remote == authority.empty()) {
    return remote ? "the host is missing" : "a host requires the scheme xl+ssh or xm+ssh";
  }
  if (remote) {
    if (std::string bad = read_authority(authority, address); !bad.empty()) return bad;
  }
  rest.remove_prefix(std::min(slash + 1, rest.size()));
  if (!rest.empty() && rest.front() != '?') return "a path is not allowed";
  return read_query(rest.empty() ? rest : rest.substr(1), address);
}

}  // namespace

bool is_toolstack_uri(std::string_view uri) {
  const std::string_view scheme = scheme_of(uri);
  return scheme == "xl" || scheme == "xm" || scheme == "xl+ssh" || scheme == "xm+ssh";
}

bool is_plain_word(std::string_view word) {
  constexpr std::string_view signs = "_.+:@%/-";
  return !word.empty() && word.size() <= 200 && word.front() != '-' &&
         std::all_of(word.begin(), word.end(), [&](char c) {
           return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                  signs.find(c) != std::string_view::npos;
         });
}

AddressReading read_toolstack_uri(std::string_view uri) {
  if (!is_toolstack_uri(uri)) {
    return fmt::format("unsupported URI '{}'; expected xl:///, xm:///, xl+ssh:// or xm+ssh://",
                       uri);
  }
  ToolstackAddress address;
  const std::string bad = read_parts(uri, address);
  if (!bad.empty()) return fmt::format("invalid URI '{}': {}", uri, bad);
  return address;
}

std::string ssh_command_line(const ToolstackAddress& address) {
  std::string line = address.ssh +
                     " -T -o BatchMode=yes -o ConnectTimeout=5 -o ServerAliveInterval=5"
                     " -o ServerAliveCountMax=3";
  if (!address.keyfile.empty()) line += " -i " + address.keyfile;
  if (!address.port.empty()) line += " -p " + address.port;
  return line;
}

Descriptor input_of(std::string_view text) {
  const Descriptor file(::memfd_create("input", MFD_CLOEXEC));
  if (!file.valid()) return {};
  while (!text.empty()) {
    const ssize_t written = ::write(file.get(), text.data(), text.size());
    if (written <= 0) return {};
    text.remove_prefix(static_cast<std::size_t>(written));
  }
  if (::lseek(file.get(), 0, SEEK_SET) != 0) return {};
  return Descriptor(::fcntl(file.get(), F_DUPFD_CLOEXEC, 3));
}

namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

struct CloseFolder {
  void operator()(DIR* folder) const { ::closedir(folder); }
};

std::optional<pid_t> number(std::string_view text) {
  pid_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

bool has_line(std::string_view environment, std::string_view mark) {
  while (!environment.empty()) {
    const std::string_view line = environment.substr(0, environment.find('\0'));
    if (line == mark) return true;
    environment.remove_prefix(std::min(line.size() + 1, environment.size()));
  }
  return false;
}

// Program and verb of a command line. A script stands behind its interpreter: passed over.
void read_words(const std::string& line, MarkedProcess& process) {
  std::vector<std::string> words;
  for (std::size_t at = 0; at < line.size() && words.size() < 3;) {
    const std::size_t end = std::min(line.find('\0', at), line.size());
    words.push_back(line.substr(at, end - at));
    at = end + 1;
  }
  const auto name_of = [](const std::string& path) { return path.substr(path.rfind('/') + 1); };
  words.resize(3);
  std::size_t first = 0;
  const std::string interpreter = name_of(words[0]);
  const bool is_script = interpreter == "sh" || interpreter.starts_with("python");
  if (is_script && words[1].starts_with("/")) first = 1;
  process.program = name_of(words[first]);
  process.verb = words[first + 1];
}

// A command of ours is no session leader: it was begun in its caller's session.
std::optional<MarkedProcess> marked(pid_t pid, const std::string& mark) {
  const auto environment = read_proc_file(fmt::format("/proc/{}/environ", pid));
  if (!environment || !has_line(*environment, mark)) return std::nullopt;
  const auto stat = read_proc_stat(pid);
  if (!stat || stat->is_over()) return std::nullopt;
  const pid_t group = ::getpgid(pid);
  if (group < 0 || group == ::getsid(pid)) return std::nullopt;
  MarkedProcess process{pid, group, {}, {}};
  read_words(read_proc_file(fmt::format("/proc/{}/cmdline", pid)).value_or(""), process);
  return process;
}

bool is_toolstack(const std::string& program) {
  return program == "xl" || program == "xm" || program.starts_with("libxl-save");
}

bool wait_until_gone(const std::string& mark, int patience_ms) {
  const auto deadline = Clock::now() + milliseconds(patience_ms);
  for (;;) {
    const MarkedProcesses now = find_marked(mark);
    if (now.known && now.processes.empty()) return true;
    if (Clock::now() >= deadline) return false;
    std::this_thread::sleep_for(milliseconds(20));
  }
}

}  // namespace

MarkedProcesses find_marked(const std::string& mark) {
  const std::unique_ptr<DIR, CloseFolder> proc(::opendir("/proc"));
  MarkedProcesses found{proc != nullptr, {}};
  while (proc) {
    const dirent* entry = ::readdir(proc.get());
    if (entry == nullptr) break;
    const auto pid = number(static_cast<const char*>(entry->d_name));
    if (!pid) continue;
    if (auto process = marked(*pid, mark)) found.processes.push_back(std::move(*process));
  }
  return found;
}

bool end_copy(const std::string& mark, int patience_ms) {
  for (const MarkedProcess& process : find_marked(mark).processes) {
    if (!is_toolstack(process.program)) (void)::kill(process.pid, SIGTERM);
  }
  if (wait_until_gone(mark, patience_ms)) return true;
  for (const MarkedProcess& process : find_marked(mark).processes) {
    (void)::kill(-process.group, SIGKILL);
  }
  return wait_until_gone(mark, 1'000);
}

namespace {

constexpr std::size_t most_output_bytes = std::size_t{1} << 20;

CommandRun no_program(Tool tool) {
  CommandRun run;
  run.end = CommandEnd::not_started;
  run.number = ENOENT;
  run.note = fmt::format("{} is not installed on this node", to_text(tool));
  return run;
}

}  // namespace

std::string find_tool(Tool tool, const std::string& root) {
  for (const char* folder : {"/usr/sbin/", "/usr/bin/", "/sbin/", "/usr/local/sbin/", "/bin/"}) {
    std::string path = root + folder + std::string(to_text(tool));
    if (::access(path.c_str(), X_OK) == 0) return path;
  }
  return {};
}

ToolstackCommand::ToolstackCommand(ToolstackPaths paths, ToolstackBounds bounds)
    : paths_(std::move(paths)),
      bounds_(bounds),
      program_(paths_.command.empty() ? find_tool(paths_.tool) : paths_.command) {}

std::string ToolstackCommand::mark_of(const std::string& uuid) const {
  return fmt::format("XVM_TOOLSTACK_JOB={}/{}", paths_.definitions, uuid);
}

CommandRun ToolstackCommand::ask(std::vector<std::string> words) const {
  if (program_.empty()) return no_program(paths_.tool);
  return run_command({.program = program_,
                      .words = std::move(words),
                      .timeout_ms = bounds_.question_ms,
                      .environment = own_environment(),
                      .kept_bytes = most_output_bytes});
}

CommandRun ToolstackCommand::change(ChangeOrder order) const {
  if (program_.empty()) return no_program(paths_.tool);
  return change_by(program_, std::move(order));
}

CommandRun ToolstackCommand::change_by(const std::string& program, ChangeOrder order,
                                       int input) const {
  std::vector<std::string> environment = own_environment();
  environment.push_back(mark_of(order.uuid));
  return run_command({.program = program,
                      .words = std::move(order.words),
                      .timeout_ms = order.timeout_ms != 0 ? order.timeout_ms : bounds_.act_ms,
                      .environment = std::move(environment),
                      .input = input,
                      .leaves_daemon = order.leaves_daemon,
                      .watch_errors = std::move(order.watch_errors)});
}

Listing ToolstackCommand::list() const {
  const bool is_xl = paths_.tool == Tool::xl;
  const CommandRun run = is_xl ? ask({"list", "-v"}) : ask({"list", "-l"});
  if (!run.succeeded()) return {{}, run.note};
  if (run.dropped_bytes != 0) return {{}, "the list of domains is too long"};
  return is_xl ? read_xl_list(run.output) : read_xm_list(run.output);
}

}  // namespace xvm::agent
