// One metric with its series, in the text format of Prometheus.
#pragma once

#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace xvm::agent::prometheus {

struct Label {
  std::string_view name;
  std::string_view value;
};
using Labels = std::initializer_list<Label>;

inline std::string escaped(std::string_view value) {
  std::string out;
  // One letter that is no UTF-8 would make the collector refuse the whole file.
  for (const char c : text::one_line(value)) {
    if (c == '\\' || c == '"') out += '\\';
    out += c;
  }
  return out;
}

// One metric with its samples, which the format wants in one piece.
class Metric {
 public:
  Metric(std::string_view name, std::string_view type, std::string_view help)
      : name_(name), text_(fmt::format("# HELP {0} {2}\n# TYPE {0} {1}\n", name, type, help)) {}

  template <class Value>
  void add(const Labels& labels, Value value, std::string_view suffix = "") {
    std::string inside;
    for (const Label& l : labels) {
      inside += fmt::format("{}{}=\"{}\"", inside.empty() ? "" : ",", l.name, escaped(l.value));
    }
    if (!inside.empty()) inside = fmt::format("{{{}}}", inside);
    text_ += fmt::format("{}{}{} {}\n", name_, suffix, inside, value);
    is_empty_ = false;
  }
  const std::string& text() const {
    static const std::string nothing;
    return is_empty_ ? nothing : text_;
  }

 private:
  std::string_view name_;
  std::string text_;
  bool is_empty_ = true;
};

}  // namespace xvm::agent::prometheus
