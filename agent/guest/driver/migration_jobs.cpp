// The requests that move a domain: is the target fit, the copy itself, who else could boot it.
// Implements part of production_jobs.hpp.
#include "agent/guest/definitions/firmware_keeper.hpp"
#include "agent/guest/definitions/keeper.hpp"
#include "agent/guest/driver/migration_order.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/storage/boot_hindrance.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/hypervisor/job_wait.hpp"
#include "agent/hypervisor/migration_slots.hpp"
#include "agent/hypervisor/watched_migration.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/node/post_copy.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <exception>
#include <future>
#include <thread>
#include <utility>

namespace xvm::agent {

namespace {

MigrationOrder order_for(const Resource& resource, const StartMigration& a) {
  MigrationOrder order = migration_order(resource.config, resource.node_name(a.target), a.live);
  if (!a.post_copy) return order;
  return {.target_uri = order.target_uri,
          .migrate_uri = order.migrate_uri,
          .tls = order.tls,
          .bandwidth_mib_s = order.bandwidth_mib_s,
          .post_copy = PostCopy::begin};
}

// The memory is asked only where it matters: without a limited bandwidth no pass can be foretold.
MigrationTime time_for(Hypervisor& h, const Tools& t) {
  MigrationNeeds needs{.bandwidth_mib_s = t.resource->config.migration.bandwidth_mib_s,
                       .until_abort_ms = t.until_abort_ms()};
  if (needs.bandwidth_mib_s != 0) {
    const DefinitionFacts guest = h.describe_needs(t.resource->key).needs.definition;
    needs.memory_mib = guest.memory_kib / 1024;
    needs.slows_down = t.resource->config.migration.auto_converge && guest.type != "xen";
    needs.counts_passes = !t.is_migrate_to || guest.type == "xen";
  }
  return migration_time(needs);
}

std::string objection_of_host(const Tools& t) {
  const std::optional<node::HostShutdown> shutdown = t.host_shutdown();
  if (!shutdown || !shutdown->gives_up_copies()) return {};
  return fmt::format("{}, and the last {} s are needed to shut the guest down",
                     shutdown->host_goes_down ? "the host shuts down" : "Pacemaker stops here",
                     shutdown->left_s);
}

Called watch_copy(const std::shared_ptr<Hypervisor>& h, const Tools& t, const MigrationOrder& order,
                  const std::function<void()>& outpaced) {
  const MigrationSettings& m = t.resource->config.migration;
  const DomainKey key = t.resource->key;
  if (std::string why = objection_of_host(t); !why.empty())
    return {CallOutcome::refused, std::move(why)};
  const MigrationTime time = time_for(*h, t);
  if (!time.fits) {
    return {CallOutcome::refused,
            fmt::format("transferring the memory once takes {} s at {} MiB/s, but only {} s remain",
                        (time.pass_ms + 999) / 1'000, m.bandwidth_mib_s, time.limit_ms / 1'000)};
  }
  WatchedMigration migration{.migrate = [h, key, order] { return h->migrate(key, order); },
                             .look = [h, key] { return h->progress(key); },
                             .abort = [h, key] { return h->abort_job(key); },
                             .say = t.say,
                             .outpaced = outpaced,
                             .objection = [t] { return objection_of_host(t); }};
  if (order.post_copy == PostCopy::begin)
    migration.switch_over = [h, key] { return h->switch_to_post_copy(key); };
  if (order.downtime_ms == 0)
    migration.allow_pause = [h, key](std::uint32_t ms) { return h->allow_pause(key, ms); };
  const WatchSettings settings{
      .stall = {.stall_ms = std::int64_t{m.stall_s} * 1000, .slows_down = order.auto_converge},
      .limit_ms = time.limit_ms,
      .timeout_ms = std::max<std::int64_t>(t.until_abort_ms(), 1)};
  return run_watched(migration, settings);
}

// R4: the table read the claim before the wait.
std::string objection_to(const StartMigration& a, Hypervisor& source, const Tools& t) {
  const ClaimRead read = ClaimStore(*t.admin, t.names, {t.resource->name, {}, {}}).read().read;
  if (read.outcome != StoreOutcome::ok) return {};
  const Claim& claim = read.newest;
  if (!claim.is_moving() || claim.owner != a.source || claim.other != a.target)
    return fmt::format("claim {} has ended this migration", claim.epoch);
  if (source.kept_text(cancel_request_uuid(t.resource->key)).text != std::to_string(claim.epoch))
    return {};
  return fmt::format("{} by xvm switch --cancel", to_text(Reason::called_off));
}

// What has to be out of the way of a copy.
struct Clearance {
  JobWait jobs;
  DefinitionPlaces places;
  NodeId source = NodeId::none;
  NodeId target = NodeId::none;
};

// The migration replaces what the target defines.
Called clear_definitions(const Clearance& clear) {
  const DefinitionPlaces& p = clear.places;
  if (classify(p.at(clear.target)->observe(p.key).seen) == Seen::defined) {
    Called end = clear_for_removal(p, clear.target);
    if (end.outcome != CallOutcome::ok) return end;
  }
  return clear_for_migration(p, clear.source);
}

// Jobs first: who waits for one holds no slot. Then a slot, so that guests which leave together do
// not starve each other; the wait for it must leave the copy some of the time.
Called copy_domain(const std::shared_ptr<Hypervisor>& h, const Tools& t, const Clearance& clear,
                   const MigrationOrder& order, const std::function<void()>& outpaced) {
  constexpr int most_attempts = 5;
  const DomainKey& key = t.resource->key;
  const MigrationSlots slots(t.node_folder, t.resource->config.migration.slots);
  for (int attempt = 1;; ++attempt) {
    Called end = await_jobs(*h, key, clear.jobs);
    if (end.outcome != CallOutcome::ok) return end;
    MigrationSlot slot = slots.take(0);
    if (!slot.may_go) {
      slot = slots.take(std::max<std::int64_t>(t.until_abort_ms(), 0) / 2);
      end =
          slot.may_go ? await_jobs(*h, key, clear.jobs) : Called{CallOutcome::refused, slot.remark};
      if (end.outcome != CallOutcome::ok) return end;
    }
    if (!slot.remark.empty()) t.say(slot.remark);
    end = clear_definitions(clear);
    if (end.outcome == CallOutcome::ok) {
      const ForeignFiles foreign = prepare_firmware_on(clear.places, clear.source, clear.target);
      if (!foreign.warning.empty()) t.say(foreign.warning);
      if (!foreign.refusal.empty()) return {CallOutcome::refused, foreign.refusal};
      end = watch_copy(h, t, order, outpaced);
      if (end.outcome == CallOutcome::ok) return end;
    }
    // Neither a job nor a snapshot can begin during a copy: a backup script was quicker.
    const MigrationFacts now = h->migration_facts(key);
    const bool was_forestalled = !now.jobs.empty() || now.has_snapshots;
    if (!was_forestalled || attempt == most_attempts || t.until_abort_ms() <= 0) return end;
    t.say("migration: retrying after: " + end.detail);
  }
}

// The guest lives on both nodes, and a post-copy cannot be aborted. So one whose connection broke
// is taken up again for as long as there is time and both halves may be there.
Called copy_after_guest(const std::shared_ptr<Hypervisor>& source, Hypervisor& target, NodeId to,
                        const Tools& t, const Clearance& clear, MigrationOrder order) {
  const DomainKey key = t.resource->key;
  Called end = copy_domain(source, t, clear, order, {});
  order.post_copy = PostCopy::resume;
  const auto spare_from_now = [&t] {
    return t.is_migrate_to
               ? std::max<std::int64_t>(t.until_abort_ms() - node::post_copy_resume_timeout_ms, 0)
               : 0;
  };
  std::int64_t spare_ms = spare_from_now();
  while (end.outcome != CallOutcome::ok && t.until_abort_ms() > spare_ms) {
    using node::PostCopyMove;
    node::PostCopyView view{.source = source->observe(key).seen};
    // A target that hangs must not delay the end of a copy that never switched.
    if (judge_post_copy(view) == PostCopyMove::give_up) break;
    const Facts now = t.facts->read();
    view.target_is_fenced = now.readable && !now.members.contains(to);
    if (!view.target_is_fenced) view.target = classify(target.observe(key).seen);
    const PostCopyMove move = judge_post_copy(view);
    if (move == PostCopyMove::give_up) break;
    const bool resumes = move == PostCopyMove::resume;
    if (resumes) t.say("resuming the interrupted post-copy: " + end.detail);
    std::this_thread::sleep_for(std::chrono::seconds(2));
    const std::int64_t left_ms = t.until_abort_ms();
    if (resumes) end = source->migrate(key, order);
    if (is_new_break(view, left_ms - t.until_abort_ms())) spare_ms = spare_from_now();
  }
  return end;
}

// Asks only until the answer is yes, so not again while the guest is paused. In which state the
// copy has arrived is for settling to observe.
std::function<bool()> has_shown_copy(const std::shared_ptr<Hypervisor>& target,
                                     const DomainKey& key) {
  return [target, key, shown = std::make_shared<std::atomic<bool>>(false)] {
    if (!*shown && is_paused_copy(classify(target->observe(key).seen))) *shown = true;
    return shown->load();
  };
}

}  // namespace

Job ProductionJobs::make(const StartMigration& a) {
  auto h = hypervisors_.at(a.source);
  auto target = hypervisors_.at(a.target);
  const MigrationOrder order = order_for(*tools_.resource, a);
  const bool own = a.source == tools_.resource->self;
  DefinitionPlaces places = places_for(a.source);
  places.hypervisors[index(a.target)] = target;
  const Clearance clear{.jobs = {.whole_ms = tools_.until_abort_ms(),
                                 .bandwidth_mib_s = order.bandwidth_mib_s,
                                 .left_ms = [t = tools_] { return t.until_abort_ms(); },
                                 .objection = [a, h, t = tools_] { return objection_to(a, *h, t); },
                                 .say = tools_.say,
                                 .keeps_running = tools_.keeps_running,
                                 .has_consent = tools_.may_abort_backup,
                                 .host_shutdown = tools_.host_shutdown,
                                 .note_waiting = tools_.note_waiting},
                        .places = std::move(places),
                        .source = a.source,
                        .target = a.target};
  return {fmt::format("migrate {} to {}", tools_.resource->node_name(a.source),
                      tools_.resource->node_name(a.target)),
          [h, target, to = a.target, order, own, clear, t = tools_, clears_up = clears_up_,
           ahead = facts_ahead_]() -> Answer {
            if (!h || !target || order.target_uri.empty())
              return {Migrated{CallOutcome::refused}, "no PEER_URI"};
            if (order.post_copy != PostCopy::no) {
              Called end = copy_after_guest(h, *target, to, t, clear, order);
              return {Migrated{end.outcome}, std::move(end.detail)};
            }
            const DomainKey key = t.resource->key;
            const auto is_outpaced = std::make_shared<std::atomic<bool>>(false);
            std::function<void()> outpaced;
            if (t.resource->config.migration.post_copy && !is_xen(t.resource->uri)) {
              outpaced = [is_outpaced] { *is_outpaced = true; };
            }
            const EmulatorLog log(t.resource->uri, key.name);
            const auto has_copy = has_shown_copy(target, key);
            const auto emulator =
                own ? find_emulator(key, qemu_pid_folder(t.resource->uri)) : std::nullopt;
            if (emulator) ahead->follow(t.facts, has_copy);
            Called end = await_departure(
                {.migrate = [h, t, clear, order,
                             outpaced] { return copy_domain(h, t, clear, order, outpaced); },
                 .has_arrived = [log, has_copy] { return log.says_migrated() && has_copy(); },
                 .clears_up = clears_up,
                 .is_terminating = [log] { return log.says_terminating(); }},
                Descriptor(emulator ? watch_emulator(*emulator) : -1), Descriptor(log.watch()));
            if (end.outcome != CallOutcome::ok) ahead->forget();
            return {Migrated{end.outcome, *is_outpaced}, std::move(end.detail)};
          }};
}

namespace {

struct Home {
  NodeId node = NodeId::none;
  std::string name{};
  std::future<HomeAnswer> answer{};
};

// On a thread of its own, which is left behind when its node hangs.
std::future<HomeAnswer> ask_home(const std::shared_ptr<Hypervisor>& h, const TargetNeeds& needs,
                                 const std::string& admin_folder, const std::string& node) {
  std::promise<HomeAnswer> promise;
  std::future<HomeAnswer> answer = promise.get_future();
  std::thread([h, needs, admin_folder, node, promise = std::move(promise)]() mutable {
    std::string behind = fault_of_mirrors(needs.definition.paths, node, false);
    if (!behind.empty()) return promise.set_value({false, std::move(behind)});
    const HomeAnswer unknown{admin_folder.empty(), "no PEER_URI"};
    promise.set_value(h ? h->could_boot(needs, admin_folder) : unknown);
  }).detach();
  return answer;
}

}  // namespace

Job ProductionJobs::make(const AskElsewhere& a) {
  std::vector<std::pair<NodeId, std::shared_ptr<Hypervisor>>> others;
  for (const NodeId n : tools_.resource->node_set().without(a.from)) {
    const bool is_member = !last_facts_->readable || last_facts_->members.contains(n);
    if (is_member) others.emplace_back(n, hypervisors_.at(n));
  }
  return {"check whether another node could boot it",
          [own = hypervisors_.at(a.from), others, t = tools_, a]() -> Answer {
            ElsewhereTold told = t.facts->ask_to_stay();
            const Resource& r = *t.resource;
            const NeedsAnswer needs = own->describe_needs(r.key);
            if (needs.outcome != CallOutcome::ok) return {ElsewhereTold{}, needs.detail};
            // Who is a member with quorum has what the cluster itself keeps.
            const bool is_asked_for = a.needs_admin && !is_in_cluster(r.config.admin);
            const std::string folder = is_asked_for ? r.config.admin + "/" + r.name : "";
            std::vector<Home> homes;
            for (const auto& [node, h] : others) {
              homes.push_back(
                  {node, r.node_name(node), ask_home(h, needs.needs, folder, r.node_name(node))});
            }
            const auto end =
                std::chrono::steady_clock::now() + std::chrono::milliseconds(t.bounds.question_ms);
            std::string why = others.empty() ? "no other node is a cluster member" : "";
            for (Home& home : homes) {
              const bool is_told = home.answer.wait_until(end) == std::future_status::ready;
              const HomeAnswer answer =
                  is_told ? home.answer.get() : HomeAnswer{!is_asked_for, "not responding"};
              if (answer.could_boot) told.homes = told.homes.with(home.node);
              if (!answer.could_boot)
                why += fmt::format("{}{}: {}", why.empty() ? "" : "; ", home.name, answer.detail);
            }
            return {told, std::move(why)};
          }};
}

Job ProductionJobs::make(const CheckTarget& a) {
  auto source = hypervisors_.at(a.source);
  auto target = hypervisors_.at(a.target);
  const bool member = !last_facts_->readable || last_facts_->members.contains(a.target);
  const bool left = abandoned_.contains(a.target);
  return {
      fmt::format("check target {}", tools_.resource->node_name(a.target)),
      [source, target, member, left, key = tools_.resource->key, node = a.target,
       r = tools_.resource]() -> Answer {
        TargetReport report;
        if (!member) report = report.with(TargetFault::not_a_member);
        if (left) report = report.with(TargetFault::abandoned_call);
        if (!source || !target) {
          return {TargetChecked{node, report.with(TargetFault::no_answer)}, "no PEER_URI"};
        }
        const NeedsAnswer needs = source->describe_needs(key);
        if (needs.outcome != CallOutcome::ok) {
          return {TargetChecked{node, report.with(TargetFault::no_answer)}, needs.detail};
        }
        std::string behind =
            fault_of_mirrors(needs.needs.definition.paths, r->node_name(node), node == r->self);
        if (!behind.empty()) {
          return {TargetChecked{node, report.with(TargetFault::mirror_behind)}, std::move(behind)};
        }
        TargetAnswer found = target->check_target(needs.needs);
        report.faults = static_cast<std::uint16_t>(report.faults | found.report.faults);
        return {TargetChecked{node, report}, std::move(found.detail)};
      }};
}

}  // namespace xvm::agent
