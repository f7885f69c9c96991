// libFuzzer target: reading any xl configuration ends, an error is one line, a disk's path is
// absolute, and appending a disk loses none of the others.
#include "agent/hypervisor/xl_config.hpp"

#include <cstddef>
#include <cstdint>
#include <cstdlib>

namespace {

using namespace xvm::agent;

void require(bool holds) {
  if (!holds) std::abort();
}

void check(const std::string& text) {
  const auto config = parse_xl_config(text);
  if (!config) {
    require(config.error().starts_with("line ") && config.error().find('\n') == std::string::npos);
    return;
  }
  std::vector<XlDisk> disks = writable_disks(*config);
  for (const XlDisk& disk : disks) require(disk.path.starts_with('/') && !disk.format.empty());
  const auto longer = parse_xl_config(text + "\ndisk += ['/last,qcow2,xvdz']");
  const bool is_string = config->values.contains("disk") && !config->values.at("disk").is_list;
  disks.push_back({"/last", "qcow2"});
  require(is_string ? !longer : longer && writable_disks(*longer) == disks);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  check(text);
  check("disk = ['" + text + "']");
  return 0;
}
