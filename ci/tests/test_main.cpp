// The main() of every test program. GoogleTest's own succeeds when a filter matches no test.
#include <gtest/gtest.h>

#include <cstdio>

int main(int argc, char** argv) {
  testing::InitGoogleTest(&argc, argv);
  const int code = RUN_ALL_TESTS();
  if (code != 0 || testing::UnitTest::GetInstance()->test_to_run_count() > 0) return code;
  std::fprintf(stderr, "%s: no test was selected\n", argv[0]);
  return 1;
}
