#include "agent/config/config.hpp"
#include "agent/control/method_limits.hpp"
#include "agent/control/resource_setup.hpp"
#include "agent/driver/production_jobs.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/store/admin_folder.hpp"
#include "agent/store/atomic_file.hpp"
#include "model/records/resource_records.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <ctime>
#include <map>
#include <utility>
#include <vector>

namespace xvm::agent {

// --- definition key ------------------------------------------------------------------------------

DefinitionFile read_definition_file(const std::string& path, const CallTime& time,
                                    const std::optional<AdminFolder>& admin) {
  DefinitionFile read;
  const auto file = bounded(time.bound_ms(5'000), [path, admin] {
    return admin ? read_domain_file(path, *admin) : read_text_file(path);
  });
  if (!file) {
    read.error = path + ": cannot be read: no answer; is its file system there?";
    return read;
  }
  if (file->error) {
    read.error = to_line(*file->error);
    return read;
  }
  const DefinitionReading reading = read_any_definition(file->text);
  if (!reading) {
    read.error = fmt::format("{}: {}; DOMAIN needs a definition of a guest", path, reading.error());
    return read;
  }
  read.text = file->text;
  read.key = {reading->uuid, reading->name};
  return read;
}

DomainRef without_libvirts_file(const DomainRef& domain) {
  constexpr std::string_view ending = ".xml";
  std::string_view name = domain.text;
  for (const std::string_view folder : {"/etc/libvirt/qemu/"sv, "/etc/libvirt/libxl/"sv}) {
    if (!name.starts_with(folder) || !name.ends_with(ending)) continue;
    name = name.substr(folder.size(), name.size() - folder.size() - ending.size());
    DomainRef named;
    const bool is_missing = ::access(domain.text.c_str(), F_OK) != 0 && errno == ENOENT;
    if (is_missing && !name.empty() && check_domain(name, named).empty()) return named;
    break;
  }
  return domain;
}

DomainKey key_from_file(const std::string& path, const CallTime& time, std::string& why) {
  DefinitionFile file = read_definition_file(path, time);
  why = std::move(file.error);
  if (why.empty() && file.key.uuid.empty()) file.key.uuid = made_uuid(file.text);
  return std::move(file.key);
}

// --- find domain ---------------------------------------------------------------------------------

namespace {

// A start brings the guest that is found; validate says beforehand what a start would say; and a
// node that does not know the guest has to sweep up after it all the same.
bool decides_who(Method method) {
  return method == Method::start || method == Method::validate || method == Method::reconcile;
}

class Search {
 public:
  Search(const Prepared& p, Hypervisors::Make make, const CallTime& time, Method method)
      : p_(p), make_(std::move(make)), time_(time), method_(method), known_(p.state->read()) {}

  FoundDomain run() {
    const DomainRef& domain = p_.resource->config.domain;
    if (domain.text != known_.domain && holds_another()) return {{known_.uuid, known_.uuid}, ""};
    if (domain.naming == DomainNaming::uuid) return {{domain.text, domain.text}, ""};
    return domain.naming == DomainNaming::file ? by_file(domain.text) : by_name(domain.text);
  }

 private:
  // What this resource brought up here is what a stop ends and a probe looks at, whoever DOMAIN
  // names by now: a guest that is forgotten for an edit of the configuration would run on beside
  // the new one.
  bool holds_another() const {
    const auto own = p_.names->name_of(p_.resource->self);
    const records::NamedClaim& claim = known_.last_seen;
    const bool is_here = claim.state == ClaimState::held || is_migration(claim.state);
    return finds_out(method_) && is_here && claim.owner == own && !known_.uuid.empty();
  }

