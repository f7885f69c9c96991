#include "agent/guest/definitions/review.hpp"

#include "agent/guest/definitions/testing/three_nodes.hpp"
#include "agent/guest/definitions/unapplied_edits.hpp"

namespace xvm::agent {
namespace {

class Review : public ThreeNodes {
 protected:
  std::string said(NodeId n) const {
    const DefinitionReview review = review_definitions(from(n));
    std::string text = fmt::format("{}", fmt::join(review.remarks, "\n"));
    for (const auto& [node, lack] : review.lacks) text += node + ": " + lack;
    return text;
  }
};
INSTANTIATE_TEST_SUITE_P(With, Review, both_stores(), store_name);

TEST_P(Review, SaysNothingOfAnOrdinaryLife) {
  start_first(n1);
  change(n1, overlay);
  EXPECT_EQ(said(n2), "");
  stop(n1);
  EXPECT_EQ(said(n2), "");
  on(n3).xml = xml_with(image("overlay"), "<title>applies at the next start</title>");
  EXPECT_EQ(said(n2), "");
}

TEST_P(Review, TellsOfAnImageThatWasDeletedUnderTheGuest) {
  start_first(n1);
  EXPECT_THAT(said(n1), testing::HasSubstr(image("base") + ", which does not exist"));
  write_image("base", "", 0);
  EXPECT_EQ(said(n1), "");
}

TEST_P(Review, TellsOfAChangeThatIsNotSaved) {
  start_first(n1);
  on(n1).xml = overlay;
  EXPECT_THAT(said(n2),
              testing::HasSubstr(has_directory() ? "not yet saved in ADMIN" : "an older one"));
}

TEST_P(Review, TellsOfAnEditBeforeAndAfterItIsRemoved) {
  start_first(n1);
  on(n2).xml = overlay;
  EXPECT_THAT(said(n3), testing::HasSubstr("created on n2 has not been applied"));
  undefine(n2, n2);
  EXPECT_THAT(said(n3), testing::HasSubstr("created on n2 has not been applied"));
}

TEST_P(Review, TellsOfAnEditThatAMigrationLeftBehind) {
  const std::string edit = xml_with(image("base"), "<title>edited</title>");
  for (const bool was_saved : {true, false}) {
    start_first(n1);
    on(n1).xml = was_saved ? edit : xml_with(image("base"), "<title>while paused</title>");
    const std::string expected = on(n1).xml;
    if (was_saved) watch(n1);
    if (!was_saved) keep_edit_of_leaving_guest(from(n1));
    on(n1).xml.clear();
    on(n1).runs = false;
    on(n2).xml = base;
    on(n2).runs = true;
    EXPECT_EQ(watch(n2).drops_edit, was_saved);
    EXPECT_THAT(said(n3), testing::HasSubstr("created on n1 has not been applied"));
    EXPECT_EQ(read_edits(from(n3)).at(0).definition, expected);
    stop(n2);
  }
}

TEST_P(Review, TakesNoReturningGuestForAnEdit) {
  start_first(n1);
  on(n1).xml = xml_with(image("base"), "<resource><partition>/machine</partition></resource>");
  on(n1).is_transient = true;
  keep_edit_of_leaving_guest(from(n1));
  on(n1).xml = base;
  EXPECT_THAT(said(n2), testing::Not(testing::HasSubstr("has not been applied")));
}

TEST_P(Review, SaysNothingOfAnEditDuringAMigrationThatFailed) {
  start_first(n1);
  on(n1).xml = xml_with(image("base"), "<title>edited</title>");
  keep_edit_of_leaving_guest(from(n1));
  watch(n1);
  change(n1, overlay);
  EXPECT_THAT(said(n2), testing::Not(testing::HasSubstr("has not been applied")));
}

TEST_P(Review, SaysNothingOfAnEditThatWasAdoptedWhileANodeWasDown) {
  start_first(n1);
  stop(n1);
  on(n3).is_down = true;
  on(n2).xml = xml_with(image("base"), "<title>edited</title>");
  EXPECT_EQ(said(n1), "");
  undefine(n2, n2);
  start(n1);
  change(n1, overlay);
  EXPECT_EQ(said(n2), "");
}

TEST_P(Review, TellsOfAnEditedFileUntilItIsApplied) {
  file = path_ + "/web.xml";
  put("web.xml", base);
  start(n1);
  EXPECT_EQ(said(n2), "");
  put("web.xml", overlay);
  EXPECT_THAT(said(n2), testing::HasSubstr("xvm definition web --use " + file));
  on(n1).xml = overlay;
  save_as_applied(from(n3), n1, content_hash(overlay));
  EXPECT_EQ(said(n2), "");
}

TEST_P(Review, TellsWhyTheGuestIsNotStarted) {
  write_image("base", "", -100);
  start_first(n1);
  write_image("overlay", "base", 100);
  cut_power(n1);
  start(n2);
  EXPECT_THAT(said(n3), testing::HasSubstr("--use-image " + image("overlay")));
}

}  // namespace
}  // namespace xvm::agent
