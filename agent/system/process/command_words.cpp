#include "agent/system/process/command_words.hpp"

#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

namespace xvm::agent {

// These commands are registered with the cluster, too, whose shell may be an old one: it does not
// know the form $'...' in which shell_word shows what a terminal cannot.
std::string shell_quoted(std::string_view word) {
  if (text::shell_word(word) == word) return std::string(word);
  std::string quoted = "'";
  for (const char c : word) quoted += c == '\'' ? "'\\''" : std::string(1, c);
  return quoted + "'";
}

std::string shell_text(const CommandWords& words) {
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : " ") + shell_quoted(word);
  return text;
}

namespace {

constexpr std::string_view separators = " \t\r\n";
constexpr std::string_view operators = "|&;<>()";
constexpr std::string_view kept_by_backslash_in_quotes = "\"\\$`\n";

bool is_in(char c, std::string_view set) { return set.find(c) != std::string_view::npos; }

class Splitter {
 public:
  explicit Splitter(std::string_view text) : text_(text) {}

  SplitWords run() {
    while (error_.empty() && at_ < text_.size()) take(text_[at_]);
    finish_word();
    if (error_.empty() && words_.empty()) error_ = "the command is empty";
    if (!error_.empty()) return {{}, std::move(error_)};
    return {std::move(words_), {}};
  }

 private:
  void take(char c) {
    if (c == '\0') {
      error_ = fmt::format("NUL byte at byte {}", at_);
    } else if (is_in(c, separators)) {
      finish_word();
      ++at_;
    } else if (c == '\\') {
      take_backslash();
    } else if (c == '\'') {
      take_single_quotes();
    } else if (c == '"') {
      take_double_quotes();
    } else if (is_in(c, operators)) {
      error_ = fmt::format(
          "unquoted '{}' at byte {}: the command is not run by a shell; quote it, or use a script",
          c, at_);
    } else {
      put(c);
      ++at_;
    }
  }

  void take_backslash() {
    if (at_ + 1 == text_.size()) {
      error_ = "trailing backslash in the command";
      return;
    }
    const char kept = text_[at_ + 1];
    if (kept == '\0') {
      error_ = fmt::format("NUL byte at byte {}", at_ + 1);
    } else if (kept != '\n') {
      put(kept);
    }
    at_ += 2;
  }

  void take_single_quotes() {
    const std::size_t end = text_.find('\'', at_ + 1);
    if (end == std::string_view::npos) return unterminated();
    for (std::size_t i = at_ + 1; i < end; ++i) put(text_[i]);
    close_quotes(end);
  }

  void take_double_quotes() {
    std::size_t i = at_ + 1;
    for (; i < text_.size() && text_[i] != '"'; ++i) {
      const bool escapes = text_[i] == '\\' && i + 1 < text_.size() &&
                           is_in(text_[i + 1], kept_by_backslash_in_quotes);
      if (escapes) ++i;
      if (!escapes || text_[i] != '\n') put(text_[i]);
    }
    if (i >= text_.size()) return unterminated();
    close_quotes(i);
  }

  void put(char c) {
    if (c == '\0') error_ = "NUL byte in quotes";
    word_ += c;
    in_word_ = true;
  }
  // Quotes make a word even when nothing is between them.
  void close_quotes(std::size_t end) {
    in_word_ = true;
    at_ = end + 1;
  }
  void unterminated() { error_ = fmt::format("unterminated {} at byte {}", text_[at_], at_); }
  void finish_word() {
    if (in_word_) words_.push_back(std::move(word_));
    word_.clear();
    in_word_ = false;
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::string word_;
  bool in_word_ = false;
  std::vector<std::string> words_;
  std::string error_;
};

}  // namespace

SplitWords split_words(std::string_view command_line) { return Splitter(command_line).run(); }

}  // namespace xvm::agent
