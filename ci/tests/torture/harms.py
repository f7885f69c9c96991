"""harms.py: judges of the harm that keeping a guest running can do to its cluster. They read
Pacemaker's logs and look at the emulators; they never ask the agent."""
import threading
import time
from collections.abc import Collection

from lab_nodes import Node
from log_file import LogFile
from pacemaker_log import matches
from typical import FILESYSTEM

PERIOD_S = 0.3
# A loop makes four or more a second even on a busy machine.
LOOP_TRANSITIONS, LOOP_WINDOW_S = 90, 30


class StorageJudge:
    """No stop of one node's Filesystem begins while a guest runs there."""

    def __init__(self) -> None:
        self.is_stopped = False
        self.last_running: set[str] = set()

    def look(self, log: str, running: set[str]) -> str | None:
        """`running` was taken after the log's news were read."""
        for _, action in matches(rf"executing - rsc:{FILESYSTEM} action:(start|stop)\b", log):
            self.is_stopped = action[1] == "stop"
        victims = running if self.is_stopped else set()
        # The agent can kill an emulator between two looks.
        if any(matches(rf"Filesystem\({FILESYSTEM}\).*sending signal.*qemu-system", log)):
            victims = victims | self.last_running
        self.last_running = running
        return f"the storage was stopped under {', '.join(sorted(victims))}" if victims else None


class LoopJudge:
    """The scheduler does not run in a loop."""

    def __init__(self) -> None:
        self.recent: list[float] = []

    def look(self, log: str) -> str | None:
        for when_s, _ in matches("Calculated transition", log):
            self.recent = [at_s for at_s in self.recent if at_s > when_s - LOOP_WINDOW_S] + [when_s]
            if len(self.recent) >= LOOP_TRANSITIONS:
                return f"Pacemaker loops: {LOOP_TRANSITIONS} transitions within {LOOP_WINDOW_S} s"
        return None


class FencingJudge:
    """No node is fenced for a failed unmount, or for a guest's stop that no fault has hindered."""

    def __init__(self, guests: Collection[str]) -> None:
        self.guests = guests
        self.faulty_nodes: set[str] = set()  # where the test has given a stop a reason to fail

    def look(self, log: str) -> str | None:
        for _, found in matches(r"(\S+) will be fenced: ([\w-]+)\S* failed there", log):
            node, resource = found.groups()
            if resource == FILESYSTEM or resource in self.guests and node not in self.faulty_nodes:
                return f"{node} is fenced for a failure of {resource}"
        return None


class Harms(threading.Thread):
    """Applies the judges to a lab: at each look(), or all the time once it is started."""

    def __init__(self, nodes: Collection[Node], guests: Collection[str]) -> None:
        super().__init__(daemon=True)
        self.guests = guests
        self.logs = {node: LogFile(node.folder + "/cluster-log/pacemaker.log") for node in nodes}
        self.storage = {node: StorageJudge() for node in nodes}
        self.loop, self.fencing = LoopJudge(), FencingJudge(guests)
        self.found: list[str] = []
        self.last_transition_s = time.monotonic()
        self.over = threading.Event()

    def run(self) -> None:
        while not self.over.wait(PERIOD_S):
            self.look()

    def look(self) -> None:
        for node in self.logs:
            self.look_at(node)

    def look_at(self, node: Node) -> None:
        log = self.logs[node].news()
        running = {guest for guest, state in node.guests().items()
                   if guest in self.guests and state == "running"}
        if "Calculated transition" in log:
            self.last_transition_s = time.monotonic()
        unmount = self.storage[node].look(log, running)
        for harm in (unmount and f"{unmount} on {node.name}", self.loop.look(log),
                     self.fencing.look(log)):
            if harm and harm not in self.found:
                self.found.append(harm)

    def quiet_s(self) -> float:
        """Since the last transition."""
        return time.monotonic() - self.last_transition_s
