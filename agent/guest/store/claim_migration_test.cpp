#include "agent/guest/store/claim_migration.hpp"

#include "agent/guest/store/node_version.hpp"
#include "agent/system/files/testing/real_folder.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr const char* beside_old_node =
    "n3 has ha-xvm 0.1.0, so claims cannot be migrated from the CIB: upgrade it there, and "
    "start the service ha-xvm";

// Three nodes with the property sets that 0.1.0 wrote for web. n3 has not published a version.
class ClaimsInCib : public RealFolder {
 protected:
  ClaimsInCib() {
    std::filesystem::create_directory(path_ + "/attributes");
    std::filesystem::create_symlink(XVM_CIBADMIN_FAKE, path_ + "/cibadmin");
    std::string states;
    for (const std::string node : {"n1", "n2", "n3"}) {
      std::filesystem::create_directory(path_ + "/" + node);
      std::filesystem::create_symlink(XVM_ATTRD_FAKE, programs(node).attributes);
      states += fmt::format(
          R"(<node_state uname="{0}" join="member"><lrm><lrm_resources>)"
          R"(<lrm_resource provider="ha-xvm" type="guest"><lrm_rsc_op id="{0}" rc-code="7"/>)"
          "</lrm_resource></lrm_resources></lrm></node_state>",
          node);
    }
    std::ifstream sample(XVM_SOURCE_DIR
                         "/agent/package/records/format-1-in-cluster/crm_config.xml");
    put("cib.xml", fmt::format(R"(<cib have-quorum="1"><configuration>{}<nodes/></configuration>)"
                               "<status>{}</status></cib>",
                               std::string(std::istreambuf_iterator<char>(sample), {}), states));
    upgrade("n2");
  }

  RecordPrograms programs(const std::string& node) const {
    return {path_ + "/" + node + "/attrd_updater", path_ + "/cibadmin"};
  }
  NodeRecord on(const std::string& node) const {
    return {"claim", "web", path_ + "/" + node, programs(node)};
  }
  ClusterRecord in_cib() const { return {"claim", "web", path_ + "/cibadmin"}; }
  ClaimMigration service_on(const std::string& node) {
    return {path_ + "/" + node, [this] { return is_idle; }, programs(node)};
  }
  void upgrade(const std::string& node) const {
    EXPECT_TRUE(publish_own_version(programs(node).attributes));
  }
  void change_cib(const std::string& from, const std::string& to) const {
    std::string cib = get("cib.xml");
    put("cib.xml", cib.replace(cib.find(from), from.size(), to));
  }
  void set_n3(const std::string& state) const {
    change_cib(R"(uname="n3" join="member")", R"(uname="n3" )" + state);
  }
  // As a release from 1.0 to 1.2 did beside 0.1.0.
  void publish_flagged(const records::NodeCopy& copy) const {
    std::string line = print_copy(copy);
    line.replace(line.find(":-:"), 3, ":m:");
    EXPECT_TRUE(PrivateAttribute("ha-xvm-claim.web", programs("n2").attributes).write(line));
  }
  void start_cold() const { std::filesystem::remove_all(path_ + "/attributes/ha-xvm-claim.web"); }

  bool is_idle = true;
};

TEST_F(ClaimsInCib, MoveToTheNodesUnchanged) {
  upgrade("n3");
  const std::string claim = in_cib().newest().text;
  ASSERT_THAT(claim, HasSubstr(R"("owner": "n2")"));
  EXPECT_THAT(service_on("n1").attend(0), HasSubstr("migrated the claims"));
  EXPECT_THAT(get("cib.xml"), Not(HasSubstr("set id=\"ha-xvm-")));
  const NodeRecord owner("guest", "11111111-2222-4333-8444-555555555555", path_, programs("n3"));
  EXPECT_THAT(owner.newest().text, HasSubstr(R"("resource": "web")"));
  std::filesystem::remove(path_ + "/attributes/ha-xvm-claim.web/n1");
  EXPECT_EQ(on("n3").newest().text, claim) << "without the node that migrated it";
  start_cold();
  EXPECT_EQ(on("n1").newest().text, claim);
}

