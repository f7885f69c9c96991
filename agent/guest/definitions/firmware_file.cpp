#include "agent/guest/definitions/firmware_file.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <gnutls/crypto.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>
#include <pugixml.hpp>

#include <array>
#include <cerrno>
#include <filesystem>
#include <stdexcept>

namespace xvm::agent {
namespace {

std::filesystem::path without_links(const std::string& path) {
  std::error_code error;
  const std::filesystem::path real = std::filesystem::weakly_canonical(path, error);
  return error ? std::filesystem::path(path) : real;
}

// Local file systems of two nodes may well use the same inode number.
std::uint64_t identity_of(const std::string& path) {
  struct statx found {};
  struct statfs system {};
  if (::statx(AT_FDCWD, path.c_str(), 0, STATX_INO | STATX_BTIME, &found) != 0) return 0;
  if (::statfs(path.c_str(), &system) == 0 && system.f_type == NFS_SUPER_MAGIC)
    return digest_of(std::to_string(found.stx_ino));
  if ((found.stx_mask & STATX_BTIME) == 0) return 0;
  return digest_of(
      fmt::format("{} {}.{}", found.stx_ino, found.stx_btime.tv_sec, found.stx_btime.tv_nsec));
}

// swtpm runs as another user, to whom libvirt gives only the innermost directory.
void make_searchable(const std::filesystem::path& directory) {
  if (::access(directory.c_str(), F_OK) == 0 || !directory.has_relative_path()) return;
  make_searchable(directory.parent_path());
  if (make_folder(directory)) (void)::chmod(directory.c_str(), 0711);
}

// libvirt may choose the firmware, and with it the name of the file, only at the start.
FirmwareFile variables_of(pugi::xml_node domain) {
  const char* const name = domain.child_value("name");
  if (const pugi::xml_node varstore = domain.child("os").child("varstore")) {
    const std::string usual = fmt::format("/var/lib/libvirt/qemu/varstore/{}.json", name);
    return {definitions::FirmwarePart::varstore,
            varstore.attribute("path").as_string(usual.c_str()),
            varstore.attribute("template").value()};
  }
  const pugi::xml_node nvram = domain.child("os").child("nvram");
  std::string path = nvram.child("source").attribute("file").as_string(nvram.child_value());
  if (path.empty() && !nvram.child("source") &&
      domain.select_node("os[@firmware='efi' or nvram or loader/@type='pflash']"
                         "[not(loader/@stateless='yes')]")) {
    path = fmt::format("/var/lib/libvirt/qemu/nvram/{}_VARS.fd", name);
  }
  return {definitions::FirmwarePart::nvram, std::move(path), nvram.attribute("template").value()};
}

}  // namespace

std::uint64_t digest_of(std::string_view bytes) {
  std::array<unsigned char, 32> hash{};
  if (gnutls_hash_fast(GNUTLS_DIG_SHA256, bytes.data(), bytes.size(), hash.data()) != 0)
    throw std::runtime_error("GnuTLS cannot compute SHA-256");
  std::uint64_t digest = 0;
  for (std::size_t i = 0; i < sizeof digest; ++i) digest = digest << 8U | hash.at(i);
  return digest | 1U;
}

std::vector<FirmwareFile> firmware_files(const std::string& definition) {
  pugi::xml_document document;
  (void)document.load_buffer(definition.data(), definition.size(),
                             pugi::parse_default | pugi::parse_trim_pcdata);
  const pugi::xml_node domain = document.child("domain");
  std::vector<FirmwareFile> files;
  if (const auto tpm = domain.select_node("devices/tpm/backend[@type='emulator']").node()) {
    const bool is_old = std::string_view(tpm.attribute("version").value()) == "1.2";
    const pugi::xml_node source = tpm.child("source");
    std::string path =
        source ? source.attribute("path").value()
               : tpm_directory_of(domain.child_value("uuid")) + (is_old ? "/tpm1.2" : "/tpm2");
    if (std::string_view(source.attribute("type").value()) != "file")
      path += is_old ? "/tpm-00.permall" : "/tpm2-00.permall";
    files.push_back({definitions::FirmwarePart::tpm, std::move(path)});
  }
  files.push_back(variables_of(domain));
  std::erase_if(files, [](const FirmwareFile& file) {
    return !file.path.starts_with('/') || file.path.starts_with("/dev/");
  });
  return files;
}

// QEMU writes the variables in place, so a reading counts when the next one agrees.
FirmwareContent read_firmware_file(const FirmwareFile& file) {
  constexpr int most_readings = 20;
  constexpr int backdated_s = 2;
  const std::filesystem::path path = without_links(file.path);
  const OpenedFolder opened = open_folder(path.parent_path());
  std::pair<std::string, std::uint64_t> before;
  for (int i = 0; i < most_readings; ++i) {
    FileContent now = opened.status ? opened.folder.read(path.filename(), largest_firmware_file)
                                    : FileContent{opened.status, {}};
    if (!now.status && now.status.fault != FileFault::missing) return {.error = now.status.text};
    struct stat found {};
    if (now.text.empty() || ::stat(path.c_str(), &found) != 0) return {};
    const std::uint64_t inode = identity_of(path);
    if (std::exchange(before, {now.text, inode}) != std::pair(now.text, inode)) continue;
    const auto changed_ms = found.st_ctim.tv_sec * 1'000 + found.st_ctim.tv_nsec / 1'000'000;
    const std::uint64_t content = digest_of(now.text);
    const std::uint64_t mark = digest_of(fmt::format(
        "{} {}.{} {}", found.st_ino, found.st_mtim.tv_sec, found.st_mtim.tv_nsec, content));
    // NFS tells no time of birth, and swtpm's files take turns with two inode numbers.
    const bool is_inode_telling = !file.is_replaced_by_guest() || !may_be_shared(file);
    return {{static_cast<std::uint64_t>(changed_ms), content,
             file.is_replaced_by_guest() ? identity_of(path.parent_path()) : inode},
            std::move(now.text),
            {},
            mark,
            {content, is_inode_telling ? inode : 0,
             found.st_mtim.tv_sec + backdated_s < found.st_ctim.tv_sec}};
  }
  return {.error = file.path + " keeps changing"};
}

// libvirt may choose among the templates of the distribution only at the start.
bool is_blank(const FirmwareFile& file, const std::string& bytes, const std::string& root) {
  const auto has_bytes = [&](const std::filesystem::path& path) {
    std::error_code missing;
    return std::filesystem::file_size(path, missing) == bytes.size() &&
           read_firmware_file({file.part, path}).bytes == bytes;
  };
  if (file.is_tpm()) return false;
  if (!file.blank.empty() && has_bytes(root + file.blank)) return true;
  for (const char* directory : {"OVMF", "AAVMF", "edk2", "qemu"}) {
    std::error_code missing;
    for (std::filesystem::recursive_directory_iterator
             at(fmt::format("{}/usr/share/{}", root, directory), missing),
         end;
         !missing && at != end; at.increment(missing)) {
      if (has_bytes(at->path())) return true;
    }
  }
  return false;
}

bool is_in_libvirts_place(const FirmwareFile& file, const std::string& uuid) {
  const std::filesystem::path directory =
      std::filesystem::path(file.path).lexically_normal().parent_path();
  if (file.is_tpm()) return directory.parent_path() == tpm_directory_of(uuid);
  return directory == fmt::format("/var/lib/libvirt/qemu/{}", to_text(file.part));
}

bool may_be_shared(const FirmwareFile& file) {
  const std::size_t at = file.path.find("/var/lib/libvirt/");
  if (at == std::string::npos) return true;
  const std::string directory = std::filesystem::path(file.path).parent_path();
  struct stat own {};
  struct stat found {};
  return ::stat((file.path.substr(0, at) + "/var/lib/libvirt").c_str(), &own) == 0 &&
         ::stat(directory.c_str(), &found) == 0 && own.st_dev != found.st_dev;
}

FileStatus write_firmware_file(const FirmwareFile& file, std::string_view bytes) {
  const std::filesystem::path path = without_links(file.path);
  // Any other directory may be storage that is not mounted yet.
  if (file.path.find("/var/lib/libvirt/") != std::string::npos || file.is_replaced_by_guest())
    make_searchable(path.parent_path());
  const OpenedFolder opened = open_folder(path.parent_path());
  if (!opened.status) return opened.status;
  struct stat owner {};
  if (::stat(path.c_str(), &owner) != 0) (void)::stat(path.parent_path().c_str(), &owner);
  // These belong to the state that is replaced.
  for (const char* other : {".volatilestate", ".savestate"}) {
    if (file.is_tpm()) (void)opened.folder.remove(path.stem().string() + other);
  }
  FileStatus status = opened.folder.replace(path.filename(), bytes);
  // With dynamic_ownership=0, libvirt does not do this.
  if (status && ::lchown(path.c_str(), owner.st_uid, owner.st_gid) != 0 && errno != EPERM)
    status = failed_status("set the owner of", path.string(), errno);
  return status;
}

}  // namespace xvm::agent
