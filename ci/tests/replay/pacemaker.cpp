#include "ci/tests/replay/lab_cluster.hpp"

#include "ci/tests/replay/lab_node.hpp"
#include "fakes/pacemaker/event.hpp"
#include "sim/replay/player.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <pugixml.hpp>

#include <algorithm>
#include <chrono>
#include <fstream>

namespace xvm::lab {

// --- sight ---------------------------------------------------------------------------------------

namespace {

// Each answer costs the processors that the guests need, too.
constexpr auto pause = std::chrono::milliseconds(200);

// What the cluster looks like, and whether its coordinator, which is named there, is at rest.
constexpr auto question = R"(x=$(crm_mon -1 --output-as xml) && printf "%s\n" "$x" &&
  dc=${x#*<current_dc*name=\"} && crmadmin --status "${dc%%\"*}")";

SeenResource resource_of(const pugi::xml_node& r) {
  SeenResource seen{r.attribute("role").value(),
                    {},
                    r.attribute("blocked").as_bool(),
                    r.attribute("managed").as_bool(true),
                    std::string_view(r.attribute("target_role").value()) == "Stopped"};
  for (const pugi::xml_node& n : r.children("node")) {
    seen.nodes.insert(n.attribute("name").value());
  }
  return seen;
}

}  // namespace

std::optional<PacemakerSight> pacemaker_sight(const std::string& answer) {
  const std::string last = "</pacemaker-result>";
  const auto end = answer.find(last);
  pugi::xml_document xml;
  if (end == std::string::npos || !xml.load_string(answer.substr(0, end + last.size()).c_str())) {
    return std::nullopt;
  }
  const pugi::xml_node all = xml.child("pacemaker-result");
  PacemakerSight sight;
  sight.has_quorum = all.child("summary").child("current_dc").attribute("with_quorum").as_bool();
  sight.is_idle = answer.find("S_IDLE", end) != std::string::npos;
  for (const pugi::xml_node& n : all.child("nodes").children("node")) {
    const bool unclean = n.attribute("unclean").as_bool();
    const bool online = n.attribute("online").as_bool() && !n.attribute("pending").as_bool();
    if (unclean) sight.unclean.insert(n.attribute("name").value());
    // Who may be alive counts in until somebody has proven that it is dead.
    if (online || unclean) sight.members.insert(n.attribute("name").value());
  }
  for (const pugi::xml_node& r : all.child("resources").children("resource")) {
    sight.resources.emplace(r.attribute("id").value(), resource_of(r));
  }
  return sight;
}

PacemakerWatch::PacemakerWatch(LabPlace place, std::vector<std::string> nodes)
    : place_(std::move(place)), nodes_(std::move(nodes)) {
  ask();
  asker_ = std::thread([this] { ask_on(); });
}

PacemakerWatch::~PacemakerWatch() {
  over_ = true;
  asker_.join();
}

void PacemakerWatch::ask_on() {
  while (!over_) {
    ask();
    std::this_thread::sleep_for(pause);
  }
}

// The majority knows; who has no quorum is believed only where nobody has it.
void PacemakerWatch::ask() {
  std::optional<PacemakerSight> best;
  std::string who;
  for (const std::string& name : nodes_) {
    NamespaceNode node(place_.folder, name);
    node.look();
    if (!node.has_power() || node.stands_still()) continue;
    const Ran ran = real_cluster::run(
        fmt::format("{}/nodes/enter.sh {} sh -c '{}'", place_.ci, node.init(), question), 2);
    std::optional<PacemakerSight> sight = pacemaker_sight(ran.out);
    if (!sight || (best && !sight->has_quorum)) continue;
    best = std::move(sight);
    who = name;
    if (best->has_quorum) break;
  }
  const std::scoped_lock lock(mutex_);
  if (best) {
    best->answer = now_.answer + 1;
    now_ = std::move(*best);
    answers_ = who;
  }
}

PacemakerSight PacemakerWatch::look() const {
  const std::scoped_lock lock(mutex_);
  return now_;
}

std::string PacemakerWatch::node_that_answers() const {
  const std::scoped_lock lock(mutex_);
  return answers_;
}

// --- configuration -------------------------------------------------------------------------------

// A scenario as the configuration of Pacemaker: its domains are resources of ocf:ha-xvm:guest.

namespace {

using enum sim::OptionWord;
using fakes::rgm::Affinity;

std::string value(const std::string& of, const std::string& name, const std::string& is) {
  return fmt::format(R"(<nvpair id="{0}-{1}" name="{1}" value="{2}"/>)", of, name, is);
}

// As the simulator weighs them (sim/world/formation.cpp): a wish outweighs the order of nodes.
std::string score_of(Affinity kind) {
  constexpr unsigned wish = 2 * max_nodes;
  switch (kind) {
    case Affinity::weak_positive: return fmt::format("{}", wish);
    case Affinity::weak_negative: return fmt::format("-{}", wish);
    case Affinity::strong_negative: return "-INFINITY";
    default: return "INFINITY";
  }
}

class Configuration {
 public:
  Configuration(const LabPlace& place, const sim::Scenario& s) : place_(place), s_(s) {}

