// A list that never allocates. Its capacity is the most that can happen, which tests show for each
// use; one more ends the program.
#pragma once

#include <array>
#include <cstddef>
#include <cstdlib>

namespace xvm {

template <class Item, std::size_t Capacity>
class FixedList {
 public:
  static constexpr std::size_t capacity = Capacity;

  void push(const Item& item) {
    if (size_ == capacity) std::abort();
    items_[size_++] = item;
  }
  void clear() { size_ = 0; }
  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  const Item& operator[](std::size_t i) const { return items_[i]; }
  const Item* begin() const { return items_.data(); }
  const Item* end() const { return items_.data() + size_; }

 private:
  std::array<Item, Capacity> items_{};
  std::size_t size_ = 0;
};

}  // namespace xvm
