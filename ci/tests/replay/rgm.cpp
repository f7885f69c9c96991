// The Resource Group Manager (fakes/gds in real time) over real nodes, for performances.
#include "agent/system/config/config_file.hpp"
#include "ci/tests/replay/lab_cluster.hpp"
#include "sim/replay/player.hpp"
#include "sim/replay/world_cluster.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <filesystem>
#include <fstream>

namespace xvm::lab {

// --- rgm -----------------------------------------------------------------------------------------

namespace {

using Json = nlohmann::json;
using enum sim::OptionWord;
namespace rgm = fakes::rgm;

std::string quoted(const std::string& text) { return "'" + text + "'"; }

std::string text_of(const Json& item, const char* key, const std::string& node) {
  if (!item.is_object() || !item.contains(key) || !item[key].contains(node)) return {};
  return item[key][node].get<std::string>();
}

class Rgm final : public ClusterEngine {
 public:
  Rgm(const LabPlace& place, const sim::Scenario& s) : place_(place), s_(s) {}

  Engine engine() const override { return Engine::gds; }
  std::string resource(const std::string& domain) const override { return domain + "-rs"; }
  std::string form() override {
    std::string lines = "set -e; ";
    for (const sim::DomainLine& d : s_.domains) lines += create(d);
    for (const sim::DomainLine& d : s_.domains) lines += affinities(d);
    return complaint(type(lines));
  }
  std::string line_to_enable() const override {
    std::string lines = environment();
    for (const sim::DomainLine& d : s_.domains) lines += fmt::format("clrs enable {}-rs; ", d.name);
    return lines;
  }

  std::uint64_t answers() const override { return looks_; }
  void look() override {
    ++looks_;
    std::ifstream file(place_.cluster() + "/rgm/cluster.json");
    Json now = Json::parse(file, nullptr, /*allow_exceptions=*/false);
    if (now.is_object()) cluster_ = std::move(now);  // else it is being written
  }
  bool is_member(unsigned node) const override {
    for (const Json& n : cluster_.value("nodes", Json::array())) {
      if (n["name"] == s_.nodes[node]) return n["state"] == "UP";
    }
    return false;
  }
  bool is_unclean(unsigned) const override { return false; }
  sim::GroupWord group(unsigned domain, unsigned node) const override {
    const std::string word = text_of(find("groups", domain, "-rg"), "state", s_.nodes[node]);
    return sim::group_word(from_text<rgm::RgState>(word).value_or(rgm::RgState::offline));
  }
  bool moves(unsigned domain) const override {
    for (unsigned n = 0; n < s_.nodes.size(); ++n) {
      const sim::GroupWord word = group(domain, n);
      if (word == sim::GroupWord::starting || word == sim::GroupWord::stopping) return true;
    }
    return false;
  }
  sim::NoRecovery why_not_running(unsigned domain) const override {
    using enum sim::NoRecovery;
    if (find("resources", domain, "-rs").value("on_off", "") == "DISABLED") return disabled;
    if (find("groups", domain, "-rg").value("suspended", false)) return suspended;
    bool any = false;
    for (unsigned n = 0; n < s_.nodes.size(); ++n) {
      if (group(domain, n) == sim::GroupWord::stop_failed) return stop_failed;
      any = any || group(domain, n) != sim::GroupWord::offline;
    }
    return any ? none : kept_offline;
  }

  std::string line_for(const sim::Choice& c) const override {
    const std::string typed = words_for(c);
    return typed.empty() ? typed : environment() + typed;
  }

