"""plan.py: the faults of a torture, drawn from a seed alone, as deeds of the scenario
language. What is drawn depends on nothing that is seen of the cluster, so the
same seed gives the same plan. What came of it is written as a scenario that is a storm, which
'ci/lab torture --plan' and 'xvm-sim replay' perform again.

A step is (seconds to wait before it, deed): (0.4, "freeze libvirtd on n2"). A node that only the
moment of the deed can tell is "*": "guest web on * crashes".
"""
import random
import re

import typical

STEPS = 18  # of a storm: about a minute
PACE = 10  # a scenario's time passes so much faster on real nodes (docs/developers/lab-tests.md)
Steps = list[tuple[float, str]]

MOVES = {"pacemaker": "move {guest} to {node}", "gds": "switch {guest} to {node}"}
ORDERS = {"pacemaker": ["offline {guest}", "online {guest}", "standby {node}", "unstandby {node}"],
          "gds": ["disable {guest}", "enable {guest}", "evacuate {node}", "remaster {guest}"]}
# The scenario language has no such deed: a saved storm has it as a comment that only --plan reads.
REFUSAL = re.compile(r"(undo )?refuse migrations to (\S+)")


class Storm:
    """One storm; a calm follows it, in which everything is repaired."""

    def __init__(self, seed: int, number: int, nodes: list[str], guests: list[str],
                 engine: str) -> None:
        self.random = random.Random(f"{seed}/{number}")
        self.nodes, self.guests, self.engine = nodes, guests, engine
        self.ailing: dict[str, str] = {}  # what ails -> the deed that did it
        self.overlaid: list[str] = []  # a guest for each overlay of this storm
        self.steps: Steps = []

    def draw(self) -> Steps:
        # A minority of nodes suffers; now and then one more, and the guests have to wait.
        sufferers = (len(self.nodes) - 1) // 2 + (self.random.random() < 0.15)
        refusal_at = self.random.randrange(STEPS // 2) if is_typical(self.guests) else STEPS
        while len(self.steps) < STEPS:
            if len(self.steps) >= refusal_at:
                self.refused_drain()
                refusal_at = STEPS
            elif self.ailing and self.random.random() < 0.35:
                self.add("undo " + self.ailing.pop(self.random.choice(sorted(self.ailing))))
            elif self.random.random() < 0.35:
                self.add(self.change())
            elif self.random.random() < 0.5:
                guest, order = self.order()
                if self.random.random() < 0.3:
                    self.add(f"kill agent of {guest} on *")  # it waits for what is ordered now
                    self.steps.append((0, order))
                else:
                    self.add(order)
            else:
                self.fault(sufferers)
        return self.steps

    def add(self, deed: str) -> None:
        # Much happens while something else is under way, some things after it was noticed.
        shortest, longest = self.random.choice([(0, 1), (0, 1), (0.2, 3), (1, 6), (6, 15)])
        self.steps.append((round(self.random.uniform(shortest, longest), 2), deed))

    def refused_drain(self) -> None:
        source, *others = self.random.sample(self.nodes, len(self.nodes))
        for node in others if self.random.random() < 0.7 else others[:1]:
            self.ailing[f"migrations to {node}"] = f"refuse migrations to {node}"
            self.steps.append((0, f"refuse migrations to {node}"))
        self.add(f"standby {source}")
        # Time for the migrations to fail, and for what Pacemaker makes of that.
        self.steps.append((round(self.random.uniform(10, 25), 2), self.order()[1]))

    def order(self) -> tuple[str, str]:
        """A guest, and what an administrator may ask for at any time."""
        guest, node = self.random.choice(self.guests), self.random.choice(self.nodes)
        words = self.random.choice([MOVES[self.engine]] * 9 + ORDERS[self.engine])
        return guest, words.format(guest=guest, node=node)

    def change(self) -> str:
        """Of a definition or a disk, or of what a node knows of them (changes.py)."""
        if self.overlaid and self.random.random() < 0.4:
            return f"virsh blockcommit {self.overlaid.pop()} on *"
        guest, node = self.random.choice(self.guests), self.random.choice(self.nodes)
        if self.random.random() < 0.4:
            self.overlaid.append(guest)
            return f"virsh snapshot {guest} on *"
        # A copy of a whole Debian would outlast the storm.
        copies = [] if guest == typical.REAL_GUEST else [f"announce blockcopy of {guest} on *"]
        return self.random.choice([f"virsh edit {guest} on *", *copies,
                                   f"lose versions of {guest} on {node}"])

    def fault(self, sufferers: int) -> None:
        guest = self.random.choice(self.guests)
        kind = self.random.choice(["node"] * 5 + ["agent"] + ["guest"] * 2 + ["admin"])
        if kind == "agent":
            return self.add(f"kill agent of {guest} on *")
        if kind == "guest":
            return self.add(self.random.choice([
                f"guest {guest} on * crashes", f"guest {guest} on * powers-off",
                f"kill emulator of {guest} on *"]))
        if kind == "admin":
            self.ailing["admin"] = "admin " + self.random.choice(["read-only", "full", "gone"])
            return self.add(self.ailing["admin"])
        ill = {name for name in self.ailing if name in self.nodes}
        node = self.random.choice(self.nodes)
        if node not in ill and len(ill) >= sufferers:
            return None
        self.ailing[node] = self.fault_of_node(node)
        return self.add(self.ailing[node])

    def fault_of_node(self, node: str) -> str:
        other = self.random.choice([n for n in self.nodes if n != node])
        return self.random.choice([
            f"power-off {node}", f"power-off {node}", f"freeze {node}", f"isolate {node}",
            f"cut {node} from {other}", f"cut {other} to {node}", f"kill libvirtd on {node}",
            f"freeze libvirtd on {node}", f"cut libvirtd of {node}",
            f"silence libvirtd of {node}", f"cut migrations of {node}", f"fencing of {node} fails",
            f"kill corosync on {node}" if self.engine == "pacemaker" else f"freeze {node}"])


def is_typical(guests: list[str]) -> bool:
    return tuple(guests) in (typical.GUESTS, (*typical.GUESTS, typical.REAL_GUEST))


def storm(seed: int, number: int, nodes: list[str], guests: list[str], engine: str) -> Steps:
    return Storm(seed, number, nodes, guests, engine).draw()


def to_scenario(name: str, engine: str, nodes: list[str], guests: list[str],
                done: list[tuple[float, str]]) -> str:
    """What was done, each deed at its second since the storm began."""
    options = typical.SCENARIO_OPTIONS if is_typical(guests) else {}
    domains = [f"domain: {guest} {options.get(guest, '')}".rstrip() for guest in guests]
    lines = [f"name: {name}", "description: Faults and orders of a storm on real nodes, each at "
             "its moment.", "origin: ci/lab torture", f"engine: {engine}",
             "nodes: " + " ".join(nodes), *domains, "storm: yes", ""]
    for at_s, deed in done:
        comment = "# lab only: " if REFUSAL.fullmatch(deed) else ""
        lines.append(f"{comment}at {round(at_s * PACE, 1)} s: {deed}")
        if deed.startswith("announce"):  # one command here, two deeds in a scenario
            lines.append(re.sub(r"announce \w+", "finish change", lines[-1]))
    return "\n".join(lines) + "\n"


def guests_in(scenario: str) -> list[str]:
    return re.findall(r"^domain: (\S+)", scenario, re.M)


def from_scenario(text: str) -> Steps:
    """The deeds of such a file, at the pace of real nodes."""
    steps, before_s = [], 0.0
    for line in text.splitlines():
        line = line.removeprefix("# lab only: ")
        if found := re.fullmatch(r"at ([\d.]+) s: (?!finish change)(.+)", line.strip()):
            at_s = float(found[1]) / PACE
            steps.append((round(max(at_s - before_s, 0), 2), found[2]))
            before_s = at_s
    return steps
