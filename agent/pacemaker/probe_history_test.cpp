#include "agent/pacemaker/probe_history.hpp"

#include <gtest/gtest.h>

namespace xvm::agent::pacemaker {

namespace {

// ci/tests/pacemaker/take_over_test.sh asks the real scheduler.
bool finds_duplicate(const std::string& provider, int code, int last_call) {
  const std::string xml = "<cib><status><lrm_resource provider='" + provider +
                          "'><lrm_rsc_op op-restart-digest='d' rc-code='0' call-id='" +
                          std::to_string(last_call) + "'/><lrm_rsc_op call-id='17' rc-code='" +
                          std::to_string(code) + "'/></lrm_resource></status></cib>";
  pugi::xml_document cib;
  EXPECT_TRUE(cib.load_string(xml.c_str()));
  return has_duplicate_probes(cib);
}

TEST(DuplicateProbe, IsTheSecondEntryOfAProbeThatFoundTheGuest) {
  EXPECT_TRUE(finds_duplicate("ha-xvm", 0, 17));
}

TEST(DuplicateProbe, IsNoRealFailure) { EXPECT_FALSE(finds_duplicate("ha-xvm", 1, 17)); }

TEST(DuplicateProbe, NoLongerMattersAfterALaterAction) {
  EXPECT_FALSE(finds_duplicate("ha-xvm", 0, 20));
}

TEST(DuplicateProbe, IsNotLookedForUnderOtherAgents) {
  EXPECT_FALSE(finds_duplicate("heartbeat", 0, 17));
}

}  // namespace

}  // namespace xvm::agent::pacemaker
