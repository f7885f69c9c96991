#include "agent/system/terminal/terminal.hpp"

#include <atomic>
#include <cstdio>

namespace xvm::agent {

namespace {
std::atomic<bool> has_changed_anything = false;
}  // namespace

void note_change() { has_changed_anything = true; }
bool has_noted_change() { return has_changed_anything; }

void print(const std::string& text) { std::fputs(xvm::text::many_lines(text).c_str(), stdout); }

void print_exactly(const std::string& text) { std::fwrite(text.data(), 1, text.size(), stdout); }

void tell_journal(const std::string& line) {
  std::printf("%s\n", text::one_line(line).c_str());
  std::fflush(stdout);
}

int complain(const std::string& line) {
  std::fprintf(stderr, "xvm: %s\n", xvm::text::many_lines(line).c_str());
  return refused_or_failed;
}

int misused(const std::string& line) {
  complain(line);
  return wrong_usage;
}

}  // namespace xvm::agent
