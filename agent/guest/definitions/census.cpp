#include "agent/guest/definitions/census.hpp"

#include "agent/guest/definitions/announcement.hpp"
#include "agent/guest/definitions/cluster_notice.hpp"
#include "agent/guest/definitions/domain_file.hpp"
#include "agent/guest/definitions/version_secret.hpp"
#include "agent/system/process/background_call.hpp"

#include <fmt/format.h>

#include <map>

namespace xvm::agent {
namespace {

using definitions::Occasion;
using std::chrono::steady_clock;

struct NodeAnswer {
  StoreReading secret{.trouble = "no response"};
  DomainLook look{.trouble = "no response"};
};

class CensusTaker {
 public:
  CensusTaker(const DefinitionPlaces& places, Occasion occasion, NodeId node) : p_(places) {
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    t_.census = {.occasion = occasion,
                 .self = p_.self,
                 .node = node,
                 .nodes = p_.nodes.with(p_.self).with(node),
                 .claim = p_.claim,
                 .now_ms = static_cast<std::uint64_t>(now / std::chrono::milliseconds(1)),
                 .has_directory = p_.has_directory(),
                 .is_unconnected = p_.is_unconnected};
  }

  TakenCensus run(Scope scope) {
    definitions::Census& c = t_.census;
    // Before the domain is looked at: what an announcement ends with is then in the look.
    c.is_announced = c.node == c.self && is_change_announced(p_.own());
    // A resource that has no state directory here has nothing stored here.
    StoreReading own = p_.own().read();
    c.kept[index(c.self)] = {true, own.stored.version};
    take(std::move(own), "");
    const auto began = steady_clock::now();
    const NodeSet first =
        scope == Scope::every_node || !c.has_directory ? c.nodes : NodeSet::of(c.self).with(c.node);
    auto asked = ask(first);
    ask_shared_store(began);
    collect(asked, began);
    if (first != c.nodes && must_ask_peers(c)) {
      asked = ask(c.nodes.without(first));
      collect(asked, steady_clock::now());
    }
    const definitions::Version& best = newest(c);
    for (StoredVersion& stored : versions_) {
      if (stored.version == best) t_.newest = std::move(stored);
    }
    for (const NodeId n : c.nodes) {
      if (!best.supersedes_disks(c.found[index(n)].mark)) continue;
      const VersionContent& stored = t_.newest.content;
      c.found[index(n)].is_related =
          has_related_disks(t_.looks[index(n)].definition, stored.definition, stored.copies);
    }
    c.details_changed = details_differ(t_.newest, t_.subject(), c.node);
    return std::move(t_);
  }

 private:
  using Asked = std::map<NodeId, std::future<NodeAnswer>>;

  void take(StoreReading reading, const std::string& where) {
    definitions::Notice& notice = t_.census.notice;
    if (reading.damaged.number > notice.number) notice = reading.damaged;
    if (reading.answered && !reading.trouble.empty()) t_.add_trouble(where + reading.trouble);
    if (reading.stored.version.exists()) versions_.push_back(std::move(reading.stored));
  }

  Asked ask(NodeSet nodes) {
    Asked asked;
    for (const NodeId n : nodes) {
      t_.looks[index(n)].trouble = "no PEER_URI";
      if (!p_.at(n)) continue;
      const bool is_used = n == t_.census.node && t_.census.occasion != Occasion::boot;
      asked[n] = in_background([p = p_, n, asks = is_used ? AsksBackup::yes : AsksBackup::no] {
        NodeAnswer answer;
        answer.secret = read_version_secret(*p.at(n), p.resource, p.owner());
        answer.look = look_at_domain(*p.at(n), p.key, p.at(n)->observe(p.key), asks);
        return answer;
      });
    }
    return asked;
  }

  void ask_shared_store(steady_clock::time_point began) {
    if (!p_.has_directory()) {
      auto asked = in_background([p = p_] { return read_notice(p.owner(), p.cibadmin_program); });
      const bool is_urgent = t_.census.occasion == Occasion::watch;
      const auto notice =
          answer_by(asked, began + (is_urgent ? p_.patience.peers : p_.patience.needed));
      return take({.damaged = notice.value_or(definitions::Notice{})}, "");
    }
    auto asked = in_background([directory = p_.shared()] { return directory.read(); });
    StoreReading reading = answer_by(asked, began + p_.patience.needed)
                               .value_or(StoreReading{.trouble = p_.admin + " is not responding"});
    if (reading.answered) t_.census.directory = {true, reading.stored.version};
    if (!reading.answered) t_.add_trouble(reading.trouble);
    take(std::move(reading), "");
  }

  void collect(Asked& asked, steady_clock::time_point began) {
    definitions::Census& c = t_.census;
    for (auto& [n, question] : asked) {
      const auto patience = n == c.node ? p_.patience.needed : p_.patience.peers;
      NodeAnswer answer = answer_by(question, began + patience).value_or(NodeAnswer{});
      definitions::Kept& kept = c.kept[index(n)];
      kept.answered = kept.answered || answer.secret.answered;
      if (answer.secret.stored.version.number > kept.version.number) {
        kept.version = answer.secret.stored.version;
      }
      take(std::move(answer.secret), p_.name_of(n) + ": ");
      c.found[index(n)].seen = answer.look.seen;
      if (!answer.look.definition.empty()) {
        c.found[index(n)].mark = mark_of_definition(answer.look.definition);
      }
      t_.looks[index(n)] = std::move(answer.look);
    }
  }

  const DefinitionPlaces& p_;
  TakenCensus t_;
  std::vector<StoredVersion> versions_;
};

}  // namespace

TakenCensus take_census(const DefinitionPlaces& places, Occasion occasion, NodeId node,
                        Scope scope) {
  return CensusTaker(places, occasion, node).run(scope);
}

void prepare_for_boot(TakenCensus& taken, const DefinitionPlaces& p) {
  taken.census.occasion = Occasion::boot;
  if (taken.newest.version.exists() || p.file.empty()) return;
  const auto file =
      answer_within(p.patience.needed, [p] { return read_domain_file(p.file, p.exports()); });
  if (!file) return taken.add_trouble(p.file + " is not responding");
  if (file->error) return taken.add_trouble(to_line(*file->error));
  const auto text = definition_for(p.key.uuid, file->text);
  if (!text) return taken.add_trouble(fmt::format("{}: {}", p.file, text.error().text));
  taken.file = *text;
  taken.census.file = mark_of_definition(taken.file);
}

}  // namespace xvm::agent
