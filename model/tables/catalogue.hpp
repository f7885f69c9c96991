// All tables by name, for whatever looks at them from outside: diagrams, tests, coverage.
//
//   for (const TableView& t : catalogue()) std::cout << t.name << t.rows.size();
#pragma once

#include "model/machine/context.hpp"
#include "model/machine/step.hpp"
#include "model/tables/row.hpp"

#include <string>
#include <string_view>
#include <typeinfo>
#include <vector>

namespace xvm {

// --- catalogue -----------------------------------------------------------------------------------

// The rows of a table as plain values: for diagrams, enumeration tests and coverage. Made from the
// types of the table by rows_of<Table>(), one small instantiation a row.
//
//   for (const RowView& row : rows_of<StopTable>()) print(row.source_name, row.event_name);

// Every event a table can be fed: those of executors, then those the stepper raises.
using OutsideEvents = boost::mp11::mp_rename<Event, boost::mp11::mp_list>;
using AllEvents =
    boost::mp11::mp_append<OutsideEvents, boost::mp11::mp_list<Called, Judged, Returned>>;

struct RowView {
  static constexpr std::size_t stays = static_cast<std::size_t>(-1);

  std::size_t source = 0;  // number of the state
  std::size_t event = 0;   // position in AllEvents
  std::size_t target = 0;  // number of the state, or `stays`
  std::string_view source_name;
  std::string_view event_name;
  std::string_view target_name;
  std::vector<std::string> guards;  // names as written in the row
  std::vector<std::string> actions;
  bool has_guard = false;
  int moves = 0;  // how many values the verdict has that the guard tests; 0: it tests none
  bool (*holds)(const Context&, const Fed&) = nullptr;
};

// A function's or enumerator's name as written, without scopes: "give<Return::blind>" -> "give
// blind".
std::string readable_name(std::string_view pretty);

// Carries a function in its type. The type's name is mangled in the same way by every compiler,
// while __PRETTY_FUNCTION__ is not: clang 14 leaves the template arguments of a function out.
template <auto>
struct Written {};

// The readable name of what a Written carries.
std::string name_of_written(const std::type_info& written);

template <auto Value>
std::string value_name() {
  if constexpr (std::is_enum_v<decltype(Value)>) {
    return std::string(to_text(Value));
  } else {
    return name_of_written(typeid(Written<Value>));
  }
}

template <class List>
struct FunctionNames {
  static std::vector<std::string> list() { return {}; }
};
template <auto... Functions>
struct FunctionNames<Do<Functions...>> {
  static std::vector<std::string> list() { return {value_name<Functions>()...}; }
};
template <auto... Functions>
struct FunctionNames<When<Functions...>> {
  static std::vector<std::string> list() { return {value_name<Functions>()...}; }
};

template <class Guard>
struct MovesTested {
  static constexpr int count = 0;
};
template <auto First, auto... Rest>
struct MovesTested<When<First, Rest...>> {
  using Type = std::remove_const_t<decltype(First)>;
  static constexpr int count = [] {
    if constexpr (std::is_enum_v<Type> && !std::is_same_v<Type, Return>) {
      return static_cast<int>(enum_count<Type>);
    } else {
      return 0;
    }
  }();
};

template <class RowType>
bool row_guard_holds(const Context& context, const Fed& fed) {
  using E = EventOf<RowType>;
  struct {
    const Context* context;
  } fsm{&context};
  if constexpr (std::is_same_v<typename RowType::Guard, none>) {
    return true;
  } else if constexpr (boost::mp11::mp_contains<OutsideEvents, E>::value) {
    return typename RowType::Guard{}(std::get<E>(*std::get<const Event*>(fed)), fsm, fsm, fsm);
  } else {
    return typename RowType::Guard{}(std::get<E>(fed), fsm, fsm, fsm);
  }
}

template <class Table, class RowType>
RowView view_of() {
  RowView view;
  view.source = state_number<Table, SourceOf<RowType>>;
  view.event = boost::mp11::mp_find<AllEvents, EventOf<RowType>>::value;
  view.source_name = type_name<SourceOf<RowType>>();
  view.event_name = type_name<EventOf<RowType>>();
  // Boost.MSM writes the source as the target of a row that stays.
  if constexpr (std::is_same_v<TargetOf<RowType>, SourceOf<RowType>>) {
    view.target = RowView::stays;
    view.target_name = view.source_name;
  } else {
    view.target = state_number<Table, TargetOf<RowType>>;
    view.target_name = type_name<TargetOf<RowType>>();
  }
  view.guards = FunctionNames<typename RowType::Guard>::list();
  view.actions = FunctionNames<typename RowType::Action>::list();
  view.has_guard = !view.guards.empty();
  view.moves = MovesTested<typename RowType::Guard>::count;
  view.holds = &row_guard_holds<RowType>;
  return view;
}

template <class Table, class List>
struct ViewsOf;
template <class Table, class... RowTypes>
struct ViewsOf<Table, boost::mp11::mp_list<RowTypes...>> {
  static std::vector<RowView> list() { return {view_of<Table, RowTypes>()...}; }
};

template <class Table>
std::vector<RowView> rows_of() {
  return ViewsOf<Table, RowsOf<Table>>::list();
}

using FeedFunction = Taken (*)(std::uint8_t&, Context&, Outbox&, const Fed&);

struct TableView {
  Table table;
  std::string_view name;
  std::vector<RowView> rows;
  std::vector<std::string_view> states;  // in the order of their numbers
  FeedFunction feed;
  std::string_view directory = "methods";  // below model/
};

const std::vector<TableView>& catalogue();

// Only to be drawn: it has events of its own, and no stepper calls it.
TableView job_table_view();

#define XVM_TABLE_VIEW(name)          \
  std::vector<RowView> name##_rows(); \
  std::vector<std::string_view> name##_states()

XVM_TABLE_VIEW(validate);
XVM_TABLE_VIEW(start);
XVM_TABLE_VIEW(stop);
XVM_TABLE_VIEW(probe);
XVM_TABLE_VIEW(reconcile);
XVM_TABLE_VIEW(shutdown);
XVM_TABLE_VIEW(migration);
XVM_TABLE_VIEW(settling);
XVM_TABLE_VIEW(act);

#undef XVM_TABLE_VIEW

}  // namespace xvm

