// The same sentences on a stand-in and, with XVM_REAL_CIB=1 on a node of a cluster, on Pacemaker.
#include "agent/guest/store/admin_folder.hpp"

#include "agent/system/files/testing/real_folder.hpp"
#include "agent/system/process/command_run.hpp"

#include <gmock/gmock.h>

#include <barrier>
#include <cstdlib>
#include <fstream>
#include <thread>

namespace xvm::agent {
namespace {

using testing::HasSubstr;

constexpr const char* usual_cib =
    R"(<cib have-quorum="1"><configuration><crm_config/><nodes><node id="1" uname="n1"/></nodes>)"
    R"(</configuration>)"
    R"(<status><node_state uname="n1" join="member"/></status></cib>)";

bool is_real() { return std::getenv("XVM_REAL_CIB") != nullptr; }

class Records : public RealFolder {
 protected:
  Records() {
    if (is_real()) return;
    std::filesystem::create_symlink(XVM_CIBADMIN_FAKE, path_ + "/cibadmin");
    put("cib.xml", usual_cib);
  }
  ~Records() override { (void)web().remove(); }

  std::string program() const { return is_real() ? cibadmin_path : path_ + "/cibadmin"; }
  // Nobody else has it, also where tests of two nodes run at once.
  ClusterRecord web() const { return {"test", name_, program()}; }
  // A cluster that has lost something is made by the stand-in alone.
  void set_cib(const std::string& from, const std::string& to) const {
    std::string cib = get("cib.xml");
    cib.replace(cib.find(from), from.size(), to);
    put("cib.xml", cib);
  }

