#include "agent/hypervisor/definition_facts.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::agent {

namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

std::string domain(const std::string& inside, const std::string& type = "kvm") {
  return "<domain type='" + type + "'><name>web</name>" + inside + "</domain>";
}

DefinitionFacts facts(const std::string& xml) {
  const DefinitionReading reading = read_definition(xml);
  EXPECT_TRUE(reading) << reading.error();
  return *reading;
}

std::uint64_t memory_kib(const std::string& inside) { return facts(domain(inside)).memory_kib; }

TEST(DefinitionFacts, IdentityIsTheDomainsOwnAndNotThatOfItsMetadata) {
  const auto f = facts(
      "<domain type='kvm'><metadata><name>template</name><uuid>x</uuid></metadata>"
      "<name> web </name><uuid>AAAAAAAA-bbbb-4ccc-8ddd-EEEEEEEEEEEE</uuid></domain>");
  EXPECT_EQ(f.name, "web");
  EXPECT_EQ(f.uuid, "aaaaaaaa-bbbb-4ccc-8ddd-eeeeeeeeeeee");
}

TEST(DefinitionFacts, PoliciesHaveLibvirtsDefaults) {
  const auto f = facts(domain(""));
  EXPECT_EQ(f.on_crash, "destroy");
  EXPECT_EQ(f.on_reboot, "restart");
  EXPECT_EQ(f.uuid, "");
}

TEST(DefinitionFacts, MemoryIsInTheUnitThatIsWrittenAndKibibytesByDefault) {
  EXPECT_EQ(memory_kib("<memory>2048</memory>"), 2048U);
  EXPECT_EQ(memory_kib("<memory unit='MiB'>2</memory>"), 2048U);
  EXPECT_EQ(memory_kib("<memory unit='GiB'>1</memory>"), 1048576U);
  EXPECT_EQ(memory_kib("<memory unit='bytes'>4096</memory>"), 4U);
  EXPECT_EQ(memory_kib("<memory unit='MB'>1024</memory>"), 1000000U);
}

