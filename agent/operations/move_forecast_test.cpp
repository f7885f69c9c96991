#include "agent/operations/move_forecast.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/move_constraint.hpp"
#include "agent/service/testing/file_cluster.hpp"
#include "agent/store/testing/real_folder.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using MoveForecast = RealFolder;

TEST_F(MoveForecast, KnowsTheRebootOfAGuestThatFollowsAnotherResource) {
  const FileCluster cluster(path_);
  const auto add = [&](const std::string& scope, const std::string& xml) {
    cluster.run("./cibadmin -C -o " + scope + " -X '" + xml + "' && ./happen -S");
  };
  add("resources", R"(<primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"/>)");
  add("constraints", R"(<rsc_order id="after" first="ip" then="web-rs"/>)");
  add("constraints", R"(<rsc_location id="ip-home" rsc="ip" node="n1" score="10"/>)");
  const auto refusal = [&] { return refusal_of_move("web-rs", "n2", {}, cluster.programs().crm); };
  EXPECT_EQ(refusal(), "");
  add("constraints", R"(<rsc_colocation id="with" rsc="web-rs" with-rsc="ip" score="INFINITY"/>)");
  EXPECT_TRUE(refusal().ends_with("add --allow-reboot"));
  cluster.run("./crm_resource -r web-rs --ban --node n2");
  add("constraints",
      R"(<rsc_location id="cli-prefer-web-rs" rsc="web-rs" node="n1" score="INFINITY"/>)");
  EXPECT_TRUE(refusal().ends_with("add --allow-reboot")) << "after an earlier move and a ban";
  cluster.run("rm crm_simulate");
  EXPECT_TRUE(refusal().starts_with("Pacemaker does not tell"));
  EXPECT_EQ(refusal().find("--allow-reboot"), std::string::npos);
}

TEST_F(MoveForecast, NamesTheGuestThatHasToMakeWay) {
  const FileCluster cluster(path_);
  cluster.add(R"(<primitive id="vd" class="ocf" provider="heartbeat" type="VirtualDomain"/>)",
              R"(<rsc_colocation id="apart" rsc="vd" with-rsc="web-rs" score="-INFINITY"/>)");
  const auto refusal = [&](node::Consent consent) {
    return refusal_of_move("web-rs", "n2", consent, cluster.programs().crm);
  };
  EXPECT_THAT(refusal({}), testing::HasSubstr("would reboot vd;"));
  EXPECT_EQ(refusal({.reboot = true}), "");
  cluster.run("./crm_resource -r vd --ban --node n1");
  EXPECT_THAT(refusal({.reboot = true}), testing::MatchesRegex(".*would stop vd;.* --allow-stop"));
  EXPECT_EQ(refusal({.stop = true}), "");
}

TEST_F(MoveForecast, HasTheConstraintsThatAreThenWritten) {
  const FileCluster cluster(path_);
  const auto constraints_in = [](const pugi::xml_document& cib) {
    return pacemaker::to_raw_xml(cib.select_node("//constraints").node());
  };
  for (const char* before : {"--clear", "--ban --node n2", "--move --node n2 --lifetime PT1H"}) {
    cluster.run(fmt::format("./crm_resource -r web-rs {}", before));
    pugi::xml_document forecast;
    pugi::xml_document written;
    ASSERT_TRUE(forecast.load_string(cluster.run("cat cib").c_str()));
    ASSERT_EQ(
        add_move_constraint(cluster.programs().crm.cib(), forecast.child("cib"), "web-rs", "n2"),
        "");
    move_in_place(forecast.child("cib"), "web-rs", "n2");
    ASSERT_TRUE(written.load_string(cluster.run("cat cib").c_str()));
    EXPECT_EQ(constraints_in(forecast), constraints_in(written)) << before;
  }
}

}  // namespace
}  // namespace xvm::agent
