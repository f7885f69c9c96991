#include "fakes/pacemaker/event.hpp"

namespace xvm::sim {

fakes::pacemaker::OnFail on_fail_of_refusal() { return fakes::pacemaker::OnFail::block; }

}  // namespace xvm::sim
