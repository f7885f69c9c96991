// ADMIN was emptied, exports and all, and the only definition is on another member, shut off: the
// start exports it from there instead of giving up (S3, R8, R9). A seed found that it gave up.

#include "model/machine/step.hpp"
#include "model/machine/testing/samples.hpp"
#include "model/vocabulary/testing/observation.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

namespace xvm {
namespace {

using samples::absent;
using samples::off;
using samples::peer;
using samples::self;

constexpr Claim earlier{1, ClaimState::held, self, NodeId::none, false};
constexpr Claim linked_anew = renewed(earlier);

// A start that has its claim, and could neither retire the peer's definition nor define its own.
class StartWithoutAnExport : public testing::Test {
 protected:
  StartWithoutAnExport()
      : machine_(
            begin_method({.method = Method::start, .self = self, .nodes = NodeSet::first(2)})) {
    tell({Begin{}, ProcessMonitorSilenced{}, ClaimRead{StoreOutcome::ok, earlier},
          FactsRead{{.readable = true, .members = NodeSet::first(2)}}, Observed{self, absent},
          Observed{peer, off}, ClaimLinked{LinkOutcome::won, linked_anew}, Observed{self, absent},
          Observed{peer, off}, Quarantined{peer, ExportOutcome::failed}, Observed{self, absent},
          Observed{peer, off}, Defined{self, CallOutcome::refused}});
  }
  void tell(const std::vector<Event>& events) {
    for (const Event& event : events) {
      Outbox out;
      ASSERT_EQ(step(machine_, event, out), Taken::taken) << state_name(machine_.top());
      done_.insert(done_.end(), out.begin(), out.end());
    }
  }
  void retire_and_define() {
    tell({Exported{peer, ExportOutcome::intact}, Observed{self, absent}, Observed{peer, off},
          Quarantined{peer, ExportOutcome::intact}, ClaimRead{StoreOutcome::ok, linked_anew},
          Acted{Verb::undefine, peer, CallOutcome::ok}, Observed{self, absent},
          Observed{peer, absent}, Defined{self, CallOutcome::ok}});
  }
  bool did(const Action& a) const {
    return std::find(done_.begin(), done_.end(), a) != done_.end();
  }

  Machine machine_;
  std::vector<Action> done_;
};

TEST_F(StartWithoutAnExport, ExportsFromTheMemberThatHasTheDefinition) {
  EXPECT_TRUE(did(Export{peer}));
}

TEST_F(StartWithoutAnExport, ThenRetiresThatDefinitionAndDefinesItsOwn) {
  retire_and_define();
  EXPECT_TRUE(did(Act{Verb::undefine, peer}));
  EXPECT_FALSE(machine_.finished());
}

TEST_F(StartWithoutAnExport, GivesUpWhenThatExportFails) {
  tell({Exported{peer, ExportOutcome::failed}});
  EXPECT_TRUE(did(Finish{Result::failed, Reason::no_definition, peer}) && machine_.finished());
}

TEST_F(StartWithoutAnExport, TriesThatOnce) {
  tell({Exported{peer, ExportOutcome::intact}, Observed{self, absent}, Observed{peer, off},
        Quarantined{peer, ExportOutcome::failed}, Observed{self, absent}, Observed{peer, off},
        Defined{self, CallOutcome::refused}});
  EXPECT_TRUE(machine_.finished());
}

}  // namespace
}  // namespace xvm
