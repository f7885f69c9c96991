// On a stand-in and, with XVM_REAL_CIB=1 on a node of a cluster, on Pacemaker.
#include "agent/guest/store/node_record.hpp"

#include "agent/system/files/testing/real_folder.hpp"

#include <gmock/gmock.h>

#include <barrier>
#include <cstdlib>
#include <thread>

namespace xvm::agent {
namespace {

class NodeRecords : public RealFolder {
 protected:
  NodeRecords() {
    std::filesystem::create_directory(path_ + "/attributes");
    std::filesystem::create_symlink(XVM_CIBADMIN_FAKE, path_ + "/cibadmin");
    put("cib.xml", R"(<cib have-quorum="1"><configuration><crm_config/><nodes/></configuration>)"
                   R"(<status><node_state uname="n1" join="member"/></status></cib>)");
    for (const std::string node : {"/n1", "/n2", "/n3"}) {
      std::filesystem::create_directory(path_ + node);
      std::filesystem::create_symlink(XVM_ATTRD_FAKE, path_ + node + "/attrd_updater");
    }
  }

  static bool has_cluster() { return std::getenv("XVM_REAL_CIB") != nullptr; }
  RecordPrograms programs(const std::string& node) const {
    if (has_cluster()) return {};
    return {path_ + "/" + node + "/attrd_updater", path_ + "/cibadmin"};
  }
  NodeRecord on(const std::string& node) const {
    return {"test", name_, path_ + "/" + node, programs(node)};
  }
  ClusterRecord in_cib() const { return {"test", name_, programs("n1").configuration}; }

