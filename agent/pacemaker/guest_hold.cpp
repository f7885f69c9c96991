#include "agent/pacemaker/guest_hold.hpp"

#include <fmt/format.h>
#include <strings.h>

#include <algorithm>
#include <array>

namespace xvm::agent::pacemaker {
namespace {

using node::Hold;

bool says_managed(const std::string& value) {
  constexpr std::array words{"true", "on", "yes", "y", "1", "default"};
  return std::ranges::any_of(words,
                             [&](const char* w) { return ::strcasecmp(w, value.c_str()) == 0; });
}

MarkedAttribute is_managed_of(pugi::xml_node primitive) { return {primitive, "is-managed", "Off"}; }

// The spelling is stored, and differs from that of a guest's own hold.
MarkedAttribute dependency_mark_of(pugi::xml_node primitive) {
  return {primitive, "is-managed", "OFF"};
}

std::string mark_of(Hold hold) {
  if (!is_ours(hold)) return {};
  return hold == Hold::stay ? "stay" : "retry";
}

}  // namespace

Hold hold_of(pugi::xml_node primitive) {
  const MarkedAttribute managed = is_managed_of(primitive);
  if (!managed.mark().empty()) return managed.mark() == "stay" ? Hold::stay : Hold::retry;
  if (!dependency_mark_of(primitive).mark().empty()) return Hold::dependency;
  return managed.value().empty() || says_managed(managed.value()) ? Hold::none : Hold::foreign;
}

bool names_hold(const std::string& ids, Hold kind) {
  return ids.find(std::string(mark_prefix) + mark_of(kind)) != std::string::npos;
}

std::string refusal_id(std::string_view resource) {
  return fmt::format("{}-stop{}refused", resource, mark_prefix);
}

bool has_refused(pugi::xml_node primitive) {
  const std::string id = refusal_id(primitive.attribute("id").value());
  const auto is_ours = [&id](pugi::xml_node n) { return id == n.attribute("id").value(); };
  return !primitive.child("operations").find_node(is_ours).empty();
}

void set_hold_in_place(pugi::xml_node primitive, Hold to) {
  const Hold before = hold_of(primitive);
  if (before == to || before == Hold::foreign) return;
  is_managed_of(primitive).unmark_in_place();
  dependency_mark_of(primitive).unmark_in_place();
  if (is_ours(to)) is_managed_of(primitive).mark_in_place(mark_of(to));
  if (to == Hold::dependency) dependency_mark_of(primitive).mark_in_place("dependency");
}

std::string add_hold(const Cibadmin& cibadmin, pugi::xml_node primitive, Hold kind) {
  return is_managed_of(primitive).add_mark(cibadmin, mark_of(kind));
}

}  // namespace xvm::agent::pacemaker
