#!/usr/bin/python3
"""ci/benchmarks/many_guests.py LAB COUNT RUNS: so many guests on three nodes, under our agent and
then, in a new cluster without our package, under VirtualDomain: the start of all, CPU time in the
minute after it and when idle, and the drain of a node.

A guest's boot sector halts, so what is timed is Pacemaker, the agent and libvirt. Times are those
of Pacemaker's logs. Exit 0: within the limits; 1: above; 2: something failed; 3: not possible here.
"""
import contextlib
import glob
import os
import re
import signal
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass

from cluster_cpu import Meter
from comparison import compare, load_average, print_heading
from lab_nodes import Node
from log_file import LogFile
from pacemaker_lab import PATIENCE_S, LabError, PacemakerLab, leader_in, wait_for

OURS, THEIRS = "ha-xvm", "VirtualDomain"
FIRST_S, IDLE_S = 60, 60
# Each node looks once at each new guest of the others, a few at a time, and then once an hour.
SETTLED_AFTER_S = 30  # without such a look; the service pauses for 10 s between them
TOP_PROGRAMS = 6
DRAIN, IDLE = "drain of a node, s", "idle, % of a CPU"
LIMITS = {DRAIN: 0.9, IDLE: 0.5}  # ours to theirs
RESULT = re.compile(r"^(\w+ +\d+ [\d:]+)(\.\d+) .*Result of (start|stop|migrate_to|migrate_from) "
                    r"operation for (g\d+) on \S+: (\w+)", re.M)
# Pacemaker also plans by its clock, and "aborts" a transition that has ended.
ABORT = re.compile(r"Transition \d+ aborted.*complete=false")
HALTING_SECTOR = b"\xfa\xf4\xeb\xfd".ljust(510, b"\0") + b"\x55\xaa"  # cli; hlt; jmp to the hlt
# VirtualDomain finds the name only on a line of its own.
DOMAIN = """<domain type='qemu'>
<name>{name}</name>
<uuid>6a1f0000-0000-4000-8000-{number:012}</uuid><memory unit='MiB'>16</memory>
<os><type arch='x86_64' machine='pc'>hvm</type></os>
<devices><emulator>/usr/bin/qemu-system-x86_64</emulator>
<disk type='file' device='disk'><driver name='qemu' type='raw' cache='none'/>
<source file='{disk}'/><target dev='vda'/><readonly/></disk>
<controller type='usb' model='none'/><memballoon model='none'/></devices></domain>
"""


def primitive(agent: str, name: str, file: str) -> str:
    """With the monitor's interval and timeout that each agent advises."""
    if agent == OURS:
        kind, monitor = "provider='ha-xvm' type='guest'", "interval='1s' timeout='60s'"
        values = {"domain": file, "peer_uri": "qemu+tcp://%n/system"}
    else:
        kind, monitor = "provider='heartbeat' type='VirtualDomain'", "interval='10s' timeout='30s'"
        values = {"config": file, "hypervisor": "qemu:///system", "migration_transport": "tcp",
                  **{f"autoset_utilization_{what}": "false"
                     for what in ("cpu", "hv_memory", "host_memory")}}
    pairs = "".join(f"<nvpair id='{name}-{key}' name='{key}' value='{value}'/>"
                    for key, value in {**values, "force_stop": "true"}.items())
    operations = "".join(f"<op id='{name}-{op}' name='{op}' interval='0' timeout='300s'/>"
                         for op in ("start", "stop", "migrate_to", "migrate_from"))
    return (f"<primitive id='{name}' class='ocf' {kind}>"
            f"<instance_attributes id='{name}-p'>{pairs}</instance_attributes>"
            f"<meta_attributes id='{name}-m'>"
            f"<nvpair id='{name}-live' name='allow-migrate' value='true'/></meta_attributes>"
            f"<operations>{operations}<op id='{name}-monitor' name='monitor' "
            f"{monitor}/></operations></primitive>")


