#!/usr/bin/python3
"""ci/benchmarks/moves_in_cluster.py LAB CI RUNS: in a lab that is up ('ci/lab up'), the
guest 'ours' under ocf:ha-xvm:guest beside 'theirs' under Debian's VirtualDomain, on the same nodes.

In each run both are moved alive from node to node in turn, then their node loses power. Each
is timed from the command until its console goes on elsewhere, and until Pacemaker was told so.
A guest that moves alive stands still for a moment, and its clock with it: that pause is from the
last tick on the old console to the first on the new one. Prints medians with their quartiles.
Exit 0: each ratio is within its target; 1: one is not; 2: something failed.
"""
import os
import re
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import TypeVar

from comparison import compare, load_average, print_heading
from lab_nodes import nodes_of

WHO = ("ours", "theirs")
PATIENCE_S = 180
MOVES = 5  # in a run: single pauses differ by more than the agents do
Found = TypeVar("Found")
Times = dict[tuple[str, str], list[tuple[float, float]]]  # (what, guest): a pair of each run
RESULT = re.compile(r"^\w+ +\d+ (\d+):(\d+):([\d.]+) .*Result of (\w+) operation for (\w+) on "
                    r"\w+: ok ")


class Cluster:
    def __init__(self, lab: str, ci: str) -> None:
        self.lab, self.ci = lab, ci
        self.nodes = {node.name: node for node in nodes_of(lab)}
        self.offsets: dict[str, int] = {}

    def call(self, *words: str) -> str:
        done = subprocess.run([self.ci + "/lab", *words], env={**os.environ, "XVM_LAB": self.lab},
                              check=False, capture_output=True, text=True)
        if done.returncode != 0:
            sys.exit(f"moves_in_cluster: {' '.join(words)}: {done.stderr.strip()}")
        return done.stdout

    def on_node(self, name: str, *words: str) -> subprocess.CompletedProcess[str]:
        pid, _ = self.nodes[name].init()
        return self.nodes[name].run(pid or "0", *words)  # without power that finds nothing

    def console(self, name: str, guest: str) -> str:
        return f"{self.nodes[name].folder}/log/{guest}.console"

    def place(self, guest: str) -> str | None:
        found = [name for name, node in self.nodes.items() if guest in node.guests()]
        return found[0] if len(found) == 1 else None

    def mark(self) -> None:
        """From here on, what consoles and logs get is news."""
        for name, node in self.nodes.items():
            for path in [node.folder + "/cluster-log/pacemaker.log",
                         *(self.console(name, guest) for guest in WHO)]:
                self.offsets[path] = os.path.getsize(path) if os.path.exists(path) else 0

    def news(self, path: str) -> str:
        try:
            with open(path, "rb") as file:
                file.seek(self.offsets[path])
                return file.read().decode(errors="replace")
        except FileNotFoundError:
            return ""

    def told(self, operation: str, guest: str) -> float | None:
        """Second of the day at which Pacemaker had this result, on whatever node."""
        for node in self.nodes.values():
            for line in self.news(node.folder + "/cluster-log/pacemaker.log").splitlines():
                found = RESULT.match(line)
                if found and found[4] == operation and found[5] == guest:
                    return int(found[1]) * 3600 + int(found[2]) * 60 + float(found[3])
        return None

    def is_whole(self) -> bool:
        """All nodes are members, nothing is under way, both guests run."""
        for name, node in self.nodes.items():
            if node.power() != "on":
                return False
            seen = self.on_node(name, "crm_mon", "-1", "--output-as", "xml").stdout
            if (seen.count('online="true"') < len(self.nodes) or 'pending="true"' in seen
                    or self.on_node(name, "crmadmin", "-S", name).returncode != 0):
                return False
        return all(self.place(guest) for guest in WHO)


def second_of_day(now: float | None = None) -> float:
    now = now or time.time()
    day = time.localtime(now)
    return day.tm_hour * 3600 + day.tm_min * 60 + day.tm_sec + now % 1


def wait_for(what: str, is_so: Callable[[], Found | None]) -> Found:
    until = time.monotonic() + PATIENCE_S
    while not (found := is_so()):
        if time.monotonic() > until:
            sys.exit(f"moves_in_cluster: not within {PATIENCE_S} s: {what}")
        time.sleep(0.01)
    return found


