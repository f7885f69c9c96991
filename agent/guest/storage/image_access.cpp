#include "agent/guest/storage/image_access.hpp"

#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/rbd_image.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/process/command_run.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <array>
#include <system_error>

namespace xvm::agent {
namespace {

bool is_of_storage(int error) {
  return error == EIO || error == ESTALE || error == ETIMEDOUT || error == ENOTCONN ||
         error == ENXIO || error == EREMOTEIO || error == ENOLINK || error == EHOSTDOWN;
}

std::string storage_error(int error) {
  return is_of_storage(error) ? std::generic_category().message(error) : "";
}

bool meets_lock(int file, short kind, off_t byte) {
  struct flock lock {};
  lock.l_type = kind;
  lock.l_whence = SEEK_SET;
  lock.l_start = byte;
  lock.l_len = 1;
  return ::fcntl(file, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

// A slow read must get its answer, which ends the outage. A stuck one must give way to a new login
// before the outage counts as local (model/storage/outage.hpp).
constexpr std::int64_t ceph_timeout_ms = 30'000;

DirectRead ask_ceph_by_libvirt(const std::string& address) {
  const auto is_reached = answer_within(std::chrono::milliseconds(ceph_timeout_ms), [address] {
    const LibvirtConnection::Opened own = LibvirtConnection({default_uri()}).open();
    return own.lease && reaches_ceph(own.lease.get(), address);
  });
  return is_reached ? DirectRead{*is_reached} : DirectRead{true, no_answer};
}

// Ceph's client never gives up on a cluster that is silent. Any error is about the image or the
// key.
DirectRead read_from_ceph(const std::string& address) {
  const LibvirtConnection::Opened own = LibvirtConnection({default_uri()}).open();
  const auto [key, format] = own.lease ? ceph_key_for(own.lease.get(), address) : CephKey{};
  // Only libvirt can use a key that is both private and encrypted.
  if (own.lease && key.empty() && needs_ceph_key(address)) return ask_ceph_by_libvirt(address);
  const Descriptor input = text_as_input(key);
  CommandWords words{"--read-only", "--cmd=read 0 512", "--image-opts", qemu_options_for(address)};
  if (!key.empty()) words.push_back("--object=secret,id=key,file=/dev/stdin,format=" + format);
  const CommandRun run = run_command({.program = "/usr/bin/qemu-io",
                                      .words = words,
                                      .timeout_ms = ceph_timeout_ms,
                                      .input = input.get()});
  if (run.end == CommandEnd::timed_out) return {true, no_answer};
  return {run.succeeded()};
}

}  // namespace

ImageLook look_at_image(const std::string& path) {
  // QEMU's block/file-posix.c: RAW_LOCK_SHARED_BASE and the bit of BLK_PERM_WRITE.
  constexpr off_t forbids_writers = 201;
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (!file.valid()) {
    const int error = errno;
    if (error == ENOENT || error == ENOTDIR) return {ImageState::missing};
    return {is_of_storage(error) ? ImageState::failing : ImageState::free, storage_error(error)};
  }
  if (meets_lock(file.get(), F_WRLCK, forbids_writers)) return {ImageState::locked};
  return {meets_lock(file.get(), F_RDLCK, 0) ? ImageState::leased : ImageState::free};
}

DirectRead read_directly(const std::string& path) {
  if (is_rbd_address(path)) return read_from_ceph(path);
  constexpr std::size_t block = 4096;
  alignas(block) std::array<char, block> bytes{};
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_DIRECT));
  int error = file.valid() && ::pread(file.get(), bytes.data(), block, 0) >= 0 ? 0 : errno;
  const bool is_device = path.starts_with("/dev/");
  // Root is squashed, or the file system has no direct reads. NFS asks its server for this.
  if (!is_device && (error == EACCES || error == EINVAL)) {
    struct statfs space {};
    error = ::statfs(path.c_str(), &space) == 0 ? 0 : errno;
  }
  DirectRead read{error == 0 || is_of_storage(error)};
  if (is_of_storage(error)) read.error = "cannot be read: " + storage_error(error);
  struct stat found {};
  if (error == 0 && ::stat(path.c_str(), &found) == 0 && S_ISREG(found.st_mode)) {
    read.file_system = found.st_dev;
  }
  return read;
}

}  // namespace xvm::agent
