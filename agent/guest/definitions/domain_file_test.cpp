#include "agent/guest/definitions/domain_file.hpp"

#include "agent/guest/definitions/disk_images.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

TEST(LibvirtsOwnFile, IsEditedOnlyIfNoVersionHadItsText) {
  const std::string warning = "<!--\nWARNING: THIS IS AN AUTO-GENERATED FILE.\n-->\n\n";
  const definitions::Version version{.former = {mark_of_definition("<domain old='1'/>")}};
  EXPECT_EQ(edit_of_libvirts_file(warning + "<domain/>", "<domain/>", version), "");
  EXPECT_EQ(edit_of_libvirts_file(warning + "<domain old='1'/>", "<domain/>", version), "");
  EXPECT_EQ(edit_of_libvirts_file("", "<domain/>", version), "");
  EXPECT_EQ(edit_of_libvirts_file(warning + "<domain a='1'/>", "<domain/>", version),
            "<domain a='1'/>");
}

}  // namespace
}  // namespace xvm::agent
