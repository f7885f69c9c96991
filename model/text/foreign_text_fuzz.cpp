// libFuzzer target: whatever the bytes are, they come back from JSON's letters, are shown as one
// line of letters, and are shortened to what was asked for. As an amount, they are one or refused.
#include "model/text/foreign_text.hpp"
#include "model/text/testing/utf8.hpp"
#include "model/text/typed_values.hpp"

#include <algorithm>
#include <cstdint>
#include <cstdlib>

namespace {

void require(bool holds) {
  if (!holds) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace xvm::text;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const std::string letters = utf8_of_bytes(bytes);
  require(is_utf8(letters) && bytes_of_utf8(letters) == bytes);
  const std::string line = one_line(bytes);
  const auto is_control = [](char c) { return (c >= 0 && c < ' ') || c == 0x7f; };
  require(is_utf8(line) && std::none_of(line.begin(), line.end(), is_control));
  const std::size_t most = size == 0 ? 0 : data[0];
  const std::string cut = shortened(bytes, most);
  require(cut.size() <= most && (!is_utf8(bytes) || is_utf8(cut)));
  require(!shell_word(bytes).empty());
  for (const Amount& amount : {parse_duration_ms(bytes), parse_size_mib(bytes)})
    require(amount ? *amount <= 1'000'000'000'000'000 : is_utf8(amount.error()));
  return 0;
}
