#include "ci/tests/replay/performance.hpp"

#include "ci/tests/real_cluster/histories.hpp"
#include "ci/tests/replay/lab_cluster.hpp"
#include "sim/replay/player.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <regex>
#include <set>

namespace xvm::lab {

// --- order ---------------------------------------------------------------------------------------

namespace {

std::string text_of(const std::vector<EndedMethod>& steps) {
  std::string all;
  for (const EndedMethod& s : steps) {
    all += fmt::format("{}{} {}", all.empty() ? "" : ", ", s.method,
                       s.outcome.empty() ? "(goes on)" : s.outcome);
  }
  return all.empty() ? "nothing" : all;
}

bool agree(const EndedMethod& a, const EndedMethod& b) {
  return a.method == b.method && (a.outcome.empty() || b.outcome.empty() || a.outcome == b.outcome);
}

bool begins_with(const std::vector<EndedMethod>& all, const std::vector<EndedMethod>& first) {
  return first.size() <= all.size() && std::equal(first.begin(), first.end(), all.begin(), agree);
}

const std::vector<EndedMethod>& at(const Order& order, const std::string& place) {
  static const std::vector<EndedMethod> none;
  const auto found = order.find(place);
  return found == order.end() ? none : found->second;
}

void end_step(std::vector<EndedMethod>& steps, const std::string& method,
              const std::string& outcome) {
  const auto open = std::find_if(steps.rbegin(), steps.rend(), [&method](const EndedMethod& s) {
    return s.method == method && s.outcome.empty();
  });
  if (open != steps.rend()) open->outcome = outcome;
}

}  // namespace

Order order_of(const std::vector<std::string>& timeline) {
  // "n1  stop of web begins", "n1  stop of web ended success migrated-away"
  static const std::regex line(R"((\S+) +(\S+) of (\S+) (begins|ended (.+)))");
  Order order;
  for (const std::string& text : timeline) {
    std::smatch m;
    if (!std::regex_match(text, m, line) || m[2] == "probe" || m[2] == "monitor") continue;
    std::vector<EndedMethod>& steps = order[m[1].str() + " " + m[3].str()];
    if (m[4] == "begins") {
      steps.push_back({m[2], ""});
    } else {
      end_step(steps, m[2], m[5]);
    }
  }
  return order;
}

Told told(const std::vector<std::string>& timeline, const std::vector<std::string>& aftermath) {
  std::vector<std::string> all = timeline;
  all.insert(all.end(), aftermath.begin(), aftermath.end());
  return {order_of(timeline), order_of(all)};
}

std::vector<std::string> differences(const Told& lab, const Told& simulated) {
  std::set<std::string> places;
  for (const Order* order : {&lab.at_rest, &simulated.at_rest}) {
    for (const auto& [place, ignored] : *order) places.insert(place);
  }
  std::vector<std::string> found;
  for (const std::string& place : places) {
    const std::vector<EndedMethod>& here = at(lab.at_rest, place);
    const std::vector<EndedMethod>& there = at(simulated.at_rest, place);
    if (begins_with(here, at(simulated.by_the_end, place)) &&
        begins_with(there, at(lab.by_the_end, place))) {
      continue;
    }
    found.push_back(
        fmt::format("{}: lab: {}; simulator: {}", place, text_of(here), text_of(there)));
  }
  return found;
}

// --- standing cluster ----------------------------------------------------------------------------

std::string StandingCluster::make(const std::string& engine,
                                  const std::vector<std::string>& nodes) {
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (nodes[i] != fmt::format("n{}", i + 1)) return "the lab names its nodes n1, n2 and so on";
  }
  const std::string wanted =
      fmt::format("--engine {} --nodes {} --guests ''", engine, nodes.size());
  if (stands_ == wanted && place_.lab("clear").code == 0) return {};
  if (!stands_.empty()) place_.lab("down");
  stands_.clear();
  const Ran up = place_.lab("up " + wanted);
  if (up.code != 0) return up.out;
  stands_ = wanted;
  return {};
}

