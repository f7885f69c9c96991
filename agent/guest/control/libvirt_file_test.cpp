#include "agent/guest/control/libvirt_file.hpp"

#include "agent/guest/driver/testing/jobs.hpp"

namespace xvm::agent {
namespace {

class LibvirtsFile : public RealFolder {
 protected:
  std::string kept(const char* name) const { return read_text_file(path_ + "/r/" + name).text; }
  void export_guest(const std::string& uuid) const {
    const std::string xml = definition_of(uuid);
    const records::ExportRecord record{
        .uuid = uuid, .name = "web", .writer = "n1", .content = mark_of(xml)};
    ASSERT_TRUE(LocalFolder(path_, "r")
                    .write_copy(DefinitionKind::persistent_xml, xml, *records::print_record(record))
                    .intact);
  }
};

TEST_F(LibvirtsFile, IsWarnedOfHoweverItsPathIsWritten) {
  EXPECT_THAT(warning_of_removal("/etc/libvirt//qemu/./web.xml", "/s"),
              testing::HasSubstr("/s/domain.xml"));
  EXPECT_EQ(warning_of_removal("/etc/libvirt/qemu/mine/web.xml", "/s"), "");
}

TEST_F(LibvirtsFile, HasACopyThatFollowsItsGuestAndNoOther) {
  ASSERT_TRUE(LocalFolder(path_, "r").create());
  put("web.xml", "as the user wrote it");
  export_guest(made_uuid("another"));
  EXPECT_EQ(keep_libvirts_file(path_ + "/web.xml", path_ + "/r", our_uuid), "");
  EXPECT_EQ(kept(copy_of_libvirts_file), "as the user wrote it");
  export_guest(our_uuid);
  EXPECT_EQ(keep_libvirts_file("", path_ + "/r", our_uuid), "");
  EXPECT_EQ(kept(copy_of_libvirts_file), definition_of(our_uuid));
  EXPECT_EQ(kept(original_of_libvirts_file), "as the user wrote it");
}

}  // namespace
}  // namespace xvm::agent