  std::string name_ = "web-" + random_nonce();
};

TEST_F(Records, AreReadAsTheyWereLinkedButForTheirLineEnds) {
  const std::string text = "{\n  \"a\": \"<&'\\\" \\u00fc  x\",\n  \"b\": [1]\n}\n";
  EXPECT_EQ(web().link(1, text).end, LinkEnd::linked);
  EXPECT_EQ(web().newest().text, "{\"a\": \"<&'\\\" \\u00fc  x\",\"b\": [1]}\n");
  EXPECT_EQ(web().link(2, "two").end, LinkEnd::linked);
  EXPECT_EQ(web().newest().number, 2u);
  EXPECT_EQ(web().newest().text, "two\n");
}

TEST_F(Records, MayHaveUmlautsInTheirNamesAndTexts) {
  name_ = "büro-" + name_;
  EXPECT_EQ(web().link(1, R"({"a": "büro 𝄞", "b": 1})").end, LinkEnd::linked);
  EXPECT_EQ(web().newest().text, "{\"a\": \"b\\u00fcro \\ud834\\udd1e\", \"b\": 1}\n");
  EXPECT_TRUE(web().remove());
  EXPECT_EQ(web().newest().number, 0u);
}

TEST_F(Records, OfOneKindAreFoundTogether) {
  ASSERT_EQ(web().link(1, "mine").end, LinkEnd::linked);
  EXPECT_THAT(all_of_kind("test", program()).names, testing::Contains(name_));
  EXPECT_TRUE(all_of_kind("nothing", program()).status);
  EXPECT_TRUE(web().remove());
  EXPECT_EQ(web().newest().number, 0u);
}

TEST_F(Records, BeginAnewInASetThatWasEmptied) {
  ASSERT_EQ(web().link(1, "a").end, LinkEnd::linked);
  const std::string pair = "//nvpair[@id='ha-xvm-test." + name_ + ".1']";
  ASSERT_TRUE(
      run_command({.program = program(), .words = {"--delete", "--xpath", pair}}).succeeded());
  EXPECT_EQ(web().newest().status.text, "");
  EXPECT_EQ(web().newest().number, 0U);
  EXPECT_EQ(web().link(1, "b").end, LinkEnd::linked);
  EXPECT_EQ(web().newest().text, "b\n");
}

TEST_F(Records, AreSeenAtOneMomentUntilSomebodyLinks) {
  ASSERT_EQ(web().link(1, "a").end, LinkEnd::linked);
  const RecordCache cache;
  EXPECT_EQ(web().newest().number, 1u);
  if (!is_real()) set_cib(name_ + ".1", name_ + ".7");
  EXPECT_EQ(web().newest().number, 1u);
  EXPECT_EQ(web().link(2, "b").end, is_real() ? LinkEnd::linked : LinkEnd::taken);
  EXPECT_EQ(web().newest().number, is_real() ? 2u : 7u);
}

TEST_F(Records, HaveNamesThatAClusterAccepts) {
  for (const char* name : {"", "a b", "a\"]", "a/b"}) {
    const ClusterRecord strange("test", name, program());
    EXPECT_EQ(strange.newest().status.fault, FileFault::wrong_kind) << name;
    EXPECT_EQ(strange.link(1, "x").end, LinkEnd::failed) << name;
  }
}

// What the machines count on, wherever their claims are.
enum class Store : std::uint8_t { folder, cluster };

class RecordsOfEitherStore : public Records, public testing::WithParamInterface<Store> {
 protected:
  Linking link(std::uint32_t number, const std::string& line) const {
    if (GetParam() == Store::cluster) return web().link(number, line + "\n");
    return link_claim_file(open_folder(path_).folder, number, line + "\n");
  }
  NumberedText newest() const {
    if (GetParam() == Store::cluster) return web().newest();
    const NewestClaimFile file = newest_claim_file(open_folder(path_).folder);
    return {file.status, file.epoch, file.text};
  }
};

INSTANTIATE_TEST_SUITE_P(, RecordsOfEitherStore, testing::Values(Store::folder, Store::cluster),
                         [](const auto& tested) { return std::string(to_text(tested.param)); });

TEST_P(RecordsOfEitherStore, AreNoneAtFirst) {
  const NumberedText none = newest();
  EXPECT_TRUE(none.status) << none.status.text;
  EXPECT_EQ(none.number, 0u);
}

TEST_P(RecordsOfEitherStore, AreLostToWhoeverLinkedTheNumberFirst) {
  ASSERT_EQ(link(1, "a").end, LinkEnd::linked);
  ASSERT_EQ(link(2, "b").end, LinkEnd::linked);
  const Linking late = link(2, "late");
  EXPECT_EQ(late.end, LinkEnd::taken);
  EXPECT_EQ(late.status.fault, FileFault::exists);
  EXPECT_EQ(link(1, "later").end, LinkEnd::taken);
  EXPECT_EQ(newest().text, "b\n");
}

TEST_P(RecordsOfEitherStore, AreWonWhenTheNumberHoldsOurNonce) {
  ASSERT_EQ(link(1, "nonce a").end, LinkEnd::linked);
  EXPECT_EQ(link(1, "nonce a").end, LinkEnd::linked);
}

TEST_P(RecordsOfEitherStore, LeaveNoGaps) {
  ASSERT_EQ(link(1, "a").end, LinkEnd::linked);
  EXPECT_EQ(link(3, "c").end, LinkEnd::failed);
  EXPECT_NE(link(0, "z").end, LinkEnd::linked);
  EXPECT_EQ(newest().number, 1u);
}

TEST_P(RecordsOfEitherStore, HaveOneWinnerForEachNumber) {
  constexpr std::uint32_t numbers = 10;
  std::array<std::array<LinkEnd, numbers>, 2> ends{};
  std::barrier together(2);
  const auto contend = [&](std::size_t self) {
    for (std::uint32_t n = 1; n <= numbers; ++n) {
      ends[self][n - 1] = link(n, "writer " + std::to_string(self)).end;
      together.arrive_and_wait();
    }
  };
  std::thread other(contend, 1);
  contend(0);
  other.join();
  for (std::uint32_t n = 0; n < numbers; ++n) {
    const bool first = ends[0][n] == LinkEnd::linked;
    const bool second = ends[1][n] == LinkEnd::linked;
    EXPECT_NE(first, second) << n + 1;
  }
}

class LostRecords : public Records {
 protected:
  void SetUp() override {
    if (is_real()) GTEST_SKIP() << "a real cluster is not made to lose its records here";
  }
};

TEST_F(LostRecords, CountForNothingWithoutQuorum) {
  ASSERT_EQ(web().link(1, "a").end, LinkEnd::linked);
  set_cib(R"(have-quorum="1")", R"(have-quorum="0")");
  EXPECT_THAT(web().newest().status.text,
              HasSubstr("with quorum, so its records cannot be trusted"));
  EXPECT_EQ(web().link(2, "b").end, LinkEnd::failed);
  EXPECT_FALSE(all_of_kind("test", program()).status);
  EXPECT_FALSE(web().remove());
  set_cib(R"(have-quorum="0")", R"(have-quorum="true")");
  EXPECT_EQ(web().newest().text, "a\n");
}

TEST_F(LostRecords, CountWhereTheClusterIgnoresItsQuorum) {
  set_cib(R"(have-quorum="1")", R"(have-quorum="0")");
  set_cib("<crm_config/>", R"(<crm_config><cluster_property_set id="options">)"
                           R"(<nvpair name="no-quorum-policy" value="ignore"/>)"
                           "</cluster_property_set></crm_config>");
  EXPECT_EQ(web().link(1, "a").end, LinkEnd::linked);
  EXPECT_EQ(web().newest().text, "a\n");
}

// It has the records of before on its disk until the others tell it the present ones.
TEST_F(LostRecords, CountForNothingOnANodeThatHasNotJoined) {
  ASSERT_EQ(web().link(1, "a").end, LinkEnd::linked);
  set_cib(R"(join="member")", R"(join="down")");
  EXPECT_THAT(web().newest().status.text, HasSubstr("not in a partition with quorum"));
  EXPECT_EQ(web().link(2, "b").end, LinkEnd::failed);
}

TEST_F(LostRecords, AreUnknownWhereNoClusterAnswers) {
  std::filesystem::remove(path_ + "/cib.xml");
  EXPECT_FALSE(web().newest().status);
  EXPECT_NE(web().link(1, "a").end, LinkEnd::linked);
  const ClusterRecord none("test", name_, path_ + "/none");
  EXPECT_EQ(none.newest().status.fault, FileFault::missing);
  EXPECT_EQ(none.link(2, "a").end, LinkEnd::failed);
}

TEST_F(LostRecords, AreDamagedRatherThanNone) {
  ASSERT_EQ(web().link(1, "a").end, LinkEnd::linked);
  set_cib(name_ + ".1", name_ + ".x");
  EXPECT_THAT(web().newest().status.text, HasSubstr("is corrupt"));
}

}  // namespace
}  // namespace xvm::agent