namespace xvm::diagrams {

// --- pages ---------------------------------------------------------------------------------------

// Every generated file of docs/machines as (path, text), for the program that writes them and for
// the test that holds them against the tree.
//
//   for (const Page& p : pages()) write(docs / p.path, p.text);

// A table as a PlantUML state diagram.
//
//   plantuml_of(table)  ->  "@startuml\n ... @enduml\n"      render: plantuml -tsvg stop.puml

// The rows of a table as a diagram needs them: one arrow for all rows between the same two states,
// with a line for each row, in the order of the table; rows that stay apart.
//
//   for (const Arrow& a : arrows_of(table)) print(a.source, a.target, a.lines);
struct Arrow {
  std::string_view source;
  std::string_view target;
  std::vector<std::string> lines;  // one for each row, or two when it would be long
};

// A row's label in UML's order: "event [guard and guard] / action, action".
std::string label_of(const RowView& row);

// The same, broken before the actions when it would be too long for an arrow.
std::vector<std::string> label_lines(const RowView& row);

// Every row that changes the state, grouped by (source, target).
std::vector<Arrow> arrows_of(const TableView& table);

// Every row that stays where it is (an internal transition), grouped by state.
std::vector<Arrow> stays_of(const TableView& table);

// A table as a Mermaid state diagram (stateDiagram-v2), which code hosts draw in Markdown.
//
//   "```mermaid\n" + mermaid_of(table) + "```\n"
//
// Mermaid ends a label at ':' and ';' and has no internal transitions: rows that stay are loops.
std::string mermaid_of(const TableView& table);

std::string plantuml_of(const TableView& table);

// What each machine is for, in a paragraph: the part of its page that no table can tell.
//
//   description_of(Table::act)
std::string_view description_of(Table table);

// What a table does with every event in every state, as a Markdown matrix: nothing is left open,
// because "impossible" is an answer too (the stepper reports it).
//
//   mark_of(table, state, event) == "T" | "G3" | "-"

// "T": one row without a guard takes it. "G3": three rows with guards; none may hold, then the
// event changes nothing. "-": impossible, no row.
std::string mark_of(const TableView& table, std::size_t state, std::size_t event);

// One line per state, one column per event that stands in any row of the table.
std::string totality_matrix(const TableView& table);

// The events that no state of the table answers, as a sentence.
std::string impossible_everywhere(const TableView& table);

struct Page {
  std::string path;  // below docs/
  std::string text;
};

// <table>.puml and <table>.mmd of every table, and README.md with all of them.
std::vector<Page> pages();

}  // namespace xvm::diagrams
