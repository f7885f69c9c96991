#include "agent/cluster/ocf/running_parameters.hpp"

#include "agent/cluster/ocf/agent_call.hpp"
#include "agent/system/process/testing/command_folder.hpp"

#include <gtest/gtest.h>

namespace xvm::agent::pacemaker {
namespace {

class ParametersOfAStop : public CommandFolder {
 protected:
  // Returns the domain and the stop_grace that the action got.
  std::string call(const std::string& action, const std::string& domain,
                   const std::string& grace = "", int code = 0) {
    std::vector<std::string> environment{"OCF_RESOURCE_INSTANCE=web", caller,
                                         "OCF_RESKEY_domain=" + domain};
    if (!grace.empty()) environment.push_back("OCF_RESKEY_stop_grace=" + grace);
    if (action == "monitor") environment.emplace_back("OCF_RESKEY_CRM_meta_interval=1000");
    const std::string word = action == "probe" ? "monitor" : action;
    std::string got;
    const auto run = [&](const std::vector<std::string>& corrected) {
      AgentCall seen = read_call(word, corrected);
      got = seen.values["domain"] + seen.values["stop_grace"];
      return code;
    };
    EXPECT_EQ(kept.around(word, environment, run), code);
    return got;
  }

  std::string caller = "OCF_RESKEY_CRM_meta_on_node_uuid=1";
  RunningParameters kept{at("kept")};
};

TEST_F(ParametersOfAStop, AreThoseWithWhichTheGuestCameToRun) {
  for (const char* how : {"start", "probe", "migrate_from", "monitor"}) {
    EXPECT_EQ(call(how, "old\n="), "old\n=");
    EXPECT_EQ(call("stop", "new", "0", 1), "old\n=") << how;
    EXPECT_EQ(call("stop", "new", "0"), "old\n=") << how;
    EXPECT_EQ(call("stop", "new", "0"), "new0") << how;
  }
}

TEST_F(ParametersOfAStop, FollowAChangeThatNeedsNoRestart) {
  for (const char* how : {"reload-agent", "monitor"}) {
    call("start", "old", "1");
    call(how, "old", "2");
    EXPECT_EQ(call(how, "new", "3"), "new3");
    EXPECT_EQ(call("stop", "new", "4"), "old2") << how;
  }
}

TEST_F(ParametersOfAStop, AreNotThoseOfADeletedResourceOfThatName) {
  call("start", "released");
  const auto before = kept.last_found();
  call("probe", "new", "", 7);
  EXPECT_EQ(call("stop", "new"), "new");
  EXPECT_EQ(kept.last_found(), before);
  call("probe", "new");
  EXPECT_GT(kept.last_found(), before);
}

TEST_F(ParametersOfAStop, AreThoseThatAPersonGives) {
  call("start", "web");
  caller = "OCF_RESKEY_crm_feature_set=3.16.1";
  EXPECT_EQ(call("stop", "web", "0"), "web0");
}

TEST_F(ParametersOfAStop, AreThoseOfPacemakerIfNoneCanBeKept) {
  put("kept", "a file", 0600);
  call("start", "old");
  EXPECT_EQ(call("stop", "new"), "new");
}

}  // namespace
}  // namespace xvm::agent::pacemaker
