// `xvm template`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

inline std::vector<std::string> template_syntaxes() { return {"xml", "pcs", "crmsh"}; }

Subcommand add_template_command(CLI::App& app);

}  // namespace xvm::agent
