#include "agent/guest/definitions/backing_chain.hpp"

#include "agent/guest/definitions/qcow2_header.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

namespace xvm::agent {
namespace {

std::string header_of(const std::string& path) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  std::string header(qcow2_header_bytes, '\0');
  const ssize_t size = file.valid() ? ::pread(file.get(), header.data(), header.size(), 0) : 0;
  header.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  return header;
}

// As QEMU's path_has_protocol(): "nbd:host:10809", "json:{...}".
bool has_protocol(const std::string& name) {
  const std::size_t mark = name.find_first_of(":/");
  return mark != std::string::npos && name[mark] == ':';
}

}  // namespace

bool is_mislabelled(const DiskImage& image) {
  return image.format == "qcow2" && ::access(image.path.c_str(), R_OK) == 0 &&
         !is_qcow2(header_of(image.path));
}

std::vector<DiskImage> backing_chain_of(DiskImage image) {
  constexpr std::size_t deepest = 200;  // libvirt's limit
  std::vector<DiskImage> chain;
  while (image.format == "qcow2" && chain.size() < deepest) {
    const BackingFile backing = backing_file_in(header_of(image.path));
    if (backing.name.empty() || has_protocol(backing.name)) break;
    image.path = std::filesystem::path(image.path).parent_path() / backing.name;
    image.format = backing.format;
    // Older versions of qemu-img did not record it, and QEMU then goes by the file's content.
    if (image.format.empty()) image.format = is_qcow2(header_of(image.path)) ? "qcow2" : "raw";
    chain.push_back(image);
  }
  return chain;
}

}  // namespace xvm::agent
