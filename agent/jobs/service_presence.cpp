#include "agent/jobs/service_presence.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

namespace xvm::agent {
namespace {

constexpr const char* stopped_service = "off";
// Longer than a restart of the service, and shorter than a lease.
constexpr std::int64_t longest_silence_s = 30;
// ... if no other service is heard either.
constexpr std::int64_t longest_stall_s = 150;

std::string updater_of(const CrmClient& crm) {
  return crm.directory / std::filesystem::path(attrd_updater).filename();
}

}  // namespace

ServicePresence::ServicePresence(const CrmClient& crm)
    : attribute_("ha-xvm-jobs", updater_of(crm)), version_(version_attribute, updater_of(crm)) {}

void ServicePresence::read(const std::set<std::string>& working, std::int64_t now_s) {
  now_s_ = now_s;
  std::map<std::string, Peer> before = peers_;
  for (auto& [node, peer] : peers_)
    peer = {.alive_s = working.contains(node) ? peer.alive_s : 0, .heard_s = peer.heard_s};
  const NodeValues values = attribute_.read();
  // While Corosync waits for a node that has died, nobody is heard. That time does not count.
  const auto is_new = [&](const NodeValue& one) { return before[one.node].value != one.value; };
  if (std::ranges::any_of(values.all, is_new))
    heard_s_ += std::min(now_s - std::exchange(news_s_, now_s), publish_every_s + 2);
  for (const NodeValue& one : values.all) {
    Peer& peer = peers_[one.node];
    peer.value = one.value;
    if ((working.contains(one.node) && !is_new(one)) || one.value == stopped_service) continue;
    peer.alive_s = now_s;
    peer.heard_s = heard_s_;
  }
  if (values.all.empty()) return;
  for (const NodeValue& one : version_.read().all) peers_[one.node].has_version = true;
}

jobs::Service ServicePresence::of(const std::string& node) const {
  const auto found = peers_.find(node);
  if (found == peers_.end()) return jobs::Service::absent;
  const Peer& peer = found->second;
  const std::int64_t limit_s = peer.value == stopped_service ? longest_silence_s : longest_stall_s;
  if (peer.alive_s != 0 && now_s_ - peer.alive_s < limit_s &&
      heard_s_ - peer.heard_s < longest_silence_s)
    return jobs::Service::running;
  return peer.has_version && peer.value.empty() ? jobs::Service::older : jobs::Service::absent;
}

bool ServicePresence::is_published(const std::string& node) const {
  const auto found = peers_.find(node);
  return found != peers_.end() && !found->second.value.empty() &&
         found->second.value != stopped_service;
}

void ServicePresence::publish(std::int64_t now_s) const {
  (void)attribute_.write(std::to_string(now_s));
}

void ServicePresence::withdraw() const { (void)attribute_.write(stopped_service); }

}  // namespace xvm::agent
