#include "agent/rehearsal/guest_hooks.hpp"

#include "agent/config/text_file.hpp"
#include "agent/store/definition_files.hpp"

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

// Each with its path, in the order of those.
std::map<std::string, std::string> hook_files(const std::string& directory) {
  std::map<std::string, std::string> files;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator at(directory, error), end; !error && at != end;
       at.increment(error)) {
    const std::string name = at->path().string().substr(directory.size());
    std::error_code dangles;
    if (at->is_regular_file(dangles)) files[name] = name + "\n" + read_text_file(at->path()).text;
  }
  return files;
}

}  // namespace

std::map<std::string, std::string> hooks_of(const std::vector<std::string>& guests,
                                            const std::string& directory) {
  std::map<std::string, std::string> hashes;
  for (const auto& [name, text] : hook_files(directory)) {
    for (const std::string& guest : guests) {
      if (!guest.empty() && has_word(text, guest))
        hashes[guest] = content_hash(hashes[guest] + text);
    }
  }
  return hashes;
}

}  // namespace xvm::agent
