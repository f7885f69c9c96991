// The whole way of a take-over on a cluster in memory, which fails or dies at each of its calls.

#include "agent/command/lifecycle/take_over.hpp"
#include "model/machine/runner.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <pugixml.hpp>

#include <optional>
#include <sstream>

namespace xvm::agent {
namespace {

using testing::HasSubstr;
using testing::Not;

struct Killed {};

constexpr const char* their_agent = "heartbeat:VirtualDomain";
constexpr const char* our_agent = "ha-xvm:guest";

std::string guest_of_virtual_domain(const std::string& name) {
  return fmt::format(
      "<primitive id='{0}' class='ocf' provider='heartbeat' type='VirtualDomain'>"
      "<instance_attributes id='{0}-i'><nvpair id='{0}-c' name='config' value='/etc/{0}.xml'/>"
      "</instance_attributes></primitive>",
      name);
}

// Pacemaker with two guests. Outside of maintenance mode it restarts whose agent is another than
// the one that it knows of, and starts whom it does not know: that is what must never happen.
class ClusterInMemory final : public TakeOverCluster {
 public:
  ClusterInMemory() {
    const std::string text =
        "<cib epoch='5' num_updates='0'><configuration><crm_config/><nodes/><resources><group "
        "id='g'>" +
        guest_of_virtual_domain("web") + "</group>" + guest_of_virtual_domain("db") +
        "</resources></configuration></cib>";
    (void)cib_.load_string(text.c_str());
    for (const char* name : {"web", "db"}) {
      for (const char* node : {"n1", "n2"}) known_[name][node] = their_agent;
    }
  }

  std::string configuration() override {
    if (fails()) return {};
    pugi::xml_document all;
    all.append_copy(cib_.child("cib"));
    pugi::xml_node status = all.child("cib").append_child("status");
    for (const char* node : {"n1", "n2"}) {
      pugi::xml_node state = status.append_child("node_state");
      state.append_attribute("uname") = node;
      pugi::xml_node list = state.append_child("lrm").append_child("lrm_resources");
      for (const auto& [name, agents] : known_) {
        if (const auto agent = agents.find(node); agent != agents.end()) {
          add_history(list, name, node, agent->second);
        }
      }
    }
    std::ostringstream out;
    all.save(out);
    return out.str();
  }

  Schedule forecast(const std::string& configuration) override {
    if (fails()) return {.trouble = "crm_simulate hangs"};
    pugi::xml_document document;
    (void)document.load_string(configuration.c_str());
    Schedule seen;
    for (const std::string& node : online)
      seen.status.nodes.push_back({.name = node, .online = true});
    for (const auto& [name, action] : deeds_of(document)) seen.actions.push_back({name, action});
    for (const auto& [name, node] : runs_on) {
      if (known_[name].contains(node))
        seen.status.resources.push_back({.id = name, .nodes = {node}});
    }
    return seen;
  }

  std::string change(const CibPlanner& plan, const Retry& retry) override {
    return change_cib(*this, plan, retry);
  }
  std::string commit(const std::string& present, const std::string& next) {
    pugi::xml_document before;
    pugi::xml_document after;
    EXPECT_TRUE(before.load_string(present.c_str()) && after.load_string(next.c_str()));
    if (fails()) return "cibadmin: no answer";
    const auto epoch = [](const pugi::xml_document& d) {
      return d.child("cib").attribute("epoch").as_int();
    };
    if (epoch(before) != epoch(cib_)) return "somebody else was faster";
    const bool ends = is_in_maintenance(cib_) && !is_in_maintenance(after);
    if (ends && refuses_end && agent_of(after, "web") == our_agent) return "no space left";
    EXPECT_GT(epoch(after), epoch(cib_));
    after.child("cib").remove_child("status");
    cib_.reset(after);
    act();
    return loses_answer ? "no answer" : "";
  }

  std::string look_again(const std::vector<std::string>& resources) override {
    if (fails()) return "crm_resource fails";
    was_asked_ = true;
    for (const std::string& name : resources) known_[name].clear();
    act();
    return {};
  }

  bool rest() override {
    if (fails()) return false;
    for (auto& [name, agents] : known_) {
      for (const std::string& node : online) agents.emplace(node, agent_of(cib_, name));
    }
    act();
    return true;
  }

  std::string fault_of_this_node(const std::string&) override { return fault_here; }
  GuestFindings look_for(const pacemaker::PlannedGuest& guest,
                         const std::set<std::string>& nodes) override {
    GuestFindings found{.self = "n1", .name = guest.resource};
    for (const std::string& node : nodes) found.nodes[node] = findings[node];
    return found;
  }
  std::string prepare(const pacemaker::PlannedGuest&) override {
    return fails() ? "ADMIN does not answer" : "";
  }
  pacemaker::Places await_claims(const pacemaker::Places&) override { return unclaimed; }
  std::string save(const std::string&) override { return fails() ? "" : "/saved"; }

