// Records of every kind with drawn contents: text and back, and torn anywhere. One example of each,
// key by key, is model/records/every_record_test.cpp's business.
#include "proptests/testing/property.hpp"

#include "model/records/claim_record.hpp"
#include "model/records/resource_records.hpp"

#include <optional>

namespace xvm::records {
namespace {

const std::vector<std::string> names{"n1", "node-2", "n3.example.org", "4"};
const NodeNames node_list = *NodeNames::of(names);

// --- contents ------------------------------------------------------------------------------------

std::string hex(Dice& dice, std::size_t digits) {
  std::string text;
  for (std::size_t i = 0; i < digits; ++i) text += "0123456789abcdef"[dice.below(16)];
  return text;
}
std::string uuid(Dice& dice) {
  std::string text = hex(dice, 36);
  for (const std::size_t at : {8u, 13u, 18u, 23u}) text[at] = '-';
  return text;
}
std::string word(Dice& dice) {
  std::string text;
  for (std::size_t i = 1 + dice.below(20); i > 0; --i) {
    const char c = static_cast<char>('!' + dice.below('~' - '!' + 1u));
    text += c == '/' ? '"' : c;
  }
  return text;
}
// Whatever people write, in any language: quotes, line ends, NUL.
std::string free_text(Dice& dice) {
  static const std::vector<std::string> parts{"a",      "\"", "\\", "\n",
                                              "\x01",   "é",  "€",  "\U0001F600",
                                              "</xml>", "{}", ",",  std::string(1, '\0')};
  std::string text;
  for (std::size_t i = dice.below(12); i > 0; --i) text += dice.pick(parts);
  return text;
}
std::uint32_t epoch(Dice& dice) {
  return dice.percent(90) ? static_cast<std::uint32_t>(1 + dice.below(100)) : 0xffffffffu;
}

Claim any_claim(Dice& dice) {
  const Claim before{.epoch = epoch(dice) - 1};
  const auto owner = static_cast<NodeId>(dice.below(names.size()));
  const auto other = static_cast<NodeId>((index(owner) + 1 + dice.below(3)) % names.size());
  switch (dice.below(5)) {
    case 0: return moving(before, owner, other);
    case 1: return released(before, owner);
    case 2: return condemned(before, owner);
    case 3: return held(before, owner);
    default: return held_after_migration(before, owner, other, dice.coin());
  }
}

ContentMark content(Dice& dice) { return {1 + dice.roll() / 2, hex(dice, 32)}; }
Stamp stamp(Dice& dice) { return {uuid(dice), dice.roll()}; }

template <class T, class Make>
std::optional<T> perhaps(Dice& dice, Make make) {
  return dice.coin() ? std::optional<T>(make(dice)) : std::nullopt;
}

// --- records -------------------------------------------------------------------------------------

template <class T>
struct Any {
  static Checked<std::string> print(const T& value) { return print_record(value); }
  static Checked<T> parse(const std::string& text, const T&) { return parse_record<T>(text); }
  static T draw(Dice& dice);
};

template <>
ExportRecord Any<ExportRecord>::draw(Dice& dice) {
  return {uuid(dice),
          "web" + free_text(dice),
          dice.any<DefinitionView>(),
          epoch(dice),
          epoch(dice),
          word(dice),
          content(dice),
          free_text(dice)};
}
template <>
QuarantineRecord Any<QuarantineRecord>::draw(Dice& dice) {
  return {uuid(dice),  "web" + free_text(dice), word(dice),    word(dice),
          epoch(dice), free_text(dice),         content(dice), free_text(dice)};
}
template <>
SwitchHint Any<SwitchHint>::draw(Dice& dice) {
  return {word(dice), word(dice), word(dice), epoch(dice), free_text(dice)};
}
template <>
LocalState Any<LocalState>::draw(Dice& dice) {
  LocalState s{.resource = word(dice), .domain = free_text(dice), .uuid = uuid(dice)};
  if (dice.coin()) s.last_seen = *with_names(any_claim(dice), node_list);
  s.last_export = perhaps<std::string>(dice, [](Dice& d) { return hex(d, 32); });
  s.emulator = perhaps<Emulator>(dice, [](Dice& d) {
    return Emulator{uuid(d), free_text(d), epoch(d), d.roll()};
  });
  s.started = perhaps<Stamp>(dice, stamp);
  s.unknown_since = perhaps<Stamp>(dice, stamp);
  s.last_plugin_ok = perhaps<bool>(dice, [](Dice& d) { return d.coin(); });
  for (std::size_t i = dice.below(4); i > 0; --i) {
    s.debts.push_back({dice.any<Debt>(), word(dice), uuid(dice), epoch(dice)});
    s.calls.push_back({dice.roll(), word(dice), word(dice), stamp(dice), dice.coin()});
  }
  return s;
}

template <>
struct Any<ClaimRecord> {
  static Checked<std::string> print(const ClaimRecord& value) {
    return print_claim(value, node_list);
  }
  static Checked<ClaimRecord> parse(const std::string& text, const ClaimRecord& value) {
    return parse_claim(text, value.claim.epoch, node_list);
  }
  static ClaimRecord draw(Dice& dice) {
    return {any_claim(dice), word(dice), word(dice), word(dice), uuid(dice), free_text(dice)};
  }
};

// --- what holds of all ---------------------------------------------------------------------------

template <class T>
class AnyRecord : public testing::Test {};
struct KindNames {
  template <class T>
  static std::string GetName(int) {
    if (std::is_same_v<T, ClaimRecord>) return "Claim";
    return std::string(
        RecordKind<std::conditional_t<std::is_same_v<T, ClaimRecord>, SwitchHint, T>>::schema
            .record);
  }
};
using Kinds = testing::Types<ClaimRecord, ExportRecord, QuarantineRecord, SwitchHint, LocalState>;
TYPED_TEST_SUITE(AnyRecord, Kinds, KindNames);

TYPED_TEST(AnyRecord, ReturnsFromItsTextUnchanged) {
  using Drawn = Any<TypeParam>;
  EXPECT_TRUE(holds(3'000, [] {
    Dice dice(*any_seed());
    const TypeParam value = Drawn::draw(dice);
    const auto text = Drawn::print(value);
    RC_ASSERT(static_cast<bool>(text));
    const auto back = Drawn::parse(*text, value);
    RC_ASSERT(static_cast<bool>(back));
    RC_ASSERT(*back == value);
  }));
}

TYPED_TEST(AnyRecord, TornAnywhereIsRefused) {
  using Drawn = Any<TypeParam>;
  EXPECT_TRUE(holds(10'000, [] {
    Dice dice(*any_seed());
    const TypeParam value = Drawn::draw(dice);
    std::string text = *Drawn::print(value);
    text.resize(dice.below(text.size()));
    RC_ASSERT(!Drawn::parse(text, value));
  }));
}

// What was left behind by an earlier owner steers nothing (model/records/resource_records.hpp).
TEST(AHint, CountsForTheEpochThatItWasWrittenForAndNoOther) {
  EXPECT_TRUE(holds(5'000, [] {
    Dice dice(*any_seed());
    SwitchHint hint = Any<SwitchHint>::draw(dice);
    hint.target = dice.pick(names);
    const Claim newest = any_claim(dice);
    const auto target = target_of(hint, newest, node_list);
    RC_ASSERT(target.has_value() == (hint.epoch == newest.epoch));
    RC_ASSERT(!target || node_list.name_of(*target) == hint.target);
  }));
}

}  // namespace
}  // namespace xvm::records
