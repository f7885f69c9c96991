#include "agent/guest/storage/store_watch.hpp"
#include "agent/guest/storage/testing/drbd.hpp"

#include <atomic>
#include <thread>

namespace xvm::agent {
namespace {

using namespace std::chrono_literals;

struct Server {
  std::atomic<bool> hangs = false;
  std::atomic<bool> fails = false;
  std::atomic<bool> serves_others = true;
  std::atomic<int> reads = 0;
};

// The clock is the test's. Only a read that hangs is not waited for.
class WatchedStore : public testing::Test {
 protected:
  WatchedStore() {
    for (const std::string name : {"web", "db", "mail"}) {
      guests_.push_back({name, {"/nfs/" + name + "/disk.img"}, {"n2"}, [s = server_](auto&, auto&) {
                           return s->serves_others.load();
                         }});
    }
    watch_.senses().read = [s = server_](const std::string&) {
      ++s->reads;
      s->hangs.wait(true);
      return DirectRead{true, s->fails ? "cannot be read: Input/output error" : "", 7};
    };
    watch_.senses().patience = 60s;
    pass(5);
  }
  ~WatchedStore() override { hang(false); }

  void hang(bool hangs) {
    server_->hangs = hangs;
    server_->hangs.notify_all();
    watch_.senses().patience = hangs ? 0s : 60s;
  }
  StorageReport pass(int seconds) {
    StorageReport report;
    while (seconds-- > 0) report = watch_.look(guests_, now_ms_ += 1'000);
    return report;
  }

  std::shared_ptr<Server> server_ = std::make_shared<Server>();
  std::vector<StoreUser> guests_;
  StoreWatch watch_;
  std::int64_t now_ms_ = 0;
};

TEST_F(WatchedStore, IsReadOnceForAllItsGuests) {
  server_->reads = 0;
  EXPECT_TRUE(pass(40).troubles.empty());
  EXPECT_EQ(server_->reads, 10);
}

TEST_F(WatchedStore, ThatHangsIsReportedWithEachPathAndNotReadAgain) {
  server_->reads = 0;
  hang(true);
  EXPECT_TRUE(pass(9).troubles.empty());
  EXPECT_EQ(pass(6).of("db").at(0).text, "/nfs/db/disk.img does not answer");
  EXPECT_EQ(pass(300).troubles.size(), 3u);
  EXPECT_TRUE(watch_.has_hanging_read());
  hang(false);
  EXPECT_TRUE(pass(1).troubles.empty());
  EXPECT_EQ(server_->reads, 1);
}

TEST_F(WatchedStore, OnCephIsReadOnceForEachPoolAndNamedWithoutItsXml) {
  for (StoreUser& guest : guests_) guest.paths = {"rbd://m1/vms/" + guest.resource + "\n<source/>"};
  watch_.senses().read = [s = server_](const std::string&) {
    ++s->reads;
    return DirectRead{true, no_answer};
  };
  server_->reads = 0;
  EXPECT_EQ(pass(40).of("db").at(0).text, "rbd://m1/vms/db does not answer");
  EXPECT_EQ(server_->reads, 5);
}

TEST_F(WatchedStore, IsALocalMatterWhenAnotherNodeGoesOnReadingIt) {
  server_->fails = true;
  EXPECT_FALSE(pass(25).of("web").at(0).is_local);
  EXPECT_TRUE(pass(10).of("web").at(0).is_local);
}

TEST_F(WatchedStore, IsNotLostWhileItServesAnyGuestOfThisNode) {
  const auto is_served = std::make_shared<std::atomic<bool>>(true);
  guests_[1].completed_requests = [is_served, count = std::make_shared<std::uint64_t>()](auto&) {
    return *is_served ? ++*count : *count;
  };
  server_->fails = true;
  for (int second = 0; second < 600; ++second) {
    ASSERT_NE(reach_in(pass(1).of("web")), storage::Reach::lost_here) << second;
  }
  *is_served = false;
  EXPECT_FALSE(pass(25).of("web").at(0).is_local);
  EXPECT_TRUE(pass(10).of("web").at(0).is_local);
}

TEST_F(WatchedStore, IsLostAlthoughItsGuestsDoNotTellTheirRequests) {
  guests_[0].completed_requests = [](auto&) { return std::nullopt; };
  server_->fails = true;
  EXPECT_TRUE(pass(35).of("web").at(0).is_local);
}

TEST_F(WatchedStore, ThatNoNodeReadsCostsNoGuestAQuestion) {
  const auto is_asked = std::make_shared<std::atomic<bool>>(false);
  guests_[0].completed_requests = [is_asked](auto&) { return is_asked->exchange(true) ? 1U : 0U; };
  pass(60);
  server_->fails = true;
  server_->serves_others = false;
  pass(60);
  EXPECT_FALSE(*is_asked);
}

TEST_F(WatchedStore, ThatFailedForAllGetsTimeToComeBackHereToo) {
  server_->fails = true;
  server_->serves_others = false;
  EXPECT_FALSE(pass(600).of("web").at(0).is_local);
  server_->serves_others = true;
  EXPECT_FALSE(pass(170).of("web").at(0).is_local);
  EXPECT_TRUE(pass(20).of("web").at(0).is_local);
}

TEST_F(WatchedStore, OnADegradedMirrorNamesTheNodesThatAreNoTarget) {
  guests_[0].paths = {drbd_device};
  watch_.senses().mirrors = [](const auto&) {
    return MirrorSight{parse_drbd_status(disconnected().text())};
  };
  const StorageReport report = pass(1);
  ASSERT_EQ(report.troubles.size(), 1u);
  EXPECT_EQ(report.troubles[0].reason, Reason::mirror_degraded);
  EXPECT_THAT(report.troubles[0].unfit_nodes, testing::ElementsAre("n2"));
}

using StoredReport = CommandFolder;

TEST_F(StoredReport, IsThereOnlyWhileSomethingIsWrong) {
  const StorageReport report{{{"web", Reason::storage_unavailable, "/a", "/a does not answer"}}};
  ASSERT_TRUE(write_storage_report(path_, report));
  EXPECT_EQ(read_storage_report(path_), report);
  ASSERT_TRUE(write_storage_report(path_, {}));
  EXPECT_TRUE(std::filesystem::is_empty(path_));
}

TEST_F(StoredReport, SaysNothingOfAFileThatIsGone) {
  EXPECT_TRUE(read_directly(put("short.img", "x", 0600)).is_conclusive);
  EXPECT_EQ(read_directly(at("short.img")).error, "");
  EXPECT_FALSE(read_directly(at("gone.img")).is_conclusive);
}

}  // namespace
}  // namespace xvm::agent