  bool is_in_maintenance() const { return is_in_maintenance(cib_); }
  std::string agent(const std::string& name) const { return agent_of(cib_, name); }
  void edit(const std::function<void(pugi::xml_node cib)>& change) {
    pugi::xml_node root = cib_.child("cib");
    change(root);
    root.attribute("epoch") = root.attribute("epoch").as_int() + 1;
  }

  std::string fault_here{};
  std::map<std::string, NodeFindings> findings{};
  pacemaker::Places unclaimed{};
  std::map<std::string, std::string> busy_with{};  // deeds
  int calls = 0;
  int killed_at = 0;  // the number of a call; 0: never
  int failing_from = 0;
  int failing_for = 0;        // so many calls
  std::string blind_agent{};  // does not find the guests
  bool refuses_end = false;   // of the maintenance, under our agent
  bool loses_answer = false;
  std::map<std::string, std::string> forgiven{};  // deeds, once failures are forgotten
  std::set<std::string> online{"n1", "n2"};
  std::map<std::string, std::string> runs_on{{"web", "n1"}, {"db", "n2"}};
  std::vector<std::string> touched{};  // guests that Pacemaker would have restarted

 private:
  bool fails() {
    ++calls;
    if (calls == killed_at) throw Killed{};
    return failing_from != 0 && calls >= failing_from && calls < failing_from + failing_for;
  }

  static pugi::xml_node resource(const pugi::xml_document& cib, const std::string& name) {
    return cib.find_node([&](pugi::xml_node n) { return n.attribute("id").value() == name; });
  }
  static std::string agent_of(const pugi::xml_document& cib, const std::string& name) {
    const pugi::xml_node found = resource(cib, name);
    return fmt::format("{}:{}", found.attribute("provider").value(),
                       found.attribute("type").value());
  }
  static bool is_in_maintenance(const pugi::xml_document& cib) {
    const pugi::xml_node mode = cib.find_node([](pugi::xml_node n) {
      return std::string_view(n.attribute("name").value()) == "maintenance-mode";
    });
    return mode.attribute("value").as_bool();
  }

  void add_history(pugi::xml_node list, const std::string& name, const std::string& node,
                   const std::string& agent) {
    pugi::xml_node history = list.append_child("lrm_resource");
    history.append_attribute("id") = name.c_str();
    history.append_attribute("class") = "ocf";
    history.append_attribute("provider") = agent.substr(0, agent.find(':')).c_str();
    history.append_attribute("type") = agent.substr(agent.find(':') + 1).c_str();
    pugi::xml_node look = history.append_child("lrm_rsc_op");
    look.append_attribute("operation") = "monitor";
    look.append_attribute("interval") = "0";
    look.append_attribute("op-status") = "0";
    const bool runs = runs_on[name] == node && agent != blind_agent;
    look.append_attribute("rc-code") = runs ? 0 : 7;
  }

  std::map<std::string, std::string> deeds_of(const pugi::xml_document& cib) {
    std::map<std::string, std::string> deeds;
    if (is_in_maintenance(cib)) return deeds;
    deeds = was_asked_ ? forgiven : busy_with;
    for (const auto& [name, node] : runs_on) {
      const auto known = known_[name].find(node);
      if (!online.contains(node)) {
        deeds[name] = "recover";
      } else if (known == known_[name].end() || known->second == blind_agent) {
        deeds[name] = "start";
      } else if (known->second != agent_of(cib, name)) {
        deeds[name] = "restart";
      }
    }
    return deeds;
  }
  // Pacemaker does at once what it would do.
  void act() {
    for (const auto& [name, deed] : deeds_of(cib_)) {
      if (runs_on.contains(name) && online.contains(runs_on[name]))
        touched.push_back(deed + " " + name);
    }
  }

  pugi::xml_document cib_;
  bool was_asked_ = false;
  std::map<std::string, std::map<std::string, std::string>> known_;  // agent by guest and node
};

class TakeOverTest : public testing::Test {
 protected:
  int run() {
    said.clear();
    return take_over(order, cluster, [this](const std::string& text) { said += text; });
  }
  void expect_all(const std::string& agent) const {
    EXPECT_EQ(cluster.agent("web"), agent);
    EXPECT_EQ(cluster.agent("db"), agent);
    EXPECT_FALSE(cluster.is_in_maintenance());
    EXPECT_THAT(cluster.touched, testing::IsEmpty());
  }

