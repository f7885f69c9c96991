// `xvm status` again and again: on a terminal one picture that renews itself and fits its size, who
// needs somebody first; elsewhere a line for each change, with its time. Each look is a process of
// its own, so that what hangs on a dead node does not pile up here. The first three are pure;
// watch_status() returns when nobody reads any more, and ends the process when a signal asks for
// it.
//
//   for (const std::string& line : picture(blocks_of(text), rows, "12:00:01")) show(line);
#pragma once

#include "model/machine/runner.hpp"

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// What status prints of one resource: its headline, and the indented lines below it.
using Block = std::vector<std::string>;
std::vector<Block> blocks_of(std::string_view status_text);

// At most `rows` lines. Where not all fit: the headlines, first of those with remarks.
std::vector<std::string> picture(std::vector<Block> blocks, std::size_t rows,
                                 std::string_view time);

// A line for each headline or remark that is new, or is gone.
std::vector<std::string> changes(const std::vector<Block>& before, const std::vector<Block>& now,
                                 std::string_view time);

// `look` returns what status prints; its thread is the caller's.
void watch_status(const std::function<std::string()>& look, double interval_s);

}  // namespace xvm::agent