  std::string text() const {
    std::string resources, constraints;
    for (const sim::DomainLine& d : s_.domains) {
      resources += primitive(d);
      constraints += locations(d) + relations(d);
    }
    return fmt::format(
        "<configuration><crm_config><cluster_property_set id=\"options\">{}"
        "</cluster_property_set></crm_config>{}<resources>{}</resources>"
        "<constraints>{}</constraints>{}</configuration>\n",
        options(), nodes(), resources, constraints, defaults());
  }

 private:
  // The default is what the recorded sequences were made with (docs/developers/scenarios.md,
  // batch-limit).
  std::string options() const {
    std::string all;
    std::string batch = "1";
    for (const sim::Option& o : s_.cluster) {
      const std::string number = fmt::format("{}", o.number);
      const std::string word(word_of(o));
      if (o.word == batch_limit) batch = number;
      if (o.word == migration_limit) all += value("options", "migration-limit", number);
      if (o.word == no_quorum_policy) all += value("options", "no-quorum-policy", word);
      if (o.word == placement) all += value("options", "placement-strategy", word);
    }
    return all + value("options", "batch-limit", batch);
  }
  // Of a choice: the word that was written.
  static std::string_view word_of(const sim::Option& o) {
    std::string_view words = row_of(o.word).words;
    if (row_of(o.word).kind != sim::ValueKind::choice) return {};
    for (unsigned i = 0; i < o.number; ++i) words.remove_prefix(words.find('|') + 1);
    return words.substr(0, words.find('|'));
  }
  std::string defaults() const {
    for (const sim::Option& o : s_.cluster) {
      if (o.word != stickiness) continue;
      return fmt::format(R"(<rsc_defaults><meta_attributes id="defaults">{}</meta_attributes>)"
                         "</rsc_defaults>",
                         value("defaults", "resource-stickiness", fmt::format("{}", o.number)));
    }
    return {};
  }
  std::string nodes() const {
    std::string all;
    for (const sim::Option& o : s_.cluster) {
      if (o.word != node_memory) continue;
      for (std::size_t i = 0; i < s_.nodes.size(); ++i) {
        all += fmt::format(R"(<node id="{0}" uname="{1}"><utilization id="{1}-has">{2})"
                           "</utilization></node>",
                           i + 1, s_.nodes[i],
                           value(s_.nodes[i], "memory", fmt::format("{}", o.number)));
      }
    }
    return all.empty() ? all : "<nodes>" + all + "</nodes>";
  }

  // A scenario's default is not the agent's.
  bool stays(const sim::DomainLine& d) const {
    const bool is_protected = sim::has_protected_setup(s_, sim::EngineWord::pacemaker);
    return number(d, on_migrate_fail, is_protected ? 1 : 0) == 1;
  }
  std::string parameters(const sim::DomainLine& d) const {
    std::string all = value(d.name, "domain", place_.cluster() + "/guests/" + d.name + ".xml") +
                      value(d.name, "admin", place_.admin()) +
                      value(d.name, "uri", "qemu:///system") +
                      value(d.name, "peer_uri", "qemu+tcp://%n/system") +
                      value(d.name, "migrate_resume_first", resumes_first(d) ? "true" : "false") +
                      value(d.name, "on_migrate_fail", stays(d) ? "stay" : "shutdown") +
                      // Files count monitors, and the simulated ones do not listen.
                      value(d.name, "wait_for_events", "false");
    if (const unsigned mib_s = copy_mib_s(s_); mib_s != 0) {
      all += value(d.name, "migrate_bandwidth", fmt::format("{}", mib_s));
    }
    for (const sim::Option& o : d.options) {
      if (o.word == failover) all += value(d.name, "failover", std::string(word_of(o)));
      if (o.word == on_poweroff) all += value(d.name, "on_poweroff", std::string(word_of(o)));
      if (o.word == strict_peers && o.number == 1) all += value(d.name, "strict_peers", "true");
    }
    return all;
  }

