#include "agent/driver/production_jobs.hpp"

#include "agent/driver/jobs_test_context.hpp"

#include <map>

namespace xvm::agent {
namespace {

using testing::HasSubstr;
using testing::Return;

// Keeps texts as libvirt does, or is silent.
class Keeper : public testing::NiceMock<MockHypervisor> {
 public:
  Called keep_text(const std::string& uuid, const std::string&, const std::string& text) override {
    ++calls;
    if (is_silent) return {CallOutcome::refused, "nothing begun: no route to host"};
    texts[uuid] = text;
    return {CallOutcome::ok, {}};
  }
  KeptText kept_text(const std::string& uuid) override {
    const auto found = texts.find(uuid);
    if (is_silent) return {CallOutcome::unknown, {}, "no answer"};
    if (found == texts.end()) return {CallOutcome::refused, {}, "none"};
    return {CallOutcome::ok, found->second, {}};
  }
  std::map<std::string, std::string> texts;
  int calls = 0;
  bool is_silent = false;
};

class Copies : public ResourceTest {
 protected:
  Copies() {
    resource->config.admin = admin_in_cluster(path_ + "/state");
    admin = std::make_shared<AdminFolder>(resource->config.admin, "web-rs");
  }
  ExportOutcome exported(const std::string& xml, Method method = Method::start) {
    EXPECT_CALL(*here, dump_definition).WillOnce(Return(dumped(xml)));
    Tools t = tools();
    t.sends_copies = true;
    t.method = method;
    last = export_definition(here.get(), t, n1, {{"n2", other}});
    return std::get<Exported>(*last.event).outcome;
  }
  // What the other node makes of it when it is to start the guest.
  StoredDefinition taken_there() {
    const LocalFolder theirs(path_ + "/theirs", "web-rs");
    trouble = take_copy(*other, theirs, "web-rs");
    return theirs.read_copy(DefinitionKind::persistent_xml);
  }

  std::shared_ptr<Keeper> other = std::make_shared<Keeper>();
  Answer last;
  std::string trouble;
};

TEST_F(Copies, ReachTheNodeThatStartsTheGuestNext) {
  const std::string xml = definition_of(our_uuid) + "\n<!-- \xc3\xbc -->\n";
  EXPECT_EQ(exported(xml), ExportOutcome::intact);
  const StoredDefinition there_now = taken_there();
  EXPECT_EQ(there_now.text, xml);
  EXPECT_TRUE(check_export(there_now, our_uuid).ok()) << trouble;
}

TEST_F(Copies, AreSentOnceForEachChange) {
  exported(definition_of(our_uuid));
  exported(definition_of(our_uuid));
  EXPECT_EQ(other->calls, 1);
  exported(definition_of(our_uuid, 9'000));
  EXPECT_EQ(other->calls, 2);
  EXPECT_EQ(taken_there().text, definition_of(our_uuid, 9'000));
}

TEST_F(Copies, AreNotReplacedByOlderOnes) {
  state->remember_claim({4, ClaimState::held, n1, NodeId::none, false});
  exported(definition_of(our_uuid, 9'000));
  EXPECT_EQ(taken_there().text, definition_of(our_uuid, 9'000));
  const auto newest = other->texts;
  state->remember_linked({2, ClaimState::held, n1, NodeId::none, false});
  exported(definition_of(our_uuid, 1'000));
  EXPECT_NE(other->texts, newest);
  EXPECT_EQ(taken_there().text, definition_of(our_uuid, 9'000));
}

// The guest stays defined on the node that stops it: otherwise its definition could die with it.
TEST_F(Copies, ThatNobodyTookKeepAStopFromUndefining) {
  other->is_silent = true;
  EXPECT_EQ(exported(definition_of(our_uuid), Method::start), ExportOutcome::local_only);
  EXPECT_THAT(last.detail, HasSubstr("n2 does not have the definition: nothing begun: no route"));
  EXPECT_EQ(exported(definition_of(our_uuid), Method::stop), ExportOutcome::failed);
  other->is_silent = false;
  EXPECT_EQ(exported(definition_of(our_uuid), Method::stop), ExportOutcome::intact);
}

TEST_F(Copies, AreToldApartFromThoseThatAreMissing) {
  const std::string xml = definition_of(our_uuid);
  EXPECT_EQ(fault_of_copy(*other, "web-rs", xml), "it has none");
  exported(xml);
  EXPECT_EQ(fault_of_copy(*other, "web-rs", xml), "");
  EXPECT_EQ(fault_of_copy(*other, "web-rs", xml + " "), "it has an older one");
  other->is_silent = true;
  EXPECT_EQ(fault_of_copy(*other, "web-rs", xml), "no answer");
}

TEST_F(Copies, ThatAreDamagedAreSaidToBe) {
  exported(definition_of(our_uuid));
  for (auto& [uuid, text] : other->texts) text.resize(text.size() / 4);
  EXPECT_EQ(taken_there().text, "");
  EXPECT_THAT(trouble, HasSubstr("the definition that was sent here: "));
}

}  // namespace
}  // namespace xvm::agent
