#include "agent/guest/definitions/tpm_format.hpp"

#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace xvm::agent {
namespace {

// Of the profiles in that JSON.
std::uint32_t highest_format_in(std::string_view text) {
  constexpr std::string_view key = "\"StateFormatLevel\":";
  std::uint32_t highest = 1;
  for (std::size_t at = text.find(key); at != std::string_view::npos; at = text.find(key)) {
    text.remove_prefix(at + key.size());
    std::uint32_t level = 0;
    std::from_chars(text.data(), text.data() + text.size(), level);
    highest = std::max(highest, level);
  }
  return highest;
}

}  // namespace

// After swtpm's headers, libtpms writes its magic number and then the profile, if there is one.
std::uint32_t tpm_format_of(std::string_view state) {
  constexpr std::size_t longest_headers = 1'024;
  constexpr std::size_t profile_start = 256;
  const std::size_t at = state.substr(0, longest_headers).find("\xab\x36\x47\x23");
  return at == std::string_view::npos ? 0 : highest_format_in(state.substr(at, profile_start));
}

std::uint32_t readable_tpm_format() {
  for (const char* program : {"/usr/bin/swtpm", "/usr/local/bin/swtpm"}) {
    const CommandRun run = run_command({.program = program,
                                        .words = {"socket", "--tpm2", "--print-profiles"},
                                        .timeout_ms = 5'000});
    // Before 0.10 it rejects the option.
    if (run.end == CommandEnd::exited) return highest_format_in(run.output);
  }
  return 0;
}

std::string describe_unreadable_tpm(std::uint32_t format, std::uint32_t readable) {
  return fmt::format(
      "swtpm there cannot read the profile of its TPM (state format {}, and it reads up to {}): "
      "upgrade swtpm and libtpms on that node",
      format, readable);
}

}  // namespace xvm::agent
