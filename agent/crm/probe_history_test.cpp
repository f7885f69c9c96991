#include "agent/crm/probe_history.hpp"

#include "agent/process/testing/command_folder.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <pugixml.hpp>

namespace xvm::agent::pacemaker {

namespace {

// ci/tests/pacemaker/take_over_test.sh asks the real scheduler.
class DuplicateProbe : public CommandFolder {
 protected:
  bool is_found(const char* provider, int code, int last_call, const char* features = "3.16.1") {
    script("cibadmin", "printf %s \"$4\" >" + at("path"));
    EXPECT_TRUE(remove_duplicate_probes({at("cibadmin"), 60'000}));
    pugi::xml_document cib;
    EXPECT_TRUE(cib.load_string(
        fmt::format("<cib crm_feature_set='{}'><status><lrm_resource provider='{}'>"
                    "<lrm_rsc_op op-restart-digest='d' rc-code='0' call-id='{}'/>"
                    "<lrm_rsc_op call-id='17' rc-code='{}'/></lrm_resource></status></cib>",
                    features, provider, last_call, code)
            .c_str()));
    return !cib.select_node(get("path").c_str()).node().empty();
  }
};

TEST_F(DuplicateProbe, IsTheSecondEntryOfAProbeThatFoundTheGuest) {
  EXPECT_TRUE(is_found("ha-xvm", 0, 17));
}

TEST_F(DuplicateProbe, IsNoRealFailure) { EXPECT_FALSE(is_found("ha-xvm", 1, 17)); }

TEST_F(DuplicateProbe, NoLongerMattersAfterALaterAction) {
  EXPECT_FALSE(is_found("ha-xvm", 0, 20));
}

TEST_F(DuplicateProbe, IsNotLookedForUnderOtherAgents) {
  EXPECT_FALSE(is_found("heartbeat", 0, 17));
}

TEST_F(DuplicateProbe, StaysWhereItsRemovalWouldBeginAnElection) {
  for (const char* features : {"3.19.0", "3.20.1", "4.0.0"}) {
    EXPECT_FALSE(is_found("ha-xvm", 0, 17, features)) << features;
  }
}

}  // namespace

}  // namespace xvm::agent::pacemaker
