// What really happened to a guest's definition, and who could have been told of it: the side of
// S10 that asks nothing of model/definitions.
#pragma once

#include "sim/definitions/scene.hpp"

namespace xvm::sim {

// `image` is an overlay of `base`, directly or not.
bool lies_on(const History& h, std::uint8_t image, std::uint8_t base);

// That edit and later ones knew nothing of the guest that runs, or it nothing of them.
void note_rival(History& h, std::uint8_t edit);

// From now on this is what the guest is, whatever it was.
void make_current(const Scene& s, Xml xml);

// The running guest changes. If a person started it there and the stores do not know that yet, it
// looks like a copy from another file: a fork.
void note_change(const Scene& s, Xml xml);

// What `s.self` does. Each is a chance to tell every store that it can reach.
void note_look(const Scene& s, NodeId n);     // it reads the definition on `n`
void note_removal(const Scene& s, NodeId n);  // ... and is about to remove or replace it
void note_known(const Scene& s);              // it knows what the guest is

// It chooses a definition to boot.
void note_decision(const Scene& s);

}  // namespace xvm::sim