def follow(cluster: Cluster, began: float, guests: Sequence[str], operation: str,
           left: Mapping[str, str | None]) -> dict[str, tuple[float, float]]:
    """{guest: (seconds until its console goes on elsewhere, until Pacemaker was told)}"""
    ticked = {}

    def all_tick() -> bool:
        for guest in guests:
            if guest not in ticked and any(
                    " tick " in cluster.news(cluster.console(name, guest))
                    for name in cluster.nodes if name != left[guest]):
                ticked[guest] = second_of_day() - began
        return len(ticked) == len(guests)

    wait_for(f"{operation} of {guests}", all_tick)
    return {guest: (ticked[guest],
                    wait_for(operation, partial(cluster.told, operation, guest)) - began)
            for guest in guests}


def watch_pause(old: str, new: str, pauses: list[float]) -> None:
    """Adds the seconds between the last growth of one file and the first of the other."""
    def size(path: str) -> int:
        return os.path.getsize(path) if os.path.exists(path) else 0

    old_size, new_size, last = size(old), size(new), time.monotonic()
    until = last + PATIENCE_S
    while time.monotonic() < until:
        if (now := size(old)) != old_size:
            old_size, last = now, time.monotonic()
        if size(new) != new_size:
            pauses.append(time.monotonic() - last)
            return
        time.sleep(0.0005)


def move(cluster: Cluster, guest: str, target: str, pauses: list[float]) -> tuple[float, float]:
    left = {guest: cluster.place(guest)}
    cluster.mark()
    watcher = threading.Thread(target=watch_pause, args=(
        cluster.console(left[guest] or "", guest), cluster.console(target, guest), pauses))
    watcher.start()
    began = second_of_day()
    cluster.on_node(target, "crm_resource", "--resource", guest, "--move", "--node", target)
    watcher.join()
    # It ends with a stop on the source; or with a start, where Pacemaker planned anew meanwhile.
    runs_on, stopped = follow(cluster, began, [guest], "stop", left)[guest]
    time.sleep(1)
    return runs_on, max(stopped, (cluster.told("start", guest) or 0) - began)


def one_run(cluster: Cluster, run: int, times: Times, pauses: dict[str, list[float]]) -> None:
    for turn in range(MOVES):
        homes = {cluster.place(guest) for guest in WHO}
        target = next(name for name in sorted(cluster.nodes) if name not in homes)
        for guest in WHO if (run + turn) % 2 else reversed(WHO):
            times["move", guest].append(move(cluster, guest, target, pauses[guest]))
    for guest in WHO:
        cluster.on_node(target, "crm_resource", "--resource", guest, "--clear")
    time.sleep(2)
    cluster.mark()
    began = second_of_day()
    cluster.call("kill", target)
    found = follow(cluster, began, WHO, "start", dict.fromkeys(WHO, target))
    for guest in WHO:
        times["recovery", guest].append(found[guest])
    cluster.call("heal", target)
    wait_for("the cluster is whole", cluster.is_whole)
    time.sleep(2)


def main() -> int:
    lab, ci, runs = sys.argv[1], sys.argv[2], int(sys.argv[3])
    cluster = Cluster(lab, ci)
    times: Times = {(what, guest): [] for what in ("move", "recovery") for guest in WHO}
    pauses: dict[str, list[float]] = {guest: [] for guest in WHO}
    wait_for("the cluster is whole", cluster.is_whole)
    for run in range(runs + 1):  # the first warms caches and does not count
        one_run(cluster, run, times, pauses)
    print_heading()
    met = [compare("move: downtime, s", pauses["ours"][1:], pauses["theirs"][1:], 1.05, 3)]
    for what in ("move", "recovery"):
        for part, words in enumerate(("until the guest runs on", "until Pacemaker knows")):
            ours, theirs = ([pair[part] for pair in times[what, guest][1:]] for guest in WHO)
            met.append(compare(f"{what}: {words}, s", ours, theirs, 1.0, 3))
    print(f"{runs} recoveries and {len(pauses['ours']) - 1} moves; {load_average()}")
    return 0 if all(met) else 1


if __name__ == "__main__":
    sys.exit(main())
