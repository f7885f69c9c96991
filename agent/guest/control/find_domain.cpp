#include "agent/guest/control/find_domain.hpp"

#include "agent/guest/control/cluster.hpp"
#include "agent/guest/control/libvirt_file.hpp"
#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/control/start_conditions.hpp"
#include "agent/guest/control/succession.hpp"
#include "agent/guest/definitions/domain_file.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/store/former_guests.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/system/config/config.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/config/value_checks.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/identity/naming.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <future>
#include <map>
#include <utility>
#include <vector>

namespace xvm::agent {

DefinitionFile read_definition_file(const std::string& path, const CallTime& time,
                                    const std::optional<AdminFolder>& admin) {
  DefinitionFile read;
  const auto file = bounded(time.bound_ms(5'000), [path, admin] {
    return admin ? read_domain_file(path, *admin) : read_text_file(path);
  });
  if (!file) {
    read.error = path + ": cannot be read: timed out; check its file system";
    return read;
  }
  if (file->error) {
    read.error = to_line(*file->error);
    return read;
  }
  const DefinitionReading reading = read_any_definition(file->text);
  if (!reading) {
    read.error =
        fmt::format("{}: {}; DOMAIN must be a valid domain definition", path, reading.error());
    return read;
  }
  read.text = file->text;
  read.key = {reading->uuid, reading->name};
  return read;
}

DomainRef without_libvirts_file(const DomainRef& domain) {
  const std::string name = guest_of_libvirts_file(domain.text);
  const bool is_missing =
      !name.empty() && ::access(domain.text.c_str(), F_OK) != 0 && errno == ENOENT;
  DomainRef named;
  return is_missing && check_domain(name, named).empty() ? named : domain;
}

DomainKey key_from_file(const std::string& path, const CallTime& time, std::string& why) {
  DefinitionFile file = read_definition_file(path, time);
  why = std::move(file.error);
  if (why.empty() && file.key.uuid.empty()) file.key.uuid = made_uuid(file.text);
  return std::move(file.key);
}

namespace {

// libvirt's own file comes and goes, and means the same as the name.
std::string meaning_of(const std::string& domain) {
  const std::string name = guest_of_libvirts_file(domain);
  return name.empty() ? domain : name;
}

struct Namesake {
  Resolved resolved{.key = {}, .detail = "no response"};
  bool is_active = false;
};

// Gathers what model/identity/naming.hpp asks for, and puts its verdict into words.
class Search {
 public:
  Search(const Prepared& p, Hypervisors::Make make, const CallTime& time, Method method,
         const Options* options)
      : p_(p), r_(*p.resource), make_(std::move(make)), time_(time), options_(options) {
    e_.method = method;
    e_.first_look = options != nullptr && options->first_look;
  }

  FoundDomain run() {
    read_domain();
    recall();
    for (;;) {
      const identity::Naming naming = identity::identify(e_);
      switch (naming.question) {
        case identity::Question::none:
          if (!is_of_deleted_resource(naming)) return conclude(naming);
          if (e_.records) e_.records->service = identity::Service::ended;
          break;
        case identity::Question::here: e_.here = ask_here(); break;
        case identity::Question::records: e_.records = read_records(); break;
        case identity::Question::everywhere: e_.everywhere = ask_everywhere(); break;
      }
    }
  }

 private:
  bool is_file() const { return r_.config.domain.naming == DomainNaming::file; }
  bool is_shared() const { return !is_in_cluster(r_.config.admin); }
  AdminFolder admin() const { return {r_.config.admin, r_.name}; }
  bool chooses() const { return e_.method == Method::start || e_.method == Method::validate; }

  // Asked only where it decides: it reads many files.
  bool is_of_deleted_resource(const identity::Naming& naming) const {
    if (naming.doubt != identity::Doubt::claim_disputed || options_ == nullptr || !e_.records ||
        e_.records->service != identity::Service::questioned) {
      return false;
    }
    const auto claimed_s = unix_time_of(claimed_.written);
    const bool is_own = claimed_.claim.owner == r_.node_name(r_.self);
    return claimed_s && cluster_of(*options_)->was_deleted_since(r_.name, *claimed_s, is_own);
  }

  void read_domain() {
    const DomainRef& domain = r_.config.domain;
    if (domain.naming == DomainNaming::uuid) e_.stated = domain.text;
    if (domain.naming == DomainNaming::name) name_ = domain.text;
    if (is_file()) take_file(read_definition_file(domain.text, time_));
  }

  void take_file(DefinitionFile file) {
    file_ = std::move(file);
    if (!file_.error.empty()) return;
    name_ = file_.key.name;
    // Whoever defines a namesake rewrites libvirt's own file, so that one states nothing.
    const bool is_libvirts = !guest_of_libvirts_file(r_.config.domain.text).empty();
    (is_libvirts ? e_.made : e_.stated) = file_.key.uuid;
    if (file_.key.uuid.empty()) e_.made = made_uuid(file_.text);
  }

