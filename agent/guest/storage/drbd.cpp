#include "agent/guest/storage/drbd.hpp"

#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>
#include <glob.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <sstream>

namespace xvm::agent {
namespace {

using storage::Mirror;
using storage::MirrorPeer;
using storage::Replica;

constexpr std::string_view by_resource = "/dev/drbd/by-res/";

Replica replica_of(std::string_view state) {
  if (state == "UpToDate") return Replica::up_to_date;
  return state == "Outdated" ? Replica::outdated : Replica::doubtful;
}

// One volume of a side, from the line that has its disk.
template <class Side>
void note_volume(Side& side, const std::string& state, bool is_client) {
  const Replica replica = is_client ? Replica::client : replica_of(state);
  if (!side.state.empty() && replica <= side.replica) return;
  side.replica = replica;
  side.state = state;
}

std::string field_of(const std::string& line, std::string_view name) {
  const std::string key = fmt::format(" {}:", name);
  const std::size_t at = line.find(key);
  if (at == std::string::npos) return {};
  const std::size_t begin = at + key.size();
  return line.substr(begin, line.find(' ', begin) - begin);
}

// A resource begins at the margin, a peer two columns in with a word that is no field. Long lines
// are continued further in.
std::vector<std::string> sections_of(std::string_view text) {
  std::vector<std::string> sections;
  std::istringstream lines{std::string(text)};
  for (std::string line; std::getline(lines, line);) {
    const std::size_t indent = line.find_first_not_of(' ');
    if (indent == std::string::npos || line[indent] == '#') continue;
    const std::string first = line.substr(indent, line.find(' ', indent) - indent);
    const bool begins = indent <= 2 || first.starts_with("volume:") ||
                        first.starts_with("replication:") || sections.empty();
    if (begins) {
      sections.push_back(line);
    } else {
      sections.back() += line;
    }
  }
  return sections;
}

void note_peer(MirrorPeer& peer, const std::string& section) {
  if (const std::string state = field_of(section, "peer-disk"); !state.empty()) {
    note_volume(peer, state, field_of(section, "peer-client") == "yes");
  }
  const std::string unsent = field_of(section, "out-of-sync");
  if (!unsent.empty() && unsent != "0") peer.lacks_writes = true;
}

CommandRun run_drbd(const Drbd& drbd, const char* program, std::vector<std::string> words) {
  std::string path = fmt::format("{}/{}", drbd.folder.empty() ? "/usr/sbin" : drbd.folder, program);
  if (drbd.folder.empty() && ::access(path.c_str(), X_OK) != 0) path.erase(0, path.find("/sbin"));
  return run_command({.program = path,
                      .words = std::move(words),
                      .timeout_ms = drbd.bound_ms,
                      .kept_bytes = std::size_t{4} << 20});
}

}  // namespace

std::string drbd_resource_of(const std::string& path) {
  if (path.starts_with(by_resource)) {
    return path.substr(by_resource.size(), path.find('/', by_resource.size()) - by_resource.size());
  }
  if (!path.starts_with("/dev/drbd")) return {};
  std::string resource;
  glob_t links{};
  ::glob(fmt::format("{}*/*", by_resource).c_str(), 0, nullptr, &links);
  // Before drbd-utils 9.28, a resource without volumes may have one link instead of a directory.
  ::glob(fmt::format("{}*", by_resource).c_str(), GLOB_APPEND, nullptr, &links);
  for (std::size_t i = 0; i < links.gl_pathc; ++i) {
    std::error_code missing;
    const auto device = std::filesystem::canonical(links.gl_pathv[i], missing);
    if (!missing && device == std::filesystem::canonical(path, missing)) {
      resource = drbd_resource_of(links.gl_pathv[i]);
    }
  }
  ::globfree(&links);
  return resource;
}

std::vector<std::string> drbd_resources_of(const std::vector<std::string>& paths) {
  std::vector<std::string> names;
  for (const std::string& path : paths) {
    std::string name = drbd_resource_of(path);
    if (!name.empty() && std::ranges::count(names, name) == 0) names.push_back(std::move(name));
  }
  return names;
}

std::vector<Mirror> parse_drbd_status(std::string_view text) {
  std::vector<Mirror> mirrors;
  for (const std::string& section : sections_of(text)) {
    const std::size_t indent = section.find_first_not_of(' ');
    const std::string first = section.substr(indent, section.find(' ', indent) - indent);
    const bool is_primary = field_of(section, "role") == "Primary";
    if (indent == 0) mirrors.push_back({.resource = first, .is_primary = is_primary});
    if (mirrors.empty()) continue;
    Mirror& m = mirrors.back();
    if (field_of(section, "quorum") == "no") m.has_quorum = false;
    if (const std::string disk = field_of(section, "disk"); !disk.empty()) {
      note_volume(m, disk, field_of(section, "client") == "yes");
    }
    if (indent == 2 && first.find(':') == std::string::npos) {
      const std::string connection = field_of(section, "connection");
      m.peers.push_back({.name = first == "peer" ? "" : first,
                         .is_connected = connection.empty() || connection == "Connected",
                         .is_primary = is_primary});
    }
    if (!m.peers.empty()) note_peer(m.peers.back(), section);
  }
  return mirrors;
}

std::string drbd_option(std::string_view configuration, std::string_view name) {
  std::istringstream lines{std::string(configuration)};
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line.substr(0, line.find_first_of(";#")));
    std::string key;
    std::string value;
    if (!(words >> key) || key != name) continue;
    std::getline(words >> std::ws, value);
    std::erase(value, '"');
    return value.empty() ? "yes" : value;
  }
  return {};
}

