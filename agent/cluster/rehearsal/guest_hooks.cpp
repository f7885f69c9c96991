#include "agent/cluster/rehearsal/guest_hooks.hpp"

#include <sstream>
#include "agent/guest/store/definition_files.hpp"
#include "agent/system/config/text_file.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cctype>
#include <filesystem>

namespace xvm::agent {
namespace {

bool has_word(const std::string& text, const std::string& word) {
  const auto goes_on = [&text](std::size_t at) {
    return at < text.size() &&
           (std::isalnum(static_cast<unsigned char>(text[at])) != 0 || text[at] == '_');
  };
  for (std::size_t at = text.find(word); at != std::string::npos; at = text.find(word, at + 1)) {
    if (!goes_on(at - 1) && !goes_on(at + word.size())) return true;
  }
  return false;
}

std::string without_comments(const std::string& script) {
  std::string code;
  std::istringstream lines(script);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t mark = line.find_first_of("#'\"");
    const bool is_comment = mark != std::string::npos && line[mark] == '#' &&
                            (mark == 0 || line[mark - 1] == ' ' || line[mark - 1] == '\t');
    code += (is_comment ? line.substr(0, mark) : line) + "\n";
  }
  return code;
}

}  // namespace

std::uint64_t modified_ms(const std::string& path) {
  struct stat found {};
  if (::stat(path.c_str(), &found) != 0) return 0;
  return static_cast<std::uint64_t>(found.st_mtim.tv_sec * 1'000 +
                                    found.st_mtim.tv_nsec / 1'000'000);
}

HookFiles::HookFiles(const std::string& directory) {
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator at(directory, error), end; !error && at != end;
       at.increment(error)) {
    const std::string name = at->path().string().substr(directory.size());
    std::error_code dangles;
    if (at->is_regular_file(dangles))
      files_[name] = {name + "\n" + read_text_file(at->path()).text, modified_ms(at->path())};
  }
}

MatchingHooks HookFiles::with(const std::vector<std::string>& words) const {
  MatchingHooks found;
  for (const auto& [name, file] : files_) {
    const auto is_in_it = [text = without_comments(file.first)](const std::string& word) {
      return !word.empty() && has_word(text, word);
    };
    if (std::ranges::any_of(words, is_in_it))
      found = {content_hash(found.hash + file.first), std::max(found.changed_ms, file.second)};
  }
  return found;
}

std::uint64_t last_arrival_ms(const std::vector<HistoryRecord>& history, const std::string& node,
                              const std::string& resource) {
  const auto last = std::find_if(history.rbegin(), history.rend(), [&](const HistoryRecord& r) {
    return (resource.empty() || r.resource == resource) &&
           ((r.type == EventType::started && r.node == node) ||
            (r.type == EventType::migrated && r.subject == node));
  });
  return last == history.rend() ? 0 : last->at_ms;
}

}  // namespace xvm::agent
