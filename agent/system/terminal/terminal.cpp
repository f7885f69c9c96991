#include "agent/system/terminal/terminal.hpp"

#include <cstdio>

namespace xvm::agent {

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
