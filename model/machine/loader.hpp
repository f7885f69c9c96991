// Loads a table into Boost.MSM's back-end, feeds it one event and unloads it again. The back-end
// lives for one event on the stack: it is never copied or moved, which would reset it (Boost.MSM,
// forwarding constructor), and it owns no memory of its own. Only the tables' own sources include
// it: the back-end is expensive to compile.
//
//   Taken t = feed<StopTable>(frame.state, context, out, Observed{...});
#pragma once

#include "model/machine/step.hpp"
#include "model/tables/row.hpp"

#include <boost/mpl/back_inserter.hpp>
#include <boost/mpl/copy.hpp>
#include <boost/msm/back/state_machine.hpp>

#include <string_view>
#include <type_traits>

namespace xvm {

// A compile policy of Boost.MSM, as its favor_compile_time is one. Its own two fill a dispatch
// table by a function for each state and event, which is much of the time that a table takes to
// compile.
struct ConstantDispatch : boost::msm::back::favor_runtime_speed {};

}  // namespace xvm

// The back-end appends the internal rows of each state to its table, by a copy of the whole. No
// state has any here.
template <class Rows, class Place>
struct boost::mpl::insert_range<Rows, Place, boost::mpl::vector0<>> {
  using type = Rows;
};

template <class Fsm, class Stt, class Event>
struct boost::msm::back::dispatch_table<Fsm, Stt, Event, xvm::ConstantDispatch> {
  using Cell = HandledEnum (*)(Fsm&, int, int, const Event&);
  template <class Row>
  using IsForEvent = std::is_same<typename Row::transition_event, Event>;
  using Rows = mp11::mp_filter<IsForEvent,
                               typename mpl::copy<Stt, mpl::back_inserter<mp11::mp_list<>>>::type>;
  template <class Row>
  static constexpr int source = xvm::state_number<Fsm, typename Row::current_state_type>;

  // At most one guard of a state holds (tables/testing/enumeration.hpp), so their order does
  // not matter.
  template <class... Row>
  static constexpr Cell cell_of(mp11::mp_list<Row...>) {
    return [](Fsm& fsm, int region, int state, const Event& event) {
      HandledEnum end = HANDLED_FALSE;
      (void)((source<Row> == state &&
              (end = Row::execute(fsm, region, state, event)) == HANDLED_TRUE) ||
             ...);
      return end;
    };
  }
  // The back-end calls entries[state + 1].
  struct Entries {
    constexpr Cell operator[](int) const { return cell_of(Rows{}); }
  };
  struct Instance {
    Entries entries;
  };
  static constexpr Instance instance{};
};

namespace xvm {

// Writes or reads the active state through the back-end's own serialize(): its public door.
template <bool Loads>
class StateDoor {
 public:
  explicit StateDoor(int state = 0) : state_(state) {}
  int state() const { return state_; }

  template <class Part>
  StateDoor& operator&(Part& part) {
    if constexpr (std::is_same_v<Part, int[1]>) {  // the active states, one per region
      if constexpr (Loads) {
        part[0] = state_;
      } else {
        state_ = part[0];
      }
    }
    return *this;
  }

 private:
  int state_;
};

// Boost.MSM is not asked about events that stand in no row: each would cost a dispatch table.
template <class Table, class Event>
inline constexpr bool has_row_for = boost::mp11::mp_contains<EventsOf<Table>, Event>::value;

template <class Table, class Event>
Taken feed(std::uint8_t& state, Context& context, Outbox& out, const Event& event) {
  boost::msm::back::state_machine<Table, ConstantDispatch> machine;
  machine.context = &context;
  machine.out = &out;
  StateDoor<true> load(state);
  machine.serialize(load, 0u);
  const auto handled = machine.process_event(event);
  state = static_cast<std::uint8_t>(machine.current_state()[0]);
  if ((handled & boost::msm::back::HANDLED_TRUE) != 0) return Taken::taken;
  return (handled & boost::msm::back::HANDLED_GUARD_REJECT) != 0 ? Taken::rejected
                                                                 : Taken::impossible;
}

template <class Table>
std::string_view state_name_in(std::uint8_t state) {
  static constexpr auto names = state_names<Table>;
  return state < names.size() ? names[state] : std::string_view("?");
}

// The body that every feed.cpp.in instantiates: from the variant to the static type that Boost.MSM
// dispatches on.
template <class Table>
Taken feed_any(std::uint8_t& state, Context& context, Outbox& out, const Fed& fed) {
  const auto give = [&]<class Event>(const Event& event) {
    if constexpr (has_row_for<Table, Event>) {
      return feed<Table>(state, context, out, event);
    } else {
      return Taken::impossible;
    }
  };
  if (const auto* outside = std::get_if<const Event*>(&fed)) return std::visit(give, **outside);
  if (const auto* called = std::get_if<Called>(&fed)) return give(*called);
  if (const auto* judged = std::get_if<Judged>(&fed)) return give(*judged);
  return give(std::get<Returned>(fed));
}

}  // namespace xvm
