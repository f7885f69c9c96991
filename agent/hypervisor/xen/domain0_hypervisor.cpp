#include "agent/hypervisor/xen/domain0_hypervisor.hpp"

#include "agent/hypervisor/xen/toolstack_hypervisor.hpp"

#include "agent/hypervisor/libvirt_hypervisor.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/xen/remote_toolstack.hpp"

#include <fmt/format.h>

#include <thread>

namespace xvm::agent {

namespace {

// What libvirt refused: perhaps it does not know the guest, and xl does.
template <class ByXl>
Called or_by_xl(Called by_libvirt, ByXl by_xl) {
  if (by_libvirt.outcome != CallOutcome::refused) return by_libvirt;
  Called called = by_xl();
  if (called.outcome == CallOutcome::refused) return by_libvirt;
  called.detail = fmt::format("used xl because libvirt refused ({}); {}", by_libvirt.detail,
                              called.detail.empty() ? "done" : called.detail);
  return called;
}

}  // namespace

Domain0Hypervisor::Domain0Hypervisor(std::shared_ptr<Hypervisor> libvirt, ToolstackPaths xl,
                                     std::chrono::milliseconds notice)
    : libvirt_(std::move(libvirt)),
      xen_(std::make_shared<ToolstackHypervisor>(ToolstackSettings{.paths = std::move(xl)})),
      notice_(notice) {}

Looked Domain0Hypervisor::observe(const DomainKey& key) {
  const auto deadline = std::chrono::steady_clock::now() + notice_;
  for (;;) {
    Looked told = libvirt_->observe(key);
    if (told.seen.activity == Activity::unknown) return told;
    const Observation real = xen_->observe(key).seen;
    if (real.activity == Activity::unknown) return told;
    const bool active = is_active(classify(told.seen));
    const bool really = is_active(classify(real));
    if (active && !really) {
      if (std::chrono::steady_clock::now() >= deadline) {
        return {{.activity = Activity::inactive, .defined = told.seen.defined}, {}};
      }
      std::this_thread::sleep_for(std::chrono::milliseconds(200));
      continue;
    }
    const bool defined = told.seen.defined;
    if (active && real.activity == Activity::crashed) {
      return {{.activity = Activity::crashed, .defined = defined}, {}};
    }
    // libvirt 9.0 goes on calling a guest half a migration when its target refused that at once.
    const bool runs_on =
        classify(told.seen) == Seen::incomplete && classify(real) == Seen::executing;
    if (runs_on) return {{.activity = real.activity, .defined = defined}, {}};
    if (active || !really) return told;
    if (is_paused_copy(classify(real))) {
      return {
          {.activity = Activity::incomplete, .pause = PauseReason::migration, .defined = defined},
          {}};
    }
    return {{.activity = real.activity, .defined = defined}, {}};
  }
}

// libvirt 9.0 does not refuse it when the guest cannot hear: it waits for a minute, and so does
// every question about that guest.
Called Domain0Hypervisor::send_shutdown(const DomainKey& key, ShutdownBy by) {
  const Observation real = xen_->observe(key).seen;
  const Seen now = classify(real);
  if (is_paused_copy(now) || now == Seen::dead) {
    return refused(fmt::format("the domain is {}", to_text(real.activity)));
  }
  return or_by_xl(libvirt_->send_shutdown(key, by), [&] { return xen_->send_shutdown(key, by); });
}

Called Domain0Hypervisor::act(Verb verb, const DomainKey& key) {
  switch (verb) {
    case Verb::create: return create(key, ManagedSave::refuse);
    case Verb::destroy: return destroy(key);
    case Verb::undefine: return libvirt_->act(verb, key);
    case Verb::resume: break;
  }
  return or_by_xl(libvirt_->act(verb, key), [&] { return xen_->act(verb, key); });
}

// A migration that its target refused at once leaves a job in libvirt 9.0 that never ends, and
// every change of that guest waits for it, this one included.
Called Domain0Hypervisor::destroy(const DomainKey& key) {
  if (libvirt_->job_idle(key).outcome == CallOutcome::refused) {
    Called ended = xen_->act(Verb::destroy, key);
    if (ended.outcome != CallOutcome::refused) return ended;
  }
  return or_by_xl(libvirt_->act(Verb::destroy, key), [&] { return xen_->act(Verb::destroy, key); });
}

Called Domain0Hypervisor::create(const DomainKey& key, ManagedSave save) {
  const Observation real = xen_->observe(key).seen;
  if (is_active(classify(real))) {
    return refused(
        fmt::format("the domain already exists in Xen and is {}", to_text(real.activity)));
  }
  return libvirt_->create(key, save);
}

Resolved Domain0Hypervisor::resolve(const std::string& name) {
  Resolved by_libvirt = libvirt_->resolve(name);
  if (by_libvirt.outcome != CallOutcome::refused) return by_libvirt;
  Resolved by_xl = xen_->resolve(name);
  return by_xl.outcome == CallOutcome::ok ? by_xl : by_libvirt;
}

MigrationFacts Domain0Hypervisor::migration_facts(const DomainKey& key) {
  MigrationFacts facts = libvirt_->migration_facts(key);
  if (facts.seen.activity != Activity::unknown) facts.seen = observe(key).seen;
  return facts;
}

void Domain0Hypervisor::withdraw() {
  libvirt_->withdraw();
  xen_->withdraw();
}

Called Domain0Hypervisor::define(const DomainKey& key, const std::string& xml) {
  return libvirt_->define(key, xml);
}
Called Domain0Hypervisor::migrate(const DomainKey& key, const MigrationOrder& order) {
  return libvirt_->migrate(key, order);
}
MigrationProgress Domain0Hypervisor::progress(const DomainKey& key) {
  return libvirt_->progress(key);
}
Called Domain0Hypervisor::abort_job(const DomainKey& key) { return libvirt_->abort_job(key); }
Called Domain0Hypervisor::job_idle(const DomainKey& key) { return libvirt_->job_idle(key); }
Dumped Domain0Hypervisor::dump_definition(const DomainKey& key) {
  return libvirt_->dump_definition(key);
}
NeedsAnswer Domain0Hypervisor::describe_needs(const DomainKey& key) {
  return libvirt_->describe_needs(key);
}
TargetAnswer Domain0Hypervisor::check_target(const TargetNeeds& needs) {
  return libvirt_->check_target(needs);
}
PolicyAnswer Domain0Hypervisor::inspect_policy(const DomainKey& key) {
  return libvirt_->inspect_policy(key);
}
Called Domain0Hypervisor::keep_text(const std::string& uuid, const std::string& about,
                                    const std::string& text) {
  return libvirt_->keep_text(uuid, about, text);
}
KeptText Domain0Hypervisor::kept_text(const std::string& uuid) { return libvirt_->kept_text(uuid); }
Called Domain0Hypervisor::forget_text(const std::string& uuid) {
  return libvirt_->forget_text(uuid);
}

namespace {

// A peer that went silent in the middle of a call is noticed by keepalive; the own daemon is
// bounded by the driver alone, and a probe of it starts no event loop.
std::shared_ptr<Hypervisor> make_libvirt(const std::string& uri, bool is_peer) {
  const KeepAlive keep_alive = is_peer ? KeepAlive{.interval_s = 5, .count = 3} : KeepAlive{};
  const LibvirtAddress address{uri, keep_alive};
  auto libvirt = std::make_shared<LibvirtHypervisor>(address);
  const bool is_domain0 = !is_peer && address.is_xen() && address.is_local();
  if (!is_domain0) return libvirt;
  return std::make_shared<Domain0Hypervisor>(std::move(libvirt));
}

}  // namespace

std::shared_ptr<Hypervisor> make_hypervisor(const std::string& uri, bool is_peer) {
  return make_hypervisor_with_file(uri, is_peer, {});
}

std::shared_ptr<Hypervisor> make_hypervisor_with_file(const std::string& uri, bool is_peer,
                                                      const std::string& domain_file) {
  if (!is_toolstack_uri(uri)) return make_libvirt(uri, is_peer);
  const AddressReading reading = read_toolstack_uri(uri);
  ToolstackAddress address;
  if (reading) {
    address = *reading;
  } else {
    // Nobody is there under that name: the note of every failed start tells what is wrong.
    address.paths.command = reading.error();
  }
  if (address.is_remote()) return std::make_shared<RemoteToolstack>(address);
  return std::make_shared<ToolstackHypervisor>(
      ToolstackSettings{.paths = address.paths, .domain_file = domain_file});
}

}  // namespace xvm::agent
