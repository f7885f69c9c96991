#include "sim/view/timeline.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>

namespace xvm::sim::view {

// --- moments -------------------------------------------------------------------------------------

// Calls that each count from zero are put on one clock by the headers above them.

namespace {

using testing::ElementsAre;
using trace::Entry;

Entry header_entry(const char* started) {
  Entry e;
  e.payload = trace::Header{1, "control_xvm", "0", "gds", started};
  return e;
}
Entry note_at(std::uint64_t at_us) {
  Entry e;
  e.at_us = at_us;
  e.payload = trace::Note{};
  return e;
}

TEST(WallSeconds, AreReadFromATextOfThatFormAlone) {
  EXPECT_EQ(wall_seconds("1970-01-02T00:00:07Z"), 86'407);
  EXPECT_EQ(wall_seconds("2026-11-23T05:39:18Z"), 1'795'412'358);
  for (const char* bad : {"", "2026-11-23", "2026-02-30T00:00:00Z", "2026-11-23T25:00:00Z",
                          "2026-11-23T05:39:18+01:00"}) {
    EXPECT_EQ(wall_seconds(bad), std::nullopt) << bad;
  }
}

TEST(OneClock, SetsCallsApartByTheirHeaders) {
  std::vector<Entry> entries{header_entry("2026-11-23T05:00:00Z"), note_at(10),
                             header_entry("2026-11-23T05:00:02Z"), note_at(10)};
  EXPECT_THAT(put_on_one_clock(entries), ElementsAre(0, 10, 2'000'000, 2'000'010));
}

TEST(OneClock, LeavesWhatWasWritten) {
  std::vector<Entry> entries{header_entry("2026-11-23T05:00:00Z"),
                             header_entry("2026-11-23T05:00:02Z"), note_at(10)};
  put_on_one_clock(entries);
  EXPECT_EQ(entries[2].at_us, 10u);
}

TEST(OneClock, BeginsACallAfterTheLinesAboveItWithinItsSecond) {
  std::vector<Entry> entries{header_entry("2026-11-23T05:00:00Z"), note_at(700'000),
                             header_entry("2026-11-23T05:00:00Z"), note_at(5)};
  EXPECT_THAT(put_on_one_clock(entries), ElementsAre(0, 700'000, 700'000, 700'005));
}

TEST(OneClock, SortsTheFilesOfSeveralNodes) {
  std::vector<Entry> entries{header_entry("2026-11-23T05:00:09Z"), note_at(1),
                             header_entry("2026-11-23T05:00:00Z"), note_at(2)};
  EXPECT_THAT(put_on_one_clock(entries), ElementsAre(0, 2, 9'000'000, 9'000'001));
  EXPECT_EQ(entries[1].at_us, 2u);
}

TEST(OneClock, PutsAHeaderWithoutTimeAfterWhatIsAboveIt) {
  std::vector<Entry> entries{header_entry(""), note_at(10), header_entry("no time"), note_at(5)};
  EXPECT_THAT(put_on_one_clock(entries), ElementsAre(0, 10, 10, 15));
}

}  // namespace

// --- files ---------------------------------------------------------------------------------------

// A trace that cannot be understood is refused in one line that says where; a part of a trace, or
// one whose last line was cut off, is shown all the same.

namespace {

using testing::HasSubstr;
using testing::IsEmpty;

const std::string header =
    R"({"at_us":0,"seq":0,"kind":"header","format":1,"program":"xvm","version":"0","engine":"gds","started":""})"
    "\n";
const std::string note = R"({"at_us":1,"seq":1,"kind":"note","level":"info","text":"a"})"
                         "\n";

TraceFiles read(const std::string& text) {
  // Others of these tests run at the same time, each in a process of its own.
  const std::string path =
      testing::TempDir() + "xvm_trace_files_test." + std::to_string(::getpid()) + ".ndjson";
  std::ofstream(path, std::ios::binary) << text;
  TraceFiles files = read_trace_files({path});
  std::filesystem::remove(path);
  return files;
}

TEST(TraceFiles, AreRead) {
  const TraceFiles files = read(header + note);
  EXPECT_EQ(files.problem, "");
  EXPECT_EQ(files.entries.size(), 2u);
}

TEST(TraceFiles, AsAnEditorSavesThemAreRead) {
  std::string windows = "\xef\xbb\xbf" + header + note;
  for (std::size_t end = 0; (end = windows.find('\n', end)) != windows.npos; end += 2) {
    windows.insert(end, 1, '\r');
  }
  const TraceFiles files = read(windows);
  EXPECT_EQ(files.problem, "");
  EXPECT_EQ(files.entries.size(), 2u);
}

TEST(TraceFiles, BeyondTheLimitAreRefusedWithAWayOut) {
  const std::string path = testing::TempDir() + "a large one.ndjson";
  std::ofstream(path) << header;
  std::filesystem::resize_file(path, most_trace_bytes + 1);
  const TraceFiles files = read_trace_files({path});
  std::filesystem::remove(path);
  EXPECT_THAT(files.problem, HasSubstr("64 MiB are the limit; look at its end: tail -n 50000 '"));
}

TEST(TraceFiles, WithABadLineAreRefusedWithItsNumber) {
  EXPECT_THAT(read(header + "{}\n" + note).problem, HasSubstr(".ndjson: line 2"));
}

TEST(TraceFiles, WithACutOffLastLineAreReadAndThatIsSaid) {
  const TraceFiles files = read(header + note + note.substr(0, 20));
  EXPECT_EQ(files.problem, "");
  EXPECT_EQ(files.entries.size(), 2u);
  EXPECT_THAT(files.remarks, ElementsAre(HasSubstr("line 3")));
}

TEST(TraceFiles, WithoutAHeaderAreReadAndThatIsSaid) {
  const TraceFiles files = read(note + note);
  EXPECT_EQ(files.entries.size(), 2u);
  EXPECT_THAT(files.remarks, ElementsAre(HasSubstr("part of a trace")));
}

TEST(TraceFiles, ThatAreNoneAreRefused) {
  EXPECT_THAT(read("").problem, HasSubstr("no trace"));
  EXPECT_THAT(read("GIF89a").problem, HasSubstr("no trace"));
  EXPECT_THAT(read_trace_files({"/nowhere/at/all"}).problem, HasSubstr("cannot be read"));
  EXPECT_THAT(read_trace_files({testing::TempDir()}).problem, HasSubstr("cannot be read"));
}

}  // namespace

}  // namespace xvm::sim::view
