#include "agent/command/lifecycle/protect_plan.hpp"

#include "agent/cluster/ocf/cleanup_order.hpp"
#include "agent/command/lifecycle/testing/sample_cib.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::HasSubstr;

class Protection : public testing::Test {
 protected:
  Protection() {
    for (const char* node : {"n1", "n2", "n3"}) {
      facts.now.status.nodes.push_back({.name = node, .online = true});
      facts.inventory[node];
    }
  }
  ListedGuest& define(const std::string& node, const std::string& name,
                      Activity activity = Activity::running) {
    return facts.inventory[node].guests.emplace_back(
        ListedGuest{.key = {"uuid-of-" + name, name},
                    .seen = {.activity = activity, .defined = true},
                    .definition = "<domain/>"});
  }
  const GuestToProtect& first() {
    if (facts.cib.empty()) facts.cib = cluster.xml();
    plan = plan_protection(wishes, facts);
    static const GuestToProtect none;
    return plan.guests.empty() ? none : plan.guests.front();
  }
  NextCib next() {
    first();
    return with_protection(facts.cib, facts.now, wishes, plan, run_scheduler);
  }

  SampleCib cluster;
  ProtectWishes wishes;
  ProtectFacts facts;
  ProtectPlan plan;
};

TEST_F(Protection, AddsARunningGuestAndKeepsAnotherOneOff) {
  define("n2", "web").autostarts = true;
  define("n3", "web", Activity::inactive).autostarts = true;
  define("n1", "old", Activity::inactive);
  const std::string cib = next().configuration;
  EXPECT_EQ(count_in_cib(cib, "//primitive[@provider='ha-xvm']"), 2);
  EXPECT_EQ(count_in_cib(cib, "//primitive[@id='old']//nvpair[@value='Stopped']"), 1);
  EXPECT_EQ(count_in_cib(cib, "//primitive[@id='web']//nvpair[@value='Stopped']"), 0);
  EXPECT_THAT(plan.guests.back().autostarts_on, testing::ElementsAre("n2", "n3"));
  EXPECT_EQ(with_protection(cib, facts.now, wishes, plan, run_scheduler).configuration, "");
}

TEST_F(Protection, RaisesTheStickinessAboveAPreferenceEvenInMaintenanceMode) {
  cluster.options = "<nvpair id='pause' name='maintenance-mode' value='true'/>";
  cluster.constraints = "<rsc_location id='lure' rsc-pattern='web' node='n1' score='5000'/>";
  define("n2", "web");
  EXPECT_EQ(count_in_cib(next().configuration, "//nvpair[@value='10000']"), 1);
}

TEST_F(Protection, LeavesOutAGuestThatPacemakerWouldMove) {
  cluster.constraints = "<rsc_location id='ban' rsc-pattern='web' node='n2' score='-INFINITY'/>";
  define("n2", "web");
  define("n2", "zoo");
  const std::string cib = next().configuration;
  EXPECT_THAT(plan.guests.front().obstacle, HasSubstr("n2 is not allowed to run it"));
  EXPECT_EQ(count_in_cib(cib, "//primitive[@id='web']"), 0);
  EXPECT_EQ(count_in_cib(cib, "//primitive[@id='zoo']"), 1);
}

TEST_F(Protection, OptsInWhereTheClusterIsAsymmetric) {
  cluster.options = "<nvpair id='opt-in' name='symmetric-cluster' value='false'/>";
  define("n2", "web");
  EXPECT_EQ(count_in_cib(next().configuration, "//rsc_location[@rsc='web']"), 1);
}

TEST_F(Protection, OrdersOptionallyAndNeverInACircle) {
  define("n1", "db");
  define("n2", "web");
  wishes.after = {"db"};
  facts.cib = next().configuration;
  EXPECT_EQ(count_in_cib(facts.cib, "//rsc_order[@first='db'][@then='web'][@kind='Optional']"), 1);
  facts.managed = guests_in_cib(facts.cib);
  wishes = {.guests = {"db"}, .after = {"web"}};
  EXPECT_THAT(next().refusal, HasSubstr("web already starts after db"));
}

