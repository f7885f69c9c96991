// A property of RapidCheck as an assertion of GoogleTest. Without RC_PARAMS the seed is always the
// same, so that a build says the same twice; RC_PARAMS="seed=7 max_success=1000" draws other cases,
// and ten times as many of them (100 are the usual share of each property). One thread: RapidCheck
// keeps the case that it draws in a global.
//
//   EXPECT_TRUE(holds(500, [] { RC_ASSERT(is_even(2 * *rc::gen::arbitrary<int>())); }));
#pragma once

#include "model/machine/dice.hpp"

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

namespace xvm {

// Draws so many cases; in the sanitizers' build, which is not optimised, a tenth of them.
testing::AssertionResult holds(int cases, const std::function<void()>& property);

// The command that draws the same cases again.
std::string repeat_command();

// What properties draw: a seed, or a list whose items are drawn with Dice (the same cases with
// every compiler). A list shrinks by leaving out parts, the largest first, as sim/replay/shrink.hpp
// does it: RapidCheck's own shrinking of containers needs up to n * n tries, and each item would be
// an object on the heap.
//
//   const std::uint64_t seed = *any_seed();                       // within a property
//   const auto numbers = *list_of(1, 20, [](Dice& dice) { return dice.below(7); });

// Short, because people read it in scenarios; it does not shrink.
inline rc::Gen<std::uint64_t> any_seed() {
  return rc::Gen<std::uint64_t>([](const rc::Random& random, int) {
    return rc::shrinkable::just(rc::Random(random).next() % 1'000'000'000);
  });
}

// The list without each half, then without each quarter, at last without each single item; what
// comes last first: after a failure it is of no use.
template <class T>
class WithoutParts {
 public:
  explicit WithoutParts(std::vector<T> whole)
      : whole_(std::move(whole)), size_((whole_.size() + 1) / 2), end_(whole_.size()) {}

  rc::Maybe<std::vector<T>> operator()() {
    if (end_ == 0 && !halve()) return rc::Nothing;
    const std::size_t begin = end_ - std::min(end_, size_);
    std::vector<T> rest(whole_.begin(), whole_.begin() + static_cast<std::ptrdiff_t>(begin));
    rest.insert(rest.end(), whole_.begin() + static_cast<std::ptrdiff_t>(end_), whole_.end());
    end_ = begin;
    return rest;
  }

 private:
  bool halve() {
    if (size_ <= 1) return false;
    size_ = (size_ + 1) / 2;
    end_ = whole_.size();
    return true;
  }

  std::vector<T> whole_;
  std::size_t size_;
  std::size_t end_;
};

// Of `least` to `most` items; shorter ones come from shrinking alone.
template <class Draw>
auto list_of(std::size_t least, std::size_t most, Draw draw) {
  using List = std::vector<decltype(draw(std::declval<Dice&>()))>;
  return rc::Gen<List>([least, most, draw](const rc::Random& random, int) {
    Dice dice(rc::Random(random).next());
    List list(least + dice.below(most - least + 1));
    for (auto& item : list) item = draw(dice);
    return rc::shrinkable::shrinkRecur(std::move(list), [](List whole) {
      return rc::makeSeq<WithoutParts<typename List::value_type>>(std::move(whole));
    });
  });
}

}  // namespace xvm
