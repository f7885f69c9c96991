#include "agent/cluster/report/vocabulary.hpp"

#include "agent/cluster/ocf/meta_data.hpp"

#include <glob.h>
#include <sys/utsname.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <span>

namespace xvm::agent {
namespace {

// Bytes beyond ASCII are letters of some language.
bool is_in_word(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte >= 0x80 || std::isalnum(byte) != 0;
}

std::set<std::filesystem::path> files_matching(const std::vector<std::string>& patterns) {
  std::set<std::filesystem::path> files;
  for (const std::string& pattern : patterns) {
    glob_t found{};
    if (::glob(pattern.c_str(), GLOB_BRACE, nullptr, &found) == 0) {
      for (const char* path : std::span(found.gl_pathv, found.gl_pathc)) {
        std::error_code gone;
        // After an upgrade, /proc/self/exe can still be read, but leads nowhere.
        const std::filesystem::path real = std::filesystem::canonical(path, gone);
        files.insert(gone ? path : real);
      }
    }
    ::globfree(&found);
  }
  return files;
}

// Machine code has zero bytes too. What comes before one is a string as far as it is printable.
std::string_view string_before_zero(std::string_view bytes) {
  const auto is_code = [](char c) { return (c < ' ' || c > '~') && c != '\n' && c != '\t'; };
  return {std::find_if(bytes.rbegin(), bytes.rend(), is_code).base(), bytes.end()};
}

}  // namespace

std::vector<std::string> words_of_text(std::string_view text) {
  std::vector<std::string> words;
  bool continues = false;
  for (const char c : text) {
    if (is_in_word(c) && !continues) words.emplace_back();
    continues = is_in_word(c);
    if (continues) words.back() += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  return words;
}

Words words_in_files(const Words& candidates, const std::vector<std::string>& patterns) {
  Words found;
  for (const std::filesystem::path& path : files_matching(patterns)) {
    if (found.size() == candidates.size()) break;
    std::ifstream file(path, std::ios::binary);
    for (std::string bytes; std::getline(file, bytes, '\0');) {
      const std::string_view text = string_before_zero(bytes);
      if (text.size() < 2) continue;
      for (std::string& word : words_of_text(text)) {
        if (candidates.contains(word)) found.insert(std::move(word));
      }
    }
  }
  return found;
}

Words words_of_programs(const Words& candidates) {
  utsname host{};
  (void)::uname(&host);
  const std::string libraries = "/usr/lib{,64,/*-linux-gnu}/";
  return words_in_files(
      candidates,
      {"/proc/self/exe", pacemaker::installed_agent, "/usr/lib{,exec}/pacemaker/pacemaker-*",
       "/usr/sbin/{pacemakerd,corosync,sbd,libvirtd,virtqemud}",
       libraries + "lib{c,cib,crm*,gnutls,knet,lrmd,pacemaker,pe_*,qb,stonithd,virt}.so.*",
       libraries + "libvirt/connection-driver/libvirt_driver_{qemu,libxl}.so",
       libraries + "systemd/libsystemd-core-*.so", "/usr/libexec/qemu-kvm",
       std::string("/usr/bin/qemu-system-") + host.machine});
}

}  // namespace xvm::agent
