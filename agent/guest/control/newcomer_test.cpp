#include "agent/guest/control/newcomer.hpp"

#include "agent/guest/control/last_decision.hpp"
#include "agent/guest/control/start_conditions.hpp"
#include "agent/guest/control/watch_list.hpp"
#include "agent/hypervisor/testing/mock_hypervisor.hpp"
#include "agent/system/files/testing/real_folder.hpp"

#include <fmt/format.h>

namespace xvm::agent {
namespace {

constexpr auto newcomer_uuid = "11111111-2222-4333-8444-555555555555";

class NodeWithSecrets final : public testing::NiceMock<MockHypervisor> {
 public:
  Called keep_text(const std::string& uuid, const std::string&, const std::string& text) override {
    texts[uuid] = text;
    return {CallOutcome::ok, {}};
  }
  KeptText kept_text(const std::string& uuid) override {
    if (!texts.contains(uuid)) return {CallOutcome::refused, {}, {}};
    return {CallOutcome::ok, texts[uuid], {}};
  }
  Called forget_text(const std::string& uuid) override {
    texts.erase(uuid);
    return {CallOutcome::ok, {}};
  }
  std::map<std::string, std::string> texts;
};

class Newcomer : public RealFolder {
 protected:
  Newcomer() {
    for (const char* directory : {"/admin/web", "/state/web"})
      std::filesystem::create_directories(path_ + directory);
  }

  Options options_on(const std::string& node, const std::string& more) const {
    put("config", fmt::format("DOMAIN=web\nFAILOVER=normal\nADMIN={}\nURI=qemu:///system\n"
                              "NODELIST='n1 n2'\n{}",
                              admin, more));
    Options o;
    o.resource = o.group = "web";
    o.config = path_ + "/config";
    o.state_folder = state;
    o.node = node;
    return o;
  }
  void probe_here() const {
    const Options o = options_on("n2", "PLUGIN_PROBE='/bin/true own'\n");
    const Prepared prepared = prepare_resource(o);
    ASSERT_THAT(prepared.errors, testing::IsEmpty());
    leave_decision(o, prepared, {}, CallTime());
  }
  void claim_for(const std::string& uuid) const {
    std::string note;
    ASSERT_EQ(take_guest(admin, {.resource = "web", .uuid = uuid}, {}, note), "");
    const ClaimStore claims({admin, "web"}, *records::NodeNames::of({"n1", "n2"}),
                            {"web", uuid, "n1"});
    ASSERT_EQ(claims.link(held({}, NodeId{0}), "2027-01-05T10:00:00Z").linked.outcome,
              LinkOutcome::won);
  }
  bool arrives(Seen seen = Seen::paused) {
    return list_newcomer(state, {.name = "web", .uuid = newcomer_uuid, .seen = seen}, own);
  }

  const std::string admin = path_ + "/admin";
  const std::string state = path_ + "/state";
  NodeWithSecrets own;
};

TEST_F(Newcomer, BringsItsCurrentSettingsButNoPassword) {
  probe_here();
  Prepared source =
      prepare_resource(options_on("n1", "ON_IO_ERROR=move\nPLUGIN_PROBE='/bin/true -psecret'\n"));
  ASSERT_THAT(source.errors, testing::IsEmpty());
  source.resource->key.uuid = newcomer_uuid;
  ASSERT_EQ(send_settings(source, "n2", own).outcome, CallOutcome::ok);
  EXPECT_THAT(own.texts.begin()->second, testing::Not(testing::HasSubstr("secret")));

  EXPECT_FALSE(arrives(Seen::incomplete));
  ASSERT_TRUE(arrives());
  EXPECT_EQ(WatchList(state).find(newcomer_uuid).value_or(WatchedGuest{}).node, "n2");
  const Config kept = load(state + "/web/configuration").config;
  EXPECT_EQ(kept.on_io_error, OnIoError::move);
  EXPECT_EQ(kept.plugin_probe, "/bin/true own");
  EXPECT_THAT(own.texts, testing::IsEmpty());
}

TEST_F(Newcomer, IsKnownByItsClaimAfterAManualMigration) {
  probe_here();
  EXPECT_FALSE(arrives());
  claim_for(newcomer_uuid);
  EXPECT_TRUE(arrives());
}

TEST_F(Newcomer, IsLeftAloneOnceItsResourceIsDeleted) {
  probe_here();
  claim_for(newcomer_uuid);
  ASSERT_EQ(free_guest(admin, {.resource = "web", .uuid = newcomer_uuid}), "");
  EXPECT_FALSE(arrives());
}

TEST_F(Newcomer, IsLeftAloneOnceItsResourceHasAnotherGuest) {
  probe_here();
  std::string note;
  take_guest(admin, {.resource = "web", .uuid = newcomer_uuid}, {}, note);
  claim_for("99999999-2222-4333-8444-555555555555");
  EXPECT_FALSE(arrives());
}

}  // namespace
}  // namespace xvm::agent
