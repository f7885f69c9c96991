#include "model/identity/naming.hpp"

#include <algorithm>

namespace xvm::identity {
namespace {

Naming ask(Question question) { return {.question = question}; }

Naming first_of(std::initializer_list<Uuid> guests) {
  for (const Uuid& guest : guests) {
    if (!guest.empty()) return {guest};
  }
  return {.doubt = Doubt::nobody};
}

bool is_another(const Uuid& guest, const Uuid& than) { return !guest.empty() && guest != than; }

// These may choose a guest for the resource; all others work on the one that it has.
bool chooses(Method m) { return m == Method::start || m == Method::validate; }
bool stays_here(Method m) { return m == Method::stop || m == Method::probe; }

Uuid recalled(const Evidence& e) { return e.memory.fits ? e.memory.guest : Uuid(); }

// What the resource runs here is what a stop ends and a probe looks at, whatever DOMAIN says by
// now: a forgotten guest would run on beside the new one.
std::optional<Naming> by_memory(const Evidence& e) {
  const Memory& m = e.memory;
  if (m.guest.empty()) return e.stated.empty() ? std::nullopt : std::optional(Naming{e.stated});
  const bool is_monitored = m.holds && e.method == Method::probe && !e.first_look;
  if (m.runs || is_monitored || m.guest == e.stated) return Naming{m.guest};
  if (!m.holds && !m.fits) return std::nullopt;
  if (!e.here) return ask(Question::here);
  const bool has_no_rival =
      e.stated.empty() && e.here->answered && !is_another(e.here->namesake, m.guest);
  if (is_active(e.here->remembered) || has_no_rival) return Naming{m.guest};
  if (!e.records) return ask(Question::records);
  const bool may_run = !proves_inactive(e.here->remembered) && e.records->claimed.empty();
  if (m.holds && (may_run || e.records->claimed == m.guest)) return Naming{m.guest};
  return std::nullopt;
}

// A namesake never takes the place of a guest in service. Where it may be the successor, nothing
// starts: the alternative is to boot a deleted guest.
Naming by_claim(const Evidence& e) {
  const Records& r = *e.records;
  const auto disputed = [&](const Uuid& by) {
    return Naming{r.claimed, Doubt::claim_disputed, by};
  };
  const bool is_overtaken = r.stored_later && is_another(r.stored, r.claimed);
  if (is_overtaken && r.was_replaced) return first_of({e.stated, r.stored});
  if (!chooses(e.method) || e.stated == r.claimed) return {r.claimed};
  if (!e.stated.empty()) return r.file_is_new ? Naming{e.stated} : disputed(e.stated);
  if (is_overtaken) return disputed(r.stored);
  // A node that was down may still define the resource's former guest, which has to make way.
  const auto is_rival = [&](const Uuid& g) {
    return is_another(g, r.claimed) && (g != e.memory.guest || r.service == Service::questioned);
  };
  if (is_rival(e.here->namesake)) return disputed(e.here->namesake);
  if (r.service == Service::continues) return {r.claimed};
  if (!e.everywhere) return ask(Question::everywhere);
  for (const Uuid& guest : e.everywhere->namesakes) {
    if (is_rival(guest)) return disputed(guest);
  }
  return {r.claimed};
}

// What is defined today counts before what was stored: that may be a deleted guest.
Naming by_hypervisors(const Evidence& e) {
  const Records& r = *e.records;
  Naming known = first_of({r.file_is_new ? e.made : Uuid(), r.stored, recalled(e), e.made});
  if (stays_here(e.method)) return first_of({e.here->namesake, known.guest});
  if (r.needs_file) return {.doubt = Doubt::nobody};
  if (!e.everywhere) return ask(Question::everywhere);
  std::vector<Uuid> guests = e.everywhere->namesakes;
  if (!known.guest.empty() && e.everywhere->active == known.guest) return known;
  // A node that was down may still define the guest of the deleted resource.
  if (guests.size() > 1 && r.service == Service::ended) std::erase(guests, r.claimed);
  if (guests.size() > 1) return {guests[0], Doubt::two_defined, guests[1]};
  if (guests.size() == 1) return {guests[0]};
  const bool is_stored = !known.guest.empty() && known.guest != e.made;
  if (is_stored && e.method == Method::start && e.everywhere->member_is_silent) {
    known.doubt = Doubt::silent_member;
  }
  return known;
}

Naming without_records(const Evidence& e) {
  Naming known = first_of({recalled(e), e.records->stored});
  if (known.guest.empty()) return by_hypervisors(e);
  if (!chooses(e.method) || !is_another(e.here->namesake, known.guest)) return known;
  return {known.guest, Doubt::claim_disputed, e.here->namesake};
}

}  // namespace

Naming identify(const Evidence& e) {
  if (stays_here(e.method) || e.method == Method::hand_over) {
    if (std::optional<Naming> naming = by_memory(e)) return *naming;
  }
  if (!e.records) return ask(Question::records);
  const Records& r = *e.records;
  const bool binds =
      !r.claimed.empty() && (r.service == Service::continues || r.service == Service::questioned);
  // A node that only sweeps may not have heard that DOMAIN changed, and Pacemaker may give the stop
  // after a migration the parameters of an earlier start.
  const bool follows = e.method == Method::reconcile || e.method == Method::take_over ||
                       (e.method == Method::stop && r.is_held);
  if (binds && follows) return by_claim(e);
  if (e.stated.empty() && !e.here) return ask(Question::here);
  if (binds && r.fits) return by_claim(e);
  if (!e.stated.empty()) return {e.stated};
  return r.service == Service::unknown ? without_records(e) : by_hypervisors(e);
}

}  // namespace xvm::identity
