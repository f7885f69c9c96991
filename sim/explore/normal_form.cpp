#include "sim/explore/normal_form.hpp"

#include "sim/explore/search.hpp"

#include <array>
#include <cstring>

namespace xvm::sim::explore {
namespace {

constexpr std::size_t most_parts = 128;

std::uint32_t upper_half(std::uint64_t hash) { return static_cast<std::uint32_t>(hash >> 32); }

std::uint32_t hash_of(std::span<const std::byte> bytes) {
  std::uint64_t hash = bytes.size();
  while (bytes.size() >= sizeof hash) {
    std::uint64_t word = 0;
    std::memcpy(&word, bytes.data(), sizeof word);
    hash = (hash ^ word) * 0x9e3779b97f4a7c15u;
    hash ^= hash >> 29;
    bytes = bytes.subspan(sizeof word);
  }
  std::uint64_t rest = 0;
  if (!bytes.empty()) std::memcpy(&rest, bytes.data(), bytes.size());
  return upper_half(mixed_key(hash ^ rest));
}

// The upper level of a tree over `count` numbers has half of them, the last one alone if need be.
constexpr std::size_t above(std::size_t count) { return (count + 1) / 2; }

}  // namespace

std::uint32_t Folder::part(std::span<const std::byte> bytes) {
  const std::uint32_t number = parts_.find_or_add(hash_of(bytes), [&](std::uint32_t old) {
    const std::span<const std::byte> kept = part(old);
    return kept.size() == bytes.size() && std::memcmp(kept.data(), bytes.data(), kept.size()) == 0;
  });
  if (number == ends_.size()) {
    std::memcpy(bytes_.grow(bytes.size()).data(), bytes.data(), bytes.size());
    ends_.push(bytes_.size());
  }
  return number;
}

std::uint32_t Folder::pair(std::uint64_t both, std::uint32_t& last) {
  const auto is_equal = [&](std::uint32_t old) { return pairs_[old] == both; };
  if (last < pairs_.size() && is_equal(last)) return last;
  last = pair_numbers_.find_or_add(upper_half(mixed_key(both)), is_equal);
  if (last == pairs_.size()) pairs_.push(both);
  return last;
}

std::uint64_t Folder::fold(std::span<const std::uint32_t> numbers) {
  std::array<std::uint32_t, most_parts> row{};
  std::copy(numbers.begin(), numbers.end(), row.begin());
  std::size_t count = numbers.size();
  const auto both = [&](std::size_t i) { return std::uint64_t{row[i]} << 32 | row[i + 1]; };
  last_pairs_.resize(count);
  auto last = last_pairs_.begin();
  for (; count > 2; count = above(count)) {
    for (std::size_t i = 0; i < count; i += 2) {
      row[i / 2] = i + 1 < count ? pair(both(i), *last++) : row[i];
    }
  }
  return both(0);
}

void Folder::unfold(std::uint64_t key, std::span<std::uint32_t> numbers) const {
  std::array<std::size_t, 8> counts{numbers.size()};
  std::size_t level = 0;
  while (counts[level] > 2) {
    counts[level + 1] = above(counts[level]);
    ++level;
  }
  const auto split = [&](std::uint64_t both, std::size_t i) {
    numbers[i] = static_cast<std::uint32_t>(both >> 32);
    numbers[i + 1] = static_cast<std::uint32_t>(both);
  };
  split(key, 0);
  // From behind, so that nothing is overwritten that is still to be read.
  while (level-- > 0) {
    const std::size_t count = counts[level];
    for (std::size_t i = above(count); i-- > 0;) {
      const std::uint32_t number = numbers[i];
      if (2 * i + 1 < count) {
        split(pairs_[number], 2 * i);
      } else {
        numbers[2 * i] = number;
      }
    }
  }
}

}  // namespace xvm::sim::explore
