#include "agent/guest/control/start_conditions.hpp"

#include "agent/guest/control/cluster.hpp"
#include "agent/guest/control/find_domain.hpp"
#include "agent/guest/control/libvirt_file.hpp"
#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/control/shared_definition.hpp"
#include "agent/guest/control/succession.hpp"
#include "agent/guest/definitions/domain_file.hpp"
#include "agent/guest/definitions/version_secret.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/guest/store/former_guests.hpp"
#include "agent/guest/store/local_folder.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/system/config/node_names.hpp"
#include "agent/system/config/value_checks.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/identity/succession.hpp"
#include "model/records/claim_record.hpp"
#include "model/records/record_text.hpp"
#include "model/records/resource_records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <future>
#include <thread>

namespace xvm::agent {

namespace {

constexpr const char* folder_name = ".guests";  // no resource can be called so

bool holds(const records::NamedClaim& claim) {
  return claim.state != ClaimState::none && claim.state != ClaimState::released;
}

// The owners that a guest had, one after the other: the newest counts. A number is linked once, so
// of two resources that come at the same moment one gets it.
struct Owned {
  unsigned last = 0;  // 0: nobody was written down yet
  GuestOwner owner{};
  bool is_recalled = false;  // the other nodes do not see it
};

Owned owned(unsigned number, const std::string& text) {
  const auto owner = records::parse_record<GuestOwner>(text);
  return {number, owner ? *owner : GuestOwner{}};
}

bool is_holder(const std::string& text, const std::string& uuid) {
  const auto claim = records::parse_named_claim(text);
  return claim && holds(*claim) && text.find(uuid) != std::string::npos;
}

// Where owners are written down.
class Owners {
 public:
  virtual ~Owners() = default;
  // Whether there are records of that resource; what cannot be looked at is there.
  virtual bool knows(const std::string& resource) const = 0;
  virtual Owned newest(const std::string& uuid) const = 0;
  // For a guest that was in service before owners were written down: who holds it now.
  virtual std::string holder(const GuestOwner& own) const = 0;
  // Why nobody can be written down; called before link().
  virtual std::string prepare() const { return {}; }
  virtual Linking link(const std::string& uuid, unsigned number, const std::string& text) const = 0;
};

// Files ADMIN/.guests/UUID.1, UUID.2, ...
class OwnersInFolder final : public Owners {
 public:
  explicit OwnersInFolder(const std::string& admin)
      : admin_(admin), path_(admin + "/" + folder_name) {}

  bool knows(const std::string& resource) const override {
    return open_folder(admin_ + "/" + resource).status.fault != FileFault::missing;
  }

  Owned newest(const std::string& uuid) const override {
    const OpenedFolder owners = open_folder(path_);
    unsigned last = 0;
    for (const std::string& name :
         owners.status ? owners.folder.list().names : std::vector<std::string>()) {
      if (!name.starts_with(uuid + ".")) continue;
      unsigned number = 0;
      std::from_chars(name.data() + uuid.size() + 1, name.data() + name.size(), number);
      last = std::max(last, number);
    }
    return last == 0 ? Owned{} : owned(last, owners.folder.read(name_of(uuid, last)).text);
  }

  std::string holder(const GuestOwner& own) const override {
    const OpenedFolder opened = open_followed_folder(admin_);
    if (!opened.status) return {};
    for (const std::string& name : opened.folder.list().names) {
      if (name == own.resource || !check_plain_name(name)) continue;
      const NewestClaimFile newest = AdminFolder(admin_, name).read_newest_claim();
      if (newest.status && newest.epoch > 0 && is_holder(newest.text, own.uuid)) return name;
    }
    return {};
  }

  std::string prepare() const override {
    const FileStatus made = make_folder(path_);
    return made.text + open_folder(path_).status.text;
  }

  Linking link(const std::string& uuid, unsigned number, const std::string& text) const override {
    const OpenedFolder owners = open_folder(path_);
    if (!owners.status) return {LinkEnd::failed, owners.status};
    return owners.folder.link_new(name_of(uuid, number), text);
  }

 private:
  static std::string name_of(const std::string& uuid, unsigned number) {
    return fmt::format("{}.{}", uuid, number);
  }

