#include "agent/guest/store/local_folder.hpp"
#include "agent/system/files/testing/injected_fault.hpp"
#include "agent/system/files/testing/real_folder.hpp"

#include <fcntl.h>
#include <gmock/gmock.h>

#include <unistd.h>
#include <optional>

namespace xvm::agent {

namespace {

class LocalOfResource : public RealFolder {
 protected:
  LocalOfResource() { EXPECT_TRUE(local().create()); }
  LocalFolder local() const { return LocalFolder(path_ + "/state", "web"); }
  FileStatus set(const std::string& text) const {
    return local().change_state([&](const FileContent&) { return text; });
  }
  // As many debts as the state has letters.
  FileStatus add_debt() const {
    return local().change_state([](const FileContent& before) { return before.text + "d"; });
  }
};

TEST_F(LocalOfResource, IsMadeWithItsBaseForTheOwnerOnly) {
  EXPECT_EQ(mode_of("state"), 0700u);
  EXPECT_EQ(mode_of("state/web"), 0700u);
}

TEST_F(LocalOfResource, HasNoStateAtFirst) {
  EXPECT_EQ(local().read_state().status.fault, FileFault::missing);
}

TEST_F(LocalOfResource, ChangesItsState) {
  EXPECT_TRUE(add_debt());
  EXPECT_TRUE(add_debt());
  EXPECT_EQ(local().read_state().text, "dd");
  EXPECT_EQ(mode_of("state/web/state"), 0600u);
}

TEST_F(LocalOfResource, IsLeftAloneWhenNothingChanges) {
  (void)set("x");
  EXPECT_TRUE(local().change_state([](const FileContent&) { return std::nullopt; }));
  const InjectedFault fault(SystemCall::rename, {.error = EIO});
  EXPECT_TRUE(set("x"));
  EXPECT_FALSE(set("y"));
  EXPECT_EQ(local().read_state().text, "x");
}

TEST_F(LocalOfResource, NeverWritesOverAStateThatCannotBeRead) {
  (void)set("debts");
  {
    const InjectedFault fault(SystemCall::read, {.error = EIO});
    EXPECT_EQ(set("x").fault, FileFault::io);
  }
  EXPECT_EQ(local().read_state().text, "debts");
}

TEST_F(LocalOfResource, LosesNoChangeOfTwoProcesses) {
  // On a busy machine the other may hold the lock for longer than anybody waits: refused, not lost.
  const auto add_many = [&] {
    int refused = 0;
    for (int i = 0; i < 100; ++i) {
      while (!add_debt()) {
        if (++refused > 20) return 1;
      }
    }
    return 0;
  };
  Child a(add_many);
  Child b(add_many);
  EXPECT_EQ(a.wait() + b.wait(), 0);
  EXPECT_EQ(local().read_state().text, std::string(200, 'd'));
}

TEST_F(LocalOfResource, IsNotChangedWhileAnotherProcessHoldsIt) {
  (void)set("before");
  const NodeLock other = NodeLock::take(path_ + "/state/web/state.lock", 0);
  EXPECT_EQ(set("after").fault, FileFault::silent);
  EXPECT_EQ(local().read_state().text, "before");
}

TEST_F(LocalOfResource, SetsADamagedStateAsideForPeople) {
  (void)set("damaged");
  EXPECT_TRUE(local().set_state_aside());
  EXPECT_EQ(local().read_state().status.fault, FileFault::missing);
  std::size_t kept = 0;
  for (const auto& file : std::filesystem::directory_iterator(path_ + "/state/web")) {
    const std::string name = file.path().filename();
    if (name.starts_with("state.damaged.")) kept += get("state/web/" + name) == "damaged" ? 1 : 0;
  }
  EXPECT_EQ(kept, 1u);
}

TEST_F(LocalOfResource, KeepsACopyOfTheExportAndOfQuarantinedDefinitions) {
  EXPECT_TRUE(local().write_copy(DefinitionKind::persistent_xml, "<domain/>", "m").intact);
  const OpenedFolder own = open_folder(local().path());
  const std::string name(to_text(DefinitionKind::persistent_xml));
  EXPECT_EQ(read_definition(own.folder, name).text, "<domain/>");
  EXPECT_TRUE(local().write_quarantine("node1", "<domain/>", "m"));
}

TEST_F(LocalOfResource, KeepsOnlyItsStateInMemory) {
  if (::access("/run", W_OK) != 0) GTEST_SKIP() << "only root may write to /run";
  (void)set("before");
  ASSERT_TRUE(local().move_to_memory());
  EXPECT_TRUE(add_debt());
  EXPECT_EQ(get("state/web/state"), "before");
  EXPECT_EQ(local().base(), path_ + "/state");
  EXPECT_TRUE(local().write_copy(DefinitionKind::persistent_xml, "<domain/>", "m").intact);
  EXPECT_EQ(get("state/web/definition.xml"), "<domain/>");
  local().move_to_disk();
  EXPECT_FALSE(local().is_in_memory());
  EXPECT_EQ(get("state/web/state"), "befored");
  std::filesystem::remove_all("/run/ha-xvm" + path_);
}

TEST_F(LocalOfResource, KnowsWhetherAMethodRuns) {
  const NodeLock running = local().take_method_lock(0);
  EXPECT_TRUE(running.held());
  EXPECT_FALSE(local().take_method_lock(0).held());
  EXPECT_TRUE(add_debt());  // a running method does not keep others from the state
}

TEST_F(LocalOfResource, FailsWhenItsFolderIsGone) {
  std::filesystem::remove_all(path_ + "/state");
  EXPECT_FALSE(add_debt());
  EXPECT_FALSE(local().take_method_lock(0).held());
  EXPECT_TRUE(local().create());
  EXPECT_TRUE(add_debt());
}

TEST_F(LocalOfResource, RefusesResourceNamesThatLeaveTheFolder) {
  EXPECT_EQ(LocalFolder(path_, "../x").create().fault, FileFault::wrong_kind);
}

}  // namespace

}  // namespace xvm::agent
