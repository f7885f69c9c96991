#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/control/find_domain.hpp"
#include "agent/guest/control/start_conditions.hpp"
#include "agent/guest/definitions/domain_file.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/driver/testing/jobs.hpp"
#include "agent/guest/store/definition_files.hpp"
#include "model/records/resource_records.hpp"

#include <chrono>
#include <future>

namespace xvm::agent {

// A stop and a probe go on whatever is wrong with the configuration, and never by a wrong name.

namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::NiceMock;

class WrongSettings : public RealFolder {
 protected:
  WrongSettings() {
    options.resource = "web-rs";
    options.group = "web-rg";
    options.config = path_ + "/config";
    options.state_folder = path_ + "/state";
    options.node = "n1";
    options.method = Method::stop;
    std::filesystem::create_directory(path_ + "/state");
  }
  // What a start on n1 left.
  void started_here() const {
    const LocalFolder folder(options.state_folder, "web-rs");
    ASSERT_TRUE(folder.create());
    const NodeState state(folder, "web-rs", node_names({"n1", "n2"}));
    ASSERT_EQ(state.remember_domain("web", our_uuid), "");
    ASSERT_EQ(state.remember_linked(held(Claim{}, n1)), "");
  }
  std::string stopped_uuid() const {
    const Prepared p = prepare_resource(options, CallTime(), true);
    if (!p.errors.empty()) return p.errors.front();
    const auto nobody = std::make_shared<NiceMock<MockHypervisor>>();
    return find_domain(
               p, [&](const std::string&, bool) { return nobody; }, CallTime(), options.method)
        .key.uuid;
  }
  Options options;
};

const std::string good = "DOMAIN=web\nFAILOVER=normal\nADMIN=/a\nURI=test:///own\nNODELIST=n1,n2\n";

TEST_F(WrongSettings, StopTheGuestThatTheResourceHasHereAllTheSame) {
  started_here();
  for (const std::string& text : std::vector<std::string>{
           good, std::string("DOMAIN=\n"), std::string("what is this\n"),
           good + "PROBE_GRACE=soon\n",
           std::string("DOMAIN=mail\nFAILOVER=normal\nADMIN=/a\nURI=test:///own\n"),
           std::string("DOMAIN=a b\nADMIN=a\nURI=nonsense\nNODELIST=n2,n2\n")}) {
    put("config", text);
    EXPECT_EQ(stopped_uuid(), our_uuid) << text;
  }
  std::filesystem::remove(path_ + "/config");
  EXPECT_EQ(stopped_uuid(), our_uuid);
}

TEST_F(WrongSettings, KeepAStartFromBeginning) {
  started_here();
  options.method = Method::start;
  put("config", good + "PROBE_GRACE=soon\n");
  EXPECT_THAT(prepare_resource(options).errors, testing::SizeIs(1));
}

TEST_F(WrongSettings, OfANodeListDoNotHideThisNode) {
  put("config", "DOMAIN=web\nFAILOVER=normal\nADMIN=/a\nNODELIST=n2,n3\n");
  const Prepared p = prepare_resource(options, CallTime(), true);
  ASSERT_THAT(p.errors, IsEmpty());
  EXPECT_THAT(p.resource->nodes, ElementsAre("n2", "n3", "n1"));
  EXPECT_EQ(p.resource->self, NodeId{2});
}

TEST_F(WrongSettings, TellANodeThatNeverBeganAStart) {
  const LocalFolder folder(options.state_folder, "web-rs");
  EXPECT_TRUE(never_began_here(folder));
  started_here();
  EXPECT_FALSE(never_began_here(folder));
}

TEST(Hypervisor, OfAnotherKindOrAnotherHostIsNotThisOne) {
  for (const char* uri : {"qemu:///system", "qemu:///session", "qemu+tcp://localhost:16509/system",
                          "qemu+unix:///system?socket=/x", "test:///default"}) {
    EXPECT_TRUE(suits_this_host(uri)) << uri;
  }
  for (const char* uri : {"qemu:///sytem", "qemu+ssh://other.example/system", "nosuch:///x",
                          "system", "qemu:/system", "quemu:///system"}) {
    EXPECT_FALSE(suits_this_host(uri)) << uri;
  }
}

TEST(NodesThatJoinedLater, AreListedOnceHoweverOftenTheyAreAdded) {
  std::vector<std::string> nodes{"n1", "n2"};
  add_joined(nodes, {"n3"});
  add_joined(nodes, {"N3", "n4"});
  EXPECT_THAT(nodes, ElementsAre("n1", "n2", "n3", "n4"));
}

TEST(ClaimedNodes, ThatLeftTheListHaveTheirPlaceInItAgain) {
  std::vector<std::string> nodes{"n1", "n2"};
  const ClaimedNodes claimed =
      nodes_in({.epoch = 3, .state = ClaimState::moving, .owner = "N2", .other = "old"});
  EXPECT_EQ(add_claimed(nodes, claimed, n1), NodeSet::of(NodeId{2}));
  EXPECT_THAT(nodes, ElementsAre("n1", "n2", "old"));
  EXPECT_THAT(names_in_records(nodes, claimed), ElementsAre("n1", "N2", "old"));
}

TEST(ClaimedNodes, TakeTheLastPlacesOfAFullList) {
  std::vector<std::string> nodes;
  for (unsigned i = 0; i < max_nodes; ++i) nodes.push_back("n" + std::to_string(i));
  const NodeId last{max_nodes - 1};
  add_claimed(nodes, nodes_in({.epoch = 1, .state = ClaimState::held, .owner = "old", .other = {}}),
              last);
  EXPECT_EQ(nodes.size(), max_nodes);
  EXPECT_EQ(nodes[max_nodes - 2], "old");
  EXPECT_EQ(nodes[max_nodes - 1], "n15");
}

class RecordsThatWereLost : public RealFolder {
 protected:
  // This node saw the claims up to `seen`; ADMIN has those up to `kept`.
  bool are_noticed(std::uint32_t seen, std::uint32_t kept) const {
    const auto names = node_names({"n1", "n2"});
    const AdminFolder admin(path_, "web-" + std::to_string(seen));
    const LocalFolder local(path_ + "/state", "web");
    EXPECT_TRUE(admin.create());
    EXPECT_TRUE(local.create());
    const ClaimStore claims(admin, names, {.resource = "web", .uuid = our_uuid, .self = "n1"});
    Claim claim{};
    for (std::uint32_t epoch = 1; epoch <= kept; ++epoch) {
      claim = held(claim, n1);
      EXPECT_EQ(claims.link(claim, "then").linked.outcome, LinkOutcome::won);
    }
    NodeState(local, "web", names)
        .remember_linked({seen, ClaimState::held, n1, NodeId::none, false});
    return claimed_nodes(admin, local, Method::start, CallTime()).is_behind;
  }
};

// What the newest one said of a third node is not known any more, so all have to answer.
TEST_F(RecordsThatWereLost, AreNoticedByWhoKnowsANewerClaim) {
  EXPECT_TRUE(are_noticed(4, 2));
  EXPECT_TRUE(are_noticed(1, 0));
  EXPECT_FALSE(are_noticed(2, 2));
  EXPECT_FALSE(are_noticed(0, 3));
}

TEST(ClaimedNodes, NeedNoProofOfWhoReleasedTheGuest) {
  EXPECT_THAT(
      nodes_in({.epoch = 1, .state = ClaimState::released, .owner = "n2", .other = {}}).to_prove,
      IsEmpty());
}

using testing::_;
using testing::HasSubstr;
using testing::Return;
using testing::StartsWith;

class ResourceSetup : public RealFolder {
 protected:
  ResourceSetup() {
    options.resource = "web-rs";
    options.group = "web-rg";
    options.config = path_ + "/config";
    options.state_folder = path_ + "/state";
    options.node = "n1";
    options.method = Method::start;
    configure("web");
  }
  void configure(const std::string& domain, const std::string& more = "NODELIST=n1,n2\n") const {
    put("config", "DOMAIN=" + domain + "\nFAILOVER=normal\nADMIN=" + path_ +
                      "/admin\nURI=test:///own\n" + more);
  }
  std::vector<std::string> errors() const { return prepare_resource(options).errors; }
  bool nothing_was_made() const { return entries() == 1; }  // the configuration
  NodeId self_among(const std::string& nodes, const std::string& own) {
    options.node = own;
    configure("web", "NODELIST=" + nodes + "\n");
    const Prepared p = prepare_resource(options);
    return p.resource ? p.resource->self : NodeId::none;
  }

