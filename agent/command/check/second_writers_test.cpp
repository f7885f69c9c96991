#include "agent/command/check/second_writers.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

InquiredGuest writer_of(const std::string& name, const std::string& file,
                        const std::string& mark = "") {
  return {.guest = {.resource = name},
          .definition = "<domain><devices><disk><source file='" + file + "'/><target dev='vda'/>" +
                        mark + "</disk></devices></domain>"};
}

TEST(SecondWriters, AreDataLossForBothGuests) {
  const auto found = find_second_writers(
      {writer_of("db", "/vm/a"), writer_of("mail", "/vm/b"), writer_of("web", "/vm/a")});
  ASSERT_EQ(found.size(), 2u);
  EXPECT_EQ(found[1].resource, "web");
  EXPECT_EQ(found[1].severity, Severity::data_loss);
  EXPECT_THAT(found[1].text, testing::StartsWith("db and web write to the same disk /vm/a"));
}

TEST(SecondWriters, IncludeWhatRunsUnderAnyAgent) {
  const InquiredGuest web = writer_of("web", "/vm/a");
  const auto found = find_second_writers({web}, {{"old", "1234", web.definition}});
  ASSERT_EQ(found.size(), 1u);
  EXPECT_THAT(found[0].text, testing::StartsWith("old and web write to the same disk /vm/a"));
  EXPECT_TRUE(find_second_writers({web}, {{"itself", web.guest.uuid, web.definition}}).empty());
}

TEST(SecondWriters, AreFoundOnNetworkDisks) {
  const auto writer = [](const char* name, const std::string& source, const std::string& hosts) {
    return InquiredGuest{.guest = {.resource = name},
                         .definition = "<domain><devices><disk><source " + source + ">" + hosts +
                                       "</source><target dev='vda'/></disk></devices></domain>"};
  };
  const std::string image = "protocol='rbd' name='vms/a'";
  const auto found = find_second_writers(
      {writer("db", image, "<host name='m1'/><host name='m2' port='6789'/>"),
       writer("web", image, "<host name='m2'/><host name='m1'/>"),
       writer("other-image", "protocol='rbd' name='vms/b'", "<host name='m1'/><host name='m2'/>"),
       writer("other-cluster", image, "<host name='m9'/>"),
       writer("one-port", "protocol='nbd'", "<host name='s'/>"),
       writer("next-port", "protocol='nbd'", "<host name='s' port='10810'/>")});
  ASSERT_EQ(found.size(), 2u);
  EXPECT_THAT(found[0].text,
              testing::StartsWith("db and web write to the same disk rbd://m1,m2/vms/a"));
}

TEST(SecondWriters, AreOnlyAWarningWhileOneIsDisabled) {
  InquiredGuest db = writer_of("db", "/vm/a");
  db.guest.is_disabled = true;
  EXPECT_EQ(find_second_writers({db, writer_of("web", "/vm/a")}).at(1).severity, Severity::warning);
}

TEST(SecondWriters, AreNoFindingWhereSharingIsIntended) {
  for (const char* mark : {"<shareable/>", "<readonly/>"}) {
    EXPECT_TRUE(
        find_second_writers({writer_of("db", "/vm/a", mark), writer_of("web", "/vm/a", mark)})
            .empty());
  }
}

}  // namespace
}  // namespace xvm::agent