  // An option of the domain's own line counts more than one of `group:`.
  std::uint16_t number(const sim::DomainLine& d, sim::OptionWord word, std::uint16_t other) const {
    for (const sim::Options* options : {&d.options, &s_.group}) {
      for (const sim::Option& o : *options) {
        if (o.word == word) return o.number;
      }
    }
    return other;
  }

  std::string primitive(const sim::DomainLine& d) const {
    const bool migrates = number(d, failover, 0) != 2;  // normal
    const unsigned start_s = number(d, start_timeout, 120), stop_s = number(d, stop_timeout, 60);
    std::string operations;
    for (const auto& [name, seconds] :
         {std::pair("start", start_s), std::pair("stop", stop_s), std::pair("migrate_to", stop_s),
          std::pair("migrate_from", start_s)}) {
      operations += fmt::format(R"(<op id="{0}-{1}" name="{1}" interval="0" timeout="{2}s"/>)",
                                d.name, name, seconds);
    }
    const unsigned memory_mib = number(d, memory, 0);
    const std::string needs =
        memory_mib == 0 ? ""
                        : fmt::format(R"(<utilization id="{}-needs">{}</utilization>)", d.name,
                                      value(d.name, "memory", fmt::format("{}", memory_mib)));
    return fmt::format(R"(<primitive id="{0}" class="ocf" provider="ha-xvm" type="guest">)"
                       R"(<instance_attributes id="{0}-parameters">{1}</instance_attributes>)"
                       R"(<meta_attributes id="{0}-meta">{2}</meta_attributes>{3}<operations>{4})"
                       R"(<op id="{0}-monitor" name="monitor" interval="6s" timeout="60s"/>)"
                       "</operations></primitive>",
                       d.name, parameters(d),
                       value(d.name, "allow-migrate", migrates ? "true" : "false") +
                           value(d.name, "priority", fmt::format("{}", number(d, priority, 0))),
                       needs, operations);
  }

  // A node list is an order of location scores that any stickiness outweighs.
  std::string locations(const sim::DomainLine& d) const {
    std::vector<std::string> listed;
    bool alone = false;
    for (const sim::Option& o : d.options) {
      if (o.word != prefer && o.word != only_on) continue;
      alone = o.word == only_on;
      for (const NodeId n : o.nodes) listed.push_back(s_.nodes[index(n)]);
    }
    std::string all;
    for (const std::string& node : s_.nodes) {
      const bool is_new = std::find(listed.begin(), listed.end(), node) == listed.end();
      if (is_new && !alone) listed.push_back(node);
      if (is_new && alone) all += location_line(d.name, node, "-INFINITY");
    }
    for (std::size_t i = 0; i < listed.size(); ++i) {
      all += location_line(d.name, listed[i], fmt::format("{}", listed.size() - i));
    }
    return all;
  }

  std::string relations(const sim::DomainLine& d) const {
    std::string all;
    for (const sim::Option& o : d.options) {
      for (const sim::AffinityOption& a : o.affinities) {
        const std::string& other = s_.domains[a.to].name;
        if (o.word == after) {
          all += fmt::format(R"(<rsc_order id="{1}-then-{0}" first="{1}" then="{0}"/>)", d.name,
                             other);
        } else {
          all += fmt::format(
              R"(<rsc_colocation id="{0}-by-{1}" rsc="{0}" with-rsc="{1}" score="{2}"/>)", d.name,
              other, score_of(a.kind));
        }
      }
    }
    return all;
  }

  const LabPlace& place_;
  const sim::Scenario& s_;
};

}  // namespace

std::string location_line(const std::string& domain, const std::string& node,
                          const std::string& score) {
  return fmt::format(R"(<rsc_location id="{0}-on-{1}" rsc="{0}" node="{1}" score="{2}"/>)", domain,
                     node, score);
}

std::string pacemaker_configuration(const LabPlace& place, const sim::Scenario& s) {
  return Configuration(place, s).text();
}

// --- pacemaker -----------------------------------------------------------------------------------

// Corosync and Pacemaker on real nodes, for performances.

namespace {

using fakes::pacemaker::Verb;

class Pacemaker final : public ClusterEngine {
 public:
  Pacemaker(const LabPlace& place, const sim::Scenario& s)
      : place_(place), s_(s), watch_(place, s.nodes) {}