TEST_F(Protection, FindsAnIdForEveryName) {
  for (const char* name : {"a b", "a_b", "fence", "7"}) define("n1", name);
  const std::string cib = next().configuration;
  std::vector<std::string> ids;
  ids.reserve(plan.guests.size());
  for (const GuestToProtect& guest : plan.guests) ids.push_back(guest.resource);
  EXPECT_THAT(ids, testing::ElementsAre("vm-7", "a_b-vm", "a_b", "fence-vm"));
  EXPECT_EQ(count_in_cib(cib, "//nvpair[@name='domain'][@value='uuid-of-7']"), 1);
}

TEST_F(Protection, RefusesAGuestWhoseIdentityOrStateIsInDoubt) {
  define("n1", "web");
  ListedGuest& second = define("n2", "web");
  EXPECT_THAT(first().obstacle, HasSubstr("running on n1 and n2"));
  second.seen.activity = Activity::incomplete;
  EXPECT_THAT(first().obstacle, HasSubstr("migrating"));
  second.seen = {};
  EXPECT_THAT(first().obstacle, HasSubstr("cannot read its state on n2"));
  second.seen =
      facts.inventory["n1"].guests[0].seen = {.activity = Activity::inactive, .defined = true};
  second.definition = "<domain type='kvm'/>";
  EXPECT_THAT(first().obstacle, HasSubstr("different definitions"));
  second.key.uuid = "another";
  EXPECT_THAT(first().obstacle, HasSubstr("different guest with this name"));
}

TEST_F(Protection, GivesNoGuestASecondResource) {
  define("n1", "web");
  wishes.guests = {"web"};
  facts.managed = {{.resource = "shop", .key = {"uuid-of-web", ""}}};
  EXPECT_EQ(first().resource, "shop");
  EXPECT_EQ(next().configuration, "");
  facts.managed = {{.resource = "shop", .other_agent = "VirtualDomain", .key = {"", "web"}}};
  EXPECT_THAT(first().obstacle, HasSubstr("xvm take-over --from VirtualDomain shop"));
  facts.managed = {{.resource = "shop", .other_agent = "VirtualDomain", .file = "/srv/shop.xml"}};
  facts.now.status.resources.push_back({.id = "shop", .nodes = {"n1"}});
  EXPECT_THAT(first().obstacle, HasSubstr("may already manage it"));
}

TEST_F(Protection, NeedsFencingAndEveryNodeThatIsNotInStandby) {
  define("n1", "web");
  facts.inventory["n3"].trouble = "refused";
  first();
  EXPECT_THAT(plan.refusal, HasSubstr("cannot reach libvirt on n3"));
  facts.now.status.nodes[2].standby = true;
  EXPECT_TRUE(first().is_added());
  EXPECT_EQ(plan.refusal, "");
  cluster.options = "<nvpair id='off' name='stonith-enabled' value='false'/>";
  facts.cib.clear();
  first();
  EXPECT_THAT(plan.refusal, HasSubstr("no fencing"));
}

TEST_F(Protection, DoesNotLetPacemakerMigrateWhatCannot) {
  define("n1", "web").definition =
      "<domain><devices><disk type='file'><source file='/a'/><target dev='vda'/><transient/>"
      "</disk></devices></domain>";
  EXPECT_FALSE(first().migrates);
}

TEST_F(Protection, GivesALargeGuestTheTimeToMigrate) {
  define("n1", "web");
  define("n1", "db").definition =
      "<domain type='kvm'><name>db</name><uuid>7d1f0c52-3b0e-4a52-9c41-5d2f6a8e9b10</uuid><memory "
      "unit='GiB'>64</memory></domain>";
  const std::string cib = next().configuration;
  EXPECT_EQ(count_in_cib(cib, "//*[@id='web']//op[@name='migrate_to'][@timeout='600s']"), 1);
  EXPECT_EQ(count_in_cib(cib, "//*[@id='db']//op[@name='migrate_to'][@timeout='2400s']"), 1);
}

