// What may come next on a command line, for the completion of shells (`xvm complete WORD...`). It
// goes by the subcommands' own descriptions, so that no script falls behind.
#pragma once

#include "model/text/command_line.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

// `words`: those before the cursor, without the program's name. Nothing: a file's name, or a value
// that nobody can guess.
std::vector<std::string> completions(const CLI::App& app, const std::vector<std::string>& words);

// With their aliases.
std::vector<std::string> command_names(const CLI::App& app);

}  // namespace xvm::agent