TEST_F(ClaimsInCib, AreNotLookedForAfterTheirMigrationUntilTheServiceFindsOne) {
  upgrade("n3");
  ASSERT_THAT(service_on("n1").attend(0), HasSubstr("migrated the claims"));
  ASSERT_EQ(ClusterRecord("claim", "db", path_ + "/cibadmin").link(1, "old").end, LinkEnd::linked);
  const NodeRecord db("claim", "db", path_ + "/n1", programs("n1"));
  EXPECT_EQ(db.newest().number, 0U);
  EXPECT_THAT(service_on("n1").attend(0), HasSubstr("migrated the claims"));
  EXPECT_EQ(db.newest().text, "old\n");
}

TEST_F(ClaimsInCib, AreOnlyReadBesideAnOldNode) {
  ClaimMigration service = service_on("n1");
  EXPECT_EQ(service.attend(0), beside_old_node);
  EXPECT_EQ(service.attend(100), "");
  const Linking refused = on("n1").link(2, "new");
  EXPECT_EQ(refused.end, LinkEnd::failed);
  EXPECT_EQ(refused.status.text, beside_old_node);
  EXPECT_EQ(on("n1").keep(true).text, beside_old_node);
  ASSERT_EQ(in_cib().link(2, "old").end, LinkEnd::linked);
  EXPECT_EQ(on("n1").newest().text, "old\n");
  upgrade("n3");
  EXPECT_THAT(service.attend(200), HasSubstr("migrated the claims"));
  EXPECT_EQ(on("n2").newest().text, "old\n");
}

TEST_F(ClaimsInCib, WaitForARemoteNodeToo) {
  set_n3(R"(remote_node="true" in_ccm="1767000000")");
  EXPECT_EQ(service_on("n1").attend(0), beside_old_node);
}

TEST_F(ClaimsInCib, DoNotWaitForANodeWithoutTheAgent) {
  change_cib(R"(id="n3" rc-code="7")", R"(id="n3" rc-code="5")");
  EXPECT_EQ(on("n1").link(2, "new").end, LinkEnd::linked);
}

TEST_F(ClaimsInCib, DoNotWaitForAnOfflineNodeButNoticeWhatItClaimsLater) {
  set_n3(R"(join="down")");
  EXPECT_THAT(service_on("n1").attend(0), HasSubstr("migrated the claims"));
  change_cib(R"(join="down")", R"(join="member")");
  EXPECT_TRUE(on("n1").check_not_in_use_in_cib());
  ASSERT_EQ(in_cib().link(1, "n3 has it").end, LinkEnd::linked);
  EXPECT_EQ(on("n1").check_not_in_use_in_cib().text, beside_old_node);
  EXPECT_EQ(service_on("n2").attend(0), beside_old_node);
  EXPECT_EQ(in_cib().newest().text, "n3 has it\n");
}

TEST_F(ClaimsInCib, AreMigratedByTheFirstWriteWithoutAnyService) {
  upgrade("n3");
  EXPECT_EQ(on("n1").link(1, "late").end, LinkEnd::taken);
  EXPECT_EQ(on("n1").link(2, "new").end, LinkEnd::linked);
  EXPECT_EQ(on("n2").newest().text, "new\n");
  EXPECT_THAT(service_on("n2").attend(0), HasSubstr("migrated the claims"));
  EXPECT_EQ(on("n3").newest().text, "new\n");
}

