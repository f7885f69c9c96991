#include "agent/hypervisor/xl_config.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::ElementsAre;

XlConfig parsed_xl(std::string_view text) {
  const auto config = parse_xl_config(text);
  EXPECT_TRUE(config) << config.error();
  return config.value_or({});
}

TEST(XlSyntax, PlusEqualsAppendsToListsStringsAndNumbers) {
  EXPECT_THAT(parsed_xl("a=['1']\na += ['2','3']; a+=[]").items("a"), ElementsAre("1", "2", "3"));
  EXPECT_EQ(parsed_xl("a='web'\na+='-1'").text("a"), "web-1");
  EXPECT_EQ(parsed_xl("a=51\na+=2").text("a"), "512");
}

TEST(XlSyntax, PlusEqualsSetsANewKeyAndEqualsReplaces) {
  EXPECT_THAT(parsed_xl("a+=['1']").items("a"), ElementsAre("1"));
  EXPECT_THAT(parsed_xl("a=['1']\na+=['2']\na=['3']").items("a"), ElementsAre("3"));
}

TEST(XlSyntax, ListsAndStringsCannotBeJoined) {
  EXPECT_EQ(parse_xl_config("a=[]\na+='1'").error(), "line 2: expected a list after a +=");
  EXPECT_EQ(parse_xl_config("a='1'\na+=[]").error(), "line 2: expected a string after a +=");
}

TEST(XlSyntax, InvisibleCausesAreNamed) {
  EXPECT_THAT(parse_xl_config("# web\rname='a'\r").error(), testing::HasSubstr("line endings"));
  EXPECT_THAT(parse_xl_config("\xef\xbb\xbfname='a'").error(), testing::HasSubstr("order mark"));
}

TEST(XlDisks, EverySpellingGivesTheSameDisk) {
  for (const char* spec :
       {"/a,qcow2,xvda,rw", " /a, qcow2, xvda", "/a,qcow2,xvda,", "format=qcow2,/a,xvda,w",
        "discard,/a,qcow2,xvda", "vdev=xvda, format=qcow2, target=/a", ",qcow2,xvda,target=/a,",
        "tap:qcow2:/a,xvda,w", "qcow2:/a,xvda:disk,w", "backend=0,/a,qcow2,xvda"}) {
    EXPECT_EQ(parse_xl_disk(spec), (XlDisk{"/a", "qcow2"})) << spec;
  }
  for (const char* spec : {"/a,,xvda", "phy:/a,xvda,w!", "tap:aio:/a,ioemu:hda,w", "vdev=xvda,/a",
                           "cdrom,/a,,xvda:disk"}) {
    EXPECT_EQ(parse_xl_disk(spec), (XlDisk{"/a", "raw"})) << spec;
  }
}

TEST(XlDisks, APathMayHoldSeparators) {
  EXPECT_EQ(parse_xl_disk("vdev=xvda,target=/a,b=c, r").path, "/a,b=c, r");
  EXPECT_EQ(parse_xl_disk("phy:/dev/ip-1:3260,xvda,w").path, "/dev/ip-1:3260");
}

TEST(XlDisks, ReadOnlyDisksAndOpticalDrivesAreNotWritable) {
  for (const char* spec : {"/a,raw,xvda,ro", "file:/a,xvda,r", "/a,,hdc,cdrom",
                           "file:/a,hdc:cdrom,w", "vdev=xvda,/a,raw,r",
                           "access=ro,vdev=xvda,target=/a", "devtype=cdrom,vdev=hdc,target=/a"}) {
    EXPECT_EQ(parse_xl_disk(spec), (XlDisk{"/a", "raw", false})) << spec;
  }
}

TEST(XlDisks, OnlyWritableDisksOfThisNodeAreListed) {
  const XlConfig config = parsed_xl(
      "disk=['/a,,xvda', '/iso,,hdc,cdrom', ',hdd:cdrom,r', 'drbd:web,xvdb,w']\n"
      "disk+=['backend=storage,/b,,xvde', 'vdev=xvdf,target=rbd:pool/c', '/d,vhd,xvdg']");
  EXPECT_THAT(writable_disks(config), ElementsAre(XlDisk{"/a", "raw"}, XlDisk{"/d", "vhd"}));
}

}  // namespace
}  // namespace xvm::agent
