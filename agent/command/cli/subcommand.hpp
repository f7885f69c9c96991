// One subcommand of xvm: its options, and what runs once they are parsed.
//
//   Subcommand add_check(CLI::App& app) {
//     auto order = std::make_shared<CheckOrder>();
//     CLI::App* words = app.add_subcommand("check", "Predict whether guests survive a failure");
//     words->add_flag("--json", order->as_json, "print JSON");
//     return {words, [order] { return check(*order); }};
//   }
#pragma once

#include "model/text/command_line.hpp"

#include <functional>

namespace xvm::agent {

struct Subcommand {
  CLI::App* words;
  std::function<int()> run;  // returns the exit code
};

}  // namespace xvm::agent
