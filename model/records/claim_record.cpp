#include "model/records/claim_record.hpp"

#include "model/records/record_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace xvm::records {

// --- name ----------------------------------------------------------------------------------------

std::string claim_name(std::uint32_t epoch) { return fmt::format("claim.{:010}", epoch); }

std::optional<std::uint32_t> epoch_of_claim_name(std::string_view name) {
  constexpr std::string_view prefix = "claim.";
  if (!name.starts_with(prefix)) return std::nullopt;
  std::uint32_t epoch = 0;
  const auto read = std::from_chars(name.data() + prefix.size(), name.data() + name.size(), epoch);
  const bool canonical = read.ec == std::errc() && epoch != 0 && name == claim_name(epoch);
  return canonical ? std::optional(epoch) : std::nullopt;
}

// --- node names ----------------------------------------------------------------------------------

Checked<NodeNames> NodeNames::of(std::vector<std::string> names) {
  if (names.empty() || names.size() > max_nodes) {
    return Problem{Fault::malformed, fmt::format("node list: expected 1..{} nodes, found {}",
                                                 max_nodes, names.size())};
  }
  for (auto name = names.begin(); name != names.end(); ++name) {
    if (std::string fault = word_fault("node list", *name); !fault.empty()) {
      return Problem{Fault::malformed, std::move(fault)};
    }
    if (std::find(names.begin(), name, *name) != name) {
      return Problem{Fault::malformed, fmt::format("node list: {} is listed twice", *name)};
    }
  }
  return NodeNames(std::move(names));
}

std::optional<NodeId> NodeNames::id_of(std::string_view name) const {
  const auto at = std::find(names_.begin(), names_.end(), name);
  if (at == names_.end()) return std::nullopt;
  return static_cast<NodeId>(at - names_.begin());
}

std::optional<std::string> NodeNames::name_of(NodeId node) const {
  if (index(node) >= names_.size()) return std::nullopt;
  return names_[index(node)];
}

std::string NodeNames::text() const { return fmt::format("{}", fmt::join(names_, " ")); }

// --- named claim ---------------------------------------------------------------------------------

namespace {

std::string name_fault(std::string_view key, const std::optional<std::string>& name) {
  return name ? word_fault(key, *name) : "";
}

std::string far_end_fault(const NamedClaim& claim) {
  if (claim.other && claim.other == claim.owner) return "other: must differ from the owner";
  switch (claim.state) {
    case ClaimState::moving:
    case ClaimState::post_copy: return claim.other ? "" : "other: required in a moving claim";
    case ClaimState::held: return "";
    case ClaimState::none:
    case ClaimState::released:
    case ClaimState::condemned: break;
  }
  return claim.other ? "other: allowed only in held and moving claims" : "";
}

std::string resume_fault(const NamedClaim& claim) {
  if (!claim.resume_owed) return "";
  const bool after_migration = claim.state == ClaimState::held && claim.other;
  return after_migration ? "" : "resume_owed: allowed only in a claim held after a migration";
}

}  // namespace

std::string claim_fault(const NamedClaim& claim) {
  if (claim.state == ClaimState::none) {
    return claim == NamedClaim{} ? "" : "state: none has no epoch and no nodes";
  }
  if (claim.epoch == 0) return "epoch: expected 1 or more, found 0";
  if (!claim.owner) return "owner: missing";
  return first_fault(name_fault("owner", claim.owner), name_fault("other", claim.other),
                     far_end_fault(claim), resume_fault(claim));
}

Checked<NamedClaim> with_names(const Claim& claim, const NodeNames& names) {
  const auto owner = names.name_of(claim.owner);
  const auto other = names.name_of(claim.other);
  for (const auto& [node, name] :
       {std::pair(claim.owner, &owner), std::pair(claim.other, &other)}) {
    if (node != NodeId::none && !*name) {
      return Problem{Fault::unknown_node, fmt::format("claim: node {} is not in the node list ({})",
                                                      index(node), names.text())};
    }
  }
  NamedClaim named{claim.epoch, claim.state, owner, other, claim.resume_owed};
  if (std::string fault = claim_fault(named); !fault.empty()) {
    return Problem{Fault::malformed, "claim: " + fault};
  }
  return named;
}

Checked<Claim> with_positions(const NamedClaim& named, const NodeNames& names) {
  if (std::string fault = claim_fault(named); !fault.empty()) {
    return Problem{Fault::malformed, "claim: " + fault};
  }
  Claim claim{named.epoch, named.state, NodeId::none, NodeId::none, named.resume_owed};
  for (const auto& [name, node] :
       {std::pair(&named.owner, &claim.owner), std::pair(&named.other, &claim.other)}) {
    if (!*name) continue;
    const auto id = names.id_of(**name);
    if (!id) {
      return Problem{Fault::unknown_node,
                     fmt::format("claim of epoch {} refers to node {}, which is not in the node "
                                 "list ({}): add it, or stop the domain there first",
                                 named.epoch, **name, names.text())};
    }
    *node = *id;
  }
  return claim;
}

// --- claim record --------------------------------------------------------------------------------

// The record as its text has it: nodes by name.
struct ClaimText {
  NamedClaim claim;
  std::string nonce;
  std::string writer;
  std::string resource;
  std::string uuid;
  std::string written;
};

template <>
struct RecordKind<ClaimText> {
  static constexpr Schema schema{"claim", 1, {}};
  static std::string fault_of(const ClaimText& text) {
    if (text.claim.state == ClaimState::none) return "claim.state: none is never written";
    std::string fault = claim_fault(text.claim);
    if (!fault.empty()) fault.insert(0, "claim.");
    return first_fault(fault, word_fault("nonce", text.nonce), word_fault("writer", text.writer),
                       word_fault("resource", text.resource), uuid_fault("uuid", text.uuid));
  }
};

}  // namespace xvm::records

template <>
struct xvm::json::Shape<xvm::records::ClaimText> {
  using T = records::ClaimText;
  static constexpr std::tuple fields{
      Field{"claim"sv, &T::claim},   Field{"nonce"sv, &T::nonce},
      Field{"writer"sv, &T::writer}, Field{"resource"sv, &T::resource},
      Field{"uuid"sv, &T::uuid},     Field{"written"sv, &T::written}};
};

namespace xvm::records {

Checked<std::string> print_claim(const ClaimRecord& record, const NodeNames& names) {
  const auto named = with_names(record.claim, names);
  if (!named) return named.error();
  return print_record(
      ClaimText{*named, record.nonce, record.writer, record.resource, record.uuid, record.written});
}

Checked<ClaimRecord> parse_claim(std::string_view text, std::uint32_t file_epoch,
                                 const NodeNames& names) {
  const auto read = parse_record<ClaimText>(text);
  if (!read) return read.error();
  if (read->claim.epoch != file_epoch) {
    return Problem{Fault::malformed, fmt::format("claim record: has epoch {}, but its file name "
                                                 "says {}; it may have been copied or renamed",
                                                 read->claim.epoch, file_epoch)};
  }
  const auto claim = with_positions(read->claim, names);
  if (!claim) return claim.error();
  return ClaimRecord{*claim, read->nonce, read->writer, read->resource, read->uuid, read->written};
}

Checked<NamedClaim> parse_named_claim(std::string_view text) {
  const auto read = parse_record<ClaimText>(text);
  if (!read) return read.error();
  return read->claim;
}

}  // namespace xvm::records
