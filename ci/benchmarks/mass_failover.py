#!/usr/bin/python3
"""ci/benchmarks/mass_failover.py LAB COUNT RUNS: of so many guests on three nodes, half lose their
host. Timed from its fencing until Pacemaker knows that they run again, and until it knows that of
the fifth of them which has a higher priority.

Beside it: the same under VirtualDomain, and bare virsh create of as many guests on the survivors.
Exit 0: within the limits; 1: above; 2: something failed; 3: not possible here.
"""
import os
import signal
import sys
import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor

from comparison import compare, load_average, print_heading
from jobs_in_cluster import cluster, place
from many_guests import OURS, THEIRS, Run, write_guests
from pacemaker_lab import LabError

ALL, IMPORTANT = "all guests, s", "those with a priority, s"
Times = dict[str, list[float]]


def roles_of(run: Run) -> tuple[str, list[str]]:
    """The node to lose, and the survivors. An election would take its own time."""
    lost, *survivors = sorted(run.lab.nodes, key=run.rest().__eq__)
    return lost, survivors


def give_priority(run: Run) -> set[str]:
    """To guests that would otherwise come last, by their names and in the configuration."""
    important = sorted(run.guests[::2], key=lambda name: (len(name), name))[-len(run.guests) // 10:]
    for guest in important:
        run.lab.on("n1", "crm_resource", "-r", guest, "--meta", "-p", "priority", "-v", "10")
    return set(important)


def gather(run: Run) -> str:
    """Returns the node that now has half of the guests."""
    lost, survivors = roles_of(run)
    place(run, {"fencing": survivors[0], **dict.fromkeys(run.guests[::2], lost),
                **{guest: survivors[i % 2] for i, guest in enumerate(run.guests[1::2])}})
    run.await_sweeps(12)
    return lost


def fail_over(run: Run, lost: str, important: set[str], times: Times) -> None:
    guests = run.guests_of(lost)
    run.lab.call("lab", "kill", lost)
    phase = run.follow(guests)
    fenced_s = max(when_s for when_s, node in run.lab.fencings() if node == lost)
    times[ALL].append(phase.ended_s - fenced_s)
    times[IMPORTANT].append(max(phase.ended_by_guest_s[one] for one in important) - fenced_s)
    run.lab.call("lab", "heal", lost)
    run.rest()


def by_pacemaker(run: Run, runs: int) -> Times:
    run.lab.on("n1", "crm_attribute", "--type", "rsc_defaults", "--name", "resource-stickiness",
               "--update", "100")
    important = give_priority(run)
    times: Times = defaultdict(list)
    for _ in range(runs):
        fail_over(run, gather(run), important, times)
    return times


def by_virsh(run: Run, runs: int) -> list[float]:
    """As many at a time as Pacemaker starts."""
    folder = run.lab.folder + "/tmp/bare"
    bare = [f"bare{number}" for number, _ in enumerate(run.guests[::2])]
    write_guests(folder, THEIRS, bare, first_number=len(run.guests))
    survivors = roles_of(run)[1]
    at_once = 2 * len(os.sched_getaffinity(0))

    def for_all(command: str) -> float:
        began_s = time.monotonic()
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda i: run.lab.on(
                survivors[i], "sh", "-c",
                f"printf '%s\\n' {' '.join(bare[i::2])} | xargs -I @ -P {at_once} {command}"),
                range(2)))
        return time.monotonic() - began_s

    times = []
    for _ in range(runs):
        times.append(for_all(f"virsh -q create {folder}/@.xml"))
        for_all("virsh -q destroy @")
    return times


def main() -> int:
    folder, count, runs = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
    for ending in (signal.SIGTERM, signal.SIGHUP):  # the lab is taken down then, too
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    try:
        with cluster(folder, OURS, count) as run:
            ours, virsh = by_pacemaker(run, runs), by_virsh(run, runs)
        with cluster(folder, THEIRS, count) as run:
            theirs = by_pacemaker(run, runs)
    except LabError as error:
        print(f"mass_failover: {error}", file=sys.stderr)
        return 2
    print_heading(f"{(count + 1) // 2} of {count} guests, {runs} runs")
    is_met = compare(ALL, ours[ALL], theirs[ALL], 0.5, 2)
    compare(IMPORTANT, ours[IMPORTANT], theirs[IMPORTANT], None, 2)
    print_heading(peer="virsh create")
    compare(ALL, ours[ALL], virsh, None, 2)
    print(load_average())
    return 0 if is_met else 1


if __name__ == "__main__":
    sys.exit(main())
