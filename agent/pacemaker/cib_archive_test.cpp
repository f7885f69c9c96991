#include "agent/pacemaker/cib_archive.hpp"

#include "agent/store/testing/real_folder.hpp"

#include <ctime>

namespace xvm::agent::pacemaker {
namespace {

using CibArchive = RealFolder;

TEST_F(CibArchive, TellsOfADeletionAfterTheClaimOnly) {
  const std::int64_t now = std::time(nullptr);
  put("cib-1.raw", R"(<cib><configuration><resources><group id="g"><primitive id="web"/>)"
                   "</group></resources></configuration></cib>");
  put("cib-2.raw", "<cib><configuration><reso");
  EXPECT_FALSE(archive_lacks(path_, "web", 0));
  put("cib-3.raw", "<cib><configuration><resources/></configuration></cib>");
  EXPECT_TRUE(archive_lacks(path_, "web", now - 3600));
  EXPECT_FALSE(archive_lacks(path_, "web", now + 3600));
}

}  // namespace
}  // namespace xvm::agent::pacemaker