 private:
  std::string words_for(const sim::Choice& c) const {
    const std::string group = s_.domains[c.domain].name + "-rg";
    const std::string resource = s_.domains[c.domain].name + "-rs";
    const std::string node = c.node == NodeId::none ? "" : s_.nodes[index(c.node)];
    switch (static_cast<rgm::Verb>(c.detail)) {
      case rgm::Verb::switch_to: return fmt::format("clrg switch -n {} {}", node, group);
      case rgm::Verb::online: return "clrg online " + group;
      case rgm::Verb::offline: return "clrg offline " + group;
      case rgm::Verb::remaster: return "clrg remaster " + group;
      case rgm::Verb::evacuate: return "clnode evacuate " + node;
      case rgm::Verb::restart: return "clrg restart " + group;
      case rgm::Verb::quiesce: return "clrg quiesce " + group;
      case rgm::Verb::quiesce_kill: return "clrg quiesce -k " + group;
      case rgm::Verb::enable: return "clrs enable " + resource;
      case rgm::Verb::disable: return "clrs disable " + resource;
      case rgm::Verb::monitor: return "clrs monitor " + resource;
      case rgm::Verb::unmonitor: return "clrs unmonitor " + resource;
      case rgm::Verb::suspend: return "clrg suspend " + group;
      case rgm::Verb::resume: return "clrg resume " + group;
      case rgm::Verb::clear_stop_failed:
        return fmt::format("clrs clear -f STOP_FAILED -n {} {}", node, resource);
      case rgm::Verb::validate: return {};
    }
    return {};
  }

  std::string environment() const {
    return fmt::format(
        "export XVM_FAKE_CLUSTER={}/rgm XVM_FAKE_NODE={} XVM_FAKE_WAIT_S=300 "
        "PATH={}/fake-cluster-commands:$PATH; ",
        place_.cluster(), s_.nodes[0], place_.programs);
  }
  Ran type(const std::string& lines) const { return real_cluster::run(environment() + lines, 300); }
  static std::string complaint(const Ran& ran) { return ran.code == 0 ? "" : ran.out; }

  // The named ones first; only-on: these alone.
  std::string node_list(const sim::DomainLine& d) const {
    std::vector<std::string> names;
    bool alone = false;
    for (const sim::Option& o : d.options) {
      if (o.word != prefer && o.word != only_on) continue;
      alone = o.word == only_on;
      for (const NodeId n : o.nodes) names.push_back(s_.nodes[index(n)]);
    }
    for (const std::string& name : s_.nodes) {
      if (!alone && std::find(names.begin(), names.end(), name) == names.end()) {
        names.push_back(name);
      }
    }
    return fmt::format("{}", fmt::join(names, ","));
  }

  static std::string group_property(const sim::Option& o) {
    switch (o.word) {
      case failback: return o.number == 1 ? " -p Failback=TRUE" : "";
      case pingpong_interval: return fmt::format(" -p Pingpong_interval={}", o.number);
      default: return {};
    }
  }
  static std::string resource_property(const sim::Option& o) {
    switch (o.word) {
      case failover_mode:
        return fmt::format(" -p Failover_mode={}", to_text(sim::failover_modes[o.number]));
      case pre_evict: return fmt::format(" -p Pre_evict={}", o.number == 0 ? "TRUE" : "FALSE");
      case retry_count: return fmt::format(" -p Retry_count={}", o.number);
      case retry_interval: return fmt::format(" -p Retry_interval={}", o.number);
      case probe_interval: return fmt::format(" -p Thorough_probe_interval={}", o.number);
      case start_timeout: return fmt::format(" -p Start_timeout={}", o.number);
      case stop_timeout: return fmt::format(" -p Stop_timeout={}", o.number);
      default: return {};
    }
  }

  std::string agent_line(const std::string& domain, const std::string& method) const {
    return fmt::format(
        "{0}/../tests/control_xvm_staged {1}/stage {2} -R {2}-rs -G {2}-rg "
        "--config {1}/guests/{2}.config --etc {1}/etc --state-folder {4} "
        "--cluster-commands {0}/fake-cluster-commands {3} 2>>{1}/agent.log",
        place_.node_programs(), place_.cluster(), domain, method, place_.state());
  }

