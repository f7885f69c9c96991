// Two resources that name one guest: one has it.
#include "agent/guest/control/start_conditions.hpp"
#include "agent/guest/driver/testing/jobs.hpp"
#include "model/records/claim_record.hpp"

#include <thread>

namespace xvm::agent {
namespace {

class OneGuest : public RealFolder {
 protected:
  OneGuest() {
    for (const char* name : {"/web-rs", "/db-rs"}) {
      std::filesystem::create_directory(path_ + name);
    }
  }
  std::string take(const std::string& resource, bool is_gone = false) const {
    std::string note;
    const std::string other = take_guest(
        path_, {resource, our_uuid, ""}, [=](const std::string&) { return is_gone; }, note);
    EXPECT_EQ(note, "");
    return other;
  }
  std::string seen_by(const std::string& resource) const {
    return other_owner(path_, {resource, our_uuid, ""}, [](const std::string&) { return false; });
  }
};

TEST_F(OneGuest, BelongsToTheResourceThatStartsItFirst) {
  EXPECT_EQ(seen_by("db-rs"), "");
  EXPECT_EQ(take("web-rs"), "");
  EXPECT_EQ(seen_by("db-rs"), "web-rs");
  EXPECT_EQ(take("db-rs"), "web-rs");
  EXPECT_EQ(take("web-rs"), "");
}

TEST_F(OneGuest, IsFreeWhenItsResourceIsNoMore) {
  take("web-rs");
  EXPECT_EQ(take("db-rs", true), "");
  EXPECT_EQ(take("web-rs"), "db-rs");
  std::filesystem::remove(path_ + "/db-rs");
  EXPECT_EQ(take("web-rs"), "");
}

TEST_F(OneGuest, BelongsToWhoHoldsItSinceBeforeOwnersWereWritten) {
  const records::NodeNames names = node_names({"n1", "n2"});
  const auto claim = records::print_claim({.claim = held(Claim{}, n1),
                                           .nonce = random_nonce(),
                                           .writer = "n1",
                                           .resource = "web-rs",
                                           .uuid = our_uuid,
                                           .written = "now"},
                                          names);
  ASSERT_TRUE(claim);
  ASSERT_EQ(AdminFolder(path_, "web-rs").link_claim(1, *claim).end, LinkEnd::linked);
  EXPECT_EQ(take("db-rs"), "web-rs");
  EXPECT_EQ(take("web-rs"), "");
}

TEST_F(OneGuest, HasOneOwnerWhenBothComeAtTheSameMoment) {
  for (int round = 0; round < 50; ++round) {
    std::filesystem::remove_all(path_ + "/.guests");
    std::string web, db;
    std::thread one([&] { web = take("web-rs"); });
    std::thread other([&] { db = take("db-rs"); });
    one.join();
    other.join();
    EXPECT_NE(web.empty(), db.empty()) << "round " << round;
  }
}

TEST_F(OneGuest, ThatAnotherResourceHoldsHereIsNotOnesOwn) {
  const LocalFolder folder(path_, "web-rs");
  const NodeState state(folder, "web-rs", node_names({"n1", "n2"}));
  ASSERT_EQ(state.remember_domain("web", our_uuid), "");
  ASSERT_EQ(state.remember_linked(held(Claim{}, n1)), "");
  EXPECT_EQ(held_here_by(path_, {"db-rs", our_uuid, ""}, "n1"), "web-rs");
  EXPECT_EQ(held_here_by(path_, {"db-rs", our_uuid, ""}, "n2"), "");
  EXPECT_EQ(held_here_by(path_, {"web-rs", our_uuid, ""}, "n1"), "");
}

}  // namespace

}  // namespace xvm::agent
