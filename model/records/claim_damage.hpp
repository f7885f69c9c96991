// When a claim that cannot be understood is given up, and rebuilt from observation (R19).
#pragma once

#include "model/records/claim_record.hpp"
#include "model/vocabulary/method.hpp"

namespace xvm::records {

// Pacemaker starts a resource only after it has stopped it or fenced its node, also when it does
// not know where a migration stood. The Resource Group Manager hides a stop that failed.
constexpr bool rebuilds_claims(Engine engine, Method method) {
  return engine == Engine::pacemaker && (method == Method::start || method == Method::take_over);
}

// Not one of a newer format: nodes that are upgraded go by it.
inline bool is_damaged_claim(std::string_view text, std::uint32_t file_epoch) {
  const Checked<NamedClaim> claim = parse_named_claim(text);
  return claim ? claim->epoch != file_epoch : claim.error().fault == Fault::malformed;
}

}  // namespace xvm::records