TEST_F(ClaimsInCib, WaitUntilPacemakerIsIdleAndHasQuorum) {
  upgrade("n3");
  ClaimMigration service = service_on("n1");
  is_idle = false;
  EXPECT_EQ(service.attend(0), "");
  is_idle = true;
  change_cib(R"(have-quorum="1")", R"(have-quorum="0")");
  EXPECT_EQ(service.attend(100), "");
  change_cib(R"(have-quorum="0")", R"(have-quorum="1")");
  EXPECT_EQ(in_cib().newest().number, 1U);
  EXPECT_THAT(service.attend(200), HasSubstr("migrated the claims"));
}

TEST_F(ClaimsInCib, OutrankTheCopiesOfAnUnfinishedUpgrade) {
  upgrade("n3");
  publish_flagged({1, "flagged"});
  ASSERT_EQ(in_cib().link(2, "old").end, LinkEnd::linked);
  change_cib(R"(have-quorum="1")", R"(have-quorum="0")");
  EXPECT_TRUE(on("n1").newest().is_recalled);
  EXPECT_FALSE(on("n1").keep(true));
  change_cib(R"(have-quorum="0")", R"(have-quorum="1")");
  EXPECT_EQ(on("n1").newest().text, "old\n");
  publish_flagged({3, "newer"});
  EXPECT_THAT(service_on("n1").attend(0), HasSubstr("migrated the claims"));
  EXPECT_EQ(on("n3").newest().text, "newer\n");
}

TEST_F(ClaimsInCib, CountNoMoreWhenAnOldConfigurationIsRestored) {
  upgrade("n3");
  const std::string saved = get("cib.xml");
  EXPECT_THAT(service_on("n1").attend(0), HasSubstr("migrated the claims"));
  ASSERT_EQ(on("n1").link(2, "today").end, LinkEnd::linked);
  put("cib.xml", saved);
  change_cib(R"(id="ha-xvm-claim.web.1")", R"(id="ha-xvm-claim.web.9")");
  EXPECT_EQ(on("n2").newest().text, "today\n");
  start_cold();
  EXPECT_EQ(on("n1").newest().text, "today\n");
}

// It is killed before each call of Pacemaker's tools in turn.
TEST_F(ClaimsInCib, AreTheSameForEveryNodeWhereverTheMigrationIsKilled) {
  upgrade("n1");
  upgrade("n3");
  const std::string saved = get("cib.xml");
  const std::string claim = in_cib().newest().text;
  for (const auto& [name, real] : {std::pair("dying_attrd", programs("n1").attributes),
                                   std::pair("dying_cibadmin", programs("n1").configuration)}) {
    put(name, fmt::format("#!/bin/sh\nread left pid <{0}\n"
                          "[ $left -gt 0 ] || {{ kill -KILL $pid; exit; }}\n"
                          "echo $((left - 1)) $pid >{0}\nexec {1} \"$@\"\n",
                          path_ + "/calls", real));
    std::filesystem::permissions(path_ + "/" + name, std::filesystem::perms::owner_all);
  }
  const RecordPrograms dying{path_ + "/dying_attrd", path_ + "/dying_cibadmin"};
  int calls = 0;
  for (bool has_ended = false; !has_ended && calls < 40; ++calls) {
    SCOPED_TRACE(calls);
    put("cib.xml", saved);
    start_cold();
    std::filesystem::remove_all(path_ + "/n1/.records");
    std::filesystem::remove_all(path_ + "/n2/.records");
    Child migration([&] {
      put("calls", fmt::format("{} {}\n", calls, ::getpid()));
      return NodeRecord("claim", "web", path_ + "/n1", dying).move_out_of_cib() ? 0 : 1;
    });
    has_ended = migration.wait() == 0;
    for (const char* node : {"n1", "n2", "n3"}) EXPECT_EQ(on(node).newest().text, claim) << node;
    EXPECT_TRUE(on("n2").move_out_of_cib());
    EXPECT_EQ(on("n3").newest().text, claim);
  }
  EXPECT_THAT(calls, testing::AllOf(testing::Gt(5), testing::Lt(40)));
}

}  // namespace
}  // namespace xvm::agent
