#include "fakes/toolstack/xen_node.hpp"

#include "fakes/gds/call.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstring>
#include <fstream>
#include <sstream>

namespace xvm::fakes::toolstack {

// --- toolstack faults ----------------------------------------------------------------------------

void add_fault(const std::filesystem::path& folder, const std::string& line) {
  const gds::FileLock lock(folder / "faults.lock");
  gds::replace_text(folder / "faults",
                    gds::read_text(folder / "faults").value_or("") + line + "\n");
}

std::optional<Fault> take_fault(const std::filesystem::path& folder, const std::string& verb) {
  if (!std::filesystem::exists(folder / "faults")) return std::nullopt;
  const gds::FileLock lock(folder / "faults.lock");
  std::istringstream lines(gds::read_text(folder / "faults").value_or(""));
  std::string left;
  std::optional<Fault> taken;
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string of;
    std::string fault;
    int times = -1;
    words >> of >> fault;
    if (!(words >> times)) times = -1;
    if (!taken && (of == verb || of == "*")) {
      taken = from_text<Fault>(fault);
      if (times > 0) --times;
      if (times == 0) continue;
      line = times < 0 ? of + " " + fault : fmt::format("{} {} {}", of, fault, times);
    }
    left += line + "\n";
  }
  if (taken) gds::replace_text(folder / "faults", left);
  return taken;
}

// --- node file -----------------------------------------------------------------------------------

namespace {

// fakes/node's state is compared and hashed as bytes, so it may be kept as bytes as well.
Json bytes_of(const NodeState& node) {
  std::vector<std::uint8_t> bytes(sizeof node);
  std::memcpy(bytes.data(), &node, sizeof node);
  return bytes;
}

NodeState node_of(const Json& json) {
  const auto bytes = json.get<std::vector<std::uint8_t>>();
  NodeState node;
  if (bytes.size() == sizeof node)
    std::memcpy(static_cast<void*>(&node), bytes.data(), sizeof node);
  return node;
}

// xl takes any encoding.
std::string bytes_from(const Json& json, const char* field) {
  return text::bytes_of_utf8(json.at(field).get<std::string>());
}

}  // namespace

Json guest_json(const XenGuest& g) {
  return {{"name", text::utf8_of_bytes(g.name)},
          {"uuid", g.uuid},
          {"config", text::utf8_of_bytes(g.config)},
          {"on_poweroff", g.on_poweroff},
          {"on_reboot", g.on_reboot},
          {"kind", std::string(to_text(g.kind))},
          {"id", g.id},
          {"memory_mib", g.memory_mib},
          {"node", bytes_of(g.node)},
          {"state", std::string(to_text(g.node.domain.activity))},  // for people
          {"ending", g.ending},
          {"log_name", text::utf8_of_bytes(g.log_name)},
          {"suspended", g.suspended},
          {"times", {g.begun_ms, g.boot_ms, g.obey_ms, g.ends_ms, g.back_ms}}};
}

XenGuest guest_from(const Json& json) {
  XenGuest g;
  g.name = bytes_from(json, "name");
  g.uuid = json.at("uuid");
  g.config = bytes_from(json, "config");
  g.on_poweroff = json.at("on_poweroff");
  g.on_reboot = json.at("on_reboot");
  g.kind = from_text<GuestType>(json.at("kind").get<std::string>()).value_or(GuestType::pv);
  g.id = json.at("id");
  g.memory_mib = json.at("memory_mib");
  g.node = node_of(json.at("node"));
  g.ending = json.at("ending");
  g.log_name = bytes_from(json, "log_name");
  g.suspended = json.at("suspended");
  const auto times = json.at("times").get<std::vector<std::int64_t>>();
  g.begun_ms = times.at(0);
  g.boot_ms = times.at(1);
  g.obey_ms = times.at(2);
  g.ends_ms = times.at(3);
  g.back_ms = times.at(4);
  return g;
}

NodeNow read_node(const std::filesystem::path& file) {
  NodeNow now;
  const auto text = gds::read_text(file);
  if (!text) return now;
  const Json json = Json::parse(*text);
  for (const Json& guest : json.at("guests")) now.guests.push_back(guest_from(guest));
  now.next_id = json.at("next_id");
  now.free_mib = json.at("free_mib");
  const auto pace = json.at("pace").get<std::vector<std::int64_t>>();
  now.pace = {pace.at(0), pace.at(1), pace.at(2), pace.at(3), pace.at(4), pace.at(5) != 0};
  return now;
}

void write_node(const std::filesystem::path& file, const NodeNow& now) {
  Json json{{"guests", Json::array()}, {"next_id", now.next_id}, {"free_mib", now.free_mib}};
  for (const XenGuest& guest : now.guests) json["guests"].push_back(guest_json(guest));
  const XenPace& p = now.pace;
  json["pace"] = {p.boot_ms,       p.obey_ms, p.end_ms,
                  p.reboot_gap_ms, p.copy_ms, std::int64_t{p.has_resume}};
  gds::replace_text(file, json.dump(1));
}

// --- xen node ------------------------------------------------------------------------------------

namespace {

std::int64_t wall_ms() {
  using namespace std::chrono;
  return duration_cast<milliseconds>(system_clock::now().time_since_epoch()).count();
}

bool all_digits(const std::string& word) {
  return !word.empty() && word.find_first_not_of("0123456789") == std::string::npos;
}

}  // namespace

XenGuest* NodeNow::find(const std::string& word) {
  for (XenGuest& guest : guests) {
    const bool named = guest.name + guest.ending == word;
    const bool numbered = all_digits(word) && std::to_string(guest.id) == word;
    if (guest.is_listed() && (named || numbered)) return &guest;
  }
  return nullptr;
}