  std::string create(const sim::DomainLine& d) const {
    std::string of_group;
    std::string of_resource = fmt::format(" -p Stop_timeout={}", place_.is_xen() ? 200 : 60);
    for (const sim::Options* options : {&s_.group, &d.options}) {
      for (const sim::Option& o : *options) {
        of_group += group_property(o);
        of_resource += resource_property(o);
      }
    }
    for (const auto& [property, method] :
         {std::pair{"Start", "start"}, {"Stop", "stop"}, {"Probe", "probe"}, {"Boot", "boot"}}) {
      of_resource +=
          " -p " + quoted(fmt::format("{}_command={}", property, agent_line(d.name, method)));
    }
    return fmt::format(
        "clrg create -n {0}{1} {2}-rg; clrg manage {2}-rg; "
        "clrs create -d -t ORCL.gds -g {2}-rg{3} -p PMF_managed=FALSE {2}-rs; ",
        node_list(d), of_group, d.name, of_resource);
  }

  std::string affinities(const sim::DomainLine& d) const {
    std::vector<std::string> words;
    for (const sim::Option& o : d.options) {
      for (const sim::AffinityOption& a : o.affinities) {
        words.push_back(std::string(to_text(a.kind)) + s_.domains[a.to].name + "-rg");
      }
    }
    if (words.empty()) return {};
    return fmt::format("clrg set -p RG_affinities={} {}-rg; ", fmt::join(words, ","), d.name);
  }

  Json find(const char* list, unsigned domain, const char* ending) const {
    for (const Json& item : cluster_.value(list, Json::array())) {
      if (item["name"] == s_.domains[domain].name + ending) return item;
    }
    return Json::object();
  }

  LabPlace place_;
  const sim::Scenario& s_;
  Json cluster_ = Json::object();
  std::uint64_t looks_ = 0;
};

}  // namespace

std::unique_ptr<ClusterEngine> resource_group_manager(const LabPlace& place,
                                                      const sim::Scenario& s) {
  return std::make_unique<Rgm>(place, s);
}

// --- configuration -------------------------------------------------------------------------------

// A domain's line in the scenario as its configuration file on the real cluster.

namespace {

std::string line_for(const sim::Option& o) {
  using enum sim::OptionWord;
  switch (o.word) {
    case failover: return fmt::format("FAILOVER=\"{}\"\n", to_text(sim::failover_types[o.number]));
    case on_migrate_fail:
      return fmt::format("ON_MIGRATE_FAIL={}\n", to_text(static_cast<OnMigrateFail>(o.number)));
    case on_poweroff:
      return fmt::format("ON_POWEROFF={}\n", to_text(static_cast<OnPoweroff>(o.number)));
    case strict_peers: return o.number == 1 ? "STRICT_PEERS=yes\n" : "";
    default: return {};
  }
}

}  // namespace

bool resumes_first(const sim::DomainLine& d) {
  return std::any_of(d.options.begin(), d.options.end(), [](const sim::Option& o) {
    return o.word == sim::OptionWord::resume_first && o.number == 1;
  });
}

std::string configuration_of(const LabPlace& place, const sim::Scenario& s, unsigned domain) {
  const sim::DomainLine& d = s.domains[domain];
  std::string text = fmt::format(
      "DOMAIN={}/guests/{}.xml\nADMIN={}\nURI={}\nPEER_URI={}\nNODELIST={}\n", place.cluster(),
      d.name, place.admin(), place.uri(), place.peer_uri("%n"), fmt::join(s.nodes, ","));
  std::string failover_line = "FAILOVER=\"migrate -live\"\n";
  for (const sim::Option& o : d.options) {
    if (o.word == sim::OptionWord::failover) {
      failover_line = line_for(o);
    } else {
      text += line_for(o);
    }
  }
  text += fmt::format("MIGRATE_RESUME_FIRST={}\n", resumes_first(d) ? "yes" : "no");
  // Under Xen a copy is slow by itself, and cannot be limited.
  if (const unsigned mib_s = copy_mib_s(s); mib_s != 0 && !place.is_xen()) {
    text += fmt::format("MIGRATE_BANDWIDTH={}\n", mib_s);
  }
  return text + failover_line;
}

}  // namespace xvm::lab
