#include "model/text/typed_values.hpp"

#include <gmock/gmock.h>

namespace xvm::text {
namespace {

using testing::HasSubstr;

std::string reading_of(const Amount& amount) {
  return amount ? std::to_string(*amount) : amount.error();
}

TEST(TypedDurations, HaveOneValueInEverySpelling) {
  for (const char* typed : {"5400", "90m", "90 min", "1h30m", "1 Hour 30 minutes", "1.5h", "1,5 h",
                            " 5400s\r\n", "PT1H30M", "5400000ms"})
    EXPECT_EQ(reading_of(parse_duration_ms(typed)), "5400000") << typed;
  EXPECT_EQ(reading_of(parse_duration_ms("1d")), "86400000");
  EXPECT_EQ(reading_of(parse_duration_ms("300", 1)), "300");
}

TEST(TypedDurations, AreRefusedWithTheReason) {
  for (const char* typed : {"1:30", "1h30", "1 30", "1,500"})
    EXPECT_THAT(reading_of(parse_duration_ms(typed)), HasSubstr("is ambiguous: ")) << typed;
  for (const char* typed : {"", "h", "-1", "1y", "1..5s", "1.", "soon"})
    EXPECT_THAT(reading_of(parse_duration_ms(typed)), HasSubstr("is not a duration")) << typed;
}

TEST(TypedSizes, AreBinaryInEverySpelling) {
  for (const char* typed : {"8192", "8G", "8g", "8GB", "8 GiB", "8192 MB", "8388608KiB", "8.0G"})
    EXPECT_EQ(reading_of(parse_size_mib(typed)), "8192") << typed;
  EXPECT_EQ(reading_of(parse_size_mib("1.5G")), "1536");
  EXPECT_EQ(reading_of(parse_size_mib("1k")), "1");
  EXPECT_THAT(reading_of(parse_size_mib("8,192")), HasSubstr("is ambiguous"));
  for (const char* typed : {"", "8 Gbit", "8G 1M", "-8G"})
    EXPECT_THAT(reading_of(parse_size_mib(typed)), HasSubstr("is not a size")) << typed;
}

TEST(TypedAmounts, DoNotOverflow) {
  const std::string huge(400, '9');
  EXPECT_EQ(reading_of(parse_duration_ms(huge + "w")), "1000000000000000");
  EXPECT_EQ(reading_of(parse_size_mib(huge + "." + huge + "T")), "1000000000000000");
}

TEST(TypedBooleans, ArePacemakersWordsInAnyCase) {
  EXPECT_EQ(parse_boolean("True"), true);
  EXPECT_EQ(parse_boolean(" OFF"), false);
  EXPECT_EQ(parse_boolean("maybe"), std::nullopt);
}

}  // namespace
}  // namespace xvm::text
