"""witness.py: looks at the real cluster all the time, from outside, and holds it against
the invariants (docs/developers/rules.md). It asks neither the agent nor libvirt.

  S1, S1b  the consoles of a guest are one history (history.py)
  S3       its export is in ADMIN, or a node has its definition
  S4       when a stop is said to have gone well, no emulator is left; after a start there is one
  S10      each boot finds every write that was acknowledged before it (ci/cluster/writes.py)
  alarm    no monitor finds a guest ill that goes on ticking
  harm     under Pacemaker: no unmount under a guest, no loop, no needless fencing (harms.py)
"""
import os
import re
import threading
import time

from engine import Engine
from harms import Harms
from history import History, ticks_in
from lab_nodes import Node
from log_file import LogFile
from standstills import Life
from writes import Writes

PERIOD_S = 0.15
ALARM_S = 3  # so long a guest ticks on after an alarm that was none


class Emulators:
    """The emulators on the nodes, from /proc: {(node, guest): (pid, second it began)}."""

    def __init__(self) -> None:
        self.hertz = os.sysconf("SC_CLK_TCK")

    def of(self, node: Node) -> dict[tuple[str, str], tuple[int, float]]:
        root = node.root()
        found: dict[tuple[str, str], tuple[int, float]] = {}
        if root is None:
            return found
        booted_s = time.time() - time.clock_gettime(time.CLOCK_BOOTTIME)
        try:
            pids = [name for name in os.listdir(root + "/proc") if name.isdigit()]
        except OSError:
            return found
        for pid in pids:
            try:
                with open(f"{root}/proc/{pid}/cmdline", "rb") as file:
                    guest = re.search(rb"qemu-system.*\0guest=([^,]+),", file.read(500), re.S)
                if not guest:
                    continue
                with open(f"{root}/proc/{pid}/stat", encoding="ascii", errors="replace") as stat:
                    fields = stat.read().rsplit(") ", 1)[1].split()
            except OSError:
                continue  # it ended just now
            if fields[0] not in "ZX":
                began_s = booted_s + int(fields[19]) / self.hertz
                found[(node.name, guest[1].decode())] = (int(pid), began_s)
        return found


class Witness(threading.Thread):
    def __init__(self, lab: str, engine: Engine, guests: list[str]) -> None:
        super().__init__(daemon=True)
        self.lab, self.engine, self.guests = lab, engine, guests
        self.nodes = engine.nodes
        self.histories = {guest: History() for guest in guests}
        self.writes = {guest: Writes() for guest in guests}
        self.consoles = {(node.name, guest): LogFile(f"{node.folder}/log/{guest}.console")
                         for node in self.nodes for guest in guests}
        self.emulators = Emulators()
        self.harms = Harms(self.nodes, guests)
        # (node, guest, pid) -> (began, first seen, last seen)
        self.seen: dict[tuple[str, str, int], tuple[float, float, float]] = {}
        # (node, guest) -> (pid, began), of the last look
        self.running: dict[tuple[str, str], tuple[int, float]] = {}
        self.ticked: dict[tuple[str, str], float] = {}  # (guest, node) -> time of its last tick
        self.tick_times: dict[str, list[float]] = {guest: [] for guest in guests}
        self.looks, self.last_look_s = 0, time.time()
        # (second, guest, node), to be judged once it is seen what came of them
        self.alarms: list[tuple[float, str, str]] = []
        self.complaints: list[tuple[float, str]] = []
        self.over = threading.Event()

    def run(self) -> None:
        while not self.over.wait(PERIOD_S):
            self.look()

    def stop(self) -> None:
        self.over.set()
        self.join()
        self.look()

    def say(self, wrong: str | None) -> None:
        if wrong and wrong not in (said for _, said in self.complaints):
            self.complaints.append((time.time(), wrong))

    def look(self) -> None:
        self.looks += 1
        results = self.engine.results()
        now_s = time.time()
        running = {}
        for place in self.nodes:
            running.update(self.emulators.of(place))
        for (node, guest), (pid, began_s) in running.items():
            first_s = self.seen.get((node, guest, pid), (0, now_s, 0))[1]
            self.seen[(node, guest, pid)] = (began_s, first_s, now_s)
        self.running = running
        for (node, guest), console in self.consoles.items():
            news = console.news()
            self.writes[guest].read(node, news)
            for boot, number in ticks_in(news):
                self.ticked[(guest, node)] = now_s
                self.tick_times[guest].append(now_s)
                self.say(self.wrong("S1", guest,
                                    self.histories[guest].tick(self.looks, node, boot, number)))
        for when_s, verb, guest, node in results:
            if guest in self.guests and verb == "alarm":
                self.alarms.append((when_s, guest, node))
            elif guest in self.guests:
                self.say(self.wrong("S4", guest, self.untrue(when_s, verb, guest, node, now_s)))
        self.judge_alarms(now_s)
        self.harms.look()
        for harm in self.harms.found:
            self.say("harm: " + harm)
        for guest in self.guests:
            self.say(self.wrong("S3", guest, self.is_lost(guest)))
            if not self.complaints:  # its numbers change with every write
                self.say(self.wrong("S10", guest, self.writes[guest].loss()))
        self.last_look_s = now_s

    @staticmethod
    def wrong(invariant: str, guest: str, what: str | None) -> str | None:
        return f"{invariant}: {guest}: {what}" if what else None

    def untrue(self, when_s: float, verb: str, guest: str, node: str, now_s: float) -> str | None:
        """What a good start or stop claims, and the processes do not show."""
        if verb == "stop":
            pid, began_s = self.running.get((node, guest), (0, now_s))
            if began_s < when_s - 0.05:
                return f"its stop on {node} went well, but emulator {pid} still runs there"
            return None
        if now_s - self.last_look_s > 1:
            return None  # this witness was not looking
        for (at, whose, _), (began_s, _, last_s) in self.seen.items():
            if (at, whose) == (node, guest) and began_s < when_s + 0.05 and last_s > when_s - 1:
                return None
        return f"its start on {node} went well, but no emulator was there"

    def judge_alarms(self, now_s: float) -> None:
        due = [alarm for alarm in self.alarms if now_s > alarm[0] + ALARM_S]
        self.alarms = [alarm for alarm in self.alarms if alarm not in due]
        for when_s, guest, node in due:
            began_s = self.running.get((node, guest), (0, now_s))[1]
            if began_s < when_s - 1 and self.ticked.get((guest, node), 0) > when_s + ALARM_S - 1:
                self.say(f"alarm: {guest}: a monitor on {node} found it ill, and it ticks on")

    def is_lost(self, guest: str) -> str | None:
        folder = f"{self.lab}/admin.store/{self.engine.resource(guest)}"
        has_run = any(whose == guest for _, whose, _ in self.seen)
        if not has_run or os.path.exists(folder + "/definition.xml") or self.defined_on(guest):
            return None
        return "neither ADMIN nor a node has its definition"

    def defined_on(self, guest: str) -> list[str]:
        return [node.name for node in self.nodes
                if os.path.exists(f"{node.folder}/etc/qemu/{guest}.xml")]

    def lives(self, guest: str) -> list[Life]:
        return [(node, began_s, last_s) for (node, whose, _), (began_s, _, last_s)
                in list(self.seen.items()) if whose == guest]

    def lives_on(self, guest: str) -> tuple[list[str], list[str]]:
        """The nodes that have an emulator of it, and those where it ticked just now."""
        nodes = [node for node, whose in self.running if whose == guest]
        return nodes, [n for n in nodes if time.time() - self.ticked.get((guest, n), 0) < 2.5]
