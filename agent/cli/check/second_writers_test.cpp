#include "agent/cli/check/second_writers.hpp"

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

TEST(SecondWriters, AreNoFindingWhereSharingIsIntended) {
  for (const char* mark : {"<shareable/>", "<readonly/>"}) {
    EXPECT_TRUE(
        find_second_writers({writer_of("db", "/vm/a", mark), writer_of("web", "/vm/a", mark)})
            .empty());
  }
}

}  // namespace
}  // namespace xvm::agent
