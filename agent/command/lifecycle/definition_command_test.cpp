#include "agent/command/lifecycle/definition_command.hpp"

#include "agent/command/operations/change_command.hpp"
#include "agent/guest/definitions/testing/three_nodes.hpp"

namespace xvm::agent {
namespace {

using testing::HasSubstr;

class Commands : public ThreeNodes {
 protected:
  Commands() {
    write_image("base", "", -100);
    write_image("overlay", "", -100);
  }
  DefinitionEnd order(const DefinitionOrder& what) { return obey_definition_order(from(n3), what); }
  DefinitionOrder use(const std::string& text) {
    put("given.xml", text);
    return {.file = path_ + "/given.xml"};
  }
  int announce(NodeId n, const std::string& script) {
    return run_announced(from(n), {"sh", "-c", script, path_},
                         [&](const std::string& line) { complaint = line; });
  }
  std::string complaint;
};
INSTANTIATE_TEST_SUITE_P(With, Commands, both_stores(), store_name);

TEST_P(Commands, PrintAndReplaceTheDefinitionWhetherTheGuestRunsOrNot) {
  const std::string titled = xml_with(image("base"), "<title>new</title>");
  start_first(n1);
  EXPECT_EQ(order({}).definition, base);
  EXPECT_TRUE(order(use(titled)).is_done);
  EXPECT_EQ(on(n1).xml, titled);
  stop(n1);
  EXPECT_EQ(order({}).definition, titled);
  EXPECT_TRUE(order(use(overlay)).is_done);
  start(n2);
  EXPECT_EQ(on(n2).xml, overlay);
}

TEST_P(Commands, TakeNoFileThatIsInvalidOrNamesADiskOfThePast) {
  start_first(n1);
  change(n1, overlay);
  EXPECT_FALSE(order(use("<domain>")).is_done);
  DefinitionOrder old = use(base);
  EXPECT_THAT(order(old).message, HasSubstr("give up what the guest wrote to " + image("overlay")));
  EXPECT_EQ(on(n1).xml, overlay);
  old.forces = true;
  EXPECT_TRUE(order(old).is_done);
}

TEST_P(Commands, TakeNoBackingFileOfASnapshotThatIsOlderThanTheResource) {
  write_image("older", "", -200);
  write_image("base", "older", -100);
  start_first(n1);
  EXPECT_THAT(order(use(xml_with(image("older")))).message,
              HasSubstr("the backing file of " + image("base")));
  EXPECT_EQ(on(n1).xml, base);
}

TEST_P(Commands, ApplyNoEditOfADefinitionThatHasChangedOrInADryRun) {
  start_first(n1);
  DefinitionOrder edit = use(xml_with(image("base"), "<title>new</title>"));
  edit.replaces = base;
  edit.only_checks = true;
  EXPECT_TRUE(order(edit).is_done);
  EXPECT_EQ(on(n1).xml, base);
  change(n1, overlay);
  edit.only_checks = false;
  edit.forces = true;
  EXPECT_TRUE(order(edit).is_conflict);
  EXPECT_EQ(on(n1).xml, overlay);
}

TEST_P(Commands, ReportNoEditAsDoneThatAMigrationWouldUndo) {
  const DefinitionOrder edit = use(xml_with(image("base"), "<title>new</title>"));
  start_first(n1);
  claim = moving(claim, n1, n2);
  EXPECT_THAT(order(edit).message, HasSubstr("is migrating"));
  EXPECT_EQ(on(n1).xml, base);
  // It begins after the claim was read.
  claim = held(claim, n1);
  on(n1).has_job = true;
  EXPECT_FALSE(order(edit).is_done);
}

TEST_P(Commands, CatchAMistypedDiskAndLetItBeCorrected) {
  start_first(n1);
  on(n1).live = base;
  EXPECT_THAT(order(use(xml_with(image("bsae")))).message, HasSubstr("does not exist"));
  change(n1, xml_with(image("bsae")));
  EXPECT_TRUE(order(use(base)).is_done);
}

TEST_P(Commands, BootNoCopyThatIsOlderThanItsSource) {
  start_first(n1);
  write_image("copy", "", -200);
  begin_block_copy(n1, "copy");
  cut_power(n1);
  EXPECT_THAT(start(n2).called.detail,
              HasSubstr("had not pivoted: xvm definition web --use-stored"));
  EXPECT_THAT(order({.images = {image("copy")}}).message, HasSubstr("may be incomplete"));
  EXPECT_TRUE(order({.images = {image("copy")}, .forces = true}).is_done);
}

TEST_P(Commands, ChooseOnlyAnImageThatIsInDoubt) {
  start_first(n1);
  write_image("overlay", "base", 100);
  EXPECT_THAT(order({.images = {image("overlay")}}).message, HasSubstr("is active on n1"));
  cut_power(n1);
  EXPECT_FALSE(order({.images = {image("typo")}}).is_done);
  EXPECT_TRUE(order({.images = {image("overlay")}}).is_done);
  EXPECT_EQ(start(n2).veto, Reason::none);
  EXPECT_THAT(on(n2).xml, HasSubstr(image("overlay")));
}

TEST_P(Commands, ApplyAnEditThatWasSetAside) {
  start_first(n1);
  on(n2).xml = overlay;
  undefine(n2, n2);
  EXPECT_EQ(order({.shows_edit = true}).definition, overlay);
  EXPECT_TRUE(order({.uses_edit = true}).is_done);
  EXPECT_EQ(on(n1).xml, overlay);
  EXPECT_FALSE(order({.shows_edit = true}).is_done);
}

TEST_P(Commands, AnnounceAChangeBeforeItRunsAndConfirmItAfterwards) {
  start_first(n1);
  EXPECT_EQ(announce(n1, R"(grep -rq '"changing"' "$0/n1" && exit 7)"), 7);
  cut_power(n1);
  EXPECT_EQ(start(n2).veto, Reason::none);
}

TEST_P(Commands, RunNoChangeThatCannotBeAnnounced) {
  start_first(n1);
  EXPECT_EQ(announce(n2, R"(echo ran >"$0/ran")"), change_not_announced);
  EXPECT_THAT(complaint, HasSubstr("run this on n1"));
  on(n2).is_down = true;
  std::filesystem::remove_all(path_ + "/admin");
  put("cib.xml", "<cib have-quorum='0'/>");
  EXPECT_EQ(announce(n1, R"(echo ran >"$0/ran")"), change_not_announced);
  EXPECT_EQ(get("ran"), "");
}

}  // namespace
}  // namespace xvm::agent