TEST_F(Protection, WithdrawsTheCleanupThatAnOfflineNodeStillOwes) {
  pugi::xml_document cib;
  ASSERT_TRUE(pacemaker::load_cib(cib, cluster.xml()));
  pacemaker::put_cleanup_order(pacemaker::configuration_of(cib),
                               {.resource = "web", .uuid = "uuid-of-web", .nodes = {"n4"}});
  facts.cib = pacemaker::to_raw_xml(cib);
  define("n1", "web");
  EXPECT_THAT(next().configuration,
              testing::AllOf(HasSubstr("\"web\""), testing::Not(HasSubstr("ha-xvm-cleanup"))));
}

std::string domain_with_disk(const std::string& source, const std::string& more = {}) {
  return fmt::format(
      "<domain type='kvm'><name>a</name><devices><disk><source {}/><target dev='vda'/>{}</disk>"
      "</devices></domain>",
      source, more);
}

class ProtectionOnStorage : public Protection {
 protected:
  // `around`: with {} for the primitive. Pacemaker has it active on those nodes.
  void add_storage(const std::string& around, const std::set<std::string>& nodes,
                   const char* type = "Filesystem", const char* name = "directory",
                   const char* value = "/srv/vm") {
    const std::string sets = fmt::format(
        "<instance_attributes id='p'><nvpair id='v' name='{}' value='{}'/></instance_attributes>",
        name, value);
    cluster.resources =
        fmt::format(fmt::runtime(around),
                    fmt::format("<primitive id='fs' class='ocf' provider='heartbeat' type='{}'>"
                                "<meta_attributes id='m'><nvpair id='s' name='resource-stickiness' "
                                "value='1'/></meta_attributes></primitive>",
                                type));
    cluster.places = {{"fs", nodes}};
    facts.cib = cluster.xml();
    facts.cib.insert(facts.cib.find("<meta_attributes id=\"m\""), sets);
    facts.now.status.resources = {{.id = "fs", .nodes = {nodes.begin(), nodes.end()}}};
  }
  // The history of the storage fits no parameters.
  std::string next_cib() {
    first();
    const NextCib next = with_protection(facts.cib, facts.now, wishes, plan, [&](const auto& cib) {
      return run_scheduler(pacemaker::as_probed(cib, cluster.places, {"n1", "n2", "n3"}));
    });
    EXPECT_EQ(next.refusal, "");
    return next.configuration;
  }
  static std::size_t count_rules(const std::string& cib, const char* guest, const char* storage) {
    return count_in_cib(
        cib, fmt::format("//rsc_order[@then='{0}'][@first='{1}'][@kind='Mandatory'] | "
                         "//rsc_colocation[@rsc='{0}'][@with-rsc='{1}'][@score='INFINITY']",
                         guest, storage)
                 .c_str());
  }
  const std::string on_storage = domain_with_disk("file='/srv/vm/a'");
};

TEST_F(ProtectionOnStorage, TiesEachGuestOnItToTheClone) {
  add_storage("<clone id='storage'><group id='g'>{}</group></clone>", {"n1", "n2", "n3"});
  define("n2", "web").definition = on_storage;
  define("n1", "a b", Activity::inactive).definition = on_storage;
  define("n1", "local").definition = domain_with_disk("file='/srv/vms/a'");
  const std::string cib = next_cib();
  EXPECT_EQ(count_rules(cib, "web", "storage"), 2);
  EXPECT_EQ(count_rules(cib, "a_b", "storage"), 2);
  EXPECT_EQ(count_in_cib(cib, "//constraints/*"), 4);
}

