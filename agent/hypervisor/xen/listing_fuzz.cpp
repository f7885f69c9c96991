// libFuzzer target: whatever a toolstack prints, reading it ends, errors stay on one bounded line,
// and a list with an error holds no domain.
#include <cstddef>
#include <cstdint>
#include <cstdlib>

#include "agent/hypervisor/xen/listed_domain.hpp"
#include "agent/hypervisor/xen/tool_output.hpp"
#include "agent/hypervisor/xen/toolstack_command.hpp"

namespace {

void check(const xvm::agent::Listing& all) {
  if (all.error.size() > 400 || all.error.find('\n') != std::string::npos) std::abort();
  if (!all.error.empty() && !all.domains.empty()) std::abort();
  for (const xvm::agent::ListedDomain& domain : all.domains) {
    if (!xvm::agent::is_uuid_text(domain.uuid) || domain.state.size() != 6) std::abort();
    (void)xvm::agent::observation_of(domain);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace xvm::agent;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  check(read_xl_list(text));
  check(read_xm_list(text));
  (void)off_reason_in(text);
  (void)read_info(text);
  CopyProgress progress;
  progress.feed(text);
  const AddressReading uri = read_toolstack_uri(text.substr(0, 300));
  if (uri && ssh_command_line(*uri).find_first_of("$`;|&*?'\"\\\n") != std::string::npos) {
    std::abort();
  }
  return 0;
}
