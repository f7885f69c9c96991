#include "agent/guest/definitions/backing_chain.hpp"

#include "agent/guest/definitions/testing/three_nodes.hpp"

namespace xvm::agent {
namespace {

using testing::ElementsAre;

class BackingChain : public ThreeNodes {
 protected:
  std::vector<std::string> below(const std::string& name) const {
    std::vector<std::string> found;
    for (const DiskImage& base : backing_chain_of({"vda", image(name), "qcow2"})) {
      found.push_back(std::filesystem::path(base.path).filename().string() + " " + base.format);
    }
    return found;
  }
};

TEST_F(BackingChain, GoesOnWhereNoFormatIsRecorded) {
  put("pool/base", "a file system");
  put("pool/middle", qcow2_on("base", ""));
  put("pool/top", qcow2_on("middle", ""));
  EXPECT_THAT(below("top"), ElementsAre("middle qcow2", "base raw"));
}

TEST_F(BackingChain, EndsAtARawImageWhateverTheGuestWroteThere) {
  put("pool/base", qcow2_on("other"));
  put("pool/top", qcow2_on("base", "raw"));
  EXPECT_THAT(below("top"), ElementsAre("base raw"));
}

TEST_F(BackingChain, TellsARawFileThatIsCalledQcow2) {
  put("pool/base", "a file system");
  put("pool/top", qcow2_on("base"));
  EXPECT_TRUE(is_mislabelled({"vda", image("base"), "qcow2"}));
  EXPECT_FALSE(is_mislabelled({"vda", image("top"), "qcow2"}));
  EXPECT_FALSE(is_mislabelled({"vda", image("missing"), "qcow2"}));
}

TEST_F(BackingChain, EndsBeforeAnImageOnTheNetwork) {
  put("pool/top", qcow2_on("nbd:storage:10809"));
  EXPECT_THAT(below("top"), ElementsAre());
}

}  // namespace
}  // namespace xvm::agent
