"""told_status.py: what `xvm status` says, and whether it is content with a guest that the witness
sees standing still."""
import json
import random
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass

from lab_nodes import Node
from standstills import Life, Span, is_within, standstills
from witness import Witness

PERIOD_S = 2
# For so long a guest may stand still unreported: without an emulator, and in one.
GONE_S, FROZEN_S = 5, 55


@dataclass
class Status:
    code: int
    faults: set[tuple[str, str]]  # node, fault
    remarks: set[str]
    actions: list[str]


def status_on(node: Node, *arguments: str) -> Status | None:
    """None: it gave no answer."""
    init, state = node.init()
    if init is None or state == "T":
        return None
    done = node.run(init, "timeout", "60", "xvm", "status", "--json", *arguments)
    try:
        guests = json.loads(done.stdout)
    except ValueError:
        return None
    return Status(done.returncode,
                  {(place["node"], fault["fault"]) for guest in guests for place in guest["nodes"]
                   for fault in place.get("faults", [])},
                  {f"{guest['resource']}: {text}" for guest in guests for text in guest["remarks"]},
                  [guest["action"] for guest in guests if guest["action"]])


def must_be_reported(last_tick_s: float, lives: list[Life], asked: Span) -> bool:
    has_emulator = any(ended_s > asked[0] - GONE_S for _, _, ended_s in lives)
    since_s = asked[0] - (FROZEN_S if has_emulator else GONE_S)
    return any(a <= since_s and b == asked[1]
               for a, b in standstills([last_tick_s, asked[1]], lives))


class StatusJudge(threading.Thread):
    def __init__(self, witness: Witness, disabled: dict[str, list[Span]],
                 complain: Callable[[str], None]) -> None:
        super().__init__(daemon=True)
        self.witness, self.disabled, self.complain = witness, disabled, complain
        self.judged = 0

    def run(self) -> None:
        while not self.witness.over.wait(PERIOD_S):
            now_s = self.witness.last_look_s
            if down := [guest for guest in self.witness.guests if self.is_down(guest, now_s)]:
                self.ask(random.choice(self.witness.nodes), random.choice(down))

    def is_down(self, guest: str, since_s: float) -> bool:
        """From then until the witness's last look, against the administrator's will."""
        asked, ticks = (since_s, self.witness.last_look_s), self.witness.tick_times[guest]
        return (bool(ticks) and not any(is_within(at_s, self.disabled[guest]) for at_s in asked)
                and must_be_reported(ticks[-1], self.witness.lives(guest), asked))

    def ask(self, node: Node, guest: str) -> None:
        asked_s = time.time()
        status = status_on(node, guest)
        answered_s = time.time()
        while self.witness.last_look_s < answered_s:
            if self.witness.over.wait(0.1):
                return
        if status and self.is_down(guest, asked_s):
            self.judged += 1
            if status.code == 0:
                self.complain(f"status: {guest} stands still since "
                              f"{self.witness.tick_times[guest][-1]:.0f}, but xvm status on "
                              f"{node.name} exits with 0 (actions: {status.actions})")
