#include "agent/resource/ssh_probe/answer.hpp"
#include "agent/resource/ssh_probe/probe_order.hpp"

#include <gmock/gmock.h>

#include <map>

namespace xvm::agent {

namespace {

using testing::HasSubstr;

const GuestCheck runlevel_3{CheckKind::runlevel, "3"};
const GuestCheck unit{CheckKind::unit, "nginx"};
const GuestCheck service{CheckKind::smf, "svc:/a:b"};

Outcome outcome(const GuestCheck& check, const std::string& output, int status = 0) {
  return judge_answer(check, {.exit_status = status, .output = output}).outcome;
}

using States = std::map<std::string, Outcome>;

TEST(Systemd, StatesAreUpDownOrOnTheirWay) {
  const States states{{"active", Outcome::up},
                      {"reloading", Outcome::up},
                      {"refreshing", Outcome::up},
                      {"inactive", Outcome::down},
                      {"failed", Outcome::down},
                      {"activating", Outcome::changing},
                      {"deactivating", Outcome::changing},
                      {"maintenance", Outcome::changing},
                      {"unknown", Outcome::set_up},
                      {"Active", Outcome::set_up}};
  for (const auto& [word, expected] : states) {
    EXPECT_EQ(outcome(unit, word + "\n", 3), expected) << word;
  }
}

TEST(Systemd, ExitStatusFourMeansThatThereIsNoSuchUnit) {
  EXPECT_EQ(outcome(unit, "inactive\n", 3), Outcome::down);
  EXPECT_EQ(outcome(unit, "inactive\n", 4), Outcome::set_up);
}

TEST(Smf, StatesAreUpDownOrInTransition) {
  const States states{{"online", Outcome::up},          {"degraded", Outcome::up},
                      {"legacy_run", Outcome::up},      {"offline", Outcome::down},
                      {"disabled", Outcome::down},      {"maintenance", Outcome::down},
                      {"uninitialized", Outcome::down}, {"online*", Outcome::changing},
                      {"offline*", Outcome::changing},  {"*", Outcome::set_up},
                      {"ONLINE", Outcome::set_up},      {"online**", Outcome::set_up}};
  for (const auto& [word, expected] : states) {
    EXPECT_EQ(outcome(service, word + "\n"), expected) << word;
  }
}

TEST(Runlevel, IsReadFromWhoOfLinuxAndSolarisAndFromRunlevel) {
  for (const char* line : {"         run-level 3  2026-11-23 10:00\n",
                           "   .       run-level 3  Feb 14 10:00  3  0  S\n",
                           "run-level 3 Nov 23 10:00 last=S\n", "N 3\n", "5 3\n"}) {
    EXPECT_EQ(outcome(runlevel_3, line), Outcome::up) << line;
  }
  EXPECT_EQ(outcome(runlevel_3, "         run-level 5  2026-11-23 10:00\n"), Outcome::down);
  EXPECT_EQ(outcome(runlevel_3, "N 5\n"), Outcome::down);
}

TEST(Runlevel, ThatIsNoneIsNoAnswer) {
  for (const char* line :
       {"unknown\n", "run-level\n", "run-level 33\n", "N 9\n", "3\n", "x y 3\n"}) {
    EXPECT_EQ(outcome(runlevel_3, line), Outcome::set_up) << line;
  }
}

TEST(Answer, ThatIsCutShortIsNone) {
  EXPECT_EQ(outcome(unit, "active"), Outcome::set_up);
  EXPECT_EQ(outcome(service, "online"), Outcome::set_up);  // was it online*?
  EXPECT_EQ(outcome(unit, ""), Outcome::set_up);
  EXPECT_EQ(outcome(unit, "\n"), Outcome::set_up);
}

TEST(Answer, OfSeveralLinesIsNone) {
  EXPECT_EQ(outcome(unit, "Welcome\nactive\n"), Outcome::set_up);
  EXPECT_EQ(outcome(service, "online\nmaintenance\n"), Outcome::set_up);  // a pattern of two
}

TEST(Answer, MayHaveBlanksAroundIt) { EXPECT_EQ(outcome(service, " online \r\n"), Outcome::up); }

TEST(Answer, ThatIsLongerThanAnybodyKeepsIsNone) {
  EXPECT_EQ(judge_answer(unit, {.output = "active\n", .whole = false}).outcome, Outcome::set_up);
}

TEST(Answer, OfACommandThatWasKilledIsNotBelieved) {
  EXPECT_EQ(outcome(unit, "active\n", 137), Outcome::unreachable);
  EXPECT_EQ(outcome(unit, "active\n", 128), Outcome::up);
}

TEST(Answer, NamesWhatTheGuestLacks) {
  const auto text = [](const GuestCheck& check, const std::string& errors, int status) {
    return judge_answer(check, {.exit_status = status, .output = "", .errors = errors}).text;
  };
  EXPECT_THAT(text(unit, "sh: 1: systemctl: not found\n", 127), HasSubstr("systemctl not found"));
  EXPECT_THAT(text(runlevel_3, "", 127), HasSubstr("who or runlevel not found"));
  EXPECT_THAT(text(service, "svcs: Pattern 'x' doesn't match any instances\n", 1),
              HasSubstr("SMF service svc:/a:b not found"));
  EXPECT_THAT(text(unit, "Failed to connect to bus: Permission denied\n", 1),
              HasSubstr("'Failed to connect to bus: Permission denied' (exit 1): check"));
}

TEST(Answer, OfAGuestInDistressIsSilence) {
  for (const char* said : {"sh: who: Input/output error\n", "sh: fork: Cannot allocate memory\n",
                           "sh: fork: retry: Resource temporarily unavailable\n"}) {
    EXPECT_EQ(judge_answer(unit, {.exit_status = 126, .output = "", .errors = said}).outcome,
              Outcome::unreachable)
        << said;
  }
}

TEST(ExitStatus, IsWhatGdsAddsUp) {
  const Weights w;
  EXPECT_EQ(exit_status_of(Outcome::up, w), 0);
  EXPECT_EQ(exit_status_of(Outcome::down, w), 100);
  EXPECT_EQ(exit_status_of(Outcome::changing, w), 50);
  EXPECT_EQ(exit_status_of(Outcome::unreachable, w), 50);
  EXPECT_EQ(exit_status_of(Outcome::set_up, w), 1);
}

// Retry_interval is at most an hour, and a probe comes once a minute.
TEST(ExitStatus, OfAWrongSetUpNeverAddsUpToARestartWithTheDefaultInterval) {
  constexpr int probes_in_an_hour = 60;
  EXPECT_LT(exit_status_of(Outcome::set_up, Weights{}) * probes_in_an_hour, 100);
}

}  // namespace

// What OpenSSH 9.2 printed, word for word.

namespace {

struct Printed {
  std::string name;
  std::string text;
  Outcome outcome;
  std::string said;
};

class SshTrouble : public testing::TestWithParam<Printed> {};

TEST_P(SshTrouble, IsTheGuestsSilenceOrAWrongSetUp) {
  const Finding found = judge_ssh_trouble(GetParam().text);
  EXPECT_EQ(found.outcome, GetParam().outcome);
  EXPECT_THAT(found.text, HasSubstr(GetParam().said));
}

constexpr auto silence = Outcome::unreachable;
constexpr auto set_up = Outcome::set_up;

INSTANTIATE_TEST_SUITE_P(
    Lines, SshTrouble,
    testing::Values(
        Printed{"Refused", "ssh: connect to host web1 port 22: Connection refused\r\n", silence,
                "refused"},
        Printed{"TimedOut", "ssh: connect to host web1 port 22: Connection timed out\r\n", silence,
                "timed out"},
        Printed{"NoBanner", "Connection timed out during banner exchange\r\n", silence,
                "timed out"},
        Printed{"NoRoute", "ssh: connect to host web1 port 22: No route to host\r\n", silence,
                "no route"},
        Printed{"ClosedAtOnce",
                "kex_exchange_identification: read: Connection reset by peer\r\n"
                "Connection reset by 10.0.0.7 port 22\r\n",
                silence, "reset"},
        Printed{"ClosedLater", "Connection closed by 10.0.0.7 port 22\r\n", silence, "closed"},
        Printed{"ClosedInMidAnswer", "Connection to web1 closed by remote host.\r\n", silence,
                "before the response was complete"},
        Printed{"Silent", "", silence, "without a response"},
        Printed{"Denied", "root@web1: Permission denied (publickey).\r\n", set_up, "key rejected"},
        Printed{"TooMany",
                "Received disconnect from 10.0.0.7 port 22:2: Too many authentication failures\r\n"
                "Disconnected from 10.0.0.7 port 22\r\n",
                set_up, "too many keys rejected"},
        Printed{"Unknown",
                "No ED25519 host key is known for web1 and you have requested strict checking.\r\n"
                "Host key verification failed.\r\n",
                set_up, "not in known_hosts"},
        Printed{"Changed",
                "@@@\r\n@ WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED! @\r\n@@@\r\n"
                "Host key verification failed.\r\n",
                set_up, "has changed"},
        Printed{"NoName", "ssh: Could not resolve hostname web1: Name or service not known\r\n",
                set_up, "cannot resolve the host name"},
        Printed{"NoNetworkHere", "ssh: connect to host web1 port 22: Network is unreachable\r\n",
                set_up, "this node"},
        Printed{"NoKey",
                "Load key \"/k\": error in libcrypto\r\nroot@web1: Permission denied "
                "(publickey).\r\n",
                set_up, "cannot read the private key"},
        Printed{"OldClient", "command-line: line 0: Bad configuration option: x\r\n", set_up,
                "too old"},
        Printed{"NeverHeard", "something\r\nnobody knows\r\n", set_up, "ssh failed: nobody knows"}),
    [](const auto& one) { return one.param.name; });

TEST(LastLine, IsBoundedAndCannotReachATerminal) {
  EXPECT_EQ(last_line_of("a\nb\x1b[2J\r\n\n"), "b?[2J");
  EXPECT_EQ(last_line_of(std::string(1000, 'x')).size(), 120u);
  EXPECT_EQ(last_line_of(" \r\n"), "");
}

}  // namespace

}  // namespace xvm::agent
