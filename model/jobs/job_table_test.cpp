#include "model/jobs/job_table.hpp"

#include <gtest/gtest.h>

#include <string>

namespace xvm::jobs {
namespace {

// The CIB stores a state by the enumeration, and Boost.MSM numbers it by the order of the rows.
TEST(JobTable, NumbersItsStatesAsTheyAreStored) {
  ASSERT_EQ(state_names<JobTable>.size(), enum_count<JobState>);
  for (std::size_t i = 0; i < enum_count<JobState>; ++i) {
    std::string stored(to_text(static_cast<JobState>(i)));
    std::erase(stored, '-');
    EXPECT_STRCASEEQ(stored.c_str(), std::string(state_names<JobTable>[i]).c_str());
  }
}

}  // namespace
}  // namespace xvm::jobs