XenGuest* NodeNow::by_uuid(const std::string& uuid) {
  for (XenGuest& guest : guests) {
    if (guest.uuid == uuid) return &guest;
  }
  return nullptr;
}

CallOutcome NodeNow::ask(XenGuest& guest, Ask what) {
  const DomainCell before = guest.node.domain;
  const Reply reply = apply(guest.node, {what});
  guest.node = reply.after;
  if (reply.outcome == CallOutcome::ok) follow(guest, before);
  return reply.outcome;
}

void NodeNow::happens(const std::string& name, Ask what) {
  if (XenGuest* guest = find(name)) (void)ask(*guest, what);
  std::erase_if(guests, [](const XenGuest& g) { return g.id == 0; });
}

void NodeNow::log(const XenGuest& guest, const std::string& line) const {
  std::filesystem::create_directories(folder / "log");
  std::ofstream(folder / "log" / ("xl-" + guest.log_name + ".log"), std::ios::app) << line << "\n";
}

void NodeNow::begin(XenGuest guest, bool paused) {
  guest.id = next_id++;
  guest.begun_ms = clock_ms;
  guest.log_name = guest.name + guest.ending;
  guest.boot_ms = clock_ms + pace.boot_ms;
  guest.node.domain.driver = Driver::qemu;  // whose answers to calls are xl's: at once
  if (paused) guest.node.domain = stopped(guest.node.domain, PauseReason::user);
  free_mib -= std::min(free_mib, guest.memory_mib);
  log(guest, fmt::format("Waiting for domain {} (domid {}) to die [pid 1]", guest.name, guest.id));
  guests.push_back(std::move(guest));
}

void NodeNow::end(XenGuest& guest, const std::string& log_line) {
  if (!log_line.empty()) log(guest, log_line);
  free_mib += guest.memory_mib;
  guest.id = 0;
}

// What xl's watching process does with a guest that shut down, crashed or rebooted.
void NodeNow::follow(XenGuest& guest, const DomainCell& was) {
  const DomainCell& cell = guest.node.domain;
  const Activity before = was.activity;
  const bool rebooted = cell.activity == Activity::running && before == Activity::running &&
                        cell.guest.memory.executed > was.guest.memory.executed;
  if (rebooted) {
    log(guest, fmt::format("Domain {} has shut down, reason code 1 0x1", guest.id));
    if (guest.on_reboot != "restart") return end(guest, "Done. Exiting now");
    log(guest, "Done. Rebooting now");
    guest.back_ms = clock_ms + pace.reboot_gap_ms;
    return;
  }
  if (cell.activity == before) return;
  if (cell.activity == Activity::in_shutdown) {
    log(guest, fmt::format("Domain {} has shut down, reason code 0 0x0", guest.id));
    guest.ends_ms = clock_ms + pace.end_ms;
  }
  const bool crashed = before == Activity::running &&
                       (cell.activity == Activity::crashed || cell.activity == Activity::inactive);
  if (crashed) {
    log(guest, fmt::format("Domain {} has shut down, reason code 3 0x3", guest.id));
    const bool kept = cell.activity == Activity::crashed;
    log(guest, std::string("Action for shutdown reason code 3 is ") +
                   (kept ? "preserve\nDone. Exiting now" : "destroy"));
    if (!kept) end(guest, "Done. Exiting now");
  }
}

// False: nothing is due.
bool NodeNow::live(XenGuest& guest) {
  const DomainCell& cell = guest.node.domain;
  if (guest.back_ms != 0) {
    if (clock_ms < guest.back_ms) return false;
    guest.back_ms = 0;
    guest.id = next_id++;
    guest.begun_ms = clock_ms;
    guest.boot_ms = clock_ms + pace.boot_ms;
    log(guest,
        fmt::format("Waiting for domain {} (domid {}) to die [pid 1]", guest.name, guest.id));
    return true;
  }
  if (guest.suspended) return false;
  const bool running = cell.activity == Activity::running;
  if (running && cell.guest.boot == Boot::booting && clock_ms >= guest.boot_ms) {
    return ask(guest, Ask::boot_done) == CallOutcome::ok;
  }
  if (running && cell.guest.asked != Asked::no && clock_ms >= guest.obey_ms) {
    guest.obey_ms = clock_ms + pace.obey_ms;
    return ask(guest, Ask::guest_obeys) == CallOutcome::ok;
  }
  if (cell.activity == Activity::in_shutdown && clock_ms >= guest.ends_ms &&
      guest.on_poweroff == "destroy") {
    end(guest, "Done. Exiting now");
    return true;
  }
  return false;
}

void NodeNow::pass_time() {
  for (XenGuest& guest : guests) {
    for (int step = 0; step < 4 && guest.id != 0 && live(guest);) ++step;
  }
  std::erase_if(guests, [](const XenGuest& g) { return g.id == 0; });
}

XenNode::XenNode(std::filesystem::path folder) : folder_(std::move(folder)) {
  std::filesystem::create_directories(folder_ / "log");
}

void XenNode::change(const std::function<void(NodeNow&)>& deed) const {
  const gds::FileLock lock(folder_ / "node.lock");
  NodeNow now = read_node(folder_ / "node.json");
  now.folder = folder_;
  now.clock_ms = wall_ms();
  now.pass_time();
  deed(now);
  std::erase_if(now.guests, [](const XenGuest& g) { return g.id == 0; });
  write_node(folder_ / "node.json", now);
}

void XenNode::install(const std::filesystem::path& program) const {
  for (const char* name : {"xl", "xm", "ssh"}) {
    std::error_code exists;
    std::filesystem::create_symlink(program, folder_ / name, exists);
  }
}

}  // namespace xvm::fakes::toolstack