  Engine engine() const override { return Engine::pacemaker; }
  std::string resource(const std::string& domain) const override { return domain; }
  std::string form() override {
    std::ofstream(file()) << pacemaker_configuration(place_, s_);
    return {};
  }
  std::string line_to_enable() const override {
    return on_node("cibadmin --modify --allow-create --xml-file " + file());
  }

  std::uint64_t answers() const override { return now_.answer; }
  void look() override { now_ = watch_.look(); }
  bool is_member(unsigned node) const override { return now_.members.contains(s_.nodes[node]); }
  bool is_unclean(unsigned node) const override { return now_.unclean.contains(s_.nodes[node]); }
  sim::GroupWord group(unsigned domain, unsigned node) const override {
    using enum sim::GroupWord;
    const SeenResource r = resource_at(domain);
    if (!r.nodes.contains(s_.nodes[node])) return offline;
    if (r.blocked) return stop_failed;
    if (r.role == "Starting") return starting;
    if (r.role == "Started") return online;
    return r.role == "Stopped" ? offline : stopping;
  }
  bool moves(unsigned domain) const override {
    const std::string role = resource_at(domain).role;
    return !now_.is_idle || (role != "Started" && role != "Stopped");
  }
  sim::NoRecovery why_not_running(unsigned domain) const override {
    using enum sim::NoRecovery;
    const SeenResource r = resource_at(domain);
    if (r.ordered_off) return disabled;
    if (!r.managed) return unmanaged;
    if (r.blocked) return stop_failed;
    if (!now_.has_quorum) return no_quorum;
    return r.role == "Stopped" ? affinity_forbids : none;
  }

  std::string line_for(const sim::Choice& c) const override {
    const std::string typed = words_for(c);
    // The cluster has taken it up when the line is over, or there is nothing to do.
    return typed.empty() ? typed : on_node(typed) + "; sleep 0.5";
  }

 private:
  std::string words_for(const sim::Choice& c) const {
    const std::string domain =
        c.domain < s_.domains.size() ? s_.domains[c.domain].name : std::string();
    const std::string node = c.node == NodeId::none ? "" : s_.nodes[index(c.node)];
    const std::string of = "crm_resource --resource " + domain;
    switch (static_cast<Verb>(c.detail)) {
      case Verb::move: return of + " --move --node " + node;
      case Verb::ban: return of + " --ban --node " + node;
      case Verb::clear: return of + " --clear";
      case Verb::disable:
        return of + " --meta --set-parameter target-role --parameter-value Stopped";
      case Verb::enable: return of + " --meta --delete-parameter target-role";
      case Verb::unmanage: return of + " --meta --set-parameter is-managed --parameter-value false";
      case Verb::manage: return of + " --meta --delete-parameter is-managed";
      case Verb::standby: return "crm_standby --node " + node + " --update on";
      case Verb::unstandby: return "crm_standby --node " + node + " --delete";
      case Verb::cleanup: return of + " --cleanup";
      case Verb::confirm: return "stonith_admin --confirm " + node;
      case Verb::restart: return of + " --restart";
      case Verb::score: {
        const unsigned score = c.slot | static_cast<unsigned>(c.more) << 8;
        return "cibadmin --modify --allow-create --scope constraints --xml-text \"" +
               escaped(location_line(domain, node, fmt::format("{}", score))) + "\"";
      }
    }
    return {};
  }
  static std::string escaped(const std::string& text) {
    std::string all;
    for (const char c : text) all += c == '"' ? std::string("\\\"") : std::string(1, c);
    return all;
  }

  std::string file() const { return place_.cluster() + "/scenario.xml"; }
  std::string on_node(const std::string& words) const {
    return fmt::format("XVM_LAB={} {}/node exec {} {}", place_.folder, place_.ci,
                       watch_.node_that_answers(), words);
  }
  SeenResource resource_at(unsigned domain) const {
    const auto found = now_.resources.find(s_.domains[domain].name);
    return found == now_.resources.end() ? SeenResource{"Stopped", {}} : found->second;
  }

  LabPlace place_;
  const sim::Scenario& s_;
  PacemakerWatch watch_;
  PacemakerSight now_;
};

}  // namespace

std::unique_ptr<ClusterEngine> pacemaker(const LabPlace& place, const sim::Scenario& s) {
  return std::make_unique<Pacemaker>(place, s);
}

}  // namespace xvm::lab