def write_guests(folder: str, agent: str, names: list[str], first_number: int = 0) -> str:
    """Returns the file with their resources."""
    os.makedirs(folder)
    os.chmod(folder, 0o755)
    for number, name in enumerate(names, first_number):
        with open(f"{folder}/{name}.raw", "wb") as disk:
            disk.write(HALTING_SECTOR)
            disk.truncate(1 << 20)
        with open(f"{folder}/{name}.xml", "w", encoding="utf-8") as file:
            file.write(DOMAIN.format(name=name, number=number + 1, disk=disk.name))
    with open(folder + "/resources.xml", "w", encoding="utf-8") as file:
        file.write("<resources>" + "".join(primitive(agent, name, f"{folder}/{name}.xml")
                                           for name in names) + "</resources>")
    return file.name


def arrived_live(node: Node, guest: str) -> bool:
    with open(f"{node.root()}/run/libvirt/qemu/{guest}.pid", encoding="ascii") as pid, \
            open(f"{node.root()}/proc/{pid.read().strip()}/cmdline", "rb") as words:
        return b"-incoming" in words.read().split(b"\0")


def is_reconciling(node: Node) -> bool:
    for path in glob.glob(f"{node.root()}/proc/[0-9]*/cmdline"):
        with contextlib.suppress(OSError), open(path, "rb") as words:
            if b"\0reconcile\0" in words.read():
                return True
    return False


@dataclass
class Phase:
    ended_by_guest_s: dict[str, float]  # the last result of an action
    aborts: list[str]

    @property
    def ended_s(self) -> float:
        return max(self.ended_by_guest_s.values())


class Run:
    def __init__(self, lab: PacemakerLab, agent: str, count: int) -> None:
        self.lab, self.agent = lab, agent
        self.guests = [f"g{number + 1}" for number in range(count)]
        self.logs = [LogFile(node.folder + "/cluster-log/pacemaker.log")
                     for node in lab.nodes.values()]
        self.figures: dict[str, float] = {}
        self.programs: list[tuple[str, float]] = []

    def news(self) -> str:
        return "".join(log.news() for log in self.logs)

    def rest(self) -> str:
        """Returns the node that plans."""
        leaders = []

        def is_at_rest() -> bool:
            status = self.lab.status_at_rest(set(self.lab.powered()))
            if status is not None:
                if (failure := status.find("failures/failure")) is not None:
                    raise LabError(f"an action of {self.agent} failed: {failure.attrib}")
                leaders.append(leader_in(status))
            return status is not None

        wait_for("the cluster is at rest", is_at_rest)
        return leaders[0]

    def follow(self, guests: set[str], at_arrival: Callable[[], object] = lambda: None) -> Phase:
        """Asks Pacemaker nothing before these guests have arrived: that would slow it down."""
        texts, awaited = [], set(guests)

        def have_arrived() -> bool:
            texts.append(self.news())
            awaited.difference_update(
                guest for _, _, action, guest, result in RESULT.findall(texts[-1])
                if action in ("start", "migrate_from") and result.lower() == "ok")
            return not awaited

        wait_for(f"{len(guests)} guests of {self.agent} run", have_arrived,
                 PATIENCE_S + 10 * len(guests), 0.2)
        at_arrival()
        time.sleep(1)  # for the last stop
        self.rest()
        text, year = "".join(texts) + self.news(), time.localtime().tm_year
        results = sorted((time.mktime(time.strptime(f"{year} {when}", "%Y %b %d %H:%M:%S"))
                          + float(fraction), guest)
                         for when, fraction, _, guest, _ in RESULT.findall(text))
        return Phase({guest: at_s for at_s, guest in results}, ABORT.findall(text))

    def note(self, what: str, began_s: float, phase: Phase, short: str) -> None:
        self.figures[what] = phase.ended_s - began_s
        self.figures[f"  aborts during the {short}"] = len(phase.aborts)
        for abort in phase.aborts:
            print(f"{self.agent}: {abort}", file=sys.stderr)
        print(f"{self.agent}: {short} in {self.figures[what]:.1f} s", file=sys.stderr, flush=True)

    def start(self) -> None:
        file = write_guests(self.lab.folder + "/tmp/many", self.agent, self.guests)
        self.news()
        began_s, meters = time.time(), []
        self.lab.on("n1", "cibadmin", "--modify", "--allow-create", "--scope", "resources",
                    "--xml-file", file)
        phase = self.follow(set(self.guests), lambda: meters.append(Meter(self.lab.nodes.values())))
        self.note("start of all, s", began_s, phase, "start")
        time.sleep(max(0, meters[0].began_s + FIRST_S - time.monotonic()))
        self.figures["first minute after it, % of a CPU"] = meters[0].total()
        self.programs = meters[0].programs()[:TOP_PROGRAMS]

    def await_sweeps(self, quiet_s: float) -> None:
        seen_s = [time.monotonic()]

        def has_settled() -> bool:
            if any(is_reconciling(node) for node in self.lab.nodes.values()):
                seen_s[0] = time.monotonic()
            return time.monotonic() - seen_s[0] > quiet_s

        wait_for("the services have settled", has_settled, PATIENCE_S + 10 * len(self.guests), 0.2)

    def idle(self) -> None:
        meter = Meter(self.lab.nodes.values())
        self.await_sweeps(SETTLED_AFTER_S)
        self.figures["until it has settled, % of a CPU"] = meter.total()
        meter = Meter(self.lab.nodes.values())
        time.sleep(IDLE_S)
        self.figures[IDLE] = meter.total()

    def guests_of(self, name: str) -> set[str]:
        guests = set(self.lab.nodes[name].guests())
        if not guests:
            raise LabError(f"{name} has no guest of {self.agent}: use more guests")
        self.news()
        return guests

    def drain(self, name: str) -> None:
        guests, began_s = self.guests_of(name), time.time()
        self.lab.on(name, "crm_standby", "--node", name, "--update", "on")
        self.note(DRAIN, began_s, self.follow(guests), "drain")
        self.figures["  guests drained"] = len(guests)
        rebooted = sorted(guest for node in self.lab.nodes.values()
                          for guest in guests & set(node.guests()) if not arrived_live(node, guest))
        if rebooted:
            raise LabError(f"the drain under {self.agent} rebooted {', '.join(rebooted)}")
        self.lab.on(name, "crm_standby", "--node", name, "--delete")
        self.rest()

    def measure(self) -> None:
        self.lab.ignore_load()
        self.lab.set_property("migration-limit", "2")
        # Not the node that plans.
        other, drained = sorted(set(self.lab.nodes) - {self.rest()})
        # Without resources of other kinds there, both agents get the same share of guests.
        self.lab.on("n1", "crm_resource", "--resource", "fencing", "--ban", "--node", other)
        self.lab.on("n1", "crm_resource", "--resource", "fencing", "--ban", "--node", drained)
        self.rest()
        self.start()
        self.idle()
        self.drain(drained)


