#include "fakes/toolstack/xen_node.hpp"

#include "fakes/gds/call.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <regex>
#include <thread>

namespace xvm::fakes::toolstack {

// --- call ----------------------------------------------------------------------------------------

namespace {

using Verb = int (*)(XlCall&);

// `xm`: whether xm has it, too.
struct Known {
  Verb run;
  bool xm = true;
};

const std::map<std::string, Known>& verbs() {
  static const std::map<std::string, Known> all{{"list", {xl_list}},
                                                {"info", {xl_info}},
                                                {"create", {xl_create}},
                                                {"destroy", {xl_destroy}},
                                                {"pause", {xl_pause}},
                                                {"unpause", {xl_unpause}},
                                                {"resume", {xl_resume}},
                                                {"shutdown", {xl_shutdown}},
                                                {"trigger", {xl_trigger}},
                                                {"save", {xl_save}},
                                                {"restore", {xl_restore}},
                                                {"migrate", {xl_migrate, false}},
                                                {"migrate-receive", {xl_migrate_receive, false}}};
  return all;
}

[[noreturn]] void hang() {
  for (;;) ::pause();
}

// What comes before the verb: nothing means that it runs.
bool suffers_before(XlCall& call, Fault fault, int& code) {
  code = 0;
  switch (fault) {
    case Fault::hang: hang();
    case Fault::die: ::raise(SIGKILL); return true;
    case Fault::fail: code = call.refuse("libxl: error: it did not work"); return true;
    case Fault::down:
      code = call.refuse("libxl: error: libxl.c:108:libxl_ctx_alloc: Is xenstore daemon running?");
      return true;
    case Fault::garbage: call.out = "Segm\x01nt 7 ------ (((\n\n"; return true;
    case Fault::lie: return true;
    default: return false;
  }
}

}  // namespace

bool XlCall::has(const std::string& option) const {
  return std::find(words.begin() + 1, words.end(), option) != words.end();
}

int XlCall::refuse(const std::string& line) {
  err += line + "\n";
  return 1;
}

int no_such_domain(XlCall& call, const std::string& word) {
  if (call.is_xm) return call.refuse(fmt::format("Error: Domain '{}' does not exist.", word));
  return call.refuse(fmt::format("xl: '{}' is an invalid domain identifier (rc=-6)", word));
}

int run_xl(XlCall& call) {
  const std::string verb = call.words.empty() ? "" : call.words[0];
  const auto found = verbs().find(verb);
  if (found == verbs().end() || (call.is_xm && !found->second.xm)) {
    return call.refuse(
        fmt::format("{}: unrecognized command '{}'", call.is_xm ? "xm" : "xl", verb));
  }
  const auto fault = take_fault(call.node.folder(), verb);
  int code = 0;
  if (fault && suffers_before(call, *fault, code)) return code;
  if (fault && verb == "migrate") call.words.push_back("--fault=" + std::string(to_text(*fault)));
  code = found->second.run(call);
  if (fault == Fault::hang_after) hang();
  if (fault == Fault::die_after) ::raise(SIGKILL);
  return code;
}

// --- guests --------------------------------------------------------------------------------------

// What the fake xl and xm do to guests: create, destroy, pause, unpause, shutdown.

namespace {

// KEY="text" or KEY=number of an xl configuration; empty: not there.
std::string setting(const std::string& config, const std::string& key) {
  const std::regex pair("(^|[\\n;])\\s*" + key + "\\s*=\\s*(\"([^\"]*)\"|'([^']*)'|([0-9]+))");
  std::smatch match;
  if (!std::regex_search(config, match, pair)) return {};
  return match[3].matched ? match[3] : match[4].matched ? match[4] : match[5];
}

XenGuest guest_of(const std::string& config) {
  XenGuest guest;
  guest.config = config;
  guest.name = setting(config, "name");
  guest.uuid = setting(config, "uuid");
  if (guest.uuid.empty()) guest.uuid = "aaaaaaaa-0000-4000-8000-" + std::string(12, '1');
  const std::string type = setting(config, "type");
  guest.kind = from_text<GuestType>(type).value_or(GuestType::pv);
  const std::string memory = setting(config, "memory");
  if (!memory.empty()) guest.memory_mib = std::stoull(memory);
  if (setting(config, "on_reboot") == "destroy") guest.on_reboot = "destroy";
  if (setting(config, "on_poweroff") == "preserve") guest.on_poweroff = "preserve";
  Guest& inside = guest.node.domain.guest;
  inside.on_crash =
      setting(config, "on_crash") == "preserve" ? OnCrash::preserve : OnCrash::destroy;
  // "behaviour" is no setting of xl: a test's way to choose how the guest behaves.
  inside.behaviour =
      from_text<Behaviour>(setting(config, "behaviour")).value_or(Behaviour::graceful);
  return guest;
}

// The deed to the guest that the last word names.
template <class Deed>
int with_guest(XlCall& call, Deed deed) {
  int code = 0;
  if (call.last() == "0" || call.last() == "Domain-0") {
    return call.refuse("Cannot do that to privileged domain 0.");
  }
  call.node.change([&](NodeNow& now) {
    XenGuest* guest = now.find(call.last());
    code = guest != nullptr ? deed(now, *guest) : no_such_domain(call, call.last());
  });
  return code;
}

}  // namespace

int xl_create(XlCall& call) {
  const auto config = gds::read_text(call.last());
  if (!config) {
    return call.refuse(fmt::format("Failed to read config file: {}: No such file", call.last()));
  }
  XenGuest guest = guest_of(*config);
  if (guest.name.empty()) return call.refuse("Failed to parse config: no name");
  int code = 0;
  call.node.change([&](NodeNow& now) {
    if (now.find(guest.name) != nullptr || now.by_uuid(guest.uuid) != nullptr) {
      code = call.refuse("libxl: error: domain with name \"" + guest.name + "\" already exists.");
    } else if (now.free_mib < guest.memory_mib) {
      code = call.refuse("libxl: error: failed to free memory for the domain");
    } else {
      guest.node = apply(guest.node, {Ask::create_transient}).after;
      now.begin(guest, call.has("-p"));
    }
  });
  if (code == 0) call.err += "Parsing config from " + call.last() + "\n";
  return code;
}

int xl_destroy(XlCall& call) {
  return with_guest(call, [](NodeNow& now, XenGuest& guest) {
    // Nobody watches a guest any more that was kept after its crash.
    const bool watched = guest.node.domain.activity != Activity::crashed;
    now.end(guest, watched ? fmt::format("Domain {} has been destroyed.", guest.id) : "");
    return 0;
  });
}

int xl_pause(XlCall& call) {
  return with_guest(call, [](NodeNow& now, XenGuest& guest) {
    (void)now.ask(guest, Ask::suspend);
    return 0;
  });
}

// A shut down or suspended guest stays so: nothing of it waits for a processor.
int xl_unpause(XlCall& call) {
  return with_guest(call, [](NodeNow& now, XenGuest& guest) {
    if (!guest.suspended && guest.node.domain.activity == Activity::paused) {
      (void)now.ask(guest, Ask::resume);
    }
    return 0;
  });
}

int xl_resume(XlCall& call) {
  return with_guest(call, [&](NodeNow& now, XenGuest& guest) {
    if (!now.pace.has_resume) return call.refuse("xl: unrecognized command 'resume'");
    guest.suspended = false;
    guest.ending.clear();
    return 0;
  });
}

// Xen writes the request down for whoever runs or does not; only a guest that listens obeys.
int xl_shutdown(XlCall& call) {
  return with_guest(call, [](NodeNow& now, XenGuest& guest) {
    const bool was_asked = guest.node.domain.guest.asked != Asked::no;
    if (!guest.suspended) (void)now.ask(guest, Ask::send_shutdown);
    if (!was_asked) guest.obey_ms = now.clock_ms + now.pace.obey_ms;
    return 0;
  });
}

int xl_trigger(XlCall& call) {
  call.words.pop_back();  // "power"
  return with_guest(call, [&](NodeNow&, XenGuest& guest) {
    return guest.kind == GuestType::hvm ? 0
                                        : call.refuse("libxl: error: no trigger for this guest");
  });
}

// --- list ----------------------------------------------------------------------------------------

// What the fake xl and xm print of the node: the formats of Xen 4.17 (tools/xl/xl_list.c) and of
// xend's xm.

namespace {

constexpr const char* zero_uuid = "00000000-0000-0000-0000-000000000000";

struct Row {
  std::string name;
  std::uint32_t id;
  std::uint64_t memory_mib;
  std::string state;
  double seconds;
  std::string uuid;
  char reason;  // '-': it is not shut down
};

// r b p s and the reason of a shutdown, d.
std::string state_of(const XenGuest& guest, std::int64_t clock_ms, bool is_xm) {
  const DomainCell& cell = guest.node.domain;
  if (guest.suspended) return is_xm ? "---s--" : "---ss-";
  switch (cell.activity) {
    case Activity::crashed: return is_xm ? "----c-" : "---sc-";
    case Activity::in_shutdown: return "---s--";
    case Activity::paused:
    case Activity::incomplete: return cell.guest.boot == Boot::ready ? "-bp---" : "--p---";
    default: break;
  }
  if (clock_ms - guest.begun_ms < 10) return "------";
  return cell.guest.boot == Boot::ready ? "-b----" : "r-----";
}

char reason_of(const std::string& state) {
  if (state[3] != 's') return '-';
  return state[4] == 'c' ? '3' : state[4] == 's' ? '2' : '0';
}

Row row_of(const XenGuest& g, std::int64_t clock_ms, bool is_xm) {
  const std::string state = state_of(g, clock_ms, is_xm);
  const double seconds = g.node.domain.guest.memory.executed * 0.5;
  return {g.name + g.ending, g.id, g.memory_mib, state, seconds, g.uuid, reason_of(state)};
}

std::string xl_line(const Row& r, bool verbose) {
  std::string line = fmt::format("{:<40} {:5d} {:5d} {:5d}     {:.6s}  {:8.1f}", r.name, r.id,
                                 r.memory_mib, 1, r.state, r.seconds);
  if (verbose) line += fmt::format(" {} {:>8} {:>16}", r.uuid, r.reason, "-");
  return line + "\n";
}

std::string xm_line(const Row& r) {
  return fmt::format("{:<40} {:>4} {:>5} {:>5}     {} {:>8.1f}\n", r.name, r.id, r.memory_mib, 1,
                     r.state, r.seconds);
}

std::string expression(const Row& r) {
  return fmt::format(
      "(domain\n    (domid {})\n    (uuid {})\n    (vcpus 1)\n    (memory {})\n    (name {})\n"
      "    (on_poweroff destroy)\n    (image (linux (kernel '') (args 'root=/dev/xvda ro')))\n"
      "    (status 2)\n    (state {})\n    (cpu_time {:.1f})\n    (online_vcpus 1)\n)\n",
      r.id, r.uuid, r.memory_mib, r.name, r.state, r.seconds);
}

// A domain that xend stores and that does not run has no number.
const char* const stored_in_xend =
    "(domain\n    (uuid 22222222-0000-4000-8000-00000000000f)\n    (name kept)\n    (status "
    "0)\n)\n";

std::string json_of(const Row& r) {
  return fmt::format(
      "    {{\n        \"domid\": {},\n        \"config\": {{\n            \"c_info\": "
      "{{ \"name\": \"{}\", \"uuid\": \"{}\" }}\n        }}\n    }}",
      r.id, r.name, r.uuid);
}

std::string print(const XlCall& call, const std::vector<Row>& rows) {
  if (call.has("-l")) {
    std::string text;
    if (call.is_xm) {
      for (const Row& row : rows) text += expression(row);
      return text + stored_in_xend;
    }
    for (const Row& row : rows) text += (text.empty() ? "" : ",\n") + json_of(row);
    return "[\n" + text + "\n]\n";
  }
  const bool verbose = call.has("-v") && !call.is_xm;
  std::string text = "Name                                        ID   Mem VCPUs\tState\tTime(s)";
  if (verbose) text += "   UUID                            Reason-Code\tSecurity Label";
  text += "\n";
  for (const Row& row : rows) text += call.is_xm ? xm_line(row) : xl_line(row, verbose);
  return text;
}

}  // namespace

int xl_list(XlCall& call) {
  const std::string word = call.last();
  const bool one = !word.empty() && word.front() != '-';
  std::vector<Row> rows;
  call.node.change([&](NodeNow& now) {
    if (!one || word == "Domain-0" || word == "0") {
      rows.push_back({"Domain-0", 0, 480, "r-----", 99.5, zero_uuid, '-'});
    }
    for (const XenGuest& guest : now.guests) {
      if (!guest.is_listed() || (one && now.find(word) != &guest)) continue;
      rows.push_back(row_of(guest, now.clock_ms, call.is_xm));
    }
  });
  if (rows.empty()) return no_such_domain(call, word);
  call.out = print(call, rows);
  return 0;
}

int xl_info(XlCall& call) {
  call.node.change([&](NodeNow& now) {
    call.out = fmt::format(
        "host                   : {}\nrelease                : 6.1.0\nnr_cpus                : 1\n"
        "total_memory           : 1400\nfree_memory            : {}\nxen_major              : 4\n"
        "xen_minor              : 17\nxen_extra              : .4-pre\nxen_version            : "
        "4.17.4-pre\nxen_commandline        : console=com1 dom0_mem=480M,max:480M\n",
        now.folder.filename().string(), now.free_mib);
  });
  return 0;
}

// --- save ----------------------------------------------------------------------------------------

// The fake save and restore: a guest in a file, with the memory that it had.

// xl save [-p] DOMAIN FILE: with -p the guest stays here, paused; without, it is gone.
int xl_save(XlCall& call) {
  if (call.words.size() < 3) return call.refuse("'save' requires at least 2 arguments.");
  const std::string file = call.last();
  call.words.pop_back();
  const bool stays = call.has("-p") && !call.is_xm;
  int code = 0;
  call.node.change([&](NodeNow& now) {
    XenGuest* guest = now.find(call.last());
    if (guest == nullptr) {
      code = no_such_domain(call, call.last());
      return;
    }
    if (guest->node.domain.activity == Activity::running) (void)now.ask(*guest, Ask::suspend);
    if (guest->node.domain.activity != Activity::paused) {
      code = call.refuse("Failed to save domain, resuming domain");
      return;
    }
    gds::replace_text(file, guest_json(*guest).dump() + "\n" + std::string(200'000, '.'));
    if (!stays) {
      now.log(*guest, fmt::format("Domain {} has shut down, reason code 2 0x2", guest->id));
      now.end(*guest, fmt::format("Domain {} has been destroyed.", guest->id));
    }
  });
  return code;
}

namespace {

// A test can shorten it while it goes on.
void read_memory(const XenNode& node) {
  constexpr std::int64_t step_ms = 10;
  std::int64_t takes_ms = 0;
  for (std::int64_t read_ms = 0; read_ms <= takes_ms; read_ms += step_ms) {
    node.change([&takes_ms](NodeNow& now) { takes_ms = now.pace.copy_ms; });
    std::this_thread::sleep_for(std::chrono::milliseconds(step_ms));
  }
}

}  // namespace

int xl_restore(XlCall& call) {
  const std::string text = gds::read_text(call.last()).value_or("");
  const Json saved = Json::parse(text.substr(0, text.find('\n')), nullptr, false);
  if (!saved.is_object())
    return call.refuse("File has wrong magic number - corrupt or for another");
  XenGuest guest = guest_from(saved);
  int code = 0;
  read_memory(call.node);
  call.node.change([&](NodeNow& now) {
    if (now.by_uuid(guest.uuid) != nullptr || now.find(guest.name) != nullptr) {
      code = call.refuse("libxl: error: domain with name \"" + guest.name + "\" already exists.");
    } else if (now.free_mib < guest.memory_mib) {
      code = call.refuse("libxl: error: failed to free memory for the domain");
    } else {
      if (!call.has("-p")) guest.node.domain = set_going(guest.node.domain);
      now.begin(guest, call.has("-p"));
    }
  });
  return code;
}

}  // namespace xvm::fakes::toolstack