void StandingCluster::end() {
  if (stands_.empty() || std::getenv("XVM_LAB_KEEP") != nullptr) return;
  place_.lab("down");
  stands_.clear();
}

// --- performance ---------------------------------------------------------------------------------

namespace {

std::string guest_words(const sim::DomainLine& d) {
  constexpr std::array modes{"normal", "slow:5", "ignore"};
  for (const sim::Option& o : d.options) {
    if (o.word == sim::OptionWord::guest) return fmt::format("--mode {}", modes[o.number]);
  }
  return "";
}

// Guests, their configurations and folders, as an administrator makes them once.
std::string lay_out(const LabPlace& place, const sim::Scenario& s, const ClusterEngine& manager) {
  std::filesystem::create_directories(place.stage());
  for (unsigned d = 0; d < s.domains.size(); ++d) {
    const std::string& name = s.domains[d].name;
    const std::string file = place.cluster() + "/guests/" + name;
    const Ran made = place.node(
        fmt::format("domain {} --tick 100 {} >{}.xml", name, guest_words(s.domains[d]), file));
    if (made.code != 0) return made.out;
    std::ofstream(file + ".config") << configuration_of(place, s, d);
    ::mkdir((place.admin() + "/" + manager.resource(name)).c_str(), 0700);
  }
  return {};
}

real_cluster::Histories::Consoles consoles_of(const LabPlace& place, const sim::Scenario& s,
                                              const std::string& domain) {
  real_cluster::Histories::Consoles consoles;
  for (const std::string& node : s.nodes) {
    consoles[node] = lab_node(place, node)->console(domain);
  }
  return consoles;
}

// Two boots side by side are then what the file is about; one memory in two places never is.
bool starts_by_hand(const sim::Scenario& s) {
  using enum sim::DeedWord;
  return std::any_of(s.statements.begin(), s.statements.end(), [](const sim::Statement& line) {
    const auto* deed = std::get_if<sim::Deed>(&line.what);
    return deed != nullptr && (deed->word == virsh_start || deed->word == virsh_create);
  });
}

}  // namespace

Outcome play(const LabPlace& place, const sim::Scenario& s, sim::EngineWord engine,
             const sim::Diary::Tell& tell) {
  const auto manager =
      engine == sim::EngineWord::pacemaker ? pacemaker(place, s) : resource_group_manager(place, s);
  std::string wrong = lay_out(place, s, *manager);
  if (wrong.empty()) wrong = manager->form();
  if (!wrong.empty()) return {sim::Problem{0, "the lab cannot form the cluster: " + wrong}};
  std::vector<real_cluster::Histories> histories(s.domains.size());
  for (std::size_t d = 0; d < s.domains.size(); ++d) {
    histories[d].watch(consoles_of(place, s, s.domains[d].name));
  }
  LabCluster cluster(place, s, *manager);
  sim::Diary diary(s, cluster, tell);
  cluster.enable();
  Outcome outcome;
  const sim::Ending ending = sim::Player(s, cluster, diary).play();
  outcome.problem = ending.problem;
  outcome.passed_over = ending.passed_over;
  outcome.timeline = diary.timeline();
  outcome.aftermath = diary.aftermath();
  for (std::size_t d = 0; d < s.domains.size(); ++d) {
    const std::string twice =
        starts_by_hand(s) ? histories[d].complaint_of_memory() : histories[d].complaint();
    if (twice.empty()) continue;
    const std::string also = outcome.problem ? "; also: " + outcome.problem->what : "";
    outcome.problem = sim::Problem{0, s.domains[d].name + ": " + twice + also};
  }
  if (!outcome.problem && !cluster.trouble().empty()) {
    outcome.problem = sim::Problem{0, "a deed failed: " + cluster.trouble()};
  }
  return outcome;
}

}  // namespace xvm::lab
