// How the trace spells the vocabulary's own types: a node is its position or null, a set is the
// list of what it holds.
//
//   dump(NodeId::none) == "null";   dump(NodeSet::first(2)) == "[0,1]"
#pragma once

#include "model/ports/hypervisor.hpp"
#include "model/ports/inspection.hpp"
#include "model/text/json.hpp"
#include "model/vocabulary/claim.hpp"
#include "model/vocabulary/observation.hpp"

#include <type_traits>
#include <variant>

namespace xvm::json {

// A std::variant of shaped structs as one JSON object: "kind" names the alternative, its fields
// stand beside it.
//
//   encode_variant(out, Event{Expired{Timer::repeat}})  ->  {"kind":"expired","timer":"repeat"}
template <class Variant>
void encode_variant(Out& object, const Variant& value) {
  std::visit(
      [&](const auto& alternative) {
        using T = std::decay_t<decltype(alternative)>;
        encode_text(add_member(object, "kind"), Shape<T>::kind);
        json::encode(object, alternative);
      },
      value);
}

namespace detail {

template <class... T>
constexpr bool kinds_are_distinct(std::type_identity<std::variant<T...>>) {
  const auto uses = [](std::string_view kind) { return (0 + ... + int{Shape<T>::kind == kind}); };
  return ((uses(Shape<T>::kind) == 1) && ...);
}

template <class T, class Variant>
bool decode_alternative(const In& in, Variant& value, Decoding& how) {
  T alternative{};
  if (!json::decode(in, alternative, how)) return false;
  value = std::move(alternative);
  return true;
}

template <class... T>
bool decode_kind(std::string_view kind, const In& in, std::variant<T...>& value, Decoding& how,
                 bool& known) {
  bool read = false;
  known =
      ((Shape<T>::kind == kind && ((read = decode_alternative<T>(in, value, how)), true)) || ...);
  return read;
}

}  // namespace detail

// `what` names the variant in errors: "event".
template <class Variant>
bool decode_variant(const In& in, Variant& value, std::string_view what, Decoding& how) {
  static_assert(detail::kinds_are_distinct(std::type_identity<Variant>{}));
  const In* kind = member(in, "kind", how);
  if (kind == nullptr) return false;
  bool known = false;
  std::string name;
  const bool read =
      json::decode(*kind, name, how) && detail::decode_kind(name, in, value, how, known);
  if (read || known) return read;
  refuse(how, *kind, fmt::format("a known kind of {}", what));
  return at_key(how, "kind");
}

template <>
struct Shape<Observation> {
  static constexpr std::tuple fields{
      Field{"activity"sv, &Observation::activity}, Field{"pause"sv, &Observation::pause},
      Field{"off"sv, &Observation::off}, Field{"defined"sv, &Observation::defined}};
};

template <>
struct Codec<NodeId> {
  static void encode(Out& out, NodeId node) {
    if (node != NodeId::none) encode_number(out, index(node));
  }
  static bool decode(const In& in, NodeId& node, Decoding& how) {
    if (is_null(in)) {
      node = NodeId::none;
      return true;
    }
    std::uint64_t number = 0;
    if (!decode_number(in, max_nodes - 1, number, how)) {
      return refuse(how, in, fmt::format("a node 0..{} or null", max_nodes - 1));
    }
    node = static_cast<NodeId>(number);
    return true;
  }
};

template <>
struct Codec<NodeSet> {
  static void encode(Out& out, NodeSet nodes) {
    make_list(out);
    for (NodeId node : nodes) json::encode(add_item(out), node);
  }
  static bool decode(const In& in, NodeSet& nodes, Decoding& how) {
    std::vector<NodeId> list;
    if (!json::decode(in, list, how)) return false;
    nodes = NodeSet{};
    for (NodeId node : list) {
      if (node == NodeId::none) return refuse(how, in, "a list of nodes without null");
      nodes = nodes.with(node);
    }
    return true;
  }
};

// A set of enumerators with `with(E)` and a membership test.
template <class Set, class E, bool (Set::*Contains)(E) const>
struct EnumSetCodec {
  static void encode(Out& out, Set set) {
    make_list(out);
    for (std::size_t i = 0; i < enum_count<E>; ++i) {
      const auto member = static_cast<E>(i);
      if ((set.*Contains)(member)) json::encode(add_item(out), member);
    }
  }
  static bool decode(const In& in, Set& set, Decoding& how) {
    std::vector<E> list;
    if (!json::decode(in, list, how)) return false;
    set = Set{};
    for (E member : list) set = set.with(member);
    return true;
  }
};

template <>
struct Codec<TargetReport> : EnumSetCodec<TargetReport, TargetFault, &TargetReport::has> {};
template <>
struct Codec<FindingSet> : EnumSetCodec<FindingSet, Finding, &FindingSet::contains> {};

}  // namespace xvm::json
