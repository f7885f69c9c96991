// The text of one claim file: the claim, and who wrote it for which domain.
//
//   Checked<std::string> text = print_claim({.claim = next, .nonce = nonce, ...}, names);
//   Checked<ClaimRecord> newest = parse_claim(text, epoch_of_the_file_name, names);
#pragma once

#include "model/ports/cluster.hpp"
#include "model/text/foreign_text.hpp"
#include "model/text/json.hpp"
#include "model/vocabulary/claim.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::records {

// The name of a claim's file. Ten decimal digits with leading zeros, so that names sort by epoch,
// and exactly one name for each epoch: were "claim.7" a claim too, two writers could each link
// "epoch 7" and both win.
//
//   claim_name(7) == "claim.0000000007";   epoch_of_claim_name("claim.0000000007") == 7;
std::string claim_name(std::uint32_t epoch);

// Nothing for any other name (temporaries, copies, epoch 0, numbers beyond 32 bits).
std::optional<std::uint32_t> epoch_of_claim_name(std::string_view name);

// Node names and positions. Records name nodes, because positions move when a resource's node list
// is edited; the machines know positions only.
//
//   Checked<NodeNames> names = NodeNames::of({"n1", "n2"});
//   names->id_of("n2") == NodeId{1};   names->name_of(NodeId{0}) == "n1";
class NodeNames {
 public:
  // In the order of the resource's node list: 1..max_nodes different words.
  static Checked<NodeNames> of(std::vector<std::string> names);

  std::optional<NodeId> id_of(std::string_view name) const;
  std::optional<std::string> name_of(NodeId node) const;
  NodeSet all() const { return NodeSet::first(static_cast<unsigned>(names_.size())); }
  std::string text() const;  // "n1 n2", for errors

 private:
  explicit NodeNames(std::vector<std::string> names) : names_(std::move(names)) {}
  std::vector<std::string> names_;
};

// A claim with node names in place of positions, as records keep it, and the rules that every claim
// obeys.
//
//   Checked<NamedClaim> named = with_names(claim, names);
//   Checked<Claim> back = with_positions(*named, names);   // *back == claim
struct NamedClaim {
  std::uint32_t epoch = 0;
  ClaimState state = ClaimState::none;
  std::optional<std::string> owner;
  std::optional<std::string> other;
  bool resume_owed = false;

  friend bool operator==(const NamedClaim&, const NamedClaim&) = default;
};

// What is wrong with a claim (vocabulary/claim.hpp makes only good ones); empty: nothing.
//   none: epoch 0 and nothing else            held: owner; other if it came by migration;
//   moving, post-copy: owner and other          resume_owed only with other
//   released, condemned: owner alone
std::string claim_fault(const NamedClaim& claim);

// Fault::unknown_node: a node that is not in the node list (a claim may outlive an edit of the
// list).
Checked<NamedClaim> with_names(const Claim& claim, const NodeNames& names);
Checked<Claim> with_positions(const NamedClaim& claim, const NodeNames& names);

}  // namespace xvm::records

template <>
struct xvm::json::Shape<xvm::records::NamedClaim> {
  using T = records::NamedClaim;
  static constexpr std::tuple fields{Field{"epoch"sv, &T::epoch}, Field{"state"sv, &T::state},
                                     Field{"owner"sv, &T::owner}, Field{"other"sv, &T::other},
                                     Field{"resume_owed"sv, &T::resume_owed}};
};

namespace xvm::records {

struct ClaimRecord {
  Claim claim{};         // never ClaimState::none: no claim is no file
  std::string nonce{};   // a word that no other write ever uses
  std::string writer{};  // name of the node that linked the file
  std::string resource{};
  std::string uuid{};     // of the domain
  std::string written{};  // wall time as text; for people only, nothing is computed from it

  friend bool operator==(const ClaimRecord&, const ClaimRecord&) = default;
};

Checked<std::string> print_claim(const ClaimRecord& record, const NodeNames& names);

// `file_epoch` is the epoch of the file's name: a file that was copied or renamed by hand is
// refused.
Checked<ClaimRecord> parse_claim(std::string_view text, std::uint32_t file_epoch,
                                 const NodeNames& names);

// The claim with its nodes by name, also those that have left the node list since.
Checked<NamedClaim> parse_named_claim(std::string_view text);

}  // namespace xvm::records
