#include "agent/guest/control/guest_care.hpp"

#include "agent/system/process/testing/command_folder.hpp"

namespace xvm::agent {
namespace {

using node::Care;

class CareOfAGuest : public CommandFolder {
 protected:
  Care after(const std::string& crm_mon) const {
    script("crm_mon", crm_mon);
    return ask_care("web", {path_});
  }
  Care of(const std::string& attributes) const {
    return after("echo \"<r><nodes><node name='n1'/></nodes><resources><resource " + attributes +
                 "/></resources></r>\"");
  }
};

TEST_F(CareOfAGuest, IsWhatCrmMonSays) {
  EXPECT_EQ(of("id='web' managed='true'"), Care::managed);
  EXPECT_EQ(of("id='web' managed='false'"), Care::unmanaged);
  EXPECT_EQ(of("id='web' blocked='true'"), Care::unmanaged);
  EXPECT_EQ(of("id='db'"), Care::no_cluster);
}

TEST_F(CareOfAGuest, IsNobodysOnlyWherePacemakerDoesNotRun) {
  EXPECT_EQ(after("exit 102"), Care::no_cluster);
  EXPECT_EQ(ask_care("web", {at("not-installed")}), Care::no_cluster);
  EXPECT_EQ(after("exit 1"), Care::silent);
  EXPECT_EQ(after("echo no XML"), Care::silent);
  script("crm_mon", "exec sleep 600");
  EXPECT_EQ(ask_care("web", {path_, 100}), Care::silent);
}

}  // namespace
}  // namespace xvm::agent
