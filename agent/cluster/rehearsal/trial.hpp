// What `xvm check --rehearse` asks a node's service to try, and what came of it.
#pragma once

#include "model/text/json.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent {

enum class TrialType : std::uint8_t {
  start,
  migration,
  fencing,
  dependency,
  storage,
  network,
  tools
};

struct Trial {
  TrialType type = TrialType::start;
  std::string subject{};  // a kind, the node to be fenced, a resource, directory or network
  std::string target{};   // the other node, the fence device or the marker
  std::string failure{};  // empty: it worked
  std::uint64_t time_s = 0;
  friend bool operator==(const Trial&, const Trial&) = default;
};

// As the target of a trial, whose failure then says why.
inline constexpr const char* not_tried = "not tried";

struct TriedDisk {
  std::string subject{};  // of its trial
  std::string target{};   // "vda"
  std::string emulator{};
  std::string xml{};
  friend bool operator==(const TriedDisk&, const TriedDisk&) = default;
};

struct StandIn {
  std::string kind{};                  // the same for guests that would fare the same
  std::string xml{};                   // without a name or UUID
  std::string nvram{};                 // the guest's own file, which is only read
  std::string settings{};              // of its migrations, as a configuration file
  std::vector<std::string> targets{};  // nodes
};

// A file that another node has just created beside a disk.
struct StorageMarker {
  std::string disk{};
  std::string name{};
};

// A bridge or a libvirt network that guests expect to be the same on these nodes.
struct SharedNetwork {
  std::string name{};
  bool is_bridge = true;
  std::vector<std::string> peers{};

  std::string subject() const { return (is_bridge ? "bridge " : "network ") + name; }
};

struct RehearsalOrder {
  std::vector<StandIn> stand_ins{};
  std::vector<std::string> fence_targets{};
  std::vector<std::string> dependencies{};  // resources
  std::vector<StorageMarker> markers{};
  bool is_complete = false;  // of all guests: earlier results are dropped
  std::vector<SharedNetwork> networks{};
  std::vector<TriedDisk> disks{};
  std::vector<Trial> results{};  // of what another node has tried here
};

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::Trial> {
  using T = agent::Trial;
  static constexpr std::tuple fields{Field{"type"sv, &T::type}, Field{"subject"sv, &T::subject},
                                     Field{"target"sv, &T::target}, Field{"failure"sv, &T::failure},
                                     Field{"time_s"sv, &T::time_s}};
};
template <>
struct xvm::json::Shape<xvm::agent::TriedDisk> {
  using T = agent::TriedDisk;
  static constexpr std::tuple fields{Field{"subject"sv, &T::subject}, Field{"target"sv, &T::target},
                                     Field{"emulator"sv, &T::emulator}, Field{"xml"sv, &T::xml}};
};
template <>
struct xvm::json::Shape<xvm::agent::StandIn> {
  using T = agent::StandIn;
  static constexpr std::tuple fields{Field{"kind"sv, &T::kind}, Field{"xml"sv, &T::xml},
                                     Field{"nvram"sv, &T::nvram}, Field{"settings"sv, &T::settings},
                                     Field{"targets"sv, &T::targets}};
};
template <>
struct xvm::json::Shape<xvm::agent::StorageMarker> {
  using T = agent::StorageMarker;
  static constexpr std::tuple fields{Field{"disk"sv, &T::disk}, Field{"name"sv, &T::name}};
};
template <>
struct xvm::json::Shape<xvm::agent::SharedNetwork> {
  using T = agent::SharedNetwork;
  static constexpr std::tuple fields{Field{"name"sv, &T::name}, Field{"bridge"sv, &T::is_bridge},
                                     Field{"peers"sv, &T::peers}};
};
template <>
struct xvm::json::Shape<xvm::agent::RehearsalOrder> {
  using T = agent::RehearsalOrder;
  static constexpr std::tuple fields{
      Field{"stand_ins"sv, &T::stand_ins},       Field{"fence_targets"sv, &T::fence_targets},
      Field{"dependencies"sv, &T::dependencies}, Field{"markers"sv, &T::markers},
      Field{"complete"sv, &T::is_complete},      Field{"networks"sv, &T::networks},
      LaterField{"disks"sv, &T::disks},          LaterField{"results"sv, &T::results}};
};
