#include "agent/guest/storage/evacuation.hpp"

#include "agent/guest/storage/evacuation_lock.hpp"
#include "agent/system/files/testing/real_folder.hpp"

#include <gmock/gmock.h>

#include <mutex>
#include <thread>

namespace xvm::agent {
namespace {

struct AskedMigrations {
  std::atomic<bool> last = false;
  std::mutex mutex;
  std::vector<std::string> asked;
};

class EvacuatedNode : public RealFolder {
 protected:
  ~EvacuatedNode() override { let_migrations_last(false); }

  void let_migrations_last(bool last) {
    migrations_->last = last;
    migrations_->last.notify_all();
  }
  bool is_db_given_up(bool read_hangs, std::int64_t now_ms) {
    const StorageReport report{{{"db", Reason::storage_unavailable, "/a", "/a hangs", true}}};
    return evacuation_.delay(report, guests_, read_hangs, now_ms).troubles.at(0).is_local;
  }
  std::vector<std::string> asked_until_db_is_given_up() {
    while (!is_db_given_up(true, 1'000)) std::this_thread::yield();
    const std::scoped_lock lock(migrations_->mutex);
    return migrations_->asked;
  }

  std::vector<StoreUser> guests_{
      {.resource = "db", .other_nodes = {"n2", "n3"}, .wants_move = true, .migrates_live = true},
      {.resource = "web", .other_nodes = {"n2", "n3", "n4"}, .migrates_live = true},
      {.resource = "pinned", .other_nodes = {"n2", "n3"}}};
  std::shared_ptr<AskedMigrations> migrations_ = std::make_shared<AskedMigrations>();
  Evacuation evacuation_{
      path_,
      [m = migrations_](const std::string& resource, const std::string& node, bool may_displace) {
        m->last.wait(true);
        const std::scoped_lock lock(m->mutex);
        m->asked.push_back(resource + (may_displace ? " by force to " : " to ") + node);
        return node == "n3";
      }};
};

TEST_F(EvacuatedNode, MigratesHealthyGuestsToTheFirstNodeThatTakesThem) {
  EXPECT_FALSE(is_db_given_up(true, 0));
  EXPECT_THAT(asked_until_db_is_given_up(), testing::ElementsAre("web to n2", "web to n3"));
}

TEST_F(EvacuatedNode, LeavesItsGuestsToAServiceAndWaitsUntilThatHasFinished) {
  EvacuationLock service;
  service.tell(path_, false);
  EXPECT_FALSE(is_db_given_up(true, 0));
  EXPECT_FALSE(is_db_given_up(true, 1'000));
  service.tell(path_, true);
  EXPECT_THAT(asked_until_db_is_given_up(), testing::IsEmpty());
}

TEST_F(EvacuatedNode, TakesOverFromAServiceThatHasDied) {
  {
    EvacuationLock service;
    service.tell(path_, false);
    EXPECT_FALSE(is_db_given_up(true, 0));
  }
  EXPECT_THAT(asked_until_db_is_given_up(), testing::SizeIs(2));
}

TEST_F(EvacuatedNode, DoesNotWaitForAMigrationForEver) {
  let_migrations_last(true);
  EXPECT_FALSE(is_db_given_up(true, 0));
  EXPECT_FALSE(is_db_given_up(true, node::longest_evacuation_ms - 1));
  EXPECT_TRUE(is_db_given_up(true, node::longest_evacuation_ms));
}

TEST_F(EvacuatedNode, KeepsItsGuestsWhenStorageReturnsErrors) {
  EXPECT_TRUE(is_db_given_up(false, 0));
}

TEST_F(EvacuatedNode, KeepsItsGuestsWhenNoneIsToMove) {
  guests_[0].wants_move = false;
  EXPECT_THAT(asked_until_db_is_given_up(), testing::IsEmpty());
}

}  // namespace
}  // namespace xvm::agent
