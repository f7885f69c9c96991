#include "agent/cluster/ocf/virtual_domain.hpp"
#include "agent/system/process/command_run.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::agent::pacemaker {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Pair;
using testing::UnorderedElementsAre;

Surroundings three_nodes() { return {.admin = "/global/xvm", .nodes = {"n1", "n2", "n3"}}; }

// With the definition, which every resource of VirtualDomain has.
Translation of(Parameters theirs, const Surroundings& around = three_nodes()) {
  theirs.emplace("config", "/etc/libvirt/web.xml");
  return translate(theirs, around);
}
std::string ours(const Translation& t, const std::string& name) {
  const auto found = t.parameters.find(name);
  return found == t.parameters.end() ? "" : found->second;
}
std::vector<std::string> names(const std::vector<Remark>& remarks) {
  std::vector<std::string> all;
  for (const Remark& r : remarks) all.push_back(r.parameter);
  return all;
}

TEST(VirtualDomain, WithItsDefinitionAloneNeedsNothingElse) {
  const Translation t = of({});
  EXPECT_THAT(t.parameters,
              ElementsAre(Pair("admin", "/global/xvm"), Pair("domain", "/etc/libvirt/web.xml")));
  EXPECT_THAT(t.remarks, IsEmpty());
  EXPECT_THAT(t.obstacles, IsEmpty());
}

TEST(VirtualDomain, KeepsAnyPath) {
  const Translation t = of({{"config", "/srv/Gäste & Co/büro web.xml"}});
  EXPECT_EQ(ours(t, "domain"), "/srv/Gäste & Co/büro web.xml");
  EXPECT_THAT(t.obstacles, IsEmpty());
}

TEST(VirtualDomain, IsRefusedWithoutADefinition) {
  const Translation t = translate({{"hypervisor", "qemu:///system"}}, three_nodes());
  EXPECT_THAT(names(t.obstacles), ElementsAre("domain"));
}

// As VirtualDomain_migrate_to puts the address of the other node together.
TEST(VirtualDomain, ReachesTheOtherNodesByTheSameAddress) {
  const auto peer = [](Parameters p) { return ours(of(std::move(p)), "peer_uri"); };
  EXPECT_EQ(peer({{"hypervisor", "qemu:///system"}}), "") << "TLS is the default of both";
  EXPECT_EQ(peer({{"migration_transport", "ssh"}}), "qemu+ssh://%n/system");
  EXPECT_EQ(peer({{"hypervisor", "xen:///"}, {"migration_transport", "tcp"}}), "xen+tcp://%n/");
  EXPECT_EQ(peer({{"migration_transport", "ssh"}, {"migration_user", "admin"}}),
            "qemu+ssh://admin@%n/system");
  EXPECT_EQ(peer({{"migration_transport", "ssh"}, {"migration_user", "Admin"}}),
            "qemu+ssh://%n/system")
      << "VirtualDomain passes over such a name";
  EXPECT_EQ(peer({{"migration_transport", "tcp"}, {"migration_network_suffix", "-mig"}}),
            "qemu+tcp://%n-mig/system");
  EXPECT_EQ(peer({{"hypervisor", "qemu://here:16509/system"}, {"migration_transport", "tcp"}}),
            "qemu+tcp://%n:16509/system");
  EXPECT_EQ(peer({{"remoteuri", "qemu+ssh://%n.lan/system"}, {"migration_transport", "tcp"}}),
            "qemu+ssh://%n.lan/system");
}

TEST(VirtualDomain, SendsTheMemoryOverTheSameNetwork) {
  const auto network = [](Parameters p) { return ours(of(std::move(p)), "migrate_uri"); };
  EXPECT_EQ(network({{"migration_network_suffix", "-mig"}}), "tcp://%n-mig");
  EXPECT_EQ(network({{"migration_network_suffix", "-mig"}, {"migrateport", "49200"}}),
            "tcp://%n-mig:49200");
  EXPECT_EQ(network({{"migrateuri", "tcp://%n-fast:49152"}}), "tcp://%n-fast:49152");
  EXPECT_EQ(network({{"migrateuri", "tcp://%n"}, {"migration_network_suffix", "-mig"}}),
            "tcp://%n-mig");
  EXPECT_EQ(network({{"migrate_options", "--migrateuri=tcp://%n-ib --live"}}), "tcp://%n-ib");
  const Translation alone = of({{"migrateport", "49200"}});
  EXPECT_EQ(ours(alone, "migrate_uri"), "");
  EXPECT_THAT(names(alone.remarks), ElementsAre("migrateport"));
}

TEST(VirtualDomain, IsRefusedWhereAnAddressCannotBeWritten) {
  const Surroundings with_domain{.admin = "/a", .nodes = {"n1.example.com", "n2.example.com"}};
  const Translation t = of({{"migration_network_suffix", "-mig"}}, with_domain);
  EXPECT_THAT(names(t.obstacles), ElementsAre("migration_network_suffix"));
  EXPECT_THAT(names(of({{"remoteuri", "qemu://n2/system"}}).obstacles), ElementsAre("peer_uri"))
      << "the same address for every node";
}

