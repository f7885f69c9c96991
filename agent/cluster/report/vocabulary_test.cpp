#include "agent/cluster/report/vocabulary.hpp"

#include <gmock/gmock.h>
#include <unistd.h>

#include <cstdio>
#include <fstream>

namespace xvm::agent {
namespace {

TEST(Vocabulary, HasTheWordsOfAProgramsStringsAndNotThoseInItsCode) {
  using namespace std::string_literals;
  const std::string path = testing::TempDir() + "xvm-program-" + std::to_string(::getpid());
  std::ofstream(path) << "code\x8b\x01"
                         "Cannot open %s\n\0fence_node\0"s;
  EXPECT_EQ(words_in_files({"cannot", "code", "node", "ope", "planted"}, {"/no/such", path + "*"}),
            (Words{"cannot", "node"}));
  (void)std::remove(path.c_str());
}

}  // namespace
}  // namespace xvm::agent
