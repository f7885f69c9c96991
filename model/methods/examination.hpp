// What a probe makes of a guest's storage and heartbeat (R13, R20; ON_IO_ERROR, HEARTBEAT).
//
//   if (needs_examination(setting, found, waits_for_disk)) ...
//   judge_examined(setting, found, waits_for_disk, examined) -> {ProbeMove::resume}
#pragma once

#include "model/methods/health.hpp"
#include "model/ports/examination.hpp"

namespace xvm {

// `found`: the verdict so far. `waits_for_disk`: an I/O error has paused the guest.
bool needs_examination(const Setting& setting, const ProbeVerdict& found, bool waits_for_disk);

ProbeVerdict judge_examined(const Setting& setting, ProbeVerdict found, bool waits_for_disk,
                            const Examined& examined);

}  // namespace xvm
