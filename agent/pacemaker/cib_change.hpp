// The one way in which a whole configuration is written: plan from one reading, commit on the
// condition that nobody else has written since, and otherwise plan again.
#pragma once

#include <functional>
#include <string>

namespace xvm::agent {

struct NextCib {
  std::string configuration{};  // empty: nothing to write
  std::string refusal{};        // final
  std::string waits_for{};      // it is planned again, also after a write
  std::string present{};        // from which it was planned
};

// It must plan nothing once its change is in the CIB: the answer to a write can be lost.
using CibPlanner = std::function<NextCib()>;
// Pauses. False: the time is up.
using Retry = std::function<bool()>;

// Returns why the change was not made. `Client`: a CrmClient, or what a test has in its place.
template <class Client>
std::string change_cib(Client&& client, const CibPlanner& plan, const Retry& retry = {}) {
  for (;;) {
    const NextCib next = plan();
    if (!next.refusal.empty()) return next.refusal;
    std::string error;
    if (!next.configuration.empty()) error = client.commit(next.present, next.configuration);
    if (error.empty()) error = next.waits_for;
    if (error.empty() || !retry || !retry()) return error;
  }
}

}  // namespace xvm::agent
