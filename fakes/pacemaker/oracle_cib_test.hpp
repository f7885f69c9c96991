// A state of the model as a CIB, with its histories. A node that has yet to join is written as a
// member without any. The storage is the clone of "fs"; the address of "r1" is "r1-ip".
//
//   cib_of(state).save_file("cib.xml");
#pragma once

#include "fakes/pacemaker/state.hpp"

#include <pugixml.hpp>

namespace xvm::fakes::pacemaker {

using OracleState = StateOf<6, 9>;

pugi::xml_document cib_of(const OracleState& s);

}  // namespace xvm::fakes::pacemaker