  Options options;
};

TEST_F(ResourceSetup, KnowsNodesNamesAndHypervisorOfAGoodConfiguration) {
  const Prepared p = prepare_resource(options);
  EXPECT_THAT(p.errors, IsEmpty());
  EXPECT_EQ(p.resource->self, n1);
  EXPECT_THAT(p.resource->nodes, ElementsAre("n1", "n2"));
  EXPECT_EQ(p.resource->uri, "test:///own");
  EXPECT_EQ(p.names->id_of("n2"), n2);
  EXPECT_TRUE(nothing_was_made());
}

// Tutorials for VirtualDomain name it; only the node that defines the guest has it.
TEST_F(ResourceSetup, TakesLibvirtsOwnFileThatIsElsewhereForItsGuest) {
  for (const auto& [given, meant] :
       {std::pair("/etc/libvirt/qemu/no-such.guest.xml", "no-such.guest"),
        std::pair("/etc/libvirt/libxl/no-such.guest.xml", "no-such.guest"),
        std::pair("/etc/libvirt/qemu/networks/web.xml", ""),
        std::pair("/etc/libvirt/qemu/.xml", ""), std::pair("/etc/libvirt/no-such-guest.xml", ""),
        std::pair("/global/xvm/no-such-guest.xml", "")}) {
    configure(given);
    const DomainRef domain = prepare_resource(options).resource->config.domain;
    EXPECT_EQ(domain.text, *meant ? meant : given);
    EXPECT_EQ(domain.naming, *meant ? DomainNaming::name : DomainNaming::file);
  }
}

TEST_F(ResourceSetup, WithoutANodeListThisNodeIsTheOnlyOne) {
  configure("web", "");
  EXPECT_THAT(prepare_resource(options).resource->nodes, ElementsAre("n1"));
}

TEST_F(ResourceSetup, SaysWhichConfigurationIsMissing) {
  options.config = path_ + "/nope";
  EXPECT_THAT(errors(), ElementsAre(HasSubstr(path_ + "/nope: cannot be read: No such file")));
}

TEST_F(ResourceSetup, SaysThatAConfigurationIsAFolder) {
  options.config = path_;
  EXPECT_THAT(errors(), ElementsAre(AllOf(StartsWith(path_), HasSubstr("is a directory"))));
}

TEST_F(ResourceSetup, SaysFileLineAndKeyOfAMistake) {
  configure("web", "FAILVOER=normal\n");
  EXPECT_THAT(errors(), ElementsAre(StartsWith(path_ + "/config:5: FAILVOER: ")));
}

TEST_F(ResourceSetup, SaysEveryMistakeOfAConfiguration) {
  configure("web", "PROBE_GRACE=soon\nALLOW_201=maybe\n");
  EXPECT_THAT(errors(),
              ElementsAre(HasSubstr("config:5: PROBE_GRACE"), HasSubstr("config:6: ALLOW_201")));
}

TEST_F(ResourceSetup, RefusesANodeThatIsNotInTheNodeList) {
  options.node = "n3";
  EXPECT_THAT(errors(), ElementsAre(AllOf(HasSubstr("NODELIST"), HasSubstr("'n3'"))));
  EXPECT_TRUE(nothing_was_made());
}

TEST_F(ResourceSetup, RefusesAResourceThatIsNoName) {
  for (const char* name : {"a/b", "..", ".hidden"}) {
    options.resource = name;
    EXPECT_THAT(errors(), ElementsAre(AllOf(StartsWith("--resource"), HasSubstr(name)))) << name;
  }
  EXPECT_TRUE(nothing_was_made());
}

TEST_F(ResourceSetup, RefusesAStateFolderThatIsAFile) {
  options.state_folder = options.config;
  EXPECT_THAT(errors(), ElementsAre(AllOf(StartsWith("--state-dir"), HasSubstr("config"))));
}

TEST_F(ResourceSetup, RefusesAStateFolderWhoseParentIsMissing) {
  options.state_folder = path_ + "/no/such/folder";
  EXPECT_THAT(errors(), ElementsAre(HasSubstr("cannot find directory " + path_ + "/no/such")));
  EXPECT_TRUE(nothing_was_made());
}

class ReadOnlyStateFolder : public MountedFolder {};
TEST_F(ReadOnlyStateFolder, IsRefused) {
  put("config", "DOMAIN=web\nFAILOVER=normal\nADMIN=" + path_ + "/admin\nURI=test:///own\n");
  ASSERT_TRUE(remount_read_only());
  Options options;
  options.method = Method::start;
  options.resource = "web-rs";
  options.config = path_ + "/config";
  options.state_folder = path_ + "/state";
  EXPECT_THAT(prepare_resource(options).errors,
              ElementsAre(AllOf(StartsWith("--state-dir"), HasSubstr("Read-only"))));
}

TEST_F(ResourceSetup, KnowsANodeByItsShortAndByItsLongName) {
  EXPECT_EQ(self_among("n1,n2", "n2.example.org"), n2);
  EXPECT_EQ(self_among("n1.example.org,n2.example.org", "n2"), n2);
}

TEST_F(ResourceSetup, PrefersTheWholeNameToAShortOne) {
  EXPECT_EQ(self_among("n1,n1.example.org", "n1.example.org"), n2);
}

TEST_F(ResourceSetup, NeverTakesANodeOfAnotherDomainOrNetworkForThisOne) {
  EXPECT_EQ(self_among("n1.a.org,n1.b.org", "n1.b.org"), n2);
  EXPECT_EQ(self_among("n1.a.org,n2.a.org", "n1.b.org"), NodeId::none);
  EXPECT_EQ(self_among("10.0.0.1,10.0.0.2", "10.0.0.2"), n2);
}

TEST_F(ResourceSetup, DoesNotGuessBetweenTwoNodes) {
  EXPECT_EQ(self_among("n1.a.org,n1.b.org", "n1"), NodeId::none);
}

class FindDomain : public ResourceSetup {
 protected:
  FoundDomain found(const std::string& domain) {
    configure(domain);
    prepared = prepare_resource(options);
    EXPECT_THAT(prepared.errors, IsEmpty());
    return find_domain(prepared, [this](const std::string&, bool) { return here; });
  }
  void here_says(CallOutcome outcome, const std::string& detail = {}) {
    EXPECT_CALL(*here, resolve("web"))
        .WillOnce(Return(Resolved{outcome, {our_uuid, "web"}, detail}));
  }
  void nobody_asks_the_hypervisor() { EXPECT_CALL(*here, resolve).Times(0); }
  void remember(const std::string& domain) const {
    const LocalFolder folder(options.state_folder, "web-rs");
    EXPECT_TRUE(folder.create());
    const NodeState state(folder, "web-rs", node_names({"n1"}));
    EXPECT_EQ(state.remember_domain(domain, our_uuid), "");
  }
  void export_it(const std::string& name) const {
    const std::string xml = with_uuid("<domain><name>" + name + "</name></domain>", our_uuid);
    std::filesystem::create_directory(path_ + "/admin");
    const AdminFolder admin(path_ + "/admin", "web-rs");
    EXPECT_TRUE(admin.create());
    const records::ExportRecord record{
        .uuid = our_uuid, .name = name, .writer = "n2", .content = mark_of(xml), .written = "now"};
    EXPECT_TRUE(
        admin.write_export(DefinitionKind::persistent_xml, xml, *records::print_record(record))
            .intact);
  }