def run_under(lab: PacemakerLab, agent: str, count: int) -> Run:
    if agent == THEIRS:  # where no program is built, the nodes get no package of ours
        os.environ["XVM_PROGRAMS"] = lab.folder + "/no-programs"
    try:
        if code := lab.up("--guests", "", "--agent", agent):
            sys.exit(3 if code == 3 else 2)
        run = Run(lab, agent, count)
        run.measure()
        return run
    finally:
        lab.call("lab", "down")
        os.environ.pop("XVM_PROGRAMS", None)


def report(ours: list[Run], theirs: list[Run]) -> bool:
    """Whether the limits are kept."""
    is_good = True
    print_heading(f"{len(ours[0].guests)} guests, {len(ours)} runs")
    for what, first in ours[0].figures.items():
        mine, other = ([run.figures[what] for run in runs] for runs in (ours, theirs))
        is_good &= compare(what, mine, other, LIMITS.get(what), 0 if isinstance(first, int) else 1)
    for run in (ours[-1], theirs[-1]):
        print(f"first minute under {run.agent}, % of a CPU:",
              *(f"  {percent:5.1f}  {name}" for name, percent in run.programs), sep="\n")
    print(load_average())
    return is_good


def main() -> int:
    folder, count, runs = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
    for ending in (signal.SIGTERM, signal.SIGHUP):  # the lab is taken down then, too
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    try:
        done = [run_under(PacemakerLab(folder), agent, count) for agent in (OURS, THEIRS) * runs]
        return 0 if report(done[::2], done[1::2]) else 1
    except LabError as error:
        print(f"many_guests: {error}", file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main())
