#include "agent/system/config/config_file.hpp"
#include "agent/system/config/config.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace xvm::agent {

namespace {

using testing::ElementsAre;
using testing::HasSubstr;

const std::string minimal = "DOMAIN=web1\nFAILOVER=normal\nADMIN=/global/xvm\n";

std::vector<std::string> error_lines(std::string_view text) {
  std::vector<std::string> out;
  for (const ConfigError& e : parse(text, "f").errors) out.push_back(to_line(e));
  return out;
}
// The only error of a file that is right but for `line`.
std::string error_of(std::string_view line) {
  const auto lines = error_lines(minimal + std::string(line) + "\n");
  return lines.size() == 1 ? lines[0] : "errors: " + std::to_string(lines.size());
}
Config config_of(std::string_view text) {
  const ParseResult r = parse(text, "f");
  EXPECT_TRUE(r.ok()) << (r.ok() ? "" : to_line(r.errors[0]));
  return r.config;
}

TEST(ConfigFile, TakesTheFourKeysOfTheDesign) {
  const Config c = config_of(
      "DOMAIN=web1\nPLUGIN_PROBE=\"/opt/SUNWscxvm/bin/ppkssh -h web1\"\n"
      "FAILOVER=\"migrate -live\"\nADMIN=/global/xvm/\n");
  EXPECT_EQ(c.domain, (DomainRef{DomainNaming::name, "web1"}));
  EXPECT_EQ(c.plugin_probe, "/opt/SUNWscxvm/bin/ppkssh -h web1");
  EXPECT_EQ(c.failover, FailoverType::migrate_live);
  EXPECT_EQ(c.admin, "/global/xvm");
}

TEST(ConfigFile, TakesEveryOptionalKey) {
  const Config c = config_of(
      minimal +
      "RS=web-rs\nRG=web-rg\nNODELIST=\"n1, n2\"\nAFFINITIES=++db-rg,--batch-rg\n"
      "URI=xen:///system\nPEER_URI=xen+tls://%n/system\nMIGRATE_URI=tcp://"
      "%n\nON_MIGRATE_FAIL=stay\nON_POWEROFF=stay\n"
      "PROBE_GRACE=0\nUNKNOWN_GRACE=60\nPLUGIN_TIMEOUT=9\nALLOW_201=yes\nSTRICT_PEERS=yes\n");
  EXPECT_EQ(c.rs + c.rg, "web-rsweb-rg");
  EXPECT_THAT(c.nodelist, ElementsAre("n1", "n2"));
  EXPECT_THAT(c.affinities, ElementsAre(Affinity{AffinityKind::strong_positive, "db-rg"},
                                        Affinity{AffinityKind::strong_negative, "batch-rg"}));
  EXPECT_EQ(c.uri + c.peer_uri + c.migrate_uri, "xen:///systemxen+tls://%n/systemtcp://%n");
  EXPECT_EQ(c.on_migrate_fail, OnMigrateFail::stay);
  EXPECT_EQ(c.on_poweroff, OnPoweroff::stay);
  EXPECT_THAT((std::vector{c.probe_grace_s, c.unknown_grace_s, c.plugin_timeout_s}),
              ElementsAre(0, 60, 9));
  EXPECT_TRUE(c.allow_201);
  EXPECT_TRUE(c.strict_peers);
}

TEST(ConfigFile, TakesEveryKeyOfTheMigration) {
  const Config c = config_of(minimal +
                             "MIGRATE_BANDWIDTH=100\nMIGRATE_DOWNTIME=300\nMIGRATE_PARALLEL=4\n"
                             "MIGRATE_AUTO_CONVERGE=yes\nMIGRATE_TLS=yes\nMIGRATE_STALL=0\n"
                             "MIGRATE_SLOTS=1\n");
  EXPECT_EQ(c.migration, (MigrationSettings{.bandwidth_mib_s = 100,
                                            .downtime_ms = 300,
                                            .auto_converge = true,
                                            .parallel = 4,
                                            .tls = true,
                                            .stall_s = 0,
                                            .slots = 1}));
}

TEST(ConfigFile, HasTheDefaultsThatTheManualNames) {
  const Config c = config_of(minimal);
  EXPECT_EQ(c.unknown_grace_s, 300u);
  EXPECT_EQ(c.on_migrate_fail, OnMigrateFail::shutdown);
  EXPECT_EQ(c.on_poweroff, OnPoweroff::restart);
  EXPECT_EQ(c.plugin_failures, 1u);
  EXPECT_EQ(c.migration.tls, std::nullopt);
  EXPECT_FALSE(c.allow_201);
  EXPECT_FALSE(c.strict_peers);
}

TEST(ConfigFile, TreatsAnEmptyOptionalValueAsNotGiven) {
  EXPECT_EQ(config_of(minimal + "PLUGIN_PROBE=\nUNKNOWN_GRACE=''\nRS=  # later\n"),
            config_of(minimal));
}

TEST(ConfigFile, ToleratesCommentsBlanksCrLfAndByteOrderMark) {
  EXPECT_EQ(config_of("\xef\xbb\xbf# x\r\n\r\n  DOMAIN=web1  # the web\r\nFAILOVER='normal'\r\n"
                      "\tADMIN=\"/global/xvm\" # shared\r\n"),
            config_of(minimal));
}

TEST(ConfigFile, TakesExportAndSpacesAroundTheEqualsSign) {
  EXPECT_EQ(config_of("export DOMAIN=web1\nFAILOVER = normal\nexport\tADMIN =\t'/global/xvm'\n"
                      "RS = # later\n"),
            config_of(minimal));
}

TEST(ConfigFile, TakesEveryUsualSpellingOfYesAndNo) {
  for (const std::string yes : {"yes", "Yes", "TRUE", "on", "1"}) {
    EXPECT_EQ(config_of(minimal + "MIGRATE_TLS=" += yes).migration.tls, true) << yes;
  }
  for (const std::string no : {"no", "No", "false", "OFF", "0"}) {
    EXPECT_FALSE(config_of(minimal + "MIGRATE_AUTO_CONVERGE=" += no).migration.auto_converge) << no;
  }
}

TEST(ConfigFile, TakesEveryUsualSpellingOfALiveMigration) {
  const auto failover = [](const std::string& word) {
    return config_of("DOMAIN=a\nADMIN=/a\nFAILOVER='" + word + "'").failover;
  };
  for (const char* live : {"live", "Live", "migrate --live", "migrate-live", "migrate -live"}) {
    EXPECT_EQ(failover(live), FailoverType::migrate_live) << live;
  }
  EXPECT_EQ(failover("Migrate"), FailoverType::migrate);
}

TEST(ConfigFile, ConvertsADurationToTheUnitOfItsKey) {
  const Config c = config_of(minimal +
                             "PROBE_GRACE=120s\nUNKNOWN_GRACE=2m\nPLUGIN_TIMEOUT=9000ms\n"
                             "HEARTBEAT=1h\nMIGRATE_STALL='2 min'\nMIGRATE_DOWNTIME=2s\n");
  EXPECT_THAT((std::vector{c.probe_grace_s, c.unknown_grace_s, c.plugin_timeout_s, c.heartbeat_s,
                           c.migration.stall_s, c.migration.downtime_ms}),
              ElementsAre(120, 120, 9, 3600, 120, 2000));
}

TEST(ConfigFile, DoesNotCallAKeyMissingThatIsMistyped) {
  for (const char* line : {"FAILOVR=normal", "failover=normal", "FAILOVER: normal",
                           "FAILOVER normal", "FAILOVER=nor\x01mal"}) {
    EXPECT_THAT(error_lines(std::string("DOMAIN=a\nADMIN=/a\n") + line),
                ElementsAre(HasSubstr("f:3: ")))
        << line;
  }
}

TEST(ConfigFile, TakesANumberSignInsideAValueLiterally) {
  EXPECT_EQ(config_of("DOMAIN=web#1\nFAILOVER=normal\nADMIN='/a #b'\n").admin, "/a #b");
  EXPECT_EQ(config_of("DOMAIN=web#1\nFAILOVER=normal\nADMIN='/a #b'\n").domain.text, "web#1");
}

TEST(ConfigFile, TakesWhatIsInSingleQuotesLiterally) {
  EXPECT_EQ(config_of(minimal + "PLUGIN_PROBE='/p \"$HOME\" `id` \\ ;'").plugin_probe,
            "/p \"$HOME\" `id` \\ ;");
}

TEST(ConfigFile, ReportsAllErrorsInOrderOfLines) {
  EXPECT_THAT(
      error_lines("FAILOVER=fast\nNODELIST=a,a\nnonsense\nUNKNOWN_GRACE=0\n"),
      ElementsAre(HasSubstr("f: DOMAIN: required, but missing"),
                  HasSubstr("f: ADMIN: required, but missing"),
                  HasSubstr("f:1: FAILOVER: invalid value 'fast'; allowed: normal, migrate"),
                  HasSubstr("f:2: NODELIST: node 'a' is listed twice"),
                  HasSubstr("f:3: invalid line 'nonsense'"),
                  HasSubstr("f:4: UNKNOWN_GRACE: '0' is out of range; allowed: 1 to 86400")));
}

TEST(ConfigFile, NamesEveryMissingMandatoryKey) {
  EXPECT_THAT(error_lines(""),
              ElementsAre(HasSubstr("DOMAIN"), HasSubstr("FAILOVER"), HasSubstr("ADMIN")));
}

TEST(ConfigFile, RefusesAnEmptyMandatoryValue) {
  EXPECT_THAT(error_lines("DOMAIN=\nFAILOVER=normal\nADMIN=/a\n"),
              ElementsAre(HasSubstr("f:1: DOMAIN: required, but empty; expected a domain name")));
}

TEST(ConfigFile, DoesNotCallAKeyMissingWhoseValueIsBroken) {
  EXPECT_THAT(
      error_lines("DOMAIN=$X\nFAILOVER=normal\nADMIN=/a\n"),
      ElementsAre(HasSubstr("f:1: DOMAIN: '$X' contains $, ` or \\, which are not expanded")));
}

TEST(ConfigFile, NamesTheFirstLineOfADuplicateKey) {
  EXPECT_THAT(error_of("ADMIN=/other"),
              HasSubstr("f:4: ADMIN: duplicate key, first set on line 3"));
  EXPECT_THAT(
      error_lines("DOMAIN=$X\nFAILOVER=normal\nADMIN=/a\nDOMAIN=b\n"),
      ElementsAre(HasSubstr("f:1:"), HasSubstr("f:4: DOMAIN: duplicate key, first set on line 1")));
}

TEST(ConfigFile, SuggestsTheKeyThatWasProbablyMeant) {
  EXPECT_THAT(error_of("PLUGINPROBE=/x"),
              HasSubstr("unknown key; did you mean PLUGIN_PROBE? allowed: DOMAIN"));
  EXPECT_THAT(error_of("Uri=qemu:///system"), HasSubstr("did you mean URI?"));
  EXPECT_THAT(error_of("COLOUR=red"), HasSubstr("unknown key; allowed: DOMAIN, FAILOVER"));
}

TEST(ConfigFile, SuggestsTheWordThatWasProbablyMeant) {
  EXPECT_THAT(error_of("ALLOW_201=yess"), HasSubstr("invalid value 'yess'; did you mean 'yes'?"));
  EXPECT_THAT(error_of("ON_MIGRATE_FAIL=shut-down"), HasSubstr("did you mean 'shutdown'?"));
  EXPECT_THAT(error_lines("DOMAIN=a\nADMIN=/a\nFAILOVER=\"migrate live\""),
              ElementsAre(HasSubstr("did you mean 'migrate -live'?")));
}

struct Refusal {
  const char* line;
  const char* problem;
};
class RefusedLine : public testing::TestWithParam<Refusal> {};
TEST_P(RefusedLine, SaysWhatIsWrong) {
  EXPECT_THAT(error_of(GetParam().line), HasSubstr(GetParam().problem));
}
INSTANTIATE_TEST_SUITE_P(
    ConfigFile, RefusedLine,
    testing::Values(
        Refusal{"R S=web", "invalid key 'R S'"}, Refusal{"=web", "invalid key ''"},
        Refusal{"1RS=web", "invalid key '1RS'"}, Refusal{"export RS", "invalid line 'RS'"},
        Refusal{"RS='web", "missing closing ' in"}, Refusal{"RS=\"web", "missing closing \" in"},
        Refusal{"RS='web'x", "unexpected 'x' after the closing quote"},
        Refusal{"RS='web' x", "unexpected 'x' after the closing quote"},
        Refusal{"RS=web x", "contains spaces"}, Refusal{"RS=a;b", "shell metacharacters"},
        Refusal{"RS=a\\ b", "are not expanded"},
        Refusal{"PLUGIN_PROBE=\"/p `id`\"", "are not expanded"},
        Refusal{"RS=a\rb", "control character in 'RS=a\\x0db'"},
        Refusal{"PLUGIN_PROBE='ppkssh -h x'", "'ppkssh' is not an absolute path"},
        Refusal{"RS=-web", "is not a valid resource or group name"},
        Refusal{"URI=qemu+ssh://%n/system", "must be a local URI"},
        Refusal{"PEER_URI=qemu:///system", "lacks %n for the node name"},
        Refusal{"PROBE_GRACE=5d", "out of range"},
        Refusal{"PROBE_GRACE=1.5miles", "is not a duration"},
        Refusal{"PROBE_GRACE=m", "is not a duration"},
        Refusal{"PROBE_GRACE=1500ms", "not a whole number of seconds"},
        Refusal{"PROBE_GRACE=25h", "out of range"},
        Refusal{"PROBE_GRACE=99999999999999999999999h", "out of range"},
        Refusal{"MIGRATE_BANDWIDTH=100Mbit", "100Mbit"},
        Refusal{"PLUGIN_TIMEOUT=3601", "out of range; allowed: 1 to 3600"},
        Refusal{"MIGRATE_PARALLEL=17", "out of range; allowed: 0 to 16"},
        Refusal{"MIGRATE_SLOTS=0", "out of range; allowed: 1 to 64"},
        Refusal{"MIGRATE_TLS=always", "invalid value 'always'; allowed: auto, yes, no"},
        Refusal{"STRICT_PEERS=2", "invalid value '2'; allowed: yes, no"}));

TEST(ConfigFile, TakesTheLineEndsOfAnySystem) {
  const ParseResult unix = parse(minimal + "RS=web\n", "f");
  for (const std::string line_end : {"\r\n", "\r"}) {
    std::string text = "\xef\xbb\xbf" + minimal + "RS=web\n";
    for (std::size_t at = 0; (at = text.find('\n', at)) != text.npos; at += line_end.size()) {
      text.replace(at, 1, line_end);
    }
    EXPECT_EQ(parse(text, "f").config, unix.config);
  }
}

TEST(ConfigFile, RefusesAnAffinityToItself) {
  EXPECT_THAT(error_lines(minimal + "RG=web-rg\nAFFINITIES=++web-rg\n"),
              ElementsAre(HasSubstr("f:5: AFFINITIES: 'web-rg' is the resource's own group")));
}

TEST(ConfigFile, RefusesNulBytesInText) {
  EXPECT_THAT(error_lines(minimal + std::string("RS=a\0b\n", 7)),
              ElementsAre(HasSubstr("control character in 'RS=a\\x00b'")));
}

TEST(ConfigFile, CountsErrorsBeyondTheFirstHundred) {
  std::string text = minimal;
  for (int i = 0; i < 250; ++i) text += "nonsense\n";
  const auto lines = error_lines(text);
  EXPECT_EQ(lines.size(), max_errors + 1);
  EXPECT_EQ(lines.back(), "f: 150 more errors; check that this is the right file");
}

TEST(ConfigFile, KeepsEveryErrorOnOneBoundedLine) {
  const std::string line = error_of("RS=" + std::string(100'000, 'x') + "\x01");
  EXPECT_LT(line.size(), 300u);
  EXPECT_EQ(line.find('\n'), std::string::npos);
}

TEST(ConfigFile, IsWrittenSoThatItReadsBackEqual) {
  const Config c = config_of(
      "DOMAIN=5C0FFEE5-0000-4000-8000-00000000000A\nPLUGIN_PROBE=\"/p 'a b'\"\nADMIN='/a \"b\"'\n"
      "FAILOVER='migrate -live'\nAFFINITIES=+++a,-b\nNODELIST=a,b\nON_MIGRATE_FAIL=stay\n"
      "PEER_URI='xen+ssh://%n/?a=1&b=2'\nALLOW_201=yes\nPROBE_GRACE=7\n"
      "MIGRATE_DOWNTIME=5\nMIGRATE_SLOTS=9\nMIGRATE_TLS=yes\n");
  EXPECT_EQ(config_of(to_file_text(c)), c);
}

// Pacemaker's parameters can hold this, and the definition watcher reads them from such a file.
TEST(ConfigFile, KeepsAValueWithBothKindsOfQuotes) {
  Config c = config_of(minimal);
  for (const char* probe : {R"(/bin/test "Bob's")", "/bin/sh -c 'test $HOME'"}) {
    c.plugin_probe = probe;
    EXPECT_EQ(config_of(to_file_text(c)), c);
  }
}

TEST(ConfigFile, NamesWhatIsAllowedForEveryKey) {
  for (const Key& key : config_keys()) EXPECT_GT(key.allowed.size(), 5u) << key.name;
}

class ConfigOnDisk : public testing::Test {
 protected:
  ConfigOnDisk() {
    std::string pattern = testing::TempDir() + "xvm_config_XXXXXX";
    folder_ = ::mkdtemp(pattern.data());
  }
  ~ConfigOnDisk() override { std::filesystem::remove_all(folder_); }

  std::string write(const std::string& text) {
    std::ofstream(folder_ + "/xvm_config", std::ios::binary) << text;
    return folder_ + "/xvm_config";
  }
  // The one line that an unusable file gives.
  static std::string only_error(const std::string& path) {
    const ParseResult r = load(path);
    return r.errors.size() == 1 ? to_line(r.errors[0])
                                : "errors: " + std::to_string(r.errors.size());
  }

  std::string folder_;
};

TEST_F(ConfigOnDisk, OfAResourceIsItsOwnFileWhereThereIsOne) {
  const std::string base = write("x");
  EXPECT_EQ(config_path_of("web", base), base);
  std::ofstream(base + ".web") << "x";
  EXPECT_EQ(config_path_of("web", base), base + ".web");
  EXPECT_EQ(config_path_of("db", base), base);
}

TEST_F(ConfigOnDisk, IsReadAndNamedInErrors) {
  const std::string path = write("DOMAIN=a\nFAILOVER=normal\nADMIN=/a\n");
  EXPECT_TRUE(load(path).ok());
  write("DOMAIN=a\nFAILOVER=normal\nADMIN=a\n");
  EXPECT_THAT(only_error(path), HasSubstr(path + ":3: ADMIN: 'a' is not an absolute path"));
}

TEST_F(ConfigOnDisk, MissingIsOneClearLine) {
  EXPECT_THAT(only_error(folder_ + "/none"), HasSubstr("/none: cannot be read: No such file"));
}

TEST_F(ConfigOnDisk, AFolderIsOneClearLine) {
  EXPECT_THAT(only_error(folder_), HasSubstr("is a directory"));
}

TEST_F(ConfigOnDisk, AFifoIsOneClearLineAndNoWait) {
  ASSERT_EQ(::mkfifo((folder_ + "/fifo").c_str(), 0600), 0);
  EXPECT_THAT(only_error(folder_ + "/fifo"), HasSubstr("is not a regular file"));
}

TEST_F(ConfigOnDisk, UnreadableIsOneClearLine) {
  const std::string path = write("DOMAIN=a\n");
  ::chmod(path.c_str(), 0);
  // Permissions do not bind root: look through the eyes of an ordinary user.
  const bool root = ::geteuid() == 0;
  ::chmod(folder_.c_str(), 0755);
  if (root) {
    ASSERT_EQ(::seteuid(65534), 0);
  }
  const std::string error = only_error(path);
  if (root) {
    ASSERT_EQ(::seteuid(0), 0);
  }
  EXPECT_THAT(error, HasSubstr("cannot be read: Permission denied"));
}

TEST_F(ConfigOnDisk, MayBeOneMebibyteAndNotMore) {
  const std::string head = "DOMAIN=a\nFAILOVER=normal\nADMIN=/a\n#";
  const std::string path = write(head + std::string(max_config_bytes - head.size(), 'x'));
  EXPECT_TRUE(load(path).ok());
  write(head + std::string(max_config_bytes - head.size() + 1, 'x'));
  EXPECT_THAT(only_error(path), HasSubstr("is larger than 1 MiB"));
}

TEST_F(ConfigOnDisk, OtherFormsOfTextAreNamed) {
  EXPECT_THAT(only_error(write(std::string("\xff\xfe"
                                           "D\0=\0",
                                           6))),
              HasSubstr("is encoded in UTF-16; save it as UTF-8"));
}

TEST_F(ConfigOnDisk, NulBytesAreOneClearLine) {
  EXPECT_THAT(only_error(write(std::string("DOMAIN=a\0\0", 10))), HasSubstr("contains NUL bytes"));
}

}  // namespace

}  // namespace xvm::agent
