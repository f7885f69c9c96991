#include "agent/pacemaker/private_attribute.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

TEST(ReplyOfTheAttributeManager, ListsTheNodesThatHaveAValue) {
  EXPECT_THAT(read_query_reply("<build_query_reply t='attrd' subt='query' attr_name='a'>"
                               "<node attr_host='n1' attr_value='{&quot;x&quot;:1}'/>"
                               "<node attr_host='n2'/></build_query_reply>"),
              testing::Optional(testing::ElementsAre(NodeValue{"n1", R"({"x":1})"})));
  EXPECT_THAT(read_query_reply("<build_query_reply t='attrd' subt='query'/>"),
              testing::Optional(testing::IsEmpty()));
}

// It would read as "no node has a claim".
TEST(ReplyOfTheAttributeManager, IsNoAnswerInAnyOtherForm) {
  for (const char* other : {"", "<ack function='attrd_ipc_dispatch' status='76'/>",
                            "<reply subt='query'><node name='n1' value='x'/></reply>"}) {
    EXPECT_FALSE(read_query_reply(other).has_value()) << other;
  }
}

}  // namespace
}  // namespace xvm::agent