  void recall() {
    const records::LocalState known = p_.state->read();
    const auto emulator = p_.state->emulator();
    e_.memory = {.guest = known.uuid,
                 .fits = meaning_of(known.domain) == meaning_of(r_.config.domain.text),
                 .holds = holds_here(p_, known),
                 .runs = emulator && identify(emulator->pid) == emulator};
  }

  identity::Here ask_here() {
    // A hypervisor that hangs must leave a stop its time.
    const std::int64_t usual_ms = e_.memory.guest.empty() ? 10'000 : 2'000;
    const auto answer = bounded(time_.bound_ms(usual_ms), [make = make_, uri = r_.uri, name = name_,
                                                           known = e_.memory.guest] {
      const auto own = make(uri, false);
      const Resolved resolved =
          name.empty() ? Resolved{CallOutcome::refused, {}, {}} : own->resolve(name);
      const bool looks = !known.empty() && resolved.outcome != CallOutcome::unknown;
      return std::pair(resolved,
                       looks ? classify(own->observe({known, known}).seen) : Seen::unknown);
    });
    if (!answer) return {};
    here_ = answer->first;
    if (here_.outcome != CallOutcome::ok) here_.key = {};
    places_.emplace(here_.key.uuid, "this node");
    return {here_.outcome != CallOutcome::unknown, here_.key.uuid, answer->second};
  }

