// Keeps Pacemaker from restarting a guest that a probe has found, for a reloadable parameter
// (model/node/probe_record.hpp). Any thread; each of Pacemaker's tools has the client's bound.
//
//   <op name="monitor" ...><instance_attributes id="web-monitor.xvm-reload"> xvm_reload=1
//   <primitive id="web" ...><instance_attributes id="web.xvm-reload"> xvm_reload=1
#pragma once

#include "agent/pacemaker/client.hpp"

#include <chrono>
#include <optional>

namespace xvm::agent::pacemaker {

// Takes the next step for all guests. True: call again, once Pacemaker has answered it.
bool advance_probe_records(const CrmClient& crm);

// Takes steps until that guest needs no more, or the time is up. Empty: all guests.
void allow_reloads(const CrmClient& crm, std::chrono::seconds timeout,
                   const std::string& resource = {});

// For held guests, whose parameters may have changed since their probe. Also in a busy cluster.
void prepare_end_of_hold(const CrmClient& crm);

// Whether a change of it would still restart the guest after allow_reloads(). Nothing: no answer.
std::optional<bool> restarts_for_parameter(const CrmClient& crm, const std::string& resource,
                                           const std::string& parameter);

}  // namespace xvm::agent::pacemaker
