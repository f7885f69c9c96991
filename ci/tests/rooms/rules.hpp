// The rules of the house that a compiler cannot check, one small function each: from a file to the
// complaints about it, each with path, line and what to do.
//
//   for (const std::string& complaint : check_includes(file)) std::cout << complaint << '\n';
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::rooms {

// The files of the source tree as (path, text), and the few questions that every rule asks of a
// path or a text.
//
//   for (const SourceFile& f : read_tree(root)) check(f);
struct SourceFile {
  std::string path;  // from the root of the checkout, with '/'
  std::string text;
};

// Every text file below root but .git, build and ci/cache, sorted by path.
std::vector<SourceFile> read_tree(const std::filesystem::path& root);

std::vector<std::string> lines_of(const std::string& text);
std::vector<std::string> parts_of(std::string_view path, char between);

// The text with comments and the insides of strings blanked; lines keep their numbers.
std::string code_of(const std::string& text);

bool ends_with(std::string_view text, std::string_view end);
std::string room_of(const SourceFile& file);  // "model"; "" for a file at the root
bool is_cpp(const SourceFile& file);          // .cpp .hpp .c
bool is_source(const SourceFile& file);       // C++, shell, Python, CMake
bool is_test(const SourceFile& file);         // x_test.cpp, testing/x.hpp, x_fuzz, x_bench
bool is_contract(const SourceFile& file);     // contract suites run one test on two things

using Complaints = std::vector<std::string>;
using Rule = Complaints (*)(const SourceFile&);

// "path:line: what"
std::string complaint(const SourceFile& file, std::size_t line, const std::string& what);

// Which room may include which (docs/architecture.md). Tests and contract suites of agent/ may
// also include fakes/. Every quoted include is written from the root of the checkout.
// agent/guest/control includes neither agent/cluster/gds nor agent/cluster/ocf, nor do these
// include each other.
Complaints check_includes(const SourceFile& file);

// model/, but for its tests, touches no clock, file, environment, thread or random number.
Complaints check_purity(const SourceFile& file);

// In agent/, only agent/pacemaker names a tool of Pacemaker as a program to run.
Complaints check_pacemaker_tools(const SourceFile& file);

// In agent/, only agent/pacemaker reads the CIB's status, and only change_cib() commits a
// configuration.
Complaints check_cib_access(const SourceFile& file);

// A directory of agent/ includes only those below it, so there is no cycle. No program includes
// another, and agent/pacemaker and agent/hypervisor know nothing of each other.
Complaints check_layers(const SourceFile& file);

// In agent/, only the executors of the model's actions start, stop, migrate, resume or hold a
// guest.
Complaints check_executors(const SourceFile& file);

// agent/command/cli handles no XML, calls no libvirt and waits for nothing.
Complaints check_command_line(const SourceFile& file);

// No source file passes 800 lines.
Complaints check_length(const SourceFile& file);

// No line of a source file passes 100 columns; 200 in a table, that is between "clang-format off"
// and "on", inside a raw string or in a shell's here-document.
Complaints check_width(const SourceFile& file);

// No file or folder has a name that says nothing.
Complaints check_names(const SourceFile& file);

// In *_table.hpp of model/ a group of rows ends at an empty line. Every row has a comment above
// it in its own group that names a "Section N" or a rule or invariant (R3, S1b, L1).
Complaints check_rows(const SourceFile& file);

// Nothing is left to be done later, and no test is skipped without a reason.
Complaints check_leftovers(const SourceFile& file);

}  // namespace xvm::rooms
