#include "agent/command/check/host_findings.hpp"

#include "agent/cluster/rehearsal/fingerprints.hpp"
#include "agent/hypervisor/tcp_endpoints.hpp"
#include "agent/system/process/command_words.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

std::string text_in(const TextByName& texts, const std::string& name) {
  const auto found = texts.find(name);
  return found == texts.end() ? "" : found->second;
}

bool lists(const std::vector<std::string>& names, const std::string& name) {
  return std::ranges::count(names, name) > 0;
}

std::string name_of(const HostNeed& need) {
  switch (need.kind) {
    case HostNeed::Kind::pool: return fmt::format("volume {} of pool {}", need.detail, need.name);
    case HostNeed::Kind::image:
    case HostNeed::Kind::file: return need.name;
    default: return fmt::format("{} {}", to_text(need.kind), need.name);
  }
}

class HostReview {
 public:
  HostReview(const InquiredGuest& guest, std::vector<CheckFinding>& findings)
      : inquired_(guest), guest_(guest.guest), findings_(findings) {}

  void review_node(const std::string& node, const HostLimits& there, bool has_capacity) {
    if (std::string why = text_in(there.unwritable, guest_.resource); !why.empty())
      add(Severity::unknown, node, "its start could not write all its files: " + why);
    const std::uint64_t left_kib = there.memory_left_kib.value_or(guest_.memory_kib);
    if (node != guest_.home && left_kib < guest_.memory_kib && !guest_.huge_page_kib &&
        !has_capacity) {
      add(Severity::unknown, node,
          fmt::format("machine.slice has {} MiB left for its {} MiB, so the kernel may kill it: "
                      "raise MemoryMax there",
                      left_kib / 1024, guest_.memory_kib / 1024));
    }
    if (!there.agent_failure.empty()) {
      add(Severity::error, node,
          fmt::format("the resource agent does not run ({}): reinstall the package there; "
                      "any action there can get the node fenced",
                      there.agent_failure));
    }
    for (const std::string& image : inquired_.open_images) {
      const std::string locker = text_in(there.locked_images, image);
      if (!locker.empty())
        add(Severity::error, node, fmt::format("{} there has a lock on {}: end it", locker, image));
    }
    if (node != guest_.home && lists(there.with_untried_hooks, guest_.resource)) {
      add(Severity::unknown, node,
          fmt::format("a libvirt hook there looks for its name or disks, which a stand-in lacks, "
                      "and is newer than its last start there: try it with xvm migrate {} {}",
                      text::shell_word(guest_.resource), node));
    }
  }

  void review_home(const HostLimits& home) {
    for (const std::string& image : inquired_.open_images) {
      if (!lists(home.unopened_images, image)) continue;
      add(Severity::data_loss, "",
          fmt::format("{} was replaced, renamed or deleted while the guest writes to it on {}: do "
                      "not stop the guest; rename it back, or save it with virsh blockcopy",
                      image, guest_.home));
    }
    if (lists(home.out_of_descriptors, guest_.resource)) {
      add(Severity::warning, "",
          "its QEMU has too few file descriptors left for a migration: raise the limit with "
          "prlimit, and max_files in qemu.conf");
    }
    if (const std::string file = text_in(home.changed_boot_files, guest_.resource); !file.empty()) {
      add(Severity::unknown, "",
          fmt::format("{} has changed since it booted: try that with xvm restart when the guest "
                      "may be down",
                      file));
    }
  }

  void compare(const std::string& node, const HostLimits& there, const HostLimits& home) {
    compare_cpus(node, there, home);
    if (text_in(there.guest_hooks, guest_.resource) != text_in(home.guest_hooks, guest_.resource)) {
      add(Severity::unknown, node,
          fmt::format("the libvirt hooks that name it differ from those on {}, and cannot be "
                      "tried: make /etc/libvirt/hooks the same on both",
                      guest_.home));
    }
    for (const HostNeed& need : compared_needs(inquired_)) {
      if (need.kind == HostNeed::Kind::bridge && lists(there.isolated_bridges, need.name) &&
          !lists(home.isolated_bridges, need.name)) {
        // That node's service may have reported the same.
        std::erase_if(findings_, [&](const CheckFinding& other) {
          return other.resource == guest_.resource && other.node == node &&
                 other.text.starts_with("the uplink of bridge " + need.name + " ");
        });
        add(Severity::unknown, node,
            fmt::format("bridge {} has no working uplink there, so the guest would lose its "
                        "network: connect it as on the other nodes",
                        need.name));
      }
      const std::string right = text_in(home.fingerprints, question_of(need));
      const std::string found = text_in(there.fingerprints, question_of(need));
      if (found == unreadable) {
        add(Severity::note, node,
            fmt::format("{} was not compared with the other nodes: root cannot read its content",
                        name_of(need)));
      }
      if (right.empty() || found.empty() || found == right) continue;
      if (right == unreadable || found == unreadable) continue;
      const std::string difference = need.kind == HostNeed::Kind::secret
                                         ? "its value differs"
                                         : fmt::format("{}; on {}: {}", found, guest_.home, right);
      add(Severity::unknown, node,
          fmt::format("{} is not as on {} ({}): make it the same on both", name_of(need),
                      guest_.home, difference));
    }
  }

