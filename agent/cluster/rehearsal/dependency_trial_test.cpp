#include "agent/cluster/rehearsal/dependency_trial.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

TEST(DependencyTrial, LooksForAnInitScriptAndNotForAUnitOfItsName) {
  const auto trial = [](const char* primitive) {
    pugi::xml_document document;
    (void)document.load_string(primitive);
    return try_dependency({}, document.first_child(), "/bin");
  };
  EXPECT_EQ(trial("<primitive class='lsb' type='sh'/>"), "");
  EXPECT_EQ(trial("<primitive class='service' type='sh'/>"), "");
  EXPECT_EQ(trial("<primitive class='lsb' type='proxy'/>"),
            "/bin/proxy is missing or not executable");
}

}  // namespace
}  // namespace xvm::agent
