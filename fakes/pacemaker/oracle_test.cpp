// Debian's own crm_simulate as an oracle: on generated clusters the model places every resource
// where Pacemaker 2.1.5 does, with the same actions. Pacemaker 3 chooses otherwise now and then
// among nodes that are as good; how often is bounded. The CIB of a mismatch is kept and named.
#include "fakes/pacemaker/oracle_cluster_test.hpp"
#include "fakes/pacemaker/oracle_tools_test.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::fakes::pacemaker {
namespace {

#ifdef XVM_SANITIZED
constexpr unsigned clusters = 6;
#else
constexpr unsigned clusters = 60;
#endif

// Empty: both agree. Else what differs, and where the CIB is.
std::string disagreement(Twins& twins, unsigned seed) {
  const Outcome model = twins.model();
  const Outcome oracle = twins.crm_simulate();
  if (model == oracle) return {};
  return "cluster " + std::to_string(seed) + " after:" + twins.changes() + oracle.trouble +
         difference(model.actions, oracle.actions) + difference(model.placed, oracle.placed) +
         "\n  CIB: " + twins.cib_file() + "\n  see: crm_simulate -S -s -x " + twins.cib_file() +
         "\n";
}

void compare(Settings settings, unsigned changes) {
  if (!runs("crm_simulate --version")) {
    FAIL() << "crm_simulate does not run here; install pacemaker-cli-utils (ci/install does)";
  }
  const unsigned allowed = is_pacemaker_2() ? 0 : clusters / 10;
  unsigned differ = 0;
  std::string differences;
  for (unsigned seed = 1; seed <= clusters; ++seed) {
    Folder folder(seed);
    Twins twins(seed, folder.path(), settings);
    std::string found = disagreement(twins, seed);
    for (unsigned i = 0; found.empty() && i < changes; ++i) {
      twins.change();
      found = disagreement(twins, seed);
    }
    folder.keep = !found.empty();
    differ += found.empty() ? 0 : 1;
    differences += found;
  }
  EXPECT_LE(differ, allowed) << differences;
}

TEST(Oracle, the_model_does_what_crm_simulate_does) { compare(Settings::any, 2); }

TEST(Oracle, also_for_protected_guests_with_failed_migrations_holds_and_expiring_failures) {
  compare(Settings::protect, 10);
}

}  // namespace
}  // namespace xvm::fakes::pacemaker