  // All at once, so that dead nodes cost one timeout.
  template <class Reply, class Call>
  std::map<NodeId, Reply> ask_nodes(NodeSet nodes, const Call& call) const {
    std::map<NodeId, std::future<std::optional<Reply>>> asked;
    for (const NodeId n : nodes) {
      const std::string uri = Hypervisors(r_, nullptr).uri_of(n);
      if (uri.empty()) continue;
      const auto one = [make = make_, uri, is_peer = n != r_.self, call] {
        const auto there = make(uri, is_peer);
        return there ? call(*there) : Reply{};
      };
      asked[n] = std::async(std::launch::async,
                            [one, ms = time_.bound_ms(3'000)] { return bounded(ms, one); });
    }
    std::map<NodeId, Reply> replies;
    for (auto& [n, reply] : asked) replies[n] = reply.get().value_or(Reply{});
    return replies;
  }

  identity::Everywhere ask_everywhere() {
    identity::Everywhere all;
    if (name_.empty()) return all;
    auto replies =
        ask_nodes<Namesake>(r_.node_set().without(r_.self), [name = name_](Hypervisor& h) {
          const Resolved found = h.resolve(name);
          const bool is_there = found.outcome == CallOutcome::ok;
          return Namesake{found, is_there && is_active(classify(h.observe(found.key).seen))};
        });
    replies[r_.self] = {here_, here_.key.uuid == e_.memory.guest && is_active(e_.here->remembered)};
    NodeSet silent;
    for (const auto& [n, reply] : replies) {
      const auto& [outcome, key, detail] = reply.resolved;
      if (outcome == CallOutcome::unknown) silent = silent.with(n);
      if (outcome == CallOutcome::unknown && n != r_.self) {
        note_silence(r_.node_name(n), detail, Reason::peer_not_proven);
      }
      if (outcome != CallOutcome::ok) continue;
      places_.emplace(key.uuid, r_.node_name(n));
      if (std::ranges::count(all.namesakes, key.uuid) == 0) all.namesakes.push_back(key.uuid);
      if (reply.is_active) all.active = key.uuid;
    }
    if (!silent.empty() && options_ != nullptr) silent = silent & members_now(*options_, p_, time_);
    all.member_is_silent = !silent.empty();
    return all;
  }

  void add(const StoredGuests& more) { stored_.insert(stored_.end(), more.begin(), more.end()); }

  // What may be known of other resources' guests, and on other nodes.
  void search_further() {
    const std::string& own = p_.state->folder().path();
    const auto below = [&](const std::string& base, const std::shared_ptr<Hypervisor>& node) {
      const auto read = [base, node] { return stored_below(base, node.get()); };
      add(bounded(time_.bound_ms(5'000), read).value_or(StoredGuests()));
    };
    below(own.substr(0, own.rfind('/')), is_shared() ? nullptr : make_(r_.uri, false));
    if (is_shared()) return below(r_.config.admin, nullptr);
    const auto copy = [resource = r_.name](Hypervisor& h) { return sent_to_node(h, resource); };
    for (const auto& [n, guests] : ask_nodes<StoredGuests>(r_.node_set(), copy)) add(guests);
  }

  bool fits(const StoredGuest& guest) const {
    if (name_.empty()) return is_file() && guest.is_own;
    return guest.key.name == name_ || (guest.is_own && guest.alias == name_);
  }

  template <class Test>
  StoredGuest newest(const Test& test) const {
    StoredGuest best;
    for (const StoredGuest& guest : stored_) {
      if (test(guest) && (best.key.uuid.empty() || guest.written > best.written)) best = guest;
    }
    return best;
  }
  StoredGuest stored_as(const std::string& uuid) const {
    return newest([&](const StoredGuest& guest) { return guest.key.uuid == uuid; });
  }

  bool may_mean(const std::string& uuid) const {
    if (uuid == e_.stated || (e_.memory.fits && uuid == e_.memory.guest)) return true;
    if (r_.config.domain.naming == DomainNaming::uuid) return false;
    // This node's file may be as old as its memory.
    if (e_.memory.fits && e_.stated == e_.memory.guest) return true;
    if (stored_as(uuid).key.uuid.empty()) return e_.stated.empty();
    return std::ranges::any_of(stored_,
                               [&](const auto& g) { return g.key.uuid == uuid && fits(g); });
  }

  struct Shared {
    ClaimedGuest claimed{.trouble = "no response"};
    StoredGuests exported{};
    bool is_disowned = false;
  };
  Shared read_shared() const {
    const auto read = [admin = r_.config.admin, resource = r_.name] {
      Shared s{claimed_guest(admin, resource)};
      if (!is_in_cluster(admin)) s.exported = exported_in(AdminFolder(admin, resource).path());
      if (!s.claimed.uuid.empty())
        s.is_disowned = owner_of(admin, s.claimed.uuid).value_or(resource) != resource;
      return s;
    };
    return bounded(time_.bound_ms(finds_out(e_.method) ? 2'000 : 5'000), read).value_or(Shared{});
  }

  identity::Service service_of(const ClaimedGuest& bond, bool is_disowned) const {
    if (!bond.is_read) return identity::Service::unknown;
    if (bond.uuid.empty() || is_disowned) return identity::Service::ended;
    const bool may_be_new =
        e_.method == Method::validate || time_of_first_look(p_.state->folder()) >= bond.written;
    return may_be_new && nodes_in(bond.claim).to_prove.empty() ? identity::Service::questioned
                                                               : identity::Service::continues;
  }

  identity::Records read_records() {
    const Shared shared = read_shared();
    claimed_ = shared.claimed;
    if (!claimed_.is_read) note_silence("ADMIN", claimed_.trouble, Reason::admin_unreadable);
    add(shared.exported);
    add(exported_in(p_.state->folder().path()));
    // Where only the claims were lost, the shared export still tells whose resource this is.
    ClaimedGuest bond = claimed_;
    if (bond.is_read && bond.uuid.empty() && !shared.exported.empty()) {
      bond.uuid = shared.exported.front().key.uuid;
      bond.written = shared.exported.front().written;
    }
    identity::Records found{.service = service_of(bond, shared.is_disowned), .claimed = bond.uuid};
    found.is_held = !nodes_in(bond.claim).to_prove.empty();
    const bool has_ended = found.service == identity::Service::ended;
    if (!file_.error.empty() && bond.is_read && bond.uuid.empty() &&
        (is_shared() || stored_.empty())) {
      take_file(read_definition_file(r_.config.domain.text, time_, admin()));
    }
    const bool is_clear = !has_ended && !stored_as(bond.uuid).key.uuid.empty() &&
                          may_mean(bond.uuid) && (e_.stated.empty() || e_.stated == bond.uuid);
    if (!is_clear && bond.is_read && chooses()) search_further();
    found.fits = may_mean(bond.uuid);
    const StoredGuest stored = newest([&](const StoredGuest& guest) { return fits(guest); });
    found.stored = stored.key.uuid;
    found.stored_later = stored.is_own && stored.written > bond.written;
    found.was_replaced =
        open_folder(former_directory(p_.state->folder().path(), bond.uuid)).status.ok();
    found.file_is_new = !is_clear && is_file_newer(std::max(bond.written, stored.written));
    if (has_ended && !file_.error.empty() && !found.stored.empty()) {
      found.needs_file =
          bounded(time_.bound_ms(2'000), [admin = r_.config.admin, uuid = found.stored] {
            return owner_of(admin, uuid) == "";
          }).value_or(false);
    }
    return found;
  }

  // A file without a UUID is another guest's only if the resource is newer still.
  bool is_file_newer(const std::string& than) const {
    const std::string& path = r_.config.domain.text;
    if (!is_file() || !guest_of_libvirts_file(path).empty()) return false;
    const std::string written =
        bounded(time_.bound_ms(2'000), [path] {
          struct stat st {};
          return ::stat(path.c_str(), &st) == 0 ? wall_time_text(st.st_mtime) : std::string();
        }).value_or("");
    const bool may_be_new =
        !e_.stated.empty() || is_shared() || time_of_first_look(p_.state->folder()) >= written;
    return written > than && may_be_new;
  }

  FoundDomain conclude(const identity::Naming& naming) const {
    switch (naming.doubt) {
      case identity::Doubt::none: return found_as(naming.guest);
      case identity::Doubt::nobody:
      case identity::Doubt::silent_member: return not_found();
      case identity::Doubt::two_defined:
      case identity::Doubt::claim_disputed: break;
    }
    const auto place = [&](const std::string& uuid) -> std::string {
      if (uuid == e_.stated) return r_.config.domain.text;
      return places_.contains(uuid) ? places_.at(uuid) : "stored later";
    };
    const bool is_claimed = naming.doubt == identity::Doubt::claim_disputed;
    std::string why = fmt::format(
        "'{}' matches two guests: {} ({}) and {} ({}); {}", name_, naming.guest,
        is_claimed ? "in service" : place(naming.guest), naming.rival, place(naming.rival),
        e_.stated.empty() ? "undefine the wrong one there (virsh undefine)" : "correct the file");
    if (is_claimed) {
      why += ", or, if the first was deleted, ";
      why += is_shared() ? "empty the directory " + admin().path()
                         : fmt::format("remove its claim: xvm records {} --reset", r_.name);
    }
    return {{"", name_}, std::move(why)};
  }

  FoundDomain found_as(const std::string& uuid) const {
    FoundDomain found{
        .key = {uuid, name_}, .why = {}, .claimed = claimed_, .stored = stored_as(uuid)};
    if (e_.records && uuid == e_.records->claimed) {
      found.fits = e_.records->fits || places_.contains(uuid);
    } else if (!e_.records && uuid == e_.memory.guest) {
      found.fits = e_.memory.fits || uuid == e_.stated;
    }
    if (!found.fits || name_.empty()) found.key.name = found.stored.key.name;
    if (found.key.name.empty()) found.key.name = uuid;
    const bool is_from_file = !file_.text.empty() && (uuid == e_.stated || uuid == e_.made);
    if (!chooses() || !is_from_file || !found.stored.key.uuid.empty()) return found;
    // The hypervisor's own sentence, before anything is claimed for a definition that it refuses.
    const auto answer = bounded(time_.bound_ms(10'000),
                                [make = make_, uri = r_.uri, text = with_uuid(file_.text, uuid)] {
                                  return make(uri, false)->check_definition(text);
                                });
    if (!answer || answer->outcome != CallOutcome::refused) return found;
    return {{}, fmt::format("{}: {}", r_.config.domain.text, answer->detail)};
  }

  FoundDomain not_found() const {
    if (!file_.error.empty()) return {{}, file_.error, false, silence_};
    if (here_.outcome != CallOutcome::refused) {
      return {{},
              fmt::format("cannot look up domain '{1}' on {0}: {2}", r_.uri, name_, here_.detail),
              false,
              Reason::self_unknown};
    }
    std::string why = fmt::format("domain '{1}' not found on {0}", r_.uri, name_);
    if (!silent_.empty()) why += "; no response from " + silent_;
    return {{}, std::move(why), true, silence_};
  }

  void note_silence(const std::string& whom, const std::string& why, Reason reason) {
    if (silence_ == Reason::none) silence_ = reason;
    silent_ += fmt::format("{}{} ({})", silent_.empty() ? "" : ", ", whom, why);
  }

  const Prepared& p_;
  const Resource& r_;
  Hypervisors::Make make_;
  CallTime time_;
  const Options* options_;
  identity::Evidence e_;
  std::string name_;  // that DOMAIN gives; empty for a UUID and for a file that cannot be read
  DefinitionFile file_;
  Resolved here_ = Namesake().resolved;
  ClaimedGuest claimed_;
  StoredGuests stored_;
  std::map<std::string, std::string> places_;  // a node that defines each namesake, by UUID
  std::string silent_;                         // who gave no answer, and why
  Reason silence_ = Reason::none;
};

}  // namespace

bool holds_here(const Prepared& p, const records::LocalState& known) {
  const records::NamedClaim& claim = known.last_seen;
  const bool is_here = claim.state == ClaimState::held || is_migration(claim.state);
  return is_here && claim.owner == p.names->name_of(p.resource->self);
}

FoundDomain find_domain(const Prepared& p, const Hypervisors::Make& make, const CallTime& time,
                        Method method, const Options* options) {
  FoundDomain found = Search(p, make, time, method, options).run();
  if (found.key.uuid.empty() || method == Method::validate) return found;
  if (FileStatus made = p.state->folder().create(); !made) return {{}, made.text};
  return found;
}

}  // namespace xvm::agent
