"""ci/tests/torture/deeds.py: does the deeds of a plan to the real cluster, and repairs it."""
import os
import random
import signal
import subprocess
import time
from collections.abc import Callable

from changes import DEED, Changes
from engine import Engine
from lab_nodes import Node
from plan import REFUSAL

BOUND_S = 60


def processes_on(
    node: Node, is_wanted: Callable[[list[str]], object]
) -> list[tuple[int, list[str]]]:
    """(pid, words) of the processes on a node whose words are wanted; pids of this machine."""
    init, _ = node.init()
    if init is None:
        return []
    home, found = os.readlink(f"/proc/{init}/ns/pid"), []
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            with open(f"/proc/{pid}/cmdline", "rb") as file:
                words = file.read().decode(errors="replace").split("\0")
            if is_wanted(words) and os.readlink(f"/proc/{pid}/ns/pid") == home:
                found.append((int(pid), words))
        except OSError:
            continue  # it ended just now
    return found


class Deeds:
    def __init__(self, lab: str, engine: Engine, ci: str, programs: str, seed: int) -> None:
        self.lab, self.engine, self.ci, self.programs = lab, engine, ci, programs
        self.random = random.Random(seed)  # moments only: the plan does not depend on it
        self.nodes = {node.name: node for node in engine.nodes}
        self.changes = Changes(lab, engine, self.call)

    def call(self, program: str, *words: str) -> tuple[bool, str]:
        """Whether it went well, and its last line."""
        try:
            done = subprocess.run([f"{self.ci}/{program}", *words], timeout=BOUND_S, check=False,
                                  env={**os.environ, "XVM_LAB": self.lab}, capture_output=True,
                                  text=True, stdin=subprocess.DEVNULL, start_new_session=True)
        except subprocess.TimeoutExpired:
            return False, f"no end after {BOUND_S} s"
        said = (done.stderr or done.stdout).strip().splitlines()
        return done.returncode == 0, said[-1] if said else f"exit {done.returncode}"

    def do(self, deed: str) -> tuple[bool, str]:
        """The deed that was done, in the words of scenarios; or False and why none was."""
        if deed.startswith("kill agent of "):
            return self.kill_agent(deed.split()[3])
        if " * " in deed + " ":
            homes = [node.name for node in self.nodes.values()
                     if node.power() == "on" and set(node.guests()) & set(deed.split())]
            if not homes:
                return False, "it runs nowhere"
            deed = deed.replace("*", homes[0])
        if refusal := REFUSAL.fullmatch(deed):
            is_done, said = self.call("lab", "migrations", refusal[2],
                                      "accepted" if refusal[1] else "refused")
            return is_done, deed if is_done else said
        if change := DEED.fullmatch(deed):
            is_done, said = self.changes.do(*change.groups())
            return is_done, deed if is_done else said
        return self.call("lab", "do", *deed.split())

    def kill_agent(self, guest: str) -> tuple[bool, str]:
        """Kills the next method for the guest within some seconds, at a random moment of it."""
        until, methods = time.monotonic() + 4, self.methods(guest)
        while not methods:
            if time.monotonic() > until:
                return False, "no method ran"
            time.sleep(0.02)
            methods = self.methods(guest)
        time.sleep(self.random.uniform(0, 0.8))
        still = [method for method in self.methods(guest) if method in methods]
        if not still:
            return False, "it was over"
        os.kill(still[0][0], signal.SIGKILL)
        return True, f"kill agent of {guest} on {still[0][1]}"

    def methods(self, guest: str) -> list[tuple[int, str]]:
        """(pid, node) of what the agent does for the guest, besides looking."""
        return [(pid, node.name) for node in self.nodes.values()
                for pid, words in processes_on(node, self.engine.method_of)
                if self.is_for(guest, pid, words)]

    def is_for(self, guest: str, pid: int, words: list[str]) -> bool:
        """The Resource Group Manager names the resource among the words, Pacemaker beside them."""
        if self.engine.resource(guest) in words:
            return True
        try:
            with open(f"/proc/{pid}/environ", "rb") as file:
                return f"OCF_RESOURCE_INSTANCE={guest}".encode() in file.read().split(b"\0")
        except OSError:
            return False  # it ended just now

    # --- administrators ---

    def ask(self, *words: str) -> str:
        """On the first node that is a member, or has power at least; what went wrong there."""
        names = [name for name, node in self.nodes.items() if node.power() == "on"]
        members = self.engine.members()
        for name in sorted(names, key=lambda name: name not in members):
            is_well, said = self.call("lab", "shell", name, "timeout", "8", *words)
            return "" if is_well else said
        return "no node has power"

    def sweep(self, node: str, guest: str) -> str | None:
        """What is to be done by hand on a node that came back; None: nothing."""
        words = self.engine.sweep(guest)
        if not words:
            return None
        is_well, said = self.call("lab", "shell", node, f"{self.programs}/{words[0]}", *words[1:])
        return "swept" if is_well else said

    def heal(self, name: str) -> None:
        self.call("lab", "fencing", name, "works")
        is_well, _ = self.call("lab", "heal", name)
        daemon = self.nodes[name].daemon()
        if daemon != "runs" and is_well:
            self.call("node", "daemon", name, "thaw" if daemon == "frozen" else "start")

    # --- repairs ---

    def repair(self) -> None:
        """Every fault is over; the cluster manager goes on by itself from here."""
        self.call("node", "admin", "back")
        self.call("node", "heal")
        for name in self.nodes:
            self.call("lab", "migrations", name, "accepted")
            self.heal(name)

    def take_back(self, guests: list[str]) -> list[str]:
        """Administrators undo what they ordered, and clean up what failed meanwhile."""
        return [said for words in self.engine.clean_up(guests) if (said := self.ask(*words))]

    def boot_the_fenced(self) -> list[str]:
        fenced = [name for name, node in self.nodes.items()
                  if node.power() == "off" or self.engine.stays_down(node)]
        for name in fenced:
            if self.nodes[name].power() == "on":
                self.call("lab", "kill", name)
            self.heal(name)
        return fenced
