#include "agent/guest/definitions/disk_images.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::HasSubstr;

std::string with_disks(const std::string& disks) {
  return "<domain><!-- kept --><devices>" + disks + "</devices></domain>";
}
const std::string vda =
    "<disk type='volume'><source pool='p' volume='v'/><backingStore/><target dev='vda'/></disk>";

TEST(DiskImages, ThatTheGuestCannotWriteLeaveItsDisksTheSame) {
  const definitions::Mark plain = mark_of_definition(with_disks(vda));
  const definitions::Mark more =
      mark_of_definition(with_disks(vda + "<disk device='cdrom'><source file='/a.iso'/></disk>"
                                          "<disk><source file='/b'/><readonly/></disk>"));
  EXPECT_EQ(plain.disks, more.disks);
  EXPECT_NE(plain.text, more.text);
}

TEST(DiskImages, AreRelatedByASnapshotAKnownCopyOrAnotherNumberOfDisks) {
  const auto on = [](const std::string& sources) {
    return with_disks("<disk>" + sources + "<target dev='vdb'/></disk>");
  };
  const std::string base = on("<source file='/a'/>");
  const std::string copy = on("<source file='/c'/>");
  const std::string overlay =
      on("<source file='/b'/><backingStore><source file='/a'/></backingStore>");
  EXPECT_TRUE(has_related_disks(base, overlay, {}));
  EXPECT_TRUE(has_related_disks(overlay, base, {}));
  EXPECT_TRUE(has_related_disks(base, with_disks(vda), {}));
  EXPECT_FALSE(has_related_disks(base, copy, {}));
  EXPECT_TRUE(has_related_disks(base, copy, {{"vdb", "/a", "raw"}}));
}

TEST(DiskImages, OfEveryKindAreToldApart) {
  std::set<std::uint64_t> marks;
  for (const char* source : {"file='/a'", "file='/b'", "dev='/dev/a'", "name='rbd/a'",
                             "name='rbd/b'", "pool='p' volume='a'", "pool='p' volume='b'"}) {
    const std::string disk = std::string("<disk><source ") + source + "/></disk>";
    EXPECT_TRUE(marks.insert(mark_of_definition(with_disks(disk)).disks).second) << source;
  }
  EXPECT_NE(mark_of_definition("disk=['/a,raw,xvda']").disks,
            mark_of_definition("disk=['/b,raw,xvda']").disks);
}

TEST(DiskImages, AreReplacedWithTheirChainAndNothingElse) {
  const DiskImage chosen{"vda", "/pool/R&D 'new'", "qcow2"};
  const auto changed = with_image(with_disks(vda), chosen);
  ASSERT_TRUE(changed);
  EXPECT_EQ(disks_written_by(*changed).at(0).image, chosen);
  EXPECT_THAT(*changed, testing::AllOf(HasSubstr("<!-- kept -->"), HasSubstr("type=\"file\""),
                                       testing::Not(HasSubstr("backingStore"))));
  EXPECT_FALSE(with_image(with_disks(vda), {"vdb", "/a", "raw"}));
}

}  // namespace
}  // namespace xvm::agent