  std::string name_ = "web-" + random_nonce();
};

TEST_F(NodeRecords, AreReadAsTheyWereLinkedAndLeaveTheConfigurationAlone) {
  name_ = "büro-" + name_;
  EXPECT_EQ(on("n1").newest().status.text, "");
  EXPECT_EQ(on("n1").newest().number, 0U);
  EXPECT_EQ(on("n1").link(1, "{\n  \"a\": \"<&'ü value=\\\"\"\n}\n").end, LinkEnd::linked);
  EXPECT_EQ(on("n2").newest().text, "{\"a\": \"<&'\\u00fc value=\\\"\"}\n");
  EXPECT_FALSE(on("n2").newest().is_recalled);
  EXPECT_EQ(in_cib().newest().number, 0U);
}

TEST_F(NodeRecords, GiveANumberOnce) {
  ASSERT_EQ(on("n1").link(1, "a").end, LinkEnd::linked);
  ASSERT_EQ(on("n2").link(2, "b").end, LinkEnd::linked);
  EXPECT_EQ(on("n2").link(2, "b").end, LinkEnd::linked);
  EXPECT_EQ(on("n1").link(2, "late").end, LinkEnd::taken);
  EXPECT_EQ(on("n1").link(1, "later").end, LinkEnd::taken);
  EXPECT_EQ(on("n1").newest().text, "b\n");
}

TEST_F(NodeRecords, AreNotRecalledOnceRemoved) {
  ASSERT_EQ(on("n2").link(1, "a").end, LinkEnd::linked);
  EXPECT_EQ(on("n1").remove().text, "");
  EXPECT_EQ(on("n2").newest().number, 0U);
  EXPECT_EQ(on("n2").link(1, "b").end, LinkEnd::linked);
  EXPECT_EQ(on("n1").newest().text, "b\n");
}

class RecordsOfLostNodes : public NodeRecords {
 protected:
  void SetUp() override {
    if (has_cluster()) GTEST_SKIP() << "one process cannot be several real nodes";
  }
  std::string value_on(const std::string& node) const {
    return "attributes/ha-xvm-test." + name_ + "/" + node;
  }
  void lose(const std::string& node) const {
    std::filesystem::remove(path_ + "/" + value_on(node));
  }
};

TEST_F(RecordsOfLostNodes, OutlastTheirWriterAndThenHisDeputy) {
  ASSERT_EQ(on("n1").link(1, "a", "n2").end, LinkEnd::linked);
  lose("n1");
  EXPECT_EQ(on("n3").newest().text, "a\n");
  EXPECT_TRUE(on("n1").keep(false));
  lose("n2");
  EXPECT_EQ(on("n3").newest().text, "a\n");
}

TEST_F(RecordsOfLostNodes, AreRecalledAfterAColdStartAndPublishedWhereTheGuestIs) {
  ASSERT_EQ(on("n1").link(7, "a").end, LinkEnd::linked);
  lose("n1");
  EXPECT_EQ(on("n1").newest().number, 7U);
  EXPECT_TRUE(on("n1").newest().is_recalled);
  EXPECT_TRUE(on("n1").keep(false));
  EXPECT_EQ(on("n2").newest().number, 0U);
  EXPECT_TRUE(on("n1").keep(true));
  EXPECT_EQ(on("n2").newest().number, 7U);
}

TEST_F(RecordsOfLostNodes, NeverOutrankWhatHappenedWithoutThem) {
  ASSERT_EQ(on("n2").link(9, "n2 has it").end, LinkEnd::linked);
  lose("n2");
  ASSERT_EQ(on("n1").link(1, "n1 has it").end, LinkEnd::linked);
  EXPECT_TRUE(on("n2").keep(false));
  EXPECT_EQ(on("n2").newest().text, "n1 has it\n");
  lose("n1");
  lose("n2");
  EXPECT_EQ(on("n2").newest().text, "n1 has it\n");
}

TEST_F(RecordsOfLostNodes, AreReadAsPacemaker3PrintsThem) {
  ASSERT_EQ(on("n1").link(3, R"("a\"b")").end, LinkEnd::linked);
  const std::string value = get(value_on("n1"));
  put(value_on("n1"), value.substr(0, value.find('"')) + R"(\"a\\"b\")");
  EXPECT_EQ(on("n2").newest().number, 3U);
}

TEST_F(RecordsOfLostNodes, AreNoneWhenDamaged) {
  ASSERT_EQ(on("n1").link(3, "text").end, LinkEnd::linked);
  put(value_on("n1"), get(value_on("n1")) + "x");
  put("n1/.records/test." + name_, "3:");
  EXPECT_TRUE(on("n1").newest().status);
  EXPECT_EQ(on("n1").newest().number, 0U);
  EXPECT_EQ(on("n1").link(1, "anew").end, LinkEnd::linked);
}

TEST_F(RecordsOfLostNodes, AreUnknownWhereNoClusterAnswers) {
  ASSERT_EQ(on("n1").link(1, "a").end, LinkEnd::linked);
  std::filesystem::remove_all(path_ + "/attributes");
  EXPECT_THAT(on("n1").newest().status.text, testing::HasSubstr("cannot access Pacemaker"));
  EXPECT_EQ(on("n1").link(2, "b").end, LinkEnd::failed);
}

TEST_F(RecordsOfLostNodes, HaveAtMostOneWinnerForANumber) {
  constexpr std::uint32_t numbers = 10;
  std::array<std::array<LinkEnd, numbers>, 2> ends{};
  std::barrier together(2);
  const auto contend = [&](std::size_t self, const std::string& node) {
    for (std::uint32_t n = 1; n <= numbers; ++n) {
      together.arrive_and_wait();
      ends[self][n - 1] = on(node).link(n, node).end;
    }
  };
  std::thread other(contend, 1, "n2");
  contend(0, "n1");
  other.join();
  for (std::uint32_t n = 0; n < numbers; ++n) {
    EXPECT_FALSE(ends[0][n] == LinkEnd::linked && ends[1][n] == LinkEnd::linked) << n + 1;
  }
}

// STATE/.records of the first version that wrote it.
TEST(NodeCopies, OpenAsTheyWereStored) {
  const auto copy = parse_copy(R"(7:46797a30:-:{"record": "claim"})");
  ASSERT_TRUE(copy) << print_copy({7, R"({"record": "claim"})"});
  EXPECT_EQ(copy.value_or(records::NodeCopy{}).number, 7U);
}

TEST(NodeValuesOfAQuery, AreThoseThatAreSet) {
  EXPECT_THAT(read_node_values("name=\"a\" host=\"n1\" value=\"\"\nnoise\n"
                               "name=\"a\" host=\"n2\" value=\"x\" y\"\n"),
              testing::ElementsAre(NodeValue{"n2", "x\" y"}));
}

}  // namespace
}  // namespace xvm::agent
