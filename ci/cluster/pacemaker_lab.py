"""ci/cluster/pacemaker_lab.py: a lab under Pacemaker, for scripts that administer it: commands on
its nodes, what Pacemaker reports, and whether it is at rest. Every wait is bounded."""
import contextlib
import os
import re
import subprocess
import time
import xml.etree.ElementTree as ElementTree
from collections.abc import Callable

from lab_nodes import ENTER, Node, nodes_of

CI = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
PATIENCE_S = 300  # a crowded machine is slow, not broken


class LabError(Exception):
    """The lab or a tool did not do what was asked of it."""


def wait_for(what: str, is_so: Callable[[], object], patience_s: float = PATIENCE_S,
             period_s: float = 0.5) -> None:
    until_s = time.monotonic() + patience_s
    while not is_so():
        if time.monotonic() > until_s:
            raise LabError(f"not within {patience_s:.0f} s: {what}")
        time.sleep(period_s)


class PacemakerLab:
    def __init__(self, folder: str) -> None:
        self.folder = folder
        self.nodes: dict[str, Node] = {}

    def run(self, words: list[str], what: str, bound_s: float) -> str:
        try:
            done = subprocess.run(words, env={**os.environ, "XVM_LAB": self.folder}, check=False,
                                  stdin=subprocess.DEVNULL, capture_output=True, text=True,
                                  errors="replace", timeout=bound_s)
        except subprocess.TimeoutExpired as error:
            raise LabError(f"'{what}' did not end within {bound_s:.0f} s") from error
        # Pacemaker 3 calls it an error to delete what is not there.
        is_gone = done.returncode == 105 and re.search(r" (-d|--delete)\b", " ".join(words))
        if done.returncode != 0 and not is_gone:
            said = " / ".join((done.stderr or done.stdout).strip().splitlines()[-3:])
            raise LabError(f"'{what}' exited with {done.returncode}: {said}")
        return done.stdout

    def call(self, program: str, *words: str) -> str:
        """ci/lab or ci/node."""
        return self.run([f"{CI}/{program}", *words], " ".join([program, *words]), 2 * PATIENCE_S)

    def on(self, name: str, *words: str, bound_s: int = PATIENCE_S) -> str:
        pid, state = self.nodes[name].init()
        what = f"{name}: {' '.join(words)[:200]}"
        if pid is None or state == "T":
            raise LabError(f"cannot run '{what}': the node is off or frozen")
        return self.run([ENTER, pid, "timeout", str(bound_s), *words], what, bound_s + 10)

    def up(self, *options: str) -> int:
        """Returns the exit code of 'ci/lab up', which tells its own errors."""
        forming = subprocess.Popen([CI + "/lab", "up", *options], stdin=subprocess.DEVNULL,
                                   env={**os.environ, "XVM_LAB": self.folder})
        healed = 0
        while forming.poll() is None:  # it bounds its own waits
            # Two nodes that have quorum fence a third that is late.
            for _, name in self.fencings()[healed:]:
                healed += 1
                with contextlib.suppress(LabError):  # the lab is being taken down
                    self.call("lab", "heal", name)
            time.sleep(0.2)
        if forming.returncode == 0:
            self.nodes = {node.name: node for node in nodes_of(self.folder)}
        return forming.returncode

    def fencings(self) -> list[tuple[float, str]]:
        """(second, node) of each time that the power switch has turned one off."""
        try:
            with open(self.folder + "/cluster/fencing.log", encoding="utf-8") as log:
                lines = [line.split() for line in log if line.endswith(" ok\n")]
        except FileNotFoundError:
            return []
        return [(float(words[0]), words[2]) for words in lines if words[1] == "off"]

    def powered(self) -> list[str]:
        return [name for name, node in self.nodes.items() if node.power() == "on"]

    def homes(self, guest: str) -> list[str]:
        """The nodes that have an emulator of it."""
        return [name for name, node in self.nodes.items() if guest in node.guests()]

    def status(self) -> ElementTree.Element | None:
        """crm_mon's report, from a node that has quorum."""
        for name in self.powered():
            try:
                seen = ElementTree.fromstring(
                    self.on(name, "crm_mon", "-1", "-r", "--output-as", "xml", bound_s=30))
            except (LabError, ElementTree.ParseError):
                continue
            if seen.find("summary/current_dc[@with_quorum='true']") is not None:
                return seen
        return None

    def status_at_rest(self, members: set[str]) -> ElementTree.Element | None:
        """The report, if exactly these nodes are online and Pacemaker has nothing left to do."""
        seen = self.status()
        if seen is None:
            return None
        nodes = seen.findall("nodes/node")
        if ({node.get("name") for node in nodes if node.get("online") == "true"} != members
                or any("true" in (node.get("pending"), node.get("unclean")) for node in nodes)):
            return None
        leader = leader_in(seen)
        try:
            if "S_IDLE" not in self.on(leader, "crmadmin", "--status", leader, bound_s=30):
                return None
            # Actions that an unmanaged resource blocks stay pending for as long as it is.
            if seen.find("resources//resource[@managed='false']") is None:
                self.on(leader, "crm_resource", "--wait", bound_s=20)
        except LabError:
            return None
        return seen

    def set_property(self, name: str, value: str) -> None:
        self.on(self.powered()[0], "crm_attribute", "--name", name, "--update", value)

    def ignore_load(self) -> None:
        """The nodes share one load average, by which each would run one action at a time."""
        self.set_property("load-threshold", "0%")


def leader_in(status: ElementTree.Element) -> str:
    """The node that plans: the DC."""
    return status.findall("summary/current_dc")[0].get("name", "")