  ClusterInMemory cluster;
  TakeOverOrder order{.wishes = {.admin = "/global/xvm"}};
  std::string said;
};

TEST_F(TakeOverTest, ChangesTheAgentOfGuestsThatRun) {
  EXPECT_EQ(run(), 0) << said;
  expect_all(our_agent);
  EXPECT_THAT(said, HasSubstr("Backup of the resources: /saved"));
  EXPECT_THAT(said, HasSubstr("Done: db, web"));
}

TEST_F(TakeOverTest, BeginsNoneWhenItIsToResume) {
  order.only_resumes = true;
  EXPECT_EQ(run(), 0);
  expect_all(their_agent);
}

TEST_F(TakeOverTest, OnlyTellsWhereThatIsWanted) {
  order.only_tells = true;
  EXPECT_EQ(run(), 0);
  expect_all(their_agent);
  EXPECT_THAT(said, HasSubstr("+ domain=/etc/web.xml"));
}

TEST_F(TakeOverTest, RefusesInADryRunWhatItRefusesOtherwise) {
  const auto refuses_alike = [this](const std::string& why) {
    for (const bool is_dry : {true, false}) {
      order.only_tells = is_dry;
      EXPECT_EQ(run(), 1);
      EXPECT_THAT(said, HasSubstr(why));
      expect_all(their_agent);
    }
  };
  cluster.busy_with = {{"reports", "start"}};
  refuses_alike("Pacemaker is about to start reports");
  cluster.findings["n2"].lacks_agent = true;
  refuses_alike("n2 may run it and has no /usr/lib/ocf");
  cluster.fault_here = "/global/xvm is not mounted";
  refuses_alike("/global/xvm is not mounted");
}

TEST_F(TakeOverTest, AsksNobodyWhereTheNodesDoNotReachEachOther) {
  cluster.findings["n2"].silence = "Cannot read CA certificate";
  EXPECT_EQ(run(), 0) << said;
  expect_all(our_agent);
  EXPECT_THAT(cluster.configuration(), HasSubstr(R"(name="peer_uri" value="none")"));
}

TEST_F(TakeOverTest, IsNotDoneBeforeTheGuestsAreClaimed) {
  cluster.unclaimed = {{"db", {"n2"}}};
  EXPECT_EQ(run(), 3);
  EXPECT_THAT(said, HasSubstr("n2 has not claimed it"));
  EXPECT_THAT(said, Not(HasSubstr("Done")));
}

TEST_F(TakeOverTest, IsNotDoneWhenAnotherCallHasGivenBack) {
  order.is_interrupted = [this] {
    if (cluster.agent("web") != our_agent) return false;
    TakeOverOrder other{.is_interrupted = [] { return true; }};
    EXPECT_EQ(take_over(other, cluster, [](const std::string&) {}), 1);
    return false;
  };
  EXPECT_EQ(run(), 1);
  expect_all(their_agent);
  EXPECT_THAT(said, Not(HasSubstr("Done")));
}

TEST_F(TakeOverTest, GivesBackWhatOurAgentDoesNotFind) {
  cluster.blind_agent = our_agent;
  EXPECT_EQ(run(), 1);
  expect_all(their_agent);
  EXPECT_THAT(said, HasSubstr("db: was not found on n2: VirtualDomain gets its guests back"));
  EXPECT_THAT(said, HasSubstr("The previous configuration is restored"));
}

TEST_F(TakeOverTest, GivesBackWhenSomebodyInterruptsIt) {
  order.is_interrupted = [this] { return cluster.agent("web") == our_agent; };
  EXPECT_EQ(run(), 1);
  expect_all(their_agent);
  EXPECT_THAT(said, HasSubstr("Interrupted: VirtualDomain gets its guests back"));
}

TEST_F(TakeOverTest, ChangesNothingWhenInterruptedBefore) {
  order.is_interrupted = [] { return true; };
  EXPECT_EQ(run(), 1);
  expect_all(their_agent);
  EXPECT_THAT(said, HasSubstr("Nothing was changed: interrupted"));
}

TEST_F(TakeOverTest, GivesBackWhenANodeDies) {
  order.is_interrupted = [this] {
    if (cluster.agent("web") == our_agent) cluster.online = {"n1"};
    return false;
  };
  EXPECT_EQ(run(), 1);
  expect_all(their_agent);
  EXPECT_THAT(said, HasSubstr("db: n2 is no longer online"));
}

// Ours has found them before, so they run: ending the maintenance would start them twice.
TEST_F(TakeOverTest, KeepsMaintenanceWhereVirtualDomainDoesNotSeeAGuestThatRuns) {
  order.is_interrupted = [this] {
    if (cluster.agent("web") == our_agent) cluster.blind_agent = their_agent;
    return false;
  };
  cluster.refuses_end = true;
  EXPECT_EQ(run(), 1);
  EXPECT_TRUE(cluster.is_in_maintenance());
  EXPECT_THAT(cluster.touched, testing::IsEmpty());
  EXPECT_THAT(said, HasSubstr("THE CLUSTER IS IN MAINTENANCE MODE: db: was not found on n2"));
  cluster.blind_agent = "";
  EXPECT_EQ(run(), 1);
  expect_all(their_agent);
  EXPECT_THAT(said, HasSubstr("The previous configuration is restored"));
}

TEST_F(TakeOverTest, KeepsWhatOthersWriteMeanwhile) {
  bool has_written = false;
  order.is_interrupted = [&] {
    if (has_written || cluster.agent("web") != their_agent) return false;
    has_written = true;
    cluster.edit([](pugi::xml_node cib) {
      cib.child("configuration").append_child("constraints").append_attribute("mark") = "x";
    });
    return false;
  };
  EXPECT_EQ(run(), 0) << said;
  EXPECT_THAT(cluster.configuration(), HasSubstr("<constraints mark=\"x\""));
}

TEST_F(TakeOverTest, BelievesTheConfigurationWhenAnAnswerIsLost) {
  cluster.loses_answer = true;
  EXPECT_EQ(run(), 0) << said;
  expect_all(our_agent);
}

// Killed at each of its calls, it is begun again, and again until it is not killed any more.
TEST_F(TakeOverTest, IsKilledAtEachMomentAndGoesOn) {
  int moments = 0;
  for (int at = 1;; ++at) {
    ClusterInMemory one;
    one.killed_at = at;
    const auto call = [&] { return take_over(order, one, [](const std::string&) {}); };
    bool was_killed = false;
    try {
      EXPECT_EQ(call(), 0);
    } catch (const Killed&) {
      was_killed = true;
    }
    if (!was_killed) break;
    ++moments;
    EXPECT_EQ(one.agent("web"), one.agent("db"));
    EXPECT_EQ(call(), 0) << "killed at call " << at;
    EXPECT_EQ(one.agent("web"), our_agent);
    EXPECT_FALSE(one.is_in_maintenance());
    EXPECT_THAT(one.touched, testing::IsEmpty()) << "killed at call " << at;
  }
  EXPECT_GT(moments, 10);
}

// A command that fails once, or for a long time: at the end all is done, all is given back, or the
// cluster waits in maintenance mode and the next call ends that.
TEST_F(TakeOverTest, HarmsNoGuestWhicheverCommandFails) {
  for (const int length : {1, 3, 1'000}) {
    for (int from = 1; from < 40; ++from) {
      ClusterInMemory one;
      one.failing_from = from;
      one.failing_for = length;
      std::string told;
      const int code = take_over(order, one, [&](const std::string& text) { told += text; });
      EXPECT_THAT(one.touched, testing::IsEmpty()) << from << "\n" << told;
      EXPECT_EQ(one.agent("web"), one.agent("db"));
      EXPECT_EQ(code == 0, one.agent("web") == our_agent && !one.is_in_maintenance()) << told;
      const auto says = [&](const char* words) { return told.find(words) != std::string::npos; };
      const bool is_surely = says("THE CLUSTER IS IN MAINTENANCE MODE");
      const bool is_perhaps = is_surely || says("THE CLUSTER MAY BE IN MAINTENANCE MODE");
      EXPECT_TRUE(one.is_in_maintenance() ? is_perhaps : !is_surely) << from << "\n" << told;
      one.failing_from = 0;
      if (!one.is_in_maintenance()) continue;
      (void)take_over(order, one, [&](const std::string& text) { told += text; });
      EXPECT_FALSE(one.is_in_maintenance()) << from << " " << length << "\n" << told;
      EXPECT_THAT(one.touched, testing::IsEmpty()) << from << "\n" << told;
    }
  }
}

// Pacemaker had given it up, and forgets that when it looks again.
TEST_F(TakeOverTest, LetsAServiceStartThatWasOff) {
  cluster.forgiven = {{"reports", "start"}};
  EXPECT_EQ(run(), 0) << said;
  expect_all(our_agent);
}

TEST_F(TakeOverTest, GivesBackWhereTheEndWouldTouchAnotherService) {
  cluster.forgiven = {{"reports", "stop"}};
  EXPECT_EQ(run(), 1);
  expect_all(their_agent);
  EXPECT_THAT(said, HasSubstr("without maintenance mode Pacemaker would stop reports"));
}

TEST_F(TakeOverTest, TakesOnlyThoseThatAreNamed) {
  order.wishes.resources = {"db"};
  EXPECT_EQ(run(), 0) << said;
  EXPECT_EQ(cluster.agent("db"), our_agent);
  EXPECT_EQ(cluster.agent("web"), their_agent);
  order.wishes.resources = {"wbe"};
  EXPECT_EQ(run(), 1);
  EXPECT_THAT(said, HasSubstr("Nothing was changed: the cluster has no resource wbe"));
}

}  // namespace
}  // namespace xvm::agent
