// The format of an emulated TPM's state, as libtpms numbers it (StateFormatLevel). Version 0.9
// reads only level 1. From 0.10 on, swtpm creates TPMs with a profile of a higher level, and a TPM
// keeps its profile for life.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace xvm::agent {

// Of the content of a state file. 0: it is encrypted, or of no TPM 2. Pure.
std::uint32_t tpm_format_of(std::string_view state);

// The highest that this node's swtpm reads. 0: not known.
std::uint32_t readable_tpm_format();

std::string describe_unreadable_tpm(std::uint32_t format, std::uint32_t readable);

}  // namespace xvm::agent
