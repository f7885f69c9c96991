// Debian's own crm_simulate as an oracle: on generated clusters the model places every resource
// where Pacemaker 2.1.5 does, with the same actions. Pacemaker 3 chooses otherwise now and then
// among nodes that are as good; how often is bounded. The CIB of a mismatch is kept and named.
#include "fakes/pacemaker/oracle_cluster_test.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <unistd.h>

#include <cstdlib>
#include <filesystem>

namespace xvm::fakes::pacemaker {
namespace {

#ifdef XVM_SANITIZED
constexpr unsigned clusters = 6;
#else
constexpr unsigned clusters = 60;
#endif

class Folder {
 public:
  explicit Folder(unsigned seed)
      : path_(::testing::TempDir() + "xvm-crm-simulate-" + std::to_string(getpid()) + "-" +
              std::to_string(seed)) {
    std::filesystem::create_directories(path_);
  }
  ~Folder() {
    if (!keep) std::filesystem::remove_all(path_);
  }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  const std::string& path() const { return path_; }
  bool keep = false;

 private:
  std::string path_;
};

std::string difference(const std::set<std::string>& model, const std::set<std::string>& oracle) {
  std::string text;
  for (const std::string& x : model) text += oracle.contains(x) ? "" : "\n  model alone: " + x;
  for (const std::string& x : oracle) {
    text += model.contains(x) ? "" : "\n  crm_simulate alone: " + x;
  }
  return text;
}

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

bool runs(const std::string& command) {
  return std::system(("PATH=$PATH:/usr/sbin " + command + " >/dev/null 2>&1").c_str()) == 0;
}

void compare(Settings settings, unsigned changes) {
  if (!runs("crm_simulate --version")) {
    FAIL() << "crm_simulate does not run here; install pacemaker-cli-utils (ci/install does)";
  }
  const bool is_same_version = runs("crm_simulate --version | grep -q '^Pacemaker 2'");
  const unsigned allowed = is_same_version ? 0 : clusters / 10;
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
