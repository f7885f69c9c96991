#include "agent/command/check/downtime_estimate.hpp"

#include "agent/cluster/ocf/fencing_review.hpp"
#include "agent/hypervisor/rbd_image.hpp"
#include "agent/system/config/node_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace xvm::agent {
namespace {

// Where the history has nothing: an election and a device that takes two seconds, and a start.
constexpr std::uint64_t usual_fencing_ms = 3'000;
constexpr std::uint64_t usual_start_ms = 2'000;
constexpr std::uint32_t usual_sbd_wait_s = 10;
constexpr std::uint64_t release_ms = 1'000;

using Samples = std::vector<std::uint64_t>;

// Of the last five.
std::uint64_t median_of(Samples samples, std::uint64_t otherwise) {
  samples.erase(samples.begin(), samples.end() - std::min<std::ptrdiff_t>(std::ssize(samples), 5));
  std::ranges::sort(samples);
  return samples.empty() ? otherwise : samples[(samples.size() - 1) / 2];
}

struct HostTimes {
  std::string name{};  // as Pacemaker spells it
  std::uint64_t fencing_ms = 0;
  bool is_of_sbd = false;
  std::uint32_t delay_s = 0;
  std::map<std::string, bool> releases{};  // by store
};

class DowntimeEstimator {
 public:
  explicit DowntimeEstimator(const DowntimeFacts& facts) : facts_(facts) {
    Samples starts;
    for (const HistoryRecord& r : facts.history) {
      // Not a start that has found the guest running.
      if (r.type != EventType::started || r.booted_ms != 0 || r.at_ms < r.since_ms + r.waited_ms)
        continue;
      starts.push_back(r.at_ms - r.since_ms - r.waited_ms);
      starts_[r.resource].push_back(starts.back());
    }
    any_start_ms_ = median_of(starts, usual_start_ms);
    for (const pugi::xpath_node& name : facts.configuration.select_nodes("nodes/node/@uname"))
      names_.emplace_back(name.attribute().value());
  }

  void estimate(ObservedGuest& guest, std::vector<CheckFinding>& findings) {
    HostTimes& host = times_of(guest.home);
    DowntimeParts parts{facts_.detection_ms, host.fencing_ms, 0,
                        median_of(starts_[guest.resource], any_start_ms_)};
    const LeasedStore* slowest = nullptr;
    for (const LeasedStore& one : guest.stores) {
      // QEMU waits for Ceph only at the guest's first write.
      const std::uint64_t over_ms =
          parts.detection_ms + parts.fencing_ms + (is_rbd_address(one.store) ? parts.start_ms : 0);
      std::uint64_t wait_ms = std::max<std::uint64_t>(one.lease_s * 1'000ULL, over_ms) - over_ms;
      const bool releases = is_released(host, one.store);
      if (releases) wait_ms = std::min(wait_ms, release_ms);
      if (wait_ms <= parts.storage_ms) continue;
      parts.storage_ms = wait_ms;
      slowest = releases ? nullptr : &one;
    }
    const std::array all{parts.detection_ms, parts.fencing_ms, parts.storage_ms, parts.start_ms};
    const auto largest = static_cast<DowntimePart>(std::ranges::max_element(all) - all.begin());
    guest.downtime = {parts.total_ms(), parts, largest, remedy_for(largest, host, slowest)};
    if (slowest != nullptr && largest != DowntimePart::storage)
      findings.push_back({Severity::advice, guest.resource, "", remedy_for_lease(*slowest)});
  }

 private:
  HostTimes& times_of(const std::string& home) {
    const auto [found, is_new] = hosts_.try_emplace(home);
    HostTimes& host = found->second;
    if (!is_new) return host;
    host.name = name_in_cluster(home, names_);
    host.delay_s = pacemaker::fencing_delay_s(facts_.configuration, host.name);
    host.is_of_sbd = pacemaker::is_fenced_by_sbd(facts_.configuration, host.name);
    const std::uint32_t sbd_s = facts_.sbd_wait_s != 0 ? facts_.sbd_wait_s : usual_sbd_wait_s;
    host.fencing_ms = usual_fencing_ms + (host.delay_s + (host.is_of_sbd ? sbd_s : 0)) * 1'000ULL;
    return host;
  }

  bool is_released(HostTimes& host, const std::string& store) const {
    if (!host.releases.contains(store))
      host.releases[store] =
          would_release(facts_.configuration, facts_.lock_reports, host.name, store);
    return host.releases[store];
  }

  static std::string remedy_for_lease(const LeasedStore& one) {
    return fmt::format(
        "{} keeps a dead host's locks for {} s. xvm lock-release on ends that wait; a miswired "
        "fence device can then cost a live host its locks{}",
        name_of_image(one.store), one.lease_s,
        is_rbd_address(one.store) ? ""
                                  : ". Or shorten lease-time in the server's nfs.conf; then every "
                                    "client loses its locks in a network outage of that length");
  }

  static std::string remedy_for(DowntimePart part, const HostTimes& host,
                                const LeasedStore* store) {
    if (part == DowntimePart::storage && store != nullptr) return remedy_for_lease(*store);
    if (part == DowntimePart::detection)
      return "lower token or token_coefficient in corosync.conf; a host that stalls for longer "
             "than the token is then fenced";
    if (part == DowntimePart::fencing && host.is_of_sbd)
      return "put a power switch or BMC into a fencing level before SBD; shorter timeouts of SBD "
             "would reset hosts whose storage is only slow";
    if (part == DowntimePart::fencing && host.delay_s > 0)
      return "shorten the fence device's delay; two nodes that lose contact may then fence each "
             "other";
    return {};
  }

  const DowntimeFacts& facts_;
  std::vector<std::string> names_;
  std::map<std::string, Samples> starts_;  // by resource
  std::uint64_t any_start_ms_ = 0;
  std::map<std::string, HostTimes> hosts_;
};

}  // namespace

void estimate_downtimes(const DowntimeFacts& facts, ObservedCluster& cluster) {
  DowntimeEstimator estimator(facts);
  for (ObservedGuest& guest : cluster.guests) {
    if (!guest.home.empty()) estimator.estimate(guest, cluster.findings);
  }
}

}  // namespace xvm::agent