  std::string admin_;
  std::string path_;
};

class OwnersInCluster final : public Owners {
 public:
  OwnersInCluster(std::string admin, std::string deputy)
      : admin_(std::move(admin)), deputy_(std::move(deputy)) {}

  bool knows(const std::string& resource) const override {
    const NumberedText newest = record_in(admin_, "claim", resource).newest();
    return !newest.status || newest.number > 0;
  }
  Owned newest(const std::string& uuid) const override {
    const NumberedText newest = record_in(admin_, "guest", uuid).newest();
    Owned found = newest.number == 0 ? Owned{} : owned(newest.number, newest.text);
    found.is_recalled = newest.is_recalled;
    return found;
  }
  std::string holder(const GuestOwner& own) const override {
    for (const NamedText& claim :
         NodeRecord::known_here("claim", admin_.substr(cluster_prefix.size()))) {
      if (claim.name == own.resource || !is_holder(claim.text, own.uuid)) continue;
      if (is_holder(record_in(admin_, "claim", claim.name).newest().text, own.uuid)) {
        return claim.name;
      }
    }
    return {};
  }
  Linking link(const std::string& uuid, unsigned number, const std::string& text) const override {
    return record_in(admin_, "guest", uuid).link(number, text, deputy_);
  }

 private:
  std::string admin_;
  std::string deputy_;
};

std::unique_ptr<const Owners> owners_in(const std::string& admin, const std::string& deputy = {}) {
  if (is_in_cluster(admin)) return std::make_unique<OwnersInCluster>(admin, deputy);
  return std::make_unique<OwnersInFolder>(admin);
}

// The owner, if it is another one that is still there.
std::string other_in(const Owners& owners, const Owned& owned, const GuestOwner& own,
                     const IsGone& is_gone) {
  if (owned.last == 0) {
    const std::string holder = owners.holder(own);
    return !holder.empty() && is_gone(holder) ? std::string() : holder;
  }
  const std::string& name = owned.owner.resource;
  const bool counts = !name.empty() && name != own.resource && owners.knows(name) && !is_gone(name);
  return counts ? name : std::string();
}

bool holds_it_here(const std::string& state_folder, const GuestOwner& who,
                   const std::string& node) {
  const FileContent content = LocalFolder(state_folder, who.resource).read_state();
  if (content.text.find(who.uuid) == std::string::npos) return false;
  const auto state = records::parse_record<records::LocalState>(content.text);
  return state && state->uuid == who.uuid && holds(state->last_seen) &&
         state->last_seen.owner == node;
}

std::string other_holder(const std::string& state_folder, const GuestOwner& own,
                         const std::string& node) {
  const OpenedFolder opened = open_followed_folder(state_folder);
  if (!opened.status) return {};
  for (const std::string& name : opened.folder.list().names) {
    if (name != own.resource && holds_it_here(state_folder, {name, own.uuid}, node)) return name;
  }
  return {};
}

}  // namespace

std::string other_owner(const std::string& admin, const GuestOwner& own, const IsGone& is_gone) {
  const auto owners = owners_in(admin);
  return other_in(*owners, owners->newest(own.uuid), own, is_gone);
}

std::string take_guest(const std::string& admin, GuestOwner own, const IsGone& is_gone,
                       std::string& note, const std::string& deputy) {
  // Where the resource's folder is missing ADMIN is not mounted, and nothing is made below it.
  if (!is_in_cluster(admin) && !open_folder(admin + "/" + own.resource).status) return {};
  const auto owners = owners_in(admin, deputy);
  constexpr int most_tries = 5;  // each means that another resource was quicker
  for (int i = 0; i < most_tries; ++i) {
    const Owned owned = owners->newest(own.uuid);
    if (owned.owner.resource == own.resource && !owned.is_recalled) return {};
    std::string other = other_in(*owners, owned, own, is_gone);
    if (!other.empty()) return other;
    note = owners->prepare();
    if (!note.empty()) {
      note = "cannot record the owner of this guest, so a second resource could use it: " + note;
      return {};
    }
    own.nonce = random_nonce();
    const auto text = records::print_record(own);
    if (!text) return {};
    const Linking linked = owners->link(own.uuid, owned.last + 1, *text);
    if (linked.end == LinkEnd::linked) return {};
    note = linked.status.text;
    if (linked.end != LinkEnd::taken) return {};
    note.clear();
  }
  return "another";
}

std::optional<std::string> owner_of(const std::string& admin, const std::string& uuid) {
  const GuestOwner owner = owners_in(admin)->newest(uuid).owner;
  return owner.uuid == uuid ? std::optional(owner.resource) : std::nullopt;
}

std::string free_guest(const std::string& admin, const GuestOwner& own) {
  const auto owners = owners_in(admin);
  const Owned owned = owners->newest(own.uuid);
  if (owned.owner.resource != own.resource) return {};
  const auto text = records::print_record(GuestOwner{"", own.uuid, random_nonce()});
  if (!text) return text.error().text;
  const Linking linked = owners->link(own.uuid, owned.last + 1, *text);
  return linked.end == LinkEnd::taken ? std::string() : linked.status.text;
}

std::string held_here_by(const std::string& state_folder, const GuestOwner& own,
                         const std::string& node) {
  return holds_it_here(state_folder, own, node) ? std::string()
                                                : other_holder(state_folder, own, node);
}

namespace {

struct Asked {
  std::string other;
  std::string note;
  bool must_wait = false;
  bool was_anothers = false;
};

// Only where it is certain: a file that cannot be read may define any guest.
bool names_another(const std::string& text, const Prepared& p, const CallTime& time) {
  DomainRef domain;
  if (text.empty() || !check_domain(text, domain).empty()) return false;
  domain = without_libvirts_file(domain);
  DomainKey named;
  (domain.naming == DomainNaming::uuid ? named.uuid : named.name) = domain.text;
  if (domain.naming == DomainNaming::file) named = read_definition_file(text, time).key;
  const DomainKey& own = p.resource->key;
  if (!named.uuid.empty()) return named.uuid != own.uuid;
  return !named.name.empty() && own.name != own.uuid && named.name != own.name;
}

identity::Owner look_at_owner(const std::string& name, const Options& o, const Prepared& p,
                              const CallTime& time) {
  const Resource& r = *p.resource;
  const auto cluster = cluster_of(o);
  if (cluster->is_no_resource(name)) return {.is_gone = true};
  const ClaimedGuest theirs = claimed_guest(r.config.admin, name);
  identity::Owner owner{.claims_another = !theirs.uuid.empty() && theirs.uuid != r.key.uuid,
                        .is_leaving = cluster->is_deleted(name) ||
                                      names_another(cluster->domain_of(name, o), p, time),
                        .holds_it = !theirs.is_read};
  if (!owner.is_leaving) return owner;
  const NodeSet members = members_now(o, p, time);
  for (const std::string& node : nodes_in(theirs.claim).to_prove) {
    const NodeId id = node_called(node, r.nodes);
    if (id == NodeId::none || members.contains(id)) owner.holds_it = true;
  }
  return owner;
}

// Nothing: ADMIN does not answer, which the start itself will say.
std::optional<Asked> ask_for_guest(const Options& o, const Prepared& p, const CallTime& time) {
  const GuestOwner own{.resource = p.resource->name, .uuid = p.resource->key.uuid};
  const std::string deputy = deputy_of(p.resource->node_name(p.resource->self), *p.names);
  const auto ask = [&](const std::string& gone) {
    return bounded(time.bound_ms(5'000), [own, gone, takes = o.method == Method::start,
                                          admin = p.resource->config.admin, deputy] {
      const IsGone is_gone = [&](const std::string& name) { return name == gone; };
      Asked answer;
      answer.was_anothers = owner_of(admin, own.uuid).value_or(own.resource) != own.resource;
      answer.other = takes ? take_guest(admin, own, is_gone, answer.note, deputy)
                           : other_owner(admin, own, is_gone);
      return answer;
    });
  };
  std::optional<Asked> asked = ask("");
  if (!asked || asked->other.empty()) return asked;
  const auto owner = bounded(time.bound_ms(15'000), [o, p, time, name = asked->other] {
    return look_at_owner(name, o, p, time);
  });
  const identity::Transfer transfer = identity::judge_transfer(owner.value_or(identity::Owner{}));
  asked->must_wait = transfer == identity::Transfer::wait;
  return transfer == identity::Transfer::take ? ask(asked->other).value_or(*asked) : *asked;
}

// Notes of a resource that is gone, or has lost the guest to ours, must not hide it from us.
std::string fault_of_holder(const Options& o, const Resource& r, const CallTime& time) {
  const GuestOwner own{.resource = r.name, .uuid = r.key.uuid};
  const std::string holder = (o.method == Method::start ? other_holder : held_here_by)(
      o.state_folder, own, r.node_name(r.self));
  if (holder.empty()) return {};
  const auto is_outdated = bounded(time.bound_ms(5'000), [o, own, holder, admin = r.config.admin] {
    return cluster_of(o)->is_no_resource(holder) || owner_of(admin, own.uuid) == own.resource;
  });
  if (is_outdated != true) return "the guest on this node belongs to resource " + holder;
  (void)set_notes_aside(LocalFolder(o.state_folder, holder).path(), own.uuid);
  return {};
}

OtherNodes judge_other(const std::string& node, const Looked& looked) {
  const Seen seen = classify(looked.seen);
  if (proves_inactive(seen)) return {};
  if (is_active(seen)) {
    return {Reason::online_elsewhere, fmt::format("{}: {}", node, to_text(looked.seen.activity))};
  }
  return {Reason::peer_not_proven, fmt::format("{}: {}", node, looked.detail)};
}

bool must_ask_every_node(const Resource& r, const CallTime& time) {
  if (r.config.peer_uri == no_peer_uri) return false;
  const auto claim = bounded(time.bound_ms(5'000), [admin = AdminFolder(r.config.admin, r.name)] {
    return admin.read_newest_claim();
  });
  // Without an answer the start itself says what is wrong.
  return r.config.strict_peers || (claim && claim->status && claim->epoch == 0);
}

OtherNodes ask_whether_off(const Resource& r, const std::vector<std::string>& nodes,
                           const Hypervisors::Make& make, const CallTime& time) {
  struct Question {
    std::string node;
    std::future<std::optional<Looked>> answer;
  };
  std::vector<Question> questions;
  for (const std::string& node : nodes) {
    const std::string uri = uri_for_node(r.config.peer_uri, node);
    const std::int64_t bound_ms = time.bound_ms(10'000);
    questions.push_back({node, std::async(std::launch::async, [=, key = r.key] {
                           return bounded(bound_ms, [=] { return make(uri, true)->observe(key); });
                         })});
  }
  OtherNodes found;
  for (Question& question : questions) {
    const Looked looked = question.answer.get().value_or(Looked{{}, "no answer"});
    if (found.fault != Reason::online_elsewhere) {
      const OtherNodes one = judge_other(question.node, looked);
      if (one.fault != Reason::none) found = one;
    }
  }
  return found;
}

// Why every start would fail for lack of another member's answer; for validate.
std::string fault_of_peers(const Options& o, const Prepared& p, const CallTime& time) {
  const Resource& r = *p.resource;
  if (r.nodes.size() < 2 || !must_ask_every_node(r, time)) return {};
  std::vector<std::string> members;
  for (const NodeId node : members_now(o, p, time).without(r.self))
    members.push_back(r.node_name(node));
  if (members.empty()) return {};
  const OtherNodes asked = r.config.peer_uri.empty()
                               ? OtherNodes{Reason::peer_not_proven, "PEER_URI is not set"}
                               : ask_whether_off(r, members, make_hypervisor, time);
  if (asked.fault != Reason::peer_not_proven) return {};
  return fmt::format(
      "the guest cannot start until every other node confirms that it is off ({}): "
      "correct PEER_URI, or leave a node that never runs guests out of NODELIST",
      asked.because);
}

}  // namespace

OtherNodes ask_other_nodes(const Options& o, const Prepared& p, const Hypervisors::Make& make,
                           const CallTime& time) {
  if (const Resource& r = *p.resource; is_in_cluster(r.config.admin)) {
    // A node that was offline during the migration may have returned with 0.1.0, and claimed it.
    const auto unused =
        bounded(time.bound_ms(5'000), [claims = record_in(r.config.admin, "claim", r.name)] {
          return claims.check_not_in_use_in_cib();
        });
    if (unused && unused->fault == FileFault::denied)
      return {Reason::peer_not_proven, unused->text};
  }
  const std::vector<std::string> nodes = cluster_of(o)->other_nodes();
  if (nodes.empty() || !must_ask_every_node(*p.resource, time)) return {};
  return ask_whether_off(*p.resource, nodes, make, time);
}

std::string fault_of_owner(const Options& o, const Prepared& p, const CallTime& time, Log& log,
                           Reason& passing) {
  const Resource& r = *p.resource;
  const bool starts = o.method == Method::start;
  if (!starts && o.method != Method::validate) return fault_of_holder(o, r, time);
  if (std::string fault = starts ? "" : fault_of_peers(o, p, time); !fault.empty()) {
    // Pacemaker's own probes may yet excuse that node. A guest in service must stay configurable.
    if (cluster_of(o)->engine() == Engine::gds && !r.config.strict_peers) return fault;
    log.warning(fault);
  }
  std::optional<Asked> asked = ask_for_guest(o, p, time);
  // Not for long: Pacemaker may have queued that stop behind this start.
  const auto until = Clock::now() + std::chrono::milliseconds(time.bound_ms(10'000));
  while (starts && asked && asked->must_wait && Clock::now() < until) {
    std::this_thread::sleep_for(std::chrono::milliseconds(time.bound_ms(1'000)));
    RecordCache::forget();
    asked = ask_for_guest(o, p, time).value_or(*asked);
  }
  if (!asked) {
    // The store may answer in time for the claim, but another resource may have the guest.
    if (starts) p.resource->config.strict_peers = true;
    return {};
  }
  if (!asked->note.empty()) log.warning(asked->note);
  if (asked->other.empty() && starts) {
    // Our claim does not tell where the guest ran under another resource.
    if (asked->was_anothers) p.resource->config.strict_peers = true;
    (void)fault_of_holder(o, r, time);
  }
  if (asked->other.empty()) return {};
  if (asked->must_wait) {
    passing = Reason::peer_not_proven;
    return fmt::format("{} is the guest of resource {} until that has stopped: then start {} again",
                       r.key.uuid, asked->other, r.name);
  }
  return fmt::format("{0} is the guest of resource {1}: specify another domain for {2}{3}",
                     r.key.uuid, asked->other, r.name,
                     is_in_cluster(r.config.admin)
                         ? std::string()
                         : fmt::format(", or remove {0}/{1} if {1} no longer exists",
                                       r.config.admin, asked->other));
}

std::string fault_of_other_agent(const Options& o, const Prepared& p, const CallTime& time) {
  // A guest that arrives is brought to its end, whoever else names it.
  if (o.method == Method::take_over) return {};
  const Resource& r = *p.resource;
  const auto is_ours = [&](const OtherGuest& other) {
    const DefinitionFile file = read_definition_file(other.file, time);
    if (!file.key.uuid.empty()) return file.key.uuid == r.key.uuid;
    return file.key.name.empty() ? other.file == r.config.domain.text : file.key.name == r.key.name;
  };
  const std::vector<OtherGuest> all = cluster_of(o)->other_guests();
  const auto other = std::find_if(all.begin(), all.end(), is_ours);
  if (other == all.end()) return {};
  if (!finds_out(o.method)) {
    return fmt::format("{} runs the same guest by another agent: disable or delete one of the two",
                       other->resource);
  }
  const Claim claim = p.state->last_seen();
  const bool is_here = claim.state == ClaimState::held || is_migration(claim.state);
  if (is_here && claim.owner == r.self) return {};
  return fmt::format("the guest on this node belongs to resource {}", other->resource);
}

std::string note_on_file(const Prepared& p, const Hypervisors::Make& make, const CallTime& time) {
  const Resource& r = *p.resource;
  const std::string& path = r.config.domain.text;
  if (r.config.domain.naming != DomainNaming::file) return {};
  if (!guest_of_libvirts_file(path).empty())
    return warning_of_removal(path, p.state->folder().path());
  const auto edited = bounded(time.bound_ms(2'000), [places = places_of(p, make)] {
    const StoredVersion own = places.own().read().stored;
    const StoredVersion sent =
        places.has_directory()
            ? places.shared().read().stored
            : read_version_secret(*places.at(places.self), places.resource, places.owner()).stored;
    const StoredVersion& newer = sent.version.number > own.version.number ? sent : own;
    return was_edited(places.file, places.exports(), newer.content.applied_file);
  });
  return edited.value_or(false) ? advice_on_edited_file(path, r.name) : "";
}

}  // namespace xvm::agent
