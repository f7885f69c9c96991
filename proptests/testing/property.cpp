#include "proptests/testing/property.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <fstream>
#include <sstream>

namespace xvm {
namespace {

constexpr std::uint64_t usual_seed = 2008;
constexpr int usual_share = 100;  // RapidCheck's own max_success

rc::detail::TestParams params_for(int cases) {
  rc::detail::TestParams params = rc::detail::configuration().testParams;
  if (std::getenv("RC_PARAMS") == nullptr) params.seed = usual_seed;
#ifdef XVM_SANITIZED
  cases /= 20;
#endif
  params.maxSuccess = std::max(1, cases * params.maxSuccess / usual_share);
  return params;
}

std::string own_path() {
  std::string line;
  std::getline(std::ifstream("/proc/self/cmdline"), line, '\0');
  return line;
}

}  // namespace

std::string repeat_command() {
  const auto* test = testing::UnitTest::GetInstance()->current_test_info();
  const rc::detail::TestParams params = params_for(usual_share);
  return fmt::format("RC_PARAMS='seed={} max_success={}' {} --gtest_filter={}.{}", params.seed,
                     rc::detail::configuration().testParams.maxSuccess, own_path(),
                     test->test_suite_name(), test->name());
}

testing::AssertionResult holds(int cases, const std::function<void()>& property) {
  const auto* test = testing::UnitTest::GetInstance()->current_test_info();
  const rc::detail::TestMetadata about{fmt::format("{}/{}", test->test_suite_name(), test->name()),
                                       test->name()};
  const auto result =
      rc::detail::checkTestable([&property] { property(); }, about, params_for(cases));
  if (result.is<rc::detail::SuccessResult>()) return testing::AssertionSuccess();
  std::ostringstream text;
  rc::detail::printResultMessage(result, text);
  return testing::AssertionFailure() << text.str() << "\nagain: " << repeat_command();
}

}  // namespace xvm
