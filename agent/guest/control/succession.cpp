#include "agent/guest/control/succession.hpp"

#include "agent/guest/control/cluster.hpp"
#include "agent/guest/control/libvirt_file.hpp"
#include "agent/guest/control/start_conditions.hpp"
#include "agent/guest/definitions/domain_file.hpp"
#include "agent/guest/store/former_guests.hpp"
#include "agent/system/config/node_names.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/identity/succession.hpp"

#include <fmt/format.h>

namespace xvm::agent {
namespace {

constexpr const char* first_look_file = "probed";

bool is_monitor(const Options& o) { return o.method == Method::probe && !o.first_look; }

void keep_file(const Prepared& p, Log& log) {
  const std::string& path = p.resource->config.domain.text;
  const std::string trouble = keep_libvirts_file(guest_of_libvirts_file(path).empty() ? "" : path,
                                                 p.state->folder().path(), p.resource->key.uuid);
  if (!trouble.empty()) log.warning("cannot save a copy of libvirt's file: " + trouble);
}

// Keeps the definition, then undefines it. Says what failed.
std::string retire_former(Hypervisor& own, const DomainKey& key, const std::string& directory) {
  const Dumped dump = own.dump_definition(key);
  if (dump.outcome != CallOutcome::ok) return "cannot read it: " + dump.detail;
  FileStatus kept = make_folder(directory);
  if (kept) kept = open_folder(directory).folder.replace("undefined.xml", dump.definition);
  if (!kept) return kept.text;
  const Called end = own.act(Verb::undefine, key);
  return end.outcome == CallOutcome::ok ? "" : "cannot undefine it: " + end.detail;
}

class Succession {
 public:
  Succession(const Options& o, const Prepared& p, const Hypervisors::Make& make,
             const CallTime& time, Log& log)
      : o_(o), p_(p), r_(*p.resource), hypervisors_(r_, make), time_(time), log_(log) {}

  // The resource goes on as one that never had a claim: each member must answer its start (R3).
  std::string drop_claim(const ClaimedGuest& former) {
    if (former.uuid.empty() || former.uuid == r_.key.uuid) return {};
    for (const std::string& name : nodes_in(former.claim).to_prove) {
      const NodeId node = node_called(name, r_.nodes);
      const bool is_off =
          node != NodeId::none &&
          identity::lets_go(look(node, former.uuid), members_now(o_, p_, time_).contains(node));
      if (!is_off) return may_still_run(former.uuid, name);
    }
    const auto dropped = bounded(time_.bound_ms(10'000), [r = p_.resource, uuid = former.uuid] {
      const AdminFolder admin(r->config.admin, r->name);
      if (is_in_cluster(r->config.admin)) return admin.retire();
      const FileStatus moved = set_exports_aside(admin.path(), r->key.uuid);
      return moved ? set_claims_aside(admin.path(), uuid) : moved;
    });
    RecordCache::forget();
    if (!dropped || !*dropped) {
      return fmt::format("cannot remove the claim of the previous guest {}: {}", former.uuid,
                         dropped ? dropped->text : "no response");
    }
    log_.warning(fmt::format("the guest's UUID is now {} (was {})", r_.key.uuid, former.uuid));
    return {};
  }

  std::string forget_former(bool may_retire) {
    const records::LocalState known = p_.state->read();
    if (known.uuid.empty() || known.uuid == r_.key.uuid) return {};
    const std::string& directory = p_.state->folder().path();
    const auto own = hypervisors_.at(r_.self);
    const Seen seen = look(r_.self, known.uuid);
    const bool has_the_name = may_retire && seen == Seen::defined &&
                              bounded(time_.bound_ms(3'000), [own, name = r_.key.name] {
                                return own->resolve(name).key.uuid;
                              }) == known.uuid;
    switch (identity::judge_notes(o_.method, holds_here(p_, known), seen, has_the_name)) {
      case identity::Notes::keep: return may_still_run(known.uuid, "this node");
      case identity::Notes::later: return {};
      case identity::Notes::forget: break;
      case identity::Notes::retire: {
        const std::string place = former_directory(directory, known.uuid);
        const DomainKey key{known.uuid, r_.key.name};
        const std::string trouble = bounded(time_.bound_ms(10'000), [own, key, place] {
                                      return retire_former(*own, key, place);
                                    }).value_or("no response");
        if (!trouble.empty()) {
          return fmt::format("the previous guest {} is still defined here: {}", key.uuid, trouble);
        }
        log_.warning(fmt::format("undefined the previous guest {}; see {}", key.uuid, place));
      }
    }
    (void)set_exports_aside(directory, r_.key.uuid);
    return set_notes_aside(directory, known.uuid).text;
  }