  // What is an address of all nodes is each one's loopback.
  void review_servers(const std::map<std::string, HostLimits>& limits,
                      const std::vector<std::string>& floating_addresses) {
    for (const std::string& server : inquired_.servers) {
      const auto is_it = [&](const auto& node) { return lists(node.second.own_servers, server); };
      const auto floats = [&](const std::string& ip) { return share_an_address({ip}, {server}); };
      if (std::ranges::all_of(limits, is_it) || std::ranges::none_of(limits, is_it) ||
          std::ranges::any_of(floating_addresses, floats))
        continue;
      add(Severity::unknown, "",
          fmt::format("it needs the server {}, which is node {} itself, and no resource moves that "
                      "address if the node fails: use a server outside the cluster",
                      server, std::ranges::find_if(limits, is_it)->first));
    }
  }

 private:
  // QEMU does not refuse such a migration.
  void compare_cpus(const std::string& node, const HostLimits& there, const HostLimits& home) {
    constexpr std::size_t most_shown = 5;
    if (!inquired_.has_host_cpu || there.cpu_flags.empty()) return;
    std::vector<std::string> missing = home.cpu_flags;
    std::erase_if(missing, [&](const std::string& flag) { return lists(there.cpu_flags, flag); });
    if (missing.empty()) return;
    missing.resize(std::min(missing.size(), most_shown));
    add(Severity::warning, node,
        fmt::format("it has the CPU of {} (host-passthrough), and may crash after a live migration "
                    "to one that lacks flags such as {}: give it a CPU model that all nodes have "
                    "(virsh hypervisor-cpu-baseline)",
                    guest_.home, fmt::join(missing, ", ")));
    findings_.back().bars_migration = true;
  }

  void add(Severity severity, const std::string& node, std::string text) {
    findings_.push_back({severity, guest_.resource, node, std::move(text)});
  }

  const InquiredGuest& inquired_;
  const ObservedGuest& guest_;
  std::vector<CheckFinding>& findings_;
};

// All nodes were asked at the same time.
void review_clocks(const std::map<std::string, HostLimits>& limits, ObservedCluster& cluster) {
  constexpr std::uint64_t most_skew_s = 30;
  std::map<std::uint64_t, std::string> clocks;
  for (const auto& [node, there] : limits) {
    if (there.clock_s != 0) clocks[there.clock_s] = node;
  }
  if (clocks.empty() || clocks.rbegin()->first - clocks.begin()->first <= most_skew_s) return;
  cluster.findings.push_back(
      {Severity::warning, "", "",
       fmt::format(
           "the clock of {} is about {} s ahead of that of {}, and Pacemaker orders actions "
           "by their times: synchronize the clocks",
           clocks.rbegin()->second, clocks.rbegin()->first - clocks.begin()->first,
           clocks.begin()->second)});
}

}  // namespace

ExaminedGuest as_examined(const InquiredGuest& guest) {
  ExaminedGuest examined{guest.guest.resource, guest.guest.name, guest.guest.uuid,
                         guest.directories};
  for (const HostNeed& need : guest.needs) {
    if (is_boot_file(need)) examined.boot_files.push_back(need.name);
  }
  return examined;
}

std::vector<HostNeed> compared_needs(const InquiredGuest& guest) {
  std::vector<HostNeed> needs = guest.needs;
  const std::vector<std::string> plugin = split_words(guest.config.plugin_probe).words;
  if (!plugin.empty()) needs.push_back({.name = plugin.front(), .element = "probe"});
  std::erase_if(needs, [](const HostNeed& need) { return !has_fingerprint(need); });
  return needs;
}

void apply_limits(const std::vector<const InquiredGuest*>& guests,
                  const std::map<std::string, HostLimits>& limits,
                  const std::vector<std::string>& floating_addresses, ObservedCluster& cluster) {
  for (const auto& [node, there] : limits) {
    std::uint64_t& available_kib = cluster.nodes[node].memory.available_kib;
    available_kib = std::min(available_kib, there.memory_left_kib.value_or(available_kib));
  }
  review_clocks(limits, cluster);
  for (const InquiredGuest* guest : guests) {
    HostReview review(*guest, cluster.findings);
    review.review_servers(limits, floating_addresses);
    const auto home = limits.find(guest->guest.home);
    if (home != limits.end()) review.review_home(home->second);
    for (const auto& [node, there] : limits) {
      if (!lists(guest->guest.nodes, node)) continue;
      review.review_node(node, there, cluster.has_capacity);
      if (home != limits.end()) review.compare(node, there, home->second);
    }
  }
}

}  // namespace xvm::agent
