#include "agent/guest/driver/reason_words.hpp"

#include "model/vocabulary/enum_text.hpp"

#include <fmt/format.h>
#include <array>

namespace xvm::agent {

namespace {

// In the order of Reason; xvm-parameters writes them into docs/manual/messages.md.
constexpr std::array reason_words{
    ReasonWords{"no reason given", "nothing"},
    ReasonWords{"the guest was started on this node", "nothing"},
    ReasonWords{"the guest was already running on this node and was adopted", "nothing"},
    ReasonWords{"a migration left the guest here; this start only verified it", "nothing"},
    ReasonWords{"the guest is on this node, but paused", "virsh resume when it may continue"},
    ReasonWords{"cannot read the claims",
                "mount ADMIN and create the resource's directory; damaged claim: see repairs; then "
                "clrg switch -n NODE",
                "start Pacemaker on this node; if admin is set, mount it and create the resource's "
                "directory"},
    ReasonWords{
        "cannot write the claim",
        "check that ADMIN is not full, read-only or root-squashed; then start the resource again"},
    ReasonWords{"the named node did not confirm that the guest is off, or left with it",
                "start libvirtd there and check PEER_URI, or fence it"},
    ReasonWords{"the named node has the guest, and the cluster confirms that or did not answer",
                "clrg status; stop the wrong instance",
                "crm_resource --refresh; stop the wrong instance"},
    ReasonWords{"the local hypervisor is unresponsive", "restart libvirtd; guests keep running"},
    ReasonWords{"no reachable node defines the guest, and no definition is stored",
                "define it with virsh define, or see repairs, a lost definition"},
    ReasonWords{"cannot save the definition in ADMIN or on this node",
                "check free space and permissions in ADMIN and the state directory"},
    ReasonWords{"the guest was created, but was not seen running",
                "look for disk, memory or lock errors in /var/log/libvirt/"},
    ReasonWords{"no migrated guest arrived on this node", "nothing", "nothing: Pacemaker boots it"},
    ReasonWords{"the guest has a managed save image on the named node",
                "virsh start it there, or virsh managedsave-remove; then start the resource"},
    ReasonWords{"the guest's state changed at each of 40 checks",
                "find out what else keeps starting or stopping it"},
    ReasonWords{"the guest is off on this node", "nothing"},
    ReasonWords{"there was nothing to stop on this node", "nothing"},
    ReasonWords{"the guest has migrated to another node", "nothing"},
    ReasonWords{"the guest was still running when the timeout expired",
                "see repairs, a failed stop"},
    ReasonWords{"a job of this guest has not ended (backup, migration, hung libvirt)",
                "virsh domjobabort; then stop again"},
    ReasonWords{"the migration failed; the guest was left running (ON_MIGRATE_FAIL=stay)",
                "fix the cause; clrs clear -f STOP_FAILED; migrate again",
                "fix the cause; migrate again"},
    ReasonWords{"no other node could boot the guest, so it was left running",
                "fix what the others lack; clrs clear -f STOP_FAILED; migrate again",
                "fix what the others lack (xvm check lists it); migrate again"},
    ReasonWords{"the migration was cancelled; the guest was left running", "nothing"},
    ReasonWords{"the migration's outcome is unknown: one node is unreachable",
                "bring that node back or fence it; the next stop, start or boot finishes it"},
    ReasonWords{"the migration failed; the guest was left running",
                "fix the cause (see messages, refused targets); migrate again"},
    ReasonWords{"the guest has stopped or crashed, and runs on neither node of its migration",
                "start it"},
    ReasonWords{"the guest is running", "nothing"},
    ReasonWords{"the guest is paused or migrating",
                "virsh domstate --reason tells why; an I/O error also pauses it"},
    ReasonWords{"the hypervisor has been unresponsive for less than UNKNOWN_GRACE",
                "restart libvirtd"},
    ReasonWords{"the hypervisor is unresponsive, and the guest's state is unknown",
                "restart libvirtd; the guest is being restarted"},
    ReasonWords{"the hypervisor is unresponsive, but the guest's emulator is running",
                "restart libvirtd; the guest is not affected"},
    ReasonWords{"the hypervisor is unresponsive, and the guest's emulator is gone",
                "nothing: it is restarted"},
    ReasonWords{"the guest is off: it was shut down, or its host was reset",
                "nothing: it is restarted; to leave it off, disable the resource"},
    ReasonWords{"the guest crashed or is being destroyed",
                "nothing: it is restarted; check its console"},
    ReasonWords{"the guest is not defined on this node",
                "nothing: it is restarted; find out who undefined or migrated it"},
    ReasonWords{"the guest powered off (or virsh shutdown was run) and stays off: ON_POWEROFF=stay",
                "to boot it: clrs disable, then clrs enable", "nothing; virsh start boots it"},
    ReasonWords{"the guest runs here although another node holds the claim",
                "see repairs, split brain"},
    ReasonWords{"the plugin's exit status is the result", "read the plugin's output in the log"},
    ReasonWords{"the plugin did not finish within PLUGIN_TIMEOUT, which counts as 50",
                "check whether the guest is overloaded"},
    ReasonWords{"cannot run the plugin",
                "check the path and permissions of PLUGIN_PROBE on this node"},
    ReasonWords{"the plugin fails, but PROBE_GRACE has not expired", "nothing"},
    ReasonWords{"validation found no error", "read its warnings"},
    ReasonWords{"validation found a problem with this node", "see messages, findings"},
    ReasonWords{"validation found a problem with the guest", "see messages, findings"},
    ReasonWords{"validation found a problem with ADMIN", "see messages, findings"},
    ReasonWords{"validation found a problem with the settings", "see messages, findings"},
    ReasonWords{"there is nothing to clean up", "nothing"},
    ReasonWords{"an interrupted migration was finished", "nothing"},
    ReasonWords{"a stale definition or instance was removed; its definition was saved first",
                "nothing"},
    ReasonWords{"a stale definition, claim or instance could not be removed yet",
                "xvm reconcile when the hypervisor and ADMIN are available"},
    ReasonWords{"another action is in progress for this guest, such as a start (see probes)",
                "nothing; its log tells what it waits for"},
    ReasonWords{"split brain: two nodes run the guest", "act at once: see repairs, split brain"},
    ReasonWords{"a newer definition exists, and this node cannot fetch it",
                "bring back the node that has it, or choose one with xvm definition"},
    ReasonWords{"a node failed during xvm change or lost its records: the disks are unknown",
                "bring that node back, or choose with xvm definition"},
    ReasonWords{"another image may hold the guest's last writes",
                "choose the image with xvm definition"},
    ReasonWords{"a disk stayed locked by another process, or by a node that failed",
                "stop what uses the image; with NFS 3, see storage"},
    ReasonWords{"a disk is missing, unresponsive or unreadable on that node",
                "mount it, restore its path, or start its pool (virsh pool-start)"},
    ReasonWords{"a DRBD peer stayed Primary",
                "drbdadm secondary there, if the guest does not run there"},
    ReasonWords{"this side of the DRBD mirror may lack writes",
                "bring back the other side, or see drbd"},
    ReasonWords{"the guest's writes do not reach every side of its DRBD mirror",
                "reconnect DRBD; until it is in sync the guest does not migrate"},
    ReasonWords{"no monitor had found the guest failed, so the stop was refused",
                "nothing: the service ha-xvm clears the failure"},
    ReasonWords{"the guest's TPM state or UEFI variables are out of reach, or in doubt",
                "bring back the node that has it, or see xvm status"},
};
static_assert(reason_words.size() == enum_count<Reason>);

}  // namespace

std::string ReasonWords::remedy_in_full(bool pacemaker) const {
  const std::string text(remedy_under(pacemaker));
  const bool names_a_page = text.find("see ") != std::string::npos;
  return names_a_page ? fmt::format("{} (in {})", text, manual_folder) : text;
}

const ReasonWords& words_of(Reason reason) {
  return reason_words.at(static_cast<std::size_t>(reason));
}

}  // namespace xvm::agent