TEST_F(ProtectionOnStorage, TiesNoGuestThatWouldBeMovedForIt) {
  add_storage("<group id='g'>{}</group>", {"n2"});
  define("n1", "away").definition = on_storage;
  define("n2", "web").definition = on_storage;
  const std::string cib = next_cib();
  EXPECT_EQ(count_rules(cib, "web", "fs"), 2);
  EXPECT_EQ(count_in_cib(cib, "//primitive[@id='away']"), 1);
  EXPECT_THAT(plan.guests.front().storage_notes,
              testing::ElementsAre("it gets no rules for fs, which is not active on n1"));
}

TEST_F(ProtectionOnStorage, GivesAProtectedGuestTheRulesThatItLacks) {
  cluster.constraints =
      "<rsc_colocation id='xvm-rule-web-together-storage' rsc='web' with-rsc='storage' "
      "score='20'/>";
  add_storage(
      "<clone id='storage'>{}</clone><primitive id='web' class='ocf' provider='ha-xvm' "
      "type='guest'/>",
      {"n1", "n2", "n3"});
  cluster.places["web"] = {"n2"};
  facts.now.status.resources.push_back({.id = "web", .nodes = {"n2"}});
  facts.managed = {{.resource = "web", .key = {"uuid-of-web", "web"}}};
  define("n2", "web").definition = on_storage;
  facts.cib = next_cib();
  EXPECT_EQ(count_rules(facts.cib, "web", "storage"), 2);
  EXPECT_EQ(count_in_cib(facts.cib, "//constraints/*"), 2);
  EXPECT_EQ(next_cib(), "");
}

TEST_F(ProtectionOnStorage, GivesThemToAStoppedGuestThatLibvirtDoesNotKnow) {
  add_storage(
      "<clone id='storage'>{}</clone><primitive id='web' class='ocf' provider='ha-xvm' "
      "type='guest'><meta_attributes id='w'><nvpair id='r' name='target-role' value='Stopped'/>"
      "</meta_attributes></primitive>",
      {"n1", "n2", "n3"});
  facts.managed = {{.resource = "web", .key = {"uuid-of-web", "web"}}};
  facts.stored_disks_of = [this](const ManagedGuest&) { return disks_in(on_storage); };
  EXPECT_EQ(count_rules(next_cib(), "web", "storage"), 2);
}

TEST_F(ProtectionOnStorage, NeedsConsentWhereNothingBarsASecondWriter) {
  ListedGuest& guest = define("n1", "web");
  const auto asks = [&](const std::string& source, const std::string& more = {}) {
    guest.definition = domain_with_disk(source, more);
    return first().obstacle.ends_with("add --allow-unlocked-disks");
  };
  const std::string san = "dev='/dev/vg/a'";
  const std::string ceph = "protocol='rbd' name='vms/a'";
  facts.disk_lock = {.missing = "no lock manager"};
  EXPECT_TRUE(asks(san));
  EXPECT_FALSE(asks(san, "<shareable/>"));
  EXPECT_FALSE(asks(ceph, "<readonly/>"));
  EXPECT_FALSE(asks("file='/srv/a'"));
  EXPECT_FALSE(asks("dev='/dev/drbd/by-res/a/0'"));
  facts.disk_lock = {};
  EXPECT_FALSE(asks(san));
  EXPECT_TRUE(asks(ceph));
  EXPECT_FALSE(asks(ceph, "</disk><lease/><disk>"));
  facts.disk_lock = {.lacks_lockspace = true};
  add_storage("{}", {"n1"}, "LVM-activate", "vgname", "vg");
  EXPECT_FALSE(asks(san));
  add_storage("<clone id='c'>{}</clone>", {"n1"}, "LVM-activate", "vgname", "vg");
  EXPECT_TRUE(asks(san));
  wishes.allows_unlocked_disks = true;
  EXPECT_FALSE(asks(san));
}

}  // namespace
}  // namespace xvm::agent