// With resource-only the Primary goes on writing while its handler runs, and also if that fails.
bool is_guarded(std::string_view configuration) {
  const std::string quorum = drbd_option(configuration, "quorum");
  return drbd_option(configuration, "fencing") == "resource-and-stonith" ||
         (!quorum.empty() && quorum != "off");
}

std::string describe(const Mirror& m) {
  std::string text = fmt::format("DRBD resource {} is {} here", m.resource, m.state);
  if (!m.has_quorum) text += " without quorum";
  if (m.peers.empty()) text += ", StandAlone";
  for (const MirrorPeer& peer : m.peers) {
    text += fmt::format(", {} on {}", peer.is_connected ? peer.state : "disconnected",
                        peer.name.empty() ? "its peer" : peer.name);
  }
  return text;
}

MirrorSight Drbd::look(const std::vector<std::string>& resources) const {
  if (resources.empty()) return {};
  const std::string which = resources.size() == 1 ? resources.front() : "all";
  const CommandRun run =
      run_drbd(*this, "drbdsetup", {"status", which, "--verbose", "--statistics"});
  if (run.end == CommandEnd::timed_out) return {.silence = "drbdsetup status does not answer"};
  MirrorSight sight{.mirrors = parse_drbd_status(run.succeeded() ? run.output : "")};
  std::erase_if(sight.mirrors,
                [&](const Mirror& m) { return std::ranges::count(resources, m.resource) == 0; });
  return sight;
}

std::string Drbd::active_configuration(const std::string& resource) const {
  return run_drbd(*this, "drbdsetup", {"show", resource}).output;
}

std::string Drbd::written_configuration(const std::string& resource) const {
  // The handlers may be in the common section, which only the whole dump has.
  return run_drbd(*this, "drbdadm", {"dump", resource}).output +
         [all = run_drbd(*this, "drbdadm", {"dump"}).output] {
           return all.substr(0, all.find("\nresource "));
         }();
}

std::string Drbd::release(const std::string& guest, const std::string& hook_state) const {
  std::ifstream promoted(fmt::format("{}/{}.primary", hook_state, guest));
  std::string trouble;
  for (std::string resource; promoted >> resource;) {
    CommandRun run = run_drbd(*this, "drbdadm", {"secondary", resource});
    if (!run.succeeded()) {
      ::sleep(1);  // udev opens a device for a moment when its writer has closed it
      run = run_drbd(*this, "drbdadm", {"secondary", resource});
    }
    if (!run.succeeded()) trouble += fmt::format("; {} stays Primary: {}", resource, run.note);
  }
  return trouble;
}

}  // namespace xvm::agent
