// What attrd_updater prints, and what a node's disk holds.
#include "agent/guest/store/node_record.hpp"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace xvm::agent;
  const std::string text(data, data + size);
  for (const NodeValue& one : read_node_values(text)) (void)parse_copy(one.value);
  const auto copy = parse_copy(text);
  if (copy && (print_copy(*copy).size() != text.size() || !text.ends_with(copy->text)))
    std::abort();
  const auto back = parse_copy(print_copy({1, text}));
  if (!back || back->text != text) std::abort();
  return 0;
}
