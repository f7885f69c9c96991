// Random chains of rules on Pacemaker's own scheduler. --gtest_repeat goes on to further seeds.
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/pacemaker/placement_edits.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace xvm::agent::pacemaker {
namespace {

// Five guests with addresses on three nodes. Their mandatory rules are met, and one guest is off.
class ChainedGuests {
 public:
  explicit ChainedGuests(unsigned seed) : random_(seed) {
    for (char name = 'a'; name <= 'e'; ++name) nodes_[{name}] = random_() % 3;
    for (auto one = nodes_.begin(); one != nodes_.end(); ++one) {
      for (auto other = std::next(one); other != nodes_.end(); ++other) {
        if (random_() % 2 == 0) add_rule(one->first, other->first, one->second == other->second);
      }
    }
    off_ = {std::string(1, static_cast<char>('b' + random_() % 3))};
    for (std::size_t round = 0; round < nodes_.size(); ++round) {
      for (const auto& [guest, needed] : needs_) {
        if (off_.contains(needed)) off_.insert(guest);
      }
    }
  }

  std::vector<std::string> disturbed_guests() {
    pugi::xml_document cib;
    EXPECT_TRUE(load_cib(cib, without_rules()));
    write_edits(configuration_of(cib), edits_);
    Schedule plan = CrmClient{}.schedule(to_raw_xml(cib));
    EXPECT_EQ(plan.trouble, "");
    std::vector<std::string> guests;
    for (const auto& [guest, node] : nodes_) {
      EXPECT_EQ(plan.status.active_on(guest).empty(), off_.contains(guest));
      if (!off_.contains(guest) && plan.action_on(guest) != nullptr) guests.push_back(guest);
    }
    return guests;
  }

 private:
  // A guest that must run with two others may need one of them to move.
  void add_rule(const std::string& guest, const std::string& partner, bool share_node) {
    const bool is_mandatory = random_() % 2 == 0;
    const bool is_together = is_mandatory ? share_node : random_() % 2 == 0;
    if (is_mandatory && is_together && !needs_.try_emplace(guest, partner).second) return;
    edits_.added_rules.push_back(
        {placement::own_rule_prefix + guest + partner,
         is_together ? placement::RuleKind::together : placement::RuleKind::apart, is_mandatory,
         guest, partner});
  }

  std::string without_rules() {
    std::string resources;
    std::string constraints;
    std::map<std::size_t, std::string> histories;
    const char* const role = random_() % 2 == 0 ? "Stopped" : "Started";
    for (const auto& [guest, node] : nodes_) {
      resources += fmt::format(
          R"(<primitive id="{0}" class="ocf" provider="ha-xvm" type="guest">
          <meta_attributes id="{0}-m"><nvpair id="{0}-r" name="target-role" value="{1}"/>
          </meta_attributes></primitive>
          <primitive id="{0}-ip" class="ocf" provider="pacemaker" type="Dummy"/>)",
          guest, off_.contains(guest) ? role : "Started");
      constraints += fmt::format(
          R"(<rsc_colocation id="{0}-c" rsc="{0}-ip" with-rsc="{0}" score="INFINITY"/>)", guest);
      if (off_.contains(guest)) continue;
      histories[node] +=
          running(guest, "ha-xvm", "guest") + running(guest + "-ip", "pacemaker", "Dummy");
    }
    std::string nodes;
    std::string states;
    for (std::size_t n = 0; n < 3; ++n) {
      nodes += fmt::format(R"(<node id="n{0}" uname="n{0}"/>)", n);
      states += fmt::format(
          R"(<node_state id="n{0}" uname="n{0}" in_ccm="true" crmd="online" join="member"
          expected="member"><lrm id="n{0}"><lrm_resources>{1}</lrm_resources></lrm></node_state>)",
          n, histories[n]);
    }
    return fmt::format(
        R"(<cib validate-with="none" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
        <configuration><crm_config><cluster_property_set id="o">
        <nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
        <nodes>{}</nodes><resources>{}</resources><constraints>{}</constraints>
        <rsc_defaults><meta_attributes id="m"><nvpair id="s" name="resource-stickiness" value="100"/>
        </meta_attributes></rsc_defaults></configuration><status>{}</status></cib>)",
        nodes, resources, constraints, states);
  }

  static std::string running(const std::string& id, const char* provider, const char* type) {
    return fmt::format(
        R"(<lrm_resource id="{0}" class="ocf" provider="{1}" type="{2}"><lrm_rsc_op id="{0}_last_0"
        operation="monitor" call-id="1" rc-code="0" op-status="0" interval="1000"
        transition-key="1:1:0:00000000-0000-0000-0000-000000000000"/></lrm_resource>)",
        id, provider, type);
  }

  std::mt19937 random_;
  std::map<std::string, std::size_t> nodes_;
  std::map<std::string, std::string> needs_;
  std::set<std::string> off_;
  placement::Edits edits_;
};

// Of the first 1,200 seeds, these fail: 181, 281, 333, 343, 586, 700, 744, 839, 954 and 1002. See
// docs/developers/limits.md.
TEST(ChainsOfRules, OutweighNoGuestsStickiness) {
  static unsigned seed = 0;
  for (const unsigned last = seed + 60; seed < last; ++seed)
    EXPECT_EQ(ChainedGuests(seed).disturbed_guests(), std::vector<std::string>())
        << "seed " << seed;
}

}  // namespace
}  // namespace xvm::agent::pacemaker
