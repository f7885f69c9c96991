// The smallest cluster in which everything can happen: this node, a peer and a third node, with
// every claim that can be written about them. This node stands between the two others, so that
// nothing works only because it is the first.
//
//   for (const Claim& claim : every_claim()) ...
#pragma once

#include "model/methods/start_judgement.hpp"
#include "model/ports/cluster.hpp"
#include "model/vocabulary/claim.hpp"
#include "model/vocabulary/enum_text.hpp"
#include "model/vocabulary/method.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <bit>
#include <map>
#include <sstream>
#include <stdexcept>
#include <string>
#include <vector>

namespace xvm::oracle {

// A written oracle: rows of words, the first row that matches wins. The table is the specification
// that a reader checks against the rules; a test walks every combination of the inputs and
// compares the decision with it. Rows that are never needed are an error too.
//
//   Table table({column<Seen>("here"), yes_no("tried")}, R"(
//     let OFF = absent/defined
//     here     tried
//     OFF      *       -> finish       ; R1: proven inactive
//     !unknown no      -> bring-down   ; anything but unknown
//     *        *       -> wait         ; R2
//   )");
//   table.row({0, 1}).verdict == "wait"
//
// A cell is *, a word, words joined by "/", or either with a leading "!" (none of these).
struct Column {
  std::string name;
  std::vector<std::string> words;
};

// Words of a table hold no blanks: "migrate -live" is written "migrate_-live".
inline std::string one_word(std::string_view text) {
  std::string word(text);
  std::replace(word.begin(), word.end(), ' ', '_');
  return word;
}

template <class E>
Column column(std::string name) {
  Column made{std::move(name), {}};
  for (const std::string_view text : EnumText<E>::text) made.words.push_back(one_word(text));
  return made;
}

inline Column yes_no(std::string name) { return {std::move(name), {"no", "yes"}}; }

// One combination: for each column the number of its word.
using Combination = std::vector<std::size_t>;

struct Row {
  std::string verdict;
  std::string text;
  mutable bool used = false;
};

class Table {
 public:
  Table(std::vector<Column> columns, const std::string& text)
      : columns_(std::move(columns)), rows_with_(columns_.size()) {
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) read_line(line);
  }

  const std::vector<Column>& columns() const { return columns_; }

  const Row& row(const Combination& c) const { return rows_[row_number(c)]; }

  std::size_t row_number(const Combination& c) const {
    std::uint64_t matching = ~std::uint64_t{0};
    for (std::size_t i = 0; i < c.size(); ++i) matching &= rows_with_[i][c[i]];
    if (matching == 0) throw std::runtime_error("no row for " + describe(c));
    const auto first = static_cast<std::size_t>(std::countr_zero(matching));
    rows_[first].used = true;
    return first;
  }

  const std::vector<Row>& rows() const { return rows_; }

  std::string describe(const Combination& c) const {
    std::string text;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      text += columns_[i].name + "=" + columns_[i].words.at(c[i]) + " ";
    }
    return text;
  }

  // A row that no combination needs says something that the other rows already say, or cannot be.
  std::string unused_rows() const {
    std::string text;
    for (const Row& row : rows_) {
      if (!row.used) text += row.text + "\n";
    }
    return text;
  }

 private:
  void read_line(const std::string& line) {
    std::istringstream words(line.substr(0, line.find(';')));
    std::vector<std::string> cells;
    std::string verdict;
    bool after_arrow = false;
    for (std::string word; words >> word;) {
      if (word == "->") {
        after_arrow = true;
      } else if (after_arrow) {
        verdict += (verdict.empty() ? "" : " ") + word;
      } else {
        cells.push_back(word);
      }
    }
    if (!after_arrow) return read_heading(cells);
    if (cells.size() != columns_.size()) throw std::runtime_error("cells missing in: " + line);
    if (rows_.size() == 64) throw std::runtime_error("more than 64 rows: " + line);
    for (std::size_t i = 0; i < cells.size(); ++i) {
      const std::uint64_t words_of_cell = mask(columns_[i], cells[i]);
      for (std::size_t w = 0; w < 32; ++w)
        rows_with_[i][w] |= (words_of_cell >> w & 1u) << rows_.size();
    }
    rows_.push_back({verdict, line});
  }

  void read_heading(const std::vector<std::string>& cells) {
    if (cells.empty()) return;
    if (cells[0] == "let") {
      lets_[cells.at(1)] = cells.at(3);
      return;
    }
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      if (cells.at(i) != columns_[i].name) throw std::runtime_error("heading: " + cells[i]);
    }
  }

  std::uint32_t mask(const Column& column, std::string cell) const {
    const bool inverted = cell.starts_with('!');
    if (inverted) cell.erase(0, 1);
    std::uint32_t bits = 0;
    const auto all = static_cast<std::uint32_t>((std::uint64_t{1} << column.words.size()) - 1);
    if (cell == "*") return all;
    if (const auto found = lets_.find(cell); found != lets_.end()) cell = found->second;
    std::istringstream words(cell);
    for (std::string word; std::getline(words, word, '/');) {
      const auto at = std::find(column.words.begin(), column.words.end(), word);
      if (at == column.words.end()) {
        throw std::runtime_error("column " + column.name + " has no word " + word);
      }
      bits |= 1u << (at - column.words.begin());
    }
    return inverted ? all & ~bits : bits;
  }

  std::vector<Column> columns_;
  std::vector<Row> rows_;
  std::vector<std::array<std::uint64_t, 32>> rows_with_;  // by column and word: a bit for each row
  std::map<std::string, std::string> lets_;
};

