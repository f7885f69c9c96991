#include "agent/command/certificates/authority_choice.hpp"

#include "agent/command/certificates/x509.hpp"

#include <algorithm>

namespace xvm::agent::certificates {
namespace {

bool lists_ca(const std::string& pem, const std::string& key_id) {
  return std::ranges::any_of(read_certificates(pem),
                             [&](const Certificate& c) { return c.is_ca && c.key_id == key_id; });
}

Authority stored_authority(const std::string& ca_and_key) {
  return {read_certificates(ca_and_key).at(0).pem, ca_and_key, true};
}

}  // namespace

AuthorityChoice choose_authority(const std::vector<FoundAuthority>& nodes,
                                 const std::string& lent_key, const std::string& name,
                                 std::time_t now) {
  if (const std::string id = id_of_key(lent_key); !id.empty()) {
    std::vector<std::string> sources{lent_key};
    for (const FoundAuthority& node : nodes) sources.push_back(node.trusted);
    for (const std::string& source : sources) {
      if (!lists_ca(source, id)) continue;
      std::string chain;
      for (const Certificate& one : read_certificates(source)) chain += one.pem;
      return {.authority = {chain, lent_key, false}, .is_lent = true};
    }
  }

  const bool has_trusted_ca =
      std::ranges::any_of(nodes, [](const FoundAuthority& n) { return !n.trusted.empty(); });
  // The CA that most nodes trust; of two, the newer, which resumes an interrupted change of CA.
  std::string best;
  std::pair<std::ptrdiff_t, std::time_t> best_rank{-1, 0};
  for (const FoundAuthority& node : nodes) {
    const std::string id = id_of_key(node.stored);
    if (!lists_ca(node.stored, id)) continue;
    const std::pair rank{
        std::ranges::count_if(nodes, [&](const auto& n) { return lists_ca(n.trusted, id); }),
        read_certificates(node.stored).front().valid_until};
    if ((rank.first == 0 && has_trusted_ca) || rank <= best_rank) continue;
    best = node.stored;
    best_rank = rank;
  }
  if (!best.empty()) {
    return {stored_authority(best_rank.second < now + 365 * day_s ? extend_ca(best, now) : best)};
  }
  if (has_trusted_ca) return {};
  return {.authority = stored_authority(create_ca(name, now)), .is_new = true};
}

}  // namespace xvm::agent::certificates
