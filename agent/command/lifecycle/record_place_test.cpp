#include "agent/command/lifecycle/record_place.hpp"
#include "agent/command/operations/manual_actions.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/system/files/testing/real_folder.hpp"
#include "model/records/claim_record.hpp"

#include <gmock/gmock.h>

#include <fstream>

namespace xvm::agent {
namespace {

using testing::HasSubstr;

constexpr NodeId n1{0};
constexpr NodeId n2{1};

// From one folder to another, which asks the same of the rest as the cluster does.
class MovedRecords : public RealFolder {
 protected:
  MovedRecords() {
    for (const char* name : {"old", "new", "state", "bin"}) {
      std::filesystem::create_directory(path_ + "/" + name);
    }
    put("config", "DOMAIN=test\nFAILOVER=migrate\nADMIN=" + path_ +
                      "/old\nURI=test:///default\nNODELIST=n1,n2\n");
    program("crm_resource", "echo \"$@\" >" + path_ + "/said");
    program("cibadmin", "exit 105");
    options.resource = "web";
    options.config = path_ + "/config";
    options.state_folder = path_ + "/state";
    options.node = "n1";
    programs.crm.directory = path_ + "/bin";
    EXPECT_TRUE(before.create());
  }
  void program(const std::string& name, const std::string& text) const {
    put("bin/" + name, "#!/bin/sh\n" + text + "\n");
    std::filesystem::permissions(path_ + "/bin/" + name, std::filesystem::perms::owner_all);
  }
  void claim(const Claim& next) const {
    const ClaimStore claims(before, *records::NodeNames::of({"n1", "n2"}),
                            {.resource = "web", .uuid = uuid, .self = "n1"});
    EXPECT_EQ(claims.link(next, "then").linked.outcome, LinkOutcome::won);
  }
  HandEnd move() const { return move_records(options, path_ + "/new", programs); }

  const std::string uuid = "4dea22b3-1d52-d8f3-2516-782e98ab3fa0";
  Options options;
  HostPrograms programs;
  AdminFolder before{path_ + "/old", "web"};
  AdminFolder after{path_ + "/new", "web"};
};

TEST_F(MovedRecords, GoOnWhereTheyWere) {
  const Claim first = held({}, n1);
  claim(first);
  claim(held(first, n2));
  const std::string newest = before.read_newest_claim().text;
  before.write_export(DefinitionKind::persistent_xml, "<domain/>", "m");
  const HandEnd end = move();
  EXPECT_EQ(end.code, all_is_well) << end.text;
  EXPECT_EQ(after.read_newest_claim().epoch, 2u);
  EXPECT_EQ(after.read_newest_claim().text, newest);
  EXPECT_EQ(after.read_export(DefinitionKind::persistent_xml).text, "<domain/>");
  EXPECT_EQ(after.link_claim(3, "next").end, LinkEnd::linked);
  EXPECT_EQ(get("said"),
            "--resource web --set-parameter admin --parameter-value " + path_ + "/new\n");
}

// Whoever goes back to the old place by hand must not find what was true once.
TEST_F(MovedRecords, LeaveNothingBehindThatCounts) {
  claim(held({}, n1));
  move();
  EXPECT_EQ(before.read_newest_claim().status.fault, FileFault::missing);
  for (const auto& one : std::filesystem::directory_iterator(path_ + "/old")) {
    EXPECT_FALSE(check_plain_name(one.path().filename().string())) << one.path();
  }
}

TEST_F(MovedRecords, StayWhenPacemakerDoesNotTakeTheParameter) {
  claim(held({}, n1));
  program("crm_resource", "exit 1");
  const HandEnd end = move();
  EXPECT_EQ(end.code, refused_or_failed);
  EXPECT_THAT(end.text, HasSubstr("the records were not moved"));
  EXPECT_EQ(before.read_newest_claim().epoch, 1u);
  program("crm_resource", "exit 0");
  EXPECT_EQ(move().code, all_is_well);
}

TEST_F(MovedRecords, WaitForAMoveToBeSettled) {
  const Claim first = held({}, n1);
  claim(first);
  claim(moving(first, n1, n2));
  EXPECT_THAT(move().text, HasSubstr("a migration is not finished"));
  EXPECT_EQ(get("said"), "");
}

TEST_F(MovedRecords, StayWherePacemakerWouldRestartTheGuest) {
  claim(held({}, n1));
  program("cibadmin", "exit 0");
  EXPECT_THAT(move().text, HasSubstr("Restart Pacemaker on another node, run xvm migrate web"));
  EXPECT_EQ(before.read_newest_claim().epoch, 1u);
}

// Pacemaker keeps the last migration beside the last start or stop, whichever came later.
TEST_F(MovedRecords, GoOnlyByTheHistorySinceTheLastStop) {
  if (::access("/usr/sbin/cibadmin", X_OK) != 0) GTEST_SKIP() << "Pacemaker is not installed";
  claim(held({}, n1));
  program("cibadmin", "CIB_file=" + path_ + "/cib exec /usr/sbin/cibadmin \"$@\"");
  const auto after_stop = [&](const char* call) {
    std::ofstream(path_ + "/cib") << R"(<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0"
admin_epoch="0"><configuration><crm_config/><nodes/><resources/><constraints/></configuration>
<status><lrm_resource id="web">
<lrm_rsc_op operation="migrate_from" rc-code="0" call-id="10" op-force-restart=" admin "/>
<lrm_rsc_op operation="stop" rc-code="0" call-id=")"
                                  << call << R"("/></lrm_resource></status></cib>)";
    return move().text;
  };
  EXPECT_THAT(after_stop("9"), HasSubstr("Pacemaker would restart web"));
  EXPECT_THAT(after_stop("11"), HasSubstr("its records are in"));
}

TEST_F(MovedRecords, StayWhenNobodyTellsWhetherTheGuestWouldBeRestarted) {
  claim(held({}, n1));
  program("cibadmin", "exit 102");
  EXPECT_THAT(move().text, HasSubstr("cannot tell whether Pacemaker would restart"));
  EXPECT_EQ(before.read_newest_claim().epoch, 1u);
}

// Otherwise they would be put aside with what was there before.
TEST_F(MovedRecords, AreAtHomeUnderAnotherName) {
  claim(held({}, n1));
  std::filesystem::create_directory_symlink(path_ + "/old", path_ + "/link");
  EXPECT_THAT(move_records(options, path_ + "/link", programs).text, HasSubstr("already"));
  EXPECT_EQ(before.read_newest_claim().epoch, 1u);
}

TEST_F(MovedRecords, HaveAPlaceThatAllNodesCanFind) {
  EXPECT_THAT(move_records(options, "new", programs).text,
              HasSubstr("'new' is not an absolute path"));
  EXPECT_THAT(move_records(options, path_ + "/old", programs).text, HasSubstr("already"));
}

}  // namespace
}  // namespace xvm::agent
