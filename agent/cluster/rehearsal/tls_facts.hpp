// What only a node itself can tell `xvm check` about its certificates.
#pragma once

#include "model/text/json.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

struct TlsFacts {
  std::vector<std::string> faults{};     // of libvirt's list, which xvm certificates repairs
  std::vector<std::string> exposures{};  // that an administrator has configured
  std::vector<std::string> notes{};
  std::vector<std::string> admitted_nodes{};  // empty: xvm certificates keeps no list there
  std::string migration_fault{};              // why QEMU cannot use the certificates that it has
  friend bool operator==(const TlsFacts&, const TlsFacts&) = default;
};

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::TlsFacts> {
  using T = agent::TlsFacts;
  static constexpr std::tuple fields{
      Field{"faults"sv, &T::faults}, Field{"exposures"sv, &T::exposures},
      Field{"notes"sv, &T::notes}, Field{"admitted_nodes"sv, &T::admitted_nodes},
      Field{"migration_fault"sv, &T::migration_fault}};
};
