// One run of a fake command: its words in, its output and exit code out, so that tests can call a
// command without a process.
//
//   Invocation call{.folder = folder, .name = "scha_cluster_get", .words = {"-O",
//   "ALL_NODENAMES"}}; int code = scha_cluster_get(call);       // call.out == "A\nB\n"
#pragma once

#include "fakes/gds/state_folder.hpp"
#include "model/vocabulary/enum_text.hpp"

#include <chrono>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace xvm::fakes::gds {

// Exit codes of the cluster's commands. Only "0 is good" is documented; the other numbers are
// remembered, not read anywhere: nothing may rely on them but on their being distinct.
//
//   return exit_code(SchaError::seqid);
enum class SchaError : std::uint8_t {
  noerr,
  nomem,
  handle,
  inval,
  tag,
  reconf,
  access,
  seqid,
  depend,
  state,
  method,
  node,
  rg,
  rt,
  rsrc,
  prop,
  checks,
  rstatus,
  internal,
  timeout,
  fail
};

constexpr int exit_code(SchaError e) { return static_cast<int>(e); }

}  // namespace xvm::fakes::gds

namespace xvm {
template <>
struct EnumText<fakes::gds::SchaError> {
  static constexpr std::array text{
      "NOERR"sv, "NOMEM"sv,  "HANDLE"sv, "INVAL"sv,   "TAG"sv,      "RECONF"sv,  "ACCESS"sv,
      "SEQID"sv, "DEPEND"sv, "STATE"sv,  "METHOD"sv,  "NODE"sv,     "RG"sv,      "RT"sv,
      "RSRC"sv,  "PROP"sv,   "CHECKS"sv, "RSTATUS"sv, "INTERNAL"sv, "TIMEOUT"sv, "FAIL"sv};
};
static_assert(enum_count<fakes::gds::SchaError> ==
              static_cast<std::size_t>(fakes::gds::SchaError::fail) + 1);
}  // namespace xvm

namespace CLI {
class App;
}

namespace xvm::fakes::gds {

struct Invocation {
  StateFolder folder;
  std::string name;
  std::vector<std::string> words;
  std::string out = {};
  std::string err = {};

  // "NAME: TEXT" on the error output; returns the exit code.
  int refuse(int code, std::string_view text);
  int refuse(SchaError error, std::string_view text);
};

// Lets CLI11 read the words; nullopt: go on, else the exit code.
std::optional<int> parse_words(CLI::App& app, Invocation& call);

using Command = int (*)(Invocation&);

// Case does not matter in optags and property names.
bool same_word(std::string_view a, std::string_view b);
std::string upper(std::string_view word);

}  // namespace xvm::fakes::gds

namespace xvm::fakes::gds {

// One question to fake-rgm over the socket in the state folder: a line of JSON each way. request
// {"do": WORD, "node": NODE OF THE CALLER, ...} answer {"code": N, "out": "", "err": ""}
//
//   return ask_rgm(call, {{"do", "rg-switch"}, {"groups", {"web-rg"}}, {"target", "B"}});

// Unix sockets in folders of any depth (the address of a unix socket holds 107 bytes).
//
//   int listening = listen_at(folder.socket());
//   int peer = connect_to(folder.socket());              // -1: nobody listens

// Both are close-on-exec and return -1 with errno. A socket of a dead listener is replaced.
int listen_at(const std::filesystem::path& path);
int connect_to(const std::filesystem::path& path);

// Sends all of `line` and a newline, and reads up to a newline; nullopt: no whole line in time.
bool send_line(int socket, const std::string& line);
std::optional<std::string> receive_line(int socket, std::chrono::milliseconds wait);

// Waits at most XVM_FAKE_WAIT_S seconds (default 900: the longest method is given up before).
// Returns the exit code; output goes to `call`. No answer is SCHA_ERR_TIMEOUT.
int ask_rgm(Invocation& call, Json request);

}  // namespace xvm::fakes::gds
