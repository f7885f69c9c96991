#include "agent/guest/definitions/storage_inspection.hpp"

#include "agent/guest/definitions/testing/three_nodes.hpp"

namespace xvm::agent {
namespace {

using testing::ElementsAre;

// The guest was last seen on the image `disk` now.
class Storage : public ThreeNodes {
 protected:
  std::vector<std::string> doubted(const std::string& format = "qcow2") {
    question.disks = {{"vda", image("disk"), format}};
    question.confirmed_ns = std::time(nullptr) * 1'000'000'000;
    const auto search = [this] {
      std::vector<std::string> found;
      for (const ImageInDoubt& doubt : images_in_doubt(question)) {
        found.push_back(std::filesystem::path(doubt.image.path).filename());
      }
      return found;
    };
    std::vector<std::string> found = search();
    const SharedDirectoryScans shared;
    EXPECT_EQ(search(), found);
    EXPECT_EQ(search(), found) << "from the first scan";
    return found;
  }
  StorageQuestion question;
};

TEST_F(Storage, ShowsOverlaysThatWereWrittenLaterTheLastOneFirst) {
  write_image("disk", "", 100);
  write_image("lower", image("disk"), 200);
  write_image("upper", "lower", 300);
  EXPECT_THAT(doubted(), ElementsAre("upper", "lower"));
}

TEST_F(Storage, ShowsTheTargetOfACommit) {
  write_image("base", "", 200);
  write_image("disk", "base", 100);
  EXPECT_THAT(doubted(), ElementsAre("base"));
}

TEST_F(Storage, HidesNoOverlayBehindALinkOrJson) {
  write_image("real", "", 100);
  std::filesystem::create_symlink("real", image("disk"));
  std::filesystem::create_directory(image("elsewhere"));
  question.directories = {image("elsewhere")};
  write_image("elsewhere/overlay", R"(json:{"file":{"filename": ")" + image("real") + "\"}}", 200);
  EXPECT_THAT(doubted(), ElementsAre("overlay"));
}

TEST_F(Storage, HasNothingAgainstSiblingsAndOldOverlays) {
  write_image("template", "", -900);
  write_image("disk", "template", -300);
  write_image("sibling", "template", 200);
  write_image("last-night", "disk", -200);  // the guest has been idle since its commit
  write_image("loop", "loop", 200);
  put("pool/notes", "text");
  ASSERT_EQ(::mkfifo(image("pipe").c_str(), 0600), 0);
  EXPECT_THAT(doubted(), ElementsAre());
}

TEST_F(Storage, DoesNotBelieveWhatAGuestWroteToItsRawDisk) {
  write_image("other", "", 200);
  write_image("disk", "other", 100);
  EXPECT_THAT(doubted("raw"), ElementsAre());
}

}  // namespace
}  // namespace xvm::agent
