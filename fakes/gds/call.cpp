#include "fakes/gds/call.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>
#include <CLI/CLI.hpp>

#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <sstream>
#include <thread>

namespace xvm::fakes::gds {

// --- call ----------------------------------------------------------------------------------------

int Invocation::refuse(int code, std::string_view text) {
  err += fmt::format("{}: {}\n", name, text);
  return code;
}

int Invocation::refuse(SchaError error, std::string_view text) {
  err += fmt::format("{}: SCHA_ERR_{}: {}\n", name, to_text(error), text);
  return exit_code(error);
}

std::optional<int> parse_words(CLI::App& app, Invocation& call) {
  try {
    // CLI11 takes the words from the end.
    app.parse(std::vector<std::string>(call.words.rbegin(), call.words.rend()));
    return std::nullopt;
  } catch (const CLI::CallForHelp&) {
    call.out += app.help(call.name);
    return 0;
  } catch (const CLI::ParseError& e) {
    return call.refuse(SchaError::inval, e.what());
  }
}

std::string upper(std::string_view word) {
  std::string text(word);
  std::transform(text.begin(), text.end(), text.begin(),
                 [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
  return text;
}

bool same_word(std::string_view a, std::string_view b) { return upper(a) == upper(b); }

// --- request -------------------------------------------------------------------------------------

// --- local socket --------------------------------------------------------------------------------

namespace {

using Clock = std::chrono::steady_clock;

// Reaches the socket by way of its folder's descriptor.
template <class Act>
int with_address(const std::filesystem::path& path, Act act) {
  const int folder = ::open(path.parent_path().c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC);
  if (folder < 0) return -1;
  const std::string name =
      "/proc/self/fd/" + std::to_string(folder) + "/" + path.filename().string();
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  int result = -1;
  if (name.size() < sizeof address.sun_path) {
    std::memcpy(address.sun_path, name.c_str(), name.size() + 1);
    const int socket = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (socket >= 0 && act(socket, reinterpret_cast<const sockaddr*>(&address),
                           static_cast<socklen_t>(sizeof address)) == 0) {
      result = socket;
    } else if (socket >= 0) {
      ::close(socket);
    }
  } else {
    errno = ENAMETOOLONG;
  }
  const int error = errno;
  ::close(folder);
  errno = error;
  return result;
}

}  // namespace

// Who sees the socket can connect to it: it gets its name only once it listens.
int listen_at(const std::filesystem::path& path) {
  const std::filesystem::path unready = path.string() + ".new";
  std::error_code failed;
  std::filesystem::remove(unready, failed);
  const int listening =
      with_address(unready, [](int socket, const sockaddr* address, socklen_t size) {
        return ::bind(socket, address, size) == 0 ? ::listen(socket, 64) : -1;
      });
  if (listening < 0) return listening;
  std::filesystem::rename(unready, path, failed);
  if (!failed) return listening;
  ::close(listening);
  errno = failed.value();
  return -1;
}

int connect_to(const std::filesystem::path& path) {
  return with_address(path, [](int socket, const sockaddr* address, socklen_t size) {
    return ::connect(socket, address, size);
  });
}

bool send_line(int socket, const std::string& line) {
  const std::string text = line + "\n";
  for (std::size_t sent = 0; sent < text.size();) {
    const ssize_t n = ::send(socket, text.data() + sent, text.size() - sent, MSG_NOSIGNAL);
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return false;
    sent += static_cast<std::size_t>(n);
  }
  return true;
}

std::optional<std::string> receive_line(int socket, std::chrono::milliseconds wait) {
  const auto deadline = Clock::now() + wait;
  std::string text;
  while (text.empty() || text.back() != '\n') {
    const auto left =
        std::chrono::duration_cast<std::chrono::milliseconds>(deadline - Clock::now()).count();
    if (left <= 0) return std::nullopt;
    pollfd waiting{socket, POLLIN, 0};
    const int ready = ::poll(&waiting, 1, static_cast<int>(left));
    if (ready < 0 && errno == EINTR) continue;
    if (ready <= 0) return std::nullopt;
    std::array<char, 4096> piece{};
    const ssize_t n = ::recv(socket, piece.data(), piece.size(), 0);
    if (n <= 0) return std::nullopt;
    text.append(piece.data(), static_cast<std::size_t>(n));
  }
  text.pop_back();
  return text;
}

// --- request -------------------------------------------------------------------------------------

namespace {

std::chrono::milliseconds longest_wait() {
  const char* text = std::getenv("XVM_FAKE_WAIT_S");
  const double seconds = text == nullptr ? 900.0 : std::strtod(text, nullptr);
  return std::chrono::milliseconds(static_cast<std::int64_t>(seconds * 1000.0));
}

}  // namespace

int ask_rgm(Invocation& call, Json request) {
  request["node"] = call.folder.node;
  const int socket = connect_to(call.folder.socket());
  if (socket < 0) {
    return call.refuse(SchaError::internal,
                       "no fake-rgm listens at " + call.folder.socket().string());
  }
  std::optional<std::string> line;
  if (send_line(socket, request.dump())) line = receive_line(socket, longest_wait());
  ::close(socket);
  if (!line) return call.refuse(SchaError::timeout, "fake-rgm gave no answer in time");
  const Json answer = Json::parse(*line, nullptr, false);
  if (!answer.is_object()) return call.refuse(SchaError::internal, "bad answer: " + *line);
  call.out += answer.value("out", "");
  const int code = answer.value("code", exit_code(SchaError::internal));
  const std::string err = answer.value("err", "");
  return err.empty() ? code : call.refuse(code, err);
}

// --- faults --------------------------------------------------------------------------------------

namespace {

struct Fault {
  std::string command;
  std::string optag = {};
  std::string node = {};
  int count = 1;  // -1: always
  int delay_ms = 0;
  std::optional<int> answer = {};
  bool hang = false;
};

std::optional<int> number(std::string_view text) {
  int value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return value;
}

std::optional<int> answer_code(std::string_view text) {
  if (const auto error = from_text<SchaError>(upper(text))) return exit_code(*error);
  const auto code = number(text);
  return code && *code >= 0 && *code <= 255 ? code : std::nullopt;
}

bool read_number(std::string_view text, int& into) {
  const auto value = number(text);
  if (value && *value >= 0) into = *value;
  return value && *value >= 0;
}

bool read_word(const std::string& word, Fault& fault) {
  if (word == "hang") return fault.hang = true;
  const auto equals = word.find('=');
  if (equals == std::string::npos) return false;
  const std::string key = word.substr(0, equals);
  const std::string value = word.substr(equals + 1);
  if (key == "optag")
    fault.optag = value;
  else if (key == "node")
    fault.node = value;
  else if (key == "count" && value == "always")
    fault.count = -1;
  else if (key == "count")
    return read_number(value, fault.count);
  else if (key == "delay_ms")
    return read_number(value, fault.delay_ms);
  else if (key == "answer")
    return (fault.answer = answer_code(value)).has_value();
  else
    return false;
  return true;
}

std::optional<Fault> read_fault(const std::string& line, std::string& problem) {
  std::istringstream in(line);
  Fault fault;
  in >> fault.command;
  for (std::string word; in >> word;) {
    if (read_word(word, fault)) continue;
    problem = fmt::format("fault '{}': do not understand '{}'", line, word);
    return std::nullopt;
  }
  return fault;
}

std::string fault_line(const Fault& f) {
  std::string line = f.command;
  if (!f.optag.empty()) line += " optag=" + f.optag;
  if (!f.node.empty()) line += " node=" + f.node;
  line += f.count < 0 ? " count=always" : fmt::format(" count={}", f.count);
  if (f.delay_ms > 0) line += fmt::format(" delay_ms={}", f.delay_ms);
  if (f.answer) line += fmt::format(" answer={}", *f.answer);
  if (f.hang) line += " hang";
  return line + "\n";
}

// The value behind -O, wherever it stands.
std::string optag_of(const Invocation& call) {
  for (std::size_t i = 0; i + 1 < call.words.size(); ++i) {
    if (call.words[i] == "-O") return call.words[i + 1];
  }
  return {};
}

bool fits(const Fault& f, const Invocation& call) {
  return (f.command == "*" || f.command == call.name) && f.count != 0 &&
         (f.optag.empty() || same_word(f.optag, optag_of(call))) &&
         (f.node.empty() || f.node == call.folder.node);
}

// Takes the first fitting fault and counts it down.
std::optional<Fault> take_fault(const Invocation& call, std::string& problem) {
  const FileLock lock(call.folder.faults_lock());
  std::istringstream lines(read_text(call.folder.faults()).value_or(""));
  std::optional<Fault> taken;
  std::string rest;
  for (std::string line; std::getline(lines, line);) {
    if (line.empty() || line[0] == '#') continue;
    auto fault = read_fault(line, problem);
    if (!fault) return std::nullopt;
    if (!taken && fits(*fault, call)) {
      taken = fault;
      if (fault->count > 0) --fault->count;
    }
    if (fault->count != 0) rest += fault_line(*fault);
  }
  if (taken && taken->count > 0) replace_text(call.folder.faults(), rest);
  return taken;
}

}  // namespace

std::string add_fault(const StateFolder& folder, const std::string& line) {
  std::string problem;
  const auto fault = read_fault(line, problem);
  if (!fault) return problem;
  const FileLock lock(folder.faults_lock());
  replace_text(folder.faults(), read_text(folder.faults()).value_or("") + fault_line(*fault));
  return {};
}

std::optional<int> suffer_fault(Invocation& call) {
  if (!std::filesystem::exists(call.folder.faults())) return std::nullopt;
  std::string problem;
  const auto fault = take_fault(call, problem);
  if (!problem.empty()) return call.refuse(SchaError::internal, problem);
  if (!fault) return std::nullopt;
  std::this_thread::sleep_for(std::chrono::milliseconds(fault->delay_ms));
  if (fault->hang) std::this_thread::sleep_for(std::chrono::hours(1));
  if (!fault->answer) return std::nullopt;
  return call.refuse(*fault->answer, "injected fault");
}

}  // namespace xvm::fakes::gds
