#include "agent/pacemaker/job_mark.hpp"

#include "agent/pacemaker/cib_edit.hpp"

#include <gtest/gtest.h>

namespace xvm::agent::pacemaker {
namespace {

// Nodes of different releases read each other's, so these spellings stay.
TEST(JobMark, IsWrittenAsItWasRead) {
  for (const char* text :
       {"migrate migrating n1 n2 cancelled", "evacuate queued n1 -", "evacuate failed n1 -",
        "evacuate deferred n1 -", "move-back moving n1.example.org forced", "migrate probing n1 n2",
        "stop shutting-down n1 - forced", "restart stopping - -",
        "restart stopping n1 - overdue"}) {
    pugi::xml_document document;
    const pugi::xml_node primitive =
        with_attributes(document.append_child("primitive"), {{"id", "web"}});
    set_job(primitive, read_job_mark(text));
    EXPECT_EQ(own_meta(primitive, "xvm-job"), text);
  }
}

TEST(RequestMark, IsWrittenAsItWasReadOrCountsAsAbsent) {
  const auto rewritten = [](const char* text) {
    pugi::xml_document document;
    const pugi::xml_node primitive =
        with_attributes(document.append_child("primitive"), {{"id", "web"}});
    set_meta(primitive, "xvm-guest-request", text);
    set_request(primitive, request_of(primitive));
    return own_meta(primitive, "xvm-guest-request");
  };
  for (const char* text : {"settle - -", "cancel n1 n2 id=4", "migrate n1 n2 allow-reboot id=5",
                           "evacuate n1 - allow-reboot allow-stop end-hold id=6", "probe n1 -"})
    EXPECT_EQ(rewritten(text), text);
  for (const char* text : {"cancel", "cancel n1", "none n1 n2", "reboot n1 n2"})
    EXPECT_EQ(rewritten(text), "") << text;
}

TEST(JobMark, CountsAsAbsentIfItCannotBeParsed) {
  for (const char* text :
       {"", "stop", "stop queued n1", "halt queued n1 -", "stop soon n1 -", "stop done n1 -",
        "stop migrating n1 n2", "migrate shutting-down n1 n2", "migrate moving n1 -"})
    EXPECT_EQ(read_job_mark(text).job, jobs::Job{}) << text;
}

}  // namespace
}  // namespace xvm::agent::pacemaker
