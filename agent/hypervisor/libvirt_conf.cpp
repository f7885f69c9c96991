#include "agent/hypervisor/libvirt_conf.hpp"

#include <algorithm>

namespace xvm::agent {
namespace {

class ConfScanner {
 public:
  explicit ConfScanner(std::string_view text) : text_(text) {}

  std::optional<LibvirtSetting> find(std::string_view name) {
    for (skip_space(); at_ < text_.size(); skip_space()) {
      LibvirtSetting setting{.begin = at_};
      const std::string_view found = take_word();
      if (!take('=')) continue;
      if (take('[')) {
        while (!take(']') && at_ < text_.size()) setting.values.push_back(take_value());
      } else {
        setting.values.push_back(take_value());
      }
      setting.end = at_;
      if (found == name) return setting;
    }
    return std::nullopt;
  }

 private:
  void move_to(std::size_t place) { at_ = std::min(place, text_.size()); }

  // Also comments, and what separates values and settings.
  void skip_space() {
    for (;;) {
      move_to(text_.find_first_not_of(" \t\r\n,;", at_));
      if (!text_.substr(at_).starts_with('#')) return;
      move_to(text_.find('\n', at_));
    }
  }

  bool take(char sign) {
    skip_space();
    const bool is_next = text_.substr(at_).starts_with(sign);
    if (is_next) ++at_;
    return is_next;
  }

  // At least one character, so that no text stalls the scan.
  std::string_view take_word() {
    const std::size_t begin = at_;
    move_to(text_.find_first_of(" \t\r\n,;#=]", at_ + 1));
    return text_.substr(begin, at_ - begin);
  }

  std::string take_value() {
    skip_space();
    for (const std::string_view quote : {R"(""")", "\"", "'"}) {
      if (!text_.substr(at_).starts_with(quote)) continue;
      const std::size_t begin = at_ + quote.size();
      const std::size_t end = std::min(text_.find(quote, begin), text_.size());
      move_to(end + quote.size());
      return std::string(text_.substr(begin, end - begin));
    }
    return std::string(take_word());
  }

  std::string_view text_;
  std::size_t at_ = 0;
};

}  // namespace

std::optional<LibvirtSetting> find_setting(std::string_view text, std::string_view name) {
  return ConfScanner(text).find(name);
}

std::string setting_value(std::string_view text, std::string_view name) {
  const std::optional<LibvirtSetting> setting = find_setting(text, name);
  return setting && !setting->values.empty() ? setting->values.front() : std::string();
}

}  // namespace xvm::agent