TEST(DefinitionFacts, UnitsAreReadAsLibvirtReadsThem) {
  const std::vector<std::pair<std::string, std::uint64_t>> kib_in_three{{"gib", 3U << 20},
                                                                        {"GIB", 3U << 20},
                                                                        {"g", 3U << 20},
                                                                        {"K", 3},
                                                                        {"", 3},
                                                                        {"Byte", 1},
                                                                        {"mb", 2930},
                                                                        {"TB", 2'929'687'500},
                                                                        {"PiB", 3ULL << 40},
                                                                        {"e", 3ULL << 50},
                                                                        {"Gi", 0},
                                                                        {"x", 0}};
  for (const auto& [unit, kib] : kib_in_three) {
    EXPECT_EQ(memory_kib("<memory unit='" + unit + "'>3</memory>"), kib) << unit;
  }
  EXPECT_EQ(memory_kib("<memory unit='EiB'>17</memory>"), 0U);
}

TEST(DefinitionFacts, BalloonCountsRatherThanTheMaximum) {
  EXPECT_EQ(memory_kib("<memory>4096</memory><currentMemory>1024</currentMemory>"), 1024U);
}

TEST(DefinitionFacts, StorageIsPathsAndPoolVolumesAndNoEmptyDrive) {
  const auto f = facts(domain(
      "<os><type>hvm</type><kernel>/boot/k</kernel></os><devices>"
      "<disk type='file'><source file='/a.img'/></disk><disk type='block'><source dev='/dev/b'/>"
      "</disk><disk type='network'><source name='rbd/x'/></disk><disk device='cdrom'/>"
      "<disk type='volume'><source pool='p' volume='v'/></disk></devices>"));
  EXPECT_THAT(f.paths, ElementsAre("/boot/k", "/a.img", "/dev/b"));
  EXPECT_THAT(f.volumes, ElementsAre(PoolVolume{"p", "v"}));
}

TEST(DefinitionFacts, NetworkIsTheNeedAndItsBridgeAProduct) {
  const auto f =
      facts(domain("<devices><interface type='bridge'><source bridge='br0'/></interface>"
                   "<interface type='network'><source network='lan' bridge='virbr0'/></interface>"
                   "<interface type='user'/></devices>"));
  EXPECT_THAT(f.bridges, ElementsAre("br0"));
  EXPECT_THAT(f.networks, ElementsAre("lan"));
}

TEST(DefinitionFacts, StateThatStaysOnTheNodeIsSeen) {
  EXPECT_TRUE(facts(domain("<os><nvram>/var/lib/libvirt/qemu/nvram/x.fd</nvram></os>")).nvram);
  EXPECT_FALSE(facts(domain("<os firmware='efi'><nvram>/global/x.fd</nvram></os>")).nvram);
  EXPECT_FALSE(
      facts(domain("<os><nvram type='file'><source file='/global/x.fd'/></nvram></os>")).nvram);
  EXPECT_TRUE(facts(domain("<os firmware='efi'/>")).nvram);
  EXPECT_TRUE(facts(domain("<devices><tpm model='tpm-tis'/></devices>")).tpm);
  EXPECT_FALSE(facts(domain("<os firmware='bios'/>")).nvram);
  EXPECT_FALSE(facts(domain("<devices/>")).tpm);
}

TEST(DefinitionFacts, XenParavirtualGuestIsToldFromPvhAndHvm) {
  EXPECT_TRUE(facts(domain("<os><type>linux</type></os>", "xen")).is_xen_pv());
  EXPECT_FALSE(facts(domain("<os><type>xenpvh</type></os>", "xen")).is_xen_pv());
  EXPECT_FALSE(facts(domain("<os><type>hvm</type></os>", "xen")).is_xen_pv());
}

TEST(DefinitionFacts, TextThatIsNoDefinitionIsRejectedInOneLine) {
  EXPECT_THAT(read_definition("").error(), HasSubstr("invalid domain XML"));
  EXPECT_THAT(read_definition("<domain><name>").error(), HasSubstr("invalid domain XML at line 1"));
  EXPECT_THAT(read_definition("<network><name>n</name></network>").error(), HasSubstr("<network>"));
  EXPECT_THAT(read_definition("<domain/>").error(), HasSubstr("no <name>"));
}

TEST(DefinitionFacts, EveryTruncationOfADefinitionIsRejected) {
  const std::string whole = domain("<memory>1</memory><os><type>hvm</type></os>");
  for (std::size_t size = 0; size < whole.size(); ++size) {
    EXPECT_FALSE(read_definition(whole.substr(0, size))) << size;
  }
}

using testing::ElementsAre;
using testing::HasSubstr;

DefinitionFacts xl_facts(std::string_view text) {
  const DefinitionReading r = read_any_definition(text);
  EXPECT_TRUE(r) << text;
  return *r;
}
std::string error(std::string_view text) { return read_any_definition(text).error(); }

TEST(XlConfig, GivesTheFactsOfTheGuest) {
  const DefinitionFacts f = xl_facts(
      "# web\nname = \"web1\" # why\nuuid='11111111-2222-3333-4444-55555555555A'\ntype=\"pvh\"\n"
      "memory = 512; on_crash = 'preserve'; on_reboot = \"destroy\"\n"
      "disk = [ 'format=raw, vdev=xvda, target=/dev/vg/web1',\n  # more\n  '/x,,hdb', ]\n"
      "vif = []\nvcpus=0x2\n");
  EXPECT_EQ(f.name, "web1");
  EXPECT_EQ(f.uuid, "11111111-2222-3333-4444-55555555555a");
  EXPECT_EQ(f.type, "xen");
  EXPECT_EQ(f.os_type, "xenpvh");
  EXPECT_EQ(f.memory_kib, 512u * 1024);
  EXPECT_EQ(f.on_crash, "preserve");
  EXPECT_EQ(f.on_reboot, "destroy");
  EXPECT_FALSE(f.tpm);
  EXPECT_THAT(f.paths, ElementsAre("/dev/vg/web1", "/x"));
}

TEST(XlConfig, TellsTheBridgesImagesAndKernelsThatANodeMustHave) {
  const DefinitionFacts f = xl_facts(
      "name='a'\nkernel='/boot/k'\nramdisk='/boot/i'\ncmdline='/x'\n"
      "disk=['phy:/dev/vg/a,xvda,w','tap:aio:/img,xvdb,r',',,xvdc,cdrom','format=raw,target=/"
      "i,j']\n"
      "vif=['mac=00:16:3e:00:00:01, bridge=xenbr0','script=x','bridge=br1']\n");
  EXPECT_THAT(f.paths, ElementsAre("/dev/vg/a", "/img", "/i,j", "/boot/k", "/boot/i"));
  EXPECT_THAT(f.bridges, ElementsAre("xenbr0", "br1"));
}

TEST(XlConfig, AppendedDevicesAreNeededAsWellAsTheFirst) {
  const DefinitionFacts f = xl_facts(
      "name='a'\ndisk=['/a,,xvda']\ndisk += ['/b,,xvdb']\nvif=['bridge=x']\nvif+=['bridge=y']");
  EXPECT_THAT(f.paths, ElementsAre("/a", "/b"));
  EXPECT_THAT(f.bridges, ElementsAre("x", "y"));
}

TEST(XlConfig, MemoryMayBeHexadecimal) {
  EXPECT_EQ(xl_facts("name='a'\nmemory=0x200").memory_kib, 512U * 1024);
}

TEST(XlConfig, HasTheDefaultsOfXl) {
  const DefinitionFacts f = xl_facts("name='a'");
  EXPECT_TRUE(f.is_xen_pv());
  EXPECT_EQ(f.on_crash, "destroy");
  EXPECT_EQ(f.on_reboot, "restart");
  EXPECT_EQ(f.uuid, "");
}

TEST(XlConfig, KnowsOldAndNewWordsForTheKind) {
  EXPECT_EQ(xl_facts("name='a'\nbuilder='hvm'").os_type, "hvm");
  EXPECT_EQ(xl_facts("name='a'\ntype='HVM'").os_type, "hvm");
  EXPECT_EQ(xl_facts("name='a'\ntype='pv'").os_type, "linux");
  EXPECT_THAT(error("name='a'\ntype='pvh.'"), HasSubstr("invalid type"));
}

TEST(XlConfig, AVtpmIsATpm) {
  EXPECT_TRUE(xl_facts("name='a'\nvtpm=['backend=t,uuid=u']").tpm);
  EXPECT_FALSE(xl_facts("name='a'\nvtpm=[]").tpm);
}

TEST(XlConfig, ListsMayBeNestedAndAddedTo) {
  EXPECT_EQ(xl_facts("vnuma=[['a','b'],[1]]\nvif+=['x']\nname='a'").name, "a");
  EXPECT_THAT(error("name='a'\nx=" + std::string(9, '[')), HasSubstr("nested too deeply"));
}

TEST(XlConfig, WhatXlWouldNotUnderstandIsRefusedWithItsLine) {
  EXPECT_THAT(error("name='a'\nmemory 512\n"), HasSubstr("line 2: expected '=' after memory"));
  EXPECT_THAT(error("name=web1\n"), HasSubstr("line 1: expected a quoted string"));
  EXPECT_THAT(error("name='web1\n"), HasSubstr("line 1: unterminated string"));
  EXPECT_THAT(error("name='a' memory=5"), HasSubstr("unexpected text after the value of name"));
  EXPECT_THAT(error("disk=['a'\n'b']\nname='a'"), HasSubstr("line 2: expected ',' or ']'"));
  EXPECT_THAT(error("name='a'\ndisk=['a',\n"), HasSubstr("unterminated list"));
  EXPECT_THAT(error("name=\n"), HasSubstr("expected a quoted string"));
  EXPECT_THAT(error("\n\n%name='a'"), HasSubstr("line 3: expected a key"));
}

TEST(XlConfig, ANameMustBeThere) {
  EXPECT_THAT(error("memory=512\n"), HasSubstr("no name"));
  EXPECT_THAT(error("name=''\n"), HasSubstr("no name"));
  EXPECT_THAT(error("name=['a']\n"), HasSubstr("no name"));
}

TEST(AnyDefinition, IsXmlWhenItBeginsWithAnAngle) {
  EXPECT_EQ(xl_facts(" \n<domain type='kvm'><name>a</name></domain>").type, "kvm");
  EXPECT_THAT(error("<name='a'>"), HasSubstr("XML"));
  EXPECT_EQ(error(""), "it is empty");
  EXPECT_EQ(error(" \n"), "it is empty");
}

TEST(AnyDefinition, GivesUuidsTheUsualForm) {
  EXPECT_EQ(xl_facts("name='a'\nuuid='AAAAAAAABBBBccccddddEEEEEEEEEEEE'").uuid,
            "aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee");
  EXPECT_EQ(error("name='a'\nuuid='12'"), "invalid UUID '12'");
  EXPECT_EQ(error("name='a'\nuuid='x1111111-2222-3333-4444-555555555555'"),
            "invalid UUID 'x1111111-2222-3333-4444-555555555555'");
}

TEST(Definition, GetsAUuidAndKeepsEveryOtherByte) {
  const std::string uuid = "11111111-2222-4333-8444-555555555555";
  const std::string xml =
      "<?xml version='1.0' encoding='ISO-8859-1'?>\n<domain type='kvm'>\r\n"
      "<title>B\xfcro</title><metadata><a><name>x</name></a></metadata>"
      "<name>web</name></domain>";
  std::string with = with_uuid(xml, uuid);
  EXPECT_EQ(read_any_definition(with)->uuid, uuid);
  const std::string added = "<uuid>" + uuid + "</uuid>";
  EXPECT_EQ(with.erase(with.find(added), added.size()), xml);
  EXPECT_EQ(read_any_definition(with_uuid("name='web'\n# no more", uuid))->uuid, uuid);
}

TEST(Definition, KeepsTheUuidThatItHas) {
  const std::string xml =
      "<domain><name>web</name><uuid> 4DEA22B3 1D52D8F32516782E98AB3FA0 </uuid></domain>";
  EXPECT_EQ(with_uuid(xml, "another"), xml);
  EXPECT_EQ(read_any_definition(xml)->uuid, "4dea22b3-1d52-d8f3-2516-782e98ab3fa0");
}

}  // namespace

}  // namespace xvm::agent
