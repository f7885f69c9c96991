#include "agent/pacemaker/resource_history.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace xvm::agent::pacemaker {
namespace {

std::string action(const char* operation, int call, int code, int status = 0) {
  return fmt::format(
      "<lrm_rsc_op operation='{}' call-id='{}' rc-code='{}' op-status='{}' interval='0' "
      "migrate_target='n2'/>",
      operation, call, code, status);
}

std::vector<RecordedMigration> unconfirmed_with(const std::string& on_target) {
  const auto node = [](const char* name, const std::string& actions) {
    return fmt::format(
        "<node_state uname='{}'><lrm><lrm_resources><lrm_resource id='web'>{}</lrm_resource>"
        "</lrm_resources></lrm></node_state>",
        name, actions);
  };
  const std::string text = "<cib><status>" + node("n1", action("migrate_to", 9, 0)) +
                           node("n2", on_target) + "</status></cib>";
  pugi::xml_document cib;
  EXPECT_TRUE(cib.load_string(text.c_str()));
  return unconfirmed_migrations(cib.child("cib"));
}

TEST(AMigration, IsUnconfirmedWhileItsTargetRecordsTheGuestAsOff) {
  for (const std::string& on_target :
       {std::string(), action("monitor", 3, 7), action("stop", 5, 0) + action("start", 4, 1)}) {
    EXPECT_THAT(unconfirmed_with(on_target),
                testing::ElementsAre(RecordedMigration{"web", "n1", "n2"}))
        << on_target;
  }
}

// The record on the source may be weeks old.
TEST(AMigration, IsNotUnconfirmedOnceItsTargetHasAnyOtherAction) {
  for (const std::string& on_target :
       {action("migrate_from", 4, 0), action("monitor", 3, 0), action("stop", 5, 1),
        action("monitor", 3, 7) + action("start", 4, 1), action("start", -1, 193, -1)}) {
    EXPECT_THAT(unconfirmed_with(on_target), testing::IsEmpty()) << on_target;
  }
}

}  // namespace
}  // namespace xvm::agent::pacemaker