TEST(VirtualDomain, TakesOverTheOptionsOfMigrations) {
  const Translation t = of({{"migration_speed", "200"},
                            {"migration_downtime", "300"},
                            {"migrate_options",
                             "--auto-converge --tls --parallel --compressed --postcopy "
                             "--parallel-connections 4 --bandwidth=100"}});
  EXPECT_THAT(t.parameters, Contains(Pair("migrate_tls", "true")));
  EXPECT_THAT(t.parameters, Contains(Pair("migrate_parallel", "4")));
  EXPECT_THAT(t.parameters, Contains(Pair("migrate_compress", "true")));
  EXPECT_THAT(t.parameters, Contains(Pair("migrate_post_copy", "true")));
  EXPECT_THAT(t.parameters, Contains(Pair("migrate_downtime", "300")));
  EXPECT_EQ(ours(t, "migrate_bandwidth"), "200") << "virsh migrate-setspeed comes first";
  EXPECT_THAT(t.remarks, IsEmpty());
  EXPECT_THAT(t.obstacles, IsEmpty());
  EXPECT_EQ(ours(of({{"migration_speed", "0"}}), "migrate_bandwidth"), "");
}

TEST(VirtualDomain, SaysWhichOptionsOfMigrationsAreLost) {
  const Translation t = of({{"migrate_options", "--comp-methods mt --timeout 60 --new-one"}});
  ASSERT_EQ(t.remarks.size(), 3u);
  EXPECT_THAT(t.remarks[1].text, HasSubstr("throttled"));
  EXPECT_EQ(t.remarks[2].text, "--new-one: is not used for migrations");
  EXPECT_THAT(t.obstacles, IsEmpty());
}

TEST(VirtualDomain, IsRefusedWhereAMoveCopiedItsDisks) {
  const Translation t = of({{"migrate_options", "--copy-storage-all --migrate-disks vda"}});
  EXPECT_THAT(names(t.obstacles), ElementsAre("migrate_options", "migrate_options"));
}

TEST(VirtualDomain, AsksTheSameScripts) {
  const Translation one = of({{"monitor_scripts", "/opt/check"}});
  EXPECT_EQ(ours(one, "plugin_probe"), "/opt/check");
  EXPECT_EQ(ours(one, "wait_for_plugin"), "true");
  EXPECT_EQ(ours(one, "plugin_timeout"), "14") << "Pacemaker gives a monitor 20 s";
  Surroundings patient = three_nodes();
  patient.monitor_timeout_s = 60;
  const Translation two = of({{"monitor_scripts", "/opt/a  check_b"}}, patient);
  EXPECT_EQ(ours(two, "plugin_timeout"), "54");
  EXPECT_THAT(split_words(ours(two, "plugin_probe")).words,
              ElementsAre("/bin/sh", "-c", testing::_, "sh", "/opt/a check_b"));
}

TEST(VirtualDomain, TakesNoNameOfAScriptForTheSyntaxOfAShell) {
  const auto passes = [](const std::string& scripts) {
    const auto words = split_words(ours(of({{"monitor_scripts", scripts}}), "plugin_probe")).words;
    return run_command({.program = words.at(0),
                        .words = {words.begin() + 1, words.end()},
                        .timeout_ms = 60'000,
                        .environment = {"PATH=/usr/bin:/bin"}})
        .succeeded();
  };
  EXPECT_TRUE(passes("/bin/true true"));
  EXPECT_TRUE(passes("/bin/tru[e]"));
  EXPECT_FALSE(passes("false true"));
  EXPECT_FALSE(passes("/bin/false;/bin/true"));
  EXPECT_FALSE(passes("true /bin/true$unset"));
}

TEST(VirtualDomain, KeepsTheLoadUpToDateWhereItCounts) {
  EXPECT_EQ(ours(of({}), "utilization"), "");
  Surroundings by_load = three_nodes();
  by_load.load_counts = true;
  const Translation t = of({}, by_load);
  EXPECT_EQ(ours(t, "utilization"), "true");
  EXPECT_THAT(names(t.remarks), ElementsAre("autoset_utilization_host_memory"));
  const Translation some =
      of({{"autoset_utilization_cpu", "false"}, {"autoset_utilization_host_memory", "0"}}, by_load);
  EXPECT_EQ(ours(some, "utilization"), "");
  EXPECT_THAT(names(some.remarks), ElementsAre("autoset_utilization_hv_memory"));
}

TEST(VirtualDomain, SaysWhatBecomesOfTheRest) {
  const Translation t = of({{"backingfile", "/srv/base.qcow2"},
                            {"copyindirs", "/etc/x"},
                            {"shutdown_mode", "acpi"},
                            {"save_config_on_stop", "true"},
                            {"sync_config_on_stop", "false"},
                            {"stateless", "false"},
                            {"trace_ra", "1"},
                            {"typo", "1"}});
  EXPECT_THAT(names(t.remarks), UnorderedElementsAre("backingfile", "copyindirs", "shutdown_mode",
                                                     "save_config_on_stop", "typo"));
  EXPECT_THAT(t.obstacles, IsEmpty());
  EXPECT_EQ(ours(t, "trace_ra"), "1");
}

TEST(VirtualDomain, IsRefusedWhereItWouldBeLessSafe) {
  const Parameters unsafe{{"stateless", "1"}, {"start_resources", "yes"}};
  EXPECT_THAT(names(of(unsafe).obstacles), ElementsAre("stateless", "start_resources"));
  Surroundings off = three_nodes();
  off.is_off = true;
  EXPECT_THAT(names(of({{"snapshot", "/srv/memory"}}, off).obstacles), ElementsAre("snapshot"));
  EXPECT_THAT(names(of({{"snapshot", "/srv/memory"}}).obstacles), ElementsAre("snapshot"));
}

TEST(VirtualDomain, IsTakenWhenTheAdministratorGivesAParameterUp) {
  Surroundings around = three_nodes();
  around.given_up = {"start_resources"};
  EXPECT_THAT(of({{"start_resources", "true"}}, around).obstacles, IsEmpty());
}

}  // namespace
}  // namespace xvm::agent::pacemaker
