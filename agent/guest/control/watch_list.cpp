#include "agent/guest/control/watch_list.hpp"

#include "agent/guest/control/last_decision.hpp"
#include "agent/guest/control/succession.hpp"
#include "agent/system/process/command_run.hpp"
#include "model/records/record_text.hpp"

#include <fcntl.h>
#include <sys/wait.h>

#include <filesystem>
#include <thread>

template <>
struct xvm::json::Shape<xvm::agent::WatchedGuest> {
  using T = agent::WatchedGuest;
  static constexpr std::tuple fields{Field{"resource"sv, &T::resource}, Field{"node"sv, &T::node},
                                     Field{"name"sv, &T::name}};
};
template <>
struct xvm::records::RecordKind<xvm::agent::WatchedGuest> {
  static constexpr Schema schema{"watched-guest", 1, {}};
  static std::string fault_of(const agent::WatchedGuest&) { return {}; }
};

namespace xvm::agent {
namespace {

bool can_be_watched(const std::string& uri) {
  return (is_qemu(uri) && uri.find("/session") == std::string::npos) || driver_of(uri) == "xen";
}

// Pacemaker's agent is installed apart from the other programs.
std::string watcher_program() {
  std::error_code unknown;
  std::string beside =
      std::filesystem::read_symlink("/proc/self/exe", unknown).parent_path() / "xvm";
  return ::access(beside.c_str(), X_OK) == 0 ? beside : "/opt/SUNWscxvm/bin/xvm";
}

}  // namespace

WatchList::WatchList(const std::string& state_base) : path_(state_base + "/.watched") {}

FileStatus WatchList::add(const std::string& uuid, const WatchedGuest& guest) const {
  const std::string text = *records::print_record(guest);
  const OpenedFolder there = open_folder(path_);
  if (there.status && there.folder.read(uuid).text == text) return {};
  if (FileStatus made = make_folder(path_); !made) return made;
  const OpenedFolder opened = open_folder(path_);
  return opened.status ? opened.folder.replace(uuid, text) : opened.status;
}

void WatchList::remove(const std::string& uuid) const {
  (void)::unlink((path_ + "/" + uuid).c_str());
}

std::optional<WatchedGuest> WatchList::find(const std::string& uuid) const {
  const OpenedFolder opened = open_folder(path_);
  if (!opened.status) return std::nullopt;
  const auto guest = records::parse_record<WatchedGuest>(opened.folder.read(uuid).text);
  return guest ? std::optional(*guest) : std::nullopt;
}

std::vector<std::string> WatchList::uuids() const {
  const OpenedFolder opened = open_folder(path_);
  std::vector<std::string> names;
  if (opened.status) names = opened.folder.list().names;
  std::erase_if(names,
                [](const std::string& name) { return !records::uuid_fault("", name).empty(); });
  return names;
}

NodeLock WatchList::take_lock(int patience_ms) const {
  return NodeLock::take(path_ + "/watcher.lock", patience_ms);
}

std::optional<Prepared> prepare_watched(const std::string& state_base, const std::string& uuid,
                                        const WatchedGuest& guest) {
  Options o;
  o.resource = o.group = guest.resource;
  o.config = LocalFolder(state_base, guest.resource).path() + "/" + kept_configuration;
  o.state_folder = state_base;
  o.node = guest.node;
  Prepared p = prepare_resource(o);
  if (!p.errors.empty() || !can_be_watched(p.resource->uri)) return std::nullopt;
  p.resource->key = {uuid, guest.name};
  return p;
}

bool awaits_guests(const std::string& state_base) {
  std::error_code unreadable;
  for (std::filesystem::directory_iterator at(state_base, unreadable), end;
       !unreadable && at != end; at.increment(unreadable)) {
    const std::string name = at->path().filename();
    if (check_plain_name(name) && !time_of_first_look({state_base, name}).empty()) return true;
  }
  return false;
}

std::string start_watcher(const std::string& state_base) {
  const std::string base = std::filesystem::absolute(state_base);
  const WatchList list(base);
  if (const FileStatus made = make_folder(list.path()); !made) return made.text;
  if (const FileStatus free = list.take_lock(0).status(); !free) {
    return free.fault == FileFault::silent ? "" : free.text;
  }
  // It must not hold the pipes that the cluster manager reads to their end.
  const Descriptor nothing(::open("/dev/null", O_WRONLY | O_CLOEXEC));
  const std::string program = watcher_program();
  const ChildProcess watcher =
      ChildProcess::start(program, {"xvm", "watch", "--state-folder", base}, own_environment(),
                          {nothing.get(), nothing.get()});
  if (watcher.error() != 0) return failed_status("start", program, watcher.error()).text;
  // The service outlives its watchers.
  std::thread([pid = watcher.pid()] { ::waitpid(pid, nullptr, 0); }).detach();
  return {};
}

std::string watch_guest(const Prepared& p) {
  const Resource& r = *p.resource;
  if (!can_be_watched(r.uri)) return {};
  const std::string& base = p.state->folder().base();
  const FileStatus added =
      WatchList(base).add(r.key.uuid, {r.name, r.node_name(r.self), r.key.name});
  return added ? start_watcher(base) : added.text;
}

std::string await_guest(const Prepared& p) {
  return can_be_watched(p.resource->uri) ? start_watcher(p.state->folder().base()) : "";
}

void unwatch_guest(const Prepared& p) {
  WatchList(p.state->folder().base()).remove(p.resource->key.uuid);
}

}  // namespace xvm::agent
