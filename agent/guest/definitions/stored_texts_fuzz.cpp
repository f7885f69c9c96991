// libFuzzer target: whatever stands in an image's header or in a store is read to an end, and a
// version with any content is read back the same.
#include "agent/guest/definitions/plain_export.hpp"
#include "agent/guest/definitions/qcow2_header.hpp"
#include "agent/guest/definitions/stored_version.hpp"

#include <cstdint>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace xvm::agent;
  const std::string text(reinterpret_cast<const char*>(data), size);
  const VersionOwner owner{"11111111-2222-4333-8444-555555555555",
                           *xvm::records::NodeNames::of({"n1"})};
  if (backing_file_in("QFI\xfb" + text).name.size() > size + 4) std::abort();
  (void)parse_version(text, owner);
  (void)with_plain_export({}, unpack_plain_export(text), owner);
  const StoredVersion stored{{.number = {size + 1}, .mark = mark_of_definition(text)},
                             {.definition = text, .snapshots = {{false, text, text, true}}}};
  const VersionText written = text_of_version(stored, owner);
  if (parse_version(written.head + written.body, owner).value_or({}) != stored) std::abort();
  return 0;
}
