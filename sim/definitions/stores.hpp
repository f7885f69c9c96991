// The agent's stores of versions in a simulated world: each request takes a census, asks
// model/definitions and does as it is told, as agent/guest/definitions does on real nodes.
#pragma once

#include "sim/definitions/scene.hpp"

namespace xvm::sim {

// Of the newest version that `s.self` can fetch.
Xml newest_stored(const Scene& s);

// xvm definition --use
void store_choice(const Scene& s, Xml chosen);

}  // namespace xvm::sim