// The first few disagreements, in full; all of them, as a number.
class Disagreements {
 public:
  // `text` is asked only for those that are shown: a wrong decision may disagree a million times.
  template <class Text>
  void add(Text text) {
    if (++count_ <= 5) first_ += "\n  " + text();
  }
  ~Disagreements() {
    if (count_ != 0) ADD_FAILURE() << count_ << " disagreements, the first are:" << first_;
  }
  Disagreements() = default;
  Disagreements(const Disagreements&) = delete;
  Disagreements& operator=(const Disagreements&) = delete;

 private:
  std::size_t count_ = 0;
  std::string first_;
};

// Walks every combination of the table's columns; `decide` answers in the words of the verdicts.
template <class Decide>
void expect_agreement(const Table& table, Decide decide) {
  Disagreements wrong;
  Combination c(table.columns().size(), 0);
  for (bool more = true; more;) {
    const Row& row = table.row(c);
    const std::string said = decide(c);
    if (said != row.verdict) {
      wrong.add([&] { return table.describe(c) + "said " + said + ", row: " + row.text; });
    }
    more = false;
    for (std::size_t i = 0; i < c.size() && !more; ++i) {
      more = ++c[i] < table.columns()[i].words.size();
      if (!more) c[i] = 0;
    }
  }
  EXPECT_EQ(table.unused_rows(), "") << "rows that no combination needs";
}

// The enumerator whose text is this word.
template <class E>
E value_of(std::string_view word) {
  const auto value = from_text<E>(word);
  if (!value) throw std::runtime_error("no such word: " + std::string(word));
  return *value;
}

// The words of a verdict.
inline std::vector<std::string> split(const std::string& text) {
  std::istringstream words(text);
  std::vector<std::string> parts;
  for (std::string word; words >> word;) parts.push_back(word);
  return parts;
}

// Rows whose verdict is "move reason WHO", made into values once; WHO differs from case to case.
template <class Verdict>
class RowVerdicts {
 public:
  explicit RowVerdicts(const Table& table) {
    for (const Row& row : table.rows()) {
      const std::vector<std::string> words = split(row.verdict);
      Verdict verdict;
      verdict.move = value_of<decltype(verdict.move)>(words.at(0));
      verdict.reason = value_of<decltype(verdict.reason)>(words.at(1));
      verdicts_.push_back(verdict);
      who_.push_back(words.at(2));
    }
  }

  // `node_of` turns WHO into a node.
  template <class NodeOf>
  Verdict at(std::size_t row_number, NodeOf node_of) const {
    Verdict verdict = verdicts_[row_number];
    verdict.node = node_of(who_[row_number]);
    return verdict;
  }

 private:
  std::vector<Verdict> verdicts_;
  std::vector<std::string> who_;
};

inline constexpr NodeId peer{0};
inline constexpr NodeId self{1};
inline constexpr NodeId third{2};
inline constexpr NodeId stranger{7};  // not in the resource's node list
inline constexpr NodeSet three = NodeSet::first(3);
inline constexpr NodeSet others = three.without(self);

constexpr bool is_off(Seen s) { return s == Seen::absent || s == Seen::defined; }

inline std::string name(NodeId n) {
  if (n == NodeId::none) return "-";
  return n == self ? "self" : n == peer ? "peer" : n == third ? "third" : "stranger";
}

inline std::string name(NodeSet nodes) {
  std::string text = "{";
  for (NodeId n : nodes) text += name(n) + " ";
  return text + "}";
}

// 1 none, 3 released, 3 condemned, 3 held, 6 held after a migration, 6 with a resume owed, 6
// moving.
inline std::vector<Claim> every_claim() {
  const Claim old{6, ClaimState::released, third, NodeId::none, false};
  std::vector<Claim> claims{Claim{}};
  for (NodeId a : three) {
    claims.insert(claims.end(), {held(old, a), released(old, a), condemned(old, a)});
    for (NodeId b : three.without(a)) {
      claims.insert(claims.end(), {held_after_migration(old, a, b, false),
                                   held_after_migration(old, a, b, true), moving(old, a, b)});
    }
  }
  return claims;
}

// Written once more, from docs/developers/ownership.md: a migration that nobody has finished.
inline bool unfinished(const Claim& c) {
  return c.state == ClaimState::moving || (c.state == ClaimState::held && c.resume_owed);
}

inline std::string name(const Claim& c) {
  return std::string(to_text(c.state)) + "(" + name(c.owner) + "," + name(c.other) +
         (c.resume_owed ? ",owed)" : ")");
}

inline std::vector<NodeSet> every_subset(NodeSet of) {
  std::vector<NodeSet> subsets;
  for (std::uint16_t bits = 0; bits <= of.bits(); ++bits) {
    if ((bits & ~of.bits()) == 0) subsets.push_back(NodeSet{bits});
  }
  return subsets;
}

// All 7^3 surveys; an active copy may be persistent or transient, `transient` says which it is
// here.
inline std::vector<Survey> every_survey(bool transient) {
  std::vector<Survey> surveys;
  constexpr std::size_t kinds = enum_count<Seen>;
  for (std::size_t i = 0; i < kinds * kinds * kinds; ++i) {
    Survey s;
    std::size_t rest = i;
    for (NodeId n : three) {
      s.seen[index(n)] = static_cast<Seen>(rest % kinds);
      rest /= kinds;
      const Seen seen = s.at(n);
      if (seen == Seen::defined || (is_active(seen) && !transient)) s.defined = s.defined.with(n);
    }
    surveys.push_back(s);
  }
  return surveys;
}

inline std::string name(const Survey& s) {
  std::string text;
  for (NodeId n : three) text += name(n) + ":" + std::string(to_text(s.at(n))) + " ";
  return text;
}

}  // namespace xvm::oracle
