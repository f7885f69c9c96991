#include "agent/guest/control/storage_health.hpp"

#include "agent/guest/definitions/domain_file.hpp"
#include "agent/guest/storage/guest_storage.hpp"
#include "agent/guest/storage/storage_advice.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>

#include <filesystem>

namespace xvm::agent {
namespace {

bool migrate_by_cluster(const std::string& state_base, const std::string& resource,
                        const std::string& node, bool may_displace) {
  std::vector<std::string> words{"switch", resource, "--to", node, "--state-folder", state_base};
  if (may_displace) words.emplace_back("--allow-stop");
  std::error_code unknown;
  return run_command({.program = std::filesystem::read_symlink("/proc/self/exe", unknown),
                      .words = words,
                      .timeout_ms = node::longest_evacuation_ms})
      .succeeded();
}

void log_changes(const StorageReport& before, const StorageReport& now, Log& log) {
  const auto has = [](const StorageReport& report, const StorageTrouble& t) {
    return std::ranges::count(report.of(t.resource), t.text, &StorageTrouble::text) > 0;
  };
  for (const StorageTrouble& t : now.troubles) {
    if (!has(before, t)) log.warning(fmt::format("{}: {}", t.resource, t.text));
  }
  for (const StorageTrouble& t : before.troubles) {
    if (!has(now, t)) log.info(fmt::format("{}: resolved: {}", t.resource, t.text));
  }
}

}  // namespace

StorageWatcher::StorageWatcher(std::string state_base)
    : state_base_(std::move(state_base)),
      evacuation_(state_base_, std::bind_front(migrate_by_cluster, state_base_)) {}

void StorageWatcher::note(const std::string& uuid, const Resource& r,
                          const std::string& definition) {
  const GuestStorage disks = storage_of(definition, *make_hypervisor(r.uri, false));
  StoreUser user{r.name, disks.watched};
  user.completed_requests = [uri = r.uri, uuid, targets = disks.targets](const std::string& path) {
    const auto target = targets.find(path);
    if (target == targets.end()) return RequestCount();
    return make_hypervisor(uri, false)->completed_requests({uuid, {}}, target->second);
  };
  for (const NodeId n : r.node_set().without(r.retired).without(r.self)) {
    user.other_nodes.push_back(r.node_name(n));
  }
  const std::string& peers = r.config.peer_uri;
  const bool has_peers = !peers.empty() && peers != no_peer_uri;
  user.wants_move = r.config.on_io_error == OnIoError::move;
  user.migrates_live = has_peers && r.config.failover == FailoverType::migrate_live;
  if (has_peers && (user.wants_move || r.config.on_io_error == OnIoError::restart)) {
    user.reads_elsewhere = [peers](const std::string& node, const std::string& path) {
      return make_hypervisor(uri_for_node(peers, node), true)->can_read(path);
    };
  }
  const std::scoped_lock lock(mutex_);
  guests_[uuid] = std::move(user);
  uri_ = r.uri;
}

void StorageWatcher::publish(const std::string& uri) {
  if (publishing_.valid()) {
    if (auto done = answer_by(publishing_, Clock::now())) published_ = *std::move(done);
  }
  if (publishing_.valid() || published_ == written_ || !written_ || uri.empty()) return;
  publishing_ = in_background([uri, report = *written_]() -> std::optional<StorageReport> {
    if (!publish_storage_report(*make_hypervisor(uri, false), report)) return std::nullopt;
    return report;
  });
}

void StorageWatcher::look(const std::vector<std::string>& uuids, Log& log) {
  std::vector<StoreUser> users;
  std::string uri;
  {
    const std::scoped_lock lock(mutex_);
    std::erase_if(guests_, [&](const auto& known) {
      return !std::ranges::binary_search(uuids, known.first);
    });
    for (const auto& [uuid, user] : guests_) users.push_back(user);
    uri = uri_;
  }
  const auto now =
      std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now().time_since_epoch());
  StorageReport report = watch_.look(users, now.count());
  report = evacuation_.delay(std::move(report), users, watch_.has_hanging_read(), now.count());
  if (report != written_ && write_storage_report(state_base_, report)) {
    log_changes(written_.value_or(StorageReport{}), report, log);
    written_ = report;
  }
  publish(uri);
}

void StorageWatcher::end() {
  write_storage_report(state_base_, {});
  written_ = StorageReport{};
  const std::scoped_lock lock(mutex_);
  for (int turn = 0; turn < 2; ++turn) {
    publish(uri_);
    if (publishing_.valid()) publishing_.wait_for(std::chrono::milliseconds(500));
  }
}

std::vector<StorageTrouble> storage_troubles(const Prepared& p) {
  return read_storage_report(p.state->folder().base()).of(p.resource->name);
}

storage::Reach reach_of_storage(const Prepared& p, const std::shared_ptr<Hypervisor>& own,
                                const CallTime& time) {
  const std::vector<StorageTrouble> troubles = storage_troubles(p);
  if (!troubles.empty()) return reach_in(troubles);
  // The error may be younger than the watcher's last read. What this node reads is not lost for
  // all.
  const auto is_read = bounded(time.bound_ms(3'000), [own, key = p.resource->key] {
    return std::ranges::all_of(
        storage_of(own->dump_definition(key).definition, *own).watched,
        [](const std::string& path) { return read_directly(path).error.empty(); });
  });
  return is_read.value_or(false) ? storage::Reach::readable : storage::Reach::lost;
}

void inspect_guest_storage(const Prepared& p, Hypervisor& own, Report& report) {
  const Resource& r = *p.resource;
  std::string definition = r.key.uuid.empty() ? "" : own.dump_definition(r.key).definition;
  if (definition.empty()) definition = p.definition;
  if (definition.empty() && r.config.domain.naming == DomainNaming::file) {
    definition = read_domain_file(r.config.domain.text, {r.config.admin, r.name}).text;
  }
  for (StorageAdvice& advice : advise_on_storage({.definition = definition,
                               .written = storage_of(definition, own).written,
                               .on_io_error = r.config.on_io_error,
                               .migrates = r.config.failover != FailoverType::normal})) {
    report.add(advice.finding, std::move(advice.text));
  }
}

bool has_lost_storage(const Prepared& p) {
  return storage::is_given_up(p.resource->config.on_io_error == OnIoError::move,
                              reach_in(storage_troubles(p)));
}

}  // namespace xvm::agent
