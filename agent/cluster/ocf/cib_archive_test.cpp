#include "agent/cluster/ocf/cib_archive.hpp"

#include "agent/system/files/testing/real_folder.hpp"

#include <chrono>
#include <ctime>
#include <filesystem>

namespace xvm::agent::pacemaker {
namespace {

using CibArchive = RealFolder;

TEST_F(CibArchive, TellsOfADeletionAfterTheClaimOnly) {
  const std::int64_t now = std::time(nullptr);
  put("cib-1.raw", R"(<cib><configuration><resources><group id="g"><primitive id="web"/>)"
                   "</group></resources></configuration></cib>");
  put("cib-2.raw", "<cib><configuration><reso");
  EXPECT_FALSE(archive_lacks(path_, "web", 0, false));
  put("cib-3.raw", "<cib><configuration><resources/></configuration></cib>");
  EXPECT_TRUE(archive_lacks(path_, "web", now - 3600, false));
  EXPECT_FALSE(archive_lacks(path_, "web", now + 3600, false));
}

TEST_F(CibArchive, TellsAMemberOfADeletionBeforeTheStopThatItCaused) {
  const auto written = [&](const char* name, const std::string& resources, int seconds_ago) {
    put(name, "<cib><configuration><resources>" + resources + "</resources></configuration></cib>");
    std::filesystem::last_write_time(
        path_ + "/" + name,
        std::filesystem::file_time_type::clock::now() - std::chrono::seconds(seconds_ago));
  };
  const std::int64_t now = std::time(nullptr);
  written("cib-1.raw", R"(<primitive id="web"/>)", 300);
  written("cib-2.raw", "", 200);
  written("cib.xml", R"(<primitive id="web"/>)", 100);
  EXPECT_TRUE(archive_lacks(path_, "web", now - 150, true));
  EXPECT_FALSE(archive_lacks(path_, "web", now - 150, false));
  EXPECT_FALSE(archive_lacks(path_, "web", now - 50, true));
}

}  // namespace
}  // namespace xvm::agent::pacemaker
