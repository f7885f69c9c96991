#include "agent/command/certificates/authority_choice.hpp"

#include "agent/command/certificates/testing/fake_host.hpp"

namespace xvm::agent::certificates {
namespace {

FoundAuthority node_using(const std::string& ca) { return {read_certificates(ca).at(0).pem, ca}; }

std::string key_chosen_for(const std::vector<FoundAuthority>& nodes) {
  return choose_authority(nodes, "", "test", test_epoch).authority.key;
}

TEST(AuthorityChoice, TheCaOfMostNodesWinsOverANewerOne) {
  const std::string old_ca = create_ca("test", test_epoch - day_s);
  const std::string stray = create_ca("test", test_epoch);
  EXPECT_EQ(key_chosen_for({node_using(stray), node_using(old_ca), node_using(old_ca)}), old_ca);
}

TEST(AuthorityChoice, AStoredCaThatWasReplacedManuallyIsNotUsed) {
  const std::string own = read_certificates(create_ca("own", test_epoch)).at(0).pem;
  EXPECT_EQ(key_chosen_for({{own, create_ca("test", test_epoch)}}), "");
}

TEST(AuthorityChoice, ACaThatIsStoredButNotYetTrustedIsKept) {
  const std::string ca = create_ca("test", test_epoch);
  EXPECT_EQ(key_chosen_for({{}, {"", ca}}), ca);
}

TEST(AuthorityChoice, ACaThatExpiresSoonIsExtendedWithItsKey) {
  const std::string ca = create_ca("test", test_epoch - day_s * (365 * 30 - 100));
  const std::string chosen = key_chosen_for({node_using(ca)});
  EXPECT_EQ(id_of_key(chosen), id_of_key(ca));
  EXPECT_GT(read_certificates(chosen).at(0).valid_until, test_epoch + 3650 * day_s);
}

}  // namespace
}  // namespace xvm::agent::certificates
