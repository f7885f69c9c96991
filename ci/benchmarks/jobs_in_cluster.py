#!/usr/bin/python3
"""ci/benchmarks/jobs_in_cluster.py LAB RUNS: what jobs gain, on three nodes.

The restart of a killed guest and a failover, during a slow `xvm stop` and during a long
`xvm migrate`, beside the same in a quiet cluster.
Exit 0: within the limits; 1: above; 2: something failed; 3: not possible here.
"""
import contextlib
import os
import signal
import sys
import time
from collections import defaultdict
from collections.abc import Iterator

from comparison import compare, load_average, print_heading
from many_guests import OURS, THEIRS, Run, write_guests
from pacemaker_lab import LabError, PacemakerLab, wait_for

QUIET, STOP, MIGRATE = "quiet", "xvm stop", "xvm migrate"


@contextlib.contextmanager
def cluster(folder: str, agent: str, count: int, real_guests: str = "") -> Iterator[Run]:
    lab = PacemakerLab(folder)
    if agent == THEIRS:  # where no program is built, the nodes get no package of ours
        os.environ["XVM_PROGRAMS"] = folder + "/no-programs"
    try:
        if code := lab.up("--guests", real_guests, "--agent", agent):
            sys.exit(3 if code == 3 else 2)
        run = Run(lab, agent, count)
        lab.ignore_load()
        lab.set_property("migration-limit", "2")
        if count:
            lab.on("n1", "cibadmin", "--modify", "--allow-create", "--scope", "resources",
                   "--xml-file", write_guests(folder + "/tmp/many", agent, run.guests))
            run.follow(set(run.guests))
        yield run
    finally:
        lab.call("lab", "down")
        os.environ.pop("XVM_PROGRAMS", None)


def prefer(run: Run, homes: dict[str, str]) -> None:
    rules = "".join(f"<rsc_location id='home-{guest}' rsc='{guest}' node='{node}' score='9999'/>"
                    for guest, node in homes.items())
    run.lab.on("n1", "cibadmin", "--modify", "--scope", "constraints", "--xml-text",
               f"<constraints>{rules}</constraints>")
    run.lab.on("n1", "crm_resource", "--wait")


def place(run: Run, homes: dict[str, str]) -> None:
    prefer(run, homes)
    run.lab.on("n1", "cibadmin", "--delete-all", "--force", "--xpath",
               "//rsc_location[starts-with(@id, 'home-')]")
    run.rest()


class Recoveries:
    """g1 fails. g2 ignores the power button, and web is copied at 1 MiB/s."""

    def __init__(self, run: Run) -> None:
        self.run, self.lab = run, run.lab
        self.times: dict[tuple[str, str], list[float]] = defaultdict(list)
        # The node that plans stays: an election would take its own time.
        self.lost, self.target, self.home = sorted(self.lab.nodes, key=run.rest().__eq__)
        place(run, {"g2": self.home, "web": self.home, "fencing": self.home})
        self.on("crm_resource", "-r", "g2", "-p", "force_stop", "-v", "false")
        self.on("crm_resource", "-r", "web", "-p", "migrate_bandwidth", "-v", "1")

    def on(self, *words: str) -> None:
        self.lab.on(self.home, *words)

    def is_at_work(self, work: str) -> bool:
        guest, node = ("g2", self.home) if work == STOP else ("web", self.target)
        return work == QUIET or guest in self.lab.nodes[node].guests()

    def measure(self, work: str) -> None:
        place(self.run, {"g1": self.lost})
        if work == STOP:
            self.on("xvm", "stop", "g2", "--no-wait")
        if work == MIGRATE:
            self.on("systemd-run", "xvm", "migrate", "web", self.target)
        wait_for(work, lambda: self.is_at_work(work))
        for what in ("restart", "failover"):
            time.sleep(3)  # until the monitor listens
            self.run.news()
            began_s = time.time()
            if what == "restart":
                self.lab.on(self.lost, "sh", "-c", "kill -KILL $(cat /run/libvirt/qemu/g1.pid)")
            else:
                self.lab.call("lab", "kill", self.lost)
            ended_s = self.run.follow({"g1"}, self.forget_failure).ended_s
            self.times[what, work].append(ended_s - began_s)
        if not self.is_at_work(work):
            raise LabError(f"{work} has not outlasted the recoveries")
        if work == STOP:
            self.on("xvm", "restart", "--force", "g2")
        if work == MIGRATE:
            self.on("xvm", "migrate", "web", "--cancel")
        self.lab.call("lab", "heal", self.lost)
        self.run.rest()

    def forget_failure(self) -> None:
        # After a cleanup on one node, Pacemaker 2.1.5 takes an old migration for unfinished.
        self.on("crm_resource", "--refresh", "--force", "--resource", "g1")


def compare_recoveries(folder: str, runs: int) -> bool:
    with cluster(folder, OURS, 2, "web") as run:
        recoveries = Recoveries(run)
        for work in (QUIET, STOP, MIGRATE) * runs:
            recoveries.measure(work)
    print_heading(peer="a quiet cluster")
    met = [compare(f"{what} during {work}, s", times, recoveries.times[what, QUIET], 1.2, 2)
           for (what, work), times in recoveries.times.items() if work != QUIET]
    return all(met)


def main() -> int:
    for ending in (signal.SIGTERM, signal.SIGHUP):  # the lab is taken down then, too
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    try:
        is_met = compare_recoveries(sys.argv[1], int(sys.argv[2]))
    except LabError as error:
        print(f"jobs_in_cluster: {error}", file=sys.stderr)
        return 2
    print(load_average())
    return 0 if is_met else 1


if __name__ == "__main__":
    sys.exit(main())
