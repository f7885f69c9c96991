// A Domain-0 as a folder: the guests of fakes/node's pure function beside what only Xen has (domain
// numbers, xl's logs, saves), in node.json. The fake xl, xm and ssh and the tests change it under
// one lock; guests live on between two looks, by the clock. Between processes and threads alike;
// each call locks the folder.
//
//   XenNode node(folder);                            // made when it is missing
//   node.change([](NodeNow& now) { now.happens("web", Ask::guest_crashes); });
//
//   folder/xl, xm, ssh   links to the fake program: argv[0] tells the folder
//   folder/log/          xl-NAME.log
//   folder/faults        what goes wrong
#pragma once

#include "fakes/node/node.hpp"
#include "model/vocabulary/enum_text.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace xvm::fakes::toolstack {

// --- xen node ------------------------------------------------------------------------------------

// What goes wrong with a fake command: lines "VERB FAULT [TIMES]" in FOLDER/faults; VERB "*" is
// every one, and without TIMES it goes on for ever. Between processes; a fault is used up under a
// lock.
//
//   add_fault(folder, "list hang 1");
//   if (auto fault = take_fault(folder, "list")) ...
enum class Fault : std::uint8_t {
  hang,        // before anything
  hang_after,  // it was done
  die,         // killed before anything
  die_after,   // killed when it was done
  fail,        // an error, exit 1, nothing done
  down,        // xenstored is away: an error, exit 1
  garbage,     // exit 0 and noise
  lie,         // exit 0 and nothing done
  // of a migration
  hang_copying,  // while the memory is copied
  die_copied,    // killed when the source is suspended
  lost_report,   // the connection breaks after the permission
};

std::optional<Fault> take_fault(const std::filesystem::path& folder, const std::string& verb);
void add_fault(const std::filesystem::path& folder, const std::string& line);

enum class GuestType : std::uint8_t { pv, pvh, hvm };

struct XenGuest {
  std::string name;
  std::string uuid;
  std::string config;  // as it was created from
  std::string on_poweroff = "destroy";
  std::string on_reboot = "restart";
  GuestType kind = GuestType::pv;
  std::uint32_t id = 0;
  std::uint64_t memory_mib = 128;
  NodeState node{};
  std::string ending{};       // "--incoming", "--migratedaway"
  std::string log_name{};     // of who watches it: the name under which it began
  bool suspended = false;     // Xen's suspend: shut down for a copy or a save
  std::int64_t begun_ms = 0;  // when it was set going
  std::int64_t boot_ms = 0;   // when it has booted
  std::int64_t obey_ms = 0;   // when it obeys a shutdown request
  std::int64_t ends_ms = 0;   // when a guest that shut down is taken away
  std::int64_t back_ms = 0;   // not 0: it reboots, and is away until then

  bool is_listed() const { return back_ms == 0; }
};

// How long things take.
struct XenPace {
  std::int64_t boot_ms = 40;
  std::int64_t obey_ms = 40;
  std::int64_t end_ms = 20;  // of a guest that has shut down
  std::int64_t reboot_gap_ms = 1'200;
  std::int64_t copy_ms = 60;  // of a migration
  bool has_resume = false;    // "xl resume": newer than Debian 12
};

// The node while it is locked.
class NodeNow {
 public:
  std::vector<XenGuest> guests;
  XenPace pace{};
  std::uint32_t next_id = 1;
  std::uint64_t free_mib = 900;
  std::filesystem::path folder;
  std::int64_t clock_ms = 0;

  // By number or name, as xl takes them; null: there is none.
  XenGuest* find(const std::string& word);
  XenGuest* by_uuid(const std::string& uuid);
  // A request to fakes/node for a guest; its guest life that follows is Xen's.
  CallOutcome ask(XenGuest& guest, Ask what);
  void happens(const std::string& name, Ask what);
  void log(const XenGuest& guest, const std::string& line) const;
  void begin(XenGuest guest, bool paused);
  // Gone from Xen, and why, as xl's log tells. The reference ends with the call.
  void end(XenGuest& guest, const std::string& log_line);
  // What became of everybody since the last look.
  void pass_time();

 private:
  void follow(XenGuest& guest, const DomainCell& was);
  bool live(XenGuest& guest);
};

class XenNode {
 public:
  explicit XenNode(std::filesystem::path folder);

  void change(const std::function<void(NodeNow&)>& deed) const;
  const std::filesystem::path& folder() const { return folder_; }
  // Makes the links to the fake program, so that the folder can be used.
  void install(const std::filesystem::path& program) const;

 private:
  std::filesystem::path folder_;
};

// Node.json, and a guest as JSON: what a save and a migration carry.
//
//   write_node(path, now);  NodeNow same = read_node(path);

using Json = nlohmann::json;

// A file that is missing is a node without guests.
NodeNow read_node(const std::filesystem::path& file);
void write_node(const std::filesystem::path& file, const NodeNow& now);

Json guest_json(const XenGuest& guest);
XenGuest guest_from(const Json& json);

// --- xl commands ---------------------------------------------------------------------------------

// One run of the fake xl or xm: its words in, its output and exit code out.
//
//   XlCall call{.node = XenNode(folder), .is_xm = false, .words = {"list", "-v"}};
//   int code = run_xl(call);

struct XlCall {
  XenNode node;
  bool is_xm = false;
  std::vector<std::string> words;  // verb first
  std::string out{};
  std::string err{};

  std::string last() const { return words.size() > 1 ? words.back() : std::string(); }
  bool has(const std::string& option) const;
  // A line on the error output, and exit code 1.
  int refuse(const std::string& line);
};

// With the faults of the folder.
int run_xl(XlCall& call);

// --- the verbs -----------------------------------------------------------------------------------

int xl_list(XlCall& call);
int xl_info(XlCall& call);
int xl_create(XlCall& call);
int xl_destroy(XlCall& call);
int xl_pause(XlCall& call);
int xl_unpause(XlCall& call);
int xl_resume(XlCall& call);
int xl_shutdown(XlCall& call);
int xl_trigger(XlCall& call);
int xl_save(XlCall& call);
int xl_restore(XlCall& call);
// These print as they go: their other half reads along.
int xl_migrate(XlCall& call);
int xl_migrate_receive(XlCall& call);

// "xl: 'web' is an invalid domain identifier (rc=-6)"
int no_such_domain(XlCall& call, const std::string& word);

// --- fake ssh ------------------------------------------------------------------------------------

// Ssh between fake nodes: the command line goes to a real shell, with the folder of the other node
// (the sibling of one's own) in PATH, so that an expansion would show.
//
//   fake_ssh(folder_of_n1, {"-o", "BatchMode=yes", "root@n2", "xl", "list"})
//
//   FOLDER/unreachable   a file: no route to this node
//   FOLDER/hangs         a file: it accepts and never answers
//   FOLDER/cut           a file: commands are carried out, their answers are lost

int fake_ssh(const std::filesystem::path& own_folder, const std::vector<std::string>& words);

}  // namespace xvm::fakes::toolstack