  FoundDomain by_name(const std::string& name) {
    if (known_.domain == name && !known_.uuid.empty()) return {{known_.uuid, name}, ""};
    const auto here = ask(p_.resource->uri, false, name, 10'000);
    const bool is_here = here && here->outcome == CallOutcome::ok;
    if (is_here && !decides_who(method_)) return {here->key, ""};
    // After a stop no node defines the domain; its export knows who it is.
    const DomainKey exported = exported_as(name);
    if (is_here && !exported.uuid.empty() && exported.uuid != here->key.uuid) {
      return two_guests(name, exported.uuid, "in service", here->key.uuid, "this node");
    }
    if (!exported.uuid.empty()) return {exported, ""};
    if (decides_who(method_)) {
      FoundDomain elsewhere = by_peers(name, is_here ? here->key : DomainKey{});
      if (!elsewhere.key.uuid.empty() || !elsewhere.why.empty()) return elsewhere;
    }
    if (here && here->outcome == CallOutcome::refused) {
      std::string why = fmt::format("{} knows no domain '{}'", p_.resource->uri, name);
      if (!silent_.empty()) why += "; no answer of " + silent_;
      return {{}, std::move(why), true, silence_};
    }
    return {{},
            fmt::format("{} does not say whether domain '{}' exists: {}", p_.resource->uri, name,
                        here ? here->detail : "no answer"),
            false,
            Reason::self_unknown};
  }

  FoundDomain by_file(const std::string& path) {
    DefinitionFile file = read_definition_file(path, time_);
    if (!file.key.uuid.empty()) return checked(file, file.key);
    // The file is needed to define the domain, not to stop it, and not where its export is (R1:
    // peers, "config gone").
    if (known_.domain == path && !known_.uuid.empty()) return {{known_.uuid, known_.uuid}, ""};
    if (DomainKey key = exported_as(file.key.name); !key.uuid.empty()) return {key, ""};
    if (!file.error.empty()) {
      file = read_definition_file(path, time_,
                                  AdminFolder(p_.resource->config.admin, p_.resource->name));
    }
    if (!file.error.empty()) return {{}, file.error, false, silence_};
    if (!file.key.uuid.empty()) return checked(file, file.key);
    const std::string& name = file.key.name;
    const auto here = ask(p_.resource->uri, false, name, 10'000);
    const bool is_here = here && here->outcome == CallOutcome::ok;
    if (!decides_who(method_)) return is_here ? FoundDomain{here->key, ""} : made(file);
    FoundDomain defined = by_peers(name, is_here ? here->key : DomainKey{});
    if (!defined.key.uuid.empty() || !defined.why.empty()) return defined;
    return checked(file, made(file).key);
  }

  FoundDomain made(const DefinitionFile& file) const {
    return {{made_uuid(file.text), file.key.name}, ""};
  }

  // The hypervisor's own sentence, before anything is claimed for a definition that it refuses.
  FoundDomain checked(const DefinitionFile& file, const DomainKey& key) {
    if (!decides_who(method_) || !exported_as("").uuid.empty()) return {key, ""};
    const auto answer = bounded(time_.bound_ms(10'000), [make = make_, uri = p_.resource->uri,
                                                         text = with_uuid(file.text, key.uuid)] {
      return make(uri, false)->check_definition(text);
    });
    if (!answer || answer->outcome != CallOutcome::refused) return {key, ""};
    return {{}, fmt::format("{}: {}", p_.resource->config.domain.text, answer->detail)};
  }

  // The domain of that name on this node and the others; empty where no node defines one.
  FoundDomain by_peers(const std::string& name, const DomainKey& here) {
    std::map<std::string, std::string> nodes;  // by UUID
    if (!here.uuid.empty()) nodes.emplace(here.uuid, "this node");
    if (!p_.resource->config.peer_uri.empty()) {
      for (const NodeId n : p_.resource->node_set().without(p_.resource->self)) {
        const std::string node = p_.resource->node_name(n);
        const auto there = ask(uri_for_node(p_.resource->config.peer_uri, node), true, name, 3'000);
        if (there && there->outcome == CallOutcome::ok) nodes.emplace(there->key.uuid, node);
        if (!there || there->outcome == CallOutcome::unknown) {
          note_silence(node, there ? there->detail : "it hangs", Reason::peer_not_proven);
        }
      }
    }
    if (nodes.size() > 1) {
      const auto& [one, first] = *nodes.begin();
      const auto& [other, second] = *std::next(nodes.begin());
      return two_guests(name, one, first, other, second);
    }
    if (nodes.empty()) return {};
    return {{nodes.begin()->first, name}, ""};
  }

  void note_silence(const std::string& whom, const std::string& why, Reason reason) {
    if (silence_ == Reason::none) silence_ = reason;
    silent_ += fmt::format("{}{} ({})", silent_.empty() ? "" : ", ", whom, why);
  }

  static FoundDomain two_guests(const std::string& name, const std::string& uuid,
                                const std::string& where, const std::string& other,
                                const std::string& elsewhere) {
    return {{"", name},
            fmt::format("'{}' names two guests: {} ({}) and {} ({}); undefine the wrong one there "
                        "(virsh undefine)",
                        name, uuid, where, other, elsewhere)};
  }

  std::optional<Resolved> ask(const std::string& uri, bool is_peer, const std::string& name,
                              std::int64_t usual_ms) const {
    return bounded(time_.bound_ms(usual_ms), [make = make_, uri, is_peer, name] {
      const auto hypervisor = make(uri, is_peer);
      return hypervisor ? hypervisor->resolve(name) : Resolved{};
    });
  }

  // Whom the export in ADMIN describes, if its name is `name` or none is given.
  DomainKey exported_as(const std::string& name) {
    if (!exported_) {
      exported_.emplace();
      const std::string& admin = p_.resource->config.admin;
      const std::string path = AdminFolder(admin, p_.resource->name).path();
      const auto there =
          bounded(time_.bound_ms(5'000), [path] { return open_folder(path).status; });
      if (!there || !*there) {
        // A node that never had the guest has no folder of its own for it.
        if (is_in_cluster(admin)) return {};
        note_silence("ADMIN", there ? there->text : path + " hangs", Reason::admin_unreadable);
        return {};
      }
      const auto stored = bounded(time_.bound_ms(5'000), [admin, resource = p_.resource->name] {
        return AdminFolder(admin, resource).read_export(DefinitionKind::persistent_xml);
      });
      const auto record = stored && stored->intact
                              ? records::parse_record<records::ExportRecord>(stored->metadata)
                              : Checked<records::ExportRecord>(Problem{});
      if (record) exported_ = DomainKey{record->uuid, record->name};
    }
    return name.empty() || exported_->name == name ? *exported_ : DomainKey{};
  }

  const Prepared& p_;
  Hypervisors::Make make_;
  CallTime time_;
  Method method_;
  records::LocalState known_;
  std::optional<DomainKey> exported_;
  std::string silent_;  // who gave no answer, and why
  Reason silence_ = Reason::none;
};

}  // namespace

FoundDomain find_domain(const Prepared& p, const Hypervisors::Make& make, const CallTime& time,
                        Method method) {
  FoundDomain found = Search(p, make, time, method).run();
  if (found.key.uuid.empty() || method == Method::validate) return found;
  if (FileStatus made = p.state->folder().create(); !made) return {{}, made.text};
  return found;
}

}  // namespace xvm::agent