  std::shared_ptr<NiceMock<MockHypervisor>> here = std::make_shared<NiceMock<MockHypervisor>>();
  Prepared prepared;
};

TEST_F(FindDomain, TakesAUuidAsItIs) {
  nobody_asks_the_hypervisor();
  EXPECT_EQ(found(our_uuid).key.uuid, our_uuid);
}

TEST_F(FindDomain, AsksTheHypervisorForAName) {
  here_says(CallOutcome::ok);
  EXPECT_EQ(found("web").key.uuid, our_uuid);
}

TEST_F(FindDomain, RemembersANameThatNobodyElseKnows) {
  remember("web");
  here_says(CallOutcome::refused);
  EXPECT_EQ(found("web").key.uuid, our_uuid);
}

TEST_F(FindDomain, DoesNotBelieveTheMemoryOfAnotherName) {
  remember("mail");
  here_says(CallOutcome::ok);
  found("web");
}

TEST_F(FindDomain, KnowsAStoppedDomainByItsExport) {
  export_it("web");
  here_says(CallOutcome::refused);
  EXPECT_EQ(found("web").key.uuid, our_uuid);
}

TEST_F(FindDomain, PassesOverAnExportOfAnotherName) {
  export_it("mail");
  here_says(CallOutcome::refused);
  EXPECT_EQ(found("web").key.uuid, "");
}

TEST_F(FindDomain, SaysThatNobodyKnowsTheNameAndLeavesNothingBehind) {
  here_says(CallOutcome::refused);
  const FoundDomain nobody = found("web");
  EXPECT_EQ(nobody.key.uuid, "");
  EXPECT_EQ(nobody.why.rfind("domain 'web' not found on test:///own", 0), 0U) << nobody.why;
  EXPECT_TRUE(nothing_was_made());
}

TEST_F(FindDomain, TellsSilenceFromNo) {
  here_says(CallOutcome::unknown, "connection lost");
  EXPECT_EQ(found("web").why, "cannot look up domain 'web' on test:///own: connection lost");
}

TEST_F(FindDomain, TakesAShareOfAShortBudgetWhenTheHypervisorHangs) {
  const auto over = std::make_shared<std::promise<void>>();
  EXPECT_CALL(*here, resolve).WillOnce([ended = over->get_future().share()](const std::string&) {
    ended.wait_for(std::chrono::seconds(60));
    return Resolved{};
  });
  configure("web");
  prepared = prepare_resource(options);
  const auto began = Clock::now();
  const FoundDomain it = find_domain(
      prepared, [this](const std::string&, bool) { return here; }, CallTime(2'000));
  EXPECT_LT(Clock::now() - began, std::chrono::milliseconds(2'000));
  EXPECT_THAT(it.why, HasSubstr("no response"));
  over->set_value();
}

TEST_F(FindDomain, ReadsTheUuidFromADefinitionFile) {
  nobody_asks_the_hypervisor();
  put("web.xml", definition_of(our_uuid));
  const FoundDomain it = found(path_ + "/web.xml");
  EXPECT_EQ(it.key.uuid, our_uuid);
  EXPECT_EQ(it.key.name, "web");
}

TEST_F(FindDomain, StillKnowsADomainWhoseFileIsGone) {
  remember(path_ + "/web.xml");
  EXPECT_EQ(found(path_ + "/web.xml").key.uuid, our_uuid);
}

TEST_F(FindDomain, SaysWhatIsWrongWithADefinitionFile) {
  EXPECT_THAT(found(path_ + "/nope.xml").why, HasSubstr("nope.xml: cannot be read"));
  put("torn.xml", "<domain><name>web");
  EXPECT_THAT(found(path_ + "/torn.xml").why, HasSubstr("torn.xml"));
}

// libvirt would make another one on each node.
TEST_F(FindDomain, MakesTheSameUuidOnEachNodeForADefinitionWithoutOne) {
  put("anon.xml", "<domain><name>web</name></domain>");
  put("other.xml", "<domain><name>mail</name></domain>");
  const std::string uuid = found(path_ + "/anon.xml").key.uuid;
  EXPECT_EQ(uuid.size(), 36u);
  EXPECT_EQ(found(path_ + "/anon.xml").key.uuid, uuid);
  EXPECT_NE(found(path_ + "/other.xml").key.uuid, uuid);
  export_it("web");
  EXPECT_EQ(found(path_ + "/anon.xml").key.uuid, our_uuid);
}

TEST_F(FindDomain, NeedsNoFileWhereThereIsAnExport) {
  export_it("web");
  EXPECT_EQ(found("/srv/of-another-node.xml").key.uuid, our_uuid);
  EXPECT_EQ(found("/etc/libvirt/qemu/web.xml").key.uuid, our_uuid);
}

// Any node may be the first that starts the guest, also one without the file.
TEST_F(FindDomain, KnowsAFileThatAnotherNodeHas) {
  const AdminFolder admin(path_ + "/admin", "web-rs");
  std::filesystem::create_directory(path_ + "/admin");
  ASSERT_TRUE(admin.create());
  put("web.xml", definition_of(our_uuid));
  lend_definition(path_ + "/web.xml", admin);
  std::filesystem::remove(path_ + "/web.xml");
  EXPECT_EQ(found(path_ + "/web.xml").key.uuid, our_uuid);
  EXPECT_THAT(found(path_ + "/nope.xml").why, HasSubstr("nope.xml: cannot be read"));
}

// VirtualDomain reads the file at each start; here it has to be said that nobody does.
TEST_F(FindDomain, SaysThatAnEditedFileDoesNotCount) {
  put("web.xml", definition_of(our_uuid));
  found(path_ + "/web.xml");
  export_it("web");
  const AdminFolder admin(path_ + "/admin", "web-rs");
  take_as_applied(path_ + "/web.xml", admin);
  const auto never_connects = [](const std::string&, bool) { return nullptr; };
  EXPECT_EQ(note_on_file(prepared, never_connects, CallTime()), "");
  put("web.xml", definition_of(our_uuid) + "<!-- more memory -->");
  EXPECT_THAT(note_on_file(prepared, never_connects, CallTime()), HasSubstr("web.xml was edited"));
}

TEST_F(FindDomain, SaysWhatTheHypervisorSaysOfAFile) {
  put("web.xml", definition_of(our_uuid));
  EXPECT_CALL(*here, check_definition)
      .WillOnce(Return(Called{CallOutcome::refused, "(domain_definition):4: no name"}));
  const FoundDomain it = found(path_ + "/web.xml");
  EXPECT_EQ(it.key.uuid, "");
  EXPECT_EQ(it.why, path_ + "/web.xml: (domain_definition):4: no name");
}

TEST_F(FindDomain, RefusesANameThatMeansAnotherGuestHereThanInService) {
  export_it("web");
  EXPECT_CALL(*here, resolve)
      .WillOnce(Return(Resolved{CallOutcome::ok, {std::string(36, '1'), "web"}, ""}));
  EXPECT_THAT(found("web").why, AllOf(HasSubstr("two guests"), HasSubstr(our_uuid)));
}

TEST_F(FindDomain, KnowsANameThatAPeerDefines) {
  configure("web", "NODELIST=n1,n2\nPEER_URI=test+tcp://%n/x\n");
  prepared = prepare_resource(options);
  auto peer = std::make_shared<NiceMock<MockHypervisor>>();
  here_says(CallOutcome::refused);
  EXPECT_CALL(*peer, resolve("web"))
      .WillOnce(Return(Resolved{CallOutcome::ok, {our_uuid, "web"}, ""}));
  const auto make = [&](const std::string&, bool is_peer) { return is_peer ? peer : here; };
  EXPECT_EQ(find_domain(prepared, make).key.uuid, our_uuid);
}

TEST_F(FindDomain, ReadsAnXlConfigurationAsWell) {
  put("web.cfg", "name='web'\nuuid='" + std::string(our_uuid) + "'\n");
  EXPECT_EQ(found(path_ + "/web.cfg").key.uuid, our_uuid);
  put("anon.cfg", "name='web'\n");
  EXPECT_EQ(found(path_ + "/anon.cfg").key.uuid.size(), 36u);
}

TEST_F(FindDomain, MakesTheStateFolderOnceTheDomainIsKnown) {
  found(our_uuid);
  EXPECT_EQ(mode_of("state/web-rs"), 0700u);
}

TEST_F(FindDomain, SaysWhenTheStateFolderCannotBeMadeAfterAll) {
  configure(our_uuid);
  prepared = prepare_resource(options);
  put("state", "a file came in between");
  const FoundDomain it = find_domain(prepared, [this](const std::string&, bool) { return here; });
  EXPECT_EQ(it.key.uuid, "");
  EXPECT_THAT(it.why, HasSubstr(path_ + "/state"));
}

}  // namespace

}  // namespace xvm::agent
