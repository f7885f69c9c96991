#include "agent/guest/history/history.hpp"

#include "agent/guest/history/history_page.hpp"
#include "agent/guest/history/history_text.hpp"

#include <gmock/gmock.h>

#include <algorithm>

namespace xvm::agent {
namespace {

using enum EventType;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class Story : public testing::Test {
 protected:
  Story() { web(started, 10, "n1"); }

  HistoryRecord& of_node(EventType type, std::uint64_t at_s, const std::string& node) {
    return records_.emplace_back(HistoryRecord{.type = type, .at_ms = at_s * 1'000, .node = node});
  }
  HistoryRecord& web(EventType type, std::uint64_t at_s, const std::string& node) {
    HistoryRecord& r = of_node(type, at_s, node);
    r.resource = "web";
    r.guest = "www";
    r.since_ms = r.at_ms - 1'000;
    return r;
  }
  void type(std::vector<std::string> words, std::uint64_t at_s, EventType end,
            std::uint64_t end_s) {
    HistoryRecord& r = of_node(command, at_s, "n2");
    r.words = std::move(words);
    r.actor = "root";
    of_node(end, end_s, "n2").since_ms = at_s * 1'000;
  }
  void fence(const std::string& witness, std::uint64_t last_answer_s) {
    HistoryRecord& r = of_node(fenced, 130, witness);
    r.subject = "n1";
    r.actor = "n2";
    r.since_ms = last_answer_s * 1'000;
  }

  History history(const std::string& resource = "www", std::uint64_t since_s = 11) {
    std::ranges::stable_sort(records_, {}, &HistoryRecord::at_ms);
    return history_of(records_, {resource, since_s * 1'000, 1'010'000});
  }
  std::vector<std::string> told(const std::string& resource = "www") {
    std::vector<std::string> lines;
    for (const HistoryEvent& e : history(resource).events) lines.push_back(e.text);
    return lines;
  }

 private:
  std::vector<HistoryRecord> records_;
};

TEST_F(Story, CountsAGuestThatWasLostInItsMigrationAsDown) {
  web(migration_failed, 100, "n1").subject = "n2";
  web(started, 104, "n2");
  EXPECT_EQ(told().back(),
            "failed over from n1 to n2: its migration had failed; down for about 4.0 s");
  EXPECT_EQ(history().availability.at(0).outages, 1);
}

TEST_F(Story, TakesTheEndOfANodeThatWasOnlyCutOffFromItsOwnSignOfLife) {
  fence("n2", 40);
  web(started, 135, "n2");
  EXPECT_EQ(history().availability.at(0).downtime_ms, 95'000);
  of_node(booted, 200, "n1").since_ms = 131'000;
  EXPECT_EQ(history().availability.at(0).downtime_ms, 5'000);
}

TEST_F(Story, SaysOnceWhyAGuestWasNotHeld) {
  const std::size_t before = told().size();
  web(not_held, 100, "n1").text = "ip must run with it";
  web(not_held, 101, "n1").text = "ip must run with it";
  EXPECT_EQ(told().size(), before + 1);
  EXPECT_EQ(told().back(), "could not be kept on n1: ip must run with it");
}

TEST_F(Story, DoesNotSayThatAGuestRanWhereItsStartFailed) {
  type({"stop", "www"}, 100, command_succeeded, 110);
  web(stopped, 105, "n1");
  web(start_failed, 200, "n2");
  web(started, 210, "n1");
  EXPECT_EQ(told().back(), "started on n1; down for 10.0 s");
}

TEST_F(Story, FollowsAGuestWhoseMigrationWasKilledAfterItHadArrived) {
  web(running, 100, "n2");
  web(failed, 104, "n1");
  EXPECT_EQ(history().events.back().type, adopted);
  EXPECT_EQ(history().availability.at(0).outages, 0);
}

TEST_F(Story, CountsAGuestAsRunningSinceAStartThatWasKilled) {
  web(crashed, 100, "n1").booted_ms = 9'000;
  web(stopped, 101, "n1");
  web(stopped, 160, "n1").booted_ms = 103'000;
  web(started, 162, "n2");
  EXPECT_EQ(history().events.at(1).time_ms, 103'000);
  EXPECT_EQ(history().availability.at(0).outages, 2);
  EXPECT_EQ(history().availability.at(0).downtime_ms, 5'000);
}

TEST_F(Story, IgnoresALateSightingOnTheSourceOfAMigration) {
  web(migrated, 100, "n1").subject = "n2";
  web(running, 101, "n1");
  EXPECT_EQ(history().periods.back().node, "n2");
}

TEST_F(Story, TellsThatAStopHasCutThePower) {
  web(power_cut, 100, "n1").text = "it had not shut down after 420 s";
  web(stopped, 101, "n1");
  EXPECT_THAT(told("web"), testing::Contains(HasSubstr("its power was cut on n1: it had not")));
  EXPECT_THAT(told("web").back(), HasSubstr("stopped on n1"));
}

TEST_F(Story, CountsFromTheEndOfAnEmulatorThatNoMonitorSawBeforeTheFencing) {
  web(emulator_ended, 100, "n1");
  fence("n2", 129);
  web(started, 135, "n2");
  EXPECT_EQ(history().availability.at(0).downtime_ms, 36'000);
  web(running, 110, "n1");
  EXPECT_EQ(history().availability.at(0).downtime_ms, 6'000);
}

TEST_F(Story, CountsAGuestThatEndsInMaintenanceAsDown) {
  web(emulator_ended, 101, "n1");
  EXPECT_EQ(history().availability.at(0).downtime_ms, 910'000);
  web(powered_off, 300, "n1");
  web(started, 310, "n1");
  EXPECT_THAT(told(),
              ElementsAre("powered off on n1",
                          "restarted on n1: it had powered off; down for about 3 min 30 s"));
}

TEST_F(Story, CountsUntilSomebodyStartsThatGuestByHand) {
  web(emulator_ended, 101, "n1");
  web(emulator_began, 160, "n2");
  EXPECT_THAT(told(), ElementsAre("found running on n2; down for about 60.0 s"));
  EXPECT_EQ(history().availability.at(0).downtime_ms, 60'000);
}

TEST_F(Story, TakesAMigrationByHandForNoOutage) {
  web(emulator_began, 100, "n2");
  web(emulator_ended, 103, "n1");
  web(failed, 200, "n1");
  EXPECT_EQ(history().availability.at(0).downtime_ms, 0);
  web(emulator_ended, 1'001, "n2");
  EXPECT_EQ(history().availability.at(0).downtime_ms, 10'000);
}

TEST_F(Story, TellsThatACommandWasRefused) {
  type({"migrate", "wbe", "n1"}, 100, command_failed, 101);
  EXPECT_THAT(told("").back(), HasSubstr("xvm migrate wbe n1 on n2, which did not succeed"));
}

TEST_F(Story, CountsAFailoverFromTheLastSignOfLifeAndTellsEachFencingOnce) {
  fence("n3", 100);
  fence("n2", 99);
  web(started, 140, "n2");
  EXPECT_THAT(told(""),
              ElementsAre("n1 was fenced by n2", "lost on n1: n1 was fenced",
                          "failed over from n1 to n2: n1 was fenced; down for about 40.0 s"));
  EXPECT_EQ(history("").events.front().recorder, "n2");
  EXPECT_EQ(percent_text(history("web", 0).availability.at(0)), "about 96.000 %");
}

TEST_F(Story, GivesNoCauseOrDowntimeThatNoRecordShows) {
  web(started, 100, "n2");
  web(stopped, 200, "n2");
  EXPECT_THAT(told(),
              ElementsAre("failed over from n1 to n2: no stop is recorded on n1", "stopped on n2"));
}

TEST_F(Story, TellsACrashOnceAndPassesOverOtherNodesProbesAndTheStopOfItsRemains) {
  web(failed, 50, "n2");
  web(crashed, 100, "n1");
  web(stopped, 101, "n1");
  web(started, 103, "n1");
  EXPECT_THAT(told(), ElementsAre("crashed on n1",
                                  "restarted on n1: it had crashed; down for about 3.0 s"));
}

TEST_F(Story, DoesNotCountAStopOnRequestAsDowntime) {
  type({"stop", "www"}, 100, command_succeeded, 111);
  web(stopped, 110, "n1");
  web(started, 610, "n2");
  EXPECT_THAT(told(), ElementsAre("stopped on n1: root typed xvm stop www on n2", "started on n2"));
  const Availability a = history("web", 0).availability.at(0);
  EXPECT_EQ(a.observed_ms, 500'000);
  EXPECT_EQ(a.ppm, 1'000'000);
}

TEST_F(Story, BlamesOnlyTheCommandThatHasRequestedTheGuest) {
  const auto request = [this](std::uint64_t typed_s, std::vector<std::string> resources) {
    HistoryRecord& r = of_node(requested, typed_s + 1, "n2");
    r.since_ms = typed_s * 1'000;
    r.words = std::move(resources);
  };
  type({"restart", "100", "--reason", "patched"}, 100, command_succeeded, 200);
  request(100, {"web"});
  type({"drain", "n1"}, 110, command_failed, 190);
  request(110, {});
  web(stopped, 150, "n1");
  EXPECT_THAT(told(),
              ElementsAre("stopped on n1: root typed xvm restart 100 --reason patched on n2"));
}

TEST_F(Story, BlamesNoStartForTheShutdownThatItHasFound) {
  type({"stop", "web", "--no-wait"}, 100, command_succeeded, 101);
  type({"start", "web", "--no-wait"}, 104, command_succeeded, 105);
  for (const std::uint64_t typed_s : {100U, 104U}) {
    HistoryRecord& r = of_node(requested, typed_s, "n2");
    r.since_ms = r.at_ms;
    r.words = {"web"};
  }
  web(stopped, 120, "n1");
  web(started, 125, "n1");
  EXPECT_THAT(told(), ElementsAre("stopped on n1: root typed xvm stop web --no-wait on n2",
                                  "started on n1: root typed xvm start web --no-wait on n2"));
}

TEST_F(Story, NamesWhoHasCancelledAMigration) {
  type({"migrate", "web", "--cancel"}, 90, command_failed, 91);
  type({"migrate", "www", "--cancel"}, 110, command_succeeded, 112);
  for (const std::uint64_t ended_s : {111U, 211U}) {
    HistoryRecord& move = web(migration_cancelled, ended_s, "n1");
    move.subject = "n2";
    move.since_ms = move.at_ms - 11'000;
  }
  EXPECT_THAT(
      told(),
      ElementsAre(
          "migration from n1 to n2 was cancelled: root typed xvm migrate www --cancel on n2",
          "migration from n1 to n2 was cancelled"));
}

TEST_F(Story, BlamesNoCommandThatHasOnlyWaitedForTheMigration) {
  const auto request = [this](std::uint64_t typed_s, std::uint64_t at_s) {
    HistoryRecord& r = of_node(requested, at_s, "n2");
    r.since_ms = typed_s * 1'000;
    r.words = {"web"};
  };
  type({"drain", "n1"}, 100, command_succeeded, 240);
  request(100, 101);
  type({"maintenance", "web", "on"}, 110, command_succeeded, 235);
  request(110, 233);
  HistoryRecord& move = web(migrated, 230, "n1");
  move.subject = "n2";
  move.since_ms = 102'000;
  EXPECT_THAT(told(), ElementsAre(HasSubstr("typed xvm drain n1")));
}

TEST_F(Story, BlamesNoStopCommandAfterWhichTheGuestWasStarted) {
  type({"stop", "www", "--no-wait"}, 100, command_succeeded, 101);
  fence("n2", 110);
  web(started, 200, "n2");
  web(stopped, 600, "n2");
  EXPECT_THAT(told().back(), Not(HasSubstr("typed")));
}

TEST_F(Story, BlamesNoCommandThatHadEndedOrWasForAnotherGuest) {
  type({"migrate", "web", "n2"}, 90, command_failed, 91);
  type({"migrate", "db", "n2"}, 95, command_succeeded, 120);
  of_node(standby, 101, "n1");
  HistoryRecord& move = web(migrated, 100, "n1");
  move.subject = "n2";
  move.paused_ms = 45;
  EXPECT_THAT(told(), ElementsAre("migrated from n1 to n2: n1 was in standby; paused for 45 ms"));
}

TEST_F(Story, TellsTwoMigrationsAtOnceApartByTheirTargets) {
  type({"migrate", "web", "n2"}, 90, command_succeeded, 101);
  type({"migrate", "web", "--to=n3"}, 91, command_succeeded, 121);
  web(migrated, 100, "n1").subject = "n2";
  web(migrated, 120, "n2").subject = "n3";
  EXPECT_THAT(told(), ElementsAre(HasSubstr("migrate web n2"), HasSubstr("--to=n3")));
}

TEST_F(Story, BlamesNoMigrationForTheStopOfADisabledGuest) {
  type({"migrate", "web", "n2"}, 90, command_failed, 120);
  web(disabled, 95, "n1");
  web(stopped, 100, "n1");
  EXPECT_EQ(told().back(), "stopped on n1: its resource was disabled");
}

TEST_F(Story, NamesTheLossOfQuorumAndCountsAnOutageThatLasts) {
  of_node(quorum_lost, 98, "n1");
  web(stopped, 110, "n1");
  EXPECT_THAT(told(), ElementsAre("stopped on n1: n1 had lost quorum"));
  EXPECT_EQ(history().availability.at(0).downtime_ms, 900'000);
  EXPECT_EQ(history("web", 910).availability.at(0).downtime_ms, 100'000);
}

TEST_F(Story, BlamesNoShutdownOfANodeThatHasTakenAGuestSince) {
  of_node(shutdown, 50, "n2");
  web(migrated, 100, "n1").subject = "n2";
  web(stopped, 200, "n2");
  EXPECT_EQ(told().back(), "stopped on n2");
}

TEST_F(Story, KnowsThatANodeWentDownWithoutASurvivor) {
  of_node(booted, 500, "n1").since_ms = 200'000;
  web(started, 520, "n1");
  EXPECT_EQ(told().back(), "restarted on n1: n1 went down; down for about 5 min 20 s");
}

TEST_F(Story, KeepsNamesTextInATerminalAndInAPage) {
  web(start_failed, 20, "n2").text = "<img src=x>\x1b[2J";
  web(started, 30, "n2").resource = "\"><b>";
  const History all = history("");
  EXPECT_THAT(history_as_text(all), Not(HasSubstr("\x1b")));
  EXPECT_THAT(history_as_html(all), HasSubstr("\\u003cimg src=x>"));
  EXPECT_THAT(history_as_html(all), Not(HasSubstr("<img")));
  EXPECT_THAT(history_as_html(all), Not(HasSubstr("\"><b>\"")));
}

TEST(Moments, AreAgesOrTimes) {
  EXPECT_EQ(read_moment("2h", 7'205'000), 5'000);
  EXPECT_EQ(read_moment("4000000000w", 5), 0);
  EXPECT_EQ(read_moment("1970-01-02T00:00:00Z", 0), 86'400'000);
  EXPECT_EQ(local_time_text(read_moment("2026-07-01 18:30", 0).value_or(0)), "2026-07-01 18:30:00");
  for (const char* wrong : {"", "7", "d", "-1d", "last week"})
    EXPECT_EQ(read_moment(wrong, 0), std::nullopt) << wrong;
}

TEST_F(Story, CountsAGuestThatServesNobodyAsDownWhateverItsMonitorSays) {
  web(frozen, 130, "n1").since_ms = 100'000;
  web(running, 140, "n1");
  web(recovered, 150, "n1");
  web(recovered, 160, "n1");
  web(cut_off, 201, "n1").text = "the uplink was down";
  web(migrated, 220, "n1").subject = "n2";
  EXPECT_EQ(told().back(), "migrated from n1 to n2: the uplink was down");
  EXPECT_EQ(history().availability.at(0).downtime_ms, 70'000);
}

TEST_F(Story, NamesTheWatchdogAndNotWhatItDid) {
  web(watchdog, 100, "n1").text = "poweroff";
  web(crashed, 101, "n1");
  web(started, 104, "n1");
  EXPECT_THAT(told(), ElementsAre("its watchdog fired on n1: poweroff",
                                  "restarted on n1: its watchdog had fired; down for about 3.0 s"));
}

TEST_F(Story, BlamesAKilledUndrainOnlyForTheReturnOfADrainedGuest) {
  type({"drain", "n1"}, 90, command_succeeded, 110);
  web(migrated, 100, "n1").subject = "n2";
  of_node(command, 200, "n2").words = {"undrain", "n1"};
  web(migrated, 210, "n2").subject = "n1";
  EXPECT_THAT(told().back(), HasSubstr("undrain"));
  of_node(command, 300, "n2").words = {"undrain", "n3"};
  web(migrated, 900, "n1").subject = "n3";
  EXPECT_THAT(told().back(), Not(HasSubstr("undrain")));
}

}  // namespace
}  // namespace xvm::agent
