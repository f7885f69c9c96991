// Calls of a peer by ssh and xvm_toolstack, over the fake ssh, which hands the words to a real
// shell.
#include "agent/hypervisor/xen/remote_toolstack.hpp"

#include <gmock/gmock.h>

#include "agent/hypervisor/xen/serve.hpp"
#include "agent/hypervisor/xen/testing/fake_xen.hpp"
#include "agent/system/process/command_run.hpp"

namespace xvm::agent {
namespace {

using testing::HasSubstr;

struct OnAPeer : testing::Test {
  void start() {
    ASSERT_EQ(peer->define(web, definition_of_web()).outcome, CallOutcome::ok);
    ASSERT_EQ(peer->act(Verb::create, web).outcome, CallOutcome::ok);
  }
  // Another program than xvm_toolstack.
  std::shared_ptr<RemoteToolstack> peer_with(const std::string& script) {
    const std::string path = xen.at("n2") + "/program";
    std::ofstream(path) << "#!/bin/sh\n" << script << "\n";
    std::filesystem::permissions(path, std::filesystem::perms(0755));
    ToolstackAddress address = *read_toolstack_uri(xen.peer_uri("n1", "n2"));
    address.program = path;
    return std::make_shared<RemoteToolstack>(address);
  }

  FakeXen xen;
  std::shared_ptr<RemoteToolstack> peer = xen.peer_of("n1", "n2");
};

TEST_F(OnAPeer, EveryQuestionIsAnsweredAsOnTheNodeItself) {
  start();
  const auto there = xen.hypervisor("n2");
  EXPECT_EQ(peer->resolve("web").key.uuid, web.uuid);
  EXPECT_EQ(peer->resolve("nobody").outcome, CallOutcome::refused);
  EXPECT_EQ(peer->dump_definition(web).definition, definition_of_web());
  EXPECT_EQ(peer->inspect_policy(web).definition, there->inspect_policy(web).definition);
  const NeedsAnswer needs = peer->describe_needs(web);
  EXPECT_EQ(needs.needs.definition, there->describe_needs(web).needs.definition);
  EXPECT_EQ(peer->check_target(needs.needs).report,
            TargetReport{}.with(TargetFault::domain_active));
  EXPECT_EQ(peer->abort_job(web).outcome, CallOutcome::refused);
}

TEST_F(OnAPeer, TheActiveGuestsAreListed) {
  EXPECT_EQ(peer->list_active().outcome, CallOutcome::ok);
  EXPECT_THAT(peer->list_active().keys, testing::IsEmpty());
  start();
  EXPECT_THAT(peer->list_active().keys,
              testing::ElementsAre(testing::Field(&DomainKey::uuid, web.uuid)));
  const auto older = peer_with("echo \"xvm_toolstack: 'list' is no call\" >&2; exit 2");
  EXPECT_EQ(older->list_active().outcome, CallOutcome::unknown);
}

TEST_F(OnAPeer, MigrationFactsTellThatAPvGuestIsCopiedSuspended) {
  start();
  EXPECT_FALSE(peer->migration_facts(web).copies_suspended);
  EXPECT_EQ(peer->migration_facts(web).memory_mib, 64U);
  ASSERT_EQ(peer->define(web, definition_of_web("type='pv'")).outcome, CallOutcome::ok);
  EXPECT_TRUE(peer->migration_facts(web).copies_suspended);
}

// "Büro" as an editor saves it in Latin-1: xl takes it, and the disk has that name.
const std::string in_latin1 = definition_of_web(
    "type=\"pvh\"\ndisk=[\"file:/srv/vm/B\xfcro.img,xvda,w\"]\n# Gast f\xfcr M\xfcller "
    "\xef\xbf\xbd");

TEST_F(OnAPeer, NoByteOfADefinitionChangesOnTheWay) {
  ASSERT_EQ(peer->define(web, in_latin1).outcome, CallOutcome::ok);
  ASSERT_EQ(peer->act(Verb::create, web).outcome, CallOutcome::ok);
  EXPECT_EQ(peer->dump_definition(web).definition, in_latin1);
  const NeedsAnswer needs = peer->describe_needs(web);
  EXPECT_EQ(needs.needs.definition.paths, std::vector<std::string>{"/srv/vm/B\xfcro.img"});
  const TargetAnswer checked = peer->check_target(needs.needs);
  EXPECT_FALSE(checked.report.has(TargetFault::no_answer)) << checked.detail;
}

TEST_F(OnAPeer, WithoutARouteNothingIsBegunAndNothingIsKnown) {
  xen.mark("n2", "unreachable");
  EXPECT_THAT(peer->act(Verb::create, web).detail, HasSubstr("No route to host"));
  EXPECT_EQ(peer->act(Verb::create, web).outcome, CallOutcome::refused);
  EXPECT_EQ(peer->observe(web).seen, Observation{});
  EXPECT_EQ(peer->resolve("web").outcome, CallOutcome::unknown);
  EXPECT_EQ(peer->dump_definition(web).outcome, CallOutcome::unknown);
  EXPECT_EQ(peer->inspect_policy(web).outcome, CallOutcome::unknown);
  EXPECT_TRUE(peer->check_target({}).report.has(TargetFault::no_answer));
}

TEST_F(OnAPeer, ConnectionThatBreaksLeavesItUnknownWhatWasDone) {
  start();
  xen.mark("n2", "cut");
  EXPECT_EQ(peer->act(Verb::destroy, web).outcome, CallOutcome::unknown);
  EXPECT_EQ(peer->observe(web).seen, Observation{});
  EXPECT_EQ(classify(xen.hypervisor("n2")->observe(web).seen), Seen::defined);
}

TEST_F(OnAPeer, AnswersThatAreNoneAreUnknown) {
  for (const char* script : {"exit 0", "echo hello", "echo '{}'", "echo '[1]'", "exit 3",
                             "echo '{\"outcome\":\"maybe\",\"detail\":\"\"}'", "kill -9 $$",
                             "echo '{\"outcome\":\"ok\"'"}) {
    const auto odd = peer_with(script);
    EXPECT_EQ(odd->act(Verb::destroy, web).outcome, CallOutcome::unknown) << script;
    EXPECT_EQ(odd->observe(web).seen, Observation{}) << script;
    EXPECT_EQ(odd->job_idle(web).outcome, CallOutcome::unknown) << script;
  }
}

TEST_F(OnAPeer, WhatALoginShellPrintsBeforeIsPassedOver) {
  const auto chatty = peer_with("echo Welcome; echo '{\"outcome\":\"ok\",\"detail\":\"x\"}'");
  EXPECT_EQ(chatty->job_idle(web).outcome, CallOutcome::ok);
}

TEST_F(OnAPeer, WithoutTheProgramThereItIsRefusedAndSaidWhatIsMissing) {
  ToolstackAddress address = *read_toolstack_uri(xen.peer_uri("n1", "n2"));
  address.program = "/nonexistent/xvm_toolstack";
  const Called called = RemoteToolstack(address).act(Verb::create, web);
  EXPECT_EQ(called.outcome, CallOutcome::refused);
  EXPECT_THAT(called.detail, HasSubstr("check that ha-xvm is installed there"));
}

TEST_F(OnAPeer, NothingIsThereForARemoteShellToExpand) {
  const auto printing =
      peer_with("for word in \"$@\"; do echo \"$word\" >> " + xen.at("n2") + "/words; done");
  printing->observe({web.uuid, "a b; touch " + xen.at("n2") + "/broken #"});
  EXPECT_FALSE(std::filesystem::exists(xen.at("n2") + "/broken"));
  std::ifstream words(xen.at("n2") + "/words");
  const std::string all(std::istreambuf_iterator<char>(words), {});
  EXPECT_THAT(all, HasSubstr("observe\n" + web.uuid + "\n" + web.uuid + "\n"));
  EXPECT_EQ(peer->resolve("$(touch x)").outcome, CallOutcome::unknown);
}

TEST_F(OnAPeer, WithdrawnCallsBeginNothing) {
  peer->withdraw();
  EXPECT_EQ(peer->define(web, definition_of_web()).outcome, CallOutcome::refused);
  EXPECT_EQ(xen.hypervisor("n2")->observe(web).seen.defined, false);
}

struct TextOnAPeer : OnAPeer {
  CallOutcome keep(const std::string& text) { return peer->keep_text(web.uuid, "", text).outcome; }
  std::string file = xen.at("n2") + "/definitions/" + web.uuid + ".text";
};

TEST_F(TextOnAPeer, IsReplacedAndReadBackByteForByte) {
  EXPECT_EQ(peer->kept_text(web.uuid).outcome, CallOutcome::refused);
  std::string bytes = in_latin1 + text::utf8_of_bytes("\xfc");
  for (int byte = 0; byte < 256; ++byte) bytes += static_cast<char>(byte);
  for (const std::string& sent : {bytes, std::string(), std::string(1U << 20, '\0')}) {
    ASSERT_EQ(keep(sent), CallOutcome::ok);
    const KeptText kept = peer->kept_text(web.uuid);
    EXPECT_EQ(kept.outcome, CallOutcome::ok) << kept.detail;
    EXPECT_TRUE(kept.text == sent) << sent.size();
    EXPECT_TRUE(xen.hypervisor("n2")->kept_text(web.uuid).text == sent) << sent.size();
  }
}

TEST_F(TextOnAPeer, CanBeForgottenTwice) {
  ASSERT_EQ(keep("text"), CallOutcome::ok);
  EXPECT_EQ(peer->forget_text(web.uuid).outcome, CallOutcome::ok);
  EXPECT_EQ(peer->kept_text(web.uuid).outcome, CallOutcome::refused);
  EXPECT_EQ(peer->forget_text(web.uuid).outcome, CallOutcome::ok);
}

TEST_F(TextOnAPeer, IsPrivateAndDefinesNoGuest) {
  ASSERT_EQ(keep(definition_of_web()), CallOutcome::ok);
  EXPECT_EQ(std::filesystem::status(file).permissions(), std::filesystem::perms(0600));
  EXPECT_EQ(peer->resolve("web").outcome, CallOutcome::refused);
}

TEST_F(TextOnAPeer, StaysWhenTheNextIsTruncatedOrTooLong) {
  ASSERT_EQ(keep("first"), CallOutcome::ok);
  const auto cut = peer_with("head -c 3 | " XVM_TOOLSTACK " \"$@\"");
  EXPECT_THAT(cut->keep_text(web.uuid, "", "second").detail, HasSubstr("incomplete"));
  EXPECT_EQ(keep(std::string((1U << 20) + 1, 'x')), CallOutcome::refused);
  EXPECT_EQ(peer->kept_text(web.uuid).text, "first");
}

TEST_F(TextOnAPeer, IsNotMissingWhenItCannotBeRead) {
  for (const char* script : {"exit 2", "exit 127", "echo '{}'"}) {
    EXPECT_EQ(peer_with(script)->kept_text(web.uuid).outcome, CallOutcome::unknown) << script;
  }
  xen.mark("n1", "unreachable");
  EXPECT_EQ(xen.peer_of("n2", "n1")->kept_text(web.uuid).outcome, CallOutcome::unknown);
  std::filesystem::create_directories(file);
  EXPECT_EQ(peer->kept_text(web.uuid).outcome, CallOutcome::unknown);
}

std::string complaint(const std::string& call, std::vector<std::string> words) {
  return serve({.call = call, .words = std::move(words)}, -1).error().text;
}

TEST(Serve, RefusesEveryRequestThatIsNotQuiteRight) {
  EXPECT_THAT(complaint("dance", {web.uuid, "web"}), HasSubstr("'dance' is no call"));
  EXPECT_THAT(complaint("observe", {web.uuid}), HasSubstr("missing"));
  EXPECT_THAT(complaint("observe", {"web", "web"}), HasSubstr("invalid UUID 'web'"));
  EXPECT_THAT(complaint("observe", {web.uuid, "a b"}), HasSubstr("unsupported characters"));
  EXPECT_THAT(complaint("act", {web.uuid, "web", "explode"}), HasSubstr("create, resume"));
  EXPECT_THAT(complaint("shutdown", {web.uuid, "web"}), HasSubstr("either"));
  EXPECT_THAT(complaint("receive", {web.uuid, "web", "-1"}), HasSubstr("unsupported characters"));
  EXPECT_THAT(complaint("receive", {web.uuid, "web", "1x"}), HasSubstr("byte count"));
  EXPECT_THAT(complaint("check", {web.uuid, "web"}), HasSubstr("requirements are missing"));
  EXPECT_THAT(complaint("migrate", {web.uuid, "web"}), HasSubstr("parameters are missing"));
}

TEST(XvmToolstack, SaysInOneLineWhatIsWrongWithItsWords) {
  const CommandRun run = run_command({.program = XVM_TOOLSTACK, .words = {"observe", "x", "y"}});
  EXPECT_EQ(run.number, 2);
  EXPECT_EQ(run.errors, "xvm_toolstack: invalid UUID 'x'\n");
  EXPECT_EQ(run_command({.program = XVM_TOOLSTACK, .words = {"--tool", "virsh"}}).number, 2);
}

}  // namespace
}  // namespace xvm::agent