  // A guest that comes from another resource brings its export along.
  void replace_export(const StoredGuest& stored) const {
    (void)set_exports_aside(p_.state->folder().path(), r_.key.uuid);
    (void)bounded(time_.bound_ms(5'000), [r = p_.resource, stored] {
      const AdminFolder admin(r->config.admin, r->name);
      if (!set_exports_aside(admin.path(), r->key.uuid)) return false;
      const DomainRef& domain = r->config.domain;
      if (domain.naming == DomainNaming::file) lend_definition(domain.text, admin);
      if (stored.metadata.empty() || !exported_in(admin.path()).empty()) return true;
      return admin.write_export(DefinitionKind::persistent_xml, stored.definition, stored.metadata)
          .intact;
    });
  }

 private:
  Seen look(NodeId node, const std::string& uuid) {
    return bounded(time_.bound_ms(5'000),
                   [there = hypervisors_.at(node), uuid] {
                     return there ? classify(there->observe({uuid, uuid}).seen) : Seen::unknown;
                   })
        .value_or(Seen::unknown);
  }

  std::string may_still_run(const std::string& uuid, const std::string& node) const {
    return fmt::format(
        "the previous guest of {} ({}) may still be running on {}: shut it down there", r_.name,
        uuid, node);
  }

  const Options& o_;
  const Prepared& p_;
  const Resource& r_;
  Hypervisors hypervisors_;
  const CallTime& time_;
  Log& log_;
};

}  // namespace

std::string make_way(const Options& o, const Prepared& p, const FoundDomain& found,
                     const Hypervisors::Make& make, const CallTime& time, Log& log) {
  Resource& r = *p.resource;
  if (o.method == Method::validate) return {};
  if (o.first_look) note_first_look(p.state->folder());
  if (!is_monitor(o)) keep_file(p, log);
  const bool starts = o.method == Method::start;
  const bool brings = starts || o.method == Method::take_over;
  const bool is_claimed = found.claimed.uuid == r.key.uuid;
  Succession succession(o, p, make, time, log);
  std::string obstacle = starts ? succession.drop_claim(found.claimed) : std::string();
  if (obstacle.empty() && (brings || found.claimed.is_read)) {
    obstacle = succession.forget_former(starts || is_claimed);
  }
  if (!obstacle.empty() && starts) return obstacle;
  if (!obstacle.empty()) log.warning(obstacle);
  if (starts && found.claimed.is_read && !is_claimed) succession.replace_export(found.stored);
  const bool sweeps = o.method == Method::reconcile && is_claimed && obstacle.empty();
  // Pacemaker tells a new DOMAIN only to the node that starts the guest.
  const bool is_outdated = !found.fits && (sweeps || (o.method == Method::stop && is_claimed));
  if (is_outdated) r.config.domain = {DomainNaming::uuid, r.key.uuid};
  // A sweep notes claims and debts, too, and they must say whose they are.
  if (brings || (sweeps && !found.stored.key.uuid.empty()))
    p.state->remember_domain(r.config.domain.text, r.key.uuid);
  return {};
}

void note_end(const Options& o, const Prepared& p, const CallTime& time, Log& log) {
  if (o.method == Method::validate) return;
  keep_file(p, log);
  if (o.method != Method::stop || !cluster_of(o)->is_deleted(o.resource)) return;
  if (p.state->last_seen().state != ClaimState::released) return;
  const auto trouble = bounded(time.bound_ms(3'000), [r = p.resource] {
    return free_guest(r->config.admin, {.resource = r->name, .uuid = r->key.uuid});
  });
  if (trouble != "") log.warning("cannot record the deletion: " + trouble.value_or("no response"));
}

void note_first_look(const LocalFolder& folder) {
  const OpenedFolder own = open_folder(folder.path());
  if (own.status) (void)own.folder.replace(first_look_file, wall_time_text());
}

std::string time_of_first_look(const LocalFolder& folder) {
  const OpenedFolder own = open_folder(folder.path());
  return own.status ? own.folder.read(first_look_file).text : std::string();
}

NodeSet members_now(const Options& o, const Prepared& p, const CallTime& time) {
  const std::int64_t bound_ms = time.bound_ms(8'000);
  const Say nothing = [](const std::string&) {};
  const auto source = cluster_of(o)->facts(p, nothing, bound_ms);
  const auto facts = bounded(bound_ms, [source] { return source->read(); });
  return facts && facts->readable ? facts->members : p.resource->node_set();
}

}  // namespace xvm::agent
