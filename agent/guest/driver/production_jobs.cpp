#include "agent/guest/driver/production_jobs.hpp"

#include "agent/guest/store/admin_folder.hpp"
#include "agent/hypervisor/hypervisor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <exception>
#include <thread>
#include <utility>

namespace xvm::agent {

Hypervisors::Hypervisors(const Resource& resource, Make make)
    : resource_(resource), make_(std::move(make)) {}

std::string Hypervisors::uri_of(NodeId node) const {
  if (node == resource_.self) return resource_.uri;
  if (resource_.config.peer_uri.empty()) return {};
  return uri_for_node(resource_.config.peer_uri, resource_.node_name(node));
}

std::shared_ptr<Hypervisor> Hypervisors::at(NodeId node) {
  std::shared_ptr<Hypervisor>& place = at_[index(node)];
  const std::string uri = uri_of(node);
  if (!place && !uri.empty()) place = make_(uri, node != resource_.self);
  return place;
}

void Hypervisors::withdraw(NodeId node) {
  std::shared_ptr<Hypervisor>& place = at_[index(node)];
  if (place) place->withdraw();
  place.reset();
}

// Facts, inspections, plugins, and what all jobs share.

std::int64_t Tools::until_abort_ms() const {
  const auto left = migrate_until - std::chrono::steady_clock::now();
  return std::chrono::duration_cast<std::chrono::milliseconds>(left).count();
}

ProductionJobs::ProductionJobs(Tools tools)
    : tools_(std::move(tools)), hypervisors_(*tools_.resource, tools_.make_hypervisor) {}

Job ProductionJobs::job_for(const Action& action) {
  Job job = std::visit([this](const auto& a) { return make(a); }, action);
  Callee callee{.until_abort_ms = tools_.until_abort_ms()};
  if (const auto* a = std::get_if<Observe>(&action)) {
    callee.is_member = !last_facts_->readable || last_facts_->members.contains(a->node);
    callee.was_silent = (*silent_)[index(a->node)];
  }
  job.bound_ms = bound_ms(action, tools_.bounds, callee);
  // On the nodes a link is a read, a write and another read: three commands of Pacemaker.
  if (std::holds_alternative<LinkClaim>(action) && is_in_cluster(tools_.resource->config.admin)) {
    job.bound_ms *= 3;
  }
  return job;
}

template <class Other>
Job ProductionJobs::make(const Other&) {
  std::abort();  // the driver keeps timers, watches, reports and the end to itself
}

void ProductionJobs::gave_up(const Action& action) {
  const auto leave = [this](NodeId node, bool changes) {
    (*silent_)[index(node)] = true;
    if (changes) abandoned_ = abandoned_.with(node);
    hypervisors_.withdraw(node);
  };
  // What a late worker brings must not become what the cluster said.
  if (std::holds_alternative<ReadFacts>(action)) last_facts_ = std::make_shared<Facts>();
  if (const auto* a = std::get_if<Observe>(&action)) leave(a->node, false);
  if (const auto* a = std::get_if<AwaitIdle>(&action)) leave(a->node, false);
  if (const auto* a = std::get_if<Define>(&action)) leave(a->node, true);
  if (const auto* a = std::get_if<SendShutdown>(&action)) leave(a->node, true);
  if (const auto* a = std::get_if<Act>(&action)) leave(a->node, true);
  if (const auto* a = std::get_if<AbortJob>(&action)) leave(a->node, true);
  if (const auto* a = std::get_if<Export>(&action)) leave(a->node, false);
  if (const auto* a = std::get_if<Quarantine>(&action)) leave(a->node, false);
  if (const auto* a = std::get_if<CheckTarget>(&action)) {
    leave(a->source, false);
    leave(a->target, false);
  }
  if (const auto* a = std::get_if<AskElsewhere>(&action)) leave(a->from, false);
  if (const auto* a = std::get_if<StartMigration>(&action)) {
    leave(a->source, true);
    abandoned_ = abandoned_.with(a->target);
  }
}

void ProductionJobs::watch(NodeId node, std::function<void()> nudge) {
  const std::string uri = hypervisors_.uri_of(node);
  // A toolstack without libvirt has no events: the audit alone has to do.
  if (uri.empty() || is_toolstack(uri)) return;
  WatchOrder order{.address = {uri}, .key = tools_.resource->key};
  watches_[index(node)] = std::make_unique<Watch>(
      std::move(order), [nudge = std::move(nudge)](const News&) { nudge(); });
}

void ProductionJobs::unwatch(NodeId node) { watches_[index(node)].reset(); }

Job ProductionJobs::make(const ReadFacts&) {
  return {"read facts",
          [facts = tools_.facts, ahead = facts_ahead_, last = last_facts_]() -> Answer {
            *last = ahead->take(*facts);
            return {FactsRead{*last}};
          }};
}

Job ProductionJobs::make(const SilenceProcessMonitor&) {
  return {"silence the process monitor", [facts = tools_.facts]() -> Answer {
            return {ProcessMonitorSilenced{facts->silence_process_monitor()}};
          }};
}

Job ProductionJobs::make(const RefuseStop& a) {
  return {"ask the cluster whether the stop is needed", [facts = tools_.facts, a]() -> Answer {
            Refusal refusal = facts->refuse_stop(a);
            return {StopRefused{refusal.outcome}, std::move(refusal.note)};
          }};
}

Job ProductionJobs::make(const Inspect& a) {
  return {fmt::format("inspect {}", to_text(a.subject)),
          [inspect = tools_.inspect, subject = a.subject] { return inspect(subject); }};
}

Job ProductionJobs::make(const RunPlugin&) { return {"run the plugin probe", tools_.run_plugin}; }

Job ProductionJobs::make(const Examine& a) {
  return {"examine storage and heartbeat",
          [examine = tools_.examine, a] { return Answer{examine(a)}; }};
}

// The administrative store's requests as calls of agent/guest/store, with the texts of
// model/records.

namespace {

ClaimStore claims_of(const Tools& t) {
  return {*t.admin,
          t.names,
          {.resource = t.resource->name,
           .uuid = t.resource->key.uuid,
           .self = t.resource->node_name(t.resource->self)}};
}

std::string both(const std::string& one, const std::string& other) {
  return one.empty() || other.empty() ? one + other : one + "; " + other;
}

Answer read_claim(const Tools& t) {
  auto [read, note] = claims_of(t).read();
  if (read.outcome == StoreOutcome::ok) note = both(note, t.state->remember_claim(read.newest));
  return {read, std::move(note)};
}

Answer link_claim(const Tools& t, const Claim& next) {
  auto [linked, note] = claims_of(t).link(next, wall_time_text());
  if (linked.outcome == LinkOutcome::won) note = both(note, t.state->remember_linked(next));
  return {linked, std::move(note)};
}

}  // namespace

Job ProductionJobs::make(const ReadClaim&) {
  if (std::exchange(has_read_, true)) RecordCache::forget();
  return {"read claim", [t = tools_] { return read_claim(t); }};
}

Job ProductionJobs::make(const LinkClaim& a) {
  return {fmt::format("link claim {}", a.next.epoch),
          [t = tools_, next = a.next] { return link_claim(t, next); }};
}

Job ProductionJobs::make(const RecordDebt& a) {
  return {fmt::format("record debt {}", to_text(a.debt)), [t = tools_, a]() -> Answer {
            return {std::nullopt, t.state->add_debt({.debt = a.debt,
                                                     .node = t.resource->node_name(a.node),
                                                     .uuid = t.resource->key.uuid,
                                                     .epoch = t.state->last_seen().epoch})};
          }};
}

Job ProductionJobs::make(const SettleDebts&) {
  return {"forget debts", [t = tools_, silent = silent_]() -> Answer {
            std::vector<std::string> unheard;
            for (const NodeId n : t.resource->node_set()) {
              if ((*silent)[index(n)]) unheard.push_back(t.resource->node_name(n));
            }
            return {std::nullopt, t.state->forget_debts(unheard)};
          }};
}

}  // namespace xvm::agent
