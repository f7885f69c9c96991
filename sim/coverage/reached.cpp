#include "sim/coverage/coverage.hpp"

#include <variant>

namespace xvm {
namespace {

sim::Reached* counted = nullptr;

constexpr std::size_t outside_events = std::variant_size_v<Event>;

std::size_t event_number(const Fed& fed) {
  if (const auto* event = std::get_if<const Event*>(&fed)) return (*event)->index();
  return outside_events + fed.index() - 1;  // Called, Judged, Returned
}

void count_rows(Table table, std::uint8_t state, const Context& context, const Fed& fed) {
  const std::size_t event = event_number(fed);
  const std::vector<RowView>& rows = catalogue()[static_cast<std::size_t>(table)].rows;
  std::vector<sim::RowCount>& counts = counted->rows[static_cast<std::size_t>(table)];
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (rows[i].source != state || rows[i].event != event) continue;
    ++(rows[i].holds(context, fed) ? counts[i].taken : counts[i].rejected);
  }
}

void count_actions(Table table, const Context& context, const Outbox& out, std::size_t from) {
  const auto method = static_cast<std::size_t>(context.setting.method);
  for (std::size_t i = from; i < out.size(); ++i) {
    const auto* end = std::get_if<Finish>(&out[i]);
    if (end != nullptr) ++counted->endings[method][static_cast<std::size_t>(end->reason)];
    // A stop saves what it is about to bring down.
    const auto* saved = std::get_if<Export>(&out[i]);
    const bool follows = saved != nullptr && saved->node != context.setting.self;
    if (table == Table::stop && follows) ++counted->stops_elsewhere;
  }
}

Taken watch(Table table, FeedFunction feed, std::uint8_t& state, Context& context, Outbox& out,
            const Fed& fed) {
  if (counted == nullptr) return feed(state, context, out, fed);
  count_rows(table, state, context, fed);
  const std::size_t before = out.size();
  const Taken taken = feed(state, context, out, fed);
  count_actions(table, context, out, before);
  return taken;
}

}  // namespace

// model/machine/step.cpp calls these in place of the tables' own.
#define XVM_WATCHED_FEED(name)                                                                    \
  Taken watched_feed_##name(std::uint8_t& state, Context& context, Outbox& out, const Fed& fed) { \
    return watch(Table::name, feed_##name, state, context, out, fed);                             \
  }                                                                                               \
  static_assert(true)

XVM_WATCHED_FEED(validate);
XVM_WATCHED_FEED(start);
XVM_WATCHED_FEED(stop);
XVM_WATCHED_FEED(probe);
XVM_WATCHED_FEED(reconcile);
XVM_WATCHED_FEED(shutdown);
XVM_WATCHED_FEED(migration);
XVM_WATCHED_FEED(settling);
XVM_WATCHED_FEED(act);

}  // namespace xvm

namespace xvm::sim {

Reached::Reached() {
  for (const TableView& table : catalogue()) rows.emplace_back(table.rows.size());
}

void count_into(Reached* reached) { counted = reached; }

}  // namespace xvm::sim
