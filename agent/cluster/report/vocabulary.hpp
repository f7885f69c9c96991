// The words that programs can print by themselves. They stand in the programs' files, which are
// public, so none of them tells anything about this site. That spares a dictionary, which would lag
// behind each version of each program.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

using Words = std::set<std::string, std::less<>>;

// Runs of letters and digits, in lower case.
std::vector<std::string> words_of_text(std::string_view text);

// Those of `candidates` that a file has in one of its strings. `patterns` are those of a shell.
Words words_in_files(const Words& candidates, const std::vector<std::string>& patterns);

// The same for ha-xvm, Pacemaker, Corosync, libvirt, QEMU and systemd as they are installed here.
Words words_of_programs(const Words& candidates);

}  // namespace xvm::agent
