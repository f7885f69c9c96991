#include "agent/guest/definitions/firmware_keeper.hpp"

#include "agent/guest/definitions/firmware_file.hpp"
#include "agent/guest/definitions/firmware_hand_over.hpp"
#include "agent/guest/definitions/firmware_inquiry.hpp"
#include "agent/guest/definitions/firmware_removal.hpp"
#include "agent/guest/definitions/firmware_store.hpp"
#include "agent/guest/definitions/foreign_firmware.hpp"
#include "agent/guest/definitions/review.hpp"
#include "agent/guest/definitions/testing/three_nodes.hpp"
#include "agent/guest/store/definition_files.hpp"
#include "agent/system/files/wall_time.hpp"
#include "agent/system/process/command_run.hpp"
#include "model/machine/dice.hpp"

#include <fcntl.h>

#include <csignal>
#include <thread>

namespace xvm::agent {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class Firmware : public ThreeNodes {
 protected:
  Firmware() {
    xml.insert(xml.find("</os>"), "<nvram>/var/lib/libvirt/qemu/nvram/web.fd</nvram>");
    xml.insert(xml.find("</devices>"), "<tpm><backend type='emulator' version='2.0'/></tpm>");
    on(n1).xml = xml;
    start(n1);
    for (const NodeId n : {n1, n2, n3}) {
      on(n).service = [own = std::weak_ptr(from(n).at(n)), root = from(n).root](const auto& text) {
        return answer_about_firmware(own.lock(), text, root);
      };
      on(n).root = from(n).root;
    }
  }
  ChangedFile hear_of(NodeId n, std::size_t part) const {
    const DefinitionPlaces p = from(n);
    return examine_changed_file(p.at(n), firmware_files(xml).at(part).path, p.state_base, p.root);
  }
  FirmwareFile file_on(NodeId n, std::size_t part) const {
    return firmware_files(xml).at(part).below(from(n).root);
  }
  // In place, as QEMU does.
  void write(NodeId n, std::size_t part, const std::string& bytes) const {
    const std::filesystem::path path = file_on(n, part).path;
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path) << bytes;
  }
  void leave_blank_variables(NodeId n) const {
    const std::string templates = from(n).root + "/usr/share/edk2/ovmf";
    std::filesystem::create_directories(templates);
    std::ofstream(templates + "/OVMF_VARS.fd") << "blank";
    write(n, nvram, "blank");
  }
  void write_and_save(NodeId n, const std::string& word) const {
    write(n, tpm, word);
    write(n, nvram, padding + word);
    save_firmware(from(n));
  }
  void stop_and_save(NodeId n) {
    stop(n);
    save_firmware(from(n));
  }
  // As from a backup: a new file in a new directory, with an old modification time.
  void restore(NodeId n, std::size_t part, const std::string& bytes) const {
    using namespace std::chrono_literals;
    std::this_thread::sleep_for(30ms);  // the times of files are coarse
    const std::filesystem::path path = file_on(n, part).path;
    std::error_code missing;
    std::filesystem::rename(path.parent_path(), path_ + "/" + random_nonce(), missing);
    write(n, part, bytes);
    std::filesystem::last_write_time(path, std::filesystem::last_write_time(path) - 24h);
  }
  // That node's service has `value` for the number `key` in its replies.
  void alter_reply(NodeId n, const std::string& key, std::uint64_t value) {
    on(n).service = [=, real = on(n).service](const std::string& text) -> Checked<std::string> {
      std::string reply = *real(text);
      const std::size_t at = reply.find_first_of("0123456789", reply.find(key));
      return reply.replace(at, reply.find_first_not_of("0123456789", at) - at,
                           std::to_string(value));
    };
  }
  // With the source's warning. QEMU carries both files.
  std::string migrate(NodeId source, NodeId target) {
    std::string warning = prepare_firmware_on(from(source), source, target).warning;
    for (const std::size_t part : {tpm, nvram})
      write(target, part, read_firmware_file(file_on(source, part)).bytes);
    on(target).xml = std::exchange(on(source).xml, "");
    std::swap(on(source).runs, on(target).runs);
    claim = held(claim, target);
    watch(target);
    save_firmware(from(target));
    std::filesystem::remove(file_on(source, tpm).path);
    save_firmware(from(source));
    return warning;
  }
  std::vector<std::string> warnings_on(NodeId n) const {
    std::vector<std::string> all = review_definitions(from(n)).remarks;
    std::erase_if(all, [](const auto& one) { return one.find("-firmware") == std::string::npos; });
    return all;
  }
  FirmwareHandOver hand_over(NodeId self, NodeId keeper, bool writes = true) const {
    return hand_over_firmware(from(self), census(self), xml, keeper, writes);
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
  EXPECT_EQ(on(n2).texts.size(), before + 9);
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

TEST_P(Firmware, IsCopiedWhileTheLibvirtOfItsNodeIsDown) {
  write_and_save(n1, "old");
  on(n1).is_down = true;
  write_and_save(n1, "new");
  cut_power(n1);
  start(n2);
  EXPECT_EQ(state_on(n2), "new new");
}

TEST_P(Firmware, IsSavedForTheFirstTimeWithoutLibvirtOnlyIfTheGuestExecutes) {
  const Descriptor sink(::open("/dev/null", O_WRONLY | O_CLOEXEC));
  ChildProcess emulator = ChildProcess::start(
      "/bin/sh", {"sh", "-c", "sleep 60; :", "-uuid", web_uuid}, {}, {sink.get(), sink.get()});
  std::filesystem::create_directories(path_ + "/n1/run/libvirt/qemu");
  on(n1).is_down = true;
  const std::size_t before = on(n2).texts.size();
  put("n1/run/libvirt/qemu/web.xml", "<domstatus state='paused' reason='migration'>\n");
  write_and_save(n1, "blank");
  EXPECT_EQ(on(n2).texts.size(), before);
  put("n1/run/libvirt/qemu/web.xml", "<!--\n-->\n<domstatus state='running' reason='booted'>\n");
  write_and_save(n1, "key");
  emulator.kill_group(SIGKILL);
  emulator.release();
  cut_power(n1);
  start(n2);
  EXPECT_EQ(state_on(n2), "key key");
}

TEST_P(Firmware, AsksALibvirtThatHangsOnlyOnce) {
  write_and_save(n1, "old");
  std::promise<void> thaw;
  const auto hung = std::make_shared<testing::StrictMock<MockHypervisor>>();
  testing::Mock::AllowLeak(hung.get());
  EXPECT_CALL(*hung, observe).WillOnce([thawed = thaw.get_future().share()](const DomainKey&) {
    thawed.wait();
    return Looked{};
  });
  DefinitionPlaces places = from(n1);
  places.hypervisors[0] = hung;
  places.patience.delivery = std::chrono::seconds(1);
  FirmwareSaver saver;
  for (const char* word : {"one", "two"}) {
    write(n1, tpm, word);
    EXPECT_THAT(saver.save(places), HasSubstr("to n1"));
  }
  thaw.set_value();
  cut_power(n1);
  start(n2);
  EXPECT_EQ(state_on(n2), "two old");
}

TEST_P(Firmware, IsUsedIfItWasRestoredOnItsLastNodeAndNotPassedOverByAnother) {
  write_and_save(n1, "key");
  stop_and_save(n1);
  restore(n1, tpm, "backup");
  restore(n1, nvram, "backup");
  EXPECT_THAT(start(n2).called.detail, HasSubstr("run on n1: xvm definition web --use-firmware"));
  EXPECT_EQ(start(n1).veto, Reason::none);
  EXPECT_EQ(state_on(n1), "backup backup");
}

TEST_P(Firmware, WaitsForADecisionIfItWasRestoredOnAnotherNode) {
  write_and_save(n1, "key");
  write(n2, tpm, "leftover");
  stop_and_save(n1);
  restore(n2, nvram, "backup");
  for (const NodeId n : {n1, n2, n3}) {
    EXPECT_THAT(start(n).called.detail, HasSubstr("UEFI variables on n2 has changed"));
    save_firmware(from(n));
  }
  EXPECT_EQ(state_on(n2), "leftover backup");
  EXPECT_THAT(hand_over(n1, n1).refusal, HasSubstr("--use-firmware"));
  EXPECT_FALSE(accept_tpm_loss(from(n2), census(n2), xml));
  EXPECT_FALSE(use_own_firmware(from(n3), census(n3), xml));
  EXPECT_THAT(*use_own_firmware(from(n2), census(n2), xml), testing::EndsWith("web.fd"));
  start(n1);
  EXPECT_EQ(state_on(n1), "key backup");
}

TEST_P(Firmware, BootsOnceARestoredFileIsDeleted) {
  write_and_save(n1, "key");
  stop_and_save(n1);
  restore(n2, tpm, "backup");
  EXPECT_EQ(start(n2).veto, Reason::tpm_unavailable);
  std::filesystem::remove(file_on(n2, tpm).path);
  start(n2);
  EXPECT_EQ(state_on(n2), "key key");
}

TEST_P(Firmware, KeepsAndReportsARestoredFileThatAFailoverReplaces) {
  write_and_save(n1, "key");
  restore(n2, tpm, "backup");
  on(n2).xml = xml;
  cut_power(n1);
  EXPECT_THAT(start(n2).warning, HasSubstr("superseded.tpm"));
  EXPECT_EQ(state_on(n2), "key key");
  EXPECT_THAT(warnings_on(n3), ElementsAre(HasSubstr("TPM state that somebody put on n2")));
}

TEST_P(Firmware, KeepsAndReportsARestoredFileThatAMigrationOverwrites) {
  write_and_save(n1, "key");
  restore(n2, tpm, "backup");
  // A probe must not take it for a leftover.
  save_firmware(from(n2));
  EXPECT_THAT(migrate(n1, n2), HasSubstr("run on n2: xvm definition web --use-firmware"));
  EXPECT_EQ(state_on(n2), "key key");
  EXPECT_THAT(warnings_on(n3), ElementsAre(HasSubstr("TPM state that somebody put on n2")));
  stop_and_save(n2);
  EXPECT_THAT(hand_over(n1, n1).refusal, HasSubstr("--discard-firmware"));
  ASSERT_TRUE(use_own_firmware(from(n2), census(n2), xml));
  start(n3);
  EXPECT_EQ(state_on(n3), "backup key");
  EXPECT_THAT(warnings_on(n1), IsEmpty());
}

TEST_P(Firmware, NoticesATpmThatWasRestoredWhereLibvirtHadRemovedIt) {
  write_and_save(n1, "key");
  migrate(n1, n2);
  restore(n1, tpm, "backup");
  EXPECT_THAT(migrate(n2, n1), HasSubstr("TPM state that somebody put on n1"));
}

TEST_P(Firmware, IsNotReleasedOverARestoredFile) {
  write_and_save(n1, "key");
  restore(n2, nvram, "backup");
  EXPECT_THAT(hand_over(n1, n1).refusal, HasSubstr("UEFI variables that somebody put on n2"));
  ASSERT_TRUE(discard_superseded(from(n1), NodeSet::first(3)));
  EXPECT_EQ(hand_over(n1, n1).refusal, "");
}

TEST_P(Firmware, ReportsOnlyWhatABootByHandHasLacked) {
  write_and_save(n1, "key");
  stop_and_save(n1);
  on(n2).xml = xml;
  on(n2).runs = true;
  write(n2, tpm, "blank");
  write(n2, nvram, padding + "key");
  claim = held(claim, n2);
  export_definition(from(n3), Method::start, n2);
  EXPECT_THAT(warnings_on(n1), ElementsAre(HasSubstr("without its TPM state")));
}

TEST_P(Firmware, ReportsARestoredFileThatARestartElsewherePassesOver) {
  write_and_save(n1, "key");
  restore(n2, tpm, "backup");
  std::this_thread::sleep_for(std::chrono::milliseconds(30));
  stop_and_save(n1);
  EXPECT_THAT(start(n1).warning, HasSubstr("that somebody put on n2"));
  EXPECT_THAT(*discard_superseded(from(n3), NodeSet::first(3)), HasSubstr("on n2"));
  stop_and_save(n1);
  EXPECT_EQ(start(n1).warning, "");
  EXPECT_THAT(warnings_on(n1), IsEmpty());
}

TEST_P(Firmware, TakesNothingThatTheGuestOrLibvirtHasLeftForRestored) {
  write_and_save(n1, "first");
  EXPECT_EQ(migrate(n1, n2), "");
  write_and_save(n2, "second");
  EXPECT_EQ(migrate(n2, n1), "");
  write_and_save(n1, "third");
  // A migration whose source dies leaves blank variables.
  leave_blank_variables(n3);
  write(n1, tpm, "unsaved");
  cut_power(n1);
  start(n3);
  write_and_save(n3, "fourth");
  on(n1).is_down = false;
  save_firmware(from(n1));
  EXPECT_EQ(migrate(n3, n1), "");
  EXPECT_THAT(warnings_on(n1), IsEmpty());
}

TEST_P(Firmware, NoticesAFileThatWasRestoredAfterAFailedMigration) {
  write_and_save(n1, "key");
  leave_blank_variables(n2);
  EXPECT_EQ(hear_of(n2, nvram).warning, "");
  EXPECT_EQ(prepare_firmware_on(from(n1), n1, n2).warning, "");
  restore(n2, nvram, "backup");
  EXPECT_THAT(migrate(n1, n2), HasSubstr("UEFI variables that somebody put on n2"));
}

TEST_P(Firmware, IsKeptByTheWatcherOfANodeThatNobodyAsks) {
  write_and_save(n1, "key");
  on(n2).service = nullptr;
  for (const char* word : {"wrong backup", "backup"}) {
    restore(n2, tpm, word);
    EXPECT_THAT(hear_of(n2, tpm).warning, HasSubstr("superseded.tpm"));
  }
  EXPECT_EQ(hear_of(n2, tpm).warning, "");
  EXPECT_EQ(prepare_firmware_on(from(n1), n1, n2).refusal, "");
  migrate(n1, n2);
  write(n2, tpm, "unsaved");
  EXPECT_EQ(hear_of(n2, tpm).warning, "");
  EXPECT_EQ(hear_of(n1, nvram).warning, "");
  stop_and_save(n2);
  ASSERT_TRUE(use_own_firmware(from(n2), census(n2), xml));
  start(n2);
  EXPECT_EQ(state_on(n2), "backup key");
}

TEST_P(Firmware, IsKeptWhereTheGuestHasLeftWithoutAMethod) {
  write_and_save(n1, "key");
  const auto visit = [this](NodeId n) {
    for (const FirmwareFile& file : firmware_files(xml)) FirmwareStore(from(n), file).note_in_use();
    write(n, nvram, "visit");
  };
  visit(n2);
  for (const std::size_t part : {tpm, nvram}) EXPECT_EQ(hear_of(n2, part).warning, "");
  for (const std::size_t part : {tpm, nvram}) {
    restore(n2, part, "backup");
    EXPECT_THAT(hear_of(n2, part).warning, HasSubstr("superseded."));
  }
  visit(n3);  // which has no watcher
  restore(n3, tpm, "backup");
  EXPECT_THAT(migrate(n1, n3), HasSubstr("TPM state that somebody put on n3"));
}

TEST_P(Firmware, IsLeftToTheNextBootWhileTheGuestIsOff) {
  write_and_save(n1, "key");
  stop_and_save(n1);
  restore(n2, tpm, "backup");
  EXPECT_TRUE(hear_of(n2, tpm).is_pending);
  EXPECT_THAT(warnings_on(n1), testing::Not(testing::Contains(HasSubstr("is kept as"))));
  // A boot by hand asks nobody.
  on(n1).xml = xml;
  on(n1).runs = true;
  save_firmware(from(n1));
  EXPECT_THAT(hear_of(n2, tpm).warning, HasSubstr("superseded.tpm"));
}

TEST_P(Firmware, IsNotOverwrittenOnANodeThatCannotKeepIt) {
  write_and_save(n1, "key");
  on(n2).service = [](const std::string&) { return Problem{.text = "No space left on device"}; };
  EXPECT_EQ(prepare_firmware_on(from(n1), n1, n2).refusal, "");  // it has no file
  restore(n2, nvram, "backup");
  EXPECT_THAT(prepare_firmware_on(from(n1), n1, n2).refusal, HasSubstr("web.fd on n2"));
  EXPECT_THAT(hand_over(n1, n1).refusal, HasSubstr("No space left"));
}

TEST_P(Firmware, IsKeptBeforeTheGuestIsFetchedToItsNode) {
  write_and_save(n1, "key");
  restore(n2, tpm, "backup");
  export_definition(from(n2), Method::start, n1);
  EXPECT_THAT(prepare_firmware_on(from(n2), n1, n2).warning, HasSubstr("superseded.tpm"));
}

TEST_P(Firmware, IsKeptIfItWasRestoredUnderTheRunningGuest) {
  FirmwareSaver saver;
  write_and_save(n1, "key");
  for (const char* word : {"one", "two"}) {
    write(n1, nvram, word);
    ASSERT_TRUE(write_firmware_file(file_on(n1, tpm), word));
    saver.save(from(n1));
  }
  EXPECT_THAT(warnings_on(n2), IsEmpty());
  write(n1, tpm, "backup");
  restore(n1, nvram, "backup");
  saver.save(from(n1));
  EXPECT_THAT(warnings_on(n2), ElementsAre(HasSubstr("TPM state that somebody put on n1"),
                                           HasSubstr("UEFI variables that somebody put on n1")));
  // swtpm writes at its end, and QEMU does not.
  ASSERT_TRUE(write_firmware_file(file_on(n1, tpm), "two"));
  stop_and_save(n1);
  start(n1);
  EXPECT_THAT(warnings_on(n2), ElementsAre(HasSubstr("TPM state")));
}

TEST_P(Firmware, OutlivesTheBlankFilesOfBootsByHand) {
  write_and_save(n1, "key");
  stop_and_save(n1);
  for (const NodeId n : {n2, n1, n2}) {
    on(n).xml = xml;
    on(n).runs = true;
    write(n, tpm, "blank" + random_nonce());
    claim = held(claim, n);
    EXPECT_THAT(export_definition(from(n), Method::start, n).warning,
                HasSubstr("started by hand without its TPM state"));
    save_firmware(from(n));
    EXPECT_THAT(warnings_on(n3), testing::Contains(HasSubstr("run on n2: xvm definition web")));
    stop_and_save(n);
  }
  ASSERT_TRUE(use_own_firmware(from(n2), census(n2), xml));
  start(n2);
  EXPECT_EQ(state_on(n2), "key key");
}

TEST_P(Firmware, IsNotSetAsideAfterAFailoverOrAMigration) {
  write_and_save(n1, "key");
  on(n1).runs = false;
  on(n2).xml = std::exchange(on(n1).xml, "");
  on(n2).runs = true;
  claim = held(claim, n2);
  EXPECT_EQ(watch(n2).warning, "");
  cut_power(n2);
  start(n3);
  for (const auto& file : std::filesystem::recursive_directory_iterator(path_))
    EXPECT_THAT(file.path().filename().string(), testing::Not(HasSubstr("superseded")));
}

TEST_P(Firmware, TakesNoLeftoverForRestoredBecauseOfAClock) {
  write_and_save(n1, "key");
  stop_and_save(n1);
  restore(n2, tpm, "leftover");
  alter_reply(n2, "now_ms", unix_time_ms() + 3'600'000);
  EXPECT_EQ(start(n1).veto, Reason::none);
}

TEST_P(Firmware, TakesNoLeftoverForRestoredBecauseOfItsPermissions) {
  write_and_save(n1, "old");
  stop_and_save(n1);
  start(n2);
  write_and_save(n2, "new");
  save_firmware(from(n1));
  stop_and_save(n2);
  std::this_thread::sleep_for(std::chrono::milliseconds(30));
  std::filesystem::permissions(file_on(n1, tpm).path, std::filesystem::perms::owner_all);
  EXPECT_EQ(review_firmware_boot(from(n2), census(n2), xml).refusal, "");
  restore(n1, tpm, "old");
  EXPECT_THAT(review_firmware_boot(from(n2), census(n2), xml).refusal, HasSubstr("on n1"));
}

TEST_P(Firmware, IsHandedToTheNodeThatKeepsTheGuestAndRemovedFromTheOthers) {
  write_and_save(n1, "key");
  migrate(n1, n3);
  write_and_save(n3, "leftover");
  migrate(n3, n1);
  write_and_save(n1, "key");
  stop_and_save(n1);
  EXPECT_THAT(hand_over(n3, n2, false).notes, testing::Contains(HasSubstr("would be copied")));
  EXPECT_EQ(state_on(n2), " ");
  std::this_thread::sleep_for(std::chrono::milliseconds(30));
  const FirmwareHandOver end = hand_over(n3, n2);
  EXPECT_EQ(end.refusal, "");
  for (const NodeId n : {n1, n3}) {
    EXPECT_EQ(remove_spare_firmware(from(n), n2, end.spare), "");
    EXPECT_EQ(state_on(n), " ");
  }
  EXPECT_EQ(state_on(n2), "key key");
}

TEST_P(Firmware, IsNotHandedOverInTheClearOrWithoutTheService) {
  may_send_secrets = false;
  write_and_save(n1, "key");
  stop_and_save(n1);
  for (const NodeId n : {n1, n2}) EXPECT_THAT(hand_over(n, n2).refusal, HasSubstr("--node n1"));
  EXPECT_THAT(hand_over(n2, n1).spare, testing::SizeIs(2));
  may_send_secrets = true;
  on(n2).service = nullptr;
  EXPECT_THAT(hand_over(n1, n2).refusal, HasSubstr("Run the command on n2"));
  EXPECT_EQ(state_on(n2), " ");
}

TEST_P(Firmware, StaysOnANodeThatDiedUnderTheGuest) {
  write_and_save(n1, "key");
  cut_power(n1);
  const FirmwareHandOver end = hand_over(n2, n2);
  EXPECT_EQ(state_on(n2), "key key");
  EXPECT_THAT(end.spare, testing::IsEmpty());
  EXPECT_THAT(end.notes, testing::Contains(HasSubstr("n1 may have a newer one")));
}

TEST_P(Firmware, IsNotRemovedIfItMayBeTheLastCopyOrInUse) {
  const auto remove = [this] { return remove_spare_firmware(from(n1), n2, firmware_files(xml)); };
  write_and_save(n1, "key");
  EXPECT_EQ(remove(), "");  // n2 has none
  std::filesystem::create_directory_symlink(path_ + "/n1/var", path_ + "/n2/var");
  EXPECT_EQ(remove(), "");  // n2 has the very same
  std::filesystem::remove(path_ + "/n2/var");
  for (const std::size_t part : {tpm, nvram}) write(n2, part, "later");
  on(n2).is_down = true;
  EXPECT_THAT(remove(), HasSubstr("stays until n2 confirms"));
  on(n2).is_down = false;
  EXPECT_EQ(state_on(n1), "key key");
  std::filesystem::create_directories(path_ + "/n1/etc/libvirt/qemu");
  put("n1/etc/libvirt/qemu/clone.xml",
      "<domain><os><nvram>/var/lib/libvirt/qemu/nvram/web.fd</nvram></os></domain>");
  EXPECT_EQ(remove(), "");
  EXPECT_EQ(state_on(n1), " key");
}

TEST(FirmwareFile, IsTheAdministratorsOutsideLibvirtsPlaces) {
  using enum definitions::FirmwarePart;
  EXPECT_TRUE(is_in_libvirts_place({varstore, "/var/lib/libvirt/qemu/varstore/web.json"}, "u"));
  EXPECT_FALSE(is_in_libvirts_place({nvram, "/var/lib/libvirt/qemu/nvram/../../images/a"}, "u"));
  EXPECT_FALSE(is_in_libvirts_place({tpm, "/var/lib/libvirt/swtpm/other/tpm2/a.permall"}, "u"));
}

TEST_P(Firmware, FailsOverInAVarstore) {
  write_and_save(n1, "flash");
  xml.replace(xml.find("<nvram>"), xml.find("</os>") - xml.find("<nvram>"),
              "<varstore template='/t' path='/var/lib/libvirt/qemu/varstore/a.json'/>");
  change(n1, xml);
  stop_and_save(n1);
  start(n1);
  EXPECT_EQ(state_on(n1), "flash ");  // the formats differ
  write_and_save(n1, "json");
  cut_power(n1);
  start(n2);
  EXPECT_EQ(state_on(n2), "json json");
  EXPECT_EQ(firmware_files("<domain><name>a</name><os><varstore/></os></domain>").at(0).path,
            "/var/lib/libvirt/qemu/varstore/a.json");
}

TEST_P(Firmware, HasAProfileThatAnOlderSwtpmCannotRead) {
  const std::string magic = "headers\xab\x36\x47\x23";
  alter_reply(n1, "readable_format", 7);
  alter_reply(n2, "readable_format", 1);
  alter_reply(n3, "readable_format", 7);
  // As a node that asks the services of all three.
  DefinitionPlaces places = from(n3);
  places.self = NodeId{3};
  const auto review = [&] { return review_tpm_format(places, census(n3), xml); };
  write_and_save(n1, magic + "no profile");
  EXPECT_THAT(review(), testing::IsEmpty());
  write_and_save(n1, "encrypted");
  EXPECT_THAT(review()[n2].warning, HasSubstr("may have a profile"));
  write_and_save(n1, magic + R"(..{"Name":"default-v1","StateFormatLevel":7,"Commands":""})");
  EXPECT_THAT(review(), testing::SizeIs(1));
  EXPECT_THAT(review()[n2].refusal, HasSubstr("cannot read the profile"));
  stop_and_save(n1);
  EXPECT_THAT(hand_over(n1, n2).refusal, HasSubstr("cannot read the profile"));
  on(n3).service = nullptr;
  EXPECT_THAT(review()[n3].warning, HasSubstr("cannot check"));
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
