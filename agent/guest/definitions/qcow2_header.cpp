#include "agent/guest/definitions/qcow2_header.hpp"

#include <cstdint>

namespace xvm::agent {
namespace {

// 0 beyond the end.
std::uint64_t big_endian(std::string_view bytes, std::uint64_t at, std::size_t size) {
  std::uint64_t number = 0;
  if (at > bytes.size() || bytes.size() - at < size) return 0;
  for (const char byte : bytes.substr(at, size)) {
    number = number << 8U | static_cast<unsigned char>(byte);
  }
  return number;
}

std::string text_at(std::string_view bytes, std::uint64_t at, std::uint64_t size) {
  if (at > bytes.size() || bytes.size() - at < size) return {};
  const std::string_view text = bytes.substr(at, size);
  return std::string(text.substr(0, text.find('\0')));
}

// libvirt describes a backing file with options, as an encrypted one, in QEMU's JSON syntax.
std::string plain_name(const std::string& name) {
  constexpr std::string_view key = "\"filename\"";
  if (!name.starts_with("json:")) return name;
  const std::size_t at = name.find(key);
  const std::size_t quote = at == std::string::npos ? at : name.find('"', at + key.size());
  if (quote == std::string::npos) return {};
  std::string path;
  for (std::size_t i = quote + 1; i < name.size() && name[i] != '"'; ++i) {
    if (name[i] == '\\' && ++i == name.size()) break;
    path += name[i];
  }
  return path;
}

}  // namespace

bool is_qcow2(std::string_view header) { return header.starts_with("QFI\xfb"); }

BackingFile backing_file_in(std::string_view header) {
  constexpr std::uint64_t backing_format = 0xe2792aca;
  const std::uint64_t name_at = big_endian(header, 8, 8);
  if (!is_qcow2(header) || name_at == 0) return {};
  BackingFile backing{plain_name(text_at(header, name_at, big_endian(header, 16, 4)))};
  std::uint64_t at = big_endian(header, 4, 4) >= 3 ? big_endian(header, 100, 4) : 72;
  while (at < name_at && big_endian(header, at, 4) != 0) {
    const std::uint64_t size = big_endian(header, at + 4, 4);
    if (big_endian(header, at, 4) == backing_format) backing.format = text_at(header, at + 8, size);
    at += 8 + (size + 7) / 8 * 8;
  }
  return backing;
}

}  // namespace xvm::agent
