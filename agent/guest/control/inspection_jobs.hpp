// What validate looks at and how the plugin probe is run, as the functions that the jobs call on
// workers (2008 design, sections 3 and 6). The functions run on workers and capture shared state
// only.
//
//   tools.inspect = inspection_for(inspection_input(prepared, make), log);
#pragma once

#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/driver/job.hpp"
#include "agent/guest/driver/log.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/inspection/inspection.hpp"

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace xvm::agent {

// Why a guest could not run on a node, known long before it has to: each node looks at itself
// whenever it validates or sweeps, and leaves what it found in ADMIN (`lacks.NODE`), where `xvm
// status` and `xvm plan` read it on any node. Whatever goes wrong with that costs a method nothing.
// Main thread; waits for libvirt and ADMIN within the time of the method.
//
//   for (const std::string& lack : keep_lacks(prepared, time)) log->warning(lack);
//   read_lacks("/global/xvm/web-rs")    // {"n3", {"no /srv/iso/tools.iso"}}
struct KeptLacks {
  std::string resource{};
  std::string node{};
  std::vector<std::string> lacks{};  // none: the guest can run there
  std::string looked{};              // wall time as text; for people only
};

// What this node lacks for the guest.
std::vector<std::string> keep_lacks(const Prepared& prepared, const CallTime& time);

// By node; those that lack nothing are left out.
std::map<std::string, std::vector<std::string>> read_lacks(const std::string& folder);

}  // namespace xvm::agent

template <>
struct xvm::records::RecordKind<xvm::agent::KeptLacks> {
  static constexpr Schema schema{"lacks", 1, {}};
  static std::string fault_of(const agent::KeptLacks&) { return {}; }
};

template <>
struct xvm::json::Shape<xvm::agent::KeptLacks> {
  using T = agent::KeptLacks;
  static constexpr std::tuple fields{Field{"resource"sv, &T::resource}, Field{"node"sv, &T::node},
                                     Field{"lacks"sv, &T::lacks}, Field{"looked"sv, &T::looked}};
};

namespace xvm::agent {

// The questions of agent/guest/inspection, asked of this resource's hypervisors and files.
InspectionInput inspection_input(const Prepared& prepared, const Hypervisors::Make& make);

std::function<Answer(Subject)> inspection_for(InspectionInput input,
                                              const std::shared_ptr<Log>& log);

// For a start, which says only what it refuses.
std::function<Answer(Subject)> admission_for(InspectionInput input);

// A plugin is killed in time for the probe to say so, should PLUGIN_TIMEOUT be longer than what is
// left by then: nobody else would end it.
std::function<Answer()> plugin_for(const Prepared& prepared, const Setting& setting,
                                   const std::shared_ptr<Log>& log, const CallTime& time);

}  // namespace xvm::agent
