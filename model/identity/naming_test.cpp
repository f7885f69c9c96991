// The rules of docs/manual/disks.md, in every combination of evidence about two guests.
#include "model/identity/naming.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>

namespace xvm::identity {
namespace {

// Counts through all choices, also those that are only reached after others.
class Choices {
 public:
  template <class T>
  T of(std::initializer_list<T> values) {
    if (at_ == left_.size()) left_.push_back(values.size() - 1);
    return values.begin()[left_[at_++]];
  }
  bool flag() { return of({false, true}); }
  Uuid guest() { return of({"", "a", "b"}); }
  bool next() {
    at_ = 0;
    while (!left_.empty() && left_.back() == 0) left_.pop_back();
    if (!left_.empty()) --left_.back();
    return !left_.empty();
  }
  std::string text() const { return testing::PrintToString(left_); }

 private:
  std::vector<std::size_t> left_;
  std::size_t at_ = 0;
};

// The guests are interchangeable, so the remembered one is always "a".
Evidence any_call(Choices& c) {
  Evidence e;
  e.method = c.of({Method::validate, Method::start, Method::stop, Method::probe, Method::reconcile,
                   Method::hand_over, Method::take_over});
  e.first_look = e.method == Method::probe && c.flag();
  e.stated = c.guest();
  if (e.stated.empty()) e.made = c.guest();
  if (c.flag()) e.memory = {"a", c.flag(), c.flag(), c.flag()};
  return e;
}

Here any_here(Choices& c) {
  if (c.flag()) return {};
  return {true, c.guest(), c.of({Seen::unknown, Seen::absent, Seen::executing})};
}

Records any_records(Choices& c) {
  Records r{c.of({Service::unknown, Service::continues, Service::questioned, Service::ended})};
  if (r.service != Service::unknown)
    r.claimed = r.service == Service::ended ? c.guest() : c.of({"a", "b"});
  r.is_held = r.service == Service::continues && c.flag();
  r.stored = c.guest();
  r.fits = !r.claimed.empty() && c.flag();
  r.stored_later = !r.claimed.empty() && !r.stored.empty() && c.flag();
  r.was_replaced = !r.claimed.empty() && c.flag();
  r.file_is_new = c.flag();
  r.needs_file = r.service == Service::ended && !r.file_is_new && c.flag();
  return r;
}

Everywhere any_everywhere(Choices& c, const Here& here) {
  Everywhere all{.member_is_silent = c.flag()};
  for (const char* guest : {"a", "b"}) {
    if (here.namesake != guest && c.flag()) continue;
    all.namesakes.emplace_back(guest);
    if (all.active.empty() && c.flag()) all.active = guest;
  }
  return all;
}

Naming answer_all(Choices& c, Evidence& e) {
  Naming n = identify(e);
  for (int asked = 0; asked < 3 && n.question != Question::none; ++asked, n = identify(e)) {
    if (n.question == Question::here) e.here = any_here(c);
    if (n.question == Question::records) e.records = any_records(c);
    if (n.question == Question::everywhere) e.everywhere = any_everywhere(c, e.here.value());
  }
  return n;
}

struct Rule {
  const char* name;
  bool applies;
  bool holds;
};

auto rules(const Evidence& e, const Naming& n) {
  const Records r = e.records.value_or(Records{});
  const Here here = e.here.value_or(Here{});
  const Everywhere all = e.everywhere.value_or(Everywhere{});
  const auto is = [&](const Uuid& guest) { return n == Naming{guest}; };
  const bool refuses = n.doubt != Doubt::none;
  const bool looks = e.method == Method::stop || e.method == Method::probe;
  const bool starts = e.method == Method::start && e.stated.empty();
  const bool serves = r.fits && r.service != Service::ended && !r.stored_later;
  const bool is_free = starts && r.service == Service::ended && !r.needs_file;
  const bool has_rival = std::ranges::count(all.namesakes, r.claimed) < std::ssize(all.namesakes);
  const bool may_run = e.memory.holds && !proves_inactive(here.remembered);
  return std::to_array<Rule>({
      {"ends with a guest or a doubt", true,
       n.question == Question::none && (refuses || !n.guest.empty())},
      {"stop and probe ask no peer and dispute nothing", looks,
       !e.everywhere && (!refuses || n.doubt == Doubt::nobody)},
      {"a running guest needs no records",
       looks && (e.memory.runs || (e.memory.holds && is_active(here.remembered))),
       is("a") && !e.records},
      {"unknown is not stopped", looks && may_run && r.claimed != "b", is("a")},
      {"a stop leaves a stranger alone", looks && serves, is(r.claimed)},
      {"a stop with an outdated DOMAIN touches no other guest",
       e.method == Method::stop && r.is_held && !r.stored_later, is(r.claimed)},
      {"a stranger replaces nobody", starts && serves, refuses || is(r.claimed)},
      {"a failover needs no peer and no memory",
       starts && serves && r.service == Service::continues && here.namesake.empty(),
       is(r.claimed) && !e.everywhere},
      {"a guest that may be deleted does not boot",
       starts && serves && r.service == Service::questioned && (has_rival || !e.everywhere),
       refuses},
      {"a new guest beats all memories", is_free && all.namesakes.size() == 1,
       !all.namesakes.empty() && is(all.namesakes[0])},
      {"lost claims lose no guest",
       is_free && all.namesakes.empty() && !all.member_is_silent && !r.stored.empty() &&
           !r.file_is_new,
       is(r.stored)},
      {"a silent member may have the new guest",
       is_free && all.namesakes.empty() && all.member_is_silent && e.made.empty(), refuses},
      {"a UUID is never overruled by a start", e.method == Method::start && !e.stated.empty(),
       is(e.stated) || (refuses && r.fits)},
      {"a claim that was rolled back boots nobody",
       starts && r.fits && r.service != Service::ended && r.stored_later && r.stored != r.claimed,
       r.was_replaced ? is(r.stored) : refuses},
  });
}

TEST(Naming, KeepsEveryRuleWhateverTheEvidence) {
  Choices choices;
  std::map<const char*, int> applied;
  do {
    Evidence e = any_call(choices);
    const Naming naming = answer_all(choices, e);
    for (const Rule& rule : rules(e, naming)) {
      applied[rule.name] += rule.applies ? 1 : 0;
      if (rule.applies && !rule.holds) FAIL() << rule.name << ": " << choices.text();
    }
  } while (choices.next());
  for (const auto& [name, times] : applied) EXPECT_GT(times, 0) << name;
}

}  // namespace
}  // namespace xvm::identity
