#include "agent/guest/storage/boot_attempt.hpp"
#include "agent/guest/storage/image_access.hpp"
#include "agent/hypervisor/testing/mock_hypervisor.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/process/testing/command_folder.hpp"

#include <fcntl.h>

namespace xvm::agent {
namespace {

using namespace std::chrono_literals;

struct ReadingPeer : MockHypervisor {
  bool can_read(const std::string&) override { return true; }
};

class BootAttempt : public CommandFolder {
 protected:
  BootAttempt() {
    const std::string xml = "<domain><name>web</name><devices><disk><source file='" +
                            at("web.img") + "'/><target dev='vda'/></disk></devices></domain>";
    const auto own = std::make_shared<testing::NiceMock<MockHypervisor>>();
    ON_CALL(*own, dump_definition)
        .WillByDefault(testing::Return(Dumped{CallOutcome::ok, xml, {}, {}}));
    order_ = {.own = own,
              .patience = 60s,
              .create =
                  [this] {
                    return ++creates_, Called{outcome_, "libvirt's words"};
                  },
              // Whatever hinders is over as soon as it is told.
              .tell =
                  [this](const Hindrance& h) {
                    told_.push_back(h.text);
                    holder_ = {};
                    put("web.img", "", 0600);
                  }};
  }

  void lock(short kind, off_t byte) {
    holder_ = Descriptor(::open(put("web.img", "", 0600).c_str(), O_RDWR | O_CLOEXEC));
    struct flock lock {};
    lock.l_type = kind;
    lock.l_start = byte;
    lock.l_len = 1;
    ASSERT_EQ(::fcntl(holder_.get(), F_OFD_SETLK, &lock), 0);
  }

  BootAttempts attempts_;
  BootOrder order_;
  Descriptor holder_;
  CallOutcome outcome_ = CallOutcome::ok;
  int creates_ = 0;
  std::vector<std::string> told_;
};

TEST_F(BootAttempt, WaitsForALockAndLeavesTheBootToTheNextTry) {
  lock(F_RDLCK, 201);
  EXPECT_EQ(attempts_.boot(order_).hindrance, Reason::disk_locked);
  EXPECT_EQ(creates_, 0);
  EXPECT_EQ(attempts_.boot(order_).called.outcome, CallOutcome::ok);
  EXPECT_THAT(told_,
              testing::ElementsAre(at("web.img") + " is locked by another process or node", ""));
}

TEST_F(BootAttempt, IsNotHinderedByTheUsersOfASharedDisk) {
  lock(F_RDLCK, 101);
  EXPECT_EQ(look_at_image(at("web.img")).state, ImageState::free);
  lock(F_RDLCK, 0);
  EXPECT_EQ(look_at_image(at("web.img")).state, ImageState::free);
}

TEST_F(BootAttempt, ExplainsARefusalByALeaseOrAMissingDisk) {
  outcome_ = CallOutcome::refused;
  EXPECT_EQ(attempts_.boot(order_).hindrance, Reason::storage_unavailable);
  lock(F_WRLCK, 0);
  EXPECT_EQ(attempts_.boot(order_).hindrance, Reason::disk_locked);
  const BootEnd other = attempts_.boot(order_);
  EXPECT_EQ(other.hindrance, Reason::none);
  EXPECT_EQ(other.called.detail, "libvirt's words");
}

TEST_F(BootAttempt, LeavesAMissingDiskToAHookThatMayProvideIt) {
  EXPECT_EQ(attempts_.boot(order_).called.outcome, CallOutcome::ok);
}

TEST_F(BootAttempt, GivesWayToANodeThatHasTheDiskUnlessItComesMeanwhile) {
  outcome_ = CallOutcome::refused;
  order_.peers = {std::make_shared<ReadingPeer>()};
  EXPECT_FALSE(attempts_.boot(order_).spares_another);
  std::filesystem::remove(at("web.img"));
  order_.tell = {};
  order_.patience = 200ms;
  bool gives_way = false;
  for (int tries = 0; tries < 100 && !gives_way; ++tries) {
    gives_way = attempts_.boot(order_).spares_another;
  }
  EXPECT_TRUE(gives_way);
}

}  // namespace
}  // namespace xvm::agent
