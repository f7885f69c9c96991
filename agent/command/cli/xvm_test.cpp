// The program xvm as an administrator calls it, over libvirt's test driver and the control_xvm of
// this build. The test driver lives in the process that opened it: each sees its guest running.
#include "agent/guest/control/testing/called_program.hpp"
#include "agent/guest/store/local_folder.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/hypervisor/testing/silent_daemon.hpp"

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <optional>
#include <sstream>
#include <thread>

namespace xvm::agent {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::StartsWith;

class XvmTest : public CalledProgram {
 protected:
  XvmTest() { configure(); }

  struct Said {
    int code = -1;
    std::string out;
    std::string errors;
  };
  // `words`: the subcommand and what follows; this test's folders are added.
  Said xvm(Words words, bool has_places = true) const {
    if (has_places) {
      for (const std::string& word :
           {"--state-folder=" + path_ + "/state", "--cluster-commands=" + path_ + "/none"}) {
        words.push_back(word);
      }
    }
    const CommandRun run =
        run_command({.program = XVM, .words = std::move(words), .timeout_ms = 60'000});
    EXPECT_EQ(run.end, CommandEnd::exited) << run.note;
    return {run.number, run.output, run.errors};
  }
};

TEST_F(XvmTest, FindsWhatAMethodLeftWithoutBeingToldWhere) {
  EXPECT_EQ(call({"start"}).code, 0);
  const Said said = xvm({"status"});
  EXPECT_EQ(said.code, 0) << said.out << said.errors;
  EXPECT_THAT(said.out,
              AllOf(StartsWith("r (guest test): runs on n1\n"), HasSubstr("claim: n1 (claim 1, "),
                    HasSubstr("export: by n1, "), HasSubstr("start: success, already-running")));
}

TEST_F(XvmTest, TellsProgramsTheSameAsJson) {
  call({"start"});
  const auto all = nlohmann::json::parse(xvm({"status", "r", "--json"}).out);
  EXPECT_EQ(all[0]["claim"]["claim"]["owner"], "n1");
  EXPECT_EQ(all[0]["nodes"][0]["guest"]["activity"], "running");
}

TEST_F(XvmTest, WritesMetricsIntoAFile) {
  call({"start"});
  const Said said = xvm({"status", "--metrics", "--output", path_ + "/ha-xvm.prom"});
  EXPECT_EQ(said.code, 0) << said.errors;
  EXPECT_EQ(said.out, "");
  std::ifstream file(path_ + "/ha-xvm.prom");
  const std::string text{std::istreambuf_iterator<char>(file), {}};
  EXPECT_THAT(
      text, AllOf(HasSubstr("xvm_guest_copies{resource=\"r\"} 1\n"),
                  HasSubstr("xvm_methods_total{resource=\"r\",method=\"start\",result=\"success\","
                            "reason=\"already-running\"} 1\n")));
  EXPECT_EQ(xvm({"status", "--output", "x"}).code, 2);  // of metrics alone
}

// Not on a terminal: a line for each change, until somebody ends it.
TEST_F(XvmTest, WatchesUntilASignalEndsIt) {
  call({"start"});
  const CommandRun run =
      run_command({.program = "/bin/sh",
                   .words = {"-c",
                             "\"$1\" status --watch --interval 0.2 --state-folder \"$2/state\" "
                             "--cluster-commands \"$2/none\" >\"$2/out\" & "
                             "until grep -q . \"$2/out\"; do sleep 0.1; done; kill $! && wait $!; "
                             "code=$?; cat \"$2/out\"; exit $code",
                             "sh", XVM, path_},
                   .timeout_ms = 60'000});
  EXPECT_TRUE(run.succeeded()) << run.note << run.errors;
  EXPECT_THAT(run.output, testing::EndsWith(" r (guest test): runs on n1\n"));
}

TEST_F(XvmTest, ExplainsTheLastMethodByWhatItSaw) {
  call({"start"});
  const Said said = xvm({"explain", "r", "--verbose"});
  EXPECT_EQ(said.code, 0);
  EXPECT_THAT(said.out,
              AllOf(StartsWith("r (guest test): runs on n1\n  history: "),
                    HasSubstr("\nr: start on n1 ended"),
                    HasSubstr("means:   the guest was already running"), HasSubstr("n1: running")));
}

TEST_F(XvmTest, ExplainsActionsByPacemakersNames) {
  call({"start"});
  call({"probe"});
  EXPECT_THAT(xvm({"explain", "r", "--method", "monitor"}).out, HasSubstr("\nr: probe on n1"));
  EXPECT_THAT(xvm({"explain", "r", "--method", "migrate_to"}).out, HasSubstr("no hand-over"));
}

TEST_F(XvmTest, AdoptsAGuestThatWasStartedByHand) {
  const Said before = xvm({"status", "r", "--config", path_ + "/config", "--node", "n1"});
  EXPECT_EQ(before.code, 3);
  EXPECT_THAT(before.out, HasSubstr("! it runs on n1, and no node has the claim: run xvm adopt"));
  const Said said = xvm({"adopt", "r", "--config", path_ + "/config", "--node", "n1"});
  EXPECT_EQ(said.code, 0) << said.errors;
  EXPECT_EQ(xvm({"status", "r"}).code, 0);
}

TEST_F(XvmTest, SaysInJsonWhetherItHasChangedAnything) {
  const auto changes = [this](const char* option) {
    const Said said =
        xvm({"adopt", "r", "--config", path_ + "/config", "--node", "n1", "--json", option});
    EXPECT_EQ(said.code, 0) << said.errors;
    return nlohmann::json::parse(said.out)["changed"].get<bool>();
  };
  EXPECT_FALSE(changes("--dry-run"));
  EXPECT_TRUE(changes("--timeout=1min"));
  EXPECT_FALSE(changes("--timeout=2,5 s"));
  EXPECT_THAT(
      nlohmann::json::parse(xvm({"adopt", "none", "--json"}).out)["error"].get<std::string>(),
      HasSubstr("none"));
}

// DOMAIN is a file, and no method ever looked into it on this node.
TEST_F(XvmTest, AdoptsAGuestThatItKnowsByItsFileOnly) {
  put("test.xml",
      "<domain type='test'><name>test</name><uuid>6695eb01-f6a4-8304-79aa-97f2502e193f</uuid>"
      "<memory>1</memory><os><type>hvm</type></os></domain>");
  domain_ = path_ + "/test.xml";
  configure();
  const Said said = xvm({"adopt", "r", "--config", path_ + "/config", "--node", "n1"});
  EXPECT_EQ(said.code, 0) << said.errors;
}

TEST_F(XvmTest, RefusesToWorkBesideAMethod) {
  call({"start"});
  NodeLock method = LocalFolder(path_ + "/state", "r").take_method_lock(0);
  ASSERT_TRUE(method.sign("stop " + identify(::getpid())->to_text()));
  EXPECT_THAT(xvm({"status", "r"}).out, HasSubstr("running on this node: stop (pid "));
  for (const char* deed : {"reconcile", "adopt"}) {
    const Said said = xvm({deed, "r"});
    EXPECT_EQ(said.code, 1);
    EXPECT_THAT(said.errors,
                StartsWith("xvm: an action of r is in progress on this node: stop (pid "));
  }
}

TEST_F(XvmTest, WaitsForAReconcileOfTheService) {
  call({"start"});
  std::optional service = LocalFolder(path_ + "/state", "r").take_method_lock(0);
  ASSERT_TRUE(service->sign("reconcile " + identify(::getpid())->to_text()));
  const std::jthread ends([&service] {
    std::this_thread::sleep_for(std::chrono::seconds(2));
    service.reset();
  });
  const Said said = xvm({"reconcile", "r"});
  EXPECT_EQ(said.code, 0) << said.errors;
}

// How soon is held on real nodes: ci/tests/real_cluster/xvm_test.cpp.
TEST_F(XvmTest, AnswersWhileAHypervisorIsFrozen) {
  call({"start"});
  SilentDaemon frozen;
  frozen.fall_silent();
  uri_ = frozen.uri();
  configure();
  const Said said = xvm({"status", "r", "--config", path_ + "/config"});
  EXPECT_EQ(said.code, 3);
  EXPECT_THAT(said.out, HasSubstr("n1  unknown: no answer in 2 s"));
  EXPECT_THAT(said.out, HasSubstr("cannot tell whether it runs"));
}

TEST_F(XvmTest, ReconcilesByHand) {
  call({"start"});
  const Said said = xvm({"reconcile", "r"});
  EXPECT_EQ(said.code, 0) << said.errors;
  EXPECT_EQ(said.out, "r: there is nothing to clean up (nothing-to-do)\n");
}

TEST_F(XvmTest, ShowsARecordedTrace) {
  call({"--debug", "start"});
  EXPECT_THAT(xvm({"trace", "r"}).out,
              AllOf(StartsWith("start of r on n1, started "), HasSubstr("n1: running")));
}

TEST_F(XvmTest, SaysInOneLineWhatIsWrong) {
  const std::vector<std::pair<Words, std::string>> calls{
      {{"status"}, "no resource is known on this node"},
      {{"status", "nobody"}, "no resource 'nobody' is known here"},
      {{"explain", "../r"}, "--resource: '../r' is not a valid directory name"},
      {{"trace", "r", "--config", path_ + "/config"}, "no trace: "},
      {{"adopt"}, "--resource is required"},
      {{"explain", "r", "--method", "dance"}, "--method"},
      {{"status", "r", "--patience", "-1"}, "--timeout"},
      {{"nonsense"}, "unknown command 'nonsense'"},
      {{"migarte"}, "did you mean migrate?"},
      {{"status", "--brief", "--json"}, "excludes"},
  };
  for (const auto& [words, text] : calls) {
    const Said said = xvm(words);
    EXPECT_NE(said.code, 0) << words.back();
    EXPECT_THAT(said.errors, AllOf(StartsWith("xvm: "), HasSubstr(text)));
    EXPECT_EQ(std::count(said.errors.begin(), said.errors.end(), '\n'), 1) << said.errors;
  }
}

TEST_F(XvmTest, PrintsATableOnATerminalAndDetailsElsewhere) {
  if (::access("/usr/bin/script", X_OK) != 0) GTEST_SKIP() << "no script(1) to make a terminal";
  call({"start"});
  const auto on_terminal = [&](const std::string& variables, const std::string& words) {
    const std::string line = "TERM=xterm " + variables + " " XVM " status " + words +
                             " --state-dir " + path_ + "/state --cluster-commands /none";
    return run_command({.program = "/usr/bin/script",
                        .words = {"-qc", line, "/dev/null"},
                        .timeout_ms = 60'000})
        .output;
  };
  EXPECT_THAT(on_terminal("", ""), HasSubstr("r         test   \x1b[32mrunning\x1b[0m  n1"));
  EXPECT_THAT(on_terminal("NO_COLOR=1", ""), HasSubstr("r         test   running  n1"));
  EXPECT_THAT(on_terminal("", "--details"), StartsWith("r (guest test): runs on n1"));
  EXPECT_THAT(on_terminal("", "r"), StartsWith("r (guest test): runs on n1"));
  EXPECT_THAT(xvm({"status", "--brief"}).out, HasSubstr("\nr         test   running  n1\n"));
}

TEST_F(XvmTest, TellsItsVersionAndThatOfThisNode) {
  call({"start"});
  const std::string version =
      nlohmann::json::parse(xvm({"status", "--json"}).out)[0]["nodes"][0]["version"];
  EXPECT_EQ(xvm({"--version"}, false).out, "xvm (ha-xvm) " + version + "\n");
  EXPECT_THAT(xvm({"status"}).out, HasSubstr("\n  versions: n1 " + version));
}

TEST_F(XvmTest, TakesTheNameOfAGuestAndTheNamesOfVirsh) {
  call({"start"});
  EXPECT_THAT(xvm({"dumpxml", "test"}).out, HasSubstr("<name>test</name>"));
  for (const Words& words : {Words{"migrate", "test", "n9"}, Words{"switch", "r", "--to", "n9"}}) {
    EXPECT_THAT(xvm(words).errors, StartsWith("xvm: 'n9' is not a node of this resource"));
  }
}

TEST_F(XvmTest, ReadsWhatAnActionLeftOfAPluginWithBothKindsOfQuotes) {
  call({"start"});
  std::ofstream(path_ + "/state/r/configuration")
      << "DOMAIN=test\nFAILOVER=normal\nPLUGIN_PROBE=\"/bin/test \"Bob's\"\"\nADMIN=" << path_
      << "/admin\nURI=test:///default\nNODELIST=n1\n";
  EXPECT_THAT(xvm({"status", "r"}).out, StartsWith("r (guest test): runs on n1\n"));
}

TEST_F(XvmTest, HasHelpThatFitsOnAScreen) {
  const auto expect_narrow = [](const std::string& help, std::size_t columns) {
    std::istringstream lines(help);
    for (std::string line; std::getline(lines, line);) EXPECT_LE(line.size(), columns) << line;
  };
  const std::string overview = xvm({"--help"}, false).out;
  EXPECT_LT(std::ranges::count(overview, '\n'), 24);
  expect_narrow(overview, 80);
  std::istringstream commands(xvm({"complete"}, false).out);
  for (std::string name; commands >> name && !name.starts_with('-');) {
    const std::string help = xvm({name, "--help"}, false).out;
    expect_narrow(help, 100);
    EXPECT_THAT(overview, HasSubstr(" " + name));
    EXPECT_THAT(help, testing::Not(testing::ContainsRegex(" (TEXT|FLOAT|U?INT|Excludes:)")));
    EXPECT_THAT(help, HasSubstr("Example")) << name;
    EXPECT_EQ(help.find("Usage:"), help.rfind("Usage:")) << name;
  }
}

TEST_F(XvmTest, CompletesWhatCanFollow) {
  EXPECT_THAT(xvm({"complete", "switch", "r"}, false).out, HasSubstr("--cancel\n"));
  EXPECT_EQ(xvm({"complete", "status", "--output"}, false).out, "");
  EXPECT_THAT(xvm({"complete"}, false).out, AllOf(HasSubstr("status\n"), HasSubstr("adopt\n")));
  EXPECT_THAT(xvm({"complete", "explain"}, false).out, HasSubstr("--method\n"));
  EXPECT_THAT(xvm({"complete", "explain", "r", "--method"}, false).out, HasSubstr("take-over\n"));
}

TEST_F(XvmTest, IsCompletedByBash) {
  const CommandRun run = run_command(
      {.program = "/bin/bash",
       .words = {"-c", ". " XVM_SOURCE_DIR "/agent/package/completion/xvm; COMP_WORDS=(" XVM
                       " explain --me); COMP_CWORD=2; _xvm " XVM "; echo \"${COMPREPLY[@]}\""}});
  EXPECT_EQ(run.output, "--method\n") << run.errors;
}

TEST_F(XvmTest, PrintsATemplateForPacemaker) {
  const Said said = xvm(
      {"template", "web", "--syntax", "crmsh", "--nodes", "a,b", "--affinities", "--db"}, false);
  EXPECT_EQ(said.code, 0) << said.errors;
  EXPECT_THAT(said.out, AllOf(HasSubstr("colocation web-apart-from-db -INFINITY: web db\n"),
                              HasSubstr("fence-b")));
  EXPECT_EQ(xvm({"template", "--nodes", "a,a"}, false).code, 1);
}

}  // namespace
}  // namespace xvm::agent
