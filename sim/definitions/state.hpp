// What a world holds of one guest's definitions: what really happened to them (history.hpp), and
// the versions that the agent has stored (stores.hpp). Times are ticks of History::clock.
#pragma once

#include "model/definitions/version.hpp"
#include "model/invariants/superseded_boot.hpp"
#include "model/vocabulary/observation.hpp"

namespace xvm::sim {

// A definition. Images and edits are numbered as they are made; image 0: there is none.
struct Xml {
  std::uint8_t image = 0;
  std::uint8_t edit = 0;
  friend constexpr bool operator==(const Xml&, const Xml&) = default;
};

// A definitions::Version in a sixth of its size.
struct PackedVersion {
  std::uint32_t stamp = 0;
  std::uint16_t amendment = 0;
  NodeId home = NodeId::none;
  definitions::Phase phase = definitions::Phase::running;
  bool snapshots_away = false;
  std::array<std::uint8_t, 3> even{};  // always 0: no padding
  NodeSet clear{};
  Xml xml{};
  std::array<Xml, std::tuple_size_v<decltype(definitions::Version::former)>> former{};

  constexpr bool exists() const { return stamp != 0; }
  constexpr definitions::Number number() const { return {stamp, amendment}; }
  friend constexpr bool operator==(const PackedVersion&, const PackedVersion&) = default;
};

struct VersionStore {
  PackedVersion version{};
  Knowledge told{};  // for the judge alone
  friend constexpr bool operator==(const VersionStore&, const VersionStore&) = default;
};

struct NodeDefinitions {
  VersionStore own{};     // in its state directory
  VersionStore secret{};  // in its libvirt, where other nodes reach it
  definitions::NoticeState notice{};
  bool is_announced = false;  // `xvm change` runs here
  bool has_watcher = true;
  bool wakes_watcher = false;
  // Its hypervisor.
  Xml defined{};
  Xml live{};
  Xml sent{};  // by a define that waits in a frozen daemon
  Seen seen = Seen::absent;
  // For the judge.
  bool has_edit = false;  // `defined` was edited while shut off, and neither booted nor reported
  bool has_news = false;  // it saved a change that another node missed, and could write no notice
  std::uint32_t decided = 0;  // when it last chose a definition to boot
  Knowledge could_know{};     // then
  friend constexpr bool operator==(const NodeDefinitions&, const NodeDefinitions&) = default;
};

struct History {
  static constexpr std::size_t most_images = 24;

  std::uint32_t clock = 1;
  Xml current{.image = 1};
  Xml last{.image = 1};  // the highest numbers given out
  Xml migrating{};       // what the target of a migration will define
  std::uint8_t due_edit = 0;
  std::uint8_t reported_edit = 0;
  NodeId host = NodeId::none;          // where the guest executed last
  bool is_news = false;                // it changed, and nobody has had a chance to save that
  bool is_vetoed = false;              // a boot was, and nobody has booted or chosen since
  bool is_unconfirmed = false;         // an announced change, or a commit behind the cluster's back
  bool has_lost_records = false;       // since the last boot
  bool was_excused = false;            // Scene::is_excused, since then too
  std::array<std::uint8_t, 3> even{};  // always 0: no padding
  std::uint8_t overruled_image = 0;    // chosen, and then given up by a second choice
  std::uint8_t rival_edit = 0;       // made elsewhere while the guest ran behind the cluster's back
  std::uint8_t forked_edit = 0;      // the oldest, and a bit for each image, that people ran
  std::uint32_t forked_images = 0;   // ... beside `current` since the last boot
  std::uint32_t doubled_images = 0;  // the same, from the very definition of the guest
  std::uint32_t arrived = 0;         // on `host`
  std::uint32_t changed = 0;         // `host` or `current`
  Knowledge saved{};
  // By image.
  std::array<std::uint8_t, most_images> backing{};
  std::array<std::uint32_t, most_images> written{};
  std::array<std::uint32_t, most_images> left{};
  friend constexpr bool operator==(const History&, const History&) = default;
};

template <unsigned Nodes>
struct DefinitionsOf {
  History history{};
  // The directory. Where the cluster keeps the claims: the version that its notice is about.
  VersionStore shared{};
  std::array<NodeDefinitions, Nodes> nodes{};
  friend constexpr bool operator==(const DefinitionsOf&, const DefinitionsOf&) = default;
};

// What one choice did that S10 or L1 is about.
struct BootDeeds {
  std::array<std::uint8_t, enum_count<BootFinding>> boots{};
  bool is_needless_veto = false;
  std::uint8_t domain = 0;  // of a superseded boot or a needless veto
  NodeId node = NodeId::none;
};

}  // namespace xvm::sim
