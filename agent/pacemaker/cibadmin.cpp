#include "agent/pacemaker/cibadmin.hpp"

#include "agent/pacemaker/live_cib.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <utility>

namespace xvm::agent {
namespace {

// From the live copy, or else by cibadmin with these words, in the time that is left.
CommandRun read_cib(Cibadmin cibadmin, std::vector<std::string> words,
                    const std::function<std::string(const CibCopy&)>& select) {
  using std::chrono::milliseconds;
  if (!cibadmin.live) return cibadmin.run(std::move(words));
  const auto deadline = std::chrono::steady_clock::now() + milliseconds(cibadmin.bound_ms);
  const CibReading reading = cibadmin.live->read(deadline);
  CommandRun run;
  if (reading.has_timed_out) {
    run.end = CommandEnd::timed_out;
    run.note = fmt::format("reading the CIB timed out after {} ms", cibadmin.bound_ms);
  } else if (reading.copy) {
    constexpr int no_such_object = 105;
    run.end = CommandEnd::exited;
    run.output = select(*reading.copy);
    if (!run.output.empty()) return run;
    run.number = no_such_object;
    run.note = "the CIB has no " + words.back();
  } else {
    const auto left = std::chrono::ceil<milliseconds>(deadline - std::chrono::steady_clock::now());
    cibadmin.bound_ms = static_cast<std::uint32_t>(std::max(left, milliseconds(1)).count());
    run = cibadmin.run(std::move(words));
  }
  return run;
}

}  // namespace

CommandRun Cibadmin::run(std::vector<std::string> words, int input) const {
  return run_command({.program = program,
                      .words = std::move(words),
                      .timeout_ms = bound_ms,
                      .environment = own_environment(),
                      .kept_bytes = std::size_t{64} * 1024 * 1024,
                      .input = input});
}

CommandRun Cibadmin::query(const std::string& scope) const {
  if (scope.empty()) return read_cib(*this, {"--query"}, &CibCopy::text);
  return read_cib(*this, {"--query", "--scope", scope}, [&](const CibCopy& copy) {
    const std::string path = fmt::format("/cib/{0} | /cib/configuration/{0}", scope);
    std::ostringstream text;
    copy.document.select_node(path.c_str()).node().print(text, "  ");
    return text.str();
  });
}

bool Cibadmin::has(const std::string& xpath) const {
  const auto find = [&](const CibCopy& copy) -> std::string {
    return copy.document.select_node(xpath.c_str()).node().name();
  };
  return read_cib(*this, {"--query", "--no-children", "--xpath", xpath}, find).succeeded();
}

}  // namespace xvm::agent
