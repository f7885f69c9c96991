"""ci/benchmarks/cluster_cpu.py: the CPU time that a lab's nodes use beside their emulators.

The sum comes from each node's control group, less its machine.slice: it has every short-lived
process, and nothing of the kernel's threads or of other labs. The programs come from each node's
/proc, where a process that has ended is only a part of its parent's "children".
"""
import os
import time
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass

from lab_nodes import Node
from pacemaker_lab import LabError

TICKS_PER_S = os.sysconf("SC_CLK_TCK")
Identity = tuple[str, str]  # node, pid


@dataclass
class Process:
    name: str
    parent: Identity
    own_s: float
    children_s: float


def group_s(folder: str) -> float:
    with open(folder + "/cpu.stat", encoding="ascii") as file:
        return next(int(line.split()[1]) for line in file if line.startswith("usage_usec ")) / 1e6


def node_s(node: Node) -> float:
    for folder in (f"{node.root()}/sys/fs/cgroup/unified", f"{node.root()}/sys/fs/cgroup"):
        if os.path.exists(folder + "/cgroup.controllers"):
            emulators = folder + "/machine.slice"  # is made for the first guest
            return group_s(folder) - (group_s(emulators) if os.path.isdir(emulators) else 0)
    raise LabError(f"{node.name} has no control groups of version 2")


def processes_of(node: Node) -> dict[Identity, Process]:
    found, proc = {}, f"{node.root()}/proc"
    for pid in filter(str.isdigit, os.listdir(proc)):
        try:
            with open(f"{proc}/{pid}/stat", encoding="ascii", errors="replace") as file:
                head, _, tail = file.read().rpartition(") ")
            with open(f"{proc}/{pid}/cmdline", encoding="ascii", errors="replace") as file:
                program = os.path.basename(file.read().split("\0")[0])
        except OSError:
            continue  # it ended just now
        name, fields = head.partition("(")[2], tail.split()
        user, system, *children = (int(ticks) / TICKS_PER_S for ticks in fields[11:15])
        if not name.startswith("qemu-system"):
            # The kernel cuts a name short.
            found[node.name, pid] = Process(program if program.startswith(name) else name,
                                            (node.name, fields[1]), user + system, sum(children))
    return found


class Meter:
    """Begins to count when it is made."""

    def __init__(self, nodes: Iterable[Node]) -> None:
        self.nodes = list(nodes)
        self.began_s, self.used_s = time.monotonic(), sum(map(node_s, self.nodes))
        self.before = self.processes()

    def processes(self) -> dict[Identity, Process]:
        return {key: one for node in self.nodes for key, one in processes_of(node).items()}

    def percent(self, used_s: float) -> float:
        return 100 * used_s / (time.monotonic() - self.began_s)

    def total(self) -> float:
        """Percent of one CPU."""
        return self.percent(sum(map(node_s, self.nodes)) - self.used_s)

    def programs(self) -> list[tuple[str, float]]:
        """Percent of one CPU by program, the greatest first."""
        used_ms: Counter[str] = Counter()
        now = self.processes()
        for sign, processes in ((1000, now), (-1000, self.before)):
            for key, one in processes.items():
                heir = key  # who has its time now
                while heir not in now and heir in self.before:
                    heir = self.before[heir].parent
                if heir in now:
                    children = f"ended children of {now[heir].name}"
                    used_ms[one.name if heir == key else children] += round(sign * one.own_s)
                    used_ms[children] += round(sign * one.children_s)
        return [(name, self.percent(ms / 1000)) for name, ms in used_ms.most_common()]
