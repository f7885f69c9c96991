// One run of a fake command: its words in, its output and exit code out, so that tests can call a
// command without a process.
//
//   Invocation call{.folder = folder, .name = "scha_cluster_get", .words = {"-O",
//   "ALL_NODENAMES"}}; int code = scha_cluster_get(call);       // call.out == "A\nB\n"
#pragma once

#include "model/vocabulary/enum_text.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>
#include <nlohmann/json.hpp>

#include <chrono>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::fakes::gds {

// --- state folder --------------------------------------------------------------------------------

// The one folder that stands for the cluster framework. fake-rgm replaces cluster.json after every
// step; commands read it and send their changes to the socket rgm.sock (a unix socket in a folder
// is reached from every network namespace).
//
//   StateFolder folder = StateFolder::of_environment();   // XVM_FAKE_CLUSTER, XVM_FAKE_NODE
//   std::string text = read_text(folder.snapshot());

// An exclusive lock on a file, held for a scope. The kernel drops it when the holder dies. Between
// processes and threads alike.
//
//   const FileLock lock(folder.faults_lock());
class FileLock {
 public:
  explicit FileLock(const std::filesystem::path& file)
      : descriptor_(::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600)) {
    if (descriptor_ >= 0) (void)::flock(descriptor_, LOCK_EX);
  }
  ~FileLock() {
    if (descriptor_ >= 0) ::close(descriptor_);
  }
  FileLock(const FileLock&) = delete;
  FileLock& operator=(const FileLock&) = delete;

 private:
  int descriptor_;
};

struct StateFolder {
  std::filesystem::path path;  // empty: XVM_FAKE_CLUSTER is not set
  std::string node;            // the node that the caller runs on

  static StateFolder of_environment();

  std::filesystem::path snapshot() const { return path / "cluster.json"; }
  std::filesystem::path socket() const { return path / "rgm.sock"; }
  std::filesystem::path faults() const { return path / "faults"; }
  std::filesystem::path faults_lock() const { return path / "faults.lock"; }
  std::filesystem::path log() const { return path / "rgm.log"; }
  std::filesystem::path process_monitor() const { return path / "pmf" / node; }
};

// nullopt: not there or not readable.
std::optional<std::string> read_text(const std::filesystem::path& file);
// A reader sees the old text or the new one. Throws std::system_error.
void replace_text(const std::filesystem::path& file, std::string_view text);

// The cluster as cluster.json shows it, with look-ups that do not mind case in property names. The
// shape of the file: cluster name of the cluster nodes [{name, id, state: "UP"|"DOWN", private}]
// types {"SUNW.gds": {version, properties: {...}, rules: {Property: {type, extension, default,
// required, tunable, min, max, words, per_node}}}} groups [{name, properties, state: {NODE:
// "ONLINE"...}, target_nodes: [..], suspended}] resources [{name, group, type, properties,
// extensions, state: {NODE: ..}, status: {NODE: {status, message}}, on_off, monitored}]
//
//   if (auto cluster = Snapshot::read(folder)) cluster->group("web-rg");

using Json = nlohmann::json;

class Snapshot {
 public:
  explicit Snapshot(Json cluster) : cluster_(std::move(cluster)) {}
  // nullopt: no cluster.json or not JSON.
  static std::optional<Snapshot> read(const StateFolder& folder);

  const Json& all() const { return cluster_; }
  // nullptr: there is none.
  const Json* node(std::string_view name) const { return named("nodes", name); }
  const Json* group(std::string_view name) const { return named("groups", name); }
  const Json* resource(std::string_view name) const { return named("resources", name); }
  // "SUNW.gds" or "SUNW.gds:6"
  const Json* type(std::string_view name) const;
  std::vector<std::string> names(const char* list) const;

 private:
  const Json* named(const char* list, std::string_view name) const;
  Json cluster_;
};

// The member whose name is `name` but for case; nullptr: none.
const Json* member(const Json& object, std::string_view name);
// The list or object below `key`; an empty one when there is none.
const Json& part(const Json& object, const char* key);
// As scha_* print it: TRUE/FALSE, decimal, the line, or one element per line (scha_cmds(1HA)).
std::string value_lines(const Json& value);
// The text below `key` for `node`, else `otherwise`.
std::string node_text(const Json& item, const char* key, const std::string& node,
                      const char* otherwise);

// --- call ----------------------------------------------------------------------------------------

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

// --- faults --------------------------------------------------------------------------------------

// Faults of the fake commands. The file `faults` in the state folder holds one fault per line; the
// first line that fits a call is used and counted down, then it is gone: COMMAND|* [optag=TAG]
// [node=NODE] [count=N|always] [delay_ms=N] [answer=NAME|NUMBER] [hang] delay_ms alone gives a late
// but right answer; answer is a SCHA_ERR name (SEQID, RECONF, STATE, CHECKS, TAG ...) or an exit
// code; hang never answers (an hour, so that nothing stays for ever). Processes may use one folder
// at the same time (file lock).
//
//   add_fault(folder, "scha_resourcegroup_get optag=TARGET_NODES count=2 answer=SEQID");
//   if (auto code = suffer_fault(call)) return *code;

// Returns what is wrong with the line, empty: it was added.
std::string add_fault(const StateFolder& folder, const std::string& line);

// Waits, hangs or answers as the fitting fault says; nullopt: do the work.
std::optional<int> suffer_fault(Invocation& call);

}  // namespace xvm::fakes::gds
