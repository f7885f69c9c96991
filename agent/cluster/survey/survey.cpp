#include "agent/cluster/survey/survey.hpp"

#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/cluster/gds/gds_facts.hpp"
#include "agent/cluster/node/joined_nodes.hpp"
#include "agent/cluster/survey/cluster_sight.hpp"
#include "agent/cluster/survey/known_resources.hpp"
#include "agent/cluster/survey/situation.hpp"
#include "agent/guest/control/cluster.hpp"
#include "agent/guest/control/find_domain.hpp"
#include "agent/guest/control/inspection_jobs.hpp"
#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/control/method_lock.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/control/start_conditions.hpp"
#include "agent/guest/control/stored_guests.hpp"
#include "agent/guest/definitions/review.hpp"
#include "agent/guest/definitions/storage_inspection.hpp"
#include "agent/guest/driver/definition_jobs.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/inspection/competing_services.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/guest/store/definition_files.hpp"
#include "agent/hypervisor/definition_facts.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/hypervisor/libvirt_observe.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/watched_migration.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/hypervisor/xen/toolstack_hypervisor.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/methods/migration_judgement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <future>

namespace xvm::agent {
namespace {

struct AdminSight {
  ClaimSituation claim;
  ExportSituation exported{};
  std::string guest{};  // whose definition is exported
  std::string uuid{};   // of that guest
  std::string owner{};  // another resource that the guest belongs to
  std::vector<KeptDecision> decisions;
  std::map<std::string, std::vector<std::string>> lacks{};  // by node
};

// One resource while its questions are under way.
struct Asked {
  Prepared prepared;
  DomainKey key;
  std::vector<std::future<Looked>> nodes;  // not valid: nobody could be asked
  std::map<NodeId, std::future<StorageReport>> storage;
  std::future<AdminSight> admin;
  std::future<DefinitionReview> definitions;
  std::future<ClusterSight> cluster;
};

// Who is in service by the export: this node may never have had the guest, nor its file.
DomainKey exported_key(const Prepared& p, const CallTime& time) {
  const auto stored = bounded(time.bound_ms(1'000),
                              [admin = AdminFolder(p.resource->config.admin, p.resource->name)] {
                                return admin.read_export(DefinitionKind::persistent_xml);
                              });
  if (!stored || !stored->intact) return {};
  const auto record = records::parse_record<records::ExportRecord>(stored->metadata);
  return record ? DomainKey{record->uuid, record->name} : DomainKey{};
}

DomainKey known_key(const Prepared& p, const CallTime& time) {
  const DomainRef& domain = p.resource->config.domain;
  if (domain.naming == DomainNaming::uuid) return {domain.text, domain.text};
  const records::LocalState known = p.state->read();
  const std::string name = domain.naming == DomainNaming::name ? domain.text : known.uuid;
  if (known.domain == domain.text) return {known.uuid, name};
  if (domain.naming == DomainNaming::name) return {{}, domain.text};
  if (DomainKey exported = exported_key(p, time); !exported.uuid.empty()) return exported;
  std::string ignored;  // the guest is then looked for in vain, and an administrator sees the path
  DomainKey key = key_from_file(domain.text, time, ignored);
  if (!key.uuid.empty()) return key;
  // The file may be on storage that only the guest's node has.
  const auto claimed = bounded(time.bound_ms(1'000),
                               [admin = p.resource->config.admin, resource = p.resource->name] {
                                 return claimed_guest(admin, resource).uuid;
                               });
  return {claimed.value_or(""), domain.text};
}

// Where no method ever asked for the domain, its name has to do. A path is none.
Looked look_for(Hypervisor& hypervisor, const DomainKey& known) {
  if (!known.uuid.empty()) return hypervisor.observe(known);
  if (known.name.starts_with('/'))
    return {{}, "cannot determine which guest " + known.name + " defines"};
  const Resolved found = hypervisor.resolve(known.name);
  if (found.outcome == CallOutcome::ok) return hypervisor.observe(found.key);
  if (found.outcome == CallOutcome::refused) return {{.activity = Activity::inactive}, {}};
  return {{}, found.detail};
}

// One node's hypervisor. Who is asked for many guests is asked for all at once, by the thread that
// asks him anyhow.
class NodeSight {
 public:
  NodeSight(std::string uri, bool is_peer, bool asks_for_many)
      : uri_(std::move(uri)),
        is_peer_(is_peer),
        hypervisor_(make_hypervisor(uri_, is_peer)),
        // Xen's toolstack sees what libvirt there does not.
        asks_for_all_(asks_for_many && !is_toolstack(uri_) && !is_xen(uri_)) {}

  const std::shared_ptr<Hypervisor>& hypervisor() const { return hypervisor_; }

  Looked look_for(const DomainKey& key) {
    Looked looked = find(key);
    last_seen_ = classify(looked.seen);
    return looked;
  }

  // Of the guest that was looked for last. A start that waits has defined it.
  StorageReport storage_of(const std::string& resource) {
    if (is_toolstack(uri_)) return {};
    if (last_seen_ == Seen::defined) return ask_storage_report(*hypervisor_, resource);
    if (!is_active(last_seen_)) return {};
    if (!storage_) storage_ = ask_storage_report(*hypervisor_);
    return {storage_->of(resource)};
  }

 private:
  Looked find(const DomainKey& key) {
    if (asks_for_all_ && !all_) all_ = look_at_all(uri_, is_peer_);
    if (!all_ || !all_->is_known()) return agent::look_for(*hypervisor_, key);
    const Observation seen = all_->find(key);
    const bool is_clear = seen.activity != Activity::unknown;
    return is_clear ? Looked{seen, {}} : agent::look_for(*hypervisor_, key);
  }

  std::string uri_;
  bool is_peer_;
  std::shared_ptr<Hypervisor> hypervisor_;
  bool asks_for_all_;
  std::optional<AllDomains> all_;
  Seen last_seen_ = Seen::unknown;
  std::optional<StorageReport> storage_;
};

using NodeSights = std::map<std::string, std::shared_ptr<NodeSight>>;

// As for a method, a node that the claim names need not be in the list that this node knows.
records::NodeNames with_claimed(const Resource& r, const records::NodeNames& known,
                                const std::string& claim_text) {
  const auto claim = records::parse_named_claim(claim_text);
  if (!claim) return known;
  std::vector<std::string> nodes = r.nodes;
  (void)add_claimed(nodes, nodes_in(*claim), r.self);
  const auto names = records::NodeNames::of(names_in_records(nodes, nodes_in(*claim)));
  return names ? *names : known;
}

ClaimSituation read_claim(const Resource& r, const records::NodeNames& known) {
  ClaimSituation found;
  const AdminFolder admin(r.config.admin, r.name);
  const NewestClaimFile file = admin.read_newest_claim();
  const records::NodeNames names = with_claimed(r, known, file.text);
  const auto [read, note] = ClaimStore(admin, names, {r.name, {}, {}}).read();
  if (read.outcome != StoreOutcome::ok) {
    found.trouble = note;
    return found;
  }
  if (const auto named = records::with_names(read.newest, names)) found.claim = *named;
  const auto record = records::parse_claim(file.text, file.epoch, names);
  if (record && record->claim == read.newest) {
    found.writer = record->writer;
    found.written = record->written;
  }
  return found;
}

void read_export(const AdminFolder& admin, AdminSight& sight) {
  const StoredDefinition stored = admin.read_export(DefinitionKind::persistent_xml);
  ExportSituation& found = sight.exported;
  found.trouble = stored.status.text;
  found.intact = stored.intact;
  const auto record = records::parse_record<records::ExportRecord>(stored.metadata);
  if (stored.intact && record) {
    found.writer = record->writer;
    found.written = record->written;
    sight.guest = record->name;
    sight.uuid = record->uuid;
  }
}

// By node name.
using SightOf = std::map<std::string, std::shared_ptr<NodeSight>>;

// A dead node must not cost the answer of the cluster.
void read_decisions_of(const SightOf& sights, const std::string& resource, Clock::time_point until,
                       AdminSight& sight) {
  std::vector<std::future<std::vector<KeptDecision>>> asked;
  for (const auto& [node, there] : sights) {
    asked.push_back(
        in_background([h = there->hypervisor(), resource] { return decisions_of(*h, resource); }));
  }
  for (auto& question : asked) {
    for (KeptDecision& kept : answer_by(question, until).value_or(std::vector<KeptDecision>())) {
      sight.decisions.push_back(std::move(kept));
    }
  }
}

// With many guests in a directory, the hypervisors are asked only about those that nobody holds:
// the monitors look after the others.
DefinitionReview review_of(DefinitionPlaces places, bool spares_hypervisors) {
  const NewestClaimFile newest = places.exports().read_newest_claim();
  if (const auto record = records::parse_claim(newest.text, newest.epoch, places.names)) {
    places.claim = record->claim;
    places.key.uuid = record->uuid;  // this node may not know more than the guest's name
  }
  if (spares_hypervisors && places.claim.state == ClaimState::held) places.hypervisors = {};
  return places.key.uuid.empty() ? DefinitionReview{} : review_definitions(places);
}

void ask_for_definitions(Questions& questions, Asked& asked, const NodeSights& sights,
                         bool asks_for_many, std::uint32_t bound_ms) {
  const Resource& r = *asked.prepared.resource;
  Hypervisors hypervisors(
      r, [&](const std::string& uri, bool) { return sights.at(uri)->hypervisor(); });
  DefinitionPlaces places = places_of(r, *asked.prepared.state, hypervisors, r.node_set());
  places.key = asked.key;
  const std::chrono::milliseconds patience(bound_ms * 2 / 3);
  places.patience = {patience, patience, patience};
  asked.definitions = questions.ask("definitions of " + r.name,
                                    [places, spares = asks_for_many && places.has_directory()] {
                                      return review_of(places, spares);
                                    });
}

void ask(Questions& questions, Asked& asked, const Options& o, NodeSights& sights,
         bool asks_for_many, const std::shared_ptr<CrmMon>& crm_mon, const DomainKey& key,
         std::uint32_t bound_ms) {
  const Resource& r = *asked.prepared.resource;
  const Hypervisors uris(r, nullptr);
  SightOf sight_of;
  for (const NodeId node : r.node_set()) {
    const std::string uri = uris.uri_of(node);
    if (uri.empty()) {
      asked.nodes.emplace_back();
      continue;
    }
    auto& sight = sights[uri];
    if (!sight) sight = std::make_shared<NodeSight>(uri, node != r.self, asks_for_many);
    asked.nodes.push_back(questions.ask(uri, [sight, key] { return sight->look_for(key); }));
    asked.storage[node] =
        questions.ask(uri, [sight, name = r.name] { return sight->storage_of(name); });
    sight_of.emplace(r.node_name(node), sight);
  }
  const bool in_cluster = is_in_cluster(r.config.admin);
  // A folder that hangs does so for all guests.
  asked.admin = questions.ask(
      in_cluster ? "records of " + r.name : r.config.admin,
      [in_cluster, sight_of, admin = r.config.admin, folder = AdminFolder(r.config.admin, r.name),
       resource = asked.prepared.resource, names = *asked.prepared.names, name = r.name, key,
       bound_ms]() -> AdminSight {
        const auto until = Clock::now() + std::chrono::milliseconds(bound_ms * 2 / 3);
        AdminSight sight{.claim = read_claim(*resource, names),
                         .decisions = read_decisions(folder.path()),
                         .lacks = read_lacks(folder.path())};
        read_export(folder, sight);
        if (in_cluster) read_decisions_of(sight_of, name, until, sight);
        const auto is_gone = [](const std::string&) { return false; };
        if (!key.uuid.empty())
          sight.owner = other_owner(admin, {.resource = name, .uuid = key.uuid}, is_gone);
        return sight;
      });
  // Pacemaker is asked once for all; the Resource Group Manager for each, and each may wait.
  const bool is_rgm = cluster_commands_present(o.cluster_commands);
  asked.cluster =
      questions.ask(is_rgm ? "cluster of " + r.name : std::string("cluster"),
                    [resource = asked.prepared.resource, commands = o.cluster_commands, bound_ms,
                     crm_mon] { return look_at_cluster(*resource, commands, bound_ms, *crm_mon); });
}

std::vector<KeptDecision> of_node(const std::vector<KeptDecision>& all, const std::string& node) {
  std::vector<KeptDecision> found;
  std::copy_if(all.begin(), all.end(), std::back_inserter(found),
               [&](const KeptDecision& d) { return d.decision.node == node; });
  return found;
}

NodeSituation node_situation(Asked& asked, NodeId node, Clock::time_point deadline,
                             const std::string& no_answer) {
  const Resource& r = *asked.prepared.resource;
  NodeSituation s{.node = r.node_name(node)};
  std::future<Looked>& answer = asked.nodes[index(node)];
  if (!answer.valid() && r.config.peer_uri == no_peer_uri) {
    s.is_asked = false;
    s.trouble = "peer_uri=none: this node is not asked";
  } else if (!answer.valid()) {
    s.trouble = "PEER_URI is not set, so this node cannot be queried";
  } else if (const auto looked = answer_by(answer, deadline)) {
    s.seen = looked->seen;
    s.trouble = looked->detail;
  } else {
    s.trouble = no_answer;
  }
  const auto process = asked.prepared.state->emulator();
  if (node == r.self && s.seen.activity == Activity::unknown && process) {
    s.emulator = witness(*process);
  }
  return s;
}

void add_storage(Situation& s, Asked& asked, Clock::time_point deadline) {
  const Prepared& p = asked.prepared;
  for (auto& [node, answer] : asked.storage) {
    NodeSituation& n = s.nodes[index(node)];
    const StorageReport report = answer_by(answer, deadline).value_or(StorageReport{});
    const bool is_current = report.epoch == 0 || report.epoch == s.claim.claim.epoch;
    if (is_current) n.storage = report.troubles;
    if (node == p.resource->self && n.seen.activity == Activity::unknown) {
      n.storage = read_storage_report(p.state->folder().base()).of(s.resource);
    }
  }
}

void add_debts(Situation& s) {
  for (const NodeSituation& node : s.nodes) {
    if (node.node == s.asked_on || node.decisions.empty()) continue;
    for (const records::OwedDebt& d : node.decisions.front().decision.owed) {
      s.owed.push_back({node.node, d.debt, d.node, d.epoch});
    }
  }
  std::erase_if(s.owed, [&s](const OwedByNode& debt) { return is_obsolete(debt, s); });
}

// Of a migration that runs now; a few do so at a time.
std::string copy_under_way(const Resource& r, const DomainKey& key,
                           const records::NamedClaim& claim, Clock::time_point deadline) {
  if (!is_migration(claim.state) || !claim.owner || !claim.other || key.uuid.empty()) return {};
  const NodeId source = node_called(*claim.owner, r.nodes);
  const std::string uri = source == NodeId::none ? "" : Hypervisors(r, nullptr).uri_of(source);
  if (uri.empty()) return {};
  const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(deadline - Clock::now());
  const std::int64_t patience_ms = std::clamp<std::int64_t>(left.count(), 0, 500);
  const auto now = bounded(patience_ms, [uri, is_peer = source != r.self, key] {
    const auto there = make_hypervisor(uri, is_peer);
    const MigrationProgress copy = there->progress(key);
    if (copy.known) return copy.total_bytes == 0 ? "starting" : text_of(copy);
    const std::string jobs = describe_jobs(there->migration_facts(key).jobs);
    return jobs.empty() ? jobs : "waits for " + jobs;
  });
  if (!now || now->empty()) return {};
  return fmt::format("from {} to {}: {}", *claim.owner, *claim.other, *now);
}

// Nodes look for what they lack once an hour, and disks change in between.
bool is_of_a_former_disk(const std::string& lack, const DefinitionReview& review) {
  if (!lack.starts_with("no /") || review.definition.empty()) return false;
  const DefinitionFacts facts = read_any_definition(review.definition).value_or({});
  return std::ranges::count(facts.paths, lack.substr(lack.find('/'))) == 0;
}

std::optional<std::uint32_t> peers_with_definition(const Situation& s,
                                                   const DefinitionReview& review) {
  std::optional<std::uint32_t> peers;
  bool runs = false;
  for (const NodeSituation& n : s.nodes) {
    const Seen seen = classify(n.seen);
    runs = runs || (is_active(seen) && s.claim.claim.owner == n.node);
    if (proves_inactive(seen)) peers = peers.value_or(0) + (review.lacks.contains(n.node) ? 0 : 1);
  }
  return runs ? peers : std::nullopt;
}

Situation collect(Asked& asked, Clock::time_point deadline, const std::string& no_answer) {
  const Prepared& p = asked.prepared;
  const Resource& r = *p.resource;
  Situation s{.resource = r.name,
              .group = r.group,
              .domain = r.config.domain.text,
              .asked_on = r.node_name(r.self),
              .running = running_method(p.state->folder()),
              .uuid = asked.key.uuid,
              .has_admin = !is_in_cluster(r.config.admin)};
  for (const NodeId node : r.node_set()) {
    s.nodes.push_back(node_situation(asked, node, deadline, no_answer));
  }
  auto admin = answer_by(asked.admin, deadline);
  if (!admin) {
    admin.emplace();
    admin->claim.trouble = admin->exported.trouble =
        place_of_records(r.config.admin, {}) + ": " + no_answer;
  }
  // A file says little to people; the guest that it defines has a name.
  if (r.config.domain.naming == DomainNaming::file && !admin->guest.empty()) {
    s.domain = admin->guest;
  }
  if (s.uuid.empty()) s.uuid = admin->uuid;
  s.claim = std::move(admin->claim);
  s.exported = std::move(admin->exported);
  if (r.config.peer_uri == no_peer_uri && is_in_cluster(r.config.admin) && !s.exported.intact) {
    s.exported.trouble = "this node stores its own when it runs the guest";
  }
  const auto reviewed = answer_by(asked.definitions, deadline);
  const DefinitionReview review = reviewed.value_or(DefinitionReview{});
  if (const auto facts = read_any_definition(review.definition)) s.domain = facts->name;
  s.pending = review.pending;
  s.exported.is_known = s.has_admin || reviewed.has_value();
  for (auto& [node, lacks] : admin->lacks) {
    std::erase_if(lacks,
                  [&](const std::string& lack) { return is_of_a_former_disk(lack, review); });
    const auto is_a_path = [](const std::string& lack) { return lack.starts_with("no /"); };
    if (std::ranges::any_of(lacks, is_a_path) && may_get_storage_from_pacemaker(r.name)) {
      std::erase_if(lacks, is_a_path);
    }
  }
  for (const auto& [node, lack] : review.lacks) admin->lacks[node].push_back(lack);
  if (review.version.exists() && is_in_cluster(r.config.admin)) {
    s.exported = {.intact = true,
                  .writer = p.names->name_of(review.version.home).value_or(s.exported.writer),
                  .written = review.version.has_run() ? wall_time_text(static_cast<std::time_t>(
                                                            review.version.number.stamp / 1'000))
                                                      : s.exported.written};
    s.exported.peers = peers_with_definition(s, review);
  }
  const bool never_ran = s.claim.trouble.empty() && s.claim.claim.state == ClaimState::none;
  if (never_ran && !s.has_admin && !s.exported.intact) s.exported.trouble.clear();
  const records::LocalState known = p.state->read();
  if (!s.claim.trouble.empty()) s.claim.claim = known.last_seen;
  const std::vector<KeptDecision> own = read_decisions(p.state->folder().path());
  const auto cluster = answer_by(asked.cluster, deadline);
  if (cluster) s.cluster = cluster->manager;
  if (cluster) s.order = cluster->order;
  if (cluster) s.action = cluster->action;
  if (cluster) s.delaying_stop = cluster->delaying_stop;
  if (cluster) s.job = cluster->job;
  s.lacks_quorum = cluster && cluster->lacks_quorum;
  if (cluster) s.is_quorate = cluster->is_quorate;
  s.is_blocked = cluster && cluster->is_blocked;
  s.is_held = cluster && cluster->is_held;
  s.is_dependency = cluster && cluster->is_dependency;
  if (cluster)
    s.failed_resources.assign(cluster->failed_resources.begin(), cluster->failed_resources.end());
  if (s.order == Order::deleted) s.new_owner = admin->owner;
  for (std::size_t i = 0; i < s.nodes.size(); ++i) {
    NodeSituation& node = s.nodes[i];
    node.decisions = of_node(node.node == s.asked_on ? own : admin->decisions, node.node);
    node.lacks = std::move(admin->lacks[node.node]);
    if (cluster) {
      node.member = cluster->member[i];
      node.online = cluster->online[i];
      node.is_draining = cluster->draining.contains(node.node);
      node.is_in_standby = cluster->standby.contains(node.node);
      node.is_banned = cluster->banned.contains(node.node);
      node.is_unclean = cluster->unclean.contains(node.node);
      node.has_failed_fencing =
          node.is_unclean && std::ranges::count(cluster->failed_fencings, node.node) > 0;
      if (cluster->faults.contains(node.node)) node.faults = cluster->faults.at(node.node);
      node.is_pending = cluster->pending.contains(node.node);
    }
  }
  for (const records::OwedDebt& d : known.debts) {
    s.owed.push_back({s.asked_on, d.debt, d.node, d.epoch});
  }
  add_storage(s, asked, deadline);
  add_debts(s);
  s.copy = copy_under_way(r, asked.key, s.claim.claim, deadline);
  // A node that only votes is in the list because it asks.
  if (s.nodes[index(r.self)].seen.activity == Activity::unknown && !has_hypervisor()) {
    s.nodes.erase(s.nodes.begin() + static_cast<std::ptrdiff_t>(index(r.self)));
  } else {
    s.unlocked = disk_lock(r.config.uri, "").missing;
  }
  if (s.cluster == "Pacemaker" && s.order == Order::serve &&
      std::ranges::none_of(s.nodes, [](const NodeSituation& n) { return n.online == true; }))
    s.lack_of_room = lack_of_room(r.name);
  s.is_in_maintenance_mode =
      s.cluster == "Pacemaker" && s.order == Order::unmanaged && is_in_maintenance_mode();
  s.findings = problems_of(s);
  if (s.findings.empty() && s.cluster.empty() && s.claim.claim.state != ClaimState::held &&
      is_enabled_in_pacemaker(r.name)) {
    s.findings.push_back(
        {ProblemType::down,
         fmt::format(
             "it runs nowhere, and Pacemaker does not answer on {}: see systemctl status pacemaker",
             s.asked_on),
         "", r.name});
  }
  for (const std::string& text : review.remarks) {
    if (s.order != Order::deleted)
      s.findings.push_back({ProblemType::definition, text, "", r.name});
  }
  return s;
}

}  // namespace

std::string progress_of_copy(const Options& resource) {
  const Prepared p = prepare_for_reading(resource, CallTime(10'000));
  if (!p.errors.empty()) return {};
  const auto claim =
      bounded(500, [r = p.resource, names = *p.names] { return read_claim(*r, names).claim; });
  if (!claim) return {};
  const DomainKey key = known_key(p, CallTime(1'000));
  return copy_under_way(*p.resource, key, *claim, Clock::now() + std::chrono::seconds(1));
}

// The cluster's commands are processes: they end before a survey gives up.
std::uint32_t bound_of_commands(std::int64_t patience_ms) {
  return static_cast<std::uint32_t>(std::max<std::int64_t>(patience_ms - 300, 200));
}

std::vector<Situation> survey(const std::vector<Options>& resources, std::int64_t patience_ms,
                              const std::string& crm_mon, const Schedule& known) {
  return survey(resources, patience_ms,
                std::make_shared<CrmMon>(bound_of_commands(patience_ms), crm_mon, known));
}

std::vector<Situation> survey(const std::vector<Options>& resources, std::int64_t patience_ms,
                              const std::shared_ptr<CrmMon>& crm_mon) {
  const std::string no_answer =
      fmt::format("no answer in {:.3g} s", static_cast<double>(patience_ms) / 1000);
  const SharedConnections one_for_each_node;
  const SharedDirectoryScans one_for_each_directory;
  Questions questions;
  NodeSights sights;
  constexpr std::size_t many = 8;
  constexpr std::size_t very_many = 50;
  const std::uint32_t bound_ms = bound_of_commands(patience_ms);
  const RecordCache records;
  std::vector<Asked> asked(resources.size());
  const bool is_pacemaker =
      !resources.empty() && !cluster_commands_present(resources.front().cluster_commands);
  auto joining = std::async(std::launch::async, [crm_mon, is_pacemaker] {
    return JoinedNodes(is_pacemaker ? crm_mon->status() : CrmStatus{});
  });
  const auto joined = answer_by(joining, Clock::now() + std::chrono::milliseconds(patience_ms / 2));
  std::int64_t naming_ms = 2'000;  // for all of them: where ADMIN hangs, it does so for each
  for (std::size_t i = 0; i < resources.size(); ++i) {
    // A node list that the cluster has to tell may take a second.
    Options o = resources[i];
    if (joined) o.joined = joined->of(o);
    asked[i].prepared = prepare_for_reading(o, CallTime(10'000));
    if (!asked[i].prepared.errors.empty()) continue;
    const auto began = Clock::now();
    const DomainKey key = known_key(asked[i].prepared, CallTime(naming_ms, began, 2'000));
    asked[i].key = key;
    ask(questions, asked[i], resources[i], sights, resources.size() >= many, crm_mon, key,
        bound_ms);
    ask_for_definitions(questions, asked[i], sights, resources.size() >= very_many, bound_ms);
    naming_ms -=
        std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - began).count();
  }
  const Clock::time_point deadline = Clock::now() + std::chrono::milliseconds(patience_ms);
  questions.begin();
  std::vector<Situation> all;
  for (std::size_t i = 0; i < resources.size(); ++i) {
    const std::vector<std::string>& errors = asked[i].prepared.errors;
    all.push_back(errors.empty() ? collect(asked[i], deadline, no_answer)
                                 : Situation{.resource = resources[i].resource, .errors = errors});
  }
  return all;
}

}  // namespace xvm::agent
