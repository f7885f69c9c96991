#include "agent/definitions/firmware_keeper.hpp"

#include "agent/definitions/firmware_file.hpp"
#include "agent/definitions/firmware_store.hpp"
#include "agent/definitions/testing/three_nodes.hpp"
#include "agent/store/definition_files.hpp"
#include "model/machine/dice.hpp"

namespace xvm::agent {
namespace {

using testing::HasSubstr;

class Firmware : public ThreeNodes {
 protected:
  Firmware() {
    xml.insert(xml.find("</os>"), "<nvram>/var/lib/libvirt/qemu/nvram/web.fd</nvram>");
    xml.insert(xml.find("</devices>"), "<tpm><backend type='emulator' version='2.0'/></tpm>");
    on(n1).xml = xml;
    start(n1);
  }
  FirmwareFile file_on(NodeId n, std::size_t part) const {
    FirmwareFile one = firmware_files(xml).at(part);
    one.path.insert(0, from(n).root);
    return one;
  }
  // In place, as QEMU does.
  void write(NodeId n, std::size_t part, const std::string& bytes) const {
    const std::filesystem::path path = file_on(n, part).path;
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path) << bytes;
  }
  void write_and_save(NodeId n, const std::string& word) const {
    write(n, tpm, word);
    write(n, nvram, padding + word);
    save_firmware(from(n));
  }
  std::string state_on(NodeId n) const {
    const std::string variables = read_firmware_file(file_on(n, nvram)).bytes;
    return read_firmware_file(file_on(n, tpm)).bytes + " " +
           variables.substr(variables.starts_with(padding) ? padding.size() : 0);
  }
  TakenCensus census(NodeId n) const {
    return take_census(from(n), definitions::Occasion::boot, n, Scope::every_node);
  }

  static constexpr std::size_t tpm = 0;
  static constexpr std::size_t nvram = 1;
  const std::string padding = std::string(200'000, '\xff');
  std::string xml = base;
};
INSTANTIATE_TEST_SUITE_P(With, Firmware, both_stores(), store_name);

TEST_P(Firmware, ReplacesTheBlankFileThatAFailedMigrationHasLeft) {
  write_and_save(n1, "key");
  write(n2, nvram, "blank");
  cut_power(n1);
  EXPECT_EQ(start(n2).veto, Reason::none);
  EXPECT_EQ(state_on(n2), "key key");
}

TEST_P(Firmware, KeepsAnUnsavedChangeOnTheSameNodeAndRestoresWhatLibvirtHasDeleted) {
  write_and_save(n1, "old");
  write(n1, nvram, "new");
  stop(n1);
  std::filesystem::remove(file_on(n1, tpm).path);
  save_firmware(from(n1));
  start(n1);
  EXPECT_EQ(state_on(n1), "old new");
}

TEST_P(Firmware, IsNotSentInTheClearAndThenBootsOnlyWithConsent) {
  may_send_secrets = false;
  write_and_save(n1, "secret");
  for (const auto& [uuid, text] : on(n2).texts)
    EXPECT_THAT(text, testing::Not(HasSubstr("secret")));
  EXPECT_THAT(review_firmware_copies(from(n1), census(n1), n1)[n2].refusal,
              HasSubstr("not encrypted"));
  stop(n1);
  EXPECT_EQ(start(n2).veto, Reason::tpm_unavailable);
  EXPECT_THAT(*accept_tpm_loss(from(n2), census(n2), xml), HasSubstr("blank"));
  EXPECT_THAT(start(n2).warning, HasSubstr("UEFI variables"));
  EXPECT_TRUE(on(n2).runs);
}

TEST_P(Firmware, IsNotReplacedByABlankOneIfItWasNeverSaved) {
  write(n1, tpm, "key");
  cut_power(n1);
  EXPECT_EQ(start(n2).veto, Reason::tpm_unavailable);
}

TEST_P(Firmware, IsFetchedFromAnotherNodeIfACopyIsDamaged) {
  write_and_save(n1, "key");
  for (auto& [uuid, text] : on(n2).texts) text = text == "key" ? "kex" : text;
  cut_power(n1);
  start(n2);
  EXPECT_EQ(state_on(n2), "key key");
}

TEST_P(Firmware, LeavesNoChunksBehind) {
  const std::size_t before = on(n2).texts.size();
  for (const char* word : {"one", "two"}) write_and_save(n1, word);
  EXPECT_EQ(on(n2).texts.size(), before + 5);
  forget_firmware(on(n2), from(n2));
  EXPECT_EQ(on(n2).texts.size(), before);
}

TEST_P(Firmware, OpensItsFirstFormat) {
  const std::string name = "ha-xvm-tpm." + web_uuid;
  const std::string digest = "3202306911907497721";
  on(n2).texts[made_uuid(name + " " + digest)] = "key";
  on(n2).texts[made_uuid(name + " 0")] = fmt::format(
      R"({{"record":"firmware-state","format":1,"state":{{"stamp":9,"content":{0},"origin":0}},)"
      R"("node":"n1","chunks":[{0}]}})",
      digest);
  cut_power(n1);
  start(n2);
  EXPECT_EQ(state_on(n2), "key ");
}

// One node at a time is away, and returns with whatever it had.
TEST_P(Firmware, IsAlwaysTheLastThatWasSaved) {
  Dice dice(1);
  NodeId home = n1;
  for (int turn = 0; turn < 12; ++turn) {
    const std::string word = std::to_string(turn);
    write_and_save(home, word);
    write(home, tpm, "unsaved");
    const NodeId next{static_cast<std::uint8_t>((index(home) + 1 + dice.below(2)) % 3)};
    for (const NodeId n : {n1, n2, n3}) {
      if (std::exchange(on(n).is_down, false)) save_firmware(from(n));
    }
    cut_power(home);
    ASSERT_EQ(start(next).veto, Reason::none);
    ASSERT_EQ(state_on(next), fmt::format("{0} {0}", word));
    home = next;
  }
}

}  // namespace
}  // namespace xvm::agent
